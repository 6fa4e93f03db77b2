#include "controller/env/docker/cluster.h"

#include "controller/env/addresses.h"
#include "controller/env/beside.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/copy/compose_copy.h"
#include "controller/env/docker/engine_kind.h"
#include "controller/env/docker/image.h"
#include "controller/env/docker/machine_files.h"
#include "controller/env/lost_supervisor.h"
#include "controller/env/replica_end.h"
#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/percent.h"
#include "os/process.h"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

namespace fs = std::filesystem;

/// Above the time that a supervisor gives its replica.
constexpr Duration kPartStopLimit = seconds(12);

/// Of a supervisor that starts its processes as another user.
std::vector<std::string> node_capabilities(const System& system) {
  if (system.user.empty()) return {};
  return {"SETUID", "SETGID", "CHOWN", "FOWNER", "DAC_OVERRIDE", "KILL"};
}

const std::string& image_of(const System& system, NodeId node) {
  const auto own = system.role_images.find(node);
  return own == system.role_images.end() ? system.image : own->second;
}

/// A program of ours is elsewhere in the image.
std::string in_image(const std::string& program, const std::string& programs) {
  return program.starts_with(programs + "/") ? kProgramFolder + program.substr(programs.size()) : program;
}

}  // namespace

DockerCluster::DockerCluster(ClusterOptions options, Engine engine)
    : options_(std::move(options)),
      engine_(std::move(engine)),
      run_(draw_run_name()),
      memory_kills_(count_memory_kills()) {
  if (options_.programs.empty()) options_.programs = os::program_folder();
  if (options_.preloads) shim_ = shim::find_library(options_.programs);
  // A container has the same folders, and another place to work in.
  std::error_code ignored;  // Ignored: making them reports it.
  options_.data_directory = fs::weakly_canonical(fs::absolute(options_.data_directory), ignored);
  options_.log_directory = fs::weakly_canonical(fs::absolute(options_.log_directory), ignored);
}

DockerCluster::~DockerCluster() {
  // Ignored: who wants to know what had to be killed calls stop().
  stop();
}

