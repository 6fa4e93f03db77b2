#pragma once
// The frame of a self-contained HTML page: content security policy, styles, header, navigation, sections,
// footer and scripts. The report of a run is one such page. Members documented as HTML are inserted as they
// are, so pass any text in them through escape_html (encode.h). All other members are escaped here.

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
  std::string body;  ///< HTML
};

struct PageSection {
  std::string id;    ///< the anchor, unique within the page; the heading gets `id` + "-h"
  std::string link;  ///< its name in the navigation
  SectionContent content;
};

struct Page {
  std::string title;  ///< for the browser's tab; " – Ordeal" is appended
  std::string heading;
  std::string summary = {};  ///< HTML, above the navigation
  std::vector<PageSection> sections = {};
  /// Applied after report.css. The policy names each style and script by its hash, so `style` attributes and
  /// other scripts have no effect. To add one, list its file in CMakeLists.txt and declare it in assets.h.
  std::vector<const Asset*> extra_styles = {};
  std::vector<const Asset*> scripts = {};
  std::string data = {};    ///< JSON for the scripts, in the element with the id "data"; empty: none
  bool has_server = false;  ///< its scripts may send requests to where it came from
  int refresh_seconds = 0;  ///< the browser loads it again after this time. Zero: never
};

/// The box at the top of a page. `verdict` selects its colour, and `more` stands below the rest. All are
/// HTML.
[[nodiscard]] std::string verdict_banner(std::string_view verdict, std::string_view mark,
                                         std::string_view word, std::string_view says,
                                         std::string_view more = "");

[[nodiscard]] std::string render_page(const Page& page);

}  // namespace ordeal::report
