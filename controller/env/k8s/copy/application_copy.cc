#include "controller/env/k8s/copy/application_copy.h"

#include "common/byte_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/pod_exec.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/env/k8s/copy/copy_gate.h"
#include "controller/env/k8s/copy/copy_namespace.h"
#include "controller/env/k8s/copy/copy_objects.h"
#include "controller/env/k8s/copy/installer.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/namespaces.h"
#include "controller/env/print_note.h"
#include "controller/env/replica_end.h"
#include "controller/plan/listed_faults.h"
#include "node/supervisor/assertion.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kCopyLookAgain = milliseconds(300);
constexpr const char* kExecScript =
    R"(command -v kubectl > /dev/null || { echo kubectl is not installed >&2; exit 1; }; )"
    R"(read -r pod < "$0" && shift && exec kubectl exec "$pod" "$@")";

/// Renders the release that an upgrade installs. `index`: among the upgrades of the plan.
/// `is_installed`: the first release is there, so the chart must be able to look it up.
using RenderNext =
    std::function<Result<Application>(const NextRelease&, std::size_t index, bool is_installed)>;

/// Whether no other fault is active during a planned change.
bool plays_one_fault_at_a_time(const Plan& plan) {
  if (!plan.standing_faults.empty()) return false;
  if (plan.random_faults) return plan.random_faults->in_rounds;
  return std::ranges::all_of(plan.fault_events, [&](const FaultEvent& event) {
    return event.round != 0 && (!fault_traits(event.request.fault).is_change() ||
                                std::ranges::count(plan.fault_events, event.round, &FaultEvent::round) == 1);
  });
}

class ApplicationCopy final : public SupervisedPods {
 public:
  /// `access` leads to the copy's namespace.
  ApplicationCopy(Settings settings, ClusterOptions options, Access access, Application application,
                  RenderNext render_next)
      : SupervisedPods(std::move(options), std::move(access)),
        settings_(std::move(settings)),
        application_(std::move(application)),
        render_next_(std::move(render_next)) {}
  ApplicationCopy(const ApplicationCopy&) = delete;
  ApplicationCopy& operator=(const ApplicationCopy&) = delete;
  // Ignored: who wants to know what was left calls stop().
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~ApplicationCopy() override { stop(); }

  Status set_up() {
    Result<std::vector<Application>> releases = render_releases();
    if (!releases.ok()) return releases.error();
    CopyObjects objects(settings_, options_, *releases);
    caretaker_ = docker::Caretaker([this] {
      Api own(api_.access());
      static_cast<void>(give_up_namespace(own).ok());  // Ignored: there is nobody left to tell.
    });
    // A pod that was lost may have left its copy behind.
    if (Status made = is_lent() ? empty_namespace(api_) : create_namespace(api_, ""); !made.ok()) return made;
    made_ = true;
    Status done = watch_nodes();
    if (done.ok()) done = finish(put_all(objects.prerequisites()));
    if (done.ok()) done = objects.read_entrypoints(api_, *watch_, obstacles_, patience());
    if (done.ok()) done = install(objects);
    if (done.ok() && options_.system.application->prepare) done = prepare();
    if (done.ok()) done = await_application();
    if (done.ok()) done = prepare_upgrades(objects);
    if (done.ok()) done = follow_services(settings_);
    return done.ok() ? meet_agents(settings_.image) : done;
  }

  [[nodiscard]] bool is_copy() const override { return true; }
  [[nodiscard]] std::vector<std::string> notes() const override { return application_.notes; }

  [[nodiscard]] std::vector<std::string> service_addresses(const std::string& role) const override {
    const auto component = std::ranges::find(application_.components, role, &Component::name);
    if (component == application_.components.end()) return {};
    const json::value workload = read_json(component->spec);
    return cluster_addresses([&](const json::value& service) {
      return selects_pod(service, part_at(workload, "/spec/template"));
    });
  }

  Async<Nothing> check_health(Transport& /*transport*/, Checkup& checkup) override {
    poll();
    checkup.health_age = probe_time_;  // The kubelet looks only once in each period.
    for (const NodeId node : ready_at_start_)
      checkup.health[node] = pod_of(member_of(node)).ready ? "" : "its pod is not ready";
    co_return Nothing();
  }

