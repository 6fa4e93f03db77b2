#include "controller/report/page.h"

#include "common/byte_text.h"

#include <fmt/format.h>

#include <charconv>

namespace ordeal::report {
namespace {

/// 'sha256-...' of an asset, as a content security policy names it.
std::string policy_hash(const Asset& asset) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < asset.sha256.size(); i += 2) {
    unsigned byte = 0;
    std::from_chars(asset.sha256.data() + i, asset.sha256.data() + i + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return "'sha256-" + to_base64(bytes) + "'";
}

std::string policy_sources(const std::vector<const Asset*>& allowed) {
  std::string sources;
  for (const Asset* asset : allowed) sources += " " + policy_hash(*asset);
  return sources.empty() ? " 'none'" : sources;
}

std::string page_head(const Page& page) {
  std::vector<const Asset*> styles{&assets::report_css};
  styles.insert(styles.end(), page.extra_styles.begin(), page.extra_styles.end());
  const std::string policy = fmt::format(
      "default-src 'none'; style-src{}; script-src{};{} base-uri 'none'; form-action 'none'",
      policy_sources(styles), policy_sources(page.scripts), page.has_server ? " connect-src 'self';" : "");
  std::string html = fmt::format(
      R"(<head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="{}">
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<title>{} – Ordeal</title>
)",
      policy, escape_html(page.title));
  if (page.refresh_seconds > 0)
    html += fmt::format(R"(<meta http-equiv="refresh" content="{}">)", page.refresh_seconds);
  for (const Asset* style : styles) html += fmt::format("<style>{}</style>", style->text);
  return html + "</head>";
}

std::string navigation(const std::vector<PageSection>& sections) {
  std::string links;
  for (const PageSection& section : sections) {
    if (section.content.heading.empty()) continue;
    links +=
        fmt::format(R"(<li><a href="#{}">{}</a></li>)", escape_html(section.id), escape_html(section.link));
  }
  return links.empty() ? "" : R"(<nav aria-label="Sections"><ul>)" + links + "</ul></nav>";
}

std::string section_html(const PageSection& section) {
  if (section.content.heading.empty()) return "";
  return fmt::format(R"(<section id="{0}" aria-labelledby="{0}-h"><h2 id="{0}-h">{1}</h2>{2}</section>)",
                     escape_html(section.id), escape_html(section.content.heading), section.content.body);
}

}  // namespace

std::string verdict_banner(std::string_view verdict, std::string_view mark, std::string_view word,
                           std::string_view says, std::string_view more) {
  return fmt::format(
      R"(<section class="verdict run {}" aria-labelledby="verdict-word"><p class="stamp"><span class="mark" aria-hidden="true">{}</span>)"
      R"(<span id="verdict-word" class="word" data-testid="verdict">{}</span></p><div>{}</div>{}</section>)",
      verdict, mark, word, says, more);
}

std::string render_page(const Page& page) {
  std::string html = fmt::format(
      R"(<!DOCTYPE html>
<html lang="en">{}
<body><header><p class="brand">Ordeal</p><h1>{}</h1></header>
<main>
)",
      page_head(page), escape_html(page.heading));
  html += page.summary;
  html += navigation(page.sections);
  for (const PageSection& section : page.sections) html += section_html(section) + '\n';
  html += fmt::format("</main>\n<footer><p>Made by Ordeal.{}</p></footer>\n",
                      page.has_server || page.refresh_seconds > 0 ? "" : " This file works offline.");
  if (!page.data.empty())
    html +=
        fmt::format("<script type=\"application/json\" id=\"data\">{}</script>\n", escape_script(page.data));
  for (const Asset* script : page.scripts) html += fmt::format("<script>{}</script>\n", script->text);
  html += "</body></html>\n";
  return html;
}

}  // namespace ordeal::report
