#include "controller/systems/application/outlines.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "os/files.h"
#include "os/json.h"

#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <regex>

namespace ordeal::env {
namespace {

namespace json = boost::json;
using Access = OutlinePort::Access;

std::uint16_t leading_port(const std::string& text) {
  return static_cast<std::uint16_t>(std::strtoul(text.c_str(), nullptr, 10));
}

/// Empty if it is no small file. Ignored: a file that cannot be read only gives no hint.
std::string small_file(const std::filesystem::path& path) {
  constexpr std::uint64_t kBytesMax = 64 << 10;
  if (std::error_code missing; !std::filesystem::is_regular_file(path, missing)) return {};
  const Result<std::string> text = os::read_file(path, kBytesMax);
  return text.ok() ? *text : "";
}

Entry health_request_of(const json::value& service) {
  std::string test;
  for (const json::value& word : os::list_at(service, "/healthcheck/test"))
    test += os::text_at(word, "") + " ";
  static const std::regex url(
      R"(\b(curl|wget|https?)\b.*?(localhost|127\.0\.0\.1|0\.0\.0\.0)(?=[:/'"]|\s+(?!localhost)|$)(:(\d{1,5})|:\$\{?\w+\}?)?(/[^\s'"|;&)$?]*)?)");
  constexpr std::size_t kSearchedBytesMax = 2000;  // std::regex recurses for each.
  test.resize(std::min(test.size(), kSearchedBytesMax));
  std::smatch found;
  if (!std::regex_search(test, found, url)) return {};
  // Without its query, which may hold a secret.
  Entry request{"", 0, found[5].matched ? found[5].str() : "/", test.find("https://") != std::string::npos};
  if (!found[3].matched) request.port = request.uses_tls ? 443 : 80;
  if (found[4].matched) request.port = leading_port(found[4]);
  // A variable stands for the port.
  if (request.port == 0) request.port = static_cast<std::uint16_t>(os::number_at(service, "/ports/0/target"));
  return request;
}

void add_declared_ports(const json::value& service, std::vector<OutlinePort>& ports) {
  for (const json::value& port : os::list_at(service, "/ports")) {
    if (os::text_at(port, "/protocol") == "udp") continue;
    const std::uint16_t outer = leading_port(os::text_at(port, "/published"));
    ports.push_back({static_cast<std::uint16_t>(os::number_at(port, "/target")),
                     outer == 0 ? Access::kIncidental : Access::kPublished,
                     protocol_named(os::text_at(port, "/name") + " " + os::text_at(port, "/app_protocol")),
                     outer});
  }
  for (const json::value& port : os::list_at(service, "/expose"))
    ports.push_back({leading_port(os::text_at(port, ""))});
  if (ports.empty()) ports.push_back({leading_port(os::text_at(service, "/environment/PORT"))});
  std::erase_if(ports, [](const OutlinePort& port) { return port.number == 0; });
  if (!ports.empty() || os::part_at(service, "/build").is_null()) return;
  const std::string file = os::text_at(service, "/build/dockerfile");
  const std::string steps = small_file(std::filesystem::path(os::text_at(service, "/build/context")) /
                                       (file.empty() ? "Dockerfile" : file));
  constexpr std::string_view kExpose = "\nEXPOSE ";
  if (const std::size_t at = steps.rfind(kExpose); at != std::string::npos) {
    if (const std::uint16_t port = leading_port(steps.substr(at + kExpose.size())); port != 0)
      ports.push_back({port});
  }
}

/// The port to which a proxy that reads labels or variables sends its requests. 0: it is not stated. None: no
/// such proxy leads here.
std::optional<std::uint16_t> routed_port(const json::value& service) {
  std::optional<std::uint16_t> port;
  if (os::object_at(service, "/environment").contains("VIRTUAL_HOST"))
    port = leading_port(os::text_at(service, "/environment/VIRTUAL_PORT"));
  for (const char* labels : {"/labels", "/deploy/labels"}) {
    for (const auto& label : os::object_at(service, labels)) {
      const std::string key(label.key());
      const std::string value = os::text_at(label.value(), "");
      const std::size_t digit = std::min(value.find_first_of("123456789"), value.size());
      if (key.starts_with("traefik.http.") || key == "caddy") port = port.value_or(0);
      if ((key.starts_with("traefik.") && !key.starts_with("traefik.tcp.") && key.ends_with(".port")) ||
          (key.starts_with("caddy") && key.ends_with("reverse_proxy")))
        port = leading_port(value.substr(digit));
    }
  }
  return port;
}

std::string settings_of_service(const json::value& service) {
  std::string settings;
  for (const auto& variable : os::object_at(service, "/environment"))
    settings += os::text_at(variable.value(), "") + "\n";
  for (const char* words : {"/entrypoint", "/command"}) {
    for (const json::value& word : os::list_at(service, words)) settings += " " + os::text_at(word, "");
  }
  for (const json::value& mount : os::list_at(service, "/volumes")) {
    if (os::text_at(mount, "/type") == "bind") settings += "\n" + small_file(os::text_at(mount, "/source"));
  }
  return settings;
}

}  // namespace

Outline outline_of_service(const std::string& name, const json::value& model,
                           const std::vector<std::string>& left_out) {
  const json::value& service = os::object_at(model, "/services").at(name);
  Outline outline{name, os::text_at(service, "/image"), !os::part_at(service, "/build").is_null(),
                  name == os::text_at(model, "/name")};
  const std::string text = ascii_lower(json::serialize(os::part_at(service, "/volumes")) + outline.image);
  outline.has_certificates =
      std::ranges::any_of(std::array{"acme", "caddy", "cert", "letsencrypt", "ssl", "tls"},
                          [&](const char* word) { return text.find(word) != std::string::npos; });
  outline.health = health_request_of(service);
  outline.settings = settings_of_service(service);
  outline.hosts = {name, os::text_at(service, "/container_name"), os::text_at(service, "/hostname")};
  for (const auto& network : os::object_at(service, "/networks")) {
    for (const json::value& alias : os::list_at(network.value(), "/aliases"))
      outline.hosts.insert(os::text_at(alias, ""));
  }
  for (const auto& need : os::object_at(service, "/depends_on")) outline.needs.emplace(need.key());
  add_declared_ports(service, outline.ports);
  std::optional<std::uint16_t> routed = routed_port(service);
  for (const std::string& gone : left_out) {
    const json::value& proxy = os::part_at(model, "/services/" + gone);
    const auto is_web = [](const json::value& port) {
      return os::number_at(port, "/target") == 80 || os::number_at(port, "/target") == 443;
    };
    if (std::ranges::any_of(os::list_at(proxy, "/ports"), is_web) &&
        os::object_at(proxy, "/depends_on").contains(name))
      routed = routed.value_or(0);
  }
  if (!routed) return outline;
  const std::uint16_t usual = outline.health.port != 0 ? outline.health.port
                              : outline.ports.empty()  ? std::uint16_t{80}
                                                       : outline.ports.front().number;
  outline.ports.push_back({*routed != 0 ? *routed : usual, Access::kRouted, OutlinePort::Protocol::kHttp});
  return outline;
}

}  // namespace ordeal::env
