#include "controller/env/k8s/application_copy.h"

#include "common/user_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/application_pods.h"
#include "controller/env/k8s/copy_namespace.h"
#include "controller/env/k8s/manifests.h"
#include "controller/env/k8s/obstacles.h"
#include "controller/env/k8s/pod_cluster.h"
#include "controller/env/k8s/pod_spec.h"
#include "controller/env/namespaces.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kCopyLookAgain = milliseconds(300);

/// Whether the loop of a wait should ask the API server or the agents again.
bool is_due(MonotonicTime& next) {
  if (os::monotonic_now() < next) return false;
  next = os::monotonic_now() + kCopyLookAgain;
  return true;
}

class ApplicationCopy final : public SupervisedPods {
 public:
  /// `access` leads to the copy's namespace.
  ApplicationCopy(Settings settings, ClusterOptions options, Access access, Application application)
      : SupervisedPods(std::move(options), std::move(access)),
        settings_(std::move(settings)),
        application_(std::move(application)),
        start_limit_(std::max(kApplicationStartLimit,
                              options_.plan == nullptr ? Duration() : options_.plan->system.start_timeout)) {
    for (const Component& component : application_.components)
      workloads_.push_back({&component, read_json(component.spec)});
  }
  ApplicationCopy(const ApplicationCopy&) = delete;
  ApplicationCopy& operator=(const ApplicationCopy&) = delete;
  // Ignored: who wants to know what was left calls stop().
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~ApplicationCopy() override { stop(); }

  Status set_up() {
    caretaker_ = docker::Caretaker([this] {
      Api own(api_.access());
      static_cast<void>(give_up_namespace(own).ok());  // Ignored: there is nobody left to tell.
    });
    // A pod that was lost may have left its copy behind.
    if (Status made = is_lent() ? empty_namespace(api_) : create_namespace(api_, ""); !made.ok()) return made;
    made_ = true;
    Status done = watch_nodes();
    if (done.ok()) done = create_support();
    if (done.ok()) done = read_entrypoints();
    if (done.ok()) done = create_bundle();
    for (const Workload& workload : workloads_) {
      if (done.ok()) done = create_workload(workload);
    }
    if (done.ok()) done = await_application();
    return done.ok() ? meet_agents() : done;
  }

  [[nodiscard]] std::vector<std::string> notes() const override { return application_.notes; }
  [[nodiscard]] std::vector<std::string> service_addresses(const std::string& role) const override {
    const auto found = service_addresses_.find(role);
    return found == service_addresses_.end() ? std::vector<std::string>() : found->second;
  }

  Async<Nothing> check_health(Transport& /*transport*/, Checkup& checkup) override {
    poll();
    checkup.health_age = probe_time_;  // The kubelet looks only once in each period.
    for (const NodeId node : ready_at_start_)
      checkup.health[node] = pod_of(member_of(node)).ready ? "" : "its pod is not ready";
    co_return Nothing();
  }

  [[nodiscard]] std::vector<std::string> exec_prefix(NodeId node) const override {
    const Member& member = members_.at(node.value() - 1);
    std::vector<std::string> words = {"kubectl", "--namespace=" + api_.access().name_space};
    if (!api_.access().context.empty()) words.push_back("--context=" + api_.access().context);
    if (!settings_.kubeconfig.empty())
      words.push_back("--kubeconfig=" + std::filesystem::absolute(settings_.kubeconfig).string());
    words.insert(words.end(), {"exec", member.pod, "--container=" + member.container, "--"});
    return words;
  }

  std::vector<std::string> stop() override {
    if (!std::exchange(made_, false)) return {};
    if (watch_) poll();
    Status gone = give_up_namespace(api_);
    if (gone.ok() && watch_) gone = watch_->wait_until_gone(seconds(90));
    caretaker_.dismiss();
    if (gone.ok()) return {};
    return {fmt::format("{}. To remove the rest, run `kubectl delete namespace {}`", gone.error().message,
                        api_.access().name_space)};
  }

 private:
  struct Workload {
    const Component* component;
    json::value object;
    std::optional<Entrypoint> entrypoint = {};

