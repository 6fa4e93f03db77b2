#include "controller/report/violation.h"

#include "controller/report/encode.h"
#include "controller/report/headline/subject.h"
#include "controller/report/sections.h"
#include "controller/report/transaction_figure.h"
#include "controller/report/transaction_story.h"
#include "controller/report/violation_layout.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

constexpr double kLaneHeight = 38;
constexpr double kBarHeight = 28;

double lane_middle(const ViolationLayout& layout, std::size_t lane) {
  return layout.head() + kLaneHeight * (static_cast<double>(lane) + 0.5);
}

std::string draw_bars(const HistoryTable& history, const ViolationLayout& layout) {
  std::string svg;
  for (const Bar& bar : layout.bars) {
    const double middle = lane_middle(layout, bar.lane);
    const std::string badge = bar.number > 0 ? fmt::format("{}", bar.number) : bar.guilty ? "✗" : "·";
    const std::string title = fmt::format(
        "{} {}, from {} to {}", layout.lanes[bar.lane], bar.label, moment_words(history.time(bar.invoke)),
        bar.complete ? moment_words(history.time(*bar.complete)) : "the end, without an answer");
    svg += fmt::format(
        R"(<g class="bar {}"><title>{}</title>{}<circle cx="{:.1f}" cy="{:.1f}" r="9"/>)"
        R"(<text class="badge" x="{:.1f}" y="{:.1f}">{}</text><text class="bar-label" x="{:.1f}" y="{:.1f}">{})"
        R"(<tspan class="served">{}</tspan></text></g>)",
        bar.guilty      ? "guilty"
        : bar.bystander ? "bystander"
                        : "ordered",
        escape_html(title), span_svg(bar, middle - kBarHeight / 2, kBarHeight), bar.left + 14, middle,
        bar.left + 14, middle + 4, badge, bar.left + 27, middle + 4.5, escape_html(bar.label), bar.served);
  }
  return svg;
}

/// The last operation of the order that had its answer before this one was invoked: it must come first.
const Bar* latest_before(const HistoryTable& history, const ViolationLayout& layout, const Bar& guilty) {
  const Bar* latest = nullptr;
  for (const Bar& bar : layout.bars) {
    if (!bar.ordered() || bar.open_ended || *bar.complete > guilty.invoke) continue;
    if (latest == nullptr || history.time(*bar.complete) >= history.time(*latest->complete)) latest = &bar;
  }
  return latest;
}

