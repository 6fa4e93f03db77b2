#include "controller/env/docker/copy/compose_copy.h"

#include "common/user_text.h"
#include "controller/env/addresses.h"
#include "controller/env/application/outside_hosts.h"
#include "controller/env/application/start_watch.h"
#include "controller/env/bad_access.h"
#include "controller/env/beside.h"
#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/container_runtime.h"
#include "controller/env/docker/copy/health_check.h"
#include "controller/env/docker/copy/service_files.h"
#include "controller/env/docker/copy/service_image.h"
#include "controller/env/docker/image.h"
#include "controller/env/docker/leftovers.h"
#include "controller/env/docker/own_container.h"
#include "controller/env/lost_supervisor.h"
#include "controller/env/namespaces.h"
#include "controller/env/print_note.h"
#include "controller/env/replica_end.h"
#include "os/clocks.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <poll.h>

#include <algorithm>
#include <deque>
#include <fstream>

namespace ordeal::env::docker {
namespace {

namespace json = boost::json;

constexpr int kLookAgainMs = 250;

class ComposeCopy final : public Cluster {
 public:
  ComposeCopy(ClusterOptions options, Engine engine)
      : options_(std::move(options)),
        application_(*options_.system.application),
        engine_(std::move(engine)),
        notes_(application_.notes),
        declared_limit_(options_.plan == nullptr ? Duration() : options_.plan->system.start_timeout) {
    if (options_.programs.empty()) options_.programs = os::program_folder();
    options_.log_directory = std::filesystem::absolute(options_.log_directory);
  }
  ComposeCopy(const ComposeCopy&) = delete;
  ComposeCopy& operator=(const ComposeCopy&) = delete;
  // Ignored: who wants to know what was left calls stop().
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~ComposeCopy() override { stop(); }

  Status set_up() {
    // Ignored: what cannot be removed is in nobody's way, and `ordeal doctor --clean` says why.
    static_cast<void>(sweep(engine_).ok());
    auto image = provide_image(engine_, {options_.programs, {}, {}});
    if (!image.ok()) return image.error();
    agent_image_ = *std::move(image);
    auto token = make_token("/dev/null");  // The agents get it in a variable.
    if (!token.ok()) return token.error();
    token_ = *std::move(token);
    caretaker_ = take_care_of(engine_, run_);
    const auto subnet =
        create_network(engine_, run_, labels_of_run(run_), /*is_internal=*/application_.allowed.empty());
    if (!subnet.ok()) return subnet.error();
    Status done = provide_services();
    if (done.ok()) done = add_members(*subnet);
    events_.emplace(engine_, fmt::format(R"({{"event":["die"],"label":["{}={}"]}})", kRunLabel, run_));
    if (done.ok()) done = create_containers();
    if (!done.ok()) return done;
    if (application_.prepare) done = prepare();
    if (done.ok()) done = start_in_order();
    if (done.ok()) return done;
    std::multimap<std::string, Endpoint> jobs;
    for (const Member& member : members_) {
      if (member.component->is_job) jobs.emplace(member.component->name, member.site.self);
    }
    return Error{done.error().code,
                 done.error().message + outside_hosts_line(outside_hosts_text(*this, application_, jobs))};
  }

  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::vector<std::string> notes() const override {
    std::vector<std::string> notes = notes_;
    for (const Member& member : members_) {
      if (member.stage == Stage::kRunning)
        notes.push_back(fmt::format("the health check of {} never passed, so it is not used: {}", member.name,
                                    terminal_text(member.health)));
    }
    return notes;
  }
  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override {
    poll();
    return restarts_;
  }

  [[nodiscard]] std::vector<NodeId> take_finished() override {
    poll();
    load_began_ = true;
    std::vector<NodeId> finished;
    for (const Member& member : members_) {
      if (member.stage == Stage::kFinished && !member.component->is_job)
        finished.push_back(member.site.self.node);
    }
    return finished;
  }

  Async<Nothing> check_health(Transport& transport, Checkup& checkup) override {
    for (const Member& member : members_) {
      if (member.stage != Stage::kHealthy || member.service->health_command().empty()) continue;
      std::string words = co_await run_health_check(transport, engine_, member.container, *member.service);
      checkup.health[member.site.self.node] = std::move(words);
    }
    co_return Nothing();
  }

