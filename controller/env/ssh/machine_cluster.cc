#include "controller/env/ssh/machine_cluster.h"

#include "common/user_text.h"
#include "controller/env/addresses.h"
#include "controller/env/beside.h"
#include "controller/env/lost_supervisor.h"
#include "controller/env/namespaces.h"
#include "controller/env/replica_end.h"
#include "controller/env/ssh/link_check.h"
#include "controller/env/ssh/session.h"
#include "nemesis/keeper/protocol.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

namespace ordeal::env::ssh {
namespace {

/// Above what the keeper takes to stop both programs and to remove the chains.
constexpr Duration kKeeperStopLimit = seconds(60);

boost::json::object process_order(const std::vector<std::string>& command,
                                  const std::vector<std::string>& environment) {
  return {{"command", boost::json::value_from(command)},
          {"environment", boost::json::value_from(environment)}};
}

class MachineCluster final : public Cluster {
 public:
  explicit MachineCluster(ClusterOptions options) : options_(std::move(options)) {
    if (options_.programs.empty()) options_.programs = os::program_folder();
    if (options_.plan == nullptr) return;
    // A machine must count as lost before its outage could count against the system.
    silence_max_ = std::clamp(options_.plan->expect_recovery / 2, seconds(1), silence_max_);
    if (may_lose_power(*options_.plan))
      notes_.emplace_back("power losses are emulated, and do not silence the machine's network");
  }
  // Ignored: who wants to know what was left calls stop().
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~MachineCluster() override { stop(); }

  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override { return restarts_; }

  Status set_up(const Settings& settings, const std::vector<Machine>& machines) {
    Status done = place_nodes(machines);
    if (done.ok()) done = open_sessions(settings, machines);
    if (done.ok()) done = await_keepers();
    if (done.ok()) done = await_agents();
    if (done.ok()) done = check_links(*this, machines);
    return done.ok() ? await_nodes() : done;
  }

  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::vector<std::string> notes() const override { return notes_; }
  [[nodiscard]] std::vector<std::string> logs() const override { return {logs_.begin(), logs_.end()}; }

  [[nodiscard]] std::vector<Death> deaths() override {
    for (Member& member : members_) look_at(member);
    return std::exchange(deaths_, {});
  }

  std::vector<std::string> stop() override {
    if (std::exchange(is_stopping_, true)) return {};
    for (Member& member : members_) member.session->ask_to_end();
    const MonotonicTime deadline = os::monotonic_now() + kKeeperStopLimit;
    for (Member& member : members_) {
      for (look_at(member); !member.session->is_over(); look_at(member)) {
        if (os::monotonic_now() >= deadline) member.session->drop();
        ::poll(nullptr, 0, 10);
      }
      if (member.has_started && !member.session->outcome().ok())
        problems_.push_back(
            fmt::format("{0} did not confirm its cleanup. It cleans up by itself within 45 s, unless its "
                        "keeper was killed. To be sure, run `ordeal doctor --clean --hosts {0}`",
                        member.host));
    }
    members_.clear();
    std::error_code ignored;  // What stays is in the run's own folder.
    for (const Endpoint& endpoint : endpoints_) {
      std::filesystem::remove(endpoint.agent_socket, ignored);
      std::filesystem::remove(socket_path("control", endpoint.node), ignored);
    }
    std::filesystem::remove(options_.data_directory + "/token", ignored);
    std::filesystem::remove(options_.data_directory, ignored);
    return problems_;
  }

 private:
  struct Member {
    NodeId node;
    std::string host;
    std::unique_ptr<Session> session;
    bool has_started = false;
    bool is_lost = false;
  };

