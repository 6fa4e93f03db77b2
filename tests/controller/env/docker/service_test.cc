#include "controller/env/docker/copy/service.h"

#include <gmock/gmock.h>
#include <boost/json.hpp>

namespace ordeal::env::docker {
namespace {

Service service_of(const char* spec) {
  return {"web", boost::json::parse(spec), boost::json::object()};
}

TEST(ComposeService, IsCheckedEveryFiveSecondsDuringItsStartPeriod) {
  const Service service = service_of(R"({"healthcheck": {"interval": "60s", "start_period": "20s"}})");
  EXPECT_EQ(service.health_interval(seconds(19)), seconds(5));
  EXPECT_EQ(service.health_interval(seconds(20)), seconds(60));
}

TEST(ComposeService, KeepsTheSystemPathsMasked) {
  const Service service = service_of(R"({"security_opt": ["systempaths=unconfined", "no-new-privileges"]})");
  EXPECT_THAT(service.container_body({}, "agent"),
              ::testing::HasSubstr(R"("SecurityOpt":["no-new-privileges"])"));
}

}  // namespace
}  // namespace ordeal::env::docker
