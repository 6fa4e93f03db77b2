#include "checkers/simple/outages.h"

#include "common/json_fields.h"

namespace ordeal {

static void json_fields(JsonFields& json, TimeSpan& span) {
  json.field("from", span.from);
  json.field("to", span.to);
}

static void json_fields(JsonFields& json, FaultOutage& fault) {
  json.field_if_set("fault", fault.fault);
  json.field("kind", fault.kind);
  json.field("in-force", fault.in_force);
  json.field_if_set("nobody", fault.nobody);
  json.field_if_set("some", fault.some);
  if (const auto name = json.converted("node", node_name(fault.node), fault.some.has_value()))
    fault.node = parse_node_name(*name);
}

static void json_fields(JsonFields& json, Outage& outage) {
  json.field("time", outage.time);
  json.field_if_set("told", outage.told);
  json.field("answered", outage.answered);
}

static void json_fields(JsonFields& json, Crash& crash) {
  if (const auto name = json.converted("node", node_name(crash.node))) crash.node = parse_node_name(*name);
  json.field("at", crash.at);
  json.field("how", crash.how);
}

static void json_fields(JsonFields& json, Outages& outages) {
  json.field_if_set("faults", outages.faults);
  json.field_if_set("outages", outages.outages);
  json.field_if_set("crashes", outages.crashes);
}

void note_outages(const Outages& outages, Value::Map& details) {
  for (auto& [name, list] : JsonFields::write(outages)) details[name] = std::move(list);
}

Outages read_outages(const Value& details) {
  return details.as_map() == nullptr ? Outages() : JsonFields::read<Outages>(*details.as_map()).value();
}

}  // namespace ordeal
