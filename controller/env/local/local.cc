#include "controller/env/local/local.h"

#include "common/text_parts.h"
#include "controller/env/beside.h"
#include "controller/env/fault_support.h"
#include "controller/env/lost_supervisor.h"
#include "controller/env/namespaces.h"
#include "controller/env/private_folders.h"
#include "controller/env/replica_end.h"
#include "nemesis/shim/find_library.h"
#include "os/copy_files.h"
#include "os/files.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace ordeal::env {
namespace {

namespace fs = std::filesystem;

/// Above the time that a supervisor gives its replica.
constexpr Duration kStopLimit = seconds(12);
/// Of one node, one after the other.
constexpr int kAgentsMax = 3;
/// Of a node's own disk. Its image is sparse.
constexpr std::uint64_t kDiskBytesMin = std::uint64_t{256} << 20U;
constexpr std::uint64_t kDiskBytesMax = std::uint64_t{16} << 30U;

/// A new network namespace, held by a descriptor alone; this process stays where it is.
Result<os::Fd> make_network_namespace() {
  const os::Fd home(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
  if (!home.open() || ::unshare(CLONE_NEWNET) != 0)
    return Error{
        ErrorCode::kUnsupported,
        fmt::format("cannot create a network namespace: {}. Run `ordeal doctor`", std::strerror(errno))};
  os::Fd made(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
  ORDEAL_CHECK(::setns(home.get(), CLONE_NEWNET) == 0);
  if (!made.open())
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot open a network namespace: {}. Raise `ulimit -n`", std::strerror(errno))};
  return made;
}

Status run_ip(const std::string& commands, int network_namespace) {
  auto output = os::run_command({"ip", "-batch", "-"}, commands, network_namespace);
  if (!output.ok())
    return Error{ErrorCode::kUnsupported,
                 output.error().code == ErrorCode::kNotFound
                     ? "the program `ip` was not found. Install it with apt-get install iproute2"
                     : fmt::format("cannot run `ip`: {}", output.error().message)};
  if (output->exit_code == 0) return {};
  return Error{
      ErrorCode::kUnsupported,
      fmt::format("`ip` could not set up the network: {}. The commands were:\n{}", output->text, commands)};
}

/// Whether addresses can be given in this network namespace: a kernel may lack IPv6, or have it switched off.
bool has_ipv6() {
  std::ifstream setting("/proc/sys/net/ipv6/conf/default/disable_ipv6");
  int disabled = 1;
  return setting >> disabled && disabled == 0;
}

/// Processes of this PID namespace other than init and this one.
std::vector<std::string> strangers() {
  std::vector<std::string> found;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator("/proc", error)) {
    const std::string name = entry.path().filename();
    const int pid = to_number<int>(name).value_or(0);
    if (pid <= 1 || pid == ::getpid()) continue;
    std::error_code zombie;  // has no program any more; init is about to reap it
    if (fs::read_symlink(entry.path() / "exe", zombie).empty()) continue;
    std::ifstream comm(entry.path() / "comm");
    std::string command;
    std::getline(comm, command);
    found.push_back(fmt::format("{} (pid {})", command, pid));
  }
  return found;
}

std::string log_end(const os::Process& process) {
  return fmt::format("the end of {}:\n{}", process.log(), os::tail(process.log()));
}

}  // namespace

LocalCluster::LocalCluster(ClusterOptions options) : options_(std::move(options)) {
  endpoints_ = plan_endpoints(options_.nodes, has_ipv6());
  if (options_.nodes + options_.clients > kNodesMax) options_.clients = 0;
  if (options_.programs.empty()) options_.programs = os::program_folder();
  if (options_.preloads) shim_ = shim::find_library(options_.programs);
  packets_by_tc_ = options_.plan != nullptr && options_.plan->packets_by_tc;
  memory_kills_ = count_memory_kills();
}

LocalCluster::~LocalCluster() {
  // Ignored: who wants to know what had to be killed calls stop().
  stop();
  if (options_.defers_removal) static_cast<void>(remove_data());
}

Result<std::unique_ptr<LocalCluster>> LocalCluster::start(ClusterOptions options) {
  if (options.nodes < 1 || options.nodes > kNodesMax)
    return invalid_argument(
        fmt::format("a local cluster must have 1 to {} nodes, not {}", kNodesMax, options.nodes));
  std::unique_ptr<LocalCluster> cluster(new LocalCluster(std::move(options)));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return cluster;
}

Status LocalCluster::set_up() {
  if (Status status = make_data(); !status.ok()) return status;
  if (Status status = make_network(); !status.ok()) return status;
  for (Member& member : members_) {
    if (Status made = os::make_folder(member.site.data); !made.ok()) return made;
    if (Status status = member.site.self.client ? start_client(member) : start_node(member); !status.ok())
      return status;
    if (Status status = start_agent(member); !status.ok()) return status;
  }
  return wait_until_started();
}

Status LocalCluster::make_data() {
  if (Status made = os::make_folder(options_.data_directory); !made.ok()) return made;
  auto token = make_token(options_.data_directory + "/token");
  if (!token.ok()) return token.error();
  token_ = *std::move(token);
  return {};
}

Status LocalCluster::make_network() {
  std::vector<std::string> paths;
  std::vector<Endpoint> all = plan_endpoints(options_.nodes + options_.clients, has_ipv6());
  for (Endpoint& endpoint : all) {
    endpoint.client = endpoint.node.value() > options_.nodes;
    auto made = make_network_namespace();
    if (!made.ok()) return made.error();
    Member member;
    member.network_namespace = std::move(made).value();
    const std::string data = fmt::format("{}/{}", options_.data_directory, node_name(endpoint.node));
    member.site = {endpoint, endpoints_, data, data + "/pid.json"};
    if (!endpoint.client) member.site.data_folder = options_.system.data_folder;
    // `ip` is another process: it finds the namespace through our descriptor.
    paths.push_back(fmt::format("/proc/{}/fd/{}", ::getpid(), member.network_namespace.get()));
    members_.push_back(std::move(member));
  }
  if (Status status = run_ip(bridge_commands(all, paths), -1); !status.ok()) return status;
  for (const Member& member : members_) {
    const std::string commands = node_commands(member.site.self) + neighbour_commands(member.site.self, all);
    if (Status status = run_ip(commands, member.network_namespace.get()); !status.ok()) return status;
  }
  return {};
}

Status LocalCluster::start_child(Member& member, NodeProcess wanted, bool agent, int input) {
  const NodeId node = member.site.self.node;
  os::Process::Options options;
  options.name = fmt::format("{} of {}", fs::path(wanted.command.at(0)).filename().string(), node_name(node));
  options.log = fmt::format("{}/{}-{}.log", options_.log_directory, wanted.name, node);
  options.network_namespace = member.network_namespace.get();
  options.command = std::move(wanted.command);
  options.environment = std::move(wanted.environment);
  if (!agent && !shim_.empty()) {
    for (std::string& variable : shim_environment(shim_, member.site))
      options.environment.push_back(std::move(variable));
  }
  if (!agent) options.mounts = member.mounts;
  options.input = input;
  options.user = std::move(wanted.user);
  if (std::ranges::find(logs_, options.log) == logs_.end()) logs_.push_back(options.log);
  auto process = os::Process::start(std::move(options));
  if (!process.ok()) return process.error();
  member.children.push_back({*std::move(process), agent});
  return {};
}

Status LocalCluster::make_disk(Member& member) const {
  if (!has_private_mounts()) return Error{ErrorCode::kUnsupported, "the run's mounts are not private"};
  // All disks together fit into the store's, so that a node meets a full disk and never a failing one.
  std::error_code error;
  rlimit file_size{RLIM_INFINITY, RLIM_INFINITY};
  ::getrlimit(RLIMIT_FSIZE, &file_size);
  const std::uint64_t bytes =
      std::min<std::uint64_t>({fs::space(member.site.data, error).available / (options_.nodes + 1),
                               file_size.rlim_cur, kDiskBytesMax});
  if (bytes < kDiskBytesMin)
    return Error{ErrorCode::kResourceExhausted, "the store has no room for disk images"};
  auto disk = os::make_loop_disk(fs::absolute(member.site.data) / "disk.img",
                                 fs::absolute(system_data(member.site)), bytes);
  if (!disk.ok()) return disk.error();
  member.disk = *std::move(disk);
  return {};
}

Status LocalCluster::make_private_tmp(Member& member) {
  const System& system = options_.system;
  if (!system.private_tmp) return {};
  if (!has_private_mounts()) {
    if (member.site.self.node == NodeId(1))
      notes_.emplace_back("the nodes share /tmp and /run, because the run's mounts are not private");
    return {};
  }
  std::vector<std::string> needed = {
      member.site.data, options_.log_directory, options_.programs, shim_, system.folder, "."};
  for (const std::string& program : system.programs)
    needed.push_back(os::find_program(program).value_or("."));
  std::string text = *system.private_tmp;
  for (char** variable = environ; *variable != nullptr; ++variable) text += fmt::format("\n{}", *variable);
  auto mounts = make_private_folders(member.site.data, needed, text);
  if (!mounts.ok()) return mounts.error();
  member.mounts = *std::move(mounts);
  return {};
}

Status LocalCluster::start_node(Member& member) {
  if (options_.plan != nullptr && may_lose_power(*options_.plan) && !member.site.data_folder.empty()) {
    if (const Status made = make_disk(member); !made.ok() && notes_.empty())
      notes_.push_back("power losses are emulated, because " + made.error().message);
  }
  if (Status made = make_private_tmp(member); !made.ok()) return made;
  if (Status given = os::give_to(options_.system.user, member.site.data); !given.ok()) return given;
  for (NodeProcess& process : options_.system.processes(member.site)) {
    if (Status given = os::give_to(process.user, member.site.data); !given.ok()) return given;
    std::ranges::move(file_call_environment(options_, member.disk.has_value()),
                      std::back_inserter(process.environment));
    if (Status status = start_child(member, std::move(process), false); !status.ok()) return status;
  }
  return {};
}

Status LocalCluster::start_client(Member& member) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{
        ErrorCode::kResourceExhausted,
        fmt::format("cannot create a socket for a client: {}. Raise `ulimit -n`", std::strerror(errno))};
  member.channel = os::Fd(ends[0]);
  const os::Fd its_end(ends[1]);
  return start_child(member, options_.client_process(member.site), false, its_end.get());
}