  Status place_nodes(const std::vector<Machine>& machines) {
    if (options_.nodes != machines.size())
      return invalid_argument(fmt::format("the plan has {} nodes, but --hosts names {} machines",
                                          options_.nodes, machines.size()));
    if (Status made = os::make_folder(options_.data_directory); !made.ok()) return made;
    auto token = make_token(options_.data_directory + "/token");
    if (!token.ok()) return token.error();
    token_ = *std::move(token);
    sockets_ = os::Fd(::open(options_.data_directory.c_str(), O_PATH | O_CLOEXEC));
    if (!sockets_.open()) return os::path_error("open", options_.data_directory, errno);
    endpoints_ = plan_endpoints(options_.nodes);
    for (Endpoint& endpoint : endpoints_) {
      const Machine& machine = machines[endpoint.node.value() - 1];
      const bool is_ipv6 = machine.host.address.find(':') != std::string::npos;
      endpoint.ipv4 = is_ipv6 ? "" : machine.host.address;
      endpoint.ipv6 = is_ipv6 ? machine.host.address : "";
      endpoint.agent_socket = socket_path("agent", endpoint.node);
      ssh_ports_.insert(machine.ssh_port);
    }
    return {};
  }

  /// The store's own path may be too long for a socket, or have a colon, which `ssh -L` splits at.
  [[nodiscard]] std::string socket_path(std::string_view kind, NodeId node) const {
    return fmt::format("/proc/{}/fd/{}/{}-{}", ::getpid(), sockets_.get(), kind, node);
  }
  [[nodiscard]] std::string path_of(std::string_view part) const {
    return fmt::format("{}/{}", folder_, part);
  }
  [[nodiscard]] std::string program_path(std::string_view name) const {
    return path_of(fmt::format("{}/{}", keeper::kProgramsFolder, name));
  }
  [[nodiscard]] std::string library_variable() const {
    return "LD_LIBRARY_PATH=" + path_of(keeper::kLibrariesFolder);
  }

  Status open_sessions(const Settings& settings, const std::vector<Machine>& machines) {
    Payload payload;
    for (const Endpoint& endpoint : endpoints_) {
      const NodeSite site{endpoint,
                          endpoints_,
                          path_of("data"),
                          path_of("pid.json"),
                          path_of(kSystemFolder),
                          options_.system.data_folder};
      const std::vector<NodeProcess> processes = options_.system.processes(site);
      ORDEAL_CHECK(processes.size() == 1);  // a supervisor
      const std::string program = std::filesystem::path(processes[0].command[0]).filename();
      if (!payload.common) {
        auto packed = pack_payload(options_.programs, {"ordeal-agent", program}, options_.system.folder);
        if (!packed.ok()) return packed.error();
        payload = *std::move(packed);
      }
      auto own = pack_orders(site, processes[0], program);
      if (!own.ok()) return own.error();
      payload.own = *std::move(own);
      const Machine& machine = machines[endpoint.node.value() - 1];
      auto session = Session::open({machine.host.name,
                                    settings.config,
                                    {keeper::kRun, folder_, machine.boot_id},
                                    payload,
                                    socket_path("control", endpoint.node)});
      if (!session.ok()) return session.error();
      members_.push_back({endpoint.node, machine.host.name, *std::move(session)});
    }
    return {};
  }

  [[nodiscard]] std::vector<std::string> command_of_agent(NodeSite site) const {
    site.self.ipv4 = "127.0.0.1";
    std::vector<std::string> command =
        agent_command(site, {program_path("ordeal-agent"), path_of("token"), path_of("agent"),
                             options_.preloads ? shim_record(site) : ""});
    // Those of all machines, because one may be the jump host of another.
    for (const std::uint16_t port : ssh_ports_)
      command.insert(command.end(), {"--ssh-port", std::to_string(port)});
    return command;
  }

