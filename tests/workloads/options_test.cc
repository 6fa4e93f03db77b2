#include "workloads/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using testing::HasSubstr;

/// What a reader of one member of each kind says of this map.
std::string problem_of(Value value) {
  OptionReader reader(value, "workload");
  std::uint32_t number = 0;
  bool first = false;
  Duration time;
  reader.integer("keys", number);
  reader.choice("values", first, "unique", "small");
  reader.list("steps", [&](OptionReader& item) { item.duration("at", time); });
  reader.map("mix", [&](OptionReader& mix) { mix.integer("read", number); });
  const auto problem = reader.finish();
  if (!problem) return "";
  return problem->path + ": " + problem->message;
}

TEST(OptionReader, TakesWhatItWasAskedFor) {
  EXPECT_EQ(problem_of(Value::Map{{"keys", "7"},
                                  {"values", "small"},
                                  {"steps", Value::List{Value::Map{{"at", "1.5s"}}}},
                                  {"mix", Value::Map{{"read", "1"}}}}),
            "");
}

TEST(OptionReader, NamesTheMemberThatIsWrong) {
  EXPECT_EQ(problem_of("text"), "workload: must be a map, not a value");
  EXPECT_EQ(problem_of(Value::Map{{"keys", "-1"}}),
            "workload.keys: must be a non-negative whole number, not '-1'");
  EXPECT_EQ(problem_of(Value::Map{{"keys", "4294967296"}}),
            "workload.keys: is 4294967296; allowed: up to 4294967295");
  EXPECT_EQ(problem_of(Value::Map{{"keys", Value::List{}}}),
            "workload.keys: must be a single value, not a list");
  EXPECT_EQ(problem_of(Value::Map{{"values", "big"}}), "workload.values: is 'big'; allowed: unique, small");
  EXPECT_EQ(problem_of(Value::Map{{"steps", "1"}}), "workload.steps: must be a list, not a value");
  EXPECT_THAT(problem_of(Value::Map{{"steps", Value::List{Value::Map{}, Value::Map{{"at", "soon"}}}}}),
              HasSubstr("workload.steps[1].at: workload.steps[1].at: 'soon' is not a duration"));
  EXPECT_EQ(problem_of(Value::Map{{"mix", Value::Map{{"raed", "1"}}}}),
            "workload.mix.raed: unknown key 'raed'; allowed: read. Did you mean 'read'?");
  EXPECT_EQ(problem_of(Value::Map{{"kyes", "1"}}),
            "workload.kyes: unknown key 'kyes'; allowed: keys, values, steps, mix. Did you mean 'keys'?");
}

}  // namespace
}  // namespace ordeal
