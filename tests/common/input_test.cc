// The readers of what people type: quantities, users' text and YAML.

#include "common/prng.h"
#include "common/quantity.h"
#include "common/user_text.h"
#include "common/yaml/document.h"
#include "tests/fuzz/input_properties.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;
using namespace std::string_view_literals;

TEST(Quantity, WholeNumbersAreDecimalUnlessTheySayOtherwise) {
  for (const char* text : {"17", "0017", "1_7", "+17", " 17 ", "0x11"})
    EXPECT_EQ(*parse_whole_number(text), 17U) << text;
  EXPECT_EQ(*parse_whole_number("18446744073709551615"), UINT64_MAX);
  for (const char* text : {"", "-1", "1.0", "1,000", "_1", "1_", "0x", "1 7", "1e3", "18446744073709551616"})
    EXPECT_FALSE(parse_whole_number(text).ok()) << text;
}

TEST(Quantity, SizesAreExactOrRefused) {
  for (const auto& [text, bytes] : std::vector<std::pair<const char*, std::uint64_t>>{{"300", 300},
                                                                                      {"2KiB", 2048},
                                                                                      {"2 kB", 2000},
                                                                                      {"1.5mb", 1'500'000},
                                                                                      {"1Gi", 1U << 30},
                                                                                      {"16Mbit", 2'000'000},
                                                                                      {"16Mbps", 2'000'000},
                                                                                      {"16MBps", 16'000'000},
                                                                                      {"1MiB/s", 1U << 20}})
    EXPECT_EQ(*parse_size(text), bytes) << text;
  for (const char* text : {"", "KiB", "1M", "1Mb", "0.5", "3bit", "1.2.3kB", "-1kB", "99999999999TiB", "/s"})
    EXPECT_FALSE(parse_size(text).ok()) << text;
}

TEST(Quantity, APercentageMeansTheSameWhateverTheBareUnit) {
  EXPECT_EQ(*parse_share("7%", 100), 7U);
  EXPECT_EQ(*parse_share("7%", 1000), 70U);
  EXPECT_EQ(*parse_share("0.7 %", 1000), 7U);
  EXPECT_EQ(*parse_share("7", 1000), 7U);
  for (const char* text : {"%", "0.7%", "0.7", "7%%", "-7%"})
    EXPECT_FALSE(parse_share(text, 100).ok()) << text;
}

TEST(Quantity, BooleansAndNodeLists) {
  for (const char* text : {"true", "TRUE", "Yes", "on"}) EXPECT_TRUE(*parse_boolean(text)) << text;
  for (const char* text : {"false", "False", "NO", "off"}) EXPECT_FALSE(*parse_boolean(text)) << text;
  for (const char* text : {"", "y", "1", "maybe"}) EXPECT_FALSE(parse_boolean(text).ok()) << text;
  for (const char* text : {"n3,n1", "n3 , n1", "N3 n1"})
    EXPECT_THAT(*parse_node_list(text), ElementsAre(NodeId(3), NodeId(1))) << text;
  for (const char* text : {"", "n1,", "n1,,n2", "n0", "n1;n2"})
    EXPECT_FALSE(parse_node_list(text).ok()) << text;
}

TEST(UserText, IsShownAndNotObeyed) {
  EXPECT_EQ(terminal_text("a\x1b[2J\r\nverdict: valid\t\xff\xc2\xa0\xc3\xa9"),
            "a\\x1b[2J\\x0d\\nverdict: valid\\t\\xff\\u00a0\xc3\xa9");
  EXPECT_EQ(terminal_text("ab\xc3\xa9", 3), "ab... (4 bytes)") << "a character is not cut in two";
}

TEST(UserText, OnlyACloseNameIsSuggested) {
  const std::vector<std::string_view> names = {"seed", "seeds", "time-limit", "concurrency"};
  EXPECT_EQ(nearest_name("sede", names), "seed");
  EXPECT_EQ(nearest_name("TIME_LIMIT", names), "time-limit");
  EXPECT_EQ(nearest_name("conc", names), "concurrency");
  for (const char* word : {"", "x", "nodes", "limit"}) EXPECT_EQ(did_you_mean(word, names), "") << word;
}

