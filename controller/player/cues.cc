#include "controller/player/cues.h"

#include "controller/report/headline/subject.h"
#include "controller/report/node_names.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace ordeal::player {
namespace {

/// ", wall clock jumps back 30.0 s, loss-percent 20", from the value of a fault's invocation.
std::string parameters_of(const Value& value) {
  std::string text;
  for (const auto& [name, member] : value.as_map() != nullptr ? *value.as_map() : Value::Map()) {
    const std::int64_t* number = member.as_int();
    if (number == nullptr || name == "fault") continue;
    const std::string length = report::length_words(Duration(std::abs(*number)));
    if (name == "wall-jump-ns") {
      text += fmt::format(", wall clock jumps {} {}", *number < 0 ? "back" : "ahead", length);
    } else if (name.ends_with("-ns")) {
      text += fmt::format(", {} {}", name.substr(0, name.rfind('-')), length);
    } else {
      text += fmt::format(", {} {}", name, *number);
    }
  }
  return text;
}

}  // namespace

Violation find_violation(const HistoryTable& history, const report::VerdictRecord& verdict) {
  if (verdict.verdict != report::RunVerdict::kInvalid) return {};
  const report::Headline headline = report::with_subject(history, verdict.findings, verdict.headline);
  Violation found{.at = headline.time};
  for (const std::size_t invoke : headline.operations) {
    if (!report::is_operation(history, invoke)) continue;  // The verdict may be of a longer history.
    const bool offending = invoke == headline.offending;
    found.operations.emplace(invoke, offending);
    if (offending && !found.at)
      found.at = history.time(report::completion_of(history, invoke).value_or(invoke));
  }
  if (!found.at) found.at = report::last_time(history);
  return found;
}

Window choose_window(const HistoryTable& history, const Violation& violation, std::optional<Duration> from) {
  constexpr std::size_t kBeforeFaultPercent = 25;
  if (from) return {.from = *from, .focus = *from};
  if (violation.at) return {.focus = *violation.at};
  const std::vector<report::FaultRecord> faults = report::faults_of(history);
  const auto first = std::ranges::find_if(faults, [](const auto& fault) { return fault.began.has_value(); });
  return {.focus = first == faults.end() ? Duration() : first->asked, .lead_percent = kBeforeFaultPercent};
}

Cues::Cues(const HistoryTable& history, Violation violation, Cast cast, Recording& recording)
    : history_(history),
      violation_(std::move(violation)),
      cast_(std::move(cast)),
      recording_(recording),
      faults_(report::faults_of(history)) {
  if (violation_.at) recording_.violated(*violation_.at);
}

std::string Cues::name(NodeId node) const {
  return node == kNoNode || node.value() > cast_.nodes.size() ? "" : cast_.nodes[node.value() - 1];
}

void Cues::play_until(Duration time) {
  for (; next_line_ < history_.size() && history_.time(next_line_) <= time && !recording_.full();
       ++next_line_) {
    if (history_.process(next_line_) == kNemesisProcess) {
      follow_faults(next_line_);
    } else {
      operation(next_line_);
    }
  }
}

void Cues::operation(std::size_t line) {
  const Op op = history_.op(line);
  const bool invokes = op.type == OpType::kInvoke;
  if (invokes) invoked_[op.process] = line;
  const std::size_t invoke = invoked_[op.process];
  const std::string slot = fmt::format("o{}", invoke);
  std::string members = "\"node\":" + json_text(name(op.node));
  if (!op.value.is_nil()) members += ",\"value\":" + json_text(report::value_words(op.value));
  if (!invokes) {
    invoked_.erase(op.process);
    members += fmt::format(R"(,"outcome":"{}","error":{})", to_text(op.type), json_text(op.error));
    if (const std::string remark = cast_.remark ? cast_.remark(history_.time(invoke), op) : "";
        !remark.empty())
      members += ",\"remark\":" + json_text(remark);
    return recording_.close(op.time, "completed", slot, members);
  }
  members += fmt::format(R"(,"client":{},"f":{})", json_text(cast_.client(op.process)), json_text(op.f));
  if (!op.key.is_nil()) members += ",\"key\":" + json_text(report::value_words(op.key));
  if (const auto part = violation_.operations.find(line); part != violation_.operations.end())
    members += fmt::format(R"(,"marked":true,"offending":{})", part->second);
  recording_.open(op.time, "invoked", slot, members);
}

void Cues::follow_faults(std::size_t line) {
  const Op op = history_.op(line);
  if (op.type == OpType::kInvoke && op.f.starts_with("start-") && next_fault_ < faults_.size()) {
    const std::size_t position = next_fault_++;
    const report::FaultRecord& fault = faults_[position];
    if (fault.skipped) return;
    const std::string targets =
        report::describe_targets(fault, static_cast<std::uint32_t>(cast_.nodes.size()));
    const std::string text = fmt::format(
        "{} {}{}{}", fault.traits().kind == FaultKind::kTransfer ? "transfer leadership to" : fault.kind,
        report::with_node_names(targets, cast_.nodes), parameters_of(op.value),
        fault.apply_error.empty() ? "" : " (not seen to take effect)");
    if (!fault.traits().lasts) return recording_.close(op.time, "fault", "", "\"text\":" + json_text(text));
    recording_.open(op.time, "fault", fmt::format("f{}", position), "\"text\":" + json_text(text));
    active_.insert(position);
  }
  std::erase_if(active_, [&](std::size_t position) {
    const bool healed = faults_[position].stop_asked.value_or(Duration(INT64_MAX)) <= op.time;
    if (healed) recording_.close(op.time, "healed", fmt::format("f{}", position), "");
    return healed;
  });
  if (cast_.faults_have_effects) record_effects(op.time);
}

void Cues::record_effects(Duration at) {
  Recording::Links cuts;
  std::map<std::string, FaultEffect> effects;
  for (const std::size_t position : active_) {
    const report::FaultRecord& fault = faults_[position];
    for (const Cut& link : fault.cuts) cuts.emplace_back(name(link.from), name(link.to));
    for (const NodeId node : fault.nodes)
      effects[name(node)] = std::max(effects[name(node)], fault.shape_traits().effect);
  }
  recording_.cut(at, cuts);
  for (const std::string& node : cast_.nodes) {
    if (effects[node] == FaultEffect::kStops) {
      recording_.stopped(at, node);
    } else if (effects[node] == FaultEffect::kPauses) {
      recording_.paused(at, node);
    } else {
      recording_.started(at, node);
    }
  }
}

}  // namespace ordeal::player
