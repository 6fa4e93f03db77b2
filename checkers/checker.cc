#include "checkers/checker.h"

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal {
namespace {

Value position_value(std::size_t position) {
  return static_cast<std::int64_t>(position);
}

Value steps_value(const std::vector<WitnessStep>& steps) {
  Value::List out;
  for (const WitnessStep& step : steps) {
    Value::Map item{{"invoke", position_value(step.invoke)}, {"text", step.text}};
    if (step.complete) item["complete"] = position_value(*step.complete);
    if (step.bystander) item["bystander"] = true;
    out.emplace_back(std::move(item));
  }
  return out;
}

Value edges_value(const std::vector<WitnessEdge>& edges) {
  Value::List out;
  for (const WitnessEdge& edge : edges) {
    Value::Map item{{"from", position_value(edge.from)},
                    {"to", position_value(edge.to)},
                    {"reason", to_text(edge.reason)}};
    if (!edge.key.is_nil()) item["key"] = edge.key;
    if (edge.observer) item["observer"] = position_value(*edge.observer);
    out.emplace_back(std::move(item));
  }
  return out;
}

}  // namespace

std::string_view to_text(OrderReason reason) {
  constexpr std::array<std::string_view, 6> kNames = {"write-write", "write-read", "read-write",
                                                      "session",     "real-time",  "observed"};
  return kNames.at(static_cast<std::size_t>(reason));
}

std::string_view to_text(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid:
      return "valid";
    case Verdict::kUnknown:
      return "unknown";
    case Verdict::kInvalid:
      return "invalid";
  }
  return "unknown";
}

Verdict worst(Verdict a, Verdict b) {
  return std::max(a, b);
}

std::string_view anomaly_of(const Finding& finding) {
  if (finding.verdict != Verdict::kInvalid) return {};
  return finding.witnesses.empty() ? finding.anomaly : finding.witnesses.front().anomaly;
}

std::string anomaly_code(std::string_view name) {
  const auto lower = [&](std::size_t i) { return i < name.size() && name[i] >= 'a' && name[i] <= 'z'; };
  std::string code;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool upper = name[i] >= 'A' && name[i] <= 'Z';
    if (upper && i > 0 && (lower(i - 1) || lower(i + 1))) code += '-';
    code += upper ? static_cast<char>(name[i] - 'A' + 'a') : name[i] == ' ' ? '-' : name[i];
  }
  return code;
}

Value to_value(const Finding& finding) {
  Value::List witnesses;
  for (const Witness& witness : finding.witnesses) {
    Value::Map item{{"key", witness.key},
                    {"longest", steps_value(witness.longest)},
                    {"state", witness.state},
                    {"stuck", steps_value(witness.stuck)}};
    if (!witness.why.empty()) item["why"] = witness.why;
    if (!witness.anomaly.empty()) item["anomaly"] = witness.anomaly;
    if (!witness.edges.empty()) item["edges"] = edges_value(witness.edges);
    witnesses.emplace_back(std::move(item));
  }
  Value::Map out{{"checker", finding.checker},
                 {"verdict", to_text(finding.verdict)},
                 {"why", finding.why},
                 {"witnesses", std::move(witnesses)},
                 {"details", finding.details}};
  if (!anomaly_of(finding).empty()) out["anomaly"] = anomaly_of(finding);
  Value::List unchecked;
  for (const auto& [code, text] : finding.unchecked)
    unchecked.emplace_back(Value::Map{{"code", code}, {"text", text}});
  if (!unchecked.empty()) out["unchecked"] = std::move(unchecked);
  return out;
}

}  // namespace ordeal
