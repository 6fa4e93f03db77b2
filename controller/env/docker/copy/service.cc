#include "controller/env/docker/copy/service.h"

#include "common/duration.h"
#include "common/user_text.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

namespace json = boost::json;

std::vector<std::string> words_at(const json::value& root, std::string_view pointer) {
  std::vector<std::string> words;
  for (const json::value& word : os::list_at(root, pointer))
    words.push_back(word.is_string() ? os::text_at(word, "") : json::serialize(word));
  return words;
}

/// Compose prints sizes as text, and numbers of processors either way. 0: it is not set.
double quantity_at(const json::value& root, std::string_view pointer) {
  const json::value& part = os::part_at(root, pointer);
  return part.is_number() ? part.to_number<double>() : std::strtod(os::text_at(part, "").c_str(), nullptr);
}

std::string clean_path(const std::string& path) {
  return (std::filesystem::path("/") / path / "").lexically_normal().parent_path();
}

json::array ulimits_of(const json::value& spec) {
  json::array limits;
  for (const auto& limit : os::object_at(spec, "/ulimits")) {
    const bool is_one = limit.value().is_number();
    limits.push_back(json::object{{"Name", limit.key()},
                                  {"Soft", os::number_at(limit.value(), is_one ? "" : "/soft")},
                                  {"Hard", os::number_at(limit.value(), is_one ? "" : "/hard")}});
  }
  return limits;
}

json::object tmpfs_of(const json::value& spec) {
  json::object folders;
  for (const std::string& entry : words_at(spec, "/tmpfs")) {
    const std::size_t colon = std::min(entry.find(':'), entry.size());
    folders[entry.substr(0, colon)] = entry.substr(std::min(colon + 1, entry.size()));
  }
  for (const json::value& mount : os::list_at(spec, "/volumes")) {
    if (os::text_at(mount, "/type") != "tmpfs") continue;
    std::vector<std::string> options;
    if (const double bytes = quantity_at(mount, "/tmpfs/size"); bytes > 0)
      options.push_back(fmt::format("size={:.0f}", bytes));
    if (const std::int64_t mode = os::number_at(mount, "/tmpfs/mode"); mode > 0)
      options.push_back(fmt::format("mode={:o}", mode));
    if (os::flag_at(mount, "/read_only")) options.emplace_back("ro");
    folders[os::text_at(mount, "/target")] = fmt::format("{}", fmt::join(options, ","));
  }
  return folders;
}

json::object sysctls_of(const json::value& spec, bool of_network) {
  json::object settings;
  for (const auto& setting : os::object_at(spec, "/sysctls")) {
    if (setting.key().starts_with("net.") == of_network) settings[setting.key()] = setting.value();
  }
  return settings;
}

void add_limits(const json::value& spec, json::object& host) {
  const auto limit = [&](const char* name, double scale, std::initializer_list<const char*> pointers) {
    for (const char* pointer : pointers) {
      if (const double value = quantity_at(spec, pointer); value > 0)
        host[name] = static_cast<std::int64_t>(value * scale);
    }
  };
  limit("Memory", 1, {"/mem_limit", "/deploy/resources/limits/memory"});
  limit("NanoCpus", 1e9, {"/cpus", "/deploy/resources/limits/cpus"});
  limit("PidsLimit", 1, {"/pids_limit", "/deploy/resources/limits/pids"});
  limit("ShmSize", 1, {"/shm_size"});
  limit("CpuPeriod", 1, {"/cpu_period"});
  limit("CpuQuota", 1, {"/cpu_quota"});
  host["CpusetCpus"] = os::text_at(spec, "/cpuset");
  host["MemorySwap"] = static_cast<std::int64_t>(quantity_at(spec, "/memswap_limit"));  // -1: no limit
  host["Ulimits"] = ulimits_of(spec);
}

}  // namespace

