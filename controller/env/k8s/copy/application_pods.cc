#include "controller/env/k8s/copy/application_pods.h"

#include "common/prng.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "node/supervisor/assertion.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

using Words = std::vector<std::string>;

Words words_in(const json::value& owner, std::string_view pointer) {
  Words words;
  for (const json::value& word : list_at(owner, pointer)) words.push_back(text_at(word, ""));
  return words;
}

void mount(json::object& container, const char* volume, const char* path) {
  list_in(container, "volumeMounts").push_back(json::object{{"name", volume}, {"mountPath", path}});
}

void add_empty_volume(json::object& spec, const char* name, const char* medium) {
  list_in(spec, "volumes")
      .push_back(json::object{{"name", name}, {"emptyDir", json::object{{"medium", medium}}}});
}

/// The mount of the default container that is likeliest to hold its data. Null: it has none.
const json::value* find_data_mount(const json::value& workload) {
  const json::value& pod = part_at(workload, "/spec/template");
  const auto is_of = [&](const json::value& mount, const char* list, const char* name, const char* kind) {
    return std::ranges::any_of(list_at(workload, list), [&](const json::value& volume) {
      return part_at(volume, name) == part_at(mount, "/name") && part_at(volume, kind).is_object();
    });
  };
  for (const char* kind : {"/persistentVolumeClaim", "/ephemeral", "/emptyDir"}) {
    for (const json::value& mount : list_at(default_container(pod), "/volumeMounts")) {
      if (flag_at(mount, "/readOnly") || !text_at(mount, "/subPathExpr").empty() ||
          !is_data_path(text_at(mount, "/mountPath")))
        continue;
      if (is_of(mount, "/spec/volumeClaimTemplates", "/metadata/name", "/spec") ||
          is_of(mount, "/spec/template/spec/volumes", "/name", kind))
        return &mount;
    }
  }
  return nullptr;
}

json::object ordered_container(const char* name, const Settings& settings, const std::string& orders,
                               const Words& capabilities) {
  json::object container = bare_container(
      name, settings.image, {"ordeal-supervisor", "--orders", fmt::format("{}/{}", kBundleFolder, orders)},
      capabilities);
  mount(container, kCopyBundle, kBundleFolder);
  mount(container, "ordeal-shared", kSharedFolder);
  mount(container, "ordeal-programs", kCopiedPrograms);
  return container;
}

void supervise_container(json::object& container, const NodeSite& site, const Entrypoint& entrypoint,
                         const ClusterOptions* options) {
  Words command =
      supervisor_prefix({kCopiedPrograms, site, RestartPolicy::kAlways, entrypoint.stop_signal, options});
  command.insert(command.end(), entrypoint.command.begin(), entrypoint.command.end());
  container["command"] = json::value_from(command);
  container.erase("args");
  if (Words hook = words_in(container, "/lifecycle/preStop/exec/command"); !hook.empty()) {
    hook.insert(hook.begin(), {command.front(), "--pre-stop", site.pid_file});
    container["lifecycle"].at("preStop").at("exec").at("command") = json::value_from(hook);
  }
}

/// The relay is a supervisor of nothing. It follows the files in a folder beside its pid file.
void add_assertion_relay(json::object& spec, const std::string& main, const Settings& settings) {
  const std::string pid_file = fmt::format("{}/relay.json", kSharedFolder);
  json::object relay =
      ordered_container(kAssertionRelay, settings, kAssertionRelay, {"DAC_OVERRIDE", "FOWNER"});
  json::array& command = relay["command"].as_array();
  command.insert(command.begin(), {"ordeal-supervisor", "--container", pid_file.c_str(), "--"});
  relay["restartPolicy"] = "Always";
  json::object holder = {{"metadata", json::object()}, {"spec", json::object()}};
  list_in(holder["spec"].as_object(), "containers").push_back(std::move(relay));
  apply_pod_settings(settings.pods, holder);
  json::array& first = list_in(spec, "initContainers");
  first.insert(first.begin() + 1, part_at(holder, "/spec/containers/0"));
  for (json::value& container : list_in(spec, "containers")) {
    if (text_at(container, "/name") != main) continue;
    list_in(container.as_object(), "env")
        .push_back(json::object{{"name", supervisor::kAssertionVariable},
                                {"value", pid_file + ".assertions/program.jsonl"}});
  }
}

}  // namespace

