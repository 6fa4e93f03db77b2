// `ordeal experiment` on real processes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>

#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::HasSubstr;

TEST(RealExperiment, IsConfirmedByTheSimulatorAndLinksItsRuns) {
  const TemporaryDirectory folder;
  const std::string file = folder.write("e.yaml", R"(version: 1
name: single
question: Does one node serve its clients correctly?
plan: {protocol: single-copy, nodes: 1, time_limit: 1s, load: {concurrency: 2, rate: 50}, expect: {operations: 1}}
runs: {sim: 6}
checks:
  - {measure: invalid, most: 0, in: all}
  - {measure: served, least: 50%}
)");
  const Finished finished = run_program({"ordeal", "experiment", file, "--store", folder.path() + "/store"},
                                        std::chrono::seconds(280));
  ASSERT_EQ(finished.exit_code, 0) << finished.out << finished.err;
  EXPECT_THAT(finished.out, HasSubstr("local: supported"));

  const std::filesystem::path results =
      std::filesystem::directory_iterator(folder.path() + "/store/experiments/single")->path();
  const std::string page = read_file(results / "report.html");
  EXPECT_THAT(page, HasSubstr("The simulator confirms the real result"));
  const std::size_t link = page.rfind("../../../single/");
  ASSERT_NE(link, std::string::npos);
  const std::filesystem::path run = (results / page.substr(link, page.find('"', link) - link)).parent_path();
  EXPECT_THAT(read_file(run / "run.json"), HasSubstr(R"("environment": "local")"));
}

TEST(RealExperiment, FollowsThePlanOfItsSystem) {
  const TemporaryDirectory folder;
  (void)folder.write("slow.py", R"(import http.server, sys, time
class Slow(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(0.2)
        self.send_response(200)
        self.end_headers()
http.server.socketserver.ThreadingTCPServer((sys.argv[1], 8080), Slow).serve_forever()
)");
  (void)folder.write("system.yaml", R"(version: 1
name: slow
independent_nodes: true
options: {timeout: 2s}
node: {processes: {server: [python3, "{{folder}}/slow.py", "{{ip}}"]}}
client: [ordeal, http-system, client, path=/, port=8080]
workloads: {requests: {generate: [ordeal, http-system, generate], check: [ordeal, http-system, check, path=/]}}
plan: {workload: {name: requests}, client: {operation_timeout: "{{timeout}}"}}
)");
  const std::string file = folder.write("e.yaml", R"(version: 1
name: fast
question: Is any request answered within 50 ms?
plan: {system: {folder: ., timeout: 50ms}, nodes: 1, time_limit: 1s, load: {concurrency: 1, rate: 20}, expect: {operations: 0}}
checks: [{measure: served, least: 1%}]
)");
  const Finished finished = run_program({"ordeal", "experiment", file, "--store", folder.path() + "/store"},
                                        std::chrono::seconds(280));
  EXPECT_EQ(finished.exit_code, 1) << finished.out << finished.err;
  EXPECT_THAT(finished.out, HasSubstr("local: refuted"));
}

}  // namespace
}  // namespace ordeal::test