  [[nodiscard]] std::vector<std::string> shell_command(NodeId node) const override {
    const Member& member = members_.at(node.value() - 1);
    std::vector<std::string> words = {"kubectl",
                                      "exec",
                                      "-it",
                                      member.pod,
                                      "--container=" + member.container,
                                      "--namespace=" + api_.access().name_space};
    std::ranges::copy(cluster_flags(api_.access(), settings_, "--context="), std::back_inserter(words));
    words.insert(words.end(), {"--", "sh"});
    return words;
  }

  /// The name of the node's pod may change while its caller keeps these words, so they read it from a file.
  [[nodiscard]] std::vector<std::string> exec_prefix(NodeId node) const override {
    const Member& member = members_.at(node.value() - 1);
    if (api_.access().in_pod) {
      std::vector<std::string> own = this_ordeal();
      own.insert(own.begin(), "env");  // Callers look for the first word in PATH.
      own.insert(own.end(),
                 {kPodExecCommand, pod_file(node), api_.access().name_space, member.container, "exec", "--"});
      return own;
    }
    std::vector<std::string> words = {"sh",
                                      "-c",
                                      kExecScript,
                                      pod_file(node),
                                      "exec",  // A caller may add flags after this word.
                                      "--namespace=" + api_.access().name_space,
                                      "--container=" + member.container};
    std::ranges::copy(cluster_flags(api_.access(), settings_, "--context="), std::back_inserter(words));
    words.emplace_back("--");
    return words;
  }

  [[nodiscard]] std::optional<json::value> without_supervisor(const WorkloadName& workload,
                                                              const json::value& object) const override {
    const json::value& pod = part_at(object, "/spec/template");
    const auto component = std::ranges::find(application_.components, workload.name, &Component::name);
    if (!may_remove_supervisors_ || component == application_.components.end() ||
        !text_at(default_container(pod), "/command/0").ends_with("/ordeal-supervisor"))
      return std::nullopt;
    return json::value(unsupervised_spec(pod, read_json(component->spec), settings_));
  }

  [[nodiscard]] bool is_changed_by(const NextRelease& next, const WorkloadName& workload) const override {
    return installer_.changes(upgrades_[index_of(next)].objects, workload);
  }

  Async<Status> upgrade(ApiWaiter& api, NextRelease next, UpgradeSteps& steps) override {
    Upgrade& prepared = upgrades_[index_of(next)];
    prepared.is_spent = true;
    return installer_.apply(api, prepared.objects, "upgrade", steps);
  }

  std::vector<std::string> stop() override {
    if (!std::exchange(made_, false)) return {};
    if (watch_) poll();
    std::vector<std::string> left = {retained_volumes_text(api_)};
    std::erase(left, "");
    Status gone = give_up_namespace(api_);
    if (gone.ok() && watch_) gone = watch_->wait_until_gone(seconds(90));
    caretaker_.dismiss();
    // Ignored: it only names a pod.
    for (const auto& [node, pod] : filed_) static_cast<void>(std::remove(pod_file(node).c_str()));
    if (!gone.ok())
      left.push_back(fmt::format("{}. To remove the rest, run `kubectl delete namespace {}`",
                                 gone.error().message, api_.access().name_space));
    return left;
  }

 private:
  struct Upgrade {
    NextRelease next;
    std::vector<json::value> objects = {};
    bool is_spent = false;
  };

  /// A plan may upgrade to the same values twice, and each time has its own revision.
  [[nodiscard]] std::size_t index_of(const NextRelease& next) const {
    auto found = std::ranges::find_if(
        upgrades_, [&](const Upgrade& each) { return each.next == next && !each.is_spent; });
    if (found == upgrades_.end()) found = std::ranges::find(upgrades_, next, &Upgrade::next);
    ORDEAL_CHECK(found != upgrades_.end());
    return found - upgrades_.begin();
  }

  [[nodiscard]] bool is_lent() const { return !application_.lent_namespace.empty(); }
  Status give_up_namespace(Api& api) const {
    return is_lent() ? empty_namespace(api) : remove_namespace(api);
  }

  [[nodiscard]] std::string pod_file(NodeId node) const {
    return std::filesystem::absolute(options_.log_directory) / (".pod-" + node_name(node));
  }

