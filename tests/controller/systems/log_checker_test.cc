#include "controller/systems/external/log_checker.h"

#include "workloads/workload.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace ordeal::env {
namespace {

TEST(ForbiddenLines, AreSoughtInSubfoldersAndAnUnreadableLogIsNotClean) {
  const auto logs = std::filesystem::path(testing::TempDir()) / ("logs-" + std::to_string(::getpid()));
  std::filesystem::create_directories(logs / "n1/old");
  const auto verdict = [&] { return make_log_checker({"^panic"}, logs)->check({}, {}).verdict; };
  std::ofstream(logs / "n1/store.log") << "ready\n";
  EXPECT_EQ(verdict(), Verdict::kValid);
  std::filesystem::create_symlink("gone", logs / "n1/lost.log");
  EXPECT_EQ(verdict(), Verdict::kUnknown);
  std::ofstream(logs / "n1/old/store.log") << "panic: bad record\n";
  EXPECT_EQ(verdict(), Verdict::kInvalid);
  std::filesystem::remove_all(logs);
}

TEST(ForbiddenLines, OfAPodAreExcusedDuringItsDiskFault) {
  const auto logs = std::filesystem::path(testing::TempDir()) / ("pods-" + std::to_string(::getpid()));
  std::filesystem::create_directories(logs);
  std::ofstream(logs / "node-n1.log") << "ready\n";
  const auto marker =
      make_log_marker({"^panic"}, logs, [](NodeId) { return std::set<std::filesystem::path>(); });
  marker(make_op(kNemesisProcess, "start-disk", {},
                 Value::Map{{"fault", 1}, {"shape", "full"}, {"nodes", Value::List{"n1"}}}));
  const auto verdict = [&] { return make_log_checker({"^panic"}, logs)->check({}, {}).verdict; };
  std::ofstream(logs / "node-n1.log", std::ios::app) << "panic: no space\n";
  EXPECT_EQ(verdict(), Verdict::kValid);
  std::ofstream(logs / "node-n2.log") << "panic: no space\n";
  EXPECT_EQ(verdict(), Verdict::kInvalid);
  std::filesystem::remove_all(logs);
}

/// Tells a marker what happens to n1, whose own log is copied only after the run.
class LogExcuse : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(top_ / "nodes/n1"); }
  void TearDown() override { std::filesystem::remove_all(top_); }

  void log(const char* line) { std::ofstream(top_ / "app.log", std::ios::app) << line << '\n'; }
  void fault(const char* shape, bool lasting = false) {
    Value::Map value{{"fault", 1}, {"shape", shape}, {"nodes", Value::List{"n1"}}};
    if (lasting) value["lasting"] = true;
    marker_(make_op(kNemesisProcess, "start-disk", {}, std::move(value)));
  }
  void heal(int still_flipped = 0) {
    const Value::Map totals{{"n1", Value::Map{{"still_flipped", still_flipped}}}};
    complete(make_op(kNemesisProcess, "stop-disk", {},
                     Value::Map{{"fault", 1}, {"measured", Value::Map{{"totals", totals}}}}));
  }
  void restart_cold() {
    std::ofstream(top_ / "nodes/n1/output.log") << "ready\n";
    marker_(make_op(kNemesisProcess, "start-shutdown", {}, Value::Map{{"restart", "read-cold"}}));
  }
  void serve() { complete(make_op(ProcessId(0), "read", "x", {})); }
  [[nodiscard]] Verdict verdict() const {
    std::filesystem::copy_file(top_ / "app.log", top_ / "nodes/n1/app.log.1");
    const Finding finding = make_log_checker({"^panic"}, top_ / "nodes")->check({}, {});
    std::filesystem::remove(top_ / "nodes/n1/app.log.1");
    return finding.verdict;
  }

 private:
  void complete(Op op) {
    op.type = OpType::kOk;
    op.node = NodeId(1);
    marker_(op);
  }

  std::filesystem::path top_ =
      std::filesystem::path(testing::TempDir()) / ("excuse-" + std::to_string(::getpid()));
  std::function<void(const Op&)> marker_ =
      make_log_marker({"^panic"}, top_ / "nodes", [this](NodeId) { return std::set{top_ / "app.log"}; });
};

TEST_F(LogExcuse, LastsUntilTheNodeServesAfterTheHeal) {
  serve();
  fault("full");
  serve();
  log("panic: no space");
  EXPECT_EQ(verdict(), Verdict::kValid);
  heal();
  log("panic: torn record");
  serve();
  EXPECT_EQ(verdict(), Verdict::kValid);
  log("panic: no space");
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

TEST_F(LogExcuse, EndsWithTheHealAtANodeWithoutClients) {
  fault("flip-bit");
  log("panic: bad checksum");
  heal();
  EXPECT_EQ(verdict(), Verdict::kValid);
  log("panic: bad index");
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

TEST_F(LogExcuse, CoversAllThatFollowsAColdRestart) {
  restart_cold();
  serve();
  log("panic: lost the database");
  EXPECT_EQ(verdict(), Verdict::kValid);
}

TEST_F(LogExcuse, CoversNothingBeforeAColdRestart) {
  log("panic: lost the database");
  restart_cold();
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

TEST_F(LogExcuse, LastsAsLongAsTheDamage) {
  fault("flip-bit", /*lasting=*/true);
  heal(/*still_flipped=*/1);
  serve();
  log("panic: bad checksum");
  EXPECT_EQ(verdict(), Verdict::kValid);
}

TEST_F(LogExcuse, EndsWhenTheDamagedFileIsReplaced) {
  fault("flip-bit", /*lasting=*/true);
  heal(/*still_flipped=*/0);
  log("panic: bad index");
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

TEST_F(LogExcuse, DoesNotCoverEarlierLines) {
  log("panic: no space");
  fault("full");
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

TEST_F(LogExcuse, IsNotGivenForASlowDisk) {
  fault("slow");
  log("panic: timeout");
  EXPECT_EQ(verdict(), Verdict::kInvalid);
}

}  // namespace
}  // namespace ordeal::env
