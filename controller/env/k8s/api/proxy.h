#pragma once
// Chooses the proxy for an API server by kubectl's rules. libcurl's own rules differ: they send loopback
// traffic to the proxy, read ALL_PROXY, prefer lower-case variables, and resolve names before SOCKS.

#include "common/result.h"

#include <string>
#include <string_view>

namespace ordeal::env::k8s {

/// HTTPS_PROXY, HTTP_PROXY and NO_PROXY. Each may be empty.
struct ProxyVariables {
  std::string https;
  std::string http;
  std::string exceptions;

  /// Of this process. An upper-case variable wins over its lower-case twin.
  [[nodiscard]] static ProxyVariables read();
};

/// The proxy as a URL for libcurl, or empty for a direct connection. `server` is a URL. `proxy_url` comes
/// from the kubeconfig. If it is set, it applies to every server, and `variables` are ignored.
/// kInvalidArgument: the proxy's URL is malformed, or its scheme is not http, https or socks5.
[[nodiscard]] Result<std::string> choose_proxy(const std::string& server, const std::string& proxy_url,
                                               const ProxyVariables& variables);

/// The URL without its user and password, for messages.
[[nodiscard]] std::string without_login(std::string_view url);

}  // namespace ordeal::env::k8s