  template <class Fits>
  [[nodiscard]] std::vector<std::string> cluster_addresses(Fits fits) const {
    std::vector<std::string> addresses;
    for (const auto& [name, service] : installer_.services()) {
      for (const json::value& entry : list_at(service, "/spec/clusterIPs")) {
        if (text_at(entry, "") != "None" && fits(service)) addresses.push_back(text_at(entry, ""));
      }
    }
    return addresses;
  }

  /// The first, and one for each upgrade of the plan.
  Result<std::vector<Application>> render_releases() {
    std::vector<Application> releases = {application_};
    for (const ListedFault& listed :
         options_.plan == nullptr ? std::vector<ListedFault>() : listed_faults(*options_.plan)) {
      if (listed.request.next == NextRelease()) continue;
      Result<Application> next = render_next_(listed.request.next, upgrades_.size(), /*is_installed=*/false);
      if (!next.ok()) return next.error();
      releases.push_back(*std::move(next));
      upgrades_.push_back({listed.request.next});
    }
    return releases;
  }

  /// Renders them again, now that a chart can look up the passwords that it has generated.
  Status prepare_upgrades(const CopyObjects& objects) {
    for (std::size_t i = 0; i < upgrades_.size(); ++i) {
      const Result<Application> next = render_next_(upgrades_[i].next, i, /*is_installed=*/true);
      if (!next.ok()) return next.error();
      Result<std::vector<json::value>> made = objects.objects_of(*next);
      if (!made.ok()) return made.error();
      upgrades_[i].objects = *std::move(made);
    }
    return {};
  }

  Status watch_nodes() {
    std::vector<std::string> pods;
    std::vector<std::string> containers;
    std::vector<WorkloadName> workloads;
    for (const Component& component : application_.components) {
      const json::value object = read_json(component.spec);
      const WorkloadName workload{text_at(object, "/kind"), component.name};
      for (std::uint32_t i = 0; !component.is_job && i < component.replicas; ++i) {
        // No pod has a name with a space. The node of a Deployment takes the first that appears.
        pods.push_back(
            workload.kind == "StatefulSet"
                ? fmt::format("{}-{}", component.name, i + number_at(object, "/spec/ordinals/start"))
                : fmt::format("{} of {}", i + 1, component.name));
        containers.push_back(text_at(default_container(part_at(object, "/spec/template")), "/name"));
        workloads.push_back(workload);
      }
    }
    if (pods.size() != options_.nodes)
      return invalid_argument(
          "the application has other replicas with this cluster's version and APIs, or its files "
          "changed while Ordeal read them. Set the replicas in its values, or try again");
    if (Status watched = watch("", pods, containers); !watched.ok()) return watched;
    for (std::size_t i = 0; i < members_.size(); ++i) members_[i].workload = workloads[i];
    return {};
  }

  Async<Status> put_all(std::vector<json::value> objects) {
    UpgradeSteps steps;
    for (const json::value& object : objects) {
      const Result<std::string> made = co_await installer_.put(waiter_, object, steps);
      if (!made.ok()) co_return made.error();
    }
    co_return Status();
  }

  /// Runs a part of the installation to its end, and meanwhile lets new pods in.
  Status finish(Async<Status> part) {
    constexpr Duration kLongerThanAnyHook = seconds(24 * 3600);
    part.resume();
    const Status ended = watch_->wait_until(kLongerThanAnyHook, [&]() -> Status {
      waiter_.run_due(os::monotonic_now());
      if (part.done()) return {};
      const Status fit = check_start();
      return fit.ok() ? not_yet("") : fit;
    });
    return ended.ok() ? explain_delay(part.await_resume()) : ended;
  }

  Status install(const CopyObjects& objects) {
    const Result<json::value> bundle = objects.bundle(token_, [this](const NodeSite& site, bool shim) {
      return command_of_agent(site, fmt::format("{}/{}", kBundleFolder, kTokenKey), shim);
    });
    if (!bundle.ok()) return bundle.error();
    if (Status made = finish(put_all(std::vector<json::value>(1, *bundle))); !made.ok()) return made;
    Result<std::vector<json::value>> all = objects.objects_of(application_);
    if (!all.ok()) return all.error();
    UpgradeSteps steps;
    return finish(installer_.apply(waiter_, *std::move(all), "install", steps));
  }

