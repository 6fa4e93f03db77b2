#include "controller/env/docker/container_runtime.h"

#include "controller/env/docker/leftovers.h"
#include "controller/env/wire/own_address.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ctime>

namespace ordeal::env::docker {
namespace {

constexpr Duration kEngineTimeout = seconds(20);
constexpr const char* kKillVerb = "kill?signal=KILL";

/// Of a start: the engine's text for it, "2026-12-23T09:28:18.550282480Z", as a number that grows.
std::uint64_t incarnation_of(const std::string& started) {
  std::tm parts{};
  const char* rest = ::strptime(started.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) return 0;
  constexpr std::uint64_t kThousand = 1000;
  std::uint64_t fraction = 0;
  std::uint64_t digits = *rest == '.' ? 1000 : 1;
  for (++rest; digits > 1 && *rest >= '0' && *rest <= '9'; ++rest) {
    digits /= 10;
    fraction += static_cast<std::uint64_t>(*rest - '0') * digits;
  }
  return static_cast<std::uint64_t>(::timegm(&parts)) * kThousand + fraction;
}

Status judge_reply(const HttpRequest& request, const HttpAnswer& answer) {
  if (!answer.answered)
    return Error{ErrorCode::kIndeterminate, "the Docker engine does not answer: " + answer.reason};
  const std::string path =
      request.url.substr(std::min(request.url.find("/containers"), request.url.find("/exec")));
  return judge_engine_answer(request.method + " " + path, answer.status, answer.body);
}

}  // namespace

Async<Result<std::string>> ask_engine(Transport& transport, HttpRequest request) {
  std::vector<HttpRequest> requests(1, request);
  std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
  if (Status judged = judge_reply(request, answers[0]); !judged.ok()) co_return judged.error();
  co_return std::move(answers[0].body);
}

Endpoint with_addresses(Endpoint endpoint, const ContainerState& container) {
  endpoint.ipv4.clear();
  endpoint.ipv6.clear();
  endpoint.more_addresses.clear();
  const auto add = [&](std::string& first, const std::string& address) {
    (first.empty() ? first : endpoint.more_addresses.emplace_back()) = address;
  };
  // The controller calls the first, so that one must be on a network that this machine is on too.
  for (const bool near : {true, false}) {
    for (const auto& [network, address] : container.addresses) {
      if (is_on_own_network(address) == near) add(endpoint.ipv4, address);
    }
  }
  for (const std::string& address : container.more_addresses) add(endpoint.ipv6, address);
  return endpoint;
}

void ContainerRuntime::add(ContainerState target, std::string agent, std::string agent_name) {
  std::string joined = target.started;
  members_.push_back({std::move(target), std::move(agent), std::move(agent_name), std::move(joined)});
}

bool ContainerRuntime::explains_end(NodeId node) {
  Member& member = member_of(node);
  if (member.ends_due == 0) {
    lost_.push_back(node);
    return false;
  }
  --member.ends_due;
  return true;
}

bool ContainerRuntime::carries_out(const FaultSpec& spec) const {
  return NodeRuntime::carries_out(spec) || std::holds_alternative<CpuFault>(spec);
}

HttpRequest ContainerRuntime::to_engine(std::string method, const std::string& container,
                                        const std::string& verb) const {
  const std::string url = engine_.url_of(fmt::format("/containers/{}/{}", container, verb));
  return {std::move(method), url, "", "", engine_.socket(), kEngineTimeout};
}

Async<Result<ContainerState>> ContainerRuntime::state_of(Transport& transport, NodeId node) {
  const ContainerState& target = member_of(node).target;
  HttpRequest request = to_engine("GET", target.id, "json");
  const auto body = co_await ask_engine(transport, std::move(request));
  if (body.ok()) co_return parse_container(*body);
  if (body.error().code != ErrorCode::kNotFound) co_return body.error();
  co_return Error{ErrorCode::kNotFound, fmt::format("{} was removed or recreated during the run. Do not "
                                                    "change the Compose project until the run has ended",
                                                    target.name)};
}

Async<Status> ContainerRuntime::tell(Transport& transport, std::string container, std::string verb,
                                     std::string body) {
  HttpRequest request = to_engine("POST", container, verb);
  request.body = std::move(body);
  const auto answer = co_await ask_engine(transport, std::move(request));
  co_return answer.ok() ? Status() : Status(answer.error());
}

Async<Status> ContainerRuntime::set_marks(Transport& transport, NodeId node, std::set<std::string> marks) {
  Member& member = member_of(node);
  if (marks == member.marks) co_return Status();
  const std::string verb = fmt::format("rename?name={}{}", member.agent_name, fmt::join(marks, ""));
  Status done = co_await tell(transport, member.agent, verb, "");
  if (done.ok()) member.marks = std::move(marks);
  co_return done;
}

Async<Status> ContainerRuntime::add_mark(Transport& transport, NodeId node, std::string mark) {
  std::set<std::string> marks = member_of(node).marks;
  marks.insert(std::move(mark));
  return set_marks(transport, node, std::move(marks));
}

Async<Status> ContainerRuntime::set_paused(Transport& transport, NodeId node, bool is_paused) {
  Status done;
  if (is_paused) done = co_await add_mark(transport, node, kPausedMark);
  const std::string verb = is_paused ? "pause" : "unpause";
  if (done.ok()) done = co_await tell(transport, member_of(node).target.id, verb, "");
  if (is_paused || !done.ok()) co_return done;
  std::set<std::string> marks = member_of(node).marks;
  marks.erase(kPausedMark);
  co_return co_await set_marks(transport, node, std::move(marks));
}

Async<Status> ContainerRuntime::bring(Transport& transport, NodeId node, Condition condition) {
  Member& member = member_of(node);
  if (condition == Condition::kDead) co_return co_await end(transport, node, kKillVerb);
  const auto state = co_await state_of(transport, node);
  if (!state.ok()) co_return state.error();
  if (!state->running && !member.ended)
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("{0} exited with code {1}, and no fault caused this. See `docker logs {0}`",
                                state->name, state->exit_code)};
  Status done;
  if (!state->running) done = co_await tell(transport, state->id, "start", "");
  if (!done.ok()) co_return done;
  member.ended = false;
  if (state->paused != (condition == Condition::kPaused))
    done = co_await set_paused(transport, node, !state->paused);
  co_return done;
}

