#include "checkers/driver/models.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "checkers/driver/driver.h"
#include "tests/checkers/history_builder.h"

namespace ordeal {
namespace {

using ::testing::HasSubstr;
using testing::HistoryBuilder;

TEST(Models, EachNameMakesAChecker) {
  for (const ModelInfo& info : list_models()) EXPECT_TRUE(make_model_checker(info.name).ok()) << info.name;
}

TEST(Models, AKeyWhoseFinalReadsAllFailedIsNotValid) {
  HistoryBuilder history;
  const auto finding = [&](const char* model) {
    LoadedHistory loaded;
    loaded.history = history.history();
    return *check_loaded(loaded, model, {});
  };
  history.write(0, 1);
  history.read(0, 1);
  const std::size_t last = history.invoke(0, "read");
  history.fail(0);
  EXPECT_EQ(finding("register").verdict, Verdict::kValid);
  history[last].extra["final"] = true;
  EXPECT_EQ(finding("register").verdict, Verdict::kUnknown);
  EXPECT_THAT(finding("register").why, HasSubstr("no final read of \"x\" succeeded"));
  EXPECT_EQ(finding("availability").verdict, Verdict::kValid);
  const std::size_t again = history.read(1, 1);
  history[again].extra["final"] = true;
  EXPECT_EQ(finding("register").verdict, Verdict::kValid);
}

TEST(Models, ABankTakesRules) {
  HistoryBuilder history;
  history.invoke(0, "read");
  history.ok(0, Value::Map{{"a", 12}, {"b", -2}});
  const auto verdict = [&](std::string_view name) {
    return (*make_model_checker(name))->check(history.history(), {}).verdict;
  };
  EXPECT_EQ(verdict("bank"), Verdict::kInvalid);
  EXPECT_EQ(verdict(R"(bank:{"negative-balances": true})"), Verdict::kValid);
  EXPECT_EQ(verdict(R"(bank:{"negative-balances": true, "total": 11})"), Verdict::kInvalid);
  EXPECT_EQ(verdict("bank:10"), Verdict::kInvalid);
  for (const char* name : {"bank:{", "bank:\"rich\"", R"(bank:{"total": "much"})", R"(bank:{"owner": 1})"})
    EXPECT_FALSE(make_model_checker(name).ok()) << name;
}

TEST(Models, SayWhatTheyMayBeginWith) {
  for (const char* name :
       {"mutex:\"free\"", "mutex:\"held\"", "register:null", "cas-register:[1]", "serializable:1"})
    EXPECT_TRUE(make_model_checker(name).ok()) << name;
  for (const char* name : {"mutex:5", "mutex:null", "mutex:\"taken\""}) {
    const auto checker = make_model_checker(name);
    ASSERT_FALSE(checker.ok()) << name;
    EXPECT_THAT(checker.error().message,
                HasSubstr("the initial state of a mutex must be \"free\" or \"held\""));
  }
  for (const char* name : {"fifo-queue:[]", "counter:5"}) {
    const auto checker = make_model_checker(name);
    ASSERT_FALSE(checker.ok()) << name;
    EXPECT_THAT(checker.error().message, HasSubstr("the model takes no initial value"));
  }
}

TEST(Models, AvailabilityTakesLimits) {
  EXPECT_TRUE(make_model_checker(R"(availability:{"ok-fraction": 0.99, "gap-seconds": 5})").ok());
  for (const char* name : {"availability:{", R"(availability:{"uptime": 1})"})
    EXPECT_FALSE(make_model_checker(name).ok()) << name;
}

}  // namespace
}  // namespace ordeal
