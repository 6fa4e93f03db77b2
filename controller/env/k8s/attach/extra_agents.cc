#include "controller/env/k8s/attach/extra_agents.h"

#include "controller/env/addresses.h"
#include "controller/env/k8s/api/rights.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <charconv>

namespace ordeal::env::k8s {
namespace {

/// The name carries the port, because the process that cleans up after a killed run knows only the pods.
constexpr std::string_view kPortInName = "-port-";

}  // namespace

std::uint16_t extra_agent_port(std::size_t index) {
  return static_cast<std::uint16_t>(kProbePort + 1 + index);
}

std::uint16_t port_of_agent(std::string_view name) {
  std::uint16_t port = kAgentPort;
  if (const std::size_t at = name.rfind(kPortInName); at != std::string_view::npos)
    std::from_chars(name.data() + at + kPortInName.size(), name.data() + name.size(), port);
  return port;
}

ExtraAgents::ExtraAgents(Api& api, const std::vector<std::string>& containers, Maker maker)
    : api_(api), maker_(std::move(maker)), slots_(containers.size()) {
  for (std::size_t i = 0; i < containers.size(); ++i) {
    slots_[i].container = containers[i];
    slots_[i].port = extra_agent_port(i);
  }
}

Status ExtraAgents::provide(const Pod& pod) {
  Status all;
  for (Slot& slot : slots_) {
    Status one = provide_one(slot, pod);
    if (!one.ok() && (all.ok() || one.error().code != ErrorCode::kUnavailable)) all = std::move(one);
  }
  return all;
}

Status ExtraAgents::provide_one(Slot& slot, const Pod& pod) {
  if (slot.change) {
    const auto result = slot.change->poll();
    if (!result) return not_yet("Kubernetes has not answered yet");
    slot.change.reset();
    if (!result->ok()) {
      slot.joined.clear();
      slot.refusal = explain_policy(result->error(), api_.access().name_space);
      slot.next_try = os::monotonic_now() + seconds(1);
    }
  }
  if (os::monotonic_now() < slot.next_try) return slot.refusal;
  if (!pod.runs(slot.container)) return not_yet(pod.hindrance(slot.container));
  if (const std::string& id = pod.container(slot.container).id; id != slot.joined) {
    slot.joined = id;
    slot.agent = fmt::format("{}{}{}", maker_.new_name(), kPortInName, slot.port);
    slot.change.emplace(api_, maker_.patch(pod, {slot.agent, slot.container, slot.port}));
  }
  if (Status pulled = pod.check_image(slot.agent); !pulled.ok() || pod.runs(slot.agent)) return pulled;
  if (pod.container(slot.agent).ended_id.empty()) return not_yet(pod.hindrance(slot.agent));
  return Error{ErrorCode::kInternal,
               fmt::format("the agent for container {} has exited. See `kubectl logs {} -c {}`",
                           slot.container, pod.name, slot.agent)};
}

}  // namespace ordeal::env::k8s
