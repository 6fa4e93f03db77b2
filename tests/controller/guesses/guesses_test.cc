// The table of what Ordeal guesses from names, numbers and words.

#include "controller/guesses/guesses.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace ordeal::guesses {
namespace {

struct Cases {
  std::function<bool(const std::string&)> guess;
  std::vector<std::string> yes;
  std::vector<std::string> no;
};

TEST(Guesses, FitTheirTable) {
  const auto as_number = [](const std::string& text) { return may_be_time_or_id(std::stod(text)); };
  const auto has_id = [](const std::string& key) { return pattern_of(key) == "order:*:items"; };
  const std::vector<Cases> table = {
      {is_named_like_id,
       {"time", "created_at", "ownerId", "data.api_token", "ID"},
       {"status", "paid", "format", "time_left", "keyword"}},
      {looks_like_time_or_id,
       {"2027-01-05", "9:30:00", "1799143200", "8d0f2c1e-52aa-4c7b-9d11-3f6a0b7c9e42"},
       {"paid", "INV-7", "12345678", "9:30"}},
      {as_number,
       {"1799143200", "1799143200000", "20270105093000"},
       {"0", "-250", "1499999999", "5000000000"}},
      {is_id_of_member, {"17", "user2041", "3f6a0b7c9e42"}, {"line2", "status"}},
      {has_id, {"order:17:items", "order:8d0f2c1e-face-cafe:items"}, {"order:v2:items", "order:open:items"}},
      {says_starting,
       {"Starting...", "<html><body><h1>The server is starting</h1></body></html>"},
       {"ok", R"({"starting": false})", "Prices starting at 9 euros",
        "<script>is starting</script>Welcome"}}};
  for (const Cases& cases : table) {
    for (const std::string& text : cases.yes) EXPECT_TRUE(cases.guess(text)) << text;
    for (const std::string& text : cases.no) EXPECT_FALSE(cases.guess(text)) << text;
  }
}

}  // namespace
}  // namespace ordeal::guesses