json::object reader_pod(const std::string& name, const json::value& pod, const Settings& settings) {
  const json::value& original = default_container(pod);
  // The failing probe makes the kubelet send the image's signal to stop.
  json::object held =
      json::parse(R"({"name": "held", "livenessProbe": {"tcpSocket": {"port": 1}, "periodSeconds": 1,
                                                                        "failureThreshold": 1}})")
          .as_object();
  for (const char* key : {"image", "imagePullPolicy"}) {
    if (original.as_object().contains(key)) held[key] = original.at(key);
  }
  json::object spec = {{"shareProcessNamespace", true},
                       {"automountServiceAccountToken", false},
                       {"terminationGracePeriodSeconds", 2}};
  if (!words_in(original, "/command").empty()) {
    // That command may be in a volume. Any other shows the signal as well.
    held["command"] = json::array{fmt::format("{}/ordeal-supervisor", kCopiedPrograms)};
    json::object installer =
        bare_container(kCopyInstaller, settings.image, {"ordeal", "image", "--copy-to", kCopiedPrograms}, {});
    for (json::object* container : {&installer, &held}) mount(*container, "ordeal-programs", kCopiedPrograms);
    add_empty_volume(spec, "ordeal-programs", "");
    list_in(spec, "initContainers").push_back(std::move(installer));
  } else if (const Words arguments = words_in(original, "/args"); !arguments.empty()) {
    held["args"] = json::array{arguments.front()};  // It replaces the image's, and may be the program itself.
  }
  json::object reader = bare_container(kEntrypointReader, settings.image,
                                       {"ordeal-supervisor", "--read-entrypoints"}, {"SYS_PTRACE", "KILL"});
  reader["restartPolicy"] = "Always";
  list_in(spec, "initContainers").push_back(std::move(reader));
  list_in(spec, "containers").push_back(std::move(held));
  for (const std::string key : {"imagePullSecrets", "nodeSelector", "tolerations"}) {
    if (const json::value& value = part_at(pod, "/spec/" + key); !value.is_null()) spec[key] = value;
  }
  json::object made = {{"metadata", json::object{{"name", name}}}, {"spec", std::move(spec)}};
  apply_pod_settings(settings.pods, made);
  return made;
}

std::optional<Entrypoint> parse_entrypoint(const json::value& pod, const std::string& log) {
  const json::value read = read_json(log.substr(0, log.find('\n')));
  if (number_at(read, "/stop") == 0) return std::nullopt;
  const json::value& container = default_container(pod);
  Entrypoint entrypoint{words_in(container, "/command"), static_cast<int>(number_at(read, "/stop"))};
  Words arguments = words_in(container, "/args");
  if (entrypoint.command.empty()) {
    entrypoint.command = words_in(read, "/command");
    // The reader got the first argument. If that named a script, the kernel has put the script's path there.
    if (!arguments.empty() && !entrypoint.command.empty()) {
      if (entrypoint.command.back().ends_with('/' + arguments.front()))
        arguments.front() = entrypoint.command.back();
      entrypoint.command.pop_back();
    }
    // Kubernetes expands $(NAME) and $$ in a pod's command, but not in an image's.
    for (std::string& word : entrypoint.command) {
      for (std::size_t at = word.find('$'); at != std::string::npos; at = word.find('$', at + 2))
        word.insert(at, "$");
    }
  }
  entrypoint.command.insert(entrypoint.command.end(), arguments.begin(), arguments.end());
  return entrypoint;
}

