#include "controller/run/client_faults.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kCatchLimit = seconds(5);

}  // namespace

ClientFaults::ClientFaults(ClientHosting hosting, std::uint32_t nodes, std::uint32_t clients)
    : hosting_(hosting) {
  if (hosting == ClientHosting::kOwnPlaces) holders_.emplace(nodes, clients);
}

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
  strike(request, id, {fault, std::nullopt, now}, std::nullopt);
}

void ClientFaults::remove(EnvironmentRequestId request, FaultId id, MonotonicTime now) {
  armed_.erase(id);
  const auto ended = in_force_.extract(id);
  if (holders_) return holders_->remove(request, id);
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
                        "no client reached the targeted lock state",
                        now,
                        now,
                        {}});
    return true;
  });
  return std::exchange(results_, {});
}

std::optional<MonotonicTime> ClientFaults::next_due() const {
  if (holders_ && holders_->has_requests()) return MonotonicTime();
  if (!results_.empty()) return results_.front().latest;
  if (armed_.empty()) return std::nullopt;
  return armed_.begin()->second.give_up;  // Ids grow with time.
}

std::vector<EnvironmentRequest> ClientFaults::take_requests() {
  return holders_ ? holders_->take_requests() : std::vector<EnvironmentRequest>();
}

EnvironmentResult ClientFaults::settle(EnvironmentResult result) {
  if (holders_) holders_->settle(result);
  return result;
}

void ClientFaults::reached(Slot slot, ProcessId process, HolderStage stage, MonotonicTime now) {
  std::erase_if(armed_, [&](const auto& each) {
    const ClientFault& fault = each.second.fault;
    // A second pause is for a second client, and two wrong rates could add up to a clock that runs backwards.
    const auto alike = [&](const ClientFault& other) {
      return (fault.paused && other.paused) || (fault.rate_ppm != 0 && other.rate_ppm != 0);
    };
    if (fault.stage != stage || any_on(slot, alike)) return false;
    strike(each.second.request, each.first, {fault, slot, now}, process);
    return true;
  });
}

bool ClientFaults::holds_back(Slot slot, ProcessId process) const {
  if (holders_) return holders_->applying(process);
  return any_on(slot, [](const ClientFault& fault) { return fault.paused; });
}

bool ClientFaults::reaches(Slot slot, NodeId node) const {
  return holders_ || !any_on(slot, [node](const ClientFault& fault) { return node.value() > fault.reaches; });
}

bool ClientFaults::hears(Slot slot, NodeId node) const {
  if (holders_) return true;
  return reaches(slot, node) && !any_on(slot, [](const ClientFault& fault) { return fault.deaf; });
}

Now ClientFaults::clock(Slot slot, Now now) const {
  if (holders_) return now;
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

void ClientFaults::strike(EnvironmentRequestId request, FaultId id, const InForce& struck,
                          std::optional<ProcessId> process) {
  in_force_.emplace(id, struck);
  if (holders_) return holders_->apply(request, id, struck.fault, process);
  Value::Map measured;
  if (process) measured.emplace("process", process->value());
  if (hosting_ == ClientHosting::kInController) measured.emplace("emulated", true);
  verify(request, struck.since, measured.empty() ? Value() : Value(std::move(measured)));
}

void ClientFaults::verify(EnvironmentRequestId request, MonotonicTime now, Value measured) {
  results_.push_back({request, EnvironmentOutcome::kVerified, "", now, now, std::move(measured)});
}

}  // namespace ordeal