  void on_pods() override {
    std::map<std::string, NodeId> nodes;
    for (const Member& member : members_) {
      nodes[member.pod] = member.node;
      keep_assertions(member);
      // Ignored: a command that needs the file says that it is missing.
      if (std::exchange(filed_[member.node], member.pod) != member.pod)
        static_cast<void>(os::replace_file(pod_file(member.node), member.pod + "\n", os::Durable::kNo).ok());
    }
    const std::vector<std::string> services = cluster_addresses([](const json::value&) { return true; });
    gate_.tend(watch_->pods(), nodes, {services.begin(), services.end()}, token_);
  }

  /// Those of a program without a supervisor go to its log too.
  void keep_assertions(const Member& member) {
    const auto pod = watch_->pods().find(member.pod);
    if (pod == watch_->pods().end() || !pod->second.containers.contains(kAssertionRelay)) return;
    for (const std::string& line :
         relays_.try_emplace(member.node, api_).first->second.take(pod->second, kAssertionRelay)) {
      if (supervisor::is_assertion_record(line))
        std::ofstream(log_of(member, "node"), std::ios::app) << line << '\n';
    }
  }

  /// An error: waiting is in vain.
  Status check_start() {
    if (const std::vector<Death> ended = deaths(); !ended.empty())
      return invalid_argument(
          fmt::format("{} failed to start: {}", options_.name_of(ended.front().node), ended.front().reason));
    for (Member& member : members_) {
      // Once may be a name server that is not ready yet.
      if (pod_of(member).container(kCopyAgent).restarts > 1) {
        member.agent = kCopyAgent;
        return invalid_argument(
            fmt::format("the agent in {} cannot start; {}", member.pod, log_end(member, "agent")));
      }
      // Once may be a script that calls something too early.
      if (member.failed_starts > 1)
        return invalid_argument(
            fmt::format("{} cannot start, because a command is missing or cannot be run. Check its image and "
                        "its `command`; {}",
                        options_.name_of(member.node), log_end(member, "node")));
    }
    // It may only be waiting for another component, so the wait goes on.
    const std::string loop =
        has_told_loop_ ? "" : restart_loop_text(restarts_, options_.node_names, options_.log_directory);
    if (!loop.empty()) print_note("waiting for the application to start" + printable(loop));
    has_told_loop_ = has_told_loop_ || !loop.empty();
    return obstacles_.look(*watch_);
  }

  /// The supervisor or the kubelet starts a program again that ends meanwhile.
  Status prepare() {
    Status done = options_.system.application->prepare([&](const std::string& name) {
      static_cast<void>(deaths());  // Ignored: one that goes on ending fails the start later.
      const Status fit = interrupts() > 0 ? not_yet("interrupted") : obstacles_.look(*watch_);
      const Member& member =
          *std::ranges::find(members_, name, [](const Member& each) { return each.workload.name; });
      StartingComponent seen{.is_settled =
                                 check_application(/*needs_ready=*/true).ok() || !restarts_.empty()};
      if (pod_of(member).runs(member.container)) seen.exec = exec_prefix(member.node);
      return fit.ok() ? Result<StartingComponent>(seen) : fit.error();
    });
    restarts_.clear();
    return done;
  }

  Status check_application(bool needs_ready) {
    for (const Member& member : members_) {
      const Pod pod = pod_of(member);
      if (Status named = gate_.check_named(pod, member.node); !named.ok()) return named;
      if (!pod.runs(member.container)) return not_yet(pod.hindrance(member.container));
      if (needs_ready && !pod.ready) return not_yet(pod.name + " is not ready");
    }
    for (const std::string& name : installer_.jobs()) {
      const auto job = api_.get("jobs/" + name);
      if (Status finished = job.ok() ? check_job(*job) : job.error(); !finished.ok()) return finished;
    }
    return {};
  }

  [[nodiscard]] Status explain_delay(Status status) {
    if (status.ok() || status.error().code != ErrorCode::kUnavailable || interrupts() > 0) return status;
    return invalid_argument(
        fmt::format("the application did not start within {}: {}. If it needs longer, raise start_timeout "
                    "in system.yaml. If it needs a host outside the copy, list that under `allow`{}",
                    to_text(patience()), status.error().message,
                    restart_loop_text(restarts(), options_.node_names, options_.log_directory)));
  }

