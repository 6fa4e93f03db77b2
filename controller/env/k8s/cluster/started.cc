#include "controller/env/k8s/cluster/started.h"

#include "controller/env/beside.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/container/image.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/attach/target.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/print_note.h"
#include "os/percent.h"
#include "os/process.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

namespace ordeal::env::k8s {
namespace {

/// `borrowed`: it was there before the run, and goes back to waiting for the next.
Status take_down(Api& api, const std::string& name, bool borrowed) {
  if (borrowed) return api.tell("PATCH", "statefulsets/" + name + "/scale", R"({"spec":{"replicas":0}})");
  for (const char* kind : {"statefulsets/", "services/", "secrets/"}) {
    if (Status removed = api.remove(kind + name); !removed.ok()) return removed;
  }
  return api.remove("persistentvolumeclaims?labelSelector=" + os::percent_encode(run_selector(name)));
}

class StartedCluster final : public SupervisedPods {
 public:
  StartedCluster(Settings settings, ClusterOptions options, Access access)
      : SupervisedPods(std::move(options), std::move(access)),
        settings_(std::move(settings)),
        borrowed_(!settings_.stateful_set.empty()),
        name_(borrowed_ ? settings_.stateful_set : run_),
        keeps_data_(settings_.storage_class != kNoStorage) {}
  // Ignored: who wants to know what was left calls stop().
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~StartedCluster() override { stop(); }

  Status set_up() {
    Status done = borrowed_ ? borrow() : create();
    if (done.ok()) done = await_pods();
    if (done.ok()) done = meet_agents(settings_.image);
    if (done.ok()) done = watch_->wait_until(kPodStartLimit, [this] { return check_nodes_run(); });
    if (done.ok()) done = tell_agents("POST", "/ready");
    return done.ok() ? wait_until_serving() : done;
  }

  std::vector<std::string> stop() override {
    if (!std::exchange(made_, false)) return {};
    poll();
    Status gone = take_down(api_, name_, borrowed_);
    if (gone.ok()) gone = watch_->wait_until_gone(seconds(60));
    poll();
    caretaker_.dismiss();
    if (gone.ok()) return {};
    return {fmt::format("{}. To remove the remaining objects, run `kubectl -n {} {} {}`",
                        gone.error().message, api_.access().name_space,
                        borrowed_ ? "scale --replicas=0 statefulset" : "delete secret", name_)};
  }

 private:
  Status create() {
    if (Status watched = watch(run_selector(name_), pod_names(name_, 0, options_.nodes), {kNodeContainer});
        !watched.ok())
      return watched;
    const auto bundle = make_bundle(name_);
    if (!bundle.ok()) return bundle.error();
    take_charge();
    const auto owner = create_owner(api_, name_, *bundle, docker::controller_name());
    if (!owner.ok()) return owner.error();
    const std::string service =
        service_manifest(*owner, is_built_in(options_.system) ? endpoints_.front().api_port : 0);
    if (Status made = api_.tell("POST", "services", service); !made.ok()) return made;
    const bool traces = !refuses_tracing_sidecars(api_, settings_);
    return api_.tell("POST", "statefulsets",
                     stateful_set_manifest(*owner, settings_, options_.system, options_.nodes, traces));
  }

  Status borrow() {
    const auto set = find_idle_stateful_set(api_, name_);
    if (!set.ok()) return set.error();
    keeps_data_ = set->has_claims;
    Status done = watch(set->selector, pod_names(name_, set->first, options_.nodes), {kNodeContainer});
    if (done.ok()) done = watch_->wait_until_gone(seconds(60));
    if (!done.ok()) return done;
    const auto bundle = make_bundle(set->service);
    if (!bundle.ok()) return bundle.error();
    const auto data = bundle->data();
    if (!data.ok()) return data.error();
    done = api_.tell("PATCH", "secrets/" + name_,
                     fmt::format(R"([{{"op":"add","path":"/data","value":{}}}])", *data));
    if (!done.ok()) return done;
    take_charge();
    return api_.tell("PATCH", "statefulsets/" + name_ + "/scale",
                     fmt::format(R"({{"spec":{{"replicas":{}}}}})", options_.nodes));
  }

  void take_charge() {
    made_ = true;
    caretaker_ = docker::Caretaker([this] {
      Api own(api_.access());
      static_cast<void>(take_down(own, name_, borrowed_).ok());  // Ignored: there is nobody left to tell.
    });
  }

  [[nodiscard]] Result<Bundle> make_bundle(const std::string& service) const {
    Bundle bundle;
    bundle.add(kTokenKey, token_);
    // A folder for each run: a volume may have served an earlier one.
    NodeSite site{{},
                  endpoints_,
                  "/data/" + run_,
                  fmt::format("{}/pid.json", kSharedFolder),
                  fmt::format("{}/system", kSharedFolder),
                  options_.system.data_folder};
    for (std::size_t i = 0; i < members_.size(); ++i) site.all[i].ipv4 = members_[i].pod + "." + service;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      site.self = endpoints_[i];
      site.self.ipv4 = "0.0.0.0";
      auto node = node_orders(site);
      if (!node.ok()) return node.error();
      Orders agent{command_of_agent(site, fmt::format("{}/{}", kBundleFolder, kTokenKey), options_.preloads),
                   {},
                   {site.data}};
      node->wait_for = fmt::format("{}/ready", kSharedFolder);
      agent.command.insert(agent.command.end(), {"--ready-file", node->wait_for});
      bundle.add_orders(members_[i].pod + ".agent", agent);
      bundle.add_orders(members_[i].pod + ".node", *node);
    }
    return bundle;
  }

