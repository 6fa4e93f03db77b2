#include "os/percent.h"

#include <gtest/gtest.h>

namespace ordeal::os {
namespace {

TEST(Percent, EncodesAllButUnreservedCharacters) {
  EXPECT_EQ(percent_encode(R"({"label":["a=b"]})"), "%7B%22label%22%3A%5B%22a%3Db%22%5D%7D");
  EXPECT_EQ(percent_encode("a-b.c_d~9Z"), "a-b.c_d~9Z");
  EXPECT_EQ(percent_encode(std::string("\0\xff +%", 5)), "%00%FF%20%2B%25");
}

TEST(Percent, KeepsSlashesOnlyWhenAsked) {
  EXPECT_EQ(percent_encode("a b/c"), "a%20b%2Fc");
  EXPECT_EQ(percent_encode("a b/c", Slash::kKeep), "a%20b/c");
}

TEST(Percent, ReadsPlusAsSpaceOnlyWhenAsked) {
  EXPECT_EQ(percent_decode("a+b%2bc"), "a+b+c");
  EXPECT_EQ(percent_decode("a+b%2bc", Plus::kSpace), "a b+c");
}

TEST(Percent, RefusesAnIncompleteEscape) {
  for (const char* text : {"%", "a%4", "%4g", "%+1"})
    EXPECT_EQ(percent_decode(text, Plus::kSpace), std::nullopt) << text;
}

TEST(Percent, DecodingRestoresEveryByte) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  EXPECT_EQ(percent_decode(percent_encode(bytes), Plus::kSpace), bytes);
  EXPECT_EQ(percent_decode(percent_encode(bytes, Slash::kKeep)), bytes);
}

}  // namespace
}  // namespace ordeal::os
