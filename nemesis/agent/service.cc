#include "nemesis/agent/service.h"

#include "nemesis/agent/mechanisms.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr Duration kRetry = seconds(1);

}  // namespace

std::string_view to_text(FaultState state) {
  switch (state) {
    case FaultState::kInForce:
      return "in-force";
    case FaultState::kAbsent:
      return "absent";
    case FaultState::kFailed:
      return "failed";
  }
  check_failed("a fault state", __FILE__, __LINE__);
}

Service::Service(Mechanisms& mechanisms, Guardian guardian, UndoFile undo_file, Metrics& metrics)
    : mechanisms_(mechanisms),
      guardian_(std::move(guardian)),
      undo_file_(std::move(undo_file)),
      metrics_(metrics) {}

Status Service::recover() {
  auto left = undo_file_.load();
  if (!left) return left.error();
  if (!left->empty()) spdlog::warn("a previous agent left active faults. Undoing them");
  for (const auto& mechanism : mechanisms_) {
    const auto note = left->find(std::string(mechanism->name()));
    const std::string what = note == left->end() ? "" : note->second.what;
    if (Status undone = mechanism->undo(what); !undone)
      return Error{undone.error().code,
                   "could not undo the faults of a previous agent: " + undone.error().message};
  }
  return arm();
}

Result<FaultAnswer> Service::put(const std::string& fault, const FaultBody& body, Duration lease) {
  const MonotonicTime asked = os::monotonic_now();
  const WantedFault wanted{fault, body, asked + lease};
  if (Status possible = check_kind(mechanisms_, body.kind); !possible) return possible.error();
  const Mechanism& mechanism = *find_mechanism(mechanisms_, body.kind);
  std::vector<WantedFault> others = reconciler_.wanted(mechanism.kinds());
  std::erase_if(others, [&](const WantedFault& other) { return other.id == fault; });
  if (Status fits = mechanism.check(wanted, others); !fits) return fits.error();

  const Reconciler before = reconciler_;
  const Reconciler::Change change = reconciler_.put(fault, body, wanted.deadline);
  if (Status done = reconcile(); !done) {
    reconciler_ = before;
    Error error = done.error();
    if (Status undone = reconcile(); !undone)
      error.message += ". Undoing the fault also failed: " + undone.error().message;
    metrics_.count_failure(body.kind);
    return error;
  }
  if (change != Reconciler::Change::kRenewed) {
    answers_[fault] = {fault, body.kind, FaultState::kInForce, asked, os::monotonic_now()};
    metrics_.count_applied(body.kind);
    spdlog::info("fault {}: {} is active", fault, body.kind);
  }
  FaultAnswer answer = answers_.at(fault);
  answer.asked = asked;
  answer.done = os::monotonic_now();
  return answer;
}

Result<FaultAnswer> Service::remove(const std::string& fault) {
  FaultAnswer answer{fault, "", FaultState::kAbsent, os::monotonic_now(), {}};
  const auto found = answers_.find(fault);
  if (found != answers_.end()) answer.kind = found->second.kind;
  if (reconciler_.remove(fault)) spdlog::info("fault {}: removed", fault);
  answers_.erase(fault);
  // Also when there was nothing: an earlier removal may have failed.
  if (Status done = reconcile(); !done) return done.error();
  answer.done = os::monotonic_now();
  return answer;
}

Result<std::vector<FaultAnswer>> Service::remove_all() {
  const MonotonicTime asked = os::monotonic_now();
  std::vector<FaultAnswer> gone;
  for (const auto& [fault, answer] : answers_)
    gone.push_back({fault, answer.kind, FaultState::kAbsent, asked, {}});
  reconciler_.clear();
  answers_.clear();
  if (Status done = reconcile(); !done) return done.error();
  for (FaultAnswer& answer : gone) answer.done = os::monotonic_now();
  if (!gone.empty()) spdlog::info("all {} faults removed", gone.size());
  return gone;
}

Status Service::renew(Duration lease) {
  reconciler_.renew(os::monotonic_now() + lease);
  Status done = reconcile();
  if (done || !guardian_.is_gone()) return done;
  spdlog::error("the watchdog is gone. Removing all faults, because they are unsafe without it");
  if (const auto gone = remove_all(); !gone) return gone.error();
  return done;
}

Status Service::set_peers(const Peers& peers) {
  for (const auto& mechanism : mechanisms_) mechanism->set_peers(peers);
  return reconcile();
}

Status Service::reconcile() {
  Status first;
  for (const auto& mechanism : mechanisms_) {
    const Guard guard = [&](const UndoNote& what) { return note(*mechanism, what); };
    const Status done = mechanism->set(reconciler_.wanted(mechanism->kinds()), guard);
    if (done) continue;
    spdlog::error("{}", done.error().message);
    if (first) first = done;
  }
  retry_at_ = first ? std::nullopt : std::optional(os::monotonic_now() + kRetry);
  if (first) metrics_.set_in_force(reconciler_.faults().size());
  return first;
}

Status Service::note(const Mechanism& mechanism, const UndoNote& note) {
  ORDEAL_CHECK(note.what.find('\n') == std::string::npos);
  const std::string name(mechanism.name());
  if (note.what.empty()) {
    undo_.erase(name);
  } else {
    undo_[name] = note;
  }
  const Status armed = arm();
  // With nothing to undo, a guardian that is gone is no loss.
  return note.what.empty() ? Status() : armed;
}

Status Service::arm() {
  if (Status saved = undo_file_.save(undo_); !saved) return saved;
  return guardian_.arm(undo_);
}

void Service::tick() {
  const std::vector<std::string> expired = reconciler_.expire(os::monotonic_now());
  for (const std::string& fault : expired) {
    spdlog::warn("fault {}: its lease has expired", fault);
    metrics_.count_expired();
    answers_.erase(fault);
  }
  if (expired.empty() && !retry_at_) return;
  // Ignored: reconcile() has logged it and set the time of the next try.
  static_cast<void>(reconcile());
}

std::optional<MonotonicTime> Service::next_tick() const {
  const auto deadline = reconciler_.next_deadline();
  if (!retry_at_) return deadline;
  return std::min(deadline.value_or(*retry_at_), *retry_at_);
}

Result<std::vector<FaultView>> Service::list() {
  std::map<std::string, FaultSeen> seen;
  for (const auto& mechanism : mechanisms_) {
    auto observed = mechanism->observe();
    if (!observed) return observed.error();
    seen.merge(*observed);
  }
  std::vector<FaultView> views;
  for (const auto& [fault, entry] : reconciler_.faults()) views.push_back(view(fault, entry, seen[fault]));
  return views;
}

FaultView Service::view(const std::string& fault, const Reconciler::Entry& entry,
                        const FaultSeen& seen) const {
  FaultView view{answers_.at(fault), "", entry.deadline - os::monotonic_now(), entry.body.members};
  for (const auto& counter : seen.counters) view.members[counter.key()] = counter.value();
  if (!seen.in_force) {
    view.answer.state = FaultState::kFailed;
    view.reason = seen.in_force.error().message;
  }
  return view;
}

}  // namespace ordeal::agent