  Status await_application() {
    MonotonicTime next_look;
    Status up = not_yet("");
    up = watch_->wait_until(patience(), [&] {
      if (Status fit = check_start(); !fit.ok()) return fit;
      if (os::monotonic_now() < next_look) return up;
      next_look = os::monotonic_now() + kCopyLookAgain;
      return up = check_application(/*needs_ready=*/true);
    });
    // A pod may become ready only when the client has set it up, or may need the outside for that.
    if (!up.ok() && up.error().code == ErrorCode::kUnavailable && interrupts() == 0)
      up = check_application(/*needs_ready=*/false);
    if (!up.ok()) return explain_delay(up);
    std::vector<std::string> pods;
    for (const Member& member : members_) {
      note_readiness(member);
      if (member.pod != options_.name_of(member.node))
        pods.push_back(fmt::format("{} is {}", node_name(member.node), member.pod));
    }
    if (!pods.empty()) application_.notes.push_back(fmt::format("among its pods, {}", fmt::join(pods, ", ")));
    return {};
  }

  void note_readiness(const Member& member) {
    constexpr std::int64_t kUsualPeriodSeconds = 10;
    const json::value workload =
        read_json(std::ranges::find(application_.components, member.workload.name, &Component::name)->spec);
    const json::value& probe =
        part_at(default_container(part_at(workload, "/spec/template")), "/readinessProbe");
    if (probe.is_null()) return;
    if (!pod_of(member).ready)
      return application_.notes.push_back(options_.name_of(member.node) +
                                          " never became ready, so its probe is not used");
    ready_at_start_.push_back(member.node);
    const std::int64_t period = std::max(number_at(probe, "/periodSeconds"), kUsualPeriodSeconds);
    probe_time_ = std::max(probe_time_, seconds(period * (number_at(probe, "/successThreshold") + 1)));
  }

  Status provide_agent(Member& member) override {
    member.agent = kCopyAgent;
    const Pod pod = pod_of(member);
    // Its new pod may lack what the old one held, and no fault of the plan would explain that.
    if (!member.pod_uid.empty() && member.pod_uid != pod.uid && member.expected == 0)
      return Error{ErrorCode::kUnsupported,
                   fmt::format("the pod of {} was deleted during the run", node_name(member.node))};
    return gate_.check_named(pod, member.node);
  }

  const Settings settings_;
  Application application_;
  const RenderNext render_next_;
  const bool may_remove_supervisors_ = options_.plan != nullptr && plays_one_fault_at_a_time(*options_.plan);
  std::vector<Upgrade> upgrades_;
  std::map<NodeId, LogStream> relays_;
  ApiWaiter waiter_{api_};
  Installer installer_{patience(), application_.applies_on_server};
  CopyGate gate_;
  std::map<NodeId, std::string> filed_;  ///< what pod_file has
  std::vector<NodeId> ready_at_start_;   ///< of those with a readiness probe
  Duration probe_time_;
  ObstacleWatch obstacles_{api_, kAnyOwner, print_note};
  bool has_told_loop_ = false;
  bool made_ = false;
};

}  // namespace

Result<std::unique_ptr<Cluster>> start_application_copy(const Settings& settings, const Access& access,
                                                        ClusterOptions options) {
  Access copy = access;
  const std::shared_ptr<const Application> given = options.system.application;
  const bool is_lent = !given->lent_namespace.empty();
  copy.name_space = is_lent ? given->lent_namespace : docker::draw_run_name();
  Api own(access);
  const Rendering first = is_lent ? Rendering() : rendering_for(copy.name_space, own);
  Result<Application> application = is_lent ? *given : application_in(first, *given, settings, own);
  if (!application.ok()) return application.error();
  application->notes.push_back("the copy is in the namespace " + copy.name_space);
  const auto render_next = [first, given, settings, access](const NextRelease& next, std::size_t index,
                                                            bool is_installed) -> Result<Application> {
    if (!given->render) return given->upgrades.at(index);
    Api api(access);
    return upgrade_in(first, next, index, is_installed, *given, settings, api);
  };
  auto cluster = std::make_unique<ApplicationCopy>(settings, std::move(options), std::move(copy),
                                                   *std::move(application), render_next);
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::k8s
