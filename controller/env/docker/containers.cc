#include "controller/env/docker/containers.h"

#include "os/json.h"
#include "os/percent.h"
#include "os/process.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <fstream>

namespace ordeal::env::docker {
namespace {

namespace json = boost::json;

Labels labels_at(const json::value& root, std::string_view pointer) {
  Labels labels;
  for (const auto& label : os::object_at(root, pointer)) {
    if (label.value().is_string()) labels[std::string(label.key())] = label.value().get_string();
  }
  return labels;
}

std::string without_slash(std::string name) {
  return name.starts_with('/') ? name.substr(1) : name;
}

constexpr std::size_t kFrameHead = 8;  // the stream, three zeros, and the length, its highest byte first

std::size_t frame_length(std::string_view frame) {
  std::size_t length = 0;
  for (std::size_t i = 4; i < kFrameHead; ++i) length = length << 8 | static_cast<unsigned char>(frame[i]);
  return length;
}

Error strange_answer(std::string_view what) {
  return {ErrorCode::kInternal, fmt::format("cannot parse the Docker engine's response about {}", what)};
}

}  // namespace

std::string create_body(const ContainerSpec& spec) {
  json::array mounts;
  for (const Mount& mount : spec.mounts) {
    mounts.emplace_back(json::object{{"Type", mount.source.starts_with('/') ? "bind" : "volume"},
                                     {"Source", mount.source},
                                     {"Target", mount.target},
                                     {"ReadOnly", mount.read_only}});
    if (mount.stays_empty) mounts.back().as_object()["VolumeOptions"] = json::object{{"NoCopy", true}};
  }
  json::object host{{"CapDrop", json::array{"ALL"}},
                    {"CapAdd", json::value_from(spec.capabilities)},
                    {"SecurityOpt", json::array{"no-new-privileges"}},
                    {"Mounts", std::move(mounts)},
                    {"RestartPolicy", json::object{{"Name", "no"}}}};
  // Whatever the engine's default is, the logs must be readable through its API.
  host["LogConfig"] = json::object{{"Type", "json-file"}};
  // A nice value counts only within a container. This weight is that of nice -20, among containers.
  constexpr int kUrgentShares = 88'761;
  if (std::find(spec.capabilities.begin(), spec.capabilities.end(), "SYS_NICE") != spec.capabilities.end())
    host["CpuShares"] = kUrgentShares;
  if (spec.fixed_files) {
    host["ReadonlyRootfs"] = true;
    host["Tmpfs"] = json::object{{"/run", ""}, {"/tmp", ""}};
  }
  json::object root{{"Image", spec.image},
                    {"Cmd", json::value_from(spec.command)},
                    {"Env", json::value_from(spec.environment)},
                    {"User", spec.user},
                    {"Labels", json::value_from(spec.labels)}};
  // Or the image's own would come before the command.
  root["Entrypoint"] = json::array();
  if (!spec.joins.empty()) {
    host["NetworkMode"] = "container:" + spec.joins;
    if (!spec.own_processes) host["PidMode"] = "container:" + spec.joins;
  } else if (!spec.network.empty()) {
    host["NetworkMode"] = spec.network;
    root["NetworkingConfig"] = json::object{
        {"EndpointsConfig",
         json::object{
             {spec.network, json::object{{"IPAMConfig", json::object{{"IPv4Address", spec.address}}}}}}}};
  } else {
    host["NetworkMode"] = "none";
  }
  // Whoever is process 1 has to reap orphans, and hands signals on.
  if (spec.joins.empty() || spec.own_processes) host["Init"] = true;
  root["HostConfig"] = std::move(host);
  return json::serialize(root);
}

std::string update_body(const CpuLimit& limit, double share) {
  const auto lowered = [share](std::int64_t own, std::int64_t whole) {
    const std::int64_t wanted = std::llround(static_cast<double>(whole) * share / 100);
    if (own <= 0) return share == 0 ? -1 : wanted;
    return share == 0 ? own : std::min(own, wanted);
  };
  // The engine refuses a quota beside NanoCpus, and can never unset NanoCpus or a period. A quota of -1 is
  // none.
  if (limit.nano_cpus > 0)
    return fmt::format(R"({{"NanoCpus":{}}})", lowered(limit.nano_cpus, 1'000'000'000));
  constexpr std::int64_t kUsualPeriodUs = 100'000;
  return fmt::format(R"({{"CpuQuota":{}}})",
                     lowered(limit.quota_us, limit.period_us > 0 ? limit.period_us : kUsualPeriodUs));
}

Result<CpuPeriods> parse_periods(std::string_view body) {
  const json::value root = os::read_json(body);
  const json::value& counts = os::part_at(root, "/cpu_stats/throttling_data");
  if (counts.is_null()) return strange_answer("CPU time");
  return CpuPeriods{os::number_at(counts, "/periods"), os::number_at(counts, "/throttled_periods")};
}

Result<ContainerState> parse_container(std::string_view body) {
  const json::value root = os::read_json(body);
  ContainerState state;
  state.id = os::text_at(root, "/Id");
  if (state.id.empty()) return strange_answer("a container");
  state.name = without_slash(os::text_at(root, "/Name"));
  state.image = os::text_at(root, "/Config/Image");
  state.labels = labels_at(root, "/Config/Labels");
  state.running = os::flag_at(root, "/State/Running") && !os::flag_at(root, "/State/Restarting");
  state.paused = os::flag_at(root, "/State/Paused");
  state.exit_code = static_cast<int>(os::number_at(root, "/State/ExitCode"));
  state.started = os::text_at(root, "/State/StartedAt");
  state.network_mode = os::text_at(root, "/HostConfig/NetworkMode");
  state.cpu = {os::number_at(root, "/HostConfig/NanoCpus"), os::number_at(root, "/HostConfig/CpuQuota"),
               os::number_at(root, "/HostConfig/CpuPeriod")};
  state.exited = os::text_at(root, "/State/Status") == "exited";
  state.restart_policy = os::text_at(root, "/HostConfig/RestartPolicy/Name");
  if (os::number_at(root, "/Config/StopTimeout") > 0)
    state.grace = seconds(os::number_at(root, "/Config/StopTimeout"));
  state.aliases.push_back(os::text_at(root, "/Config/Hostname"));
  for (const auto& network : os::object_at(root, "/NetworkSettings/Networks")) {
    for (const json::value& alias : os::list_at(network.value(), "/Aliases"))
      state.aliases.push_back(os::text_at(alias, ""));
    const std::string ipv4 = os::text_at(network.value(), "/IPAddress");
    const std::string ipv6 = os::text_at(network.value(), "/GlobalIPv6Address");
    if (!ipv4.empty()) state.addresses[std::string(network.key())] = ipv4;
    if (!ipv6.empty()) state.more_addresses.push_back(ipv6);
  }
  return state;
}

std::optional<ContainerEnd> parse_end(std::string_view event) {
  const json::value root = os::read_json(event);
  if (os::text_at(root, "/Action") != "die") return std::nullopt;
  ContainerEnd end;
  end.id = os::text_at(root, "/Actor/ID");
  const std::string code = os::text_at(root, "/Actor/Attributes/exitCode");
  std::from_chars(code.data(), code.data() + code.size(), end.exit_code);
  return end;
}

std::string unframe(std::string_view frames) {
  // A container with a terminal (`tty: true`) sends plain text.
  if (frames.size() < kFrameHead || frames[1] != 0) return std::string(frames);
  std::string text;
  while (frames.size() >= kFrameHead) {
    const std::string_view frame = frames.substr(kFrameHead, frame_length(frames));
    text.append(frame);
    frames.remove_prefix(kFrameHead + frame.size());
  }
  return text;
}

std::vector<std::string> take_frames(std::string& stream) {
  std::vector<std::string> frames;
  std::string_view rest = stream;
  while (rest.size() >= kFrameHead && rest.size() >= kFrameHead + frame_length(rest)) {
    const std::string_view frame = rest.substr(kFrameHead, frame_length(rest));
    frames.emplace_back(frame.substr(0, frame.size() - (frame.ends_with('\n') ? 1 : 0)));
    rest.remove_prefix(kFrameHead + frame.size());
  }
  stream.erase(0, stream.size() - rest.size());
  return frames;
}

Result<std::string> create_container(const Engine& engine, const std::string& name, const std::string& body) {
  const auto answer = engine.ask("POST", "/containers/create?name=" + os::percent_encode(name), body);
  if (!answer.ok()) return answer.error();
  std::string id = os::text_at(os::read_json(*answer), "/Id");
  if (id.empty()) return strange_answer(name);
  return id;
}

Result<std::string> run_container(const Engine& engine, const ContainerSpec& spec) {
  auto id = create_container(engine, spec.name, create_body(spec));
  if (!id.ok()) return id;
  if (Status started = tell_container(engine, *id, "start"); !started.ok()) return started.error();
  return id;
}

Status tell_container(const Engine& engine, const std::string& id, const std::string& verb) {
  const auto answer = engine.ask("POST", "/containers/" + id + "/" + verb);
  return answer.ok() ? Status() : Status(answer.error());
}

Result<ContainerState> look_at_container(const Engine& engine, const std::string& id) {
  const auto answer = engine.ask("GET", "/containers/" + id + "/json");
  if (!answer.ok()) return answer.error();
  return parse_container(*answer);
}

Result<std::vector<ContainerEntry>> list_containers(const Engine& engine, const std::string& label) {
  const std::string filters = json::serialize(json::object{{"label", json::array{label}}});
  const auto answer = engine.ask("GET", "/containers/json?all=true&filters=" + os::percent_encode(filters));
  if (!answer.ok()) return answer.error();
  const json::value root = os::read_json(*answer);
  if (!root.is_array()) return strange_answer("containers");
  std::vector<ContainerEntry> entries;
  for (const json::value& container : root.get_array()) {
    entries.push_back({.id = os::text_at(container, "/Id"),
                       .name = without_slash(os::text_at(container, "/Names/0")),
                       .state = os::text_at(container, "/State"),
                       .labels = labels_at(container, "/Labels"),
                       .created = os::number_at(container, "/Created")});
  }
  return entries;
}

Result<std::string> read_output(const Engine& engine, const std::string& id, std::int64_t since) {
  const auto answer =
      engine.ask("GET", fmt::format("/containers/{}/logs?stdout=true&stderr=true&since={}", id, since));
  if (!answer.ok()) return answer.error();
  return unframe(*answer);
}

Status keep_output(const Engine& engine, const std::string& id, const std::string& file, std::int64_t since) {
  const auto output = read_output(engine, id, since);
  if (!output.ok()) return output.error();
  std::ofstream stream(file, std::ios::binary | std::ios::trunc);
  stream << *output;
  stream.close();
  if (stream) return {};
  return Error{ErrorCode::kPermissionDenied, fmt::format("cannot write {}", file)};
}

std::string quote_output(const Engine& engine, const std::string& id, const std::string& file) {
  static_cast<void>(keep_output(engine, id, file).ok());  // Ignored: then the end of the file says less.
  return fmt::format("the end of {}:\n{}", file, os::tail(file));
}

Result<int> wait_for_container(const Engine& engine, const std::string& id, Duration limit) {
  const auto answer = engine.ask("POST", "/containers/" + id + "/wait", {}, limit);
  if (!answer.ok()) return answer.error();
  const json::value root = os::read_json(*answer);
  if (root.is_null()) return strange_answer("a container's exit");
  return static_cast<int>(os::number_at(root, "/StatusCode"));
}

Status remove_container(const Engine& engine, const std::string& id) {
  const auto answer = engine.ask("DELETE", "/containers/" + id + "?force=true&v=true");
  if (answer.ok() || answer.error().code == ErrorCode::kNotFound) return {};
  return answer.error();
}

Result<std::string> create_network(const Engine& engine, const std::string& name, const Labels& labels,
                                   bool is_internal) {
  json::object body{{"Name", name},
                    {"CheckDuplicate", true},
                    {"Internal", is_internal},
                    {"Labels", json::value_from(labels)}};
  Error last;
  // Only in a subnet that was asked for may containers ask for addresses; which one is free the engine knows.
  // Between its answer and our wish another run may take it.
  constexpr int kAttempts = 5;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    body.erase("IPAM");
    const auto drawn = engine.ask("POST", "/networks/create", json::serialize(body));
    if (!drawn.ok()) return drawn.error();
    const auto seen = engine.ask("GET", "/networks/" + name);
    if (!seen.ok()) return seen.error();
    const json::value root = os::read_json(*seen);
    const json::array& configs = os::list_at(root, "/IPAM/Config");
    if (configs.empty()) return strange_answer(name);
    std::string subnet = os::text_at(configs[0], "/Subnet");
    if (const auto removed = engine.ask("DELETE", "/networks/" + name); !removed.ok()) return removed.error();
    body["IPAM"] = json::object{{"Config", json::array{json::object{{"Subnet", subnet}}}}};
    const auto made = engine.ask("POST", "/networks/create", json::serialize(body));
    if (made.ok()) return subnet;
    last = made.error();
  }
  return last;
}

Result<std::vector<std::string>> addresses_in(std::string_view subnet, std::size_t count) {
  const std::size_t slash = std::min(subnet.find('/'), subnet.size());
  in_addr base{};
  unsigned bits = 32;
  if (slash < subnet.size()) std::from_chars(subnet.data() + slash + 1, subnet.data() + subnet.size(), bits);
  if (::inet_pton(AF_INET, std::string(subnet.substr(0, slash)).c_str(), &base) != 1 || bits > 32)
    return strange_answer(fmt::format("the subnet {}", subnet));
  constexpr std::uint64_t kTaken = 3;  // the subnet itself, its gateway, broadcast
  if ((std::uint64_t{1} << (32 - bits)) < count + kTaken)
    return Error{ErrorCode::kUnsupported,
                 fmt::format("the Docker subnet {} is too small for {} nodes. Enlarge default-address-pools "
                             "in Docker's configuration",
                             subnet, count)};
  std::vector<std::string> addresses;
  for (std::size_t i = 0; i < count; ++i) {
    const in_addr address{htonl(ntohl(base.s_addr) + static_cast<std::uint32_t>(i) + 2)};
    std::array<char, INET_ADDRSTRLEN> text{};
    ::inet_ntop(AF_INET, &address, text.data(), text.size());
    addresses.emplace_back(text.data());
  }
  return addresses;
}

}  // namespace ordeal::env::docker