  [[nodiscard]] std::vector<std::string> exec_prefix(NodeId node) const override {
    std::vector<std::string> words = docker_command(engine_);
    words.insert(words.end(), {"exec", members_.at(node.value() - 1).container});
    return words;
  }

  [[nodiscard]] std::vector<std::string> shell_command(NodeId node) const override {
    const std::string short_id = members_.at(node.value() - 1).container.substr(0, 12);
    std::vector<std::string> words = docker_command(engine_);
    words.insert(words.end(), {"exec", "-it", short_id, "sh"});
    return words;
  }

  [[nodiscard]] std::vector<Death> deaths() override {
    poll();
    return std::exchange(deaths_, {});
  }

  [[nodiscard]] std::vector<std::string> logs() const override {
    std::vector<std::string> all;
    for (const Member& member : members_)
      all.insert(all.end(), {log_of(member, "agent"), log_of(member, "node")});
    return all;
  }

  // The volumes go too, so nothing is gained by a clean stop.
  std::vector<std::string> stop() override {
    if (std::exchange(stopped_, true)) return {};
    events_.reset();
    for (Member& member : members_) {
      member.output.reset();
      member.log.reset();
    }
    if (Status removed = remove_run(engine_, run_); !removed.ok()) return {removed.error().message};
    caretaker_.dismiss();
    return {};
  }

 private:
  enum class Stage : std::uint8_t { kCreated, kRunning, kHealthy, kFinished };
  /// A node or a job. The nodes come first, in order.
  struct Member {
    const Component* component = nullptr;
    const Service* service = nullptr;
    std::string name;
    bool is_entry = false;
    NodeSite site;
    std::string agent;
    std::string container;
    Stage stage = Stage::kCreated;
    std::string health;  ///< why its last health check failed
    std::int64_t restarts = 0;
    MonotonicTime started;
    MonotonicTime next_check;  ///< of its health, while the copy starts
    std::optional<EngineStream> output;
    /// Apart from `output`, so that much standard output does not delay the news of a crash.
    std::optional<EngineStream> log;
    std::streamoff logged = 0;  ///< bytes of `log` that are in the file
  };

  [[nodiscard]] Duration start_limit() const { return std::max(kApplicationStartLimit, declared_limit_); }
  [[nodiscard]] std::string log_of(const Member& member, std::string_view what) const {
    return fmt::format("{}/{}-{}.log", options_.log_directory, what, member.name);
  }
  [[nodiscard]] std::string log_end(const Member& member) const {
    return quote_output(engine_, member.container, log_of(member, "node"));
  }

  Status provide_services() {
    auto images = provide_service_images(engine_, application_, run_);
    if (!images.ok()) return images.error();
    images_ = *std::move(images);
    for (const Component& component : application_.components) {
      auto facts = look_at_image(engine_, images_.at(component.name));
      if (!facts.ok()) return facts.error();
      services_.try_emplace(component.name, component.name, os::read_json(component.spec), *std::move(facts));
    }
    return {};
  }

  Status add_members(const std::string& subnet) {
    for (const bool jobs : {false, true}) {
      for (const Component& component : application_.components) {
        for (std::uint32_t number = 1; component.is_job == jobs && number <= component.replicas; ++number) {
          Member& member = members_.emplace_back();
          member.component = &component;
          member.service = &services_.at(component.name);
          member.name = replica_name(component.name, number);
          const NodeId node(static_cast<std::uint32_t>(members_.size()));
          member.is_entry = !jobs && options_.plan != nullptr &&
                            std::ranges::count(options_.plan->system.passive_nodes, node) == 0;
        }
      }
    }
    // The last is for the controller's own container.
    const auto addresses = addresses_in(subnet, members_.size() + 1);
    if (!addresses.ok()) return addresses.error();
    std::vector<Endpoint> all = plan_endpoints(static_cast<std::uint32_t>(members_.size()), false);
    for (std::size_t i = 0; i < all.size(); ++i) all[i].ipv4 = (*addresses)[i];
    const std::size_t nodes = application_.replicas().size();
    if (nodes != options_.nodes)
      return invalid_argument("the application's files changed while Ordeal read them. Try again");
    endpoints_.assign(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(nodes));
    for (std::size_t i = 0; i < all.size(); ++i) {
      members_[i].site = {all[i], endpoints_, kCopyState, fmt::format("{}/pid.json", kCopyState),
                          "",     "no-data"};
      if (i >= nodes) members_[i].site.all.push_back(all[i]);
    }
    return join_run(engine_, run_, addresses->back());
  }

