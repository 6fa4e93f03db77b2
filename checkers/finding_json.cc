#include "checkers/finding_json.h"

#include <fmt/format.h>

namespace ordeal {

static void json_fields(JsonFields& json, WitnessStep& step) {
  json.field("invoke", step.invoke);
  json.field_if_set("complete", step.complete);
  json.field("text", step.text);
  json.field_if_set("bystander", step.bystander);
}

static void json_fields(JsonFields& json, WitnessEdge& edge) {
  json.field("from", edge.from);
  json.field("to", edge.to);
  if (json.word("reason", edge.reason, kOrderReasons.back(), to_text)) json.leave_out();
  json.field_if_set("key", edge.key);
  json.field_if_set("observer", edge.observer);
}

static void json_fields(JsonFields& json, Witness& witness) {
  json.field("key", witness.key);
  json.field("longest", witness.longest);
  json.field("state", witness.state);
  json.field("stuck", witness.stuck);
  json.field_if_set("edges", witness.edges);
  json.field_if_set("why", witness.why);
  json.field_if_set("anomaly", witness.anomaly);
}

void json_fields(JsonFields& json, Unchecked& unchecked) {
  json.field("code", unchecked.code);
  json.field("text", unchecked.text);
}

void json_fields(JsonFields& json, Finding& finding) {
  json.field("checker", finding.checker);
  if (const auto word = json.word("verdict", finding.verdict, Verdict::kInvalid, to_text)) {
    json.refuse(
        fmt::format("verdict.json: a finding's verdict is '{}', expected valid, unknown or invalid", *word));
  }
  json.field("why", finding.why);
  json.field("witnesses", finding.witnesses);
  json.field("details", finding.details);
  const std::string anomaly(anomaly_of(finding));
  if (const auto read = json.converted("anomaly", anomaly, !anomaly.empty())) finding.anomaly = *read;
  json.field_if_set("unchecked", finding.unchecked);
}

Value to_value(const Finding& finding) {
  return JsonFields::write(finding);
}

}  // namespace ordeal
