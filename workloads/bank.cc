#include "workloads/bank.h"

#include "checkers/simple/bank.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr const char* kBank = "bank";

}  // namespace

Op BankWorkload::read(ProcessId process, const char* bank) const {
  Value::List accounts;
  for (std::uint32_t i = 0; i < options_.accounts; ++i) accounts.emplace_back(std::int64_t{i});
  return make_op(process, "read", bank, std::move(accounts));
}

std::optional<Op> BankWorkload::next(Rng& rng, ProcessId process) {
  if (rng.chance(1, 2)) return read(process, kBank);
  const std::int64_t accounts = options_.accounts;
  const std::int64_t from = rng.between(0, accounts - 1);
  const std::int64_t to = (from + rng.between(1, accounts - 1)) % accounts;
  const std::int64_t amount = rng.between(1, options_.transfer_max);
  changes_[static_cast<std::size_t>(from)].invoked(-amount);
  changes_[static_cast<std::size_t>(to)].invoked(amount);
  return make_op(process, "transfer", kBank, Value::Map{{"from", from}, {"to", to}, {"amount", amount}});
}

void BankWorkload::completed(const Op& invoke, const Op& completion) {
  if (invoke.f != "transfer") return;
  const auto member = [&](const char* name) { return *invoke.value.find(name)->as_int(); };
  changes_[static_cast<std::size_t>(member("from"))].completed(-member("amount"), completion.type);
  changes_[static_cast<std::size_t>(member("to"))].completed(member("amount"), completion.type);
}

bool BankWorkload::is_behind(const Op& answer) const {
  const Value::List* list = answer.value.as_list();
  std::int64_t surplus = 0;
  for (std::size_t i = 0; i < changes_.size(); ++i) {
    const Value* balance =
        list != nullptr && i < list->size() ? &(*list)[i] : answer.value.find(std::to_string(i));
    if (balance == nullptr) continue;
    if (changes_[i].excludes(*balance, kFirstBalance)) return true;
    if (const std::int64_t* amount = balance->as_int()) surplus += *amount - kFirstBalance;
  }
  return surplus != 0;
}

std::optional<std::string> BankWorkload::refutes_mismatch(const Op& invoke) const {
  if (invoke.f != "transfer") return std::nullopt;
  const std::int64_t from = *invoke.value.find("from")->as_int();
  const std::int64_t amount = *invoke.value.find("amount")->as_int();
  const std::int64_t least = kFirstBalance + changes_[static_cast<std::size_t>(from)].low();
  if (least < amount) return std::nullopt;
  return fmt::format("account {} held at least {}, which covers {}", from, least, amount);
}

std::optional<Op> BankWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  return final_reads_++ < kFinalReadsPerKey ? std::optional(read(process, kBank)) : std::nullopt;
}

std::vector<std::unique_ptr<Checker>> BankWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_bank_checker({.total = kFirstBalance * options_.accounts, .negative_balances = false}));
  list.push_back(make_bank_transfers_checker({kFirstBalance}));
  return list;
}

}  // namespace ordeal
