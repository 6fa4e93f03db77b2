// Client programs that do what they should not, as small shell scripts.

#include "controller/systems/external/client_programs.h"

#include "os/clocks.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/resource.h>

#include <csignal>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>

namespace ordeal::env {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

/// The id of a line that was read into $line.
const std::string kId = R"(id=${line#*:}; id=${id%%,*}; )";

class ClientProgram : public testing::Test {
 protected:
  ClientPrograms& run(const std::string& script, std::map<std::string, std::string> names = {}) {
    ClientPrograms::Options options;
    options.names = std::move(names);
    options.command = {"sh", "-c", script};
    options.folder = folder_.path();
    options.logs = folder_.path() + "/logs";
    options.start_interval = milliseconds(1);
    options.silence_max = silence_max_;
    options.log_part_bytes = 1000;
    options.nodes = {{"n1", "10.0.0.2"}, {"n2", "10.0.0.3"}};
    programs_ = std::make_unique<ClientPrograms>(
        std::move(options), transport_, [this](const std::string& what) { failures_.push_back(what); });
    return *programs_;
  }

  /// The next answer; a program that does not give one within a minute fails the test.
  ClientPrograms::Answer ask(const std::string& object = R"({"f":"read"})") {
    std::optional<ClientPrograms::Answer> answer;
    programs_->ask("one", object, [&](ClientPrograms::Answer heard) { answer = std::move(heard); });
    wait_until([&] { return answer.has_value(); });
    return answer.value_or(ClientPrograms::Answer());
  }

  void wait_until(const std::function<bool()>& done) {
    const MonotonicTime end = os::monotonic_now() + seconds(60);
    while (!done() && os::monotonic_now() < end) {
      programs_->run_due(os::monotonic_now());
      if (!done())
        transport_.wait(
            std::min(programs_->next_due().value_or(end), os::monotonic_now() + milliseconds(50)));
    }
    EXPECT_TRUE(done());
  }

