#include "controller/systems/application/compose_file.h"

#include "common/duration.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/systems/application/compose_keys.h"
#include "controller/systems/application/json_changes.h"
#include "controller/systems/application/outlines.h"
#include "controller/systems/application/read_application.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

namespace ordeal::env {
namespace {

namespace json = boost::json;

/// `docker compose config` prints a compose file, in which a dollar sign is doubled.
void unescape_dollars(json::value& value) {
  if (json::string* text = value.if_string()) {
    for (std::size_t at = text->find("$$"); at != json::string::npos; at = text->find("$$", at + 1))
      text->erase(at, 1);
  } else if (json::array* list = value.if_array()) {
    std::ranges::for_each(*list, unescape_dollars);
  } else if (json::object* members = value.if_object()) {
    for (auto& member : *members) unescape_dollars(member.value());
  }
}

RestartPolicy restart_policy_of(const json::value& service) {
  const std::string condition = os::text_at(service, "/deploy/restart_policy/condition");
  const std::string policy = condition.empty() ? os::text_at(service, "/restart") : condition;
  if (policy.starts_with("on-failure")) return RestartPolicy::kOnFailure;
  return policy == "always" || policy == "unless-stopped" || policy == "any" ? RestartPolicy::kAlways
                                                                             : RestartPolicy::kNever;
}

/// A weaker policy than that of another service is no oversight if the file states it.
bool is_meant_to_end(const json::value& service, const json::object& all) {
  const bool is_stated =
      !(os::text_at(service, "/restart") + os::text_at(service, "/deploy/restart_policy/condition")).empty();
  return is_stated && std::ranges::any_of(all, [&](const auto& other) {
           return restart_policy_of(other.value()) > restart_policy_of(service);
         });
}

/// `part` is the target of a mount, or a key such as "pid". False: the service lacks it.
bool remove_from_service(json::value& service, const std::string& part) {
  if (part.starts_with('/'))
    return erase_items(service, "/volumes",
                       [&](const json::value& mount) { return os::text_at(mount, "/target") == part; });
  if (part == "cap_add")
    return erase_items(service, "/cap_add",
                       [](const json::value& added) { return escapes_isolation(os::text_at(added, "")); });
  const std::string pointer = "/" + replace_all(part, ".", "/");
  json::object* parent = object_to_change(service, pointer.substr(0, pointer.rfind('/')));
  return parent != nullptr && parent->erase(pointer.substr(pointer.rfind('/') + 1)) > 0;
}

/// Projects share the machine's only because Docker's 64 MiB are too few. False: this service does not.
bool use_own_shared_memory(json::value& service) {
  const bool mounted = erase_items(service, "/volumes", [](const json::value& mount) {
    return os::text_at(mount, "/source") == "/dev/shm" && os::text_at(mount, "/target") == "/dev/shm";
  });
  if (!(os::text_at(service, "/ipc") == "host" && remove_from_service(service, "ipc")) && !mounted)
    return false;
  service.as_object().emplace("shm_size", std::int64_t{1} << 30U);
  return true;
}

/// A proxy may reach the engine through another service, which has its socket.
bool asks_the_engine(const json::value& service) {
  return json::serialize(os::part_at(service, "/command")).find("providers.docker.endpoint") !=
         std::string::npos;
}

/// Without links, and with a slash at the end.
std::string real_folder(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, error);
  return (error ? path : real) / "";
}

class ComposeReader {
 public:
  ComposeReader(json::value model, const ApplicationSource& source)
      : model_(std::move(model)), source_(source) {
    for (const std::string& path : source.paths) {
      const Result<std::string> text = os::read_file(path);
      // Ignored if it fails: Compose has read the file, and only line numbers are lost.
      Result<YamlNode> root = load_yaml(text.ok() ? *text : "", path, {.is_foreign = true});
      if (root.ok()) files_.push_back(*std::move(root));
    }
  }

