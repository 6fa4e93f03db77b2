#include "controller/run/final_answers.h"

#include "checkers/final_reads.h"
#include "controller/plan/protocol_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {

bool promises_convergence(const Plan& plan) {
  return plan.system.level == "convergence" || plan.system.level.starts_with("crdt-");
}

// Built-in nodes that merge have had their time before the final reads (agreement.h).
ReplicaRules replica_rules(const Plan& plan, const Workload& workload) {
  const bool waits =
      !powers_of(plan).merges && (workload.allows_stale_reads() || plan.system.promises_other());
  return {waits, waits && (workload.compares_final_reads() || promises_convergence(plan))};
}

Value comparable_state(Value value) {
  Value::List* list = value.as_list();
  if (list == nullptr) return value;
  std::sort(list->begin(), list->end());
  return list->empty() ? Value() : value;
}

FinalAnswers::FinalAnswers(const Plan& plan, const Workload& workload)
    : workload_(workload), rules_(replica_rules(plan, workload)) {}

void FinalAnswers::invoked(const Op& invoke, bool repeated, MonotonicTime now) {
  open_reads_[invoke.process] = ++reads_;
  if (repeated) return;
  const Keys keys = keys_touched(invoke.key, invoke.value);
  Subject& subject = subjects_[keys];
  subject.question = make_op({}, invoke.f, invoke.key, invoke.value);
  if (!subject.first_asked) subject.first_asked = now;
  ++subject.open;
  update(keys, subject);
}

void FinalAnswers::completed(const Op& invoke, const Op& completion, bool repeated) {
  const Keys keys = keys_touched(invoke.key, invoke.value);
  Subject& subject = subjects_.at(keys);
  if (!repeated) --subject.open;
  const std::uint64_t asked = open_reads_.at(invoke.process);
  open_reads_.erase(invoke.process);
  if (completion.type != OpType::kOk) {
    subject.error = completion.error;
  } else if (Answer& latest = subject.latest[completion.node]; asked > latest.asked) {
    // The checkers take the read that was invoked last, which need not be the one that ends last.
    latest = {rules_.compares ? comparable_state(completion.value) : Value(),
              rules_.waits && workload_.is_behind(completion), asked};
  }
  update(keys, subject);
}

bool FinalAnswers::is_settled(const Subject& subject) {
  if (subject.latest.empty()) return false;
  const Value& first = subject.latest.begin()->second.state;
  const auto agrees = [&](const auto& each) { return !each.second.behind && each.second.state == first; };
  return std::ranges::all_of(subject.latest, agrees);
}

void FinalAnswers::update(const Keys& keys, const Subject& subject) {
  if (subject.open > 0 || is_settled(subject)) {
    unsettled_.erase(keys);
  } else {
    unsettled_.insert(keys);
  }
}

std::optional<Op> FinalAnswers::repeat(ClientPool::Slot slot, bool overdue) {
  Subject* next = nullptr;
  for (const Keys& keys : unsettled_) {
    Subject& subject = subjects_.at(keys);
    const Repeat& last = subject.repeats[slot];
    if (!last.overdue && (next == nullptr || last.number < next->repeats[slot].number)) next = &subject;
  }
  if (next == nullptr) return std::nullopt;
  next->repeats[slot] = {++repeats_, overdue};
  return next->question;
}

std::optional<std::string> FinalAnswers::unanswered(MonotonicTime patient_since) const {
  Keys unread;
  std::string error;
  for (const auto& [keys, subject] : subjects_) {
    if (!subject.latest.empty() || (subject.error.empty() && *subject.first_asked > patient_since)) continue;
    unread.insert(unread.end(), keys.begin(), keys.end());
    if (error.empty()) error = subject.error;
  }
  if (unread.empty()) return std::nullopt;
  return fmt::format("no final read of {} succeeded, so the data may be lost{}{}", name_keys(unread),
                     error.empty() ? "" : ". The last error was: ", error);
}

}  // namespace ordeal