Async<Status> ContainerRuntime::shut_down(Transport& transport, NodeId node, Duration grace) {
  return end(transport, node, fmt::format("stop?t={}", (grace.ms() + 999) / 1000), grace);
}

/// The agent is killed at the same time. It would live on in a network without a way out, where requests to
/// it hang; and its exit code tells whoever cleans up after a dead run that the target's end was our doing.
Async<Status> ContainerRuntime::end(Transport& transport, NodeId node, std::string verb, Duration grace) {
  Member& member = member_of(node);
  const auto state = co_await state_of(transport, node);
  if (!state.ok()) co_return state.error();
  if (!state->running) co_return Status();
  member.ended = true;
  ++member.ends_due;
  std::vector<HttpRequest> requests;
  // Ignored: an agent that has ended already takes no signal.
  requests.push_back(to_engine("POST", member.agent, kKillVerb));
  requests.push_back(to_engine("POST", state->id, verb));
  requests.back().timeout += grace;
  const std::vector<HttpAnswer> answers = co_await fetch(transport, requests);
  Status done = judge_reply(requests[1], answers[1]);
  if (!done.ok() && answers[1].answered && member.ends_due > 0) --member.ends_due;
  co_return done;
}

Async<Result<ProcessState>> ContainerRuntime::look(Transport& transport, NodeId node) {
  const auto state = co_await state_of(transport, node);
  if (!state.ok()) co_return state.error();
  ProcessState process;
  process.alive = state->running;
  process.state = state->paused ? "T" : "S";
  process.threads_stopped = state->paused;
  process.incarnation = incarnation_of(state->started);
  co_return process;
}

Async<Result<Endpoint>> ContainerRuntime::locate(Transport& transport, Endpoint last) {
  const auto state = co_await state_of(transport, last.node);
  if (!state.ok()) co_return state.error();
  if (!state->running || state->addresses.empty())
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("{0} is not running or has no address. See `docker logs {0}`", state->name)};
  // A container gets a new network with every start, and an agent joins it only when it starts itself.
  Member& member = member_of(last.node);
  const std::string verb = state->started == member.joined ? "start" : "restart?t=0";
  const Status done = co_await tell(transport, member.agent, verb, "");
  if (!done.ok()) co_return done.error();
  member.joined = state->started;
  co_return with_addresses(std::move(last), *state);
}

Async<Status> ContainerRuntime::limit_cpu(Transport& transport, NodeId node, double share) {
  const ContainerState& target = member_of(node).target;
  const std::string wanted = update_body(target.cpu, share);
  Status done;
  if (share > 0) {
    done = co_await add_mark(transport, node, cpu_mark(wanted));
  } else {
    // The container's owner may have set another limit meanwhile, which must stay.
    const auto before = co_await state_of(transport, node);
    if (!before.ok()) co_return before.error();
    if (!member_of(node).marks.contains(cpu_mark(update_body(before->cpu, 0)))) co_return Status();
  }
  if (done.ok()) done = co_await tell(transport, target.id, "update", wanted);
  if (!done.ok()) co_return done;
  // The engine also answers 200 when it ignores a limit that the kernel lacks.
  const auto state = co_await state_of(transport, node);
  if (!state.ok()) co_return state.error();
  if (update_body(state->cpu, 0) != wanted)
    co_return Error{
        ErrorCode::kUnsupported,
        fmt::format("Docker did not apply {} to {}. See the warnings of `docker info`", wanted, target.name)};
  std::set<std::string> marks = member_of(node).marks;
  if (share == 0) std::erase_if(marks, [](const std::string& mark) { return mark != kPausedMark; });
  co_return co_await set_marks(transport, node, std::move(marks));
}

Async<Result<CpuPeriods>> ContainerRuntime::count_periods(Transport& transport, NodeId node) {
  HttpRequest request = to_engine("GET", member_of(node).target.id, "stats?stream=false&one-shot=true");
  const auto body = co_await ask_engine(transport, std::move(request));
  if (!body.ok()) co_return body.error();
  co_return parse_periods(*body);
}

}  // namespace ordeal::env::docker
