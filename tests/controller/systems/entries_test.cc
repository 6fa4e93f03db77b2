// Which component and port an application's structure points to.

#include "controller/systems/application/compose_file.h"
#include "controller/systems/application/kubernetes_objects.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace ordeal::env {
namespace {

using ::testing::ElementsAre;

std::vector<std::string> entry_words(const Application& application) {
  std::vector<std::string> words;
  words.reserve(application.entries.size());
  for (const Entry& entry : application.entries)
    words.push_back(
        fmt::format("{}{}:{}{}", entry.uses_tls ? "tls " : "", entry.component, entry.port, entry.path));
  return words;
}

std::vector<std::string> entries_of_services(const std::string& services,
                                             const std::vector<std::string>& left_out = {}) {
  const ApplicationSource source{
      .kind = ApplicationSource::Kind::kCompose, .paths = {"/absent/compose.yaml"}, .left_out = left_out};
  return entry_words(parse_compose_model(R"({"services": {)" + services + "}}", source).value());
}

std::string published(int port) {
  return fmt::format(R"("ports": [{{"target": {0}, "published": "{0}"}}])", port);
}

std::vector<std::string> entries_of_objects(const std::string& text) {
  const ApplicationSource source{ApplicationSource::Kind::kManifests, {}};
  return entry_words(
      application_of_objects(parse_kubernetes_objects(text, "").value(), source, {"copy"}).value());
}

/// A Deployment with its Service.
std::string served(const std::string& name, const std::string& service, const std::string& container = "") {
  return fmt::format(
      "---\nkind: Service\nmetadata: {{name: {0}}}\nspec: {{selector: {{app: {0}}}, {1}}}\n"
      "---\nkind: Deployment\nmetadata: {{name: {0}}}\nspec: {{template: {{metadata: {{labels: {{app: "
      "{0}}}}},\n"
      "  spec: {{containers: [{{image: a, {2}}}]}}}}}}\n",
      name, service, container);
}

TEST(Entries, ToolsStoresAndMailPortsAreNoCandidates) {
  EXPECT_THAT(
      entries_of_services(fmt::format(R"("dbadmin": {{{}}}, "post": {{{}}}, "rows": {{{}}}, "shop": {{{}}})",
                                      published(8080), published(1025), published(5432), published(7001))),
      ElementsAre("shop:7001"));
}

TEST(Entries, TheCallerComesBeforeWhatItCalls) {
  EXPECT_THAT(
      entries_of_services(fmt::format(R"("a": {{{}}}, "b": {{{}, "environment": {{"A": "http://a:8000/"}}}})",
                                      published(8000), published(8080))),
      ElementsAre("b:8080", "a:8000"));
  EXPECT_THAT(entries_of_objects(served("a", "ports: [{port: 80}]") +
                                 served("b", "ports: [{port: 80}]", "env: [{value: a.copy.svc:80}]")),
              ElementsAre("b:80", "a:80"));
}

TEST(Entries, AWordThatOnlyLooksLikeAHostIsNoCall) {
  EXPECT_THAT(
      entries_of_services(fmt::format(
          R"("a": {{{}}}, "b": {{{}, "command": ["run", "a", "http://a.example.com", "http://data:80"]}})",
          published(8000), published(8080))),
      ElementsAre("a:8000", "b:8080"));
}

TEST(Entries, AComponentWithoutPortsGetsTheOneAtWhichItIsCalled) {
  EXPECT_THAT(entries_of_services(R"("a": {"environment": {"B": "http://b:7001"}}, "b": {})"),
              ElementsAre("b:7001"));
}

TEST(Entries, TheHealthCheckGivesThePathOnlyAtItsOwnPort) {
  const std::string check =
      R"("healthcheck": {"test": ["CMD-SHELL", "curl --noproxy localhost localhost:81/up?x=1"]})";
  EXPECT_THAT(entries_of_services(R"("a": {)" + check + "}"), ElementsAre("a:81/up"));
  EXPECT_THAT(entries_of_services(R"("a": {)" + check + ", " + published(8080) + "}"), ElementsAre("a:8080"));
  EXPECT_THAT(entries_of_objects(served("a", "ports: [{name: http, port: 8080}]",
                                        "readinessProbe: {httpGet: {port: 9000, path: /ready}}")),
              ElementsAre("a:8080"));
}

TEST(Entries, TheServersOwnAddressChoosesAmongItsPorts) {
  EXPECT_THAT(entries_of_services(R"("a": {"ports": [{"target": 4100}, {"target": 9400}],
                                           "environment": {"PUBLIC_URL": "http://localhost:9400/"}})"),
              ElementsAre("a:9400"));
}

TEST(Entries, NoPortIsMadeUp) {
  EXPECT_THAT(entries_of_services(R"("a": {}, "db": {)" + published(5432) + "}"), ElementsAre("a:0"));
}

TEST(Entries, ThePortIsNotOneOfUdp) {
  EXPECT_THAT(entries_of_services(R"("a": {"ports": [{"target": 80, "protocol": "udp"}, {"target": 8081}]})"),
              ElementsAre("a:8081"));
}

TEST(Entries, AServerWithCertificatesIsAskedOverTls) {
  const std::string ports = R"("a": {"ports": [{"target": 80}, {"target": 443}])";
  EXPECT_THAT(entries_of_services(ports + "}"), ElementsAre("a:80"));
  EXPECT_THAT(entries_of_services(ports + R"(, "volumes": [{"type": "volume", "target": "/certs"}]})"),
              ElementsAre("tls a:443"));
}

TEST(Entries, TheLabelsForAProxyThatIsLeftOutLeadToItsBackend) {
  EXPECT_THAT(
      entries_of_services(R"("a": {"labels": {"traefik.http.services.a.loadbalancer.server.port": "7001"}},
                                     "b": {"expose": ["80"]}, "proxy": {)" +
                              published(80) + "}",
                          {"proxy"}),
      ElementsAre("a:7001", "b:80"));
}

TEST(Entries, AnIngressChoosesTheServiceAndItsPort) {
  EXPECT_THAT(entries_of_objects(served("a", "type: NodePort, ports: [{port: 80}]") +
                                 served("b", "ports: [{port: 80}, {port: 81, targetPort: 7001}]") +
                                 "---\nkind: Ingress\nmetadata: {name: in}\n"
                                 "spec: {defaultBackend: {service: {name: b, port: {number: 81}}}}\n"),
              ElementsAre("b:7001", "a:80"));
}

}  // namespace
}  // namespace ordeal::env