Result<std::unique_ptr<Cluster>> DockerCluster::start(ClusterOptions options) {
  if (options.nodes < 1 || options.nodes > kNodesMax)
    return invalid_argument(
        fmt::format("a cluster must have 1 to {} nodes, not {}", kNodesMax, options.nodes));
  auto engine = find_usable_engine();
  if (!engine.ok()) return engine.error();
  if (options.system.application) return start_compose_copy(std::move(options), *std::move(engine));
  std::unique_ptr<DockerCluster> cluster(new DockerCluster(std::move(options), *std::move(engine)));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

Status DockerCluster::set_up() {
  // Ignored: what cannot be removed is in nobody's way, and `ordeal doctor --clean` says why.
  static_cast<void>(sweep(engine_).ok());
  const System& system = options_.system;
  for (std::uint32_t n = 1; n <= options_.nodes; ++n) {
    const std::string& own = image_of(system, NodeId(n));
    if (!own.empty() && !engine_.ask("GET", "/images/" + os::percent_encode(own) + "/json").ok())
      return invalid_argument(fmt::format("Docker does not have the image {0} (`{1}`). Run `docker pull {0}`",
                                          own,
                                          system.role_images.contains(NodeId(n)) ? "roles" : "node.image"));
  }
  const auto image = provide_image(engine_, {options_.programs, programs_to_pack(system), system.user});
  if (!image.ok()) return image.error();
  image_ = *image;
  caretaker_ = take_care_of(engine_, run_);
  events_ = std::make_unique<EngineEvents>(
      engine_, fmt::format(R"({{"event":["die"],"label":["{}={}"]}})", kRunLabel, run_));
  if (Status status = make_network(); !status.ok()) return status;
  if (Status status = make_folders(); !status.ok()) return status;
  for (Member& member : members_) {
    if (Status status = start_agent(member); !status.ok()) return status;
    if (Status status = start_node(member); !status.ok()) return status;
  }
  return wait_until_started();
}

Status DockerCluster::make_network() {
  const auto subnet = create_network(engine_, run_, labels_of_run(run_));
  if (!subnet.ok()) return subnet.error();
  const auto addresses = addresses_in(*subnet, options_.nodes);
  if (!addresses.ok()) return addresses.error();
  endpoints_ = plan_endpoints(options_.nodes, false);
  for (std::size_t i = 0; i < endpoints_.size(); ++i) endpoints_[i].ipv4 = (*addresses)[i];
  for (const Endpoint& endpoint : endpoints_) {
    const std::string data = fmt::format("{}/{}", options_.data_directory, node_name(endpoint.node));
    members_.push_back(
        {{endpoint, endpoints_, data, data + "/pid.json", "", options_.system.data_folder}, {}, 0});
  }
  return {};
}

Status DockerCluster::make_folders() {
  for (const Member& member : members_) {
    if (Status made = os::make_folder(member.site.data); !made.ok()) return made;
    // The user of an image is known only there. The supervisor gives it its folder, but it must open this
    // too.
    const Status given = options_.system.image.empty()
                             ? os::give_to(options_.system.user, member.site.data)
                             : os::replace_file(shim_record(member.site), "", os::Durable::kNo);
    if (!given.ok()) return given;
    std::error_code absent;
    fs::permissions(shim_record(member.site), static_cast<fs::perms>(0666), absent);
  }
  auto token = make_token(options_.data_directory + "/token");
  if (!token.ok()) return token.error();
  token_ = *std::move(token);
  return {};
}

std::vector<Mount> DockerCluster::shared_folders() const {
  std::vector<Mount> mounts = {{options_.data_directory, options_.data_directory},
                               {options_.log_directory, options_.log_directory}};
  const std::string& folder = options_.system.folder;
  if (!folder.empty()) mounts.push_back({folder, folder, true});
  return mounts;
}

Status DockerCluster::start_agent(Member& member) {
  const std::string node = node_name(member.site.self.node);
  const std::string log = fmt::format("{}/agent-{}.log", options_.log_directory, node);
  ContainerSpec spec =
      agent_container({run_, image_, options_.data_directory + "/token", log, !shim_.empty()}, member.site);
  spec.network = run_;
  spec.address = member.site.self.ipv4;
  return start_part(member, spec, {{}, "ordeal-agent of " + node, log, true});
}

Status DockerCluster::start_node(Member& member) {
  const std::string node = node_name(member.site.self.node);
  for (const NodeProcess& process : options_.system.processes(member.site)) {
    const std::string log = fmt::format("{}/{}-{}.log", options_.log_directory, process.name, node);
    ContainerSpec spec = node_container(process, member.site);
    spec.name = fmt::format("{}-{}-{}", run_, node, process.name);
    spec.joins = member.parts.front().id;
    spec.labels = labels_of_run(run_);
    spec.labels[kLogLabel] = log;
    const std::string program = fs::path(spec.command[0]).filename();
    if (Status status = start_part(member, spec, {{}, program + " of " + node, log, false}); !status.ok())
      return status;
  }
  return {};
}

/// What it runs, as whom, and with which files.
ContainerSpec DockerCluster::node_container(const NodeProcess& process, const NodeSite& site) const {
  const System& system = options_.system;
  ContainerSpec spec{
      .name = {}, .image = image_, .command = process.command, .environment = process.environment};
  // A container has no variables of the shell to hide, and the engine would drop those of the image.
  std::erase_if(spec.environment,
                [](const std::string& entry) { return entry.find('=') == std::string::npos; });
  const std::string program = spec.command.at(0);
  spec.command[0] = in_image(program, options_.programs);
  // Its files belong to who runs us.
  spec.user = system.user.empty() ? fmt::format("{}:{}", ::geteuid(), ::getegid()) : "0:0";
  spec.capabilities = node_capabilities(system);
  spec.mounts = shared_folders();
  const std::string shim = fmt::format("{}/libordeal_shim.so", kProgramFolder);
  if (!shim_.empty()) {
    for (std::string& variable : shim_environment(shim, site))
      spec.environment.push_back(std::move(variable));
  }
  std::ranges::move(file_call_environment(options_), std::back_inserter(spec.environment));
  if (system.image.empty() && !system.programs.empty()) {
    for (Mount& mount : machine_mounts()) spec.mounts.push_back(std::move(mount));
    if (const char* path = std::getenv("PATH")) spec.environment.push_back(fmt::format("PATH={}", path));
  }
  if (system.image.empty()) return spec;
  spec.image = image_of(system, site.self.node);
  spec.mounts.push_back({program, spec.command[0], true});
  if (!shim_.empty()) spec.mounts.push_back({shim_, shim, true});
  return spec;
}

Status DockerCluster::start_part(Member& member, const ContainerSpec& spec, Part part) {
  auto id = run_container(engine_, spec);
  if (!id.ok()) return id.error();
  part.id = *std::move(id);
  member.parts.push_back(std::move(part));
  return {};
}

std::vector<DockerCluster::Ended> DockerCluster::take_ended() {
  std::vector<Ended> ended;
  for (const std::string& event : events_->take()) {
    const auto end = parse_end(event);
    if (!end) continue;
    for (const Member& member : members_) {
      for (const Part& part : member.parts) {
        if (part.id == end->id) ended.push_back({&member, &part, end->exit_code});
      }
    }
  }
  return ended;
}

Status DockerCluster::check_alive() {
  for (const auto& [member, part, exit_code] : take_ended()) {
    if (!part->agent && exit_code == options_.system.bad_settings_exit_code) {
      static_cast<void>(log_end(*part));
      return invalid_argument(fmt::format("{} rejected its settings (see `node` in the plan):\n{}",
                                          part->name, os::tail(part->log)));
    }
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} ended with exit code {}; {}", part->name, exit_code, log_end(*part))};
  }
  return {};
}

