#include "node/supervisor/assertion.h"

#include <gtest/gtest.h>

namespace ordeal::supervisor {
namespace {

/// With sorted keys, as the SDK for C++ writes it.
std::string always_line(bool condition, const std::string& details) {
  return std::string(R"({ "antithesis_assert": { "assert_type": "always", "condition": )") +
         (condition ? "true" : "false") + R"(, "details": )" + details +
         R"(, "hit": true, "id": "details", "must_hit": true } })";
}

TEST(AssertionLine, IsReadWhateverItsDetailsAre) {
  for (const std::string& details :
       {std::string(R"({"mean": -nan, "hit": false, "text": "\"},\\"})"), std::string("Infinity"),
        std::string(31, '[') + std::string(31, ']'), std::string(9000, '[') + std::string(9000, ']')}) {
    for (const bool condition : {false, true}) {
      const Assertion read = read_assertion(always_line(condition, details)).assertion.value_or(Assertion());
      EXPECT_EQ(read.id, "details") << details;
      EXPECT_EQ(read.is_broken(), !condition) << details;
    }
  }
}

TEST(AssertionLine, ThatAKillHasCutIsNeitherBrokenNorUnread) {
  const std::string whole = always_line(true, R"({"a": {"b": "\"}}"}})");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const std::string line = whole.substr(0, size);
    const AssertionLine read = read_assertion(line);
    EXPECT_FALSE(read.assertion && read.assertion->is_broken()) << line;
    if (!read.is_damaged) continue;
    EXPECT_TRUE(damage_record(line, /*has_newline=*/false).starts_with(kAssertionRecord)) << line;
    EXPECT_TRUE(damage_record(line, /*has_newline=*/true).starts_with(kUnreadRecord)) << line;
  }
}

TEST(AssertionLine, ThatIsWholeButMangledIsUnread) {
  for (const std::string& line :
       {std::string(R"({"antithesis_assert": {"hit": 1}})"), always_line(false, "null, ue")}) {
    EXPECT_TRUE(read_assertion(line).is_damaged) << line;
    EXPECT_TRUE(damage_record(line, /*has_newline=*/false).starts_with(kUnreadRecord)) << line;
  }
}

}  // namespace
}  // namespace ordeal::supervisor
