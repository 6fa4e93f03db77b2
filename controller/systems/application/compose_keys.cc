#include "controller/systems/application/compose_keys.h"

#include "os/json.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <string_view>

namespace ordeal::env {
namespace {

struct ComposeKeys {
  std::string_view parent;        ///< * stands for a name that the user chose
  std::string_view names;         ///< NAME=VALUE covers only that value
  std::string_view refusal = {};  ///< empty: they are honoured
};

/// Without these, a service behaves the same in a test, so they get no note. Each has its whole path.
constexpr std::string_view kImmaterialKeys =
    " annotations attach develop labels logging ports pull_policy tty mem_reservation cpu_shares "
    "build.cache_from build.cache_to build.labels build.tags depends_on.*.restart deploy.labels "
    "deploy.placement deploy.update_config deploy.rollback_config deploy.resources.reservations.cpus "
    "deploy.resources.reservations.memory deploy.restart_policy.delay deploy.restart_policy.window "
    "healthcheck.retries volumes.bind.selinux volumes.consistency ";

constexpr auto kComposeKeys = std::to_array<ComposeKeys>({
    {"", "image platform pull_policy=missing pull_policy=if_not_present pull_policy=never pull_policy=build"},
    {"", "command entrypoint environment env_file extends init profiles stdin_open working_dir"},
    {"", "restart scale stop_grace_period stop_signal"},
    {"", "cap_add cap_drop group_add read_only security_opt sysctls user configs secrets tmpfs"},
    {"", "container_name domainname expose extra_hosts hostname links"},
    {"", "cpus cpuset cpu_period cpu_quota mem_limit memswap_limit pids_limit shm_size ulimits"},
    {"build.", "additional_contexts args context dockerfile dockerfile_inline network target"},
    {"depends_on.*.", "condition required=true"},
    {"deploy.", "mode=replicated replicas"},
    {"deploy.resources.limits.", "cpus memory pids"},
    {"deploy.restart_policy.", "condition"},
    {"healthcheck.", "disable interval start_interval start_period test timeout"},
    {"networks.*.", "aliases"},
    {"volumes.", "read_only source target type"},
    {"volumes.bind.", "create_host_path"},
    {"volumes.tmpfs.", "mode size"},
    {"volumes.volume.", "nocopy"},
    {"", "privileged", "is privileged"},
    {"", "devices device_cgroup_rules gpus", "uses devices of this machine"},
    {"deploy.resources.reservations.", "devices", "uses devices of this machine"},
    {"", "use_api_socket", "uses the engine's socket"},
    {"", "volumes_from", "takes the volumes of another container"},
    {"", "provider", "is not a container"},
});

bool asks_for_nothing(const std::string& name, const boost::json::value& value) {
  if (value.is_bool()) return !value.get_bool() && name != "required";  // Only that one is true by default.
  return value.is_null() || name.starts_with("x-") || value == boost::json::array() ||
         value == boost::json::object();
}

const ComposeKeys* find_compose_key(const std::string& parent, const std::string& name,
                                    const boost::json::value& value) {
  const std::string text = value.is_string() ? os::text_at(value, "") : boost::json::serialize(value);
  for (const ComposeKeys& keys : kComposeKeys) {
    const auto has = [&](const std::string& word) {
      return fmt::format(" {} ", keys.names).find(fmt::format(" {} ", word)) != std::string::npos;
    };
    if (keys.parent == parent && (has(name) || has(fmt::format("{}={}", name, text)))) return &keys;
  }
  return nullptr;
}

bool has_keys_below(const std::string& parent) {
  return std::ranges::any_of(kComposeKeys,
                             [&](const ComposeKeys& keys) { return keys.parent.starts_with(parent); });
}

void collect_keys(const boost::json::value& part, const std::string& parent, UnhonouredKeys& found) {
  for (const boost::json::value& item : os::list_at(part, "")) collect_keys(item, parent, found);
  for (const auto& member : os::object_at(part, "")) {
    const std::string name = has_keys_below(parent + "*.") ? "*" : std::string(member.key());
    if (asks_for_nothing(name, member.value())) continue;
    const std::string path = parent + name;
    const ComposeKeys* keys = find_compose_key(parent, name, member.value());
    if (has_keys_below(path + ".")) {
      collect_keys(member.value(), path + ".", found);
    } else if (keys == nullptr) {
      if (kImmaterialKeys.find(" " + path + " ") == std::string_view::npos) found.left_out.insert(path);
    } else if (!keys->refusal.empty()) {
      found.refused[path] = keys->refusal;
    }
  }
}

}  // namespace

UnhonouredKeys find_unhonoured_keys(const boost::json::value& service) {
  UnhonouredKeys found;
  collect_keys(service, "", found);
  return found;
}

}  // namespace ordeal::env
