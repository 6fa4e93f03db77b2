#pragma once
// A bank: `read` returns all accounts with their balances, or the balances as a list, in the order of the
// accounts; `transfer` moves money between them. Every read has to see the same accounts, the same total, and
// no negative balance unless they are allowed: a read of one moment, which snapshot isolation promises. Which
// accounts there are most reads say, and the total too unless it is given. Each key is a bank of its own.

#include "checkers/checker.h"
#include "common/result.h"

#include <cstdint>
#include <memory>
#include <optional>

namespace ordeal {

struct BankRules {
  std::optional<std::int64_t> total;  ///< of all accounts; if it is not given, that of most reads
  bool negative_balances = false;     ///< are allowed

  /// {"total": 100, "negative-balances": true}, each of which may be missing, or the total alone; nil: none.
  [[nodiscard]] static Result<BankRules> parse(const Value& value);
};

/// Named "bank". O(n log n) in the accounts of all reads. Unknown when no read succeeded.
[[nodiscard]] std::unique_ptr<Checker> make_bank_checker(const BankRules& rules);

struct BankStart {
  std::int64_t balance = 100;  ///< of each account, before any transfer

  /// An integer; nil: the default.
  [[nodiscard]] static Result<BankStart> parse(const Value& value);
};

/// Named "bank-transfers". A bank that forgets transfers keeps its total, so this compares each balance of a
/// node's last final read with the transfers: {from, to, amount}. Those that were acknowledged before the
/// read must count, and those of unknown outcome may. In an overdue read, the total must be the first one.
/// Only reads with the member `final` count, and without any the history is valid. Linear in the transfers,
/// for each such read.
[[nodiscard]] std::unique_ptr<Checker> make_bank_transfers_checker(const BankStart& start);

}  // namespace ordeal