  Status create_containers() {
    ServiceFiles volumes(engine_, run_, labels_of_run(run_), agent_image_,
                         os::read_json(application_.shared));
    const Result<Mount> programs = volumes.programs(options_.programs);
    if (!programs.ok()) return programs.error();
    for (const auto& [name, service] : services_) volumes.add_bind_sources(service);
    std::vector<Healthy> agents;
    for (Member& member : members_) {
      Result<std::vector<Mount>> mounts = volumes.mounts_of(*member.service);
      if (!mounts.ok()) return mounts.error();
      const Result<Mount> state = volumes.state();
      if (!state.ok()) return state.error();
      Status done = start_agent(member, *state, *mounts, volumes);
      mounts->insert(mounts->end(), {*state, *programs});
      if (done.ok()) done = create_node(member, *mounts);
      if (!done.ok())
        return Error{done.error().code,
                     fmt::format("cannot create {}: {}", member.name, done.error().message)};
      agents.push_back(
          {"the agent of " + member.name, agent_health_request(member.site.self, token_),
           [this, &member] { return quote_output(engine_, member.agent, log_of(member, "agent")); }});
    }
    // An agent answers only once it has confined its node.
    return wait_until_healthy(agents, options_.start_timeout, [this] { return check_alive(); });
  }

  /// The names that other services give this one in their `links`.
  [[nodiscard]] std::vector<std::string> aliases_of(const Member& member) const {
    const std::string project = os::text_at(os::read_json(application_.shared), "/name");
    std::vector<std::string> aliases = member.component->stands_in_for;
    aliases.push_back(fmt::format("{}-{}", project, member.name));
    for (const auto& [name, service] : services_) {
      for (const json::value& link : os::list_at(service.spec(), "/links")) {
        const std::string text = os::text_at(link, "");
        if (text.starts_with(member.component->name + ":"))
          aliases.push_back(text.substr(text.find(':') + 1));
      }
    }
    return aliases;
  }

  Status start_agent(Member& member, const Mount& state, const std::vector<Mount>& mounts,
                     const ServiceFiles& files) {
    const auto data = std::ranges::find_if(mounts, [&](const Mount& mount) {
      return !mount.read_only && !files.is_file(mount) && is_data_path(mount.target);
    });
    if (data != mounts.end()) member.site.data_folder = data->target;
    ContainerSpec spec = agent_container(
        {run_, agent_image_, "", log_of(member, "agent"), options_.preloads, declared_limit_}, member.site);
    spec.environment.push_back(token_variable(token_));
    std::vector<std::string> allowed = application_.allowed;
    // The engine asks the outside's name servers from within the container.
    if (!allowed.empty()) allowed.emplace_back("0.0.0.0/0:53");
    std::ranges::copy(confinement_flags(allowed), std::back_inserter(spec.command));
    spec.mounts.push_back(state);
    if (data != mounts.end())
      spec.mounts.push_back(
          {data->source, data->target, false, /*stays_empty=*/!data->source.starts_with('/')});
    spec.network = run_;
    spec.address = member.site.self.ipv4;
    auto id = create_container(engine_, spec.name,
                               member.service->agent_body(create_body(spec), run_, aliases_of(member)));
    if (!id.ok()) return id.error();
    member.agent = *std::move(id);
    return tell_container(engine_, member.agent, "start");
  }

  Status create_node(Member& member, const std::vector<Mount>& mounts) {
    const Component& component = *member.component;
    const std::vector<std::string> command = member.service->command();
    if (command.empty()) return invalid_argument("neither the service nor its image has a command");
    ContainerSpec spec{
        .name = fmt::format("{}-{}", run_, member.name), .image = images_.at(component.name), .command = {}};
    // A job that succeeds has finished, whatever its policy says.
    const RestartPolicy policy =
        component.is_job ? std::min(component.restart, RestartPolicy::kOnFailure) : component.restart;
    spec.command =
        supervisor_prefix({kCopyPrograms, member.site, policy, member.service->stop_signal(), &options_});
    for (const std::string& path : member.service->tmpfs_paths())
      spec.command.insert(spec.command.end() - 1, "tmpfs=" + path);
    spec.command.insert(spec.command.end(), command.begin(), command.end());
    spec.mounts = mounts;
    spec.labels = labels_of_run(run_);
    spec.labels[kLogLabel] = log_of(member, "node");
    auto id = create_container(engine_, spec.name, member.service->container_body(spec, member.agent));
    if (!id.ok()) return id.error();
    member.container = *std::move(id);
    return {};
  }

