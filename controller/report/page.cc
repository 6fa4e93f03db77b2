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

constexpr std::string_view kBrand = R"(<p class="brand">Ordeal</p>)";

bool talks_to_server(const Page& page) {
  return page.has_server || page.refresh_seconds > 0;
}

std::vector<const Asset*> scripts_of(const Page& page) {
  std::vector<const Asset*> scripts = page.scripts;
  if (page.refresh_seconds > 0) scripts.push_back(&assets::live_js);
  return scripts;
}

Html asset_html(const Asset& asset) {
  return Html::trusted(std::string(asset.text));
}

Html page_head(const Page& page) {
  std::vector<const Asset*> styles{&assets::report_css};
  styles.insert(styles.end(), page.extra_styles.begin(), page.extra_styles.end());
  const Html policy = Html::trusted(
      fmt::format("default-src 'none'; style-src{}; script-src{}; base-uri 'none'; {}",
                  policy_sources(styles), policy_sources(scripts_of(page)),
                  talks_to_server(page) ? "connect-src 'self'; form-action 'self'" : "form-action 'none'"));
  Html html = markup(
      R"(<meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="{}">
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<title>{} – Ordeal</title>
)",
      policy, page.title);
  if (page.refresh_seconds > 0)
    html += markup(R"(<meta name="refresh-seconds" content="{0}">)"
                   R"(<noscript><meta http-equiv="refresh" content="{0}"></noscript>)",
                   page.refresh_seconds);
  for (const Asset* style : styles) html += markup("<style>{}</style>", asset_html(*style));
  return html;
}

Html navigation(const std::vector<PageSection>& sections) {
  Html links;
  for (const PageSection& section : sections) {
    if (section.content.heading.empty()) continue;
    links += markup(R"(<li><a href="#{}">{}</a></li>)", section.id, section.link);
  }
  return links.empty() ? Html() : markup(R"(<nav aria-label="Sections"><ul>{}</ul></nav>)", links);
}

Html section_html(const PageSection& section) {
  if (section.content.heading.empty()) return {};
  return markup(R"(<section id="{0}" aria-labelledby="{0}-h"><h2 id="{0}-h">{1}</h2>{2}</section>)",
                section.id, section.content.heading, section.content.body);
}

}  // namespace

Html verdict_banner(std::string_view verdict, std::string_view mark, std::string_view word, const Html& says,
                    const Html& more) {
  return markup(
      R"(<section class="verdict run {}" aria-labelledby="verdict-word"><p class="stamp"><span class="mark" aria-hidden="true">{}</span>)"
      R"(<span id="verdict-word" class="word" data-testid="verdict">{}</span></p><div>{}</div>{}</section>)",
      verdict, mark, word, says, more);
}

Html wide_or_narrow(std::string_view label, const Html& wide, const Html& narrow) {
  return markup(R"(<div class="scroll wide" tabindex="0" role="group" aria-label="{}">{}</div>)"
                R"(<div class="narrow">{}</div>)",
                label, wide, narrow);
}

std::string render_page(const Page& page) {
  Html content = page.summary + navigation(page.sections);
  for (const PageSection& section : page.sections) content += markup("{}\n", section_html(section));
  Html scripts;
  if (!page.data.empty())
    scripts += markup("<script type=\"application/json\" id=\"data\">{}</script>\n",
                      Html::trusted(escape_script(page.data)));
  for (const Asset* script : scripts_of(page))
    scripts += markup("<script>{}</script>\n", asset_html(*script));
  const Html whole = markup(
      R"(<!DOCTYPE html>
<html lang="en"><head>{}</head>
<body><header>{}<h1>{}</h1></header>
<main>
{}</main>
<footer><p>Made by Ordeal.{}</p></footer>
{}</body></html>
)",
      page_head(page), Html::trusted(std::string(kBrand)), page.heading, content,
      talks_to_server(page) ? "" : " This file works offline.", scripts);
  return whole.source();
}

std::string with_link_to_runs(std::string page) {
  if (const std::size_t at = page.find(kBrand); at != std::string::npos)
    page.replace(at, kBrand.size(), R"(<p class="brand"><a href="/">Ordeal: all runs</a></p>)");
  return page;
}

}  // namespace ordeal::report