std::vector<std::string> Service::command() const {
  // As in Docker, an entrypoint of the service's own also discards the image's arguments.
  const bool has_entrypoint = os::part_at(spec_, "/entrypoint").is_array();
  std::vector<std::string> command =
      has_entrypoint ? words_at(spec_, "/entrypoint") : words_at(image_, "/Config/Entrypoint");
  std::vector<std::string> arguments = words_at(spec_, "/command");
  if (arguments.empty() && (!has_entrypoint || command.empty())) arguments = words_at(image_, "/Config/Cmd");
  std::erase(command, "");
  command.insert(command.end(), arguments.begin(), arguments.end());
  return command;
}

int Service::stop_signal() const {
  static constexpr auto kSignals = std::to_array<std::pair<std::string_view, int>>({{"hup", SIGHUP},
                                                                                    {"int", SIGINT},
                                                                                    {"quit", SIGQUIT},
                                                                                    {"kill", SIGKILL},
                                                                                    {"usr1", SIGUSR1},
                                                                                    {"usr2", SIGUSR2},
                                                                                    {"pwr", SIGPWR},
                                                                                    {"winch", SIGWINCH}});
  std::string name = os::text_at(spec_, "/stop_signal");
  name = ascii_lower(name.empty() ? os::text_at(image_, "/Config/StopSignal") : name);
  name.erase(0, name.starts_with("sig") ? 3 : 0);
  for (const auto& [known, number] : kSignals) {
    if (known == name) return number;
  }
  const bool is_realtime = name.starts_with("rtmin");
  const auto number = static_cast<int>(std::strtol(name.c_str() + (is_realtime ? 5 : 0), nullptr, 10));
  return is_realtime ? SIGRTMIN + number : number > 0 ? number : SIGTERM;
}

const json::value& Service::health_part(const char* own, const char* of_image) const {
  const json::value& part = os::part_at(spec_, fmt::format("/healthcheck/{}", own));
  return part.is_null() ? os::part_at(image_, fmt::format("/Config/Healthcheck/{}", of_image)) : part;
}

std::vector<std::string> Service::health_command() const {
  std::vector<std::string> test = words_at(health_part("test", "Test"), "");
  if (os::flag_at(spec_, "/healthcheck/disable") || test.size() < 2 || test.front() == "NONE") return {};
  if (test.front() == "CMD-SHELL") return {"/bin/sh", "-c", test[1]};
  return {test.begin() + 1, test.end()};
}

Duration Service::health_time(const char* own, const char* of_image, Duration usual) const {
  const json::value& part = health_part(own, of_image);
  const Result<Duration> written = parse_duration(os::text_at(part, ""));
  const Duration time = written.ok() ? *written : nanoseconds(os::number_at(part, ""));
  return time > Duration() ? time : usual;
}

Duration Service::health_timeout() const {
  return health_time("timeout", "Timeout", seconds(30));
}

Duration Service::health_interval(Duration age) const {
  const Duration interval = health_time("interval", "Interval", seconds(30));
  if (age >= health_time("start_period", "StartPeriod", Duration())) return interval;
  // Docker checks every 5 s during that period, unless it is told otherwise.
  return health_time("start_interval", "StartInterval", std::min(interval, seconds(5)));
}

std::vector<ServiceVolume> Service::volumes() const {
  std::vector<ServiceVolume> volumes;
  for (const json::value& mount : os::list_at(spec_, "/volumes")) {
    if (os::text_at(mount, "/type") != "tmpfs")
      volumes.push_back({os::text_at(mount, "/source"), clean_path(os::text_at(mount, "/target")),
                         os::flag_at(mount, "/read_only"), os::flag_at(mount, "/volume/nocopy")});
  }
  const json::object tmpfs = tmpfs_of(spec_);
  std::vector<std::string> declared;
  for (const auto& volume : os::object_at(image_, "/Config/Volumes")) {
    const std::string& target = declared.emplace_back(clean_path(volume.key()));
    if (std::ranges::count(volumes, target, &ServiceVolume::target) == 0 && !tmpfs.contains(target))
      volumes.push_back({"", target});
  }
  std::ranges::stable_sort(volumes, {}, [&](const ServiceVolume& volume) {
    const bool is_declared =
        std::ranges::any_of(declared, [&](const std::string& top) { return volume.target.starts_with(top); });
    return std::tuple(volume.read_only, volume.source.empty(), !is_declared, volume.source.starts_with('/'));
  });
  return volumes;
}