  /// The member that `waiting` cannot start without. Null: there is none.
  [[nodiscard]] const Member* awaited_by(const Member& waiting) const {
    for (const Member& other : members_) {
      const std::string condition = os::text_at(
          waiting.service->spec(), fmt::format("/depends_on/{}/condition", other.component->name));
      if (condition.empty()) continue;
      const Stage needed = condition == "service_started"   ? Stage::kRunning
                           : condition == "service_healthy" ? Stage::kHealthy
                                                            : Stage::kFinished;
      if (other.stage < needed) return &other;
    }
    return nullptr;
  }

  /// A check that releases other services keeps Docker's pace. An earlier one may pass on the temporary
  /// server with which a database's image initialises itself.
  void schedule_check(Member& member) const {
    const std::string condition = fmt::format("/depends_on/{}/condition", member.component->name);
    const bool is_awaited = std::ranges::any_of(members_, [&](const Member& other) {
      return os::text_at(other.service->spec(), condition) == "service_healthy";
    });
    const MonotonicTime now = os::monotonic_now();
    const Duration interval =
        std::min(member.service->health_interval(now - member.started), start_limit() / 3);
    member.next_check = is_awaited ? now + interval : now;
  }

  Status advance(Member& member) {
    if (member.stage == Stage::kCreated && awaited_by(member) == nullptr) {
      if (Status started = tell_container(engine_, member.container, "start"); !started.ok())
        return invalid_argument(fmt::format("cannot start {}: {}", member.name, started.error().message));
      member.output.emplace(engine_, "/containers/" + member.container + "/logs?follow=true&stderr=true");
      member.log.emplace(engine_,
                         "/containers/" + member.container + "/logs?follow=true&stdout=true&stderr=true");
      std::ofstream(log_of(member, "node")).close();
      member.stage = Stage::kRunning;
      member.started = os::monotonic_now();
      schedule_check(member);
    }
    if (member.stage != Stage::kRunning || member.component->is_job) return {};
    if (!member.service->health_command().empty()) {
      if (os::monotonic_now() < member.next_check) return {};
      Transport transport;
      Async<std::string> check = run_health_check(transport, engine_, member.container, *member.service);
      for (check.resume(); !check.done();) transport.wait(os::monotonic_now() + seconds(1));
      member.health = check.await_resume();
      schedule_check(member);
    }
    if (member.health.empty()) member.stage = Stage::kHealthy;
    return {};
  }

  Status start_in_order() {
    const auto is_up = [](const Member& member) { return member.stage >= Stage::kHealthy; };
    // The intervals of a chain of services add up, so the limit counts from the latest start.
    const MonotonicTime began = os::monotonic_now();
    const auto end = [&] {
      return std::max(began, std::ranges::max_element(members_, {}, &Member::started)->started) +
             start_limit();
    };
    StartWatch start = watch_start();
    for (; os::monotonic_now() < end(); ::poll(nullptr, 0, kLookAgainMs)) {
      for (Member& member : members_) {
        if (Status done = advance(member); !done.ok()) return done;
      }
      if (Status alive = check_alive(); !alive.ok() || std::ranges::all_of(members_, is_up)) return alive;
      if (Status fit = tell_delays(start); !fit.ok()) return fit;
      keep_agents_alive();
    }
    // A health check that nothing waits for may be broken, or may need the outside.
    for (const Member& member : members_) {
      const Member* late = member.stage == Stage::kCreated ? awaited_by(member)
                           : member.component->is_job      ? &member
                                                           : nullptr;
      if (late == nullptr || late->stage != Stage::kRunning) continue;
      return invalid_argument(fmt::format(
          "{} did not {} within {}{}. If it needs longer, raise start_timeout in system.yaml; {}", late->name,
          late->component->is_job ? "finish" : "become healthy", to_text(start_limit()),
          late->health.empty() ? "" : fmt::format(" ({})", terminal_text(late->health)), log_end(*late)));
    }
    return {};
  }

