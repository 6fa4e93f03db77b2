#include "controller/env/k8s/cluster/service_load.h"

#include "common/quantity.h"
#include "common/text_parts.h"
#include "controller/env/addresses.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/cluster/service_entry.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <arpa/inet.h>
#include <sys/socket.h>

#include <set>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kLoadContainer = "load";
constexpr Duration kLoadStartLimit = seconds(90);
constexpr Duration kLoadConnectLimit = seconds(15);
constexpr Duration kLoadSilenceMax = seconds(30);

std::string service_words(const json::value& services, const std::string& address) {
  for (const json::value& service : list_at(services, "/items")) {
    if (address.starts_with(text_at(service, "/spec/clusterIP") + ":"))
      return fmt::format("{} at {}", text_at(service, "/metadata/name"), address);
  }
  return address;
}

/// The arguments of `ordeal` for the clients. `names` gets those of their Services.
Result<std::vector<std::string>> load_arguments(Api& api, const ClusterOptions& options,
                                                const std::vector<std::string>& entries,
                                                std::map<std::string, std::string>& names) {
  const std::map<std::string, std::string>& given = options.system.request_options;
  const Result<std::uint64_t> port = parse_whole_number(given.contains("port") ? given.at("port") : "0");
  const Result<json::value> services = port.ok() ? api.get("services") : port.error();
  if (!services.ok()) return services.error();
  std::set<std::string> addresses;
  for (const std::string& pod : entries)
    addresses.insert(
        find_service_address(*services, api.get_or_null("pods/" + pod), static_cast<std::int64_t>(*port)));
  addresses.erase("");
  if (addresses.empty()) return not_yet("no Service leads to the port of the entry");
  std::vector<std::string> words = {
      "http-system", "load", fmt::format("timeout_ms={}", options.plan->client.operation_timeout.ms())};
  for (const std::string& address : addresses) {
    words.push_back("to=" + address);
    names[address] = service_words(*services, address);
  }
  for (const auto& [name, value] : given) words.push_back(fmt::format("{}={}", name, value));
  return words;
}

/// It passes the Pod Security level `restricted`.
std::string load_pod_manifest(const std::string& run, const Settings& settings,
                              std::vector<std::string> words) {
  // Kubernetes expands $(NAME) in a command.
  for (std::string& word : words) word = replace_all(word, "$", "$$");
  words.insert(words.begin(), "ordeal");
  words.push_back(fmt::format("listen={}", kAgentPort));
  json::object container = json::parse(R"({"resources": {"requests": {"cpu": "100m", "memory": "64Mi"}},
    "securityContext": {"runAsUser": 65532, "runAsNonRoot": true, "allowPrivilegeEscalation": false,
                        "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}})")
                               .as_object();
  container["name"] = kLoadContainer;
  container["image"] = settings.image;
  container["command"] = json::value_from(words);
  json::object pod = read_json(empty_manifest({run})).as_object();
  pod["spec"] = json::parse(R"({"restartPolicy": "Never", "terminationGracePeriodSeconds": 0,
                                "automountServiceAccountToken": false, "enableServiceLinks": false})");
  list_in(pod["spec"].as_object(), "containers").push_back(std::move(container));
  add_build_check(pod["spec"].as_object(), settings.image);
  apply_pod_settings(settings.pods, pod);
  return json::serialize(pod);
}

os::Fd connect_to_load(const std::string& address) {
  sockaddr_in pod{.sin_family = AF_INET, .sin_port = htons(kAgentPort), .sin_addr = {}, .sin_zero = {}};
  os::Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket.open()) return socket;
  const timeval limit{2, 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  if (::inet_pton(AF_INET, address.c_str(), &pod.sin_addr) != 1 ||
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&pod), sizeof pod) != 0)
    socket.close();
  return socket;
}

}  // namespace

void ServiceLoad::set_up(Api& api, const Settings& settings, const ClusterOptions& options,
                         const std::vector<std::string>& entries) {
  Result<std::vector<std::string>> words = load_arguments(api, options, entries, names_);
  recovery_ = options.plan->expect_recovery;
  const Status started = !words.ok() ? words.error()
                         : api.access().in_pod
                             ? start_process(*std::move(words), options.log_directory + "/service-load.log")
                             : start_pod(api, settings, *std::move(words));
  problem_ = started.ok() ? "" : started.error().message;
  if (!started.ok()) return;
  channel_.emplace(socket_.get(), transport_);
  is_idle_ = false;                // The first line tells the clients that this is their controller.
  static_cast<void>(poll(false));  // Ignored: no request has been sent.
}

