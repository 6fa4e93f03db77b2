#pragma once
// Evidence in the nemesis's lines. Its writer and its readers share a struct, so a misspelt member does not
// compile. controller/verdict/details.md says what each member means.

#include "common/json_fields.h"

namespace ordeal {

/// How a planned change went: the `measured` of its heal.
struct ChangeRecord {
  std::string outcome;  ///< ended, blocked, stuck, or hindered by something other than the release
  std::string problem;
  std::string workloads;
  bool no_workload = false;
  bool lossless = false;
  bool mixed = false;
  /// The key of system.yaml by which `lossless` was decided. It is 0 if the run has not stored it.
  std::int64_t lossless_replicas = 0;
  bool single_replica = false;  ///< some workload had only one replica
  bool pre_stop = false;
  bool readiness = false;
  std::int64_t away_ms = 0;
  std::vector<std::int64_t> ready_ms;
  bool hooks = false;
  std::int64_t hooks_ms = 0;
  bool hook_failed = false;
  bool of_operator = false;
  bool without_service = false;
};

inline void json_fields(JsonFields& json, ChangeRecord& change) {
  json.field("outcome", change.outcome);
  json.field_if_set("problem", change.problem);
  json.field("workloads", change.workloads);
  json.field_if_set("no_workload", change.no_workload);
  json.field("lossless", change.lossless);
  json.field_if_set("mixed", change.mixed);
  json.field_if_set("lossless_replicas", change.lossless_replicas);
  json.field_if_set("single_replica", change.single_replica);
  json.field("pre_stop", change.pre_stop);
  json.field("readiness", change.readiness);
  json.field("away_ms", change.away_ms);
  json.field("ready_ms", change.ready_ms);
  json.field_if_set("hooks", change.hooks);
  json.field_if(change.hooks, "hooks_ms", change.hooks_ms);
  json.field_if_set("hook_failed", change.hook_failed);
  json.field_if_set("of_operator", change.of_operator);
  json.field_if_set("without_service", change.without_service);
}

}  // namespace ordeal
