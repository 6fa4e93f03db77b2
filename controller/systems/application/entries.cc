#include "controller/systems/application/entries.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <map>
#include <optional>
#include <tuple>

namespace ordeal::env {
namespace {

using Protocol = OutlinePort::Protocol;
using Access = OutlinePort::Access;

constexpr std::array kWebPorts = {80, 3000, 4000, 5000, 8000, 8080};
constexpr std::array kTlsPorts = {443, 8443, 9443};
/// Of databases, caches and brokers.
constexpr std::array kStorePorts = {1433, 1521, 2181, 2379, 3306,  4222,  5432,  5672,
                                    6379, 6432, 9042, 9092, 11211, 26257, 26379, 27017};
/// Of SSH, mail, DNS, debuggers, telemetry and gRPC.
constexpr std::array kOtherPorts = {21,   22,   25,   53,   465,  587,   993,  1025,
                                    2222, 4317, 4318, 5005, 9229, 35729, 50051};

// Words in the name of a component or of its image. Each may be a part of a longer word.
constexpr std::string_view kStoreWords =
    "postgres postgis mysql mariadb mssql mongo redis valkey memcache rabbit kafka zookeeper cassandra "
    "clickhouse minio search solr database pgbouncer cache";
constexpr std::string_view kToolWords =
    "admin mailhog mailpit maildev mailcatch smtp exporter metric monitor collector prometheus jaeger zipkin "
    "loki flower swagger debug webhook injector controller worker scheduler commander insight mongo-express "
    "pgweb selenium";
/// Whole words.
constexpr std::string_view kFrontWords =
    "web webserver webapp www front frontend ui app site gateway gw proxy nginx caddy envoy haproxy traefik "
    "kong apisix";
constexpr std::string_view kServerWords = "api server backend";

template <class Ports>
bool is_among(const Ports& ports, std::uint16_t port) {
  return std::ranges::count(ports, port) > 0;
}

bool has_part(const std::string& text, std::string_view parts) {
  return std::ranges::any_of(split_at(parts, " "),
                             [&](std::string_view part) { return text.find(part) != std::string::npos; });
}

bool has_word(const std::string& text, std::string_view words) {
  const std::vector<std::string_view> own = split_at(text, " ._-");
  return std::ranges::find_first_of(own, split_at(words, " ")) != own.end();
}

/// Without what all names begin with, such as the name of a release.
std::string own_name(const Outline& outline, const std::vector<Outline>& all) {
  std::size_t common = 0;
  for (std::size_t dash = 0; (dash = outline.name.find_first_of("-_", dash)) != std::string::npos; ++dash) {
    const auto shares = [&](const Outline& other) {
      return other.name.starts_with(outline.name.substr(0, dash + 1));
    };
    if (std::ranges::all_of(all, shares)) common = dash + 1;
  }
  return ascii_lower(outline.name.substr(common));
}

std::string image_name(const Outline& outline) {
  const std::string last = outline.image.substr(outline.image.rfind('/') + 1);
  return ascii_lower(last.substr(0, last.find_first_of(":@")));
}

/// The port at which the settings address this host, or 0 if they name none. None: they do not address it.
std::optional<OutlinePort> find_mention(const std::string& settings, const std::string& host) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  const std::string text = "\n\n" + settings + "\n";
  std::optional<OutlinePort> found;
  for (std::size_t at = 2; !host.empty() && (at = text.find(host, at)) != std::string::npos; ++at) {
    std::size_t end = at + host.size();
    if (is_in_name(text[at - 1]) || text[at - 1] == '.' || is_in_name(text[end])) continue;
    const std::size_t domain = end;
    while (is_in_name(text[end]) || text[end] == '.') ++end;
    if (end > domain && text.substr(domain, end - domain).find(".svc") == std::string::npos) continue;
    const std::string_view before = std::string_view(text).substr(0, at);
    const auto port =
        static_cast<std::uint16_t>(text[end] == ':' ? std::strtoul(&text[end + 1], nullptr, 10) : 0);
    // A bare word may be anything, unless it is a whole value.
    if (port == 0 && !before.ends_with("//") && !before.ends_with('@') &&
        !(before.ends_with('\n') && text[end] == '\n'))
      continue;
    const bool is_http = before.ends_with("http://");
    if (!found || found->number == 0)
      found = {port == 0 && is_http ? std::uint16_t{80} : port, Access::kInner,
               is_http ? Protocol::kHttp : Protocol::kUnknown};
  }
  return found;
}

/// What each component calls. One that declares no port gets those at which the others call it.
std::map<std::string, std::set<std::string>> find_calls(std::vector<Outline>& all) {
  std::map<std::string, std::set<std::string>> calls;
  for (Outline& callee : all) {
    const bool lacks_port = callee.ports.empty();
    for (const Outline& caller : all) {
      bool is_called = caller.needs.contains(callee.name);
      for (const std::string& host : callee.hosts) {
        const std::optional<OutlinePort> port = find_mention(caller.settings, host);
        is_called = is_called || port;
        if (port && port->number != 0 && lacks_port) callee.ports.push_back(*port);
      }
      if (is_called && &caller != &callee) calls[caller.name].insert(callee.name);
    }
  }
  return calls;
}

Protocol protocol_of(const Outline& outline, const OutlinePort& port) {
  if (port.number == outline.health.port) return outline.health.uses_tls ? Protocol::kHttps : Protocol::kHttp;
  if (is_among(kStorePorts, port.number) || is_among(kOtherPorts, port.number)) return Protocol::kOther;
  if (port.protocol != Protocol::kUnknown) return port.protocol;
  // A server is often told its own public address.
  if (const std::optional<OutlinePort> own = find_mention(outline.settings, "localhost");
      own && own->protocol == Protocol::kHttp && (own->number == port.number || own->number == port.outer))
    return Protocol::kHttp;
  if (is_among(kTlsPorts, port.number)) return Protocol::kHttps;
  return is_among(kWebPorts, port.number) || port.outer == 80 ? Protocol::kHttp : Protocol::kUnknown;
}

/// None: it has no port that may speak HTTP.
std::optional<OutlinePort> best_port(const Outline& outline) {
  std::vector<OutlinePort> ports = outline.ports;
  if (outline.health.port != 0) ports.push_back({outline.health.port, Access::kHeadless});
  for (OutlinePort& port : ports) port.protocol = protocol_of(outline, port);
  std::erase_if(ports, [](const OutlinePort& port) { return port.protocol == Protocol::kOther; });
  if (ports.empty()) return std::nullopt;
  return *std::ranges::max_element(ports, {}, [&](const OutlinePort& port) {
    // A server with certificates usually answers plain HTTP only with a redirect.
    const bool ends_tls = port.number == 443 && outline.has_certificates;
    return std::tuple(port.access, ends_tls, port.protocol == Protocol::kHttp,
                      port.number == outline.health.port, port.protocol == Protocol::kUnknown);
  });
}

/// What the outline of one component says by itself.
struct Traits {
  std::optional<OutlinePort> port;
  bool is_store = false;
  bool is_tool = false;
  int score = 0;
};

Traits traits_of(const Outline& outline, const std::vector<Outline>& all) {
  constexpr std::array kAccessScores = {-5, 0, 12, 35, 45};
  const std::string name = own_name(outline, all);
  const std::string names = name + " " + image_name(outline);
  Traits traits{best_port(outline)};
  traits.is_tool = has_part(names, kToolWords);
  traits.is_store = !traits.is_tool && !has_word(name, kFrontWords) &&
                    (has_part(names, kStoreWords) || has_word(name, "db") ||
                     std::ranges::any_of(outline.ports, [](const OutlinePort& port) {
                       return is_among(kStorePorts, port.number);
                     }));
  if (traits.port) {
    traits.score += kAccessScores.at(static_cast<std::size_t>(traits.port->access));
    // A server with many unusual ports speaks many protocols.
    traits.score += traits.port->protocol != Protocol::kUnknown ? 20 : outline.ports.size() <= 2 ? 12 : 8;
  } else if (!outline.ports.empty()) {
    traits.score -= 60;
  }
  traits.score += has_word(names, kFrontWords) ? 8 : has_word(name, kServerWords) ? 5 : 0;
  traits.score += (outline.is_built ? 5 : 0) + (outline.is_namesake ? 10 : 0);
  traits.score -= traits.is_tool || traits.is_store ? 60 : 0;
  return traits;
}

std::set<std::string> reached_from(const std::string& name,
                                   std::map<std::string, std::set<std::string>>& calls) {
  std::set<std::string> reached;
  for (std::vector<std::string> open = {name}; !open.empty();) {
    const std::string caller = std::move(open.back());
    open.pop_back();
    for (const std::string& callee : calls[caller]) {
      if (callee != name && reached.insert(callee).second) open.push_back(callee);
    }
  }
  return reached;
}

Entry entry_of(const Outline& outline, const std::optional<OutlinePort>& port) {
  if (!port) return {outline.name};
  return {outline.name, port->number, port->number == outline.health.port ? outline.health.path : "",
          port->protocol == Protocol::kHttps};
}

}  // namespace

