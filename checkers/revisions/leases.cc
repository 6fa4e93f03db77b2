#include "checkers/revisions/leases.h"

#include "checkers/simple/fault_times.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// A new leader gives each lease its full time again, and a busy cluster may elect one without a fault.
constexpr std::int64_t kLeaseLifetimesMax = 2;
constexpr Duration kLeaseLateBy = seconds(5);

/// What the requests for one lease were told.
class LeaseCheck {
 public:
  LeaseCheck(const HistoryTable& history, const std::vector<Calm>& calms,
             const std::vector<FaultTime>& clock_faults, FindingBuilder& builder)
      : history_(history), calms_(calms), clock_faults_(clock_faults), builder_(builder) {}

  void check(const std::vector<OperationRow>& operations) {
    if (!std::ranges::all_of(operations, [&](const OperationRow& each) { return sort_in(each); })) return;
    if (grant_ == nullptr) return;
    builder_.add("leases", 1);
    end_ = first_end();
    const auto is_revived = [&](const Term& term) {
      return follows_end(*term.operation, "renewed the lease");
    };
    const auto is_back = [&](const OperationRow* each) { return follows_end(*each, "found the key"); };
    const bool is_accused =
        std::ranges::any_of(gone_, [&](const OperationRow* each) { return is_early(*each); }) ||
        std::ranges::any_of(terms_, is_revived) || std::ranges::any_of(there_, is_back) ||
        std::ranges::any_of(there_, [&](const OperationRow* each) { return is_late(*each); });
    if (!is_accused && end_ == nullptr) builder_.add("unended", 1);
  }

 private:
  /// A successful grant or renewal.
  struct Term {
    const OperationRow* operation;
    Duration ttl;
  };

  /// False: the operation has a wrong form.
  bool sort_in(const OperationRow& operation) {
    const std::string& f = history_.f_text(operation.invoke);
    const OpType outcome = outcome_of(history_, operation);
    if (outcome == OpType::kFail || f == "ping") return true;
    if (f == "revoke") revokes_.push_back(&operation);
    if (outcome == OpType::kInfo && (f == "grant" || f == "renew")) extensions_.push_back(&operation);
    if (outcome != OpType::kOk || f == "revoke") return true;
    const Cell result = history_.value(operation.complete);
    const std::uint64_t ms = ValuePool::small_integer(result);
    if (f != "grant" && result.is_nil()) {
      gone_.push_back(&operation);
    } else if (f == "read" && ms == 1) {
      there_.push_back(&operation);
    } else if (f != "read" && ms <= INT32_MAX) {
      extensions_.push_back(&operation);
      if (f == "grant") grant_ = &operation;
      terms_.push_back({&operation, milliseconds(static_cast<std::int64_t>(ms))});
    } else {
      builder_.give_up(fmt::format("operation {}, {}: expected {}, found {}",
                                   history_.number(operation.complete), f,
                                   f == "read" ? "1 or null" : "the lease's time in milliseconds",
                                   to_text(result_of(history_, operation))));
      return false;
    }
    return true;
  }

  /// The time runs from the request at the earliest. A tenth of it allows for clocks and for rounding.
  bool is_early(const OperationRow& gone) {
    const auto precedes = [&](const OperationRow* revoke) { return revoke->invoke < gone.complete; };
    if (gone.invoke < grant_->complete || std::ranges::any_of(revokes_, precedes)) return false;
    for (auto term = terms_.rbegin(); term != terms_.rend(); ++term) {
      const Duration after = history_.time(gone.complete) - history_.time(term->operation->invoke);
      if (after >= term->ttl - term->ttl / 10 || had_clock_fault(term->operation->invoke, gone.complete))
        continue;
      const bool is_back = term->operation->invoke > gone.complete;
      accuse(builder_, "expired-early",
             {context(*term->operation, fmt::format("was given {}", to_text(term->ttl))),
              step_by(history_, gone, "found the lease gone")},
             is_back ? "a lease was gone, although it was renewed later"
                     : fmt::format("a lease was gone {:.1f} s after a {} that gave it {}", after.seconds(),
                                   term->operation == grant_ ? "grant" : "renewal", to_text(term->ttl)));
      return true;
    }
    return false;
  }

  /// The revocation, or the read that found the key gone, that was answered first.
  [[nodiscard]] const OperationRow* first_end() const {
    const OperationRow* first = nullptr;
    for (const std::vector<const OperationRow*>* operations : {&revokes_, &gone_}) {
      for (const OperationRow* each : *operations) {
        const bool ends = outcome_of(history_, *each) == OpType::kOk && each->invoke > grant_->complete &&
                          history_.f_text(each->invoke) != "renew";
        if (ends && (first == nullptr || each->complete < first->complete)) first = each;
      }
    }
    return first;
  }