Status ServiceLoad::start_process(std::vector<std::string> words, const std::string& log) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return not_yet("too many files are open");
  socket_ = os::Fd(ends[0]);
  const os::Fd other(ends[1]);
  const std::vector<std::string> program = this_ordeal();
  words.insert(words.begin(), program.begin(), program.end());
  Result<os::Process> process = os::Process::start({.name = kLoadContainer,
                                                    .command = words,
                                                    .environment = {},
                                                    .log = log,
                                                    .input = other.get(),
                                                    .output = other.get()});
  if (!process.ok()) return process.error();
  process_.emplace(*std::move(process));
  return {};
}

Status ServiceLoad::start_pod(Api& api, const Settings& settings, std::vector<std::string> words) {
  if (settings.image.empty()) return not_yet("they come from a pod of Ordeal's image. Add --image");
  const auto missing = missing_rights(api, {{"pods", {"create", "delete"}}});
  if (missing.ok() && !missing->empty())
    return not_yet("they come from a pod, which you may not create and delete");
  const auto made = api.ask({"POST", api.path("pods"), load_pod_manifest(run_, settings, std::move(words))});
  if (!made.ok()) return not_yet("their pod was refused: " + with_advice(made.error().message));
  PodWatch watch(api, run_selector(run_));
  Status up = watch.wait_until(kLoadStartLimit, [&]() -> Status {
    const Pod pod = watch.pod(run_);
    if (Status usable = check_build_of(pod, settings.image); !usable.ok()) return usable;
    if (pod.failed) return Error{ErrorCode::kInternal, pod.hindrance(kLoadContainer)};
    return pod.runs(kLoadContainer) ? Status() : not_yet(pod.hindrance(kLoadContainer));
  });
  if (!up.ok()) return up;
  return watch.wait_until(kLoadConnectLimit, [&]() -> Status {
    socket_ = connect_to_load(watch.pod(run_).ipv4);
    if (socket_.open()) return {};
    return not_yet(
        fmt::format("their pod does not answer. Check that NetworkPolicies allow TCP {}", kAgentPort));
  });
}

std::string ServiceLoad::name_of(std::size_t service) const {
  return service < names_.size() ? std::next(names_.begin(), static_cast<std::ptrdiff_t>(service))->second
                                 : "of an entry";
}

bool ServiceLoad::is_offered(std::size_t service, const json::value& services) const {
  if (service >= names_.size()) return true;
  const std::string& address = std::next(names_.begin(), static_cast<std::ptrdiff_t>(service))->first;
  return offers_address(services, address);
}

void ServiceLoad::remove_pod(Api& api) const {
  static_cast<void>(api.remove("pods/" + run_).ok());  // Ignored: its program ends with its connection.
}

std::vector<ServiceRequest> ServiceLoad::poll(bool is_wanted) {
  is_wanted_ = is_wanted;
  if (!problem_.empty()) return {};
  const MonotonicTime now = os::monotonic_now();
  transport_.wait(now);
  if (asked_ && now > *asked_ + kLoadSilenceMax) problem_ = "their pod has stopped answering";
  if (!asked_ && (is_wanted || !is_idle_)) {
    asked_ = now;
    is_idle_ = false;
    channel_->ask(is_wanted ? "go" : "stop",
                  [this, is_wanted](const HttpAnswer& answer) { take_answer(answer, is_wanted); });
  }
  return std::exchange(ended_, {});
}

void ServiceLoad::take_answer(const HttpAnswer& answer, bool went) {
  asked_.reset();
  if (!answer.answered) {
    problem_ = "their pod was lost";
    return;
  }
  const json::value said = read_json(answer.body);
  const MonotonicTime origin = os::monotonic_now() - milliseconds(number_at(said, "/now_ms"));
  origin_ = std::min(origin, origin_.value_or(origin));
  is_idle_ = !went && number_at(said, "/open") == 0;
  for (const json::value& each : list_at(said, "/requests"))
    ended_.push_back({*origin_ + milliseconds(number_at(each, "/sent_ms")),
                      *origin_ + milliseconds(number_at(each, "/ended_ms")), text_at(each, "/error"),
                      flag_at(each, "/kept"), flag_at(each, "/cut"),
                      static_cast<std::size_t>(number_at(each, "/to"))});
}

}  // namespace ordeal::env::k8s