Protocol protocol_named(const std::string& name) {
  const std::string lower = ascii_lower(name);
  if (has_part(lower, "grpc metric prom smtp ssh amqp gossip transport debug")) return Protocol::kOther;
  if (has_part(lower, "https")) return Protocol::kHttps;
  return has_part(lower, "http") || has_word(lower, "web api ui") ? Protocol::kHttp : Protocol::kUnknown;
}

std::vector<Assessment> assess_components(std::vector<Outline> outlines) {
  auto calls = find_calls(outlines);
  std::map<std::string, Traits> traits;
  for (const Outline& outline : outlines) traits[outline.name] = traits_of(outline, outlines);
  const auto is_tool = [&](const std::string& name) { return traits.at(name).is_tool; };
  const auto is_store = [&](const std::string& name) {
    return traits.contains(name) && traits.at(name).is_store;
  };
  std::vector<Assessment> all;
  for (const Outline& outline : outlines) {
    const Traits& own = traits.at(outline.name);
    const std::set<std::string>& callees = calls[outline.name];
    Assessment& each = all.emplace_back(Assessment{entry_of(outline, own.port), own.score});
    // A dashboard calls only the monitors.
    const bool shows_tools = !callees.empty() && !outline.is_built && std::ranges::all_of(callees, is_tool);
    const int reached = static_cast<int>(reached_from(outline.name, calls).size());
    each.score += shows_tools ? -15 : reached == 0 ? 0 : 8 + 2 * std::min(reached, 5);
    each.is_candidate = own.port && !own.is_tool && !own.is_store;
    each.holds_data = own.is_store || std::ranges::any_of(own.is_tool ? outline.needs : callees, is_store);
    bool is_behind_another = false;
    for (const auto& [caller, its] : traits) {
      if (!calls[caller].contains(outline.name)) continue;
      each.is_called = true;
      is_behind_another =
          is_behind_another ||
          (own.port && its.port && its.port->protocol != Protocol::kUnknown && !its.is_tool &&
           !its.is_store && its.port->access >= own.port->access && !callees.contains(caller));
    }
    each.score -= is_behind_another ? 10 : 0;
  }
  // Authors tend to give their main service the lowest port.
  std::ranges::stable_sort(all, {}, [&](const Assessment& each) {
    const std::optional<OutlinePort>& port = traits.at(each.entry.component).port;
    return std::pair(-each.score, port ? port->outer : std::uint16_t{0});
  });
  return all;
}

std::vector<Entry> entries_among(const std::vector<Assessment>& all) {
  std::vector<Entry> entries;
  for (const Assessment& each : all) {
    if (entries.empty() || each.is_candidate) entries.push_back(each.entry);
  }
  return entries;
}

bool can_do_without(const std::vector<Assessment>& all, const std::string& name, bool serves_machine) {
  const auto own = std::ranges::find(all, name, [](const Assessment& each) { return each.entry.component; });
  if (own == all.end()) return serves_machine;  // It is a job.
  if (own->holds_data) return false;
  if (!serves_machine) return own != all.begin() && !own->is_called && !own->is_candidate;
  return own != all.begin() || std::any_of(own + 1, all.end(), [](const Assessment& other) {
           return other.is_candidate || other.score > 0;
         });
}

}  // namespace ordeal::env
