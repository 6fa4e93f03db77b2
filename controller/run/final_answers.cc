#include "controller/run/final_answers.h"

#include "checkers/final_reads.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// Sets come in any order, and null stands for an empty one.
Value comparable_state(Value value) {
  Value::List* list = value.as_list();
  if (list == nullptr) return value;
  std::sort(list->begin(), list->end());
  return list->empty() ? Value() : value;
}

bool promises_convergence(const Plan& plan) {
  return plan.system.level == "convergence" || plan.system.level.starts_with("crdt-");
}

/// More than the final reads cover, unless a plan has very many keys in use.
constexpr std::size_t kKeyHistoriesMax = 256;

/// The run's checker that judges each key by itself and by its final reads, if it has one.
std::unique_ptr<Checker> checker_of_final_reads(const Plan& plan, const Workload& workload) {
  for (std::unique_ptr<Checker>& checker : make_checkers(workload, plan)) {
    if (checker->name() == "set-full" || checker->name().starts_with("crdt-")) return std::move(checker);
  }
  return nullptr;
}

}  // namespace

// Built-in nodes that merge have had their time before the final reads (agreement.h).
FinalAnswers::FinalAnswers(const Plan& plan, const Workload& workload)
    : workload_(workload),
      waits_(!powers_of(plan).merges && (workload.allows_stale_reads() || plan.system.promises_other())),
      compares_(waits_ && (workload.compares_final_reads() || promises_convergence(plan))),
      asks_all_writers_(compares_ && system_kind(plan).has_client_programs) {
  if (waits_ && system_kind(plan).has_client_programs) checker_ = checker_of_final_reads(plan, workload);
}

void FinalAnswers::load_completed(const Op& completion) {
  if (asks_all_writers_ && completion.type == OpType::kOk && completion.f != "read")
    writers_.insert(completion.node);
}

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
    latest = {compares_ ? comparable_state(completion.value) : Value(),
              waits_ && workload_.is_behind(completion), asked};
  }
  update(keys, subject);
}

void FinalAnswers::recorded(const Op& event) {
  if (!checker_) return;
  remember(event);
  const auto found = subjects_.find(Keys(1, event.key));
  if (event.type == OpType::kInvoke || found == subjects_.end()) return;
  Subject& subject = found->second;
  const auto history = histories_.find(event.key);
  subject.accused = history != histories_.end() && subject.open == 0 && is_settled(subject) &&
                    checker_->check(history->second.events, Budget()).verdict == Verdict::kInvalid;
  update(found->first, subject);
}

void FinalAnswers::remember(const Op& event) {
  if (forgotten_.contains(event.key)) return;
  KeyHistory& history = histories_[event.key];
  history.last_use = ++events_;
  const bool added = history.events.add(event).ok();
  if (added && histories_.size() <= kKeyHistoriesMax) return;
  const auto last_use = [](const auto& each) { return each.second.last_use; };
  const Value dropped = added ? std::ranges::min_element(histories_, {}, last_use)->first : event.key;
  histories_.erase(dropped);
  forgotten_.insert(dropped);
}

// Replicas may agree only because the one that has the latest write was not asked.
bool FinalAnswers::is_settled(const Subject& subject) const {
  if (subject.latest.empty()) return false;
  const Value& first = subject.latest.begin()->second.state;
  const auto agrees = [&](const auto& each) { return !each.second.behind && each.second.state == first; };
  return std::ranges::all_of(subject.latest, agrees) &&
         std::ranges::all_of(writers_, [&](NodeId node) { return subject.latest.contains(node); });
}

void FinalAnswers::update(const Keys& keys, const Subject& subject) {
  if (subject.open > 0 || (is_settled(subject) && !subject.accused)) {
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
