// The names of crashes, from the traces that each runtime prints.

#include "controller/campaign/crash_stack.h"
#include "common/text_parts.h"
#include "controller/campaign/log_lines.h"
#include "controller/campaign/round_logs.h"
#include "tests/support/program.h"
#include "workloads/workload.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

namespace ordeal::campaign {
namespace {

std::optional<report::CrashName> name_of(std::string_view log, bool by_signal = false) {
  CrashStack stack;
  for (const std::string_view line : split_at(log, "\n")) stack.read(line);
  return stack.name(by_signal);
}

std::string place_of(std::string_view log) {
  const std::optional<report::CrashName> name = name_of(log);
  return name ? name->place() : "none";
}

std::string python(int line, std::string_view rest) {
  return fmt::format(R"(Traceback (most recent call last):
  File "/srv/kv/server.py", line 90, in <module>
    recover()
  File "/srv/kv/wal.py", line {}, in load
{}
)",
                     line, rest);
}

TEST(CrashStack, ALibrarysMessageAboutTheDataIsNoPartOfTheName) {
  const std::string parse = R"(    json.loads(text)
    ^^^^^^^^^^^^^^^^
  File "/usr/lib/python3.11/json/decoder.py", line 353, in raw_decode
    obj, end = self.scan_once(s, idx)
json.decoder.JSONDecodeError: )";
  for (const char* message : {"Unterminated string at column 4", "Expecting ',' delimiter"})
    EXPECT_EQ(place_of(python(7, parse + message)),
              "wal.load < server.<module>: json.decoder.JSONDecodeError");
  EXPECT_EQ(place_of(python(7, "    state[key]\nKeyError: 'pear'")), "wal.load < server.<module>: KeyError");
}

TEST(CrashStack, TwoChecksInOneFunctionAreTwoCrashes) {
  const auto raised = [](int line, const std::string& text) {
    return name_of(python(line, "    raise Corrupt(why)\nCorrupt: " + text)).value();
  };
  EXPECT_EQ(raised(7, "log-17 has no header").what(), "Corrupt: log-# has no header");
  EXPECT_FALSE(raised(7, "log-17 has no header").is_like(raised(9, "log-17 has a gap")));
  EXPECT_TRUE(raised(7, "bad key apple").is_like(raised(7, "bad key pear")));
  EXPECT_TRUE(raised(7, "log-17 has no header").is_like(raised(12, "log-3 has no header")))
      << "a later build";
  EXPECT_EQ(name_of(python(7, "    assert last >= 0\nAssertionError"))->what(),
            "AssertionError: assert last >= 0");
}

TEST(CrashStack, ReadsCAndCpp) {
  EXPECT_EQ(place_of("kv: src/log.cc:3: void Log::load(int): Assertion `n == 2' failed."),
            "Log::load: assertion: n == 2");
  EXPECT_EQ(place_of("Assertion failed: n == 2 (log.c: load: 3)"), "load: assertion: n == 2");
  EXPECT_EQ(place_of(R"(==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x7b7f at pc 0x5638
READ of size 1 at 0x7b7f thread T0
    #0 0x7f5f in memcpy ../../libsanitizer/asan/asan_interceptors.cpp:51
    #1 0x5638 in kv::Log::load(int, char const*) /src/log.cc:3
    #2 0x5639 in main /src/main.cc:5
    #3 0x7f5f in __libc_start_call_main ../sysdeps/nptl/libc_start_call_main.h:58

freed by thread T0 here:
    #0 0x5640 in compact /src/log.cc:4
SUMMARY: AddressSanitizer: heap-use-after-free /src/log.cc:3 in load)"),
            "kv::Log::load < main: heap-use-after-free");
  EXPECT_EQ(place_of(R"(F0102 10:11:12.000001    7 log.cc:31] Check failed: last >= first (3 vs. 9)
*** Check failure stack trace: ***
    @     0x7f5f  google::LogMessage::Fail()
    @     0x5638  kv::Log::Load()
    @     0x5639  main
*** SIGABRT (@0x7) received by PID 7; stack trace: ***
    @     0x7f60  abort)"),
            "kv::Log::Load < main: assertion: Check failed: last >= first (# vs. #)");
}

TEST(CrashStack, ReadsGo) {
  EXPECT_EQ(
      place_of(
          "panic: entry 7 is missing\n\ngoroutine 1 [running]:\nlog.Panicf({0x4a?}, {0xc0?})\n"
          "\t/usr/lib/go/src/log/log.go:395 +0x67\nexample.com/kv/wal.(*Log).load(...)\n\t/src/wal.go:4\n"
          "main.main()\n\t/src/main.go:6 +0x76\n\ngoroutine 9 [select]:\nmain.tick()\n\t/src/main.go:9\n"),
      "wal.(*Log).load < main.main: panic: entry # is missing");
}

