#include "controller/env/docker/attached.h"

#include "controller/env/addresses.h"
#include "controller/env/bad_access.h"
#include "controller/env/beside.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/copy/health_check.h"
#include "controller/env/docker/engine_kind.h"
#include "controller/env/docker/image.h"
#include "controller/env/replica_end.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <ctime>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

namespace fs = std::filesystem;

constexpr int kKilledExitCode = 128 + SIGKILL;

bool is_restarted(const ContainerState& container, int exit_code) {
  const std::string& policy = container.restart_policy;
  return policy == "always" || policy == "unless-stopped" || (policy == "on-failure" && exit_code != 0);
}

}  // namespace

Result<FaultSupport> ask_attached_faults(const std::string& programs) {
  auto support = ask_agent_container(programs);
  if (!support.ok()) return support;
  for (auto& [name, kind] : support->kinds) {
    if (name == "partition" || name == "packets" || name == "dependency" || name == "reject" ||
        name == "request" || name == "dns")
      continue;
    kind = {false, "it only works on nodes that Ordeal started, for example with --env docker", {}};
  }
  support->file_calls = FaultSupport().file_calls;
  for (const char* kind : {"kill", "pause", "cpu"})
    support->kinds[kind] = {true,
                            "injected by the Docker engine, and does not expire. If the run is killed, the "
                            "next run or `ordeal doctor --clean` heals it",
                            {}};
  return support;
}

Result<std::vector<std::string>> name_targets(const std::string& what) {
  const auto engine = find_usable_engine();
  if (!engine.ok()) return engine.error();
  // What a dead run had paused or killed is a node again. Ignored: then find_targets says what is wrong.
  static_cast<void>(sweep(*engine).ok());
  const auto targets = find_targets(*engine, what);
  if (!targets.ok()) return targets.error();
  std::vector<std::string> names;
  for (const ContainerState& target : targets->nodes)
    names.push_back(fmt::format("{} at {}", target.name, with_addresses({}, target).host()));
  return names;
}

Result<std::vector<Replica>> list_replicas(const std::string& what) {
  const auto engine = find_usable_engine();
  if (!engine.ok()) return engine.error();
  const auto targets = find_targets(*engine, what);
  if (!targets.ok()) return targets.error();
  return replicas_of_targets(targets->nodes);
}

AttachedCluster::AttachedCluster(ClusterOptions options, Engine engine, Targets targets)
    : options_(std::move(options)),
      engine_(std::move(engine)),
      run_(draw_run_name()),
      targets_(std::move(targets.nodes)),
      finished_(std::move(targets.finished)),
      runtime_(engine_),
      started_(std::time(nullptr)) {
  if (options_.programs.empty()) options_.programs = os::program_folder();
  options_.log_directory = fs::absolute(options_.log_directory);
  for (const ContainerState& target : targets_) {
    Endpoint endpoint;
    endpoint.node = NodeId(static_cast<std::uint32_t>(endpoints_.size() + 1));
    endpoint.agent_port = kAgentPort;
    endpoints_.push_back(with_addresses(endpoint, target));
  }
}

AttachedCluster::~AttachedCluster() {
  // Ignored: who wants to know what was left calls stop().
  stop();
}

Result<std::unique_ptr<Cluster>> AttachedCluster::start(ClusterOptions options) {
  auto engine = find_usable_engine();
  if (!engine.ok()) return engine.error();
  auto targets = find_targets(*engine, options.attach);
  if (!targets.ok()) return targets.error();
  // A node that has exited since then would pass for a finished service, and the others would be renumbered.
  if (targets->nodes.size() != options.nodes)
    return invalid_argument(
        fmt::format("the Compose project had {} nodes when this command began, and now has {}. See `docker "
                    "compose ps --all`",
                    options.nodes, targets->nodes.size()));
  std::unique_ptr<AttachedCluster> cluster(
      new AttachedCluster(std::move(options), *std::move(engine), *std::move(targets)));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

Status AttachedCluster::set_up() {
  const auto image = provide_image(engine_, {options_.programs, {}, {}});
  if (!image.ok()) return image.error();
  image_ = *image;
  auto token = make_token("/dev/null");  // The agents get it in a variable.
  if (!token.ok()) return token.error();
  token_ = *std::move(token);
  caretaker_ = take_care_of(engine_, run_);
  std::string ids;
  for (const ContainerState& target : targets_)
    ids += fmt::format(R"({}"{}")", ids.empty() ? "" : ",", target.id);
  events_ =
      std::make_unique<EngineEvents>(engine_, fmt::format(R"({{"event":["die"],"container":[{}]}})", ids));
  std::vector<Healthy> wanted;
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    const auto seen = engine_.ask("GET", "/containers/" + targets_[i].id + "/json");
    if (!seen.ok()) return seen.error();
    const boost::json::value container = os::read_json(*seen);
    const std::string health = os::text_at(container, "/State/Health/Status");
    if (health == "healthy" && os::number_at(container, "/State/Health/FailingStreak") == 0) {
      // A container has its health check at the same place as an image.
      checked_.emplace(i, Service(targets_[i].name, {}, container));
    } else if (!health.empty()) {
      not_healthy_.push_back(targets_[i].name);
    }
    const auto agent = start_agent(i);
    if (!agent.ok()) return agent.error();
    runtime_.add(targets_[i], *agent, agent_name(run_, endpoints_[i].node));
    wanted.push_back(
        {fmt::format("the agent of {}", targets_[i].name), agent_health_request(endpoints_[i], token_),
         [this, id = *agent, log = log_of(i, "agent")] { return quote_output(engine_, id, log); }});
  }
  return wait_until_healthy(wanted, options_.start_timeout, [] { return Status(); });
}