std::string draw_arrows(const HistoryTable& history, const ViolationLayout& layout, std::size_t id) {
  std::string svg;
  for (const Bar& bar : layout.bars) {
    if (!bar.guilty) continue;
    const Bar* before = latest_before(history, layout, bar);
    if (before == nullptr) continue;
    const double y1 = lane_middle(layout, before->lane);
    const double y2 = lane_middle(layout, bar.lane);
    const double bend = std::max(10.0, (bar.left - before->right) / 2);
    svg += fmt::format(
        R"svg(<path class="arrow" marker-end="url(#arrow{})" d="M{:.1f} {:.1f}C{:.1f} {:.1f} {:.1f} {:.1f} {:.1f} {:.1f}"/>)svg",
        id, before->right, y1, before->right + bend, y1, bar.left - bend - 6, y2, bar.left - 4, y2);
  }
  return svg;
}

std::string figure(const HistoryTable& history, const ViolationLayout& layout, std::size_t id) {
  const double bottom = layout.head() + kLaneHeight * static_cast<double>(layout.lanes.size());
  std::string svg = axis_svg(layout, layout.head(), bottom);
  for (std::size_t i = 0; i < layout.lanes.size(); ++i)
    svg += lane_svg(layout, layout.lanes[i], lane_middle(layout, i));
  return figure_html(layout, bottom + kAxisHeight,
                     "Operations as bars, with one row per process and time from left to right. The steps "
                     "below give the same information as text.",
                     svg + draw_arrows(history, layout, id) + draw_bars(history, layout), id);
}

std::string step_html(const HistoryTable& history, const ViolationLayout& layout, const Bar& bar) {
  const OperationEvents events(history, bar.invoke, bar.complete);
  const Op& invoke = events.invoke;
  const Op* complete = events.completion();
  const NodeId node = events.node();
  const std::string end = complete == nullptr ? "no answer" : moment_words(complete->time);
  return fmt::format(R"(<strong>{}</strong> <code>{}</code> <span class="when">{} – {}{}</span>)",
                     escape_html(layout.lanes[bar.lane]), escape_html(operation_words(invoke, complete)),
                     moment_words(invoke.time), end, node == kNoNode ? "" : ", " + node_name(node));
}

std::string sentence(std::string_view text) {
  return text.empty() ? "" : "<br>" + escape_html(text);
}

std::string order_html(const HistoryTable& history, const ViolationLayout& layout) {
  std::string items;
  std::size_t first = 0;
  for (const Bar& bar : layout.bars) {
    if (!bar.ordered()) continue;
    if (first == 0) first = bar.number;
    items += fmt::format("<li>{}{}</li>", step_html(history, layout, bar), sentence(bar.why));
  }
  if (items.empty()) return "";
  const std::string before =
      layout.left_out == 0 ? ""
                           : fmt::format(" ({} earlier ones are not shown)", count_words(layout.left_out));
  return fmt::format(R"(<p>The longest legal order ends with these operations{}:</p>)"
                     R"(<ol class="order" start="{}">{}</ol>)",
                     before, first, items);
}

std::string real_time_html(const HistoryTable& history, const ViolationLayout& layout, const Bar& bar,
                           bool timed) {
  const Bar* before = bar.guilty ? latest_before(history, layout, bar) : nullptr;
  if (before == nullptr) return "";
  const Duration gap = history.time(bar.invoke) - history.time(*before->complete);
  return fmt::format(
      "<br><span class=\"when\">It began {}after operation {} completed, so it must come after "
      "that one.</span>",
      timed ? length_words(gap) + " " : "", before->number);
}

/// Without an order all that shows it is told in the order of time; else the guilty first.
std::string stuck_html(const HistoryTable& history, const ViolationLayout& layout, bool timed) {
  std::string items;
  std::string bystanders;
  for (const Bar& bar : layout.bars) {
    if (bar.ordered()) continue;
    const std::string words = step_html(history, layout, bar) + sentence(bar.why);
    if (bar.guilty) {
      items += fmt::format(R"(<li data-testid="guilty">{}{}</li>)", words,
                           real_time_html(history, layout, bar, timed));
    } else {
      (layout.ordered ? bystanders : items) += fmt::format(R"(<li class="bystander">{}</li>)", words);
    }
  }
  if (items.empty()) return "";
  if (layout.guilty_left_out > 0)
    items += fmt::format("<li>and {} more</li>", count_words(layout.guilty_left_out));
  if (!layout.ordered)
    return "<p>These operations show the violation, in order of time:</p><ol class=\"order guilty\">" +
           items + "</ol>";
  std::string html =
      "<p>These operations cannot follow that order:</p><ul class=\"stuck\">" + items + "</ul>";
  if (!bystanders.empty()) {
    html +=
        "<p>These operations are shown only for context:</p><ul class=\"bystanders\">" + bystanders + "</ul>";
  }
  return html;
}

WitnessHtml operations_html(const HistoryTable& history, const Witness& witness,
                            const ViolationLayout& layout, std::size_t id, bool timed) {
  const std::string drawing = layout.bars.empty() ? "" : figure(history, layout, id);
  if (!layout.ordered) return {drawing, stuck_html(history, layout, timed)};
  const std::string state =
      witness.state.empty() ? ""
                            : fmt::format(R"(<p class="state">{}: <code data-testid="state">{}</code></p>)",
                                          witness.longest.empty() ? "State" : "State after that order",
                                          escape_html(witness.state));
  return {drawing, order_html(history, layout) + state + stuck_html(history, layout, timed)};
}

std::string how_to_read(const HistoryTable& history, const Witness& witness) {
  std::string text = "Each bar is an operation, from request to reply, with the node that handled it.";
  if (is_about_transactions(history, witness)) {
    text =
        "Each box is a transaction, with its reads and writes. An arrow points to a transaction that "
        "must come later. Its number marks the reads and writes that prove this.";
  } else if (!witness.longest.empty() || !witness.state.empty()) {
    text += " The numbered bars form a legal order, and a bar marked ✗ cannot follow them.";
    text += " An arrow means that one operation completed before the other began.";
  }
  if (std::ranges::any_of(witness.stuck, &WitnessStep::bystander)) text += " Gray bars are only context.";
  return fmt::format(R"(<p class="caption">{} Shaded areas are faults. The time axis is not to scale.</p>)",
                     text);
}

/// All witnesses, beginning with `told` in the place of the headline's.
std::vector<Subject> witnesses_of(const VerdictRecord& verdict, const std::optional<Witness>& told) {
  const Subject subject = subject_of(verdict);
  std::vector<Subject> all;
  if (told) all.push_back({subject.finding, &*told});
  for (const Finding& finding : verdict.findings) {
    for (const Witness& witness : finding.witnesses) {
      if (&witness != subject.witness) all.push_back({&finding, &witness});
    }
  }
  return all;
}

Html logs_link(const ReportFacts& facts) {
  if (facts.input.logs.logs.empty() || !facts.verdict.headline.offending) return {};
  return markup(R"(<p><a href="#timeline" id="to-logs">Show the nodes' logs of that moment</a></p>)");
}

std::string key_words(const Witness& witness) {
  return witness.key.is_nil() ? "" : " on key " + value_words(witness.key);
}

}  // namespace

std::string violation_html(const HistoryTable& history, const Witness& witness,
                           const std::vector<FaultRecord>& faults, std::uint32_t nodes, std::size_t id,
                           bool timed) {
  const WitnessHtml parts =
      is_about_transactions(history, witness)
          ? transactions_html(history, witness, faults, nodes, id)
          : operations_html(history, witness, lay_out(history, witness, faults, nodes), id, timed);
  const std::string steps =
      (witness.why.empty() ? "" : fmt::format("<p>{}</p>", escape_html(witness.why))) + parts.steps;
  if (parts.figure.empty()) return fmt::format(R"(<article class="witness">{}</article>)", steps);
  return fmt::format(
      R"(<article class="witness">{}{}<details><summary>Explain it step by step</summary>{}</details></article>)",
      parts.figure, how_to_read(history, witness), steps);
}

SectionContent violation_section(const ReportFacts& facts) {
  const std::optional<Witness> told = told_witness(facts.input.history, facts.verdict);
  const std::vector<Subject> all = witnesses_of(facts.verdict, told);
  if (all.empty()) return {};
  const auto draw = [&](std::size_t i) {
    return Html::trusted(violation_html(facts.input.history, *all[i].witness, facts.faults,
                                        facts.input.info.nodes, i, facts.input.timed));
  };
  Html html = draw(0) + logs_link(facts);
  Html more;
  for (std::size_t i = 1; i < all.size(); ++i)
    more +=
        markup("<h3>Violation{} ({})</h3>{}", key_words(*all[i].witness), all[i].finding->checker, draw(i));
  if (!more.empty())
    html += markup(R"(<details data-testid="more-violations"><summary>{}</summary>{}</details>)",
                   count_words(all.size() - 1, "more counterexample", "more counterexamples"), more);
  return {"Violation" + key_words(*all.front().witness), html};
}

std::set<std::size_t> witness_invokes(const std::vector<Finding>& findings) {
  std::set<std::size_t> invokes;
  for (const Finding& finding : findings) {
    for (const Witness& witness : finding.witnesses) {
      for (const std::vector<WitnessStep>* steps : {&witness.longest, &witness.stuck})
        for (const WitnessStep& step : *steps) invokes.insert(step.invoke);
    }
  }
  return invokes;
}

std::set<std::size_t> guilty_invokes(const std::vector<Finding>& findings) {
  std::set<std::size_t> invokes;
  for (const Finding& finding : findings) {
    for (const Witness& witness : finding.witnesses) {
      for (const WitnessStep& step : witness.stuck)
        if (!step.bystander) invokes.insert(step.invoke);
    }
  }
  return invokes;
}

}  // namespace ordeal::report