std::string LocalCluster::mounts_of(NodeId node) const {
  const Member& member = members_.at(node.value() - 1);
  return member.mounts.empty() ? "" : fmt::format("/proc/{}", member.children.front().process.pid());
}

std::vector<Cluster::PlacedClient> LocalCluster::clients() const {
  std::vector<PlacedClient> found;
  for (const Member& member : members_) {
    if (member.site.self.client) found.push_back({member.site.self, member.channel.get()});
  }
  return found;
}

Status LocalCluster::start_agent(Member& member) {
  const std::string state = member.site.data + "/agent";
  if (Status made = os::make_folder(state); !made.ok()) return made;
  NodeProcess agent;
  agent.name = "agent";
  // Each node has its own tables: a lock of its own too, where the user may write.
  agent.environment = {fmt::format("XTABLES_LOCKFILE={}/xtables.lock", state)};
  NodeSite site = member.site;
  site.all = endpoints_with_clients(*this);
  agent.command =
      agent_command(site, {options_.programs + "/ordeal-agent", options_.data_directory + "/token", state,
                           shim_.empty() ? "" : shim_record(member.site)});
  agent.command.emplace_back("--own-network");
  if (packets_by_tc_) agent.command.emplace_back("--prefer-tc");
  if (member.disk) {
    const os::LoopDisk& disk = member.disk->disk;
    agent.command.insert(agent.command.end(), {"--disk-image", disk.image, "--disk-device", disk.device});
  }
  return start_child(member, std::move(agent), true);
}

