#include "controller/env/k8s/api/services.h"

#include "controller/env/k8s/api/json.h"
#include "controller/plan/listed_faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <memory>
#include <set>

namespace ordeal::env::k8s {
namespace {

/// The ports of a Service or EndpointSlice, by their names. Those are the same in both, but the numbers
/// differ.
std::map<std::string, std::uint16_t> ports_by_name(const json::array& ports) {
  std::map<std::string, std::uint16_t> found;
  for (const json::value& port : ports)
    found[text_at(port, "/name")] = static_cast<std::uint16_t>(number_at(port, "/port"));
  return found;
}

/// Without ports, the whole address.
void add_service_address(std::set<std::string>& texts, const std::string& address,
                         const std::map<std::string, std::uint16_t>& ports) {
  if (ports.empty()) texts.insert(address);
  for (const auto& [name, port] : ports) texts.insert(with_port(address, port));
}

Error explain_lookup(const Error& error, const std::string& name, const std::string& name_space) {
  if (error.code == ErrorCode::kNotFound)
    return {error.code,
            fmt::format("namespace {} has no Service {}. For one in another namespace, use its DNS "
                        "name, as in {}.NAMESPACE.svc",
                        name_space, name, name)};
  if (error.code != ErrorCode::kPermissionDenied) return error;
  return {error.code, fmt::format("to look up the Service {0}, you need the permissions `get services` and "
                                  "`list endpointslices`. Its DNS name needs none: write `to: {0}`",
                                  name)};
}

}  // namespace

Rights rights_for_services() {
  return {{"services", {"get"}}, {"endpointslices", {"list"}}};
}

Result<std::vector<Remote>> parse_service(const Remote& wanted, std::string_view service_json,
                                          std::string_view slices_json) {
  const json::value service = read_json(service_json);
  const json::value slices = read_json(slices_json);
  std::set<std::string> texts;
  std::map<std::string, std::uint16_t> ports;
  if (const std::string host = text_at(service, "/spec/externalName"); !host.empty()) {
    texts.insert(with_port(host, wanted.port));
  } else if (wanted.port != 0) {
    ports = ports_by_name(list_at(service, "/spec/ports"));
    std::erase_if(ports, [&](const auto& port) { return port.second != wanted.port; });
    if (ports.empty())
      return Error{ErrorCode::kNotFound,
                   fmt::format("the Service {0} has no port {1}. See `kubectl get service {0}`", wanted.name,
                               wanted.port)};
  }
  for (const json::value& address : list_at(service, "/spec/clusterIPs")) {
    if (text_at(address, "") != "None") add_service_address(texts, text_at(address, ""), ports);
  }
  for (const json::value& slice : list_at(slices, "/items")) {
    // Only the Service's own ports, because an endpoint may be a machine that serves others too.
    std::map<std::string, std::uint16_t> targets = ports_by_name(list_at(slice, "/ports"));
    std::erase_if(targets, [&](const auto& port) { return wanted.port != 0 && !ports.contains(port.first); });
    if (targets.empty() && wanted.port != 0) continue;
    for (const json::value& endpoint : list_at(slice, "/endpoints")) {
      for (const json::value& address : list_at(endpoint, "/addresses"))
        add_service_address(texts, text_at(address, ""), targets);
    }
  }
  std::vector<Remote> found;
  for (const std::string& text : texts) {
    Result<Remote> remote = parse_remote(text);
    if (!remote.ok()) return remote.error();
    // The name must not mean what it would mean in a plan.
    if (remote->kind == Remote::Kind::kClients || parse_node_name(remote->name) != kNoNode)
      remote = Remote{Remote::Kind::kHost, remote->name + ".", remote->port};
    found.push_back(*std::move(remote));
  }
  if (!found.empty()) return found;
  return Error{ErrorCode::kNotFound,
               fmt::format("the Service {} has neither a cluster IP nor an endpoint", wanted.name)};
}

ServiceLookup look_up_service(Api& api, const Remote& service) {
  const auto get = [&](const std::string& resource) {
    return std::make_shared<Request>(api, Question{"GET", api.path(resource)});
  };
  return
      [service, name_space = api.access().name_space, object = get("services/" + service.name),
       slices = get("endpointslices?labelSelector=kubernetes.io%2Fservice-name%3D" + service.name),
       first = std::optional<Result<std::string>>()]() mutable -> std::optional<Result<std::vector<Remote>>> {
        if (!first) first = object->poll();
        if (!first) return std::nullopt;
        if (!first->ok()) return explain_lookup(first->error(), service.name, name_space);
        const std::optional<Result<std::string>> second = slices->poll();
        if (!second) return std::nullopt;
        if (!second->ok()) return explain_lookup(second->error(), service.name, name_space);
        return parse_service(service, **first, **second);
      };
}

Status check_services(const Access& access, const Plan& plan) {
  std::set<std::string> texts;
  for (const ListedFault& listed : listed_faults(plan)) texts.insert(listed.request.to);
  for (const std::string& to : texts) {
    const Result<Remote> service = parse_remote(to);
    if (!service.ok() || service->kind != Remote::Kind::kService) continue;
    Api api(access);
    const ServiceLookup lookup = look_up_service(api, *service);
    auto found = lookup();
    for (; !found; found = lookup()) api.wait();
    if (!found->ok())
      return invalid_argument(fmt::format("a fault has `to: {}`, but {}", to, found->error().message));
  }
  return {};
}

}  // namespace ordeal::env::k8s