    [[nodiscard]] const json::value& pod() const { return part_at(object, "/spec/template"); }
    [[nodiscard]] bool is_stateful() const { return text_at(object, "/kind") == "StatefulSet"; }
    /// A Deployment becomes pods with fixed names, so that each agent knows which node it is.
    [[nodiscard]] std::string pod_name(std::uint32_t index) const {
      return fmt::format("{}-{}", component->name,
                         index + (is_stateful() ? number_at(object, "/spec/ordinals/start") : 1));
    }
  };

  [[nodiscard]] bool is_lent() const { return !application_.lent_namespace.empty(); }
  Status give_up_namespace(Api& api) const {
    return is_lent() ? empty_namespace(api) : remove_namespace(api);
  }

  Status watch_nodes() {
    std::vector<std::string> pods;
    std::vector<std::string> containers;
    for (const Workload& workload : workloads_) {
      for (std::uint32_t i = 0; !workload.component->is_job && i < workload.component->replicas; ++i) {
        pods.push_back(workload.pod_name(i));
        containers.push_back(text_at(default_container(workload.pod()), "/name"));
        workload_of_.push_back(&workload);
      }
    }
    if (pods.size() != options_.nodes)
      return invalid_argument("the application's files changed while Ordeal read them. Try again");
    if (Status watched = watch("", pods, containers); !watched.ok()) return watched;
    for (Endpoint& endpoint : endpoints_) endpoint.ipv4.clear();
    return {};
  }

  /// The answer of the API server.
  Result<json::value> create(const std::string& kind, json::value object) {
    json::object& metadata = object.at("metadata").as_object();
    for (const char* key : {"namespace", "ownerReferences", "resourceVersion", "uid", "finalizers"})
      metadata.erase(key);
    const auto made = api_.ask({"POST", api_.path(ascii_lower(kind) + "s"), json::serialize(object)});
    if (made.ok()) return read_json(*made);
    // The cluster makes the default account too.
    if (kind == "ServiceAccount" && made.error().code == ErrorCode::kUnavailable) return json::value();
    return invalid_argument(fmt::format("cannot create the {} {}: {}", kind,
                                        terminal_text(text_at(object, "/metadata/name")),
                                        with_advice(made.error().message)));
  }

  Status create_support() {
    json::array objects = read_json(application_.shared).as_array();
    objects.push_back(
        json::parse(R"({"kind": "ServiceAccount", "apiVersion": "v1", "metadata": {"name": "default"}})"));
    allowed_ = application_.allowed;
    for (const json::value& object : objects) {
      const Result<json::value> made = create(text_at(object, "/kind"), object);
      if (!made.ok()) return made.error();
      for (const json::value& entry : list_at(*made, "/spec/clusterIPs")) {
        const std::string address = text_at(entry, "");
        if (address == "None") continue;
        allowed_.push_back(address);
        for (const Workload& workload : workloads_) {
          if (selects_pod(*made, workload.pod()))
            service_addresses_[workload.component->name].push_back(address);
        }
      }
    }
    return {};
  }

  Status read_entrypoints() {
    std::map<std::string, Workload*> unread;
    for (Workload& workload : workloads_) {
      if (workload.component->is_job) continue;
      const std::string name = fmt::format("ordeal-reader-{}", unread.size() + 1);
      if (const auto made = create("Pod", reader_pod(name, workload.pod(), settings_)); !made.ok())
        return made.error();
      unread[name] = &workload;
    }
    MonotonicTime next_look;
    return watch_->wait_until(start_limit_, [&]() -> Status {
      if (Status clear = obstacles_.look(*watch_); !clear.ok()) return clear;
      if (is_due(next_look))
        std::erase_if(unread,
                      [this](const auto& entry) { return take_entrypoint(entry.first, *entry.second); });
      if (unread.empty()) return {};
      const auto& [name, workload] = *unread.begin();
      const Pod pod = watch_->pod(name);
      return not_yet(
          fmt::format("cannot read the entrypoint of {}, for which Ordeal traces a pod of its image: {}",
                      workload->component->name,
                      pod.hindrance(pod.runs(kEntrypointReader) ? "held" : kEntrypointReader)));
    });
  }