Status LocalCluster::find_dead() {
  const std::string refusal = os::exit_code_text(options_.system.bad_settings_exit_code);
  for (Member& member : members_) {
    for (Child& child : member.children) {
      const auto how = child.process.ended();
      if (!how) continue;
      if (!child.agent && *how == refusal)
        return invalid_argument(fmt::format("{} rejected its settings (see `node` in the plan):\n{}",
                                            child.process.name(), os::tail(child.process.log())));
      return Error{ErrorCode::kUnavailable,
                   fmt::format("{} ended with {}; {}", child.process.name(), *how, log_end(child.process))};
    }
  }
  return {};
}

Status LocalCluster::wait_until_started() {
  std::vector<Healthy> wanted;
  for (const Member& member : members_) {
    const auto add = [&](const os::Process& process, HttpRequest request) {
      wanted.push_back({process.name(), std::move(request), [&process] { return log_end(process); }});
    };
    if (!options_.system.health_path.empty() && !member.site.self.client)
      add(member.children[0].process, node_health_request(options_.system, member.site.self));
    add(member.children.back().process, agent_health_request(member.site.self, token_));
  }
  return wait_until_healthy(wanted, options_.start_timeout, [this] { return find_dead(); });
}

std::map<NodeId, std::int64_t> LocalCluster::restarts() {
  std::map<NodeId, std::int64_t> counts;
  for (const Member& member : members_) {
    if (const std::int64_t count = count_restarts(member.site.pid_file); count > 0)
      counts[member.site.self.node] = count;
  }
  return counts;
}

