#include "checkers/final_reads.h"
#include "checkers/simple/bank.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/judging.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// Keeps every sum of amounts far from the limits of 64 bits.
constexpr std::int64_t kAmountMax = std::int64_t{1} << 30;

struct BankTransfer {
  OperationRow operation;
  std::string from;
  std::string to;
  std::int64_t amount = 0;
};

/// What the transfers may have added to an account.
struct BalanceChange {
  std::int64_t low = 0;
  std::int64_t high = 0;

  void add(std::int64_t amount, bool certain) {
    if (certain || amount < 0) low += amount;
    if (certain || amount > 0) high += amount;
  }
};

std::string account_name(const Value& account) {
  return account.as_string() != nullptr ? *account.as_string() : to_full_text(account);
}

class BankTransfersRun {
 public:
  BankTransfersRun(const HistoryTable& history, std::int64_t first_balance, FindingBuilder& builder)
      : history_(history), first_balance_(first_balance), builder_(builder) {}

  void judge(const std::vector<OperationRow>& operations, const std::vector<FinalRead>& reads) && {
    for (const OperationRow& operation : operations) {
      if (history_.f_text(operation.invoke) != "transfer" || outcome_of(history_, operation) == OpType::kFail)
        continue;
      if (!take(operation)) return;
    }
    for (const FinalRead& read : reads) {
      if (is_marked_final(history_, read.operation.invoke) ||
          is_marked_final(history_, read.operation.complete))
        judge_read(read.operation);
    }
  }

 private:
  bool take(const OperationRow& operation) {
    const Value argument = argument_of(history_, operation);
    const Value* from = argument.find("from");
    const Value* to = argument.find("to");
    const Value* given = argument.find("amount");
    const std::int64_t* amount = given == nullptr ? nullptr : given->as_int();
    if (from == nullptr || to == nullptr || amount == nullptr || *amount < 0 || *amount > kAmountMax) {
      builder_.give_up(fmt::format("operation {} transfers {}. Expected from, to and an amount of 0 to {}",
                                   history_.number(operation.invoke), to_text(argument), kAmountMax));
      return false;
    }
    transfers_.push_back({operation, account_name(*from), account_name(*to), *amount});
    return true;
  }

  [[nodiscard]] std::map<std::string, BalanceChange> changes_before(const OperationRow& read) const {
    std::map<std::string, BalanceChange> changes;
    for (const BankTransfer& transfer : transfers_) {
      if (transfer.operation.invoke > read.complete) break;
      const bool certain = outcome_of(history_, transfer.operation) == OpType::kOk &&
                           transfer.operation.complete < read.invoke;
      changes[transfer.from].add(-transfer.amount, certain);
      changes[transfer.to].add(transfer.amount, certain);
    }
    return changes;
  }

  [[nodiscard]] static Value::Map balances_by_name(const Value& result) {
    if (result.as_map() != nullptr) return *result.as_map();
    Value::Map balances;
    for (std::size_t i = 0; result.as_list() != nullptr && i < result.as_list()->size(); ++i)
      balances[std::to_string(i)] = (*result.as_list())[i];
    return balances;
  }

  void judge_read(const OperationRow& read) {
    builder_.add("reads", 1);
    const Value::Map balances = balances_by_name(result_of(history_, read));
    std::map<std::string, BalanceChange> changes = changes_before(read);
    for (const auto& [account, balance] : balances) changes.try_emplace(account);
    std::int64_t surplus = 0;
    for (const auto& [account, change] : changes) {
      const auto found = balances.find(account);
      const std::int64_t* balance = found == balances.end() ? nullptr : found->second.as_int();
      if (balance == nullptr) {
        return builder_.give_up(fmt::format("operation {} did not read an integer balance for account {}",
                                            history_.number(read.invoke), to_text(account)));
      }
      const std::int64_t low = first_balance_ + change.low;
      const std::int64_t high = first_balance_ + change.high;
      const bool is_explained = low <= *balance && *balance <= high;
      if (is_explained) surplus += *balance - first_balance_;
      if (is_explained && *balance >= 0) continue;
      if (is_explained)
        return accuse_one(
            builder_, "negative-balance", read,
            fmt::format("{} read a final balance of {} for account {}, which no transfer may overdraw",
                        who_and_when(history_, read), *balance, account));
      const std::string why =
          fmt::format("{} read a final balance of {} for account {}, but the transfers leave it with {}",
                      who_and_when(history_, read), *balance, account, range_text(low, high));
      return accuse_one(builder_, "wrong-balance", read, why);
    }
    if (surplus != 0) judge_surplus(read, surplus);
  }

  /// The bounds of one account allow either half of a transfer whose outcome is unknown.
  void judge_surplus(const OperationRow& read, std::int64_t surplus) {
    if (!is_marked_overdue(history_, read.invoke)) {
      if (std::exchange(saw_halfway_, true)) return;
      return builder_.leave_unchecked(
          "transfers-halfway", "whether every transfer ends whole, because the final reads saw one halfway");
    }
    accuse_one(builder_, "split-transfer", read,
               fmt::format("{} read final balances whose total is {} too {}, so a transfer has remained "
                           "halfway. If the system is only slow to finish it, raise expect.recovery",
                           who_and_when(history_, read), std::abs(surplus), surplus > 0 ? "high" : "low"));
  }

  const HistoryTable& history_;
  const std::int64_t first_balance_;
  FindingBuilder& builder_;
  std::vector<BankTransfer> transfers_;  ///< that may have happened, in order of invocation
  bool saw_halfway_ = false;
};

std::string judge_transfers(std::int64_t first_balance, const HistoryTable& history, const Budget& budget,
                            FindingBuilder& builder) {
  for (const char* figure : {"wrong-balance", "negative-balance", "split-transfer", "reads"})
    builder.count(figure, 0);
  const FinalReads finals = find_final_reads(history);
  judge_keys(history, budget, {"read", "transfer"}, builder, [&](const auto& operations) {
    const auto reads = finals.find(history.key(operations.front().invoke));
    if (reads != finals.end())
      BankTransfersRun(history, first_balance, builder).judge(operations, reads->second);
  });
  const std::int64_t reads = builder.figure("reads");
  if (history.find_name(kFinalReadsInterrupted))
    builder.give_up("the run ended before its final reads were complete, so no balance can be compared");
  if (reads == 0)
    builder.leave_unchecked("balances-unread",
                            "whether the balances match the transfers, because no final read succeeded");
  return reads == 0 ? "the history has no final reads, so no balance was compared with the transfers"
                    : plural(static_cast<std::uint64_t>(reads), "final read") +
                          " with balances that the transfers explain";
}

}  // namespace

Result<BankStart> BankStart::parse(const Value& value) {
  if (value.is_nil()) return BankStart();
  const std::int64_t* balance = value.as_int();
  if (balance != nullptr && *balance >= 0 && *balance <= kAmountMax) return BankStart{*balance};
  return invalid_argument(fmt::format(
      "the initial balance of an account is {}. Give an integer from 0 to {}, as in bank-transfers:100",
      to_text(value), kAmountMax));
}

std::unique_ptr<Checker> make_bank_transfers_checker(const BankStart& start) {
  return make_judging_checker("bank-transfers", std::bind_front(judge_transfers, start.balance));
}

}  // namespace ordeal