  bool take_entrypoint(const std::string& reader, Workload& workload) {
    if (!watch_->pod(reader).runs(kEntrypointReader)) return false;
    const auto log =
        api_.ask({"GET", api_.path(fmt::format("pods/{}/log?container={}", reader, kEntrypointReader))});
    if (log.ok()) workload.entrypoint = parse_entrypoint(workload.pod(), *log);
    if (workload.entrypoint)
      static_cast<void>(api_.remove("pods/" + reader).ok());  // Ignored: it goes with the namespace.
    return workload.entrypoint.has_value();
  }

  [[nodiscard]] Endpoint job_endpoint() const { return plan_endpoints(options_.nodes + 1, false).back(); }

  Status create_bundle() {
    Bundle bundle;
    bundle.add(kTokenKey, token_);
    const std::string ready = fmt::format("{}/ready", kSharedFolder);
    const auto add_agent = [&](const std::string& pod, const NodeSite& site, bool is_job) {
      Orders agent{command_of_agent(site, fmt::format("{}/{}", kBundleFolder, kTokenKey),
                                    options_.preloads && !is_job),
                   {},
                   {site.data}};
      std::ranges::copy(confinement_flags(allowed_), std::back_inserter(agent.command));
      agent.command.insert(agent.command.end(), {"--ready-file", ready});
      if (is_job) agent.command.insert(agent.command.end(), {"--peer", node_name(site.self.node)});
      bundle.add_orders(pod + ".agent", agent);
    };
    for (std::size_t i = 0; i < members_.size(); ++i) {
      NodeSite site = site_in_workload(workload_of_[i]->object);
      site.self = endpoints_[i];
      add_agent(members_[i].pod, site, false);
    }
    add_agent(kJobOrders, {job_endpoint(), {}, site_in_workload({}).data, ""}, true);
    bundle.add_orders(kCopyInstaller,
                      {.command = {"ordeal", "image", "--copy-to", kCopiedPrograms}, .wait_for = ready});
    const auto data = bundle.data();
    if (!data.ok()) return data.error();
    const auto made = create("Secret", json::object{{"metadata", json::object{{"name", kCopyBundle}}},
                                                    {"data", read_json(*data)}});
    return made.ok() ? Status() : made.error();
  }

  Status create_workload(const Workload& workload) {
    json::object pod = copy_template(workload.object, settings_,
                                     workload.entrypoint ? &*workload.entrypoint : nullptr, &options_);
    if (workload.is_stateful() || workload.component->is_job) {
      json::value object = workload.object;
      object.at("spec").as_object()["template"] = std::move(pod);
      object.at("spec").as_object().erase("ttlSecondsAfterFinished");
      const auto made = create(text_at(object, "/kind"), object);
      return made.ok() ? Status() : made.error();
    }
    for (std::uint32_t i = 0; i < workload.component->replicas; ++i) {
      pod["metadata"].as_object()["name"] = workload.pod_name(i);
      if (const auto made = create("Pod", pod); !made.ok()) return made.error();
    }
    return {};
  }

  /// A StatefulSet may create a pod only when the one before it is ready. So each pod is released as soon as
  /// its agent runs, and all agents learn of each new address.
  void release_pods() {
    for (std::size_t i = 0; i < members_.size(); ++i) {
      endpoints_[i].ipv4 = pod_of(members_[i]).ipv4;
      endpoints_[i].ipv6 = pod_of(members_[i]).ipv6;
    }
    for (const auto& [name, pod] : watch_->pods()) {
      if (!pod.runs(kCopyAgent)) continue;
      std::vector<Endpoint> peers = endpoints_;
      if (std::ranges::count(members_, name, &Member::pod) == 0)
        peers.emplace_back(job_endpoint()).ipv4 = pod.ipv4;
      const std::string body = peers_body(peers);
      std::string& told = told_[pod.container(kCopyAgent).id];
      const auto tell = [&, address = pod.ipv4](const char* method, const char* path,
                                                const std::string& text) {
        HttpRequest request = to_pod_agent(address, token_, method, path);
        request.body = text;
        request.timeout = seconds(3);
        return fetch_now({request}).front().status == 200;
      };
      if (told != body && tell("PUT", "/peers", body) && tell("POST", "/ready", "")) told = body;
    }
  }

