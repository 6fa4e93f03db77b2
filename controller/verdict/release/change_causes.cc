#include "controller/verdict/release/change_causes.h"

#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

/// Facts and requests are seen through different channels, so a fact may seem to come this much too late.
constexpr Duration kFactLag = seconds(1);
/// After a fact, proxies may still act on it for this long.
constexpr Duration kProxyLag = milliseconds(1500);
/// A container that outlives the deletion of its pod by this much has given the proxies their time.
constexpr Duration kLongEnough = seconds(3);
constexpr Duration kWarmUp = seconds(2);

constexpr const char* kMissingPreStop =
    "a missing `preStop`. A pod gets requests for a moment after it is told to stop, so it must wait, as "
    "with "
    "`lifecycle: {preStop: {sleep: {seconds: 5}}}`";
constexpr const char* kOpenRequests =
    "a server that exits with open requests. Its callers keep their connections, so no `preStop` helps. At "
    "its "
    "stop signal it must finish those requests, and tell the callers to close, as with `Connection: close` "
    "or "
    "gRPC's graceful stop";

bool is_during(const ChangeFact& fact, const ChangeLoss& loss) {
  const Duration after = fact.kind == ChangeFact::kJoined ? kWarmUp : kProxyLag;
  return loss.ended >= milliseconds(fact.from_ms) - kFactLag && loss.sent <= milliseconds(fact.to_ms) + after;
}

}  // namespace

ChangeCauses::ChangeCauses(const report::FaultRecord& change)
    : change_(change), measured_(*JsonFields::read<ChangeFacts>(*change.measured_after.as_map())) {}

const ChangeFact* ChangeCauses::find(std::string_view kind) const {
  const auto found = std::ranges::find(measured_.facts, kind, &ChangeFact::kind);
  return found == measured_.facts.end() ? nullptr : &*found;
}

const ChangeFact* ChangeCauses::find_during(std::string_view kind, const ChangeLoss& loss) const {
  const auto found = std::ranges::find_if(
      measured_.facts, [&](const ChangeFact& fact) { return fact.kind == kind && is_during(fact, loss); });
  return found == measured_.facts.end() ? nullptr : &*found;
}

LossCause ChangeCauses::of_service(const ChangeLoss& loss) const {
  if (loss.way != ChangeLoss::Way::kLateEndpoints && !loss.was_cut &&
      find_during(ChangeFact::kStranger, loss) != nullptr)
    return {"a Job whose pod has the labels that the Service selects. Give that pod other labels", true};
  if (find_during(ChangeFact::kNoEndpoint, loss) == nullptr) return {};
  if (find(ChangeFact::kSelector) != nullptr)
    return {
        "a `selector` of the Service that changes with the release, so it drops the old pods before the new "
        "ones are ready. Keep the version out of it",
        true};
  if (change_.change->away_ms == 0) return {};
  return {change_.traits().kind == FaultKind::kEvict
              ? "a missing PodDisruptionBudget or a single replica, which leaves no pod ready"
              : "a `strategy` or a number of replicas that leaves no pod ready",
          true};
}

LossCause ChangeCauses::of_stop(const ChangeFact& stop, const ChangeLoss& loss, bool outlasts) const {
  const Duration end = milliseconds(stop.to_ms);
  const bool has_waited = end - milliseconds(stop.from_ms) >= kLongEnough;
  // A stop that explains the loss has ended the container just then.
  if (!is_during(stop, loss) || loss.ended < end - kProxyLag) return {};
  if (stop.was_killed)
    return {
        "a program that does not end at its stop signal, and is killed when "
        "`terminationGracePeriodSeconds` is over. Process 1 ignores a signal for which it has no handler, "
        "and a shell does not pass it on"};
  if (stop.hook_failed && !loss.was_cut)
    return {
        "the `preStop` that failed, so the pod stopped without waiting. Check that the image has its "
        "program, or use `preStop: {sleep: {seconds: 5}}`",
        true};
  if (loss.was_cut && (loss.way == ChangeLoss::Way::kKeptConnection || !stop.has_pre_stop))
    return {kOpenRequests, true};
  if (!has_waited && !stop.has_pre_stop) return {kMissingPreStop, true};
  if (!has_waited)
    return {"a `preStop` that ends before the proxies have dropped the pod. Let it wait for 5 s"};
  // Of an entry, the load itself would have seen the connection close.
  return {stop.is_entry || outlasts ? "" : kOpenRequests};
}

