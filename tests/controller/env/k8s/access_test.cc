// Kubeconfigs and proxies, by kubectl's rules. tests/tools/cli/kubeconfig_test.py has the cases that
// need TLS, a proxy or a terminal.

#include "controller/env/k8s/api/api.h"
#include "controller/env/k8s/api/proxy.h"
#include "tests/controller/env/fake_server.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

#include <atomic>

namespace ordeal::env::k8s {
namespace {

std::string proxy_chosen(const std::string& server, const std::string& proxy_url,
                         const ProxyVariables& variables) {
  const auto proxy = choose_proxy(server, proxy_url, variables);
  return proxy.ok() ? *proxy : proxy.error().message;
}

TEST(KubernetesProxy, NoProxyHasKubectlsMeaning) {
  struct Case {
    const char* server;
    const char* exceptions;
    bool direct;
  };
  for (const Case& one : std::vector<Case>{{"127.0.0.1:6443", "", true},
                                           {"127.9.9.9", "", true},
                                           {"[::1]:6443", "", true},
                                           {"LocalHost:6443", "", true},
                                           {"128.0.0.1", "", false},
                                           {"api.test", "*", true},
                                           {"api.test", "other, API.test ,", true},
                                           {"a.api.test/prefix", "api.test", true},
                                           {"myapi.test", "api.test", false},
                                           {"api.test", ".api.test", false},
                                           {"a.api.test", "*.api.test", true},
                                           {"api.test", "api.test:443", true},
                                           {"api.test:6443", "api.test:443", false},
                                           {"10.1.2.3", "10.1.2.3", true},
                                           {"10.1.2.3", "2.3", false},
                                           {"10.1.2.3:6443", "10.1.2.3:1", false},
                                           {"10.15.2.3", "10.0.0.0/12", true},
                                           {"10.16.2.3", "10.0.0.0/12", false},
                                           {"10.1.2.3", "10.0.0.0/33,10.0.0.0/,/8,::/0,:,[", false},
                                           {"[fd00::5]:6443", "fd00::/8", true},
                                           {"[fd00::5]:6443", "fd00:0::5", true},
                                           {"[fd00::5]:6443", "[fd00::5]:1", false}}) {
    EXPECT_EQ(proxy_chosen(std::string("https://") + one.server, "", {"http://p:1", "", one.exceptions}),
              one.direct ? "" : "http://p:1")
        << one.server << " with " << one.exceptions;
  }
}

TEST(KubernetesProxy, TheServersSchemePicksTheVariableAndTheKubeconfigOverridesAll) {
  EXPECT_EQ(proxy_chosen("https://api", "", {"s:1", "p:2", ""}), "http://s:1");
  EXPECT_EQ(proxy_chosen("http://api", "", {"s:1", "p:2", ""}), "http://p:2");
  EXPECT_EQ(proxy_chosen("http://api", "", {"s:1", "", ""}), "");
  EXPECT_EQ(proxy_chosen("http://127.0.0.1", "http://own:3/", {"s:1", "p:2", "*"}), "http://own:3");
}

TEST(KubernetesProxy, ItsUrlGetsKubectlsDefaults) {
  EXPECT_EQ(proxy_chosen("https://api", "http://me:Word@p", {}), "http://me:Word@p:80");
  EXPECT_EQ(proxy_chosen("https://api", "https://[fd00::1]", {}), "https://[fd00::1]:443");
  EXPECT_EQ(proxy_chosen("https://api", "socks5://p", {}), "socks5h://p:1080");
  for (const char* bad : {"ftp://me:secret@p", "http://me:secret@", "http://me:secret@p:port"})
    EXPECT_THAT(
        proxy_chosen("https://api", bad, {}),
        testing::AllOf(testing::StartsWith("invalid proxy"), testing::Not(testing::HasSubstr("secret"))));
}

Result<Access> access_with(const std::string& cluster, const std::string& context, const std::string& user) {
  const test::TemporaryDirectory folder;
  return read_kubeconfig(
      {folder.write("config", fmt::format("clusters: [{{name: c, cluster: {{{}}}}}]\n"
                                          "contexts: [{{name: x, context: {{cluster: c, {}}}}}]\n"
                                          "users: [{{name: u, user: {{{}}}}}]\n",
                                          cluster, context, user))},
      "x");
}

TEST(KubeconfigAccess, NamesItsContextAndCluster) {
  const auto access = access_with("server: 'https://api'", "", "");
  ASSERT_TRUE(access.ok()) << access.error().message;
  EXPECT_EQ(access->context, "x");
  EXPECT_EQ(access->cluster, "c");
}

TEST(KubeconfigAccess, RefusesWhatCannotWork) {
  const auto refusal = [](const char* cluster, const char* context, const char* user) {
    const auto access = access_with(cluster, context, user);
    return access.ok() || access.error().code != ErrorCode::kInvalidArgument ? "" : access.error().message;
  };
  for (const char* cluster : {"", "server: 'ftp://api'", "server: 'api:1/path'", "server: 'https://'"})
    EXPECT_THAT(refusal(cluster, "", ""), testing::HasSubstr("invalid server")) << cluster;
  const char* good = "server: 'https://api'";
  EXPECT_THAT(refusal(good, "user: typo", ""), testing::HasSubstr("has no user 'typo'"));
  EXPECT_THAT(refusal(good, "user: u", "client-key-data: 'a2V5!'"), testing::HasSubstr("not base64"));
  EXPECT_THAT(refusal(good, "user: u", "exec: {args: [a]}"), testing::HasSubstr("needs a `command`"));
  EXPECT_THAT(refusal(good, "user: u", "exec: {command: a, interactiveMode: Often}"),
              testing::HasSubstr("invalid interactiveMode 'Often'"));
}

/// How often a server that always gives this status and header is asked.
int requests_until_refusal(int status, const std::string& header) {
  std::atomic<int> count = 0;
  const FakeNode server([&](const std::string&) {
    ++count;
    return fmt::format("HTTP/1.1 {} X\r\n{}Connection: close\r\nContent-Length: 0\r\n\r\n", status, header);
  });
  Access access;
  access.server = fmt::format("http://127.0.0.1:{}", server.port());
  EXPECT_FALSE(Api(access).ask({"POST", "/pods", "{}"}).ok());
  return count;
}

TEST(KubernetesRetries, AServerErrorIsRetriedOnlyIfTheServerAsksForIt) {
  EXPECT_EQ(requests_until_refusal(503, "retry-after: 0\r\n"), 11);
  EXPECT_EQ(requests_until_refusal(429, "Retry-After: 0\r\n"), 11);
  EXPECT_EQ(requests_until_refusal(503, ""), 1);
  EXPECT_EQ(requests_until_refusal(403, "Retry-After: 0\r\n"), 1);
}

}  // namespace
}  // namespace ordeal::env::k8s
