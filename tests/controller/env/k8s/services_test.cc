#include "controller/env/k8s/api/services.h"

#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kRedisSlices = R"({"items":[
  {"ports":[{"name":"db","port":7000},{"name":"metrics","port":9121}],
   "endpoints":[{"addresses":["10.1.0.5"],"conditions":{"ready":false}}]},
  {"ports":[{"name":"db","port":7000}],"endpoints":[{"addresses":["fd00::5"]}]}]})";

std::string behind_service(const char* to, const std::string& spec, const char* slices = kRedisSlices) {
  const auto found = parse_service(
      *parse_remote(to),
      R"({"spec":{"ports":[{"name":"db","port":6379},{"name":"metrics","port":9121}],)" + spec + "}}",
      slices);
  if (!found.ok()) return found.error().message;
  std::string text;
  for (const Remote& remote : *found) text += (text.empty() ? "" : " ") + with_port(remote.name, remote.port);
  return text;
}

TEST(KubernetesServices, AServiceIsItsClusterIpAndThePortsOfItsEndpoints) {
  EXPECT_EQ(behind_service("service/redis", R"("clusterIPs":["10.2.0.1"])"),
            "10.1.0.5:7000 10.1.0.5:9121 10.2.0.1 [fd00::5]:7000");
  EXPECT_EQ(behind_service("service/redis:6379", R"("clusterIPs":["10.2.0.1"])"),
            "10.1.0.5:7000 10.2.0.1:6379 [fd00::5]:7000");
}

TEST(KubernetesServices, HeadlessAndExternalServicesHaveNoClusterIp) {
  EXPECT_EQ(behind_service("service/redis:9121", R"("clusterIPs":["None"])"), "10.1.0.5:9121");
  EXPECT_EQ(behind_service("service/redis:1", R"("externalName":"db.example")", "{}"), "db.example:1");
}

TEST(KubernetesServices, AServiceWithoutThePortOrAnAddressIsAnError) {
  EXPECT_THAT(behind_service("service/redis:7000", R"("clusterIPs":["10.2.0.1"])"),
              testing::HasSubstr("has no port 7000"));
  EXPECT_THAT(behind_service("service/redis", R"("clusterIPs":["None"])", "{}"),
              testing::HasSubstr("neither a cluster IP nor an endpoint"));
}

}  // namespace
}  // namespace ordeal::env::k8s