  [[nodiscard]] Result<std::string> pack_orders(const NodeSite& site, NodeProcess node,
                                                const std::string& program) const {
    node.command[0] = program_path(program);
    // The supervisor is static, and would pass our libraries on to the database.
    if (program != "ordeal-supervisor") node.environment.push_back(library_variable());
    if (options_.preloads) {
      for (std::string& variable : shim_environment(program_path(kShimName), site))
        node.environment.push_back(std::move(variable));
    }
    std::ranges::move(file_call_environment(options_), std::back_inserter(node.environment));
    node.files[path_of("token")] = token_;
    node.files[path_of(keeper::kOrdersFile)] = boost::json::serialize(
        boost::json::object{{"user", options_.system.user},
                            {"data", site.data},
                            {"agent", process_order(command_of_agent(site), {library_variable()})},
                            {"node", process_order(node.command, node.environment)}});
    docker::Archive archive;
    archive.add_folder("data");
    for (const auto& [path, text] : node.files) {
      ORDEAL_CHECK(path.starts_with(path_of("")));
      archive.add_file(path.substr(folder_.size()), text, 0600);
    }
    return std::move(archive).finish();
  }

  Status await_keepers() {
    const MonotonicTime deadline = os::monotonic_now() + kLoginLimit;
    while (!std::ranges::all_of(members_, &Member::has_started)) {
      ::poll(nullptr, 0, 10);
      if (interrupts() > 0) return Error{ErrorCode::kUnavailable, "interrupted while starting the nodes"};
      for (Member& member : members_) {
        if (!member.has_started && os::monotonic_now() >= deadline) member.session->drop();
      }
      if (Status alive = find_dead(); !alive.ok()) return alive;
    }
    return {};
  }

  Status await_agents() {
    std::vector<Healthy> wanted;
    for (const Member& member : members_) {
      const Endpoint& endpoint = endpoints_[member.node.value() - 1];
      if (Status forwarded = member.session->forward_agent(endpoint.agent_socket); !forwarded.ok())
        return forwarded;
      wanted.push_back(
          {"the agent on " + member.host, agent_health_request(endpoint, token_), [this, &member] {
             return fmt::format("check that sshd has AllowTcpForwarding. ssh said:\n{}\n{}",
                                member.session->errors(), log_end(member, keeper::kAgent));
           }});
    }
    return wait_until_healthy(wanted, options_.start_timeout, [this] { return find_dead(); });
  }

  Status await_nodes() {
    std::vector<Healthy> wanted;
    for (const Member& member : members_) {
      if (options_.system.health_path.empty()) continue;
      const Endpoint& endpoint = endpoints_[member.node.value() - 1];
      wanted.push_back({"the node on " + member.host, node_health_request(options_.system, endpoint),
                        [this, &member, &endpoint] {
                          return fmt::format("check that no firewall blocks {}; {}", endpoint.api_url(),
                                             log_end(member, keeper::kNode));
                        }});
    }
    return wait_until_healthy(wanted, options_.start_timeout, [this] { return find_dead(); });
  }

  Status find_dead() {
    const std::vector<Death> ended = deaths();
    for (const Member& member : members_) {
      if (Status outcome = member.session->is_over() ? member.session->outcome() : Status(); !outcome.ok())
        return outcome;
    }
    if (ended.empty()) return {};
    const Death& death = ended.front();
    if (rejected_settings_)
      return invalid_argument(fmt::format("{} rejected its settings (see `node` in the plan): {}",
                                          node_name(death.node), death.reason));
    // An external system that cannot start is the user's to mend, as it is in `local`.
    return Error{death.replica && !options_.system.folder.empty() ? ErrorCode::kInvalidArgument
                                                                  : ErrorCode::kUnavailable,
                 fmt::format("{} failed to start: {}", node_name(death.node), death.reason)};
  }

  [[nodiscard]] std::string log_of(const Member& member, std::string_view program) const {
    return fmt::format("{}/{}-{}.log", options_.log_directory, program, member.node);
  }
  [[nodiscard]] std::string log_end(const Member& member, std::string_view program) const {
    return fmt::format("the end of {}:\n{}", log_of(member, program), os::tail(log_of(member, program)));
  }