  bool follows_end(const OperationRow& operation, std::string_view what) {
    if (end_ == nullptr || operation.invoke < end_->complete) return false;
    const bool was_revoked = history_.f_text(end_->invoke) == "revoke";
    accuse(builder_, "lease-revived",
           {context(*end_, was_revoked ? "revoked the lease" : "found the key gone"),
            step_by(history_, operation, what)},
           fmt::format("a client {} after {}", what,
                       was_revoked ? "the lease had been revoked" : "the key had gone"));
    return true;
  }

  bool is_late(const OperationRow& there) {
    const std::optional<Duration> unused = time_unused(there);
    const Duration ttl = std::ranges::max(terms_, {}, &Term::ttl).ttl;
    if (!unused || *unused <= ttl * kLeaseLifetimesMax + kLeaseLateBy) return false;
    // A deadline that was set by a clock that ran ahead stays late after the fault.
    if (had_clock_fault(grant_->invoke, there.complete)) return false;
    accuse(builder_, "expired-late",
           {context(*terms_.back().operation, fmt::format("was given {}", to_text(terms_.back().ttl))),
            step_by(history_, there, "found the key")},
           fmt::format("a key with a lease of {} was still there after {:.1f} s without a renewal or a fault",
                       to_text(ttl), unused->seconds()));
    return true;
  }

  /// For how long before the read nothing can have extended the lease. None: something may still do so.
  [[nodiscard]] std::optional<Duration> time_unused(const OperationRow& read) const {
    const auto calm = std::ranges::find_if(
        calms_, [&](const Calm& each) { return each.begin <= read.invoke && read.complete < each.end; });
    if (calm == calms_.end()) return std::nullopt;
    std::uint32_t since = calm->begin;
    for (const OperationRow* extension : extensions_) {
      if (extension->invoke > read.complete) continue;
      if (!extension->completed()) return std::nullopt;
      since = std::max(since, extension->complete);
    }
    return history_.time(read.invoke) - history_.time(since);
  }

  [[nodiscard]] bool had_clock_fault(std::uint32_t from, std::uint32_t to) const {
    return std::ranges::any_of(clock_faults_, [&](const FaultTime& fault) {
      return fault.start < std::max(from, to) && fault.end.value_or(UINT32_MAX) > std::min(from, to);
    });
  }

  [[nodiscard]] WitnessStep context(const OperationRow& operation, std::string_view what) const {
    WitnessStep step = step_by(history_, operation, what);
    step.bystander = true;
    return step;
  }

  const HistoryTable& history_;
  const std::vector<Calm>& calms_;
  const std::vector<FaultTime>& clock_faults_;
  FindingBuilder& builder_;
  const OperationRow* grant_ = nullptr;
  const OperationRow* end_ = nullptr;
  std::vector<Term> terms_;
  std::vector<const OperationRow*> extensions_;  ///< grants and renewals that may have happened
  std::vector<const OperationRow*> revokes_;     ///< that may have happened
  std::vector<const OperationRow*> gone_;
  std::vector<const OperationRow*> there_;
};

std::string check_leases(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  builder.count("leases", 0);
  if (!history.has_times()) {
    builder.give_up("leases can be checked only in a history with times");
    return {};
  }
  std::vector<FaultTime> faults = fault_times(history);
  const std::vector<Calm> quiet = calms(history, faults);
  std::erase_if(faults, [](const FaultTime& fault) { return fault.kind.find("clock") == std::string::npos; });
  if (!faults.empty())
    builder.leave_unchecked("lease-clock", "whether a lease ends in time if a node's clock was wrong");
  judge_keys(history, budget, {"grant", "renew", "revoke", "read", "ping"}, builder,
             [&](const std::vector<OperationRow>& operations) {
               LeaseCheck(history, quiet, faults, builder).check(operations);
             });
  if (const std::int64_t count = builder.figure("unended"); count > 0)
    builder.leave_unchecked(
        "leases-unended",
        fmt::format("whether {} of the leases ever end, because no read found their keys gone", count));
  return fmt::format("none of {} leases ended early, or kept its key for too long", builder.figure("leases"));
}

}  // namespace

std::unique_ptr<Checker> make_leases_checker() {
  return make_judging_checker("leases", check_leases);
}

}  // namespace ordeal