  [[nodiscard]] StartWatch watch_start() const { return {options_.log_directory, print_note}; }

  Status tell_delays(StartWatch& start) {
    for (const Member& member : members_) {
      const auto awaits = [&](const Member& other) {
        return other.stage == Stage::kCreated && awaited_by(other) == &member;
      };
      const auto waiting = std::ranges::find_if(members_, awaits);
      const bool is_needed = member.is_entry || member.component->is_job || waiting != members_.end();
      if (Status fit = start.restarted(member.name, member.restarts, is_needed); !fit.ok()) return fit;
      if (member.stage != Stage::kRunning) continue;
      start.waits(
          member.name,
          fmt::format("{} waits for {} to {}{}", waiting == members_.end() ? "Ordeal" : waiting->name,
                      member.name, member.component->is_job ? "finish" : "become healthy",
                      member.health.empty() ? "" : ". Its check says: " + terminal_text(member.health)));
    }
    return {};
  }

  /// A program that ends meanwhile may have lacked what the commands make, so it is started again.
  Status prepare() {
    std::map<NodeId, std::string> ended;
    StartWatch start = watch_start();
    Status done = application_.prepare([&](const std::string& name) -> Result<StartingComponent> {
      for (Member& member : members_) {
        if (Status advanced = advance(member); !advanced.ok()) return advanced.error();
      }
      poll();
      for (const Death& death : deaths_)
        if (death.replica) ended.emplace(death.node, death.reason);
      std::erase_if(deaths_, [](const Death& death) { return death.replica.has_value(); });
      if (!deaths_.empty() || interrupts() > 0) return check_alive().error();
      if (Status fit = tell_delays(start); !fit.ok()) return fit.error();
      keep_agents_alive();
      const Member& member =
          *std::ranges::find(members_, name, [](const Member& each) { return each.component->name; });
      const bool is_up =
          std::ranges::all_of(members_, [](const Member& each) { return each.stage >= Stage::kHealthy; });
      return StartingComponent{
          member.stage == Stage::kCreated ? std::vector<std::string>() : exec_prefix(member.site.self.node),
          is_up || !ended.empty() || !restarts_.empty(), ended.empty() ? "" : ended.begin()->second};
    });
    for (const auto& [node, reason] : done.ok() ? ended : decltype(ended)()) {
      Member& member = members_.at(node.value() - 1);
      member.stage = Stage::kRunning;
      member.started = os::monotonic_now();
      if (Status sent = tell_container(engine_, member.container, "kill?signal=USR1"); !sent.ok())
        return sent;
    }
    restarts_.clear();
    return done;
  }

  void keep_agents_alive() const {
    std::vector<HttpRequest> requests;
    for (const Member& member : members_) {
      if (member.stage != Stage::kFinished || !member.component->is_job)
        requests.push_back(agent_health_request(member.site.self, token_));
    }
    static_cast<void>(fetch_now(std::move(requests)));  // Ignored: the end of an agent shows as an event.
  }

  Status check_alive() {
    if (interrupts() > 0) return Error{ErrorCode::kUnavailable, "interrupted while the application started"};
    const std::vector<Death> ended = deaths();
    if (ended.empty()) return {};
    return invalid_argument(fmt::format("the application failed to start: {}", ended.front().reason));
  }

  void poll() {
    for (const std::string& event : events_->take()) {
      const auto end = parse_end(event);
      for (const Member& member : members_) {
        const bool is_over = member.stage == Stage::kFinished && member.component->is_job;
        if (!end || is_over || (end->id != member.agent && end->id != member.container)) continue;
        const char* part = end->id == member.agent ? "agent" : "node";
        deaths_.push_back(
            {member.site.self.node,
             fmt::format("the {} container of {} ended with exit code {}; {}", part, member.name,
                         end->exit_code, quote_output(engine_, end->id, log_of(member, part)))});
        if (end->id == member.container && !member.component->is_job)
          deaths_.push_back(lost_supervisor(member.site.self.node));
      }
    }
    for (Member& member : members_) {
      if (!member.output) continue;
      follow_log(member);
      for (const std::string& line : take_frames(member.output->received())) on_line(member, line);
    }
  }