  test::TemporaryDirectory folder_;
  Transport transport_;
  Duration silence_max_ = seconds(60);
  std::vector<std::string> failures_;
  std::unique_ptr<ClientPrograms> programs_;
};

TEST_F(ClientProgram, GetsTheNamesOfAttachedNodesAlsoAfterOneHasMoved) {
  run("while read -r line; do " + kId + R"(echo "{\"id\":$id,\"heard\":$line}"; done)", {{"db-1", "n2"}})
      .move("n2", "10.0.0.9");
  EXPECT_THAT(ask().line, HasSubstr(R"("n2":"10.0.0.9"},"names":{"db-1":"n2"},"f":"read"})"));
}

TEST_F(ClientProgram, GetsIdAndAddressesAndKeepsRunning) {
  run("while read -r line; do " + kId + R"(echo "{\"id\":$id,\"pid\":$$,\"heard\":$line}"; done)");
  const ClientPrograms::Answer first = ask();
  ASSERT_TRUE(first.answered) << first.reason;
  EXPECT_THAT(first.line, HasSubstr(R"({"id":1,"nodes":{"n1":"10.0.0.2","n2":"10.0.0.3"},"f":"read"})"));
  const auto pid_of = [](const std::string& line) {
    const std::size_t at = line.find("\"pid\"");
    return line.substr(at, line.find(',', at) - at);
  };
  EXPECT_EQ(pid_of(first.line), pid_of(ask().line));
}

TEST_F(ClientProgram, IsNeverRoutedToTwoAddressesOfOneNode) {
  run("while read -r line; do " + kId + R"(echo "{\"id\":$id,\"pid\":$$}"; done)");
  const auto pid_for = [&](const std::string& address) {
    std::string line;
    programs_->ask("one", R"({"f":"read"})", [&](const ClientPrograms::Answer& heard) { line = heard.line; },
                   {"n1", address});
    wait_until([&] { return !line.empty(); });
    return line.substr(line.find("pid"));
  };
  const std::string first = pid_for("10.0.0.2");
  const std::string second = pid_for("10.0.0.7");
  EXPECT_NE(first, second);
  EXPECT_EQ(pid_for("10.0.0.2"), first);
  EXPECT_EQ(pid_for("10.0.0.7"), second);
  programs_->move("n1", "10.0.0.7");
  EXPECT_NE(pid_for("10.0.0.7"), first);
}

TEST_F(ClientProgram, ThatDiesLeavesAnUnknownOutcomeAndItsLastWords) {
  run("read -r line; echo 'no such table' >&2; exit 3");
  const ClientPrograms::Answer answer = ask();
  EXPECT_FALSE(answer.answered);
  EXPECT_TRUE(answer.sent);
  EXPECT_THAT(answer.reason, HasSubstr("exit code 3"));
  ASSERT_EQ(failures_.size(), 1u);
  EXPECT_THAT(failures_[0], AllOf(HasSubstr("exit code 3"), HasSubstr("no such table")));
}

TEST_F(ClientProgram, ThatPrintsGarbageIsStartedAnew) {
  run("read -r line; " + kId +
      R"([ -e again ] && again=yes; touch again; )"
      R"([ "$again" ] && echo "{\"id\":$id}" || echo 'connected!'; read -r line)");
  EXPECT_THAT(ask().reason, HasSubstr("connected!"));
  EXPECT_TRUE(ask().answered);
}

TEST_F(ClientProgram, ThatAnswersAnotherIdIsNotBelieved) {
  run(R"(while read -r line; do echo '{"id":77,"type":"ok"}'; done)");
  const ClientPrograms::Answer answer = ask();
  EXPECT_FALSE(answer.answered);
  EXPECT_TRUE(answer.sent);
  EXPECT_THAT(answer.reason, HasSubstr("answered request 77"));
}

TEST_F(ClientProgram, ThatAnswersTwiceIsNotBelievedAgain) {
  run("while read -r line; do " + kId + R"(echo "{\"id\":$id}"; echo "{\"id\":$id}"; done)");
  EXPECT_TRUE(ask().answered);
  wait_until([&] { return !failures_.empty(); });
  EXPECT_THAT(failures_[0], HasSubstr("already answered or never sent"));
  EXPECT_TRUE(ask().answered);  // by a new program
}

TEST_F(ClientProgram, ThatIsLateGoesOn) {
  run("while read -r line; do " + kId + R"([ "$id" = 1 ] && until [ -e go ]; do sleep 0.01; done; )" +
      R"(echo "{\"id\":$id,\"pid\":$$}"; done)");
  const ClientPrograms::Id id =
      programs_->ask("one", "{}", [](const ClientPrograms::Answer&) { FAIL() << "it was cancelled"; });
  programs_->cancel(id);
  std::optional<ClientPrograms::Answer> answer;
  programs_->ask("one", "{}", [&](ClientPrograms::Answer heard) { answer = std::move(heard); });
  static_cast<void>(folder_.write("go", ""));
  wait_until([&] { return answer.has_value(); });
  EXPECT_TRUE(answer->answered) << answer->reason;
  EXPECT_THAT(failures_, testing::IsEmpty());
}

TEST_F(ClientProgram, ThatHangsIsReplaced) {
  silence_max_ = milliseconds(1);
  run("[ -e again ] && { read -r line; " + kId +
      R"(echo "{\"id\":$id}"; }; touch again; read -r line; read -r line; read -r line)");
  const ClientPrograms::Id id =
      programs_->ask("one", "{}", [](const ClientPrograms::Answer&) { FAIL() << "it was cancelled"; });
  wait_until([&] { return std::filesystem::exists(folder_.path() + "/again"); });
  programs_->cancel(id);
  wait_until([&] { return !failures_.empty(); });
  EXPECT_THAT(failures_[0],
              AllOf(HasSubstr("did not answer in time"), HasSubstr("must flush standard output")));
  EXPECT_TRUE(ask().answered);
}

TEST_F(ClientProgram, TenFailuresInARowEndTheRunWithTheLastWords) {
  run("echo 'no module named toydb' >&2; exit 1");
  for (int i = 0; i < 10 && !programs_->broken(); ++i) EXPECT_FALSE(ask().answered);
  ASSERT_TRUE(programs_->broken());
  EXPECT_THAT(*programs_->broken(),
              AllOf(HasSubstr("10 times in a row"), HasSubstr("no module named toydb")));
}

TEST_F(ClientProgram, ThatFloodsItsLogKeepsTheStartAndTheEnd) {
  run("read -r line; " + kId +
      R"({ echo first; seq 100000; echo last; } >&2; echo "{\"id\":$id}"; read -r line)");
  EXPECT_TRUE(ask().answered);
  programs_.reset();
  const std::string log = test::read_file(folder_.path() + "/logs/one.log");
  EXPECT_LE(log.size(), 4000U);
  EXPECT_THAT(log, AllOf(testing::StartsWith("first\n"), HasSubstr("left out"), testing::EndsWith("last\n")));
}

TEST_F(ClientProgram, LastWordsAreShortAndShowTheirEscapes) {
  run(R"(head -c 2000000 /dev/zero | tr '\0' x >&2; printf '\n\033[31mred' >&2)");
  EXPECT_FALSE(ask().answered);
  EXPECT_LT(failures_.at(0).size(), 3000U);
  EXPECT_THAT(failures_.at(0), HasSubstr(R"(\x1b[31mred)"));
}

TEST_F(ClientProgram, ThatIsOnlySlowIsNotTakenForOneThatNeverFlushes) {
  EXPECT_FALSE(run("cat").prints_only_at_end_of_input(seconds(60)));
  EXPECT_FALSE(run("cat >/dev/null").prints_only_at_end_of_input(milliseconds(1)));
}

TEST_F(ClientProgram, ManyRaiseTheLimitOnOpenFiles) {
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit low{64, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  ClientPrograms& programs = run("exec cat");
  int answered = 0;
  for (int i = 0; i < 40; ++i)
    programs.ask(std::to_string(i), "{}",
                 [&](const ClientPrograms::Answer& answer) { answered += answer.answered ? 1 : 0; });
  wait_until([&] { return answered == 40 || programs.broken(); });
  EXPECT_EQ(programs.broken(), std::nullopt);
  EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_THAT(ClientPrograms::check_open_files(before.rlim_max / 2).error().message, HasSubstr("ulimit -n"));
}

TEST_F(ClientProgram, ThatIsNotThereIsNamed) {
  ClientPrograms::Options options;
  options.command = {"no-such-program"};
  options.logs = folder_.path();
  ClientPrograms programs(options, transport_, [](const std::string&) {});
  programs.ask("one", "{}", [](const ClientPrograms::Answer&) {});
  ASSERT_TRUE(programs.broken());
  EXPECT_THAT(*programs.broken(), HasSubstr("no-such-program"));
}

}  // namespace
}  // namespace ordeal::env
