#include "controller/svg/svg.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::svg {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(Svg, EscapesWhatXmlForbids) {
  EXPECT_EQ(escape_html("\u00e9\uFFFE\uFFFF\x01\xff"), "\u00e9\uFFFD\uFFFD\\x01\\xff");
}

TEST(Svg, KeepsWordsTitlesAndLabelsAsText) {
  EXPECT_EQ(text(1, 2, "<a>", {.title = "</title>"}),
            R"(<text x="1" y="2">&lt;a&gt;<title>&lt;/title&gt;</title></text>)");
  EXPECT_THAT(picture(3, 4, "\" onload=\"", "", {}), HasSubstr(R"( aria-label="&quot; onload=&quot;")"));
}

TEST(Svg, WritesAtMostOneDecimalAndNoEmptyAttribute) {
  EXPECT_EQ(rect(1.0 / 3, 2.96, 1'234'567, 0, {"band"}),
            R"(<rect class="band" x="0.3" y="3" width="1234567" height="0"/>)");
}

TEST(Svg, GivesNoSizeToAPictureThatScales) {
  EXPECT_THAT(picture(3, 4, "a", "", {}), HasSubstr(R"(width="3" height="4")"));
  EXPECT_THAT(picture(3, 4, "a", "", {}, /*scales=*/true), Not(HasSubstr("width")));
}

}  // namespace
}  // namespace ordeal::svg