std::vector<Cluster::Death> LocalCluster::deaths() {
  std::vector<Death> found;
  for (Member& member : members_) {
    const NodeId node = member.site.self.node;
    bool agent_killed = false;
    for (Child& child : member.children) {
      const auto how = child.told ? std::nullopt : child.process.ended();
      if (!how) continue;
      child.told = true;
      if (child.agent && how->starts_with(os::kEndedBySignal)) agent_killed = true;
      found.push_back(
          {node, fmt::format("{} ended with {}; {}", child.process.name(), *how, log_end(child.process))});
      if (!child.agent && !member.site.self.client) found.push_back(lost_supervisor(node));
    }
    // Its guardian may have died with it. The next agent begins by undoing what the two have left.
    if (agent_killed && std::ranges::count(member.children, true, &Child::agent) < kAgentsMax) {
      if (Status started = start_agent(member); !started.ok())
        found.push_back({node, started.error().message});
    }
    const os::Process& runner = member.children[0].process;
    std::optional<ReplicaEnd> end =
        find_replica_end(node, member.site.pid_file, runner.log(), memory_kills_, member.replica_dead);
    if (!end) continue;
    member.replica_dead = end->incarnation;
    if (member.site.self.client) {
      // No crash of the system. Its supervisor keeps the channel open, and nobody must wait there.
      ::shutdown(member.channel.get(), SHUT_RDWR);
      found.push_back({node, fmt::format("the client ended with {}; {}", end->death.how, log_end(runner))});
      continue;
    }
    std::string reason = fmt::format("the replica {} with {}; {}",
                                     end->death.outside ? "was terminated" : "exited unexpectedly",
                                     end->death.how, log_end(runner));
    found.push_back({node, std::move(reason), std::move(end->death)});
  }
  return found;
}

std::vector<std::string> LocalCluster::stop() {
  std::vector<std::string> problems;
  if (stopped_) return problems;
  stopped_ = true;
  // Agents first: a dying agent takes its faults away, and nobody strikes a node that is being stopped.
  for (const bool agents : {true, false}) {
    std::vector<os::Process*> ending;
    for (Member& member : members_) {
      if (!agents && options_.stops_by_kill) kill_replica(member.site.pid_file);
      for (Child& child : member.children) {
        if (child.agent == agents) ending.push_back(&child.process);
      }
    }
    for (os::Process* process : ending) process->signal(SIGTERM);
    for (os::Process* process : ending) {
      if (!process->wait(kStopLimit))
        problems.push_back(
            fmt::format("{} did not stop within {} and was killed", process->name(), to_text(kStopLimit)));
    }
  }
  if (::getppid() == 1) {  // only in a PID namespace of our own is every stranger one of ours
    for (const std::string& stranger : strangers())
      problems.push_back(fmt::format("left behind: {}", stranger));
  }
  if (options_.defers_removal) return problems;
  for (std::string& problem : remove_data()) problems.push_back(std::move(problem));
  return problems;
}

std::vector<std::string> LocalCluster::save_data(const std::string& folder, std::uint64_t bytes_max) {
  std::vector<std::string> left_out;
  for (const Member& member : members_) {
    if (member.site.self.client) continue;
    const std::string name = node_name(member.site.self.node);
    for (const std::string& file :
         os::copy_smallest_files(system_data(member.site), fs::path(folder) / name, bytes_max))
      left_out.push_back(fs::path(name) / file);
  }
  return left_out;
}

std::vector<std::string> LocalCluster::remove_data() {
  std::vector<std::string> problems;
  for (const Member& member : members_) {
    if (member.disk) {
      if (Status gone = member.disk->disk.unmount(); !gone.ok()) problems.push_back(gone.error().message);
    }
    std::error_code error;
    fs::remove_all(member.site.data, error);
    if (error) problems.push_back(fmt::format("cannot remove {}: {}", member.site.data, error.message()));
  }
  std::error_code error;
  fs::remove(options_.data_directory + "/token", error);
  fs::remove(options_.data_directory, error);  // Ignored: not empty when the caller keeps other things there
  members_.clear();
  return problems;
}

}  // namespace ordeal::env
