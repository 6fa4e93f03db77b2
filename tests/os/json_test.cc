#include "os/json.h"

#include <gtest/gtest.h>

namespace ordeal::os {
namespace {

TEST(Json, ReadsNestedParts) {
  const auto root = read_json(R"({"a": {"text": "x", "flag": true, "list": [4, -5]}, "b/c": 6})");
  EXPECT_EQ(text_at(root, "/a/text"), "x");
  EXPECT_TRUE(flag_at(root, "/a/flag"));
  EXPECT_EQ(number_at(root, "/a/list/1"), -5);
  EXPECT_EQ(number_at(root, "/b~1c"), 6);
  EXPECT_EQ(list_at(root, "/a/list").size(), 2U);
  EXPECT_EQ(object_at(root, "/a").size(), 3U);
  EXPECT_EQ(&part_at(root, ""), &root);
}

TEST(Json, ReadsAMissingPartAsEmpty) {
  const auto root = read_json(R"({"null": null, "list": []})");
  for (const char* pointer : {"/absent", "/null", "/null/below", "/list/0", "/list/name"}) {
    EXPECT_TRUE(part_at(root, pointer).is_null()) << pointer;
    EXPECT_EQ(text_at(root, pointer), "") << pointer;
    EXPECT_EQ(number_at(root, pointer), 0) << pointer;
    EXPECT_FALSE(flag_at(root, pointer)) << pointer;
    EXPECT_TRUE(list_at(root, pointer).empty()) << pointer;
    EXPECT_TRUE(object_at(root, pointer).empty()) << pointer;
  }
}

TEST(Json, TellsApartNamesWithACommonPrefix) {
  boost::json::value root = boost::json::object();
  // Boost.JSON searches a small object in order, and a large one by hash.
  for (int size = 1; size <= 40; ++size) {
    root.get_object()[std::string(size, 'a')] = size;
    EXPECT_EQ(number_at(root, "/" + std::string(size, 'a')), size);
    EXPECT_EQ(number_at(root, "/" + std::string(size + 1, 'a')), 0);
  }
}

TEST(Json, DoesNotConvertBetweenTypes) {
  const auto root = read_json(R"({"text": "7", "number": 1})");
  EXPECT_EQ(number_at(root, "/text"), 0);
  EXPECT_EQ(text_at(root, "/number"), "");
  EXPECT_FALSE(flag_at(root, "/number"));
}

TEST(Json, ReadsANumberThatDoesNotFitAsZero) {
  const auto root = read_json("[18446744073709551615, -1, 1.5, 3.0]");
  EXPECT_EQ(count_at(root, "/0"), UINT64_MAX);
  EXPECT_EQ(number_at(root, "/0"), 0);
  EXPECT_EQ(count_at(root, "/1"), 0U);
  EXPECT_EQ(number_at(root, "/2"), 0);
  EXPECT_EQ(number_at(root, "/3"), 3);
}

TEST(Json, ReadsBrokenTextAsNull) {
  for (const char* text : {"", "{", "{} {}", "<html>"}) EXPECT_TRUE(read_json(text).is_null()) << text;
}

}  // namespace
}  // namespace ordeal::os
