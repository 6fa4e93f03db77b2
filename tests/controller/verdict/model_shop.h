#pragma once
// A model of an application with `commands`. Two web servers store orders in a database, and a worker makes
// an invoice for each. `read` lists the invoices. A shop has one trait, and most act when the database
// returns.

#include "tests/controller/verdict/model_system.h"
#include "tests/controller/verdict/scenario.h"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::testing {

enum class Trait : std::uint8_t {
  // Of correct shops.
  kPlain,
  kQuota,              ///< on writes
  kLoginQuota,         ///< on calls of `setup`
  kExpiringLogin,      ///< some time after the latest `setup`
  kLoginHidesFailure,  ///< `setup` succeeds without a token while the database is away
  kFirstPage,
  kRandomPage,  ///< in the order of random ids
  kCappedTable,
  kErrorIn200,  ///< one of those writes arrives nevertheless
  kRefusesInOtherWords,
  kWarmsUp,        ///< it refuses every second write for a while
  kBacksOff,       ///< the worker doubles its pause, up to a minute
  kLateOnce,       ///< on a busy machine
  kAlwaysLate,     ///< the same
  kInMemory,       ///< it promises no durability
  kLeavesOrders,   ///< a refused write leaves an order without an invoice
  kNeverRestarts,  ///< a web server does not come back from a clean stop
  // Of broken ones.
  kLosesJobs,
  kLosesWithWarning,  ///< and all its replies state an error
  kLosesBeforePage,   ///< and has a first page too
  kAlwaysLoses,       ///< every ninth job, also without faults
  kReusesNumbers,     ///< so that new invoices replace the oldest
  kReplaysAll,
  kReadsStayDown,
  kLoginsStayDown,
  kReadsStayDownAtOne,  ///< web server
  kLoginsStayDownAtOne,
  kForgetsUsers,  ///< each login succeeds, and each write is denied
  kWorkerStops,
  kStaysDown,    ///< with an error that it also gives now and then without faults
  kGivesUp,      ///< the worker, after 10 s without a database
  kHangsIfIdle,  ///< the worker, if it had no job when the database went
  kLeaksPool,    ///< on a busy machine, until it is restarted
  kOnlyLogsFullDisk,
  kFullDiskWipesAll,    ///< at the next start
  kOneEntryMisses,      ///< the second web server never shows five writes
  kCacheHidesLoss,      ///< `read` is the only place, and shows the lost invoices until a web server restarts
  kSlowCacheHidesLoss,  ///< the same, and a start takes 20 s
  kLastCacheHidesLoss,  ///< the same, and only the second web server's restart shows the loss
  kCannotRestart,       ///< a web server, once the database was away
  kBreaksPromise,       ///< it loses the writes that get a reply which `acknowledged` lists
};

struct ShopScenario : Scenario {
  Trait trait = Trait::kPlain;
  bool loses_once = false;        ///< only at the first return of the database
  bool tells_stops_late = false;  ///< the news of a restart's stop comes after its start
  bool is_busy = false;           ///< the machine
  std::int64_t capacity = 0;      ///< of a quota, a page or a capped table
  Duration period;                ///< of a login or a warm-up
  Duration count_time;            ///< as the client program reports it for each count of the marks
};

[[nodiscard]] ShopScenario draw_shop(Trait trait, std::uint64_t seed);

class ModelShop final : public ModelSystem {
 public:
  static constexpr NodeId kDatabase{3};
  static constexpr NodeId kWorker{4};

  /// The scenario must outlive this.
  explicit ModelShop(const ShopScenario& scenario) : scenario_(scenario) {}

  ModelAnswer answer(const ModelRequest& request, NodeId asked, Duration now) override;
  void stop_for_restart(const FaultSpec& spec) override;
  void restart(const FaultSpec& spec, const std::string& why, Duration now) override;
  void inject(const FaultSpec& spec, Duration now) override;
  Value heal(const FaultSpec& spec, Duration now) override;
  std::vector<RunInput> poll(Duration now) override;
  [[nodiscard]] Checkup check_up(CheckupRequest request, Duration now) const override;

 private:
  /// The numbers of the writes. 0 stands for a mark that nobody counts.
  using Table = std::deque<std::int64_t>;

  [[nodiscard]] bool has(Trait trait) const { return scenario_.trait == trait; }
  [[nodiscard]] bool suffers(Trait trait) const { return has(trait) && is_shaken_; }
  [[nodiscard]] bool has_cache() const {
    return has(Trait::kCacheHidesLoss) || has(Trait::kSlowCacheHidesLoss) || has(Trait::kLastCacheHidesLoss);
  }
  [[nodiscard]] bool reads_cold() const {
    return has_cache() || has(Trait::kNeverRestarts) || has(Trait::kCannotRestart);
  }
  [[nodiscard]] bool runs(NodeId node, Duration now) {
    return now >= down_until_[node] && !paused_.contains(node);
  }
  [[nodiscard]] ModelAnswer log_in(Duration now);
  [[nodiscard]] ModelAnswer write(std::int64_t number, Duration now);
  [[nodiscard]] ModelAnswer count(std::int64_t last, NodeId asked) const;
  void database_returned(Duration now);
  void work(Duration now);

  const ShopScenario& scenario_;
  std::map<NodeId, Duration> down_until_;
  std::set<NodeId> paused_;
  std::map<NodeId, Duration> untold_stops_;  ///< and when each is told
  Table orders_;
  Table jobs_;
  Table invoices_;
  Table unsaved_;
  std::size_t next_invoice_ = 0;
  bool is_full_ = false;
  std::size_t missed_from_ = 0;  ///< the place among the invoices of the first one after the fault
  bool is_shaken_ = false;       ///< the database was away, and the examiner has not restarted the shop since
  int returns_ = 0;              ///< of the database
  std::int64_t writes_ = 0;
  std::int64_t error_replies_ = 0;
  std::int64_t logins_ = 0;
  Duration logged_in_;
  bool has_token_ = true;
  Duration polled_;
  // The worker.
  bool has_stopped_ = false;
  int jobs_to_lose_ = 0;
  Duration last_job_;
  Duration connected_;
  Duration pause_;
  Duration next_try_;
};

}  // namespace ordeal::testing