NodeSite site_in_workload(const json::value& workload) {
  const json::value* data = find_data_mount(workload);
  const std::string folder = fmt::format("{}/node", kSharedFolder);
  return {
      {}, {}, folder, folder + "/pid.json", "", data == nullptr ? "no-data" : text_at(*data, "/mountPath")};
}

std::string orders_of_workload(const json::value& workload) {
  if (text_at(workload, "/kind") == "Job") return "job.agent";
  return fmt::format("{:016x}.agent", stable_hash(site_in_workload(workload).data_folder));
}

json::object copy_template(const json::value& workload, const Settings& settings,
                           const Entrypoint* entrypoint, const ClusterOptions* options) {
  json::object pod = os::object_at(workload, "/spec/template");
  const std::string main = text_at(default_container(pod), "/name");
  const bool is_job = text_at(workload, "/kind") == "Job";
  json::object& spec = pod["spec"].as_object();
  for (const char* list : {"initContainers", "containers"}) {
    for (json::value& each : list_in(spec, list)) {
      if (!each.is_object()) continue;
      for (json::value& port : list_in(each.as_object(), "ports")) {
        if (port.is_object()) port.as_object().erase("hostPort");
      }
      if (is_job || text_at(each, "/name") != main) continue;
      if (entrypoint != nullptr)
        supervise_container(each.as_object(), site_in_workload(workload), *entrypoint, options);
      mount(each.as_object(), "ordeal-shared", kSharedFolder);
      mount(each.as_object(), "ordeal-programs", kCopiedPrograms);
    }
  }
  json::object agent = ordered_container(kCopyAgent, settings, orders_of_workload(workload),
                                         agent_capabilities(entrypoint != nullptr));
  // Without a request it has the least weight, and stops answering on a busy machine.
  agent["resources"] = json::parse(R"({"requests": {"cpu": "20m"}})");
  agent["restartPolicy"] = "Always";
  if (const json::value* data = find_data_mount(workload); data != nullptr && entrypoint != nullptr)
    list_in(agent, "volumeMounts").push_back(*data);
  json::array& first = list_in(spec, "initContainers");
  first.insert(first.begin(), ordered_container(kCopyInstaller, settings, kCopyInstaller, {}));
  first.insert(first.begin(), std::move(agent));
  add_empty_volume(spec, "ordeal-shared", "Memory");
  add_empty_volume(spec, "ordeal-programs", "");
  list_in(spec, "volumes")
      .push_back(json::object{{"name", kCopyBundle}, {"secret", json::object{{"secretName", kCopyBundle}}}});
  if (entrypoint != nullptr) spec["shareProcessNamespace"] = true;
  if (entrypoint == nullptr && !is_job) add_assertion_relay(spec, main, settings);
  if (!pod["metadata"].is_object()) pod["metadata"].emplace_object();
  apply_pod_settings(settings.pods, pod);
  return pod;
}

json::object unsupervised_spec(const json::value& pod, const json::value& original,
                               const Settings& settings) {
  const std::string main = text_at(default_container(pod), "/name");
  json::object spec = os::object_at(pod, "/spec");
  for (json::value& each : list_in(spec, "containers")) {
    if (text_at(each, "/name") != main) continue;
    json::array& command = list_in(each.as_object(), "command");
    command.erase(command.begin(), std::find(command.begin(), command.end(), json::value("--")) + 1);
    if (words_in(each, "/lifecycle/preStop/exec/command").empty()) continue;
    json::array& hook = each.at("lifecycle").at("preStop").at("exec").at("command").as_array();
    hook.erase(hook.begin(), hook.begin() + 3);
  }
  spec["shareProcessNamespace"] = flag_at(original, "/spec/template/spec/shareProcessNamespace");
  add_assertion_relay(spec, main, settings);
  return spec;
}

}  // namespace ordeal::env::k8s