TEST(UserText, WideEncodingsBecomeUtf8) {
  EXPECT_EQ(to_utf8("\xff\xfe\xe9\0\x3d\xd8\x11\xdd"sv), "\xc3\xa9\xf0\x9f\x94\x91");
  EXPECT_EQ(to_utf8("\0x\0y"sv), "xy");
  EXPECT_EQ(to_utf8("x\0\0\0y\0\0\0"sv), "xy");
  EXPECT_EQ(to_utf8("\xef\xbb\xbfxy"), "xy");
  EXPECT_EQ(to_utf8("\xff\xfe\x3d\xd8"sv), std::nullopt) << "half of a surrogate pair";
  EXPECT_EQ(to_utf8("\xff\xfex"), std::nullopt);
}

/// The tree in flow style without quotes, or the error.
std::string loaded(std::string_view text, const YamlLimits& limits = {}) {
  const Result<YamlNode> root = load_yaml(text, "f", limits);
  if (!root.ok()) return root.error().message;
  std::size_t values = 0;
  std::string flow = fuzz::flow_text(*root, limits.depth, values);
  std::erase_if(flow, [](char c) { return c == '"' || c == '?' || c == ' '; });
  return flow;
}

TEST(YamlLoader, TakesFilesAsEditorsSaveThem) {
  for (const std::string_view text :
       {"a: 1\nb: 2"sv, "a: 1\r\nb: 2\r\n"sv, "a: 1\rb: 2\r"sv,
        "\xef\xbb\xbf"
        "a: 1\nb: 2\n  "sv,
        "---\n---\na: 1\nb:\t2\n---\n# end\n"sv, "a\0:\0 \0001\0\n\0b\0:\0 \0002\0"sv})
    EXPECT_EQ(loaded(text), "{a:1,b:2}") << terminal_text(text);
  EXPECT_EQ(loaded("# nothing\n"), "~");
  EXPECT_EQ(loaded("a: |\n  x\n"), "{a:x\\x0a}");
}

TEST(YamlLoader, OwnKeysOutrankMergedOnesAndEarlierMapsOutrankLaterOnes) {
  EXPECT_EQ(loaded("- &p {a: 1, b: 1}\n- &q {b: 2, c: 2}\n- {<<: [*p, *q], a: 3}"),
            "[{a:1,b:1},{b:2,c:2},{a:3,b:1,c:2}]");
  EXPECT_EQ(loaded("'<<': 1"), "{<<:1}");
  EXPECT_THAT(loaded("a: 1\n<<: 1"), StartsWith("f:2: << must name a map"));
}

TEST(YamlLoader, GivesEveryNodeItsFileAndLine) {
  const YamlNode root = load_yaml("a: &x [1]\nb: *x\nc:\n", "f").value();
  EXPECT_EQ(root.at("a").items.at(0).place(), "f:1");
  EXPECT_EQ(root.at("b").place(), "f:2");
  EXPECT_EQ(root.at("c").place(), "f:3");
  EXPECT_TRUE(root.at("d").at("e").is_null());
  EXPECT_EQ(load_yaml("", "empty")->place(), "empty:1");
}

TEST(YamlLoader, JoinsNodesOnlyWhereAColonIsMissing) {
  EXPECT_EQ(load_yaml("{a: n1,n2, n3, b: n2}", "f")->items.at(0).text, "n1,n2,n3");
  EXPECT_EQ(loaded("{a: n1, n2: ~}"), "{a:n1,n2:~}");
  EXPECT_EQ(loaded("{a: x, n2}"), "{a:x,n2:~}");
}

