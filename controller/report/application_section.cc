#include "controller/report/application_section.h"

#include "controller/report/encode.h"
#include "controller/svg/svg.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

namespace ordeal::report {
namespace {

constexpr double kBoxWidth = 170;
constexpr double kBoxHeight = 52;
constexpr double kColumnStep = 260;
constexpr double kRowStep = 110;
constexpr double kGraphMargin = 44;
constexpr double kTurn = 36;
constexpr std::size_t kBoxCharacters = 26;

struct GraphPoint {
  double x = 0;
  double y = 0;
};

/// Each component stands to the right of those that connect to it, as far as cycles allow.
std::map<std::string, GraphPoint> place_components(const std::vector<ComponentInfo>& components) {
  std::map<std::string, std::size_t> column;
  const auto walk = [&](const auto& self, const ComponentInfo& from, std::vector<std::string> path) -> void {
    if (column.contains(from.name) && column[from.name] >= path.size()) return;
    column[from.name] = path.size();
    path.push_back(from.name);
    for (const ComponentInfo& to : components) {
      if (std::ranges::count(from.connects_to, to.name) > 0 && std::ranges::count(path, to.name) == 0)
        self(self, to, path);
    }
  };
  for (const bool entries : {true, false}) {
    for (const ComponentInfo& component : components) {
      if (component.is_entry == entries) walk(walk, component, {});
    }
  }
  std::map<std::size_t, int> rows;
  std::map<std::string, GraphPoint> corners;
  for (const auto& [name, at] : column)
    corners[name] = {kGraphMargin + kColumnStep * static_cast<double>(at),
                     kGraphMargin + kRowStep * rows[at]++};
  return corners;
}

std::string faults_words(const ApplicationPart& part) {
  return part.faults.empty() ? "no fault" : fmt::format("{}", fmt::join(part.faults, ", "));
}

std::string draw_component(const ApplicationPart& part, GraphPoint at) {
  const ComponentInfo& component = *part.component;
  const std::string replicas = component.nodes.size() > 1 ? fmt::format(" ×{}", component.nodes.size()) : "";
  const double middle = at.x + kBoxWidth / 2;
  return svg::group(
      svg::rect(at.x, at.y, kBoxWidth, kBoxHeight, {component.is_entry ? "entry" : ""}) +
          svg::text(middle, at.y + 21, clip(component.name, kBoxCharacters - 6) + replicas, {"name"}) +
          svg::text(middle, at.y + 40, clip(faults_words(part), kBoxCharacters)),
      svg::Look{part.faults.empty() ? "" : "met"}.titled(part.name() + ": " + faults_words(part)));
}

/// The table has its faults, because the labels of many connections would cover each other.
std::string draw_connection(const ApplicationPart& part, GraphPoint from, GraphPoint to) {
  // Connections that end at one box arrive at different heights.
  const double slope = std::clamp((from.y - to.y) / kRowStep, -2.0, 2.0) * 9;
  GraphPoint last{from.x + kBoxWidth, from.y + kBoxHeight / 2 - slope};
  const GraphPoint end{to.x, to.y + kBoxHeight / 2 + slope};
  std::string line = fmt::format("M{:.1f} {:.1f}", last.x, last.y);
  if (to.x - from.x != kColumnStep) {
    // It passes other columns in the gap below its row, where no box is.
    const double gap = from.y + (kBoxHeight + kRowStep) / 2 + std::fmod(from.x / kColumnStep, 3) * 7 - 7;
    line += fmt::format("L{:.1f} {:.1f}H{:.1f}", last.x + kTurn, gap, to.x - kTurn);
    last = {to.x - kTurn, gap};
  }
  const double angle = std::atan2(end.y - last.y, end.x - last.x);
  const auto wing = [&](double turn) {
    return fmt::format("{:.1f} {:.1f}", end.x - 9 * std::cos(angle + turn),
                       end.y - 9 * std::sin(angle + turn));
  };
  return svg::group(
      svg::path(fmt::format("{0}L{1:.1f} {2:.1f}L{3}M{1:.1f} {2:.1f}L{4}", line, end.x, end.y, wing(0.4),
                            wing(-0.4)),
                {}),
      svg::Look{part.faults.empty() ? "" : "met"}.titled(part.name() + ": " + faults_words(part)));
}

std::string draw_application(const RunInfo& info, const std::vector<ApplicationPart>& parts) {
  const std::map<std::string, GraphPoint> corners = place_components(info.components);
  GraphPoint size;
  std::string connections;
  std::string boxes;
  for (const ApplicationPart& part : parts) {
    const GraphPoint at = corners.at(part.component->name);
    size = {std::max(size.x, at.x + kBoxWidth + kGraphMargin),
            std::max(size.y, at.y + kBoxHeight + kGraphMargin)};
    if (part.to.empty()) boxes += draw_component(part, at);
    if (part.to != part.component->name && corners.contains(part.to))
      connections += draw_connection(part, at, corners.at(part.to));
  }
  return svg::picture(size.x, size.y, "The components, and who connects to whom", connections + boxes,
                      {"application"});
}

}  // namespace

SectionContent application_section(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  if (info.components.empty()) return {};
  const std::vector<ApplicationPart> parts = application_parts(info, facts.faults);
  std::vector<Cells> rows;
  for (const ApplicationPart& part : parts) {
    const bool is_component = part.to.empty();
    rows.push_back({part.name(), is_component ? node_list_words(part.component->nodes) : "",
                    faults_words(part), is_component ? std::to_string(part.component->restarts) : ""});
  }
  return {
      "The application",
      markup(R"(<div class="scroll">{}</div>)", Html::trusted(draw_application(info, parts))) +
          cards_table("A thick box takes the requests. An arrow is a TCP connection that an agent saw. A "
                      "coloured part met a fault. Restarts are those of the restart policy, not of a fault.",
                      {"Part", "Replicas", "Faults", "Restarts"}, rows)};
}

}  // namespace ordeal::report
