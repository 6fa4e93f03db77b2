#pragma once
// What the platform reported during a planned change, and what the load through its Services met. These
// members stand beside those of ChangeRecord in the `measured` of the change's heal. Times are milliseconds
// since the change was asked for. controller/verdict/details.md says more.

#include "common/json_fields.h"

namespace ordeal {

/// Something that was so for a while.
struct ChangeFact {
  // The kinds.
  static constexpr const char* kJoined = "joined";           ///< a new pod became ready
  static constexpr const char* kStopped = "stopped";         ///< from a pod's deletion to its container's end
  static constexpr const char* kSidecar = "sidecar";         ///< the same, for one that ended far sooner
  static constexpr const char* kStranger = "stranger";       ///< a Service led to a pod of something else
  static constexpr const char* kNoEndpoint = "no-endpoint";  ///< a Service had no ready pod
  static constexpr const char* kSelector = "selector";       ///< an upgrade changed that of a Service
  static constexpr const char* kUnready = "unready";         ///< a new pod ran, but never became ready
  static constexpr const char* kUnscheduled = "unscheduled";
  static constexpr const char* kBudgets = "budgets";  ///< several select the pod that was to be evicted

  std::string kind;
  std::int64_t from_ms = 0;
  std::int64_t to_ms = 0;
  std::string text;            ///< a sentence
  bool is_entry = false;       ///< the pod gets the load's requests
  bool has_pre_stop = false;   ///< of kStopped, as are the next two
  bool hook_failed = false;    ///< its preStop
  bool was_killed = false;     ///< at the end of its grace period
  bool has_readiness = false;  ///< of kJoined
};

inline void json_fields(JsonFields& json, ChangeFact& fact) {
  json.field("kind", fact.kind);
  json.field("from_ms", fact.from_ms);
  json.field("to_ms", fact.to_ms);
  json.field("text", fact.text);
  json.field_if_set("is_entry", fact.is_entry);
  json.field_if_set("has_pre_stop", fact.has_pre_stop);
  json.field_if_set("hook_failed", fact.hook_failed);
  json.field_if_set("was_killed", fact.was_killed);
  json.field_if_set("has_readiness", fact.has_readiness);
}

/// Requests through a Service that failed in the same way, at about the same time.
struct ServiceLoss {
  std::int64_t sent_ms = 0;  ///< of the first
  std::int64_t ended_ms = 0;
  std::int64_t count = 0;
  std::string error;
  bool kept = false;  ///< their client keeps its connection
  bool cut = false;   ///< the server took them, and closed the connection without a response
};

inline void json_fields(JsonFields& json, ServiceLoss& loss) {
  json.field("sent_ms", loss.sent_ms);
  json.field("ended_ms", loss.ended_ms);
  json.field("count", loss.count);
  json.field("error", loss.error);
  json.field_if_set("kept", loss.kept);
  json.field_if_set("cut", loss.cut);
}

/// A Service that answered before the change, and not after it.
struct SilentService {
  std::string name;
  std::string error;
  bool withdrawn = false;  ///< no Service has its address and port any more
};

inline void json_fields(JsonFields& json, SilentService& service) {
  json.field("name", service.name);
  json.field("error", service.error);
  json.field_if_set("withdrawn", service.withdrawn);
}

struct ChangeFacts {
  std::vector<ChangeFact> facts;
  /// The change itself. Before and after it, Ordeal prepares and restores the copy. 0: the end of the heal.
  std::int64_t from_ms = 0;
  std::int64_t until_ms = 0;
  std::int64_t sent_before = 0;  ///< the requests through the Services that ended before `from_ms`
  std::int64_t sent_new = 0;     ///< and the later ones
  std::int64_t sent_kept = 0;
  std::vector<ServiceLoss> losses;
  std::vector<SilentService> silent = {};
  std::string why_unsent;   ///< why there was no such load, or why it broke off
  bool supervised = false;  ///< a program that was stopped was not process 1
  bool rejected = false;    ///< the API server called an object of the next release invalid
  bool jobs = false;        ///< an upgrade ran a Job that is not a hook
};

inline void json_fields(JsonFields& json, ChangeFacts& change) {
  json.field_if_set("facts", change.facts);
  json.field_if_set("from_ms", change.from_ms);
  json.field_if_set("until_ms", change.until_ms);
  json.field_if_set("sent_before", change.sent_before);
  json.field_if_set("sent_new", change.sent_new);
  json.field_if_set("sent_kept", change.sent_kept);
  json.field_if_set("losses", change.losses);
  json.field_if_set("silent", change.silent);
  json.field_if_set("why_unsent", change.why_unsent);
  json.field_if_set("supervised", change.supervised);
  json.field_if_set("rejected", change.rejected);
  json.field_if_set("jobs", change.jobs);
}

}  // namespace ordeal
