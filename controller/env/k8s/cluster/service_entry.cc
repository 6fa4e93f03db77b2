#include "controller/env/k8s/cluster/service_entry.h"

#include "common/route_errors.h"
#include "common/text_parts.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kServiceNameLabel = "kubernetes.io/service-name";

/// Clients use one that heeds readiness and has an address of its own. The others are for peers.
int rank_of_service(const json::value& service) {
  return (flag_at(service, "/spec/publishNotReadyAddresses") ? 0 : 2) +
         (text_at(service, "/spec/clusterIP") == "None" ? 0 : 1);
}

std::string selector_of_slices(const std::map<WorkloadName, std::string>& services) {
  std::set<std::string> names;
  for (const auto& [workload, name] : services) names.insert(name);
  return fmt::format("{} in ({})", kServiceNameLabel, fmt::join(names, ","));
}

/// Clients of a headless Service connect to the pod's own port, `target`.
std::string address_of(const json::value& service, const json::value& offered, std::int64_t target) {
  const std::string own = text_at(service, "/spec/clusterIP");
  if (own != "None") return fmt::format("{}:{}", own, number_at(offered, "/port"));
  return fmt::format("{}.{}.svc:{}", text_at(service, "/metadata/name"),
                     text_at(service, "/metadata/namespace"), target);
}

}  // namespace

Result<std::map<WorkloadName, std::string>> find_services(Api& api, const std::vector<Pod>& pods) {
  const auto list = api.get("services");
  if (!list.ok()) return list.error();
  // By how many of the workload's pods it selects, and then by its rank.
  std::map<WorkloadName, std::pair<int, int>> best;
  std::map<WorkloadName, std::string> services;
  for (const json::value& service : list_at(*list, "/items")) {
    std::map<WorkloadName, int> selected;
    for (const Pod& pod : pods) {
      json::object object;
      object["metadata"].emplace_object()["labels"] = json::value_from(pod.labels);
      if (selects_pod(service, object)) ++selected[pod.owner];
    }
    for (const auto& [workload, count] : selected) {
      const std::pair rank(count, rank_of_service(service));
      if (rank <= best[workload]) continue;
      best[workload] = rank;
      services[workload] = text_at(service, "/metadata/name");
    }
  }
  return services;
}

std::string find_service_address(const json::value& services, const json::value& pod, std::int64_t port) {
  std::string address;
  int best = -1;
  for (const json::value& service : list_at(services, "/items")) {
    for (const json::value& offered : list_at(service, "/spec/ports")) {
      const std::int64_t target = port_number(pod, part_at(offered, "/targetPort"));
      if (!selects_pod(service, pod) || rank_of_service(service) <= best ||
          text_at(offered, "/protocol") != "TCP" || (port != 0 && target != port))
        continue;
      best = rank_of_service(service);
      address = address_of(service, offered, target);
    }
  }
  return address;
}

bool offers_address(const json::value& services, const std::string& address) {
  const auto port = to_number<std::int64_t>(address.substr(address.rfind(':') + 1)).value_or(0);
  return std::ranges::any_of(list_at(services, "/items"), [&](const json::value& service) {
    return std::ranges::any_of(list_at(service, "/spec/ports"), [&](const json::value& offered) {
      // Only a pod knows the number of a named port.
      const json::value& target = part_at(offered, "/targetPort");
      return address == address_of(service, offered, target.is_string() ? port : number_at(target, ""));
    });
  });
}

void ServiceRoutes::update(const std::set<End>& ready, MonotonicTime now) {
  for (auto& [end, removed] : ends_) removed = removed.value_or(now);
  for (const End& end : ready) ends_[end].reset();
}

std::optional<ServiceRoutes::End> ServiceRoutes::choose(const std::string& service, const std::string& own,
                                                        const std::set<std::string>& taken,
                                                        MonotonicTime now) {
  std::erase_if(ends_, [&](const auto& end) { return end.second && now >= *end.second + kRemovalDelay; });
  std::vector<End> ends;
  for (const auto& [end, removed] : ends_) {
    if (end.service == service) ends.push_back(end);
  }
  if (ends.empty()) return std::nullopt;
  const End& next = ends[turns_[own]++ % ends.size()];
  const auto mine = std::ranges::find(ends, own, &End::pod);
  return next.pod != own && taken.contains(next.pod) && mine != ends.end() ? *mine : next;
}

ServiceEntry::ServiceEntry(Api& api, const PodWatch& pods, std::map<WorkloadName, std::string> services)
    : ListWatch(api, "endpointslices", selector_of_slices(services)),
      pods_(pods),
      services_(std::move(services)) {}

void ServiceEntry::take_all(const json::array& objects) {
  slices_.clear();
  terminating_.clear();
  for (const json::value& object : objects) take_one(object, false);
  update();
}

void ServiceEntry::take_one(const json::value& object, bool is_gone) {
  std::set<ServiceRoutes::End>& ends = slices_[text_at(object, "/metadata/name")] = {};
  std::set<ServiceRoutes::End>& terminating = terminating_[text_at(object, "/metadata/name")] = {};
  const std::string service = text_at(object, "/metadata/labels/kubernetes.io~1service-name");
  for (const json::value& endpoint : list_at(object, "/endpoints")) {
    if (const std::string zone = text_at(endpoint, "/zone"); !zone.empty())
      zones_[text_at(endpoint, "/nodeName")] = zone;
    if (is_gone || text_at(object, "/addressType") != "IPv4") continue;
    const ServiceRoutes::End end{service, text_at(endpoint, "/addresses/0"),
                                 text_at(endpoint, "/targetRef/name")};
    if (flag_at(endpoint, "/conditions/ready")) ends.insert(end);
    if (flag_at(endpoint, "/conditions/serving") && flag_at(endpoint, "/conditions/terminating"))
      terminating.insert(end);
  }
  update();
}

std::set<ServiceRoutes::End> ServiceEntry::ends_of(const std::string& service) const {
  std::set<ServiceRoutes::End> found;
  for (const auto* slices : {&slices_, &terminating_}) {
    for (const auto& [name, ends] : *slices)
      std::ranges::copy_if(ends, std::inserter(found, found.end()),
                           [&](const ServiceRoutes::End& end) { return end.service == service; });
    if (!found.empty()) break;
  }
  return found;
}

/// A Service may also lead to pods that are no part of the test. They get no request of this load.
void ServiceEntry::update() {
  std::set<ServiceRoutes::End> ready;
  for (const auto& [workload, service] : services_) {
    for (ServiceRoutes::End end : ends_of(service)) {
      const auto pod = pods_.pods().find(end.pod);
      if (pod == pods_.pods().end() || pod->second.owner != workload) continue;
      end.service = workload.name;
      ready.insert(std::move(end));
    }
  }
  routes_.update(ready, os::monotonic_now());
}

bool ServiceEntry::has(const std::string& pod) const {
  return std::ranges::any_of(slices_, [&](const auto& slice) {
    return std::ranges::count(slice.second, pod, &ServiceRoutes::End::pod) > 0;
  });
}

Result<std::string> ServiceEntry::route(const WorkloadName& workload, const std::string& own,
                                        const std::set<std::string>& taken) {
  update();  // The watch of the pods may have been behind.
  const auto end = routes_.choose(workload.name, own, taken, os::monotonic_now());
  if (end) return end->address;
  return not_yet(fmt::format("the Service {}{}", services_.at(workload), kErrorNoReadyPod));
}

}  // namespace ordeal::env::k8s