  [[nodiscard]] Result<Orders> node_orders(const NodeSite& site) const {
    const System& system = options_.system;
    const std::vector<NodeProcess> processes = system.processes(site);
    ORDEAL_CHECK(processes.size() == 1);  // a supervisor
    Orders orders{processes[0].command, processes[0].environment, {}, processes[0].files};
    const std::string program = std::filesystem::path(orders.command[0]).filename();
    const bool copied = !system.image.empty() && !borrowed_;
    orders.command[0] = copied ? fmt::format("{}/{}", kCopiedPrograms, program) : program;
    if (options_.preloads) {
      const std::string library = "libordeal_shim.so";
      for (std::string& variable :
           shim_environment(copied ? fmt::format("{}/{}", kCopiedPrograms, library) : library, site))
        orders.environment.push_back(std::move(variable));
      // Where `ordeal image` puts the library, and where the package does.
      if (!copied)
        orders.environment.push_back(
            fmt::format("LD_LIBRARY_PATH={}:/usr/lib/ordeal", docker::kProgramFolder));
    }
    std::ranges::move(file_call_environment(options_), std::back_inserter(orders.environment));
    if (system.folder.empty()) return orders;
    if (Status added = add_folder(orders, system.folder, site.remote_folder); !added.ok())
      return added.error();
    return orders;
  }

  /// Until each pod has a machine.
  Status await_pods() {
    // A StatefulSet that was there before may have events from earlier runs.
    ObstacleWatch obstacles(api_, borrowed_ ? "" : name_, print_note);
    return watch_->wait_until(kPodStartLimit, [&]() -> Status {
      if (Status clear = obstacles.look(*watch_); !clear.ok()) return clear;
      for (const Member& member : members_) {
        const Pod pod = pod_of(member);
        if (pod.machine.empty()) return not_yet(pod.hindrance(kAgentContainer));
      }
      return {};
    });
  }

  Status check_nodes_run() {
    poll();
    for (const Member& member : members_) {
      const Pod pod = pod_of(member);
      if (Status pulled = pod.check_image(kNodeContainer); !pulled.ok()) return pulled;
      if (!pod.runs(kNodeContainer)) return not_yet(pod.hindrance(kNodeContainer));
    }
    return {};
  }

  Status wait_until_serving() {
    if (options_.system.health_path.empty()) return {};
    std::vector<Healthy> wanted;
    for (const Member& member : members_)
      wanted.push_back({"the node in " + member.pod,
                        node_health_request(options_.system, endpoints_[member.node.value() - 1]),
                        [this, &member] { return log_end(member, "node"); }});
    return wait_until_healthy(wanted, seconds(60), [this]() -> Status {
      const std::vector<Death> ended = deaths();
      if (ended.empty()) return {};
      const Death& death = ended.front();
      const bool settings = death.replica && death.replica->how.starts_with(
                                                 os::exit_code_text(options_.system.bad_settings_exit_code));
      return Error{settings ? ErrorCode::kInvalidArgument : ErrorCode::kUnavailable,
                   fmt::format("{} {}; {}", node_name(death.node),
                               settings ? "rejected its settings (see `node` in the plan)" : "has exited",
                               log_end(member_of(death.node), "node"))};
    });
  }

  Status provide_agent(Member& member) override {
    member.agent = kAgentContainer;
    const Pod pod = pod_of(member);
    // A voter that has forgotten its votes would make a correct protocol look wrong.
    if (!keeps_data_ && !member.pod_uid.empty() && member.pod_uid != pod.uid)
      return Error{
          ErrorCode::kUnsupported,
          fmt::format("pod {} was deleted and lost its data. Give the nodes persistent volumes", member.pod)};
    return pod.check_image(kInstallContainer);
  }

  const Settings settings_;
  const bool borrowed_;
  const std::string name_;
  bool keeps_data_;
  bool made_ = false;  ///< there may be something to take down
};

}  // namespace

bool refuses_tracing_sidecars(Api& api, const Settings& settings) {
  const Owner owner{docker::draw_run_name()};
  const auto manifest = [&](bool traces) {
    return stateful_set_manifest(owner, settings, System(), 1, traces);
  };
  return admits_only_second(api, manifest(true), manifest(false));
}

Result<std::unique_ptr<Cluster>> start_stateful_set(const Settings& settings, Access access,
                                                    ClusterOptions options) {
  if (std::ranges::any_of(options.system.role_images,
                          [&](const auto& own) { return own.second != options.system.image; }))
    return invalid_argument(
        "the roles have different images, but --env k8s starts one StatefulSet. Use --env docker, "
        "or describe the system with `manifests`");
  auto cluster = std::make_unique<StartedCluster>(settings, std::move(options), std::move(access));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::k8s