/// It runs each check itself, because the engine's own result may be a whole interval old.
Async<Nothing> AttachedCluster::check_health(Transport& transport, Checkup& checkup) {
  for (const auto& [index, service] : checked_) {
    const std::string& id = targets_[index].id;
    HttpRequest request{"GET", engine_.url_of("/containers/" + id + "/json"), "", "", engine_.socket()};
    const auto body = co_await ask_engine(transport, std::move(request));
    if (!body.ok()) continue;
    // The delay before the engine restarts a container is not the application's.
    if (const auto state = parse_container(*body); !state.ok() || !state->running) continue;
    std::string words = co_await run_health_check(transport, engine_, id, service);
    checkup.health[endpoints_[index].node] = std::move(words);
  }
  co_return Nothing();
}

std::vector<std::string> AttachedCluster::notes() const {
  std::vector<std::string> notes;
  notes.reserve(not_healthy_.size() + finished_.size());
  for (const std::string& name : not_healthy_)
    notes.push_back(
        fmt::format("the health check of {} is not followed, because it does not pass yet. Start the project "
                    "with `docker compose up --wait`",
                    name));
  for (const std::string& name : finished_)
    notes.push_back(
        fmt::format("{0} is not tested, because it has exited with code 0. If it is a node, run "
                    "`docker start {0}`",
                    name));
  return notes;
}

std::string AttachedCluster::log_of(std::size_t index, std::string_view what) const {
  return fmt::format("{}/{}-{}.log", options_.log_directory, what, options_.name_of(endpoints_[index].node));
}

Result<std::string> AttachedCluster::start_agent(std::size_t index) {
  const ContainerState& target = targets_[index];
  const std::string log = log_of(index, "agent");
  NodeSite site{endpoints_[index], endpoints_, "", ""};
  site.self.ipv4 = "0.0.0.0";  // to listen on: the same container is started again at other addresses
  ContainerSpec spec = agent_container({run_, image_, "", log}, site);
  spec.environment.push_back(token_variable(token_));
  spec.joins = target.id;
  spec.own_processes = true;
  spec.labels[kTargetLabel] = target.id;
  spec.labels[kCpuLabel] = update_body(target.cpu, 0);
  logs_.push_back(log);
  return run_container(engine_, spec);
}

std::vector<Cluster::Death> AttachedCluster::deaths() {
  std::vector<Death> found;
  for (const std::string& event : events_->take()) {
    const auto end = parse_end(event);
    const auto target = std::find_if(targets_.begin(), targets_.end(),
                                     [&](const ContainerState& known) { return end && known.id == end->id; });
    if (target == targets_.end()) continue;
    NodeDeath death;
    death.node = endpoints_[static_cast<std::size_t>(target - targets_.begin())].node;
    if (runtime_.explains_end(death.node) && !shows_crash(static_cast<int>(end->exit_code))) continue;
    const bool by_signal = end->exit_code == kKilledExitCode || end->exit_code == 128 + SIGTERM;
    if (!by_signal && is_restarted(*target, end->exit_code) &&
        std::ranges::count(options_.system.restart_codes, end->exit_code) > 0) {
      ++restarts_[death.node];
      continue;
    }
    death.outside = by_signal || end->exit_code == 0;
    const std::string log = log_of(static_cast<std::size_t>(target - targets_.begin()), "node");
    if (end->exit_code != supervisor::kGoPanicExitCode ||
        keep_output(engine_, target->id, log, started_).ok())
      death.bad_access = exit_shows_bad_access(end->exit_code, log);
    death.how = end->exit_code == kKilledExitCode ? "signal 9 (SIGKILL)"
                                                  : fmt::format("exit code {}", end->exit_code);
    found.push_back({death.node, fmt::format("{} ended with {}", target->name, death.how), death});
  }
  return found;
}

std::vector<std::string> AttachedCluster::stop() {
  std::vector<std::string> problems;
  if (stopped_) return problems;
  stopped_ = true;
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    const std::string log = log_of(i, "node");
    if (keep_output(engine_, targets_[i].id, log, started_).ok()) logs_.push_back(log);
  }
  if (Status removed = remove_run(engine_, run_); !removed.ok()) {
    problems.push_back(removed.error().message);
  } else {
    caretaker_.dismiss();
  }
  events_.reset();
  return problems;
}

}  // namespace ordeal::env::docker
