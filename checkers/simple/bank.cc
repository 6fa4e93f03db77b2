#include "checkers/simple/bank.h"

#include "checkers/elements.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// One bank.
class BankRun {
 public:
  BankRun(const HistoryTable& history, const BankRules& rules, FindingBuilder& builder)
      : history_(history), rules_(rules), builder_(builder) {}

  void judge(const std::vector<OperationRow>& operations) && {
    for (const OperationRow& operation : operations) {
      if (history_.f_text(operation.invoke) == "read" && outcome_of(history_, operation) == OpType::kOk)
        read(operation);
    }
    // One wrong read, perhaps the first, must not accuse all others.
    const Value::List accounts = most_common(reads_, &Read::accounts);
    std::vector<Read> comparable;
    for (const Read& read : reads_) {
      if (read.accounts == accounts) {
        comparable.push_back(read);
      } else {
        accuse_one(
            builder_, "other-accounts", read.operation,
            fmt::format("{} read the accounts {}, but other reads have {}",
                        who_and_when(history_, read.operation), to_text(read.accounts), to_text(accounts)));
      }
    }
    const std::int64_t total = rules_.total ? *rules_.total : most_common(comparable, &Read::total);
    for (const Read& read : comparable) {
      if (read.total == total) continue;
      accuse_one(builder_, "wrong-total", read.operation,
                 fmt::format("{} read a total of {}, expected {}", who_and_when(history_, read.operation),
                             read.total, total));
    }
  }

 private:
  struct Read {
    OperationRow operation;
    Value::List accounts;  ///< their names, in their order
    std::int64_t total = 0;
  };

  /// Of several that are as common the one that was read first; nothing of nothing.
  template <class Found>
  static Found most_common(const std::vector<Read>& reads, Found Read::*member) {
    std::map<Found, std::size_t> counts;
    for (const Read& read : reads) ++counts[read.*member];
    std::size_t most = 0;
    Found out{};
    for (const Read& read : reads) {
      const std::size_t count = counts[read.*member];
      if (count <= most) continue;
      most = count;
      out = read.*member;
    }
    return out;
  }

  /// By account, which are the places of a list that has no names; nothing when there are none.
  static std::optional<std::vector<std::pair<Value, Value>>> balances_in(const Value& result) {
    std::vector<std::pair<Value, Value>> balances;
    if (const Value::Map* map = result.as_map(); map != nullptr && elements_of(result) == nullptr) {
      for (const auto& [account, balance] : *map) balances.emplace_back(account, balance);
    } else if (const Value::List* list = result.as_list()) {
      for (const Value& balance : *list)
        balances.emplace_back(static_cast<std::int64_t>(balances.size()), balance);
    } else {
      return std::nullopt;
    }
    return balances;
  }

  void read(const OperationRow& operation) {
    const Value result = result_of(history_, operation);
    const auto balances = balances_in(result);
    if (!balances) {
      return builder_.give_up(fmt::format(
          "operation {} read {}, which is neither a map from accounts to balances nor a list of balances",
          history_.number(operation.invoke), to_text(result)));
    }
    builder_.add("reads", 1);
    Read read{.operation = operation, .accounts = {}, .total = 0};
    for (const auto& [name, balance] : *balances) {
      const std::string account = name.as_string() != nullptr ? *name.as_string() : to_text(name);
      read.accounts.push_back(name);
      const std::int64_t* amount = balance.as_int();
      if (amount == nullptr && !balance.is_nil()) {
        return builder_.give_up(
            fmt::format("operation {} read {} for account {}, but balances must be integers",
                        operation.invoke, to_text(balance), account));
      }
      if (amount == nullptr) {
        accuse_one(builder_, "missing-balance", operation,
                   fmt::format("{} read {} for account {}", who_and_when(history_, operation),
                               to_text(balance), account));
        return;
      }
      if (__builtin_add_overflow(read.total, *amount, &read.total))
        return builder_.give_up("a total does not fit into 64 bits");
      if (*amount < 0 && !rules_.negative_balances) {
        accuse_one(
            builder_, "negative-balance", operation,
            fmt::format("{} read {} for account {}", who_and_when(history_, operation), *amount, account));
      }
    }
    reads_.push_back(std::move(read));
  }

  const HistoryTable& history_;
  const BankRules& rules_;
  FindingBuilder& builder_;
  std::vector<Read> reads_;
};

}  // namespace

Result<BankRules> BankRules::parse(const Value& value) {
  BankRules rules;
  if (value.as_int() != nullptr) rules.total = *value.as_int();
  if (rules.total || value.is_nil()) return rules;
  if (value.as_map() == nullptr) return invalid_argument("the bank rules must be a map or an integer");
  for (const auto& [name, rule] : *value.as_map()) {
    if (name == "total" && rule.as_int() != nullptr) {
      rules.total = *rule.as_int();
    } else if (name == "negative-balances" && rule.as_bool() != nullptr) {
      rules.negative_balances = *rule.as_bool();
    } else {
      return invalid_argument(fmt::format(
          "invalid bank rule {}: {}. The rules are total (an integer) and negative-balances (true or false)",
          name, to_text(rule)));
    }
  }
  return rules;
}

std::unique_ptr<Checker> make_bank_checker(const BankRules& rules) {
  const auto judge = [rules](const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
    for (const char* figure :
         {"wrong-total", "negative-balance", "missing-balance", "other-accounts", "reads"})
      builder.count(figure, 0);
    judge_keys(history, budget, {"read", "transfer"}, builder,
               [&](const auto& operations) { BankRun(history, rules, builder).judge(operations); });
    const std::int64_t reads = builder.figure("reads");
    if (reads == 0) builder.give_up("no read succeeded: nothing was checked");
    return fmt::format("{} reads, each with the same total", reads);
  };
  return make_judging_checker("bank", judge);
}

}  // namespace ordeal
