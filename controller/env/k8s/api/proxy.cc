#include "controller/env/k8s/api/proxy.h"

#include "common/user_text.h"
#include "os/process.h"

#include <fmt/format.h>

#include <arpa/inet.h>

#include <array>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <optional>
#include <sstream>

namespace ordeal::env::k8s {
namespace {

struct ProxyUrl {
  std::string scheme;  ///< in lower case, as is the host
  std::string login;   ///< "user:password@"
  std::string host;    ///< without the brackets of IPv6
  std::string port;
};

/// A part that is missing stays empty. A bare IPv6 address is taken as a host.
ProxyUrl split_proxy_url(std::string_view text) {
  ProxyUrl url;
  if (const std::size_t end = text.find("://"); end != std::string_view::npos) {
    url.scheme = ascii_lower(text.substr(0, end));
    text.remove_prefix(end + 3);
  }
  text = text.substr(0, text.find('/'));
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    url.login = text.substr(0, at + 1);
    text.remove_prefix(at + 1);
  }
  const std::size_t colon = text.rfind(':');
  if (colon != std::string_view::npos && (text.find(':') == colon || text[colon - 1] == ']')) {
    url.port = text.substr(colon + 1);
    text = text.substr(0, colon);
  }
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  url.host = ascii_lower(text);
  return url;
}

/// An IPv6 address, or an IPv4 address in its mapped form, ::ffff:1.2.3.4.
using ProxyAddress = std::array<std::uint8_t, 16>;

std::optional<ProxyAddress> parse_proxy_address(const std::string& host) {
  ProxyAddress address{};
  const std::string text = host.find(':') == std::string::npos ? "::ffff:" + host : host;
  if (::inet_pton(AF_INET6, text.c_str(), address.data()) != 1) return std::nullopt;
  return address;
}

/// `subnet`: "10.0.0.0/8" or "fd00::/8".
bool subnet_holds(const std::string& subnet, const std::string& host) {
  const std::size_t slash = subnet.find('/');
  const auto base = parse_proxy_address(subnet.substr(0, slash));
  const auto address = parse_proxy_address(host);
  const bool ipv4 = subnet.find(':') == std::string::npos;
  const char* end = subnet.data() + subnet.size();
  std::size_t bits = 0;
  const auto parsed = std::from_chars(subnet.data() + slash + 1, end, bits);
  if (!base || !address || parsed.ec != std::errc() || parsed.ptr != end || bits > (ipv4 ? 32U : 128U) ||
      ipv4 != (host.find(':') == std::string::npos))
    return false;
  if (ipv4) bits += 96;
  for (std::size_t bit = 0; bit < bits; ++bit) {
    if ((((*base)[bit / 8] ^ (*address)[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

/// `entry`: one item of NO_PROXY.
bool exception_matches(const std::string& entry, const ProxyUrl& server) {
  if (entry == "*") return true;
  if (entry.find('/') != std::string::npos) return subnet_holds(entry, server.host);
  ProxyUrl exception = split_proxy_url(entry);
  if (exception.host.empty() || (!exception.port.empty() && exception.port != server.port)) return false;
  if (const auto address = parse_proxy_address(server.host))
    return address == parse_proxy_address(exception.host);
  if (exception.host.starts_with("*.")) exception.host.erase(0, 1);
  if (exception.host.starts_with('.')) return server.host.ends_with(exception.host);
  return server.host == exception.host || server.host.ends_with("." + exception.host);
}

bool bypasses_proxy(const ProxyUrl& server, std::string exceptions) {
  std::erase_if(exceptions, [](unsigned char c) { return std::isspace(c) != 0; });
  if (server.host == "localhost") return true;
  std::istringstream entries("127.0.0.0/8,::1," + exceptions);
  for (std::string entry; std::getline(entries, entry, ',');) {
    if (exception_matches(entry, server)) return true;
  }
  return false;
}

Result<std::string> proxy_for_curl(const std::string& text, std::string_view source) {
  ProxyUrl proxy = split_proxy_url(text);
  if (proxy.scheme.empty()) proxy.scheme = "http";
  // The server's name may only be known behind the proxy, as with `ssh -D`.
  if (proxy.scheme == "socks5") proxy.scheme = "socks5h";
  const bool socks = proxy.scheme == "socks5h";
  if (proxy.port.empty()) proxy.port = socks ? "1080" : proxy.scheme == "https" ? "443" : "80";
  if ((!socks && proxy.scheme != "http" && proxy.scheme != "https") || proxy.host.empty() ||
      proxy.port.find_first_not_of("0123456789") != std::string::npos)
    return invalid_argument(
        fmt::format("invalid proxy '{}' in {}. Write it as http://HOST:PORT, https://HOST:PORT or "
                    "socks5://HOST:PORT",
                    terminal_text(without_login(text)), source));
  if (proxy.host.find(':') != std::string::npos) proxy.host = "[" + proxy.host + "]";
  return fmt::format("{}://{}{}:{}", proxy.scheme, proxy.login, proxy.host, proxy.port);
}

}  // namespace

ProxyVariables ProxyVariables::read() {
  const auto either = [](const char* upper, const char* lower) {
    return os::variable(upper).empty() ? os::variable(lower) : os::variable(upper);
  };
  return {either("HTTPS_PROXY", "https_proxy"), either("HTTP_PROXY", "http_proxy"),
          either("NO_PROXY", "no_proxy")};
}

Result<std::string> choose_proxy(const std::string& server, const std::string& proxy_url,
                                 const ProxyVariables& variables) {
  if (!proxy_url.empty()) return proxy_for_curl(proxy_url, "the kubeconfig's proxy-url");
  ProxyUrl url = split_proxy_url(server);
  const bool secure = url.scheme == "https";
  if (url.port.empty()) url.port = secure ? "443" : "80";
  const std::string& proxy = secure ? variables.https : variables.http;
  if (proxy.empty() || bypasses_proxy(url, variables.exceptions)) return std::string();
  return proxy_for_curl(proxy, secure ? "HTTPS_PROXY" : "HTTP_PROXY");
}

std::string without_login(std::string_view url) {
  const std::size_t at = url.rfind('@');
  if (at == std::string_view::npos) return std::string(url);
  const std::size_t scheme = url.find("://");
  return std::string(url.substr(0, scheme < at ? scheme + 3 : 0)).append(url.substr(at + 1));
}

}  // namespace ordeal::env::k8s