  Result<Application> read() && {
    if (Status known = check_names(); !known.ok()) return known.error();
    for (const auto& service : services()) {
      if (std::ranges::count(source_.left_out, std::string(service.key())) == 0)
        add_service(service.key(), service.value());
    }
    choose_entries();
    if (Status emptied = empty_folders(); !emptied.ok()) return emptied.error();
    note_starting_files();
    application_.refusal = refusal_text(refusals_);
    for (const auto& secret : os::object_at(model_, "/secrets"))
      keep_secret(os::text_at(secret.value(), "/file"));
    keep_build_contexts();
    model_.as_object().erase("services");
    application_.shared = json::serialize(model_);
    return std::move(application_);
  }

 private:
  /// What a service would have to do without.
  struct Obstacles {
    std::set<std::string> parts;  ///< for `leave_out`
    bool serves_machine = false;
  };

  [[nodiscard]] const json::object& services() const { return os::object_at(model_, "/services"); }

  /// Also removes the parts that `leave_out` names.
  Status check_names() {
    for (const auto& [key, names] : {std::pair("jobs", &source_.jobs), {"leave_out", &source_.left_out}}) {
      for (const std::string& name : *names) {
        if (services().contains(name) || (names == &source_.left_out && name.starts_with('/'))) continue;
        const auto part = names == &source_.left_out ? part_named(name) : std::nullopt;
        json::value* service = part ? part_to_change(model_, "/services/" + part->first) : nullptr;
        if (service != nullptr && remove_from_service(*service, part->second)) continue;
        return invalid_argument(fmt::format("`{}` in system.yaml has '{}', which is not a {}service of {}",
                                            key, terminal_text(name), part ? "key or a mount of a " : "",
                                            terminal_text(source_.paths.front(), PATH_MAX)));
      }
    }
    return {};
  }

  void choose_entries() {
    std::vector<Outline> outlines;
    for (const Component& component : application_.components) {
      if (!component.is_job) outlines.push_back(outline_of_service(component.name, model_, source_.left_out));
    }
    const std::vector<Assessment> all = assess_components(std::move(outlines));
    application_.entries = entries_among(all);
    for (const auto& [name, obstacles] : obstacles_) {
      if (can_do_without(all, name, obstacles.serves_machine)) {
        application_.dispensable.insert(name);
        continue;
      }
      for (const std::string& part : obstacles.parts)
        application_.dispensable.insert(fmt::format("{}:{}", name, part));
    }
  }

  /// A build may start from the image of another service, which need not run.
  void keep_build_contexts() {
    json::object kept;
    for (const auto& service : services()) {
      for (const auto& context : os::object_at(service.value(), "/build/additional_contexts")) {
        const auto named = part_named(os::text_at(context.value(), ""));
        if (named && named->first == "service" && services().contains(named->second))
          kept[named->second] = services().at(named->second);
      }
    }
    if (!kept.empty()) model_.as_object()["x-contexts"] = std::move(kept);
  }

  /// `path` is such as "services.web.ports[0]". A later file overrides an earlier one.
  [[nodiscard]] std::string place_of(const std::string& path) const {
    const auto at = [&](const YamlNode& file, int line) {
      return fmt::format("{}:{}", terminal_text(file.file.name(), PATH_MAX), line);
    };
    for (std::string part = path; part.find('.') != std::string::npos; part.erase(part.find_last_of(".["))) {
      for (auto file = files_.rbegin(); file != files_.rend(); ++file) {
        if (const YamlPlace place = find_in_yaml(*file, part); place.found) return at(*file, place.line);
      }
    }
    return terminal_text(source_.paths.front(), PATH_MAX);
  }

  /// Compose merges and reorders a service's volumes, so they are found by their target.
  [[nodiscard]] std::string path_of_volume(const std::string& service, const std::string& target) const {
    for (const YamlNode& file : files_) {
      const std::vector<YamlNode>& items = file.at("services").at(service).at("volumes").items;
      for (std::size_t i = 0; i < items.size(); ++i) {
        const std::string text = fmt::format("{}:", items[i].text);
        if (items[i].at("target").text == target || text.find(":" + target + ":") != std::string::npos)
          return fmt::format("volumes[{}]", i);
      }
    }
    return "volumes";
  }

  void refuse(const std::string& service, const std::string& key, const std::string& what) {
    refusals_.push_back(fmt::format("{}: {} {}", place_of(fmt::format("services.{}.{}", service, key)),
                                    terminal_text(service), terminal_text(what, PATH_MAX)));
  }