  void look_at(Member& member) {
    std::map<std::string, std::ofstream> open_logs;
    for (const auto& [kind, text] : member.session->take()) {
      if (kind == keeper::kAgent || kind == keeper::kNode) {
        const std::string& log = *logs_.insert(log_of(member, kind)).first;
        open_logs.try_emplace(kind, log, std::ios::app).first->second << text << '\n' << std::flush;
      }
      if (kind == keeper::kAlive) member.has_started = true;
      if (kind == keeper::kProblem)
        problems_.push_back(fmt::format("{}: {}", member.host, terminal_text(text, 1000)));
      if (kind == keeper::kStopping) lose(member, terminal_text(text));
      if (kind == keeper::kEnded && !member.is_lost) note_end(member, text);
      if (kind == keeper::kNode && !member.is_lost) note_replica_end(member, text);
    }
    if (member.session->is_over()) {
      lose(member, "the connection was closed");
    } else if (member.has_started && !is_stopping_ && member.session->silence() > silence_max_) {
      member.session->drop();
      lose(member, "nothing arrived for " + to_text(silence_max_));
    }
  }

  void note_end(const Member& member, const std::string& text) {
    const std::string_view program = text.starts_with(keeper::kAgent) ? keeper::kAgent : keeper::kNode;
    const std::string how = terminal_text(text.substr(text.find(' ') + 1));
    if (program == keeper::kNode && how == os::exit_code_text(options_.system.bad_settings_exit_code))
      rejected_settings_ = true;
    deaths_.push_back({member.node, fmt::format("the {} on {} ended with {}; {}", program, member.host, how,
                                                log_end(member, program))});
    if (program == keeper::kNode && !is_stopping_) deaths_.push_back(lost_supervisor(member.node));
  }

  /// The supervisor's pid file is out of reach, but its log says the same.
  void note_replica_end(const Member& member, const std::string& line) {
    const std::optional<supervisor::ProgramEnd> end = read_end_record(line);
    if (end && end->restarted) ++restarts_[member.node];
    std::optional<NodeDeath> death = replica_death(member.node, end, log_of(member, keeper::kNode));
    if (!death) return;
    if (death->how.starts_with(os::exit_code_text(options_.system.bad_settings_exit_code)))
      rejected_settings_ = true;
    std::string reason = fmt::format("the replica on {} ended with {}; {}", member.host, death->how,
                                     log_end(member, keeper::kNode));
    deaths_.push_back({member.node, std::move(reason), std::move(death)});
  }

  /// The first death makes the run vacuous. The second puts the node's end into the history, so that no
  /// checker holds the outage against the system.
  void lose(Member& member, const std::string& why) {
    if (std::exchange(member.is_lost, true)) return;
    const std::string reason = fmt::format("the SSH session to {} was lost: {}", member.host, why);
    deaths_.push_back({member.node, reason});
    deaths_.push_back({member.node, reason, NodeDeath{member.node, "the loss of its SSH session", "", true}});
  }

  ClusterOptions options_;
  const std::string folder_ = draw_run_folder();  ///< on every machine
  Duration silence_max_ = seconds(10);
  std::string token_;
  os::Fd sockets_;  ///< the folder of the forwarded sockets
  std::vector<Endpoint> endpoints_;
  std::set<std::uint16_t> ssh_ports_;
  std::vector<Member> members_;
  std::map<NodeId, std::int64_t> restarts_;  ///< as of the last call of deaths()
  std::vector<Death> deaths_;                ///< not told yet
  std::set<std::string> logs_;
  std::vector<std::string> notes_;
  std::vector<std::string> problems_;
  bool rejected_settings_ = false;
  bool is_stopping_ = false;
};

}  // namespace

Result<std::unique_ptr<Cluster>> start_on_machines(const Settings& settings,
                                                   const std::vector<Machine>& machines,
                                                   ClusterOptions options) {
  auto cluster = std::make_unique<MachineCluster>(std::move(options));
  const Status status = cluster->set_up(settings, machines);
  if (status.ok()) return std::unique_ptr<Cluster>(std::move(cluster));
  Error error = status.error();
  for (const std::string& problem : cluster->stop()) error.message += '\n' + problem;
  return error;
}

}  // namespace ordeal::env::ssh
