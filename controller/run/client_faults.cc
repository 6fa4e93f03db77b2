#include "controller/run/client_faults.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kCatchLimit = seconds(5);

}  // namespace

Duration ClientFaults::InForce::gained(MonotonicTime now) const {
  // In two parts, since nanoseconds times parts per million overflow within hours.
  const Duration length = now - since;
  return Duration(length.ms() * fault.rate_ppm + length.ns() % 1'000'000 * fault.rate_ppm / 1'000'000);
}

template <class Test>
bool ClientFaults::any_on(Slot slot, Test test) const {
  return std::ranges::any_of(in_force_, [&](const auto& each) {
    return each.second.slot.value_or(slot) == slot && test(each.second.fault);
  });
}

void ClientFaults::apply(EnvironmentRequestId request, FaultId id, const ClientFault& fault,
                         MonotonicTime now) {
  if (fault.stage) {
    armed_.emplace(id, Armed{fault, request, now + kCatchLimit});
    return;
  }
  in_force_.emplace(id, InForce{fault, std::nullopt, now});
  verify(request, now, {});
}

void ClientFaults::remove(EnvironmentRequestId request, FaultId id, MonotonicTime now) {
  armed_.erase(id);
  const auto ended = in_force_.extract(id);
  if (!ended.empty() && ended.mapped().slot) gained_[*ended.mapped().slot] += ended.mapped().gained(now);
  verify(request, now, {});
}

void ClientFaults::stop_waiting(MonotonicTime now) {
  for (auto& [id, armed] : armed_) armed.give_up = now;
}

std::vector<EnvironmentResult> ClientFaults::take_results(MonotonicTime now) {
  std::erase_if(armed_, [&](const auto& each) {
    if (now < each.second.give_up) return false;
    results_.push_back({each.second.request,
                        EnvironmentOutcome::kDeclined,
                        "no client got that far with a lock",
                        now,
                        now,
                        {}});
    return true;
  });
  return std::exchange(results_, {});
}

std::optional<MonotonicTime> ClientFaults::next_due() const {
  if (!results_.empty()) return results_.front().latest;
  if (armed_.empty()) return std::nullopt;
  return armed_.begin()->second.give_up;  // Ids grow with time.
}

void ClientFaults::reached(Slot slot, ProcessId process, HolderStage stage, MonotonicTime now) {
  std::erase_if(armed_, [&](const auto& each) {
    const ClientFault& fault = each.second.fault;
    // A second pause is for a second client, and two wrong rates could add up to a clock that runs backwards.
    const auto alike = [&](const ClientFault& other) {
      return (fault.paused && other.paused) || (fault.rate_ppm != 0 && other.rate_ppm != 0);
    };
    if (fault.stage != stage || any_on(slot, alike)) return false;
    in_force_.emplace(each.first, InForce{fault, slot, now});
    verify(each.second.request, now, Value::Map{{"process", process.value()}});
    return true;
  });
}

bool ClientFaults::paused(Slot slot) const {
  return any_on(slot, [](const ClientFault& fault) { return fault.paused; });
}

bool ClientFaults::reaches(Slot slot, NodeId node) const {
  return !any_on(slot, [node](const ClientFault& fault) { return node.value() > fault.reaches; });
}

bool ClientFaults::hears(Slot slot, NodeId node) const {
  return reaches(slot, node) && !any_on(slot, [](const ClientFault& fault) { return fault.deaf; });
}

Now ClientFaults::clock(Slot slot, Now now) const {
  const auto before = gained_.find(slot);
  Duration gained = before == gained_.end() ? Duration() : before->second;
  Duration jumped;
  for (const auto& [id, each] : in_force_) {
    if (each.slot != slot) continue;
    gained += each.gained(now.monotonic);
    jumped += each.fault.wall_jump;
  }
  return {now.monotonic + gained, now.wall + gained + jumped};
}

void ClientFaults::verify(EnvironmentRequestId request, MonotonicTime now, Value measured) {
  results_.push_back({request, EnvironmentOutcome::kVerified, "", now, now, std::move(measured)});
}

}  // namespace ordeal