TEST(CrashStack, ReadsRust) {
  const std::string panic = "thread 'main' (23) panicked at src/wal.rs:1:23:\nsegment 1 is short\n";
  EXPECT_EQ(place_of(panic + "note: run with `RUST_BACKTRACE=1`"), "wal.rs: panic: segment # is short");
  EXPECT_EQ(place_of("thread 'main' panicked at 'too short', src/wal.rs:1:23"), "wal.rs: panic: too short");
  EXPECT_EQ(place_of(panic + R"(stack backtrace:
   0: core::panicking::panic_fmt
             at /rustc/5980/library/core/src/panicking.rs:80:14
   1: kv::load
             at ./src/wal.rs:1:23
   2: kv::main
             at ./src/main.rs:3:12)"),
            "kv::load < kv::main: panic: segment # is short");
}

TEST(CrashStack, ReadsTheRootCauseInJava) {
  EXPECT_EQ(
      place_of("Exception in thread \"main\" java.lang.IllegalStateException: cannot recover\n"
               "\tat kv.store.Log.recover(Log.java:2)\n"
               "Caused by: java.lang.NumberFormatException: For input string: \"x7\"\n"
               "\tat java.base/java.lang.Integer.parseInt(Integer.java:668)\n"
               "\tat kv.store.Log.load(Log.java:9)\n\tat kv.store.Log.recover(Log.java:2)\n\t... 1 more"),
      "Log.load < Log.recover: java.lang.NumberFormatException");
}

TEST(CrashStack, ReadsNodeJs) {
  const std::string frames = R"(
    at Log.load (/srv/kv/log.js:1:34)
    at async recover (file:///srv/kv/main.mjs:2:31)
    at Module._compile (node:internal/modules/cjs/loader:1968:14)

Node.js v26.15.1)";
  EXPECT_EQ(place_of("{\"a\n\nSyntaxError: Unterminated string\n    at JSON.parse (<anonymous>)" + frames),
            "Log.load < recover: SyntaxError");
  EXPECT_EQ(place_of("AssertionError [ERR_ASSERTION]: gap at 7" + frames),
            "Log.load < recover: AssertionError: gap at #");
  EXPECT_EQ(place_of("Corrupt: no header" + frames), "Log.load < recover: Corrupt: no header");
}

TEST(CrashStack, AnExceptionThatTheProgramSurvivedNamesNoCrash) {
  std::string log = python(7, "    state[key]\nKeyError: 'pear'");
  EXPECT_FALSE(name_of(log, /*by_signal=*/true));
  for (int i = 0; i < 9; ++i) log += "served a request\n";
  EXPECT_EQ(place_of(log), "none");
}

/// The names of one node's crashes, each at a given second. Its text is noted in the log `delay` later.
auto names_in_run(const std::vector<std::pair<int, std::string>>& crashes, Duration delay) {
  const test::TemporaryDirectory run;
  const std::filesystem::path logs = std::filesystem::path(run.path()) / "nodes";
  std::filesystem::create_directories(logs);
  std::ofstream log(logs / "node-web-1.log");
  RoundLogs times(logs, {"web-1"});
  History history;
  for (const auto& [second, text] : crashes) {
    log << text << std::flush;
    times.note_sizes(seconds(second) + delay);
    history.push_back(
        make_op(kNemesisProcess, "crash", {}, Value::Map{{"node", "n1"}, {"how", "exit code 1"}}));
    history.back().time = seconds(second);
    history.back().index = history.size() - 1;
  }
  times.count_lines();
  std::ofstream(logs.parent_path() / kLogLinesFile) << times.print_times();
  return name_crashes(run.path(), history, {"web-1"});
}

TEST(CrashStack, EachCrashOfANodeHasTheTraceOfItsTime) {
  const auto names = names_in_run(
      {{5, python(7, "    a[0]\nIndexError")}, {9, python(8, "    a[k]\nKeyError")}, {30, "giving up\n"}},
      {});
  ASSERT_EQ(names.size(), 2U);
  EXPECT_EQ(names.at("0").error, "IndexError");
  EXPECT_EQ(names.at("1").error, "KeyError");
}

TEST(CrashStack, ATraceThatIsNotedLateIsReadWhole) {
  std::string log =
      "java.io.IOException: closed\n\tat kv.Log.load(Log.java:9)\n\tat kv.Log.recover(Log.java:2)\n";
  EXPECT_EQ(names_in_run({{5, log}}, {}).at("0").frames.size(), 2U);
  EXPECT_EQ(names_in_run({{5, log}}, seconds(1)).at("0").frames.size(), 2U);
  for (int i = 0; i < 9; ++i) log += "the next life starts\n";
  EXPECT_EQ(names_in_run({{5, log}}, seconds(1)).at("0").frames.size(), 2U);
}

}  // namespace
}  // namespace ordeal::campaign