  /// The growth of the file tells in which round a line was written.
  void follow_log(Member& member) const {
    if (!member.log) return;
    std::string& stream = member.log->received();
    const std::string frames = stream;
    if (take_frames(stream).empty()) return;
    const std::string text = unframe(std::string_view(frames).substr(0, frames.size() - stream.size()));
    // Not appended, because log_end may have written these bytes already.
    std::fstream(log_of(member, "node")).seekp(member.logged) << text;
    member.logged += std::ssize(text);
  }

  /// The supervisor's pid file is out of reach, but its end records say the same.
  void on_line(Member& member, const std::string& line) {
    const NodeId node = member.site.self.node;
    const auto end = read_end_record(line);
    if (!end) return;
    if (end->restarted) ++member.restarts;
    if (end->restarted && !member.component->is_job) ++restarts_[node];
    if (end->signal == SIGTERM) static_cast<void>(log_end(member));  // It may show a crash during the stop.
    auto death = replica_death(node, end, end->signal == SIGTERM ? log_of(member, "node") : "");
    if (!death) return;
    if (end->finished && !member.is_entry && (!load_began_ || member.component->may_finish)) {
      member.stage = Stage::kFinished;
      return;
    }
    if (end->finished && !member.is_entry) {
      // It may be a job that took longer than the start, or a worker that gave up.
      deaths_.push_back({node,
                         "it exited with code 0 during the load. If it is a one-off job, list it under "
                         "`jobs` in system.yaml"});
      return;
    }
    // The end of a killed program says nothing, and reading the log would delay the run.
    std::string reason = fmt::format("{} ended with {}", member.name, death->how);
    if (!death->outside) reason += "; " + log_end(member);
    death->bad_access |= exit_shows_bad_access(end->exit_code, log_of(member, "node"));  // It is fetched now.
    deaths_.push_back({node, std::move(reason), std::move(death)});
  }

  ClusterOptions options_;
  const Application& application_;
  Engine engine_;
  const std::string run_ = draw_run_name();
  std::vector<std::string> notes_;
  Duration declared_limit_;
  std::string agent_image_;
  std::string token_;
  std::map<std::string, Service> services_;
  std::map<std::string, std::string> images_;  ///< of the services
  std::deque<Member> members_;
  std::vector<Endpoint> endpoints_;
  std::optional<EngineEvents> events_;
  std::vector<Death> deaths_;  ///< not told yet
  std::map<NodeId, std::int64_t> restarts_;
  Caretaker caretaker_;
  bool load_began_ = false;
  bool stopped_ = false;
};

}  // namespace

Result<FaultSupport> examine_compose_copy(const Application& application, const std::string& programs) {
  Result<FaultSupport> support = ask_agent_container(programs);
  const Result<Engine> engine = Engine::find();
  if (!support.ok() || !engine.ok()) return support;
  std::set<std::string> absent;
  const RealPaths emptied = emptied_folders(os::read_json(application.shared));
  for (const Component& component : application.components) {
    if (component.image.empty() || !look_at_image(*engine, component.image).ok())
      absent.insert(component.name);
    for (const ServiceVolume& volume : Service(component.name, os::read_json(component.spec), {}).volumes()) {
      if (Status small = volume.source.starts_with('/') ? check_copy_size(volume.source, emptied) : Status();
          !small.ok())
        return small.error();
    }
  }
  if (!absent.empty())
    support->unseen.push_back(
        fmt::format("the entrypoint, user, volumes and health check of the images that a run "
                    "would first pull or build, for {}",
                    fmt::join(absent, ", ")));
  support->unseen.emplace_back(
      "whether the application starts without anything outside its copy, and whether its entry answers");
  return support;
}

Result<std::unique_ptr<Cluster>> start_compose_copy(ClusterOptions options, Engine engine) {
  const std::vector<std::string> notes = options.system.application->notes;
  auto cluster = std::make_unique<ComposeCopy>(std::move(options), std::move(engine));
  if (Status status = cluster->set_up(); !status.ok()) {
    Error error = status.error();
    // What the copy lacks may be the cause.
    for (const std::string& note : notes) error.message += "\nnote: " + note;
    return error;
  }
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::docker
