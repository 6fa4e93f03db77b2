#include "controller/report/page.h"

#include "controller/timeline/events.h"
#include "tests/controller/report/sample.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <type_traits>

namespace ordeal::report {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// What follows each `prefix`, up to the next quotation mark.
std::vector<std::string> values_after(std::string_view html, std::string_view prefix) {
  std::vector<std::string> values;
  for (std::size_t at = html.find(prefix); at != std::string_view::npos; at = html.find(prefix, at)) {
    at += prefix.size();
    values.emplace_back(html.substr(at, html.find('"', at) - at));
  }
  return values;
}

std::vector<std::string> linked_ids(std::string_view html) {
  return values_after(html.substr(0, html.find("</nav>")), R"(<li><a href="#)");
}

static_assert(!std::is_constructible_v<Html, std::string>);
static_assert(!std::is_constructible_v<Html, const char*>);
static_assert(!std::is_invocable_v<std::plus<>, Html, std::string>);
static_assert(!std::is_assignable_v<decltype(SectionContent::body)&, std::string>);

TEST(Markup, EscapesEveryArgumentThatIsNotHtml) {
  EXPECT_EQ(markup("{} {} {} {}", "<", std::string("&"), '>', std::string_view("<\"'")).source(),
            "&lt; &amp; &gt; &lt;&quot;&#39;");
  EXPECT_EQ(markup("<p>{} {:.1f}</p>", markup("<b>{}</b>", "<"), 1.5).source(), "<p><b>&lt;</b> 1.5</p>");
}

TEST(Markup, ATableEscapesItsTextsAndKeepsItsHtml) {
  EXPECT_THAT(
      cards_table("<", {"\""}, {{"<i>"}, {markup("<i></i>")}}).source(),
      testing::AllOf(HasSubstr("<caption>&lt;<"), HasSubstr(R"(<td data-label="&quot;">&lt;i&gt;</td>)"),
                     HasSubstr("><i></i></td>")));
}

TEST(Page, LinksItsSectionsInOrderAndLeavesOutEmptyOnes) {
  const std::string html = render_page({.title = "Lesson",
                                        .heading = "Quorums",
                                        .summary = markup("<p>Start here.</p>"),
                                        .sections = {{"b", "B", {"Second letter", markup("<p>b</p>")}},
                                                     {"none", "None", {}},
                                                     {"a", "A", {"First", {}}}}});
  EXPECT_THAT(linked_ids(html), ElementsAre("b", "a"));
  EXPECT_THAT(values_after(html, R"(<section id=")"), ElementsAre("b", "a"));
  EXPECT_THAT(html, HasSubstr("<p>Start here.</p><nav"));
  EXPECT_THAT(html, HasSubstr(R"(<h2 id="b-h">Second letter</h2><p>b</p></section>)"));
}

TEST(Page, HasNoScriptOrNavigationUnlessAsked) {
  const std::string html = render_page({.title = "Lesson", .heading = "Quorums"});
  EXPECT_THAT(html, HasSubstr("<title>Lesson – Ordeal</title>"));
  EXPECT_THAT(html, HasSubstr("<h1>Quorums</h1>"));
  EXPECT_THAT(html, HasSubstr("script-src 'none';"));
  EXPECT_THAT(html, Not(HasSubstr("<script")));
  EXPECT_THAT(html, Not(HasSubstr("<nav")));
}

TEST(Page, EscapesEverythingThatIsText) {
  const std::string text = "\"><blink>";
  const std::string html = render_page(
      {.title = text, .heading = text, .sections = {{text, text, {text, {}}}}, .data = R"(["<blink>"])"});
  EXPECT_THAT(html, Not(HasSubstr("<blink>")));
  EXPECT_THAT(html, HasSubstr("<h1>&quot;&gt;&lt;blink&gt;</h1>"));
}

TEST(Page, AllowsExtraStylesByTheirHash) {
  const Asset style{"p { margin: 0; }", "000102"};
  const std::string html = render_page({.title = "Lesson", .heading = "Quorums", .extra_styles = {&style}});
  EXPECT_THAT(html, HasSubstr("</style><style>p { margin: 0; }</style></head>"));
  EXPECT_THAT(html, HasSubstr("' 'sha256-AAEC'; script-src"));
}

TEST(ReportNavigation, LinksEverySectionIncludingLocksAndSides) {
  ReportInput input = make_sample({.violation = true});
  Op acquire;
  acquire.time = last_time(input.history);
  acquire.process = ProcessId(100'000);
  acquire.f = "acquire";
  acquire.key = "door";
  ASSERT_TRUE(input.history.add(acquire).ok());
  acquire.type = OpType::kOk;
  ASSERT_TRUE(input.history.add(acquire).ok());

  const std::string html = render_report(input).value();

  EXPECT_EQ(linked_ids(html), values_after(html, R"(<section id=")"));
  EXPECT_THAT(linked_ids(html), testing::IsSupersetOf({"locks", "sides", "violation"}));
}

}  // namespace
}  // namespace ordeal::report