  void keep_secret(const std::filesystem::path& file) {
    if (!file.empty())
      application_.secret_files.push_back(
          (std::filesystem::path(source_.paths.front()).parent_path() / file).lexically_normal());
  }

  /// `part`: what `leave_out` can name to remove the cause. Empty: the service would not work without it.
  void refuse_power(const std::string& service, const std::string& key, const std::string& what,
                    const std::string& part) {
    refuse(service, key, what);
    Obstacles& obstacles = obstacles_[service];
    if (!part.empty()) obstacles.parts.insert(part);
  }

  void add_service(const std::string& name, json::value service) {
    Component component;
    component.name = name;
    for (const char* key : {"/scale", "/deploy/replicas"}) {
      if (os::part_at(service, key).is_number())
        component.replicas = static_cast<std::uint32_t>(os::count_at(service, key));
    }
    if (component.replicas == 0) return;
    component.is_job = std::ranges::count(source_.jobs, name) > 0;
    for (const auto& other : services()) {
      const json::value& need = os::part_at(other.value(), "/depends_on/" + name);
      component.is_job =
          component.is_job || os::text_at(need, "/condition") == "service_completed_successfully";
    }
    component.restart = restart_policy_of(service);
    const Result<Duration> grace = parse_duration(os::text_at(service, "/stop_grace_period"));
    component.grace = grace.ok() ? *grace : seconds(10);
    if (os::part_at(service, "/build").is_null()) component.image = os::text_at(service, "/image");
    component.may_finish = is_meant_to_end(service, services());
    if (use_own_shared_memory(service))
      application_.notes.push_back(name + " gets a /dev/shm of its own, in place of this machine's");
    component.spec = json::serialize(service);
    const UnhonouredKeys keys = find_unhonoured_keys(service);
    for (const auto& [key, what] : keys.refused)
      refuse_power(name, key, what, key == "volumes_from" || key == "provider" ? "" : key);
    if (asks_the_engine(service) || keys.refused.contains("use_api_socket"))
      obstacles_[name].serves_machine = true;
    check_privileges(name, service);
    check_bind_mounts(name, service);
    check_files(name, service);
    note_differences(name, service, keys.left_out);
    application_.components.push_back(std::move(component));
  }

  void check_privileges(const std::string& name, const json::value& service) {
    for (const char* key : {"network_mode", "pid", "ipc", "uts", "userns_mode", "cgroup"}) {
      const std::string mode = os::text_at(service, fmt::format("/{}", key));
      // On the machine's network, services find each other at localhost.
      const bool is_needed = std::string_view(key) == "network_mode" && services().size() > 1;
      if (mode == "host")
        refuse_power(name, key, fmt::format("shares a namespace with this machine ({}: host)", key),
                     is_needed ? "" : key);
      if (mode.starts_with("service:") || mode.starts_with("container:"))
        refuse_power(
            name, key,
            fmt::format("shares a namespace with another container ({}), but each node needs its own", key),
            "");
    }
    for (const json::value& capability : os::list_at(service, "/cap_add")) {
      if (escapes_isolation(os::text_at(capability, "")))
        refuse_power(name, "cap_add", fmt::format("has the capability {}", os::text_at(capability, "")),
                     "cap_add");
    }
  }

  void check_bind_mounts(const std::string& name, const json::value& service) {
    for (const json::value& mount : os::list_at(service, "/volumes")) {
      const std::string source = os::text_at(mount, "/source");
      if (os::text_at(mount, "/type") != "bind") continue;
      bound_.insert(real_folder(source));
      if (!os::flag_at(mount, "/read_only")) writable_.insert(real_folder(source));
      const std::string what = why_not_copied(source);
      if (what.empty()) continue;
      const std::string target = os::text_at(mount, "/target");
      refuse_power(name, path_of_volume(name, target), fmt::format("mounts {}, {}", source, what), target);
      // An application may use a device, such as a graphics card, for its own work.
      if (!source.starts_with("/dev/")) obstacles_[name].serves_machine = true;
    }
  }

