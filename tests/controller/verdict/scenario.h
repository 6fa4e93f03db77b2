#pragma once
// What a seed of the verdict's test stands for: a model store, its habits, its bug, and a plan.

#include "controller/plan/plan.h"

#include <cstdint>
#include <string>

namespace ordeal::testing {

enum class Design : std::uint8_t {
  kSingle,
  kPrimary,      ///< standbys answer not_leader, and one takes over
  kQuorum,       ///< every node serves while it reaches a majority
  kRouter,       ///< n1 routes. A shard that is asked answers from its own data, whatever the key
  kShardClient,  ///< the client program routes, and names the shard
  kCache,        ///< n1 and n2 serve stale reads in front of the database n3
  kWeb,          ///< n1 and n2 serve in front of the database n3
  kSlow,         ///< a quorum that takes a third of a second or more
  kApplication,  ///< as kWeb, with the worker n4, health checks and a restart policy
};

/// Each acts at the last fault of a written plan, or at the second of random rounds.
enum class Bug : std::uint8_t {
  kNone,
  kNeverRecovers,
  kLongOutage,
  kStaysReadOnly,
  kLosesNode,
  kNodeStaysReadOnly,
  kKeyStaysReadOnly,
  kLosesData,
  kAnswersRubbish,  ///< of which the client program dies
  kSegfaultsOnFullDisk,
  kAbortsAfterRepair,
  kBypassesPartitions,  ///< its nodes talk over addresses that are not cut
  kServesSome,          ///< three of eight requests
  kNodeAwayTooLong,
  kHangsUntilKilled,
  kForgetsAfterFullDisk,  ///< its later writes are only in memory
  kServesMost,            ///< nine of ten requests
  kExitsAgainAndAgain,    ///< every 4 s, and its restart policy starts it
  kCacheHidesLoss,        ///< the database has lost all, which shows once an entry is restarted
  kWorkerLoops,
  kWorkerStaysUnhealthy,
};

struct Scenario {
  Plan plan;
  Design design = Design::kSingle;
  Bug bug = Bug::kNone;
  Duration latency;
  Duration restart_delay;
  Duration lag;  ///< of a cache
  bool has_status = true;
  bool refuses_at_once = true;  ///< else a node that cannot serve is silent
  bool exits_at_disk_faults = false;
  bool aborts = false;                ///< some transactions, as if they had a conflict
  bool stops_slowly = false;          ///< and loses its data if it is killed meanwhile
  bool exits_late = false;            ///< after the heal of a full disk
  bool is_starved = false;            ///< it serves the examiner at the start, but never the load
  bool stalls = false;                ///< the whole machine stands still after the last heal
  bool errs_later = false;            ///< at one request in ten after the baseline, with or without faults
  bool errs_only_under_load = false;  ///< with kServesMost, so that the examiner's last requests see nothing
  bool recycles = false;              ///< it exits every 4 s after the baseline, with or without faults
  bool has_idle_fault = false;        ///< the first round's is not verified

  [[nodiscard]] std::size_t bug_fault() const { return plan.random_faults ? 2 : plan.fault_events.size(); }
};

[[nodiscard]] Scenario draw_scenario(std::uint64_t seed);
[[nodiscard]] std::string describe_scenario(const Scenario& scenario);

}  // namespace ordeal::testing