TEST(YamlLoader, NamesTheLineAndTheCause) {
  for (const auto& [text, message] : std::vector<std::pair<std::string_view, const char*>>{
           {"a: 1\nb:\n\tc: 2\n\td: 3\n", "f:3: not YAML: the line is indented with a tab"},
           {"a: 1\nb:2\nc: 3\n", "f:2: not YAML: a space is missing after the colon\n  2 | b:2"},
           {"a: 1\nb:\xc2\xa0x\nc: 3\n", "f:2: not YAML: the line has a no-break space"},
           {"a: 1\nb: 'x\nc: 3\n", "not YAML: a quote that opens in or after this line is never closed"},
           {"[1,\n2],\n", "f:2: not YAML: unexpected character after the document"},
           {"a: 1\nb: x\0y"sv, "f:2: not YAML: the line has the byte \\x00"},
           {"a: 1\nb: [{{id}}]", "f:2: a key must be a single value, not a map. Put quotes around"},
           {"a: 1\nb: &x {c: [*x]}", "f:2: this alias is inside its own anchor"},
           {"a: 1\n\"\\e\": 1\n\"\\e\": 2", "f:3: duplicate key '\\x1b', first used in line 2"}})
    EXPECT_THAT(loaded(text), HasSubstr(message));
}

TEST(YamlLoader, EachLimitCountsWhatAliasesStandFor) {
  EXPECT_EQ(loaded("[a, b]", {.values = 3}), "[a,b]");
  EXPECT_THAT(loaded("[a, b, c]", {.values = 3}), HasSubstr("more than 3 values"));
  EXPECT_THAT(loaded("[&a [1, 2, 3], *a, *a]", {.values = 15}), HasSubstr("more than 15 values"));
  EXPECT_THAT(loaded("[&a 12345, *a, *a]", {.expanded_bytes = 17}), HasSubstr("more than 17 bytes of text"));
  EXPECT_EQ(loaded("[[[1]]]", {.depth = 3}), "[[[1]]]");
  EXPECT_THAT(loaded("[&a [[1]], [*a]]", {.depth = 3}), HasSubstr("nested too deeply"));
  EXPECT_THAT(loaded(std::string(10'001, '[')), HasSubstr("More than 10000 brackets"));
  EXPECT_THAT(loaded("[1, 2]", {.bytes = 5}), HasSubstr("larger than 5 bytes"));
}

/// Counts the damaged copies of `text` that `check` takes. A broken promise ends the process and names the
/// seed.
int count_taken(const std::string& text, const std::vector<std::string_view>& pieces, int tries,
                bool (*check)(std::string_view)) {
  int taken = 0;
  for (int seed = 0; seed < tries; ++seed) {
    const CheckContext context(fmt::format("seed {}", seed));
    Rng rng(seed);
    std::string damaged = text;
    for (std::uint64_t edits = 1 + rng.below(3); edits > 0; --edits) {
      const std::size_t at = rng.below(damaged.size() + 1);
      const std::size_t length = rng.below(4);
      const std::string byte(1, static_cast<char>(rng.below(256)));
      damaged.replace(at, length, rng.chance(1, 8) ? byte : pieces[rng.below(pieces.size())]);
    }
    taken += check(damaged) ? 1 : 0;
  }
  return taken;
}

TEST(YamlLoader, KeepsItsPromisesOnDamagedFiles) {
  const int taken = count_taken(
      "a: &a {b: n1,n2, c: 'x'}\nd: &d\n  - *a\n  - {<<: *a, e: [1, \"2\"]}\nf: |\n  text\ng: [*d, *d]\n",
      {"",   ",",   ":",  " ",    "\n",      "\t", "[",  "]", "{",  "}",
       "*a", "&a ", "*d", "<<: ", "\n---\n", "? ", "- ", "'", "\"", "#"},
      3000, fuzz::check_yaml);
  EXPECT_GT(taken, 300);
  EXPECT_LT(taken, 2700);
}

TEST(ClientAnswers, KeepTheirPromisesOnDamagedLines) {
  const int taken = count_taken(
      R"({"id":7,"type":"ok","value":[["r","run-x",["12",1.5]],null],"node":"n2","error":"some text"})",
      {"", ",", ":", "[", "]", "{", "}", "\"", "\\", "0", "1e999", "fail", "null", "\\ud800"}, 3000,
      fuzz::check_answer);
  EXPECT_GT(taken, 30);
  EXPECT_LT(taken, 2700);
}

}  // namespace
}  // namespace ordeal