  /// Those that `leave_out` names by their paths.
  Status empty_folders() {
    json::array emptied;
    for (const std::string& path : source_.left_out) {
      if (!path.starts_with('/')) continue;
      const std::string folder = real_folder(path);
      const auto holds_it = [&](const std::string& top) { return folder.starts_with(top); };
      if (std::error_code missing;
          std::ranges::none_of(bound_, holds_it) || std::filesystem::is_regular_file(path, missing))
        return invalid_argument(
            fmt::format("`leave_out` in system.yaml has {}, which is not a folder in a bind mount. Paths "
                        "start in the system's folder",
                        terminal_text(path, PATH_MAX)));
      writable_.erase(folder);
      emptied.emplace_back(path);
    }
    model_.as_object()["x-emptied"] = std::move(emptied);
    return {};
  }

  /// They may be the live data of the user's own deployment.
  void note_starting_files() {
    for (const std::filesystem::path source : writable_) {
      std::error_code missing;
      if (std::filesystem::is_empty(source.parent_path(), missing) || missing) continue;
      application_.notes.push_back(
          fmt::format("a writable bind mount starts from a copy of {}{}",
                      terminal_text(source.parent_path().string(), PATH_MAX),
                      std::filesystem::is_directory(source, missing)
                          ? ". To start it empty, list that path under `leave_out` in system.yaml"
                          : ""));
    }
  }

  void check_files(const std::string& name, const json::value& service) {
    for (const json::value& mount : os::list_at(service, "/volumes")) {
      const std::string type = os::text_at(mount, "/type");
      const std::string source = os::text_at(mount, "/source");
      const std::string key = path_of_volume(name, os::text_at(mount, "/target"));
      const json::value& volume = os::part_at(model_, "/volumes/" + source);
      if (type == "bind") continue;
      if (type != "volume" && type != "tmpfs") {
        refuse(name, key, fmt::format("has a mount of the type {}", type));
      } else if (!os::text_at(mount, "/volume/subpath").empty()) {
        refuse(name, key, "mounts a subpath of a volume, which a copy does not support");
      } else if ((os::flag_at(volume, "/external") || !os::object_at(volume, "/driver_opts").empty()) &&
                 replaced_.insert(source).second) {
        application_.notes.push_back("a fresh, empty volume replaces your volume " + terminal_text(source));
      }
    }
    for (const std::string kind : {"secrets", "configs"}) {
      for (const json::value& use : os::list_at(service, "/" + kind)) {
        const std::string source = os::text_at(use, "/source");
        if (os::flag_at(model_, fmt::format("/{}/{}/external", kind, source)))
          refuse(name, kind, fmt::format("uses {}, which is external", source));
      }
    }
    // The model has the values of these files, but not their names.
    for (const YamlNode& file : files_) {
      const YamlNode& listed = file.at("services").at(name).at("env_file");
      keep_secret(listed.text);
      for (const YamlNode& item : listed.items) keep_secret(item.is_map() ? item.at("path").text : item.text);
    }
  }

  void note_differences(const std::string& name, const json::value& service, std::set<std::string> left_out) {
    const auto note = [&](std::string_view what) {
      application_.notes.push_back(fmt::format("{} {}", name, what));
    };
    for (const auto& network : os::object_at(service, "/networks")) {
      if (os::flag_at(model_, fmt::format("/networks/{}/external", std::string(network.key()))))
        note(fmt::format("does not join the external network {}", terminal_text(network.key())));
    }
    for (const json::value& option : os::list_at(service, "/security_opt")) {
      if (os::text_at(option, "").starts_with("systempaths")) left_out.insert(os::text_at(option, ""));
    }
    const bool has_hook = left_out.contains("pre_start") || left_out.contains("post_start");
    if (!left_out.empty())
      note(terminal_text(fmt::format("runs without `{}`", fmt::join(left_out, "`, `")), PATH_MAX) +
           (has_hook ? ". Put such a step under `prepare`, or into a service under `jobs`" : ""));
  }