std::vector<std::string> Service::tmpfs_paths() const {
  std::vector<std::string> paths;
  for (const auto& folder : tmpfs_of(spec_)) paths.emplace_back(folder.key());
  return paths;
}

std::string Service::container_body(const ContainerSpec& base, const std::string& agent) const {
  ContainerSpec spec = base;
  spec.joins = agent;
  spec.user = os::text_at(spec_, "/user");
  for (const auto& variable : os::object_at(spec_, "/environment")) {
    if (variable.value().is_string())
      spec.environment.push_back(
          fmt::format("{}={}", std::string(variable.key()), os::text_at(variable.value(), "")));
  }
  // An image that Compose has built names the user's project, whose `down` would remove this container.
  spec.labels["com.docker.compose.project"] = "";
  json::object body = json::parse(create_body(spec)).as_object();
  body["WorkingDir"] = os::text_at(spec_, "/working_dir");
  body["OpenStdin"] = os::flag_at(spec_, "/stdin_open") || os::flag_at(spec_, "/tty");
  // The controller runs the check itself, so that it sees a recovery at once.
  body["Healthcheck"] = json::object{{"Test", json::array{"NONE"}}};
  json::object& host = body["HostConfig"].as_object();
  for (const auto& [name, pointer] : {std::pair("CapAdd", "/cap_add"),
                                      {"CapDrop", "/cap_drop"},
                                      {"GroupAdd", "/group_add"},
                                      {"SecurityOpt", "/security_opt"}})
    host[name] = json::value_from(words_at(spec_, pointer));
  // Compose handles this option itself, by showing the machine's files under /proc and /sys. A copy must not.
  json::array& options = host["SecurityOpt"].as_array();
  const auto unmasks = [](const json::value& option) {
    return os::text_at(option, "").starts_with("systempaths");
  };
  options.erase(std::ranges::remove_if(options, unmasks).begin(), options.end());
  host["ReadonlyRootfs"] = os::flag_at(spec_, "/read_only");
  host["Tmpfs"] = tmpfs_of(spec_);
  host["Sysctls"] = sysctls_of(spec_, false);
  add_limits(spec_, host);
  return json::serialize(body);
}

std::string Service::agent_body(const std::string& body, const std::string& network,
                                std::vector<std::string> aliases) const {
  json::object root = json::parse(body).as_object();
  aliases.insert(aliases.end(),
                 {name_, os::text_at(spec_, "/container_name"), os::text_at(spec_, "/hostname")});
  for (const auto& joined : os::object_at(spec_, "/networks"))
    std::ranges::copy(words_at(joined.value(), "/aliases"), std::back_inserter(aliases));
  std::erase(aliases, "");
  root["NetworkingConfig"].at("EndpointsConfig").at(network).as_object()["Aliases"] =
      json::value_from(aliases);
  root["Hostname"] = os::text_at(spec_, "/hostname");
  root["Domainname"] = os::text_at(spec_, "/domainname");
  json::object& host = root["HostConfig"].as_object();
  std::vector<std::string> hosts = words_at(spec_, "/extra_hosts");
  for (std::string& line : hosts) std::ranges::replace(line, '=', ':');
  host["ExtraHosts"] = json::value_from(hosts);
  host["Sysctls"] = sysctls_of(spec_, true);
  return json::serialize(root);
}

}  // namespace ordeal::env::docker
