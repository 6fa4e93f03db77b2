#include "controller/env/k8s/cluster/change_log.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/json.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ranges>

namespace ordeal::env::k8s {
namespace {

constexpr std::int64_t kSecondMs = 1000;
/// Losses of one kind within this time are stored as one.
constexpr std::int64_t kBurstMs = 250;

/// Empty: the pod has no such Event.
std::string last_warning(const json::value& warnings, const Pod& pod, std::string_view reason) {
  std::string words;
  for (const json::value& event : list_at(warnings, "/items")) {
    if (text_at(event, "/involvedObject/uid") == pod.uid && text_at(event, "/reason") == reason)
      words = fmt::format("{}: {}", reason, terminal_text(text_at(event, "/message"), 200));
  }
  return words;
}

}  // namespace

void ChangeLog::begin() {
  has_begun_ = true;
  looked_ms_ = facts_.from_ms = since_asked(os::monotonic_now());
  for (const auto& [name, pod] : watch_.pods()) {
    if (pod.ready) ready_.insert(pod.uid);
    if (pod.deleted) earlier_.insert(pod.uid);
  }
}

void ChangeLog::take(const std::vector<ServiceRequest>& requests) {
  for (const ServiceRequest& request : requests) {
    const std::int64_t ended_ms = since_asked(request.ended);
    const bool is_baseline = !has_begun_ || ended_ms < facts_.from_ms;
    ++(is_baseline ? facts_.sent_before : request.kept ? facts_.sent_kept : facts_.sent_new);
    has_served_ = has_served_ || request.error.empty();
    if (is_baseline && request.error.empty()) answers_.try_emplace(request.service);
    if (const auto answers = answers_.find(request.service); answers != answers_.end() && !request.kept) {
      if (request.error.empty()) {
        answers->second.served = std::max(answers->second.served, request.sent);
      } else {
        answers->second.error = request.error;
      }
    }
    if (request.error.empty()) continue;
    const auto older =
        std::find_if(facts_.losses.rbegin(), facts_.losses.rend(),
                     [&](const ServiceLoss& loss) { return loss.ended_ms <= ended_ms - kBurstMs; });
    const auto same = std::find_if(facts_.losses.rbegin(), older, [&](const ServiceLoss& loss) {
      return loss.error == request.error && loss.kept == request.kept &&
             (is_baseline || loss.ended_ms >= facts_.from_ms);
    });
    if (same != older) {
      ++same->count;
    } else {
      facts_.losses.push_back(
          {since_asked(request.sent), ended_ms, 1, request.error, request.kept, request.cut});
    }
  }
}

std::map<std::size_t, std::string> ChangeLog::silent_since(MonotonicTime since) const {
  std::map<std::size_t, std::string> silent;
  for (const auto& [service, answers] : answers_) {
    if (answers.served < since) silent[service] = answers.error;
  }
  return silent;
}

void ChangeLog::add(const char* kind, std::string text, MonotonicTime at) {
  facts_.facts.push_back({kind, since_asked(at), since_asked(at), std::move(text)});
}

void ChangeLog::observe(const std::vector<Pod>& pods) {
  const MonotonicTime now = os::monotonic_now();
  for (const Pod& pod : pods) {
    if (pod.ready && !pod.deleted && ready_.insert(pod.uid).second) {
      const bool is_probed = pod.container(pod.main_container).has_readiness;
      add(ChangeFact::kJoined,
          fmt::format("pod {} became ready{}", pod.name, is_probed ? "" : ", and has no readinessProbe"),
          now);
      facts_.facts.back().has_readiness = is_probed;
    }
    if (pod.deleted && ready_.contains(pod.uid) && !earlier_.contains(pod.uid))
      stops_.try_emplace(pod.uid, Stop{pod, since_asked(now)});
  }
  for (auto& [uid, stop] : stops_) {
    const Pod* last = watch_.last_state(stop.pod);
    if (!stop.to_ms && (last == nullptr || !last->container(last->main_container).running))
      stop.to_ms = since_asked(now);
  }
  if (services_ != nullptr) observe_services(since_asked(now));
  looked_ms_ = since_asked(now);
}

void ChangeLog::observe_services(std::int64_t now_ms) {
  for (const auto& [workload, service] : services_->services()) {
    const std::set<ServiceRoutes::End> ends = services_->ends_of(service);
    if (ends.empty())
      hold(ChangeFact::kNoEndpoint, fmt::format("the Service {} had no endpoint", service), now_ms);
    for (const ServiceRoutes::End& end : ends) {
      const auto pod = watch_.pods().find(end.pod);
      // Several workloads may share a Service on purpose, but a Job serves nobody.
      if (pod == watch_.pods().end() || pod->second.owner.kind != "Job") continue;
      hold(ChangeFact::kStranger,
           fmt::format("the Service {} had the pod {} of the Job {} as an endpoint", service, end.pod,
                       pod->second.owner.name),
           now_ms);
    }
  }
}

void ChangeLog::hold(const char* kind, const std::string& text, std::int64_t now_ms) {
  const auto open = std::ranges::find_if(
      facts_.facts, [&](const ChangeFact& fact) { return fact.text == text && fact.to_ms >= looked_ms_; });
  if (open == facts_.facts.end()) return facts_.facts.push_back({kind, now_ms, now_ms, text});
  open->to_ms = now_ms;
}

void ChangeLog::describe(const Stop& stop, const json::value& warnings) {
  const Pod* last = watch_.last_state(stop.pod);
  const Pod& pod = last == nullptr ? stop.pod : *last;
  const Container& main = pod.container(pod.main_container);
  const std::string failure = last_warning(warnings, pod, "FailedPreStopHook");
  // The kubelet tells of an end only when the whole pod has stopped. Its own times are whole seconds.
  const auto lived_ms = [&](const Container& container) {
    const std::int64_t seen = stop.to_ms.value_or(looked_ms_) - stop.from_ms;
    const std::int64_t told = std::max<std::int64_t>(container.ended_at - stop.pod.deleted_at, 0) * kSecondMs;
    return container.running || container.ended_at == 0 ? seen : std::min(seen, told + kSecondMs / 2);
  };
  ChangeFact fact{
      .kind = ChangeFact::kStopped,
      .from_ms = stop.from_ms,
      .to_ms = stop.from_ms + lived_ms(main),
      .text =
          fmt::format("pod {} was told to stop{}", pod.name, main.has_pre_stop ? "" : ", and has no preStop"),
      .is_entry = entries_.contains(pod.owner),
      .has_pre_stop = main.has_pre_stop,
      .hook_failed = !failure.empty(),
      .was_killed = !main.running && main.exit_code == 128 + SIGKILL && main.end_reason == "Error" &&
                    lived_ms(main) >= (pod.grace_seconds - 2) * kSecondMs};
  if (fact.hook_failed) fact.text += fmt::format(". Its preStop failed ({})", failure);
  if (fact.was_killed) {
    fact.text += fmt::format(". Its container was killed after the grace period of {} s", pod.grace_seconds);
  } else if (!main.running && main.ended_at != 0) {
    fact.text += fmt::format(
        ". Its container ended {} with exit code {}",
        lived_ms(main) < kSecondMs ? "at once" : fmt::format("about {} s later", lived_ms(main) / kSecondMs),
        main.exit_code);
  }
  facts_.supervised = facts_.supervised || main.is_supervised;
  facts_.facts.push_back(std::move(fact));
  for (const auto& [name, other] : pod.containers) {
    if (!stop.pod.container(name).running || other.ended_at == 0 ||
        lived_ms(other) + 2 * kSecondMs > lived_ms(main) || name.starts_with("ordeal-"))
      continue;
    facts_.facts.push_back(
        {ChangeFact::kSidecar, stop.from_ms, stop.from_ms + lived_ms(main),
         fmt::format("the container {} of pod {} ended before {}", name, pod.name, pod.main_container)});
  }
}

void ChangeLog::add_late_pods(const std::vector<Pod>& pods, const json::value& warnings) {
  for (const Pod& pod : pods) {
    if (pod.ready || pod.deleted) continue;
    const Container& main = pod.container(pod.main_container);
    const std::string probe = last_warning(warnings, pod, "Unhealthy");
    if (!pod.unscheduled.empty()) {
      add(ChangeFact::kUnscheduled, pod.hindrance(pod.main_container), os::monotonic_now());
    } else if (main.running && main.restarts == 0 && main.has_readiness && !probe.empty()) {
      add(ChangeFact::kUnready, fmt::format("pod {} runs, but is not ready ({})", pod.name, probe),
          os::monotonic_now());
    }
  }
}

void ChangeLog::end(const json::value& warnings) {
  for (const auto& [uid, stop] : std::exchange(stops_, {})) describe(stop, warnings);
  std::ranges::stable_sort(facts_.facts, {}, &ChangeFact::from_ms);
}

}  // namespace ordeal::env::k8s
