#include "controller/report/violation_layout.h"

#include "common/byte_text.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

constexpr std::size_t kOrderShownMax = 10;
constexpr std::size_t kGuiltyShownMax = 16;
constexpr std::size_t kLabelCharactersMax = 44;
constexpr double kBarPadding = 34;  ///< beside the label: the badge and some air

bool in_history(const HistoryTable& history, const WitnessStep& step) {
  return step.invoke < history.size() && (!step.complete || *step.complete < history.size());
}

/// A long list is cut short, which must not hide the element that another step of the witness is about.
std::string label_of(const HistoryTable& history, const Witness& witness, const Op& invoke,
                     const Op* complete) {
  const std::string words = operation_words(invoke, complete);
  std::string label = clip(words, kLabelCharactersMax);
  if (label == words || complete == nullptr || complete->value.as_list() == nullptr) return label;
  for (const WitnessStep& other : witness.stuck) {
    const Value element = in_history(history, other) ? history.op(other.invoke).value : Value();
    if (!element.is_nil() && std::ranges::contains(*complete->value.as_list(), element))
      return clip(fmt::format("{} → [… {} …]", printable(invoke.f), value_words(element)),
                  kLabelCharactersMax);
  }
  return label;
}

Bar make_bar(const HistoryTable& history, const Witness& witness, const WitnessStep& step,
             std::size_t number) {
  Bar bar;
  bar.invoke = step.invoke;
  bar.complete = step.complete;
  bar.number = number;
  const OperationEvents events(history, step.invoke, step.complete);
  const Op* complete = events.completion();
  bar.open_ended = complete == nullptr || complete->type == OpType::kInfo;
  bar.label = label_of(history, witness, events.invoke, complete);
  if (events.node() != kNoNode) bar.served = " on " + node_name(events.node());
  bar.room = text_width(bar.label + bar.served) + kBarPadding;
  bar.why = step.text;
  return bar;
}

void collect_order(const HistoryTable& history, const Witness& witness, ViolationLayout& layout) {
  const std::size_t total = witness.longest.size();
  layout.left_out = total - std::min(total, kOrderShownMax);
  for (std::size_t i = layout.left_out; i < total; ++i) {
    if (in_history(history, witness.longest[i]))
      layout.bars.push_back(make_bar(history, witness, witness.longest[i], i + 1));
  }
}

/// Where no order was tried the guilty are told in the order of time.
void collect_guilty(const HistoryTable& history, const Witness& witness, ViolationLayout& layout) {
  std::vector<WitnessStep> steps = witness.stuck;
  std::erase_if(steps, [&](const WitnessStep& step) { return !in_history(history, step); });
  layout.guilty_left_out = steps.size() - std::min(steps.size(), kGuiltyShownMax);
  steps.resize(steps.size() - layout.guilty_left_out);
  if (!layout.ordered) {
    std::ranges::stable_sort(steps, {}, &WitnessStep::invoke);
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    layout.bars.push_back(make_bar(history, witness, steps[i], layout.ordered ? 0 : i + 1));
    layout.bars.back().guilty = !steps[i].bystander;
    layout.bars.back().bystander = steps[i].bystander;
  }
}

}  // namespace

ViolationLayout lay_out(const HistoryTable& history, const Witness& witness,
                        const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  ViolationLayout layout;
  layout.ordered = !witness.longest.empty() || !witness.state.empty();
  collect_order(history, witness, layout);
  collect_guilty(history, witness, layout);
  if (layout.bars.empty()) return layout;
  std::vector<Span*> spans;
  spans.reserve(layout.bars.size());
  for (Bar& bar : layout.bars) spans.push_back(&bar);
  static_cast<EventAxis&>(layout) = place_spans(history, spans, faults, nodes);
  return layout;
}

}  // namespace ordeal::report