LossCause ChangeCauses::of_loss(const ChangeLoss& loss, bool outlasts) const {
  const ChangeRecord& record = *change_.change;
  if (LossCause cause = of_service(loss); !cause.hint.empty()) return cause;
  for (const ChangeFact& fact : measured_.facts) {
    LossCause cause = fact.kind == ChangeFact::kStopped ? of_stop(fact, loss, outlasts) : LossCause();
    if (!cause.hint.empty()) return cause;
  }
  if (find_during(ChangeFact::kSidecar, loss) != nullptr)
    return {
        "a sidecar that stops before the main container. Make it a native sidecar, or give it a `preStop`"};
  // A new version that never works has nothing to do with its probe.
  if (const ChangeFact* joined = outlasts ? nullptr : find_during(ChangeFact::kJoined, loss))
    return {joined->has_readiness
                ? "a `readinessProbe` that passes before the pod can serve"
                : "a missing `readinessProbe`, so a new pod gets requests before it serves"};
  const auto is_later = [&](const ChangeFact& fact) { return loss.ended < milliseconds(fact.from_ms); };
  if ((record.hooks || measured_.jobs) && std::ranges::all_of(measured_.facts, is_later))
    return {fmt::format(
        "a {} that changes what the old pods still use, such as a migration that renames a column",
        record.hooks ? "hook" : "Job")};
  // An older run has no facts but this one.
  return {measured_.facts.empty() && !record.pre_stop ? kMissingPreStop : ""};
}

std::string ChangeCauses::of_end() const {
  if (find(ChangeFact::kBudgets) != nullptr)
    return "a second PodDisruptionBudget for the same pods. It blocks every drain of their machines, so keep "
           "one";
  if (change_.change->outcome == "blocked")
    return "a PodDisruptionBudget whose `minAvailable` equals the replicas, or whose `maxUnavailable` is 0. "
           "It "
           "blocks every drain of the pod's machine";
  if (find(ChangeFact::kUnscheduled) != nullptr)
    return "an affinity or a selector that leaves a new pod no machine";
  return find(ChangeFact::kUnready) == nullptr ? "" : "a `readinessProbe` that new pods never pass";
}

std::vector<std::string> ChangeCauses::facts_beside(const std::vector<ChangeLoss>& losses) const {
  constexpr std::size_t kFactsShownMax = 6;
  std::vector<std::string> lines;
  for (const ChangeFact& fact : measured_.facts) {
    const bool tells =
        losses.empty()
            ? fact.kind == ChangeFact::kUnready
            : std::ranges::any_of(losses, [&](const ChangeLoss& loss) { return is_during(fact, loss); });
    if (!tells || lines.size() == kFactsShownMax) continue;
    const auto time = [&](std::int64_t ms) {
      return fmt::format("{:.1f}s", (change_.asked + milliseconds(ms)).seconds());
    };
    const bool lasts = fact.kind == ChangeFact::kStranger || fact.kind == ChangeFact::kNoEndpoint;
    lines.push_back(fmt::format("{} {}",
                                lasts ? fmt::format("from {} to {},", time(fact.from_ms), time(fact.to_ms))
                                      : fmt::format("at {},", time(fact.from_ms)),
                                terminal_text(fact.text, 500)));
  }
  return lines;
}

}  // namespace ordeal::verdict