Status DockerCluster::wait_until_started() {
  std::vector<Healthy> wanted;
  for (const Member& member : members_) {
    const auto add = [&](const Part& part, HttpRequest request) {
      wanted.push_back({part.name, std::move(request), [this, &part] { return log_end(part); }});
    };
    add(member.parts.front(), agent_health_request(member.site.self, token_));
    if (!options_.system.health_path.empty())
      add(member.parts.back(), node_health_request(options_.system, member.site.self));
  }
  return wait_until_healthy(wanted, options_.start_timeout, [this] { return check_alive(); });
}

std::map<NodeId, std::int64_t> DockerCluster::restarts() {
  std::map<NodeId, std::int64_t> counts;
  for (const Member& member : members_) {
    if (const std::int64_t count = count_restarts(member.site.pid_file); count > 0)
      counts[member.site.self.node] = count;
  }
  return counts;
}

std::vector<Cluster::Death> DockerCluster::deaths() {
  std::vector<Death> found;
  for (const auto& [member, part, exit_code] : take_ended()) {
    const NodeId node = member->site.self.node;
    found.push_back(
        {node, fmt::format("{} ended with exit code {}; {}", part->name, exit_code, log_end(*part))});
    if (!part->agent) found.push_back(lost_supervisor(node));
  }
  for (Member& member : members_) {
    const NodeId node = member.site.self.node;
    const Part& runner = member.parts.back();
    const auto find = [&] {
      return find_replica_end(node, member.site.pid_file, runner.log, memory_kills_, member.replica_dead);
    };
    if (!find()) continue;
    const std::string log = log_end(runner);
    std::optional<ReplicaEnd> end = find();  // now it can say what the log says
    if (!end) continue;
    member.replica_dead = end->incarnation;
    std::string reason =
        fmt::format("the replica {} with {}; {}",
                    end->death.outside ? "was terminated" : "exited unexpectedly", end->death.how, log);
    found.push_back({node, std::move(reason), std::move(end->death)});
  }
  return found;
}

std::vector<std::string> DockerCluster::logs() const {
  std::vector<std::string> all;
  for (const Member& member : members_) {
    for (const Part& part : member.parts) all.push_back(part.log);
  }
  return all;
}

std::vector<std::string> DockerCluster::stop() {
  std::vector<std::string> problems;
  if (stopped_) return problems;
  stopped_ = true;
  // Nodes first: when an agent ends, so does the first process of its node, and with it all the others.
  for (const bool agents : {false, true}) {
    std::vector<const Part*> ending;
    for (const Member& member : members_) {
      for (const Part& part : member.parts) {
        if (part.agent == agents) ending.push_back(&part);
      }
    }
    // Ignored: one that has ended already takes no signal.
    for (const Part* part : ending)
      static_cast<void>(tell_container(engine_, part->id, "kill?signal=TERM").ok());
    for (const Part* part : ending) {
      if (!wait_for_container(engine_, part->id, kPartStopLimit).ok())
        problems.push_back(
            fmt::format("{} did not stop within {} and was killed", part->name, to_text(kPartStopLimit)));
    }
  }
  if (Status removed = remove_run(engine_, run_); !removed.ok()) {
    problems.push_back(removed.error().message);
  } else {
    caretaker_.dismiss();
  }
  for (const Member& member : members_) {
    std::error_code error;
    fs::remove_all(member.site.data, error);
    if (error) problems.push_back(fmt::format("cannot remove {}: {}", member.site.data, error.message()));
  }
  std::error_code error;
  fs::remove(options_.data_directory + "/token", error);
  fs::remove(options_.data_directory, error);  // Ignored: not empty when the caller keeps other things there
  events_.reset();
  return problems;
}

}  // namespace ordeal::env::docker