  json::value model_;
  const ApplicationSource& source_;
  std::vector<YamlNode> files_;
  std::vector<std::string> refusals_;
  std::map<std::string, Obstacles> obstacles_;  ///< by service
  std::set<std::string> replaced_;              ///< volumes
  std::set<std::string> bound_;                 ///< the sources of bind mounts, as of real_folder
  std::set<std::string> writable_;  ///< those that a service may change, and that do not start empty
  Application application_;
};

/// Gives each secret or config that comes from a variable its `content`, which the model lacks. The variable
/// may stand in .env, so Compose is asked. An older Compose cannot say, and then only our own variables
/// count.
void fill_in_variables(Application& application, BatchProgram tool) {
  json::value model = os::read_json(application.shared);
  tool.command.insert(tool.command.end(), {"config", "--environment"});
  std::optional<std::string> variables;
  for (auto& kind : model.as_object()) {
    if ((kind.key() != "secrets" && kind.key() != "configs") || !kind.value().is_object()) continue;
    for (auto& item : kind.value().as_object()) {
      const std::string name = os::text_at(item.value(), "/environment");
      if (name.empty()) continue;
      if (!variables) {
        const Result<std::string> said = run_tool(tool);
        variables = "\n" + (said.ok() ? *said : "");
      }
      std::string content = os::variable(name.c_str());
      if (const std::size_t at = variables->find("\n" + name + "=");
          content.empty() && at != std::string::npos) {
        const std::size_t begin = at + name.size() + 2;
        content = variables->substr(begin, variables->find('\n', begin) - begin);
      }
      if (content.empty())
        application.notes.push_back(
            fmt::format("{} is empty, because Ordeal found no value of {}. Export that variable",
                        terminal_text(item.key()), terminal_text(name)));
      item.value().as_object()["content"] = content;
    }
  }
  application.shared = json::serialize(model);
}

/// Those whose names have variables, or come from another file. An older Compose cannot list them.
void add_env_files(Application& application, BatchProgram tool) {
  tool.command.insert(tool.command.end(), {"config", "--format", "json", "--no-env-resolution"});
  const Result<std::string> said = run_tool(tool);
  if (!said.ok()) {
    application.notes.emplace_back(
        "this Compose cannot list its env files. If the system's folder has one with a variable in its name, "
        "or from `extends`, list it in .ordealignore");
    return;
  }
  const json::value model = os::read_json(*said);
  for (const auto& service : os::object_at(model, "/services")) {
    for (const json::value& file : os::list_at(service.value(), "/env_file"))
      application.secret_files.push_back(os::text_at(file, file.is_string() ? "" : "/path"));
  }
}

/// The plugin, or else the program of the same code.
Result<std::vector<std::string>> find_compose() {
  using Words = std::vector<std::string>;
  for (const Words& tool : {Words{"docker", "compose"}, Words{"docker-compose"}}) {
    Words version = tool;
    version.insert(version.end(), {"version", "--short"});
    const Result<std::string> said = run_tool({version, ""});
    // Version 1 cannot print JSON.
    if (said.ok() && !said->starts_with("1.")) return tool;
  }
  return Error{
      ErrorCode::kUnsupported,
      "Docker Compose 2 or later is missing. Ordeal reads compose files with `docker compose config`. "
      "Install Docker's package docker-compose-plugin, or conda-forge's docker-compose"};
}

}  // namespace

Result<Application> parse_compose_model(const std::string& text, const ApplicationSource& source) {
  json::value model = os::read_json(text);
  if (!model.is_object()) return invalid_argument("`docker compose config --format json` did not print JSON");
  unescape_dollars(model);
  return ComposeReader(std::move(model), source).read();
}

Result<Application> read_compose_file(const ApplicationSource& source) {
  static const Result<std::vector<std::string>> compose = find_compose();
  if (!compose.ok()) return compose.error();
  BatchProgram tool{*compose, std::filesystem::path(source.paths.front()).parent_path()};
  for (const std::string& path : source.paths) tool.command.push_back("--file=" + path);
  for (const std::string& profile : source.profiles) tool.command.push_back("--profile=" + profile);
  for (const auto& [name, value] : source.settings)
    tool.environment.push_back(fmt::format("{}={}", name, value));
  BatchProgram printing = tool;
  printing.command.insert(printing.command.end(), {"config", "--format", "json"});
  const Result<std::string> text = run_tool(printing);
  if (!text.ok()) return text.error();
  Result<Application> application = parse_compose_model(*text, source);
  if (!application.ok()) return application;
  add_env_files(*application, tool);
  fill_in_variables(*application, tool);
  return application;
}

}  // namespace ordeal::env