  [[nodiscard]] Status check_pod(const Member& member, bool needs_ready) const {
    const Pod pod = pod_of(member);
    if (const auto told = told_.find(pod.container(kCopyAgent).id);
        told != told_.end() && told->second.empty())
      return not_yet(
          fmt::format("the agent in {} does not answer at {}. Run Ordeal where it can reach the pods",
                      pod.name, pod.ipv4));
    if (!pod.runs(member.container)) return not_yet(pod.hindrance(member.container));
    return pod.ready || !needs_ready ? Status() : not_yet(pod.name + " is not ready");
  }

  Status check_job(const Workload& job) {
    const auto answer = api_.ask({"GET", api_.path("jobs/" + job.component->name)});
    if (!answer.ok()) return answer.error();
    const json::value object = read_json(*answer);
    for (const json::value& condition : list_at(object, "/status/conditions")) {
      if (text_at(condition, "/status") != "True") continue;
      if (text_at(condition, "/type") == "Complete") return {};
      if (text_at(condition, "/type") == "Failed")
        return invalid_argument(fmt::format("the Job {} failed: {}", job.component->name,
                                            terminal_text(text_at(condition, "/message"))));
    }
    return not_yet(fmt::format("the Job {} has not finished", job.component->name));
  }

  Status check_application(bool needs_ready) {
    if (const std::vector<Death> ended = deaths(); !ended.empty())
      return invalid_argument(
          fmt::format("{} failed to start: {}", options_.name_of(ended.front().node), ended.front().reason));
    Status status = obstacles_.look(*watch_);
    for (const Member& member : members_) {
      if (status.ok()) status = check_pod(member, needs_ready);
    }
    for (const Workload& workload : workloads_) {
      if (status.ok() && workload.component->is_job) status = check_job(workload);
    }
    return status;
  }

  Status await_application() {
    MonotonicTime next_look;
    Status up = not_yet("");
    up = watch_->wait_until(start_limit_, [&] {
      if (!is_due(next_look)) return up;
      release_pods();
      return up = check_application(/*needs_ready=*/true);
    });
    // A pod may become ready only when the client has set it up, or may need the outside for that.
    if (!up.ok() && up.error().code == ErrorCode::kUnavailable && interrupts() == 0)
      up = check_application(/*needs_ready=*/false);
    if (!up.ok() && up.error().code == ErrorCode::kUnavailable)
      return invalid_argument(
          fmt::format("the application did not start within {}: {}. If it needs longer, raise start_timeout "
                      "in system.yaml. If it needs a host outside the copy, list that under `allow`",
                      to_text(start_limit_), up.error().message));
    for (std::size_t i = 0; up.ok() && i < members_.size(); ++i)
      note_readiness(members_[i], workload_of_[i]->pod());
    return up;
  }

  void note_readiness(const Member& member, const json::value& pod) {
    constexpr std::int64_t kUsualPeriodSeconds = 10;
    const json::value& probe = part_at(default_container(pod), "/readinessProbe");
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
    if (member.pod_uid.empty() || member.pod_uid == pod.uid) return {};
    // Its new pod may lack what the old one held.
    return Error{ErrorCode::kUnsupported, fmt::format("pod {} was deleted during the run", member.pod)};
  }

  const Settings settings_;
  Application application_;
  const Duration start_limit_;
  std::deque<Workload> workloads_;
  std::vector<const Workload*> workload_of_;  ///< each node
  std::vector<std::string> allowed_;
  std::map<std::string, std::vector<std::string>> service_addresses_;  ///< by component
  std::map<std::string, std::string> told_;  ///< the peers, by the id of the agent's container
  std::vector<NodeId> ready_at_start_;       ///< of those with a readiness probe
  Duration probe_time_;
  ObstacleWatch obstacles_{api_, "",
                           [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); }};
  bool made_ = false;
};

}  // namespace

Result<std::unique_ptr<Cluster>> start_application_copy(const Settings& settings, Access access,
                                                        ClusterOptions options) {
  Access copy = access;
  const Application& given = *options.system.application;
  copy.name_space = given.lent_namespace.empty() ? docker::draw_run_name() : given.lent_namespace;
  Api own(std::move(access));
  Result<Application> application =
      given.lent_namespace.empty() ? application_in(copy.name_space, given, settings, own) : given;
  if (!application.ok()) return application.error();
  application->notes.push_back("the copy is in the namespace " + copy.name_space);
  auto cluster = std::make_unique<ApplicationCopy>(settings, std::move(options), std::move(copy),
                                                   *std::move(application));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::k8s
