#pragma once
// The frame of a self-contained HTML page: content security policy, styles, header, navigation, sections,
// footer and scripts. The report of a run is one such page.

#include "controller/report/assets.h"
#include "controller/report/encode.h"

#include <string>
#include <vector>

namespace ordeal::report {

/// The page of controller/player, beside the report of a run.
inline constexpr const char* kPlayerFile = "player.html";

/// A section without a heading is left out, together with its link.
struct SectionContent {
  std::string heading;
  Html body;
};

struct PageSection {
  std::string id;    ///< the anchor, unique within the page; the heading gets `id` + "-h"
  std::string link;  ///< its name in the navigation
  SectionContent content;
};

struct Page {
  std::string title;  ///< for the browser's tab; " – Ordeal" is appended
  std::string heading;
  Html summary = {};  ///< above the navigation
  std::vector<PageSection> sections = {};
  /// Applied after report.css. The policy names each style and script by its hash, so `style` attributes and
  /// other scripts have no effect. To add one, list its file in CMakeLists.txt and declare it in assets.h.
  std::vector<const Asset*> extra_styles = {};
  std::vector<const Asset*> scripts = {};
  std::string data = {};    ///< JSON for the scripts, in the element with the id "data"; empty: none
  bool has_server = false;  ///< its scripts and forms may send requests to where it came from
  /// It asks its server for itself at this interval, and changes in place (assets/live.js). Zero: never.
  int refresh_seconds = 0;
};

/// The box at the top of a page. `verdict` selects its colour, and `more` stands below the rest.
[[nodiscard]] Html verdict_banner(std::string_view verdict, std::string_view mark, std::string_view word,
                                  const Html& says, const Html& more = {});

/// Two pictures of the same thing, of which the style sheet shows the one that fits the screen.
[[nodiscard]] Html wide_or_narrow(std::string_view label, const Html& wide, const Html& narrow);

[[nodiscard]] std::string render_page(const Page& page);

/// For a server: a rendered page, also one of an earlier release, whose header leads to the list of runs.
[[nodiscard]] std::string with_link_to_runs(std::string page);

}  // namespace ordeal::report
