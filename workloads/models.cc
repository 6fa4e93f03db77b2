#include "workloads/models.h"

#include "checkers/consistency/consistency.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
#include "checkers/simple/bank.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/kafka_log.h"
#include "checkers/simple/lock_holds.h"
#include "checkers/simple/monotonic.h"
#include "checkers/simple/queue.h"
#include "checkers/simple/set_full.h"
#include "common/check.h"

#include <algorithm>
#include <cstdint>

namespace ordeal {
namespace {

struct WorkloadModel {
  enum class Use : std::uint8_t { kInstead, kInAddition };

  std::string_view name;
  std::vector<std::string_view> workloads;
  std::unique_ptr<Checker> (*make)() = nullptr;  ///< null: the workload's own checkers
  /// A stricter model is checked in addition, because the workload's own also judges the final reads.
  Use use = Use::kInstead;
};

std::unique_ptr<Checker> make_cas_register_model() {
  return make_linearizable_register_checker(
      {.initial = {}, .failed_cas = FailedCas::kNothing, .nil_read = NilRead::kNothing});
}

/// A linearizable mutex knows no time, so it would accuse every lock that expires.
Finding check_mutex(const HistoryTable& history, const Budget& budget) {
  const auto has_lease = [](const auto& lock) {
    return std::ranges::any_of(lock.second.holds, &LockHold::expires);
  };
  if (std::ranges::any_of(read_locks(history).locks, has_lease))
    return {std::string(kLinearizable),
            Verdict::kUnknown,
            "the model mutex cannot judge locks that expire. Use the model lock-overlap",
            {},
            {}};
  return make_linearizable_register_checker({.initial = "free", .kind = RegisterKind::kMutex})
      ->check(history, budget);
}

const std::vector<WorkloadModel>& workload_models() {
  constexpr auto kInAddition = WorkloadModel::Use::kInAddition;
  static const std::vector<WorkloadModel> models = {
      {"register", {"register", "script"}},
      {"cas-register", {"register", "script"}, make_cas_register_model},
      {"bank", {"bank"}},
      {"bank-transfers", {"bank"}, [] { return make_bank_transfers_checker({}); }},
      {"set-full-linearizable", {"set"}},
      {"set-full", {"set"}, [] { return make_set_full_checker(StaleReads::kAllowedUntilFinal); }},
      {"linearizable-set", {"set"}, [] { return make_linearizable_checker(make_set()); }, kInAddition},
      {"counter", {"counter"}},
      {"linearizable-counter",
       {"counter"},
       [] { return make_linearizable_checker(make_counter()); },
       kInAddition},
      // A run cannot promise to drain the queues, so a value is lost only once its queue was seen empty.
      {"emptied-queue", {"queue"}},
      {"total-queue", {"queue"}},
      {"exactly-once-queue",
       {"queue"},
       [] { return make_total_queue_checker(Deliveries::kOnce, MissingValues::kLostWhenEmpty); }},
      {"fifo-queue", {"queue"}, [] { return make_linearizable_checker(make_fifo_queue()); }, kInAddition},
      {"unique-ids", {"unique-ids"}},
      {"monotonic-timestamps", {"unique-ids"}, [] { return make_monotonic_checker(); }, kInAddition},
      {"crdt-register", {"crdt-register"}},
      {"crdt-register", {"causal-register"}, [] { return make_crdt_register_checker(); }},
      {"crdt-set", {"crdt-set", "crdt-map"}},
      {"crdt-counter", {"crdt-counter"}},
      {"convergence",
       {"causal-register", "crdt-register", "crdt-set", "crdt-map", "crdt-counter"},
       [] { return make_convergence_checker(); }},
      {"lock-safety", {"lock"}},
      {"lock-overlap", {"mutex"}},
      {"mutex", {"mutex"}, [] { return make_checker(kLinearizable, check_mutex); }},
      {"revisions", {"revisions"}},
      {"leases", {"leases"}},
      {"kafka-log-drained", {"kafka"}},
      {"kafka-log", {"kafka"}, [] { return make_kafka_log_checker(FinalPolls::kNotPromised); }},
  };
  return models;
}

bool is_among(std::string_view name, const std::vector<std::string_view>& names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

const WorkloadModel* find_workload_model(std::string_view workload, std::string_view name) {
  for (const WorkloadModel& model : workload_models()) {
    if (model.name == name && is_among(workload, model.workloads)) return &model;
  }
  return nullptr;
}

/// The checkers of the other combinations always give up.
bool level_fits(std::string_view workload, std::string_view level) {
  if (workload == "queries")
    return level.ends_with("serializable") || level.ends_with("snapshot-isolation") ||
           is_among(level, {"read-uncommitted", "read-committed", "repeatable-read", "sequential"});
  if (workload == "list-append") return level != "pram" && level != "causal-memory";
  return level != "read-uncommitted" &&
         is_among(workload, {"register", "script", "rw-register", "long-fork", "causal-session",
                             "causal-register", "crdt-register"});
}

}  // namespace

std::vector<std::string_view> models_of(std::string_view workload) {
  std::vector<std::string_view> names;
  for (const WorkloadModel& model : workload_models()) {
    if (is_among(workload, model.workloads)) names.push_back(model.name);
  }
  for (const ConsistencyLevelInfo& level : list_consistency_levels()) {
    if (level_fits(workload, level.name)) names.push_back(level.name);
  }
  return names;
}

bool is_own_model(std::string_view workload, std::string_view model) {
  const WorkloadModel* found = find_workload_model(workload, model);
  return model.empty() || model == kLinearizable || (found != nullptr && found->make == nullptr);
}

std::vector<std::unique_ptr<Checker>> make_model_checkers(const Workload& workload, std::string_view model) {
  const WorkloadModel* found = find_workload_model(workload.name(), model);
  if (found != nullptr && found->make == nullptr) return workload.checkers();
  std::vector<std::unique_ptr<Checker>> list;
  if (found != nullptr && found->use == WorkloadModel::Use::kInAddition) list = workload.checkers();
  list.insert(list.begin(), found != nullptr ? found->make() : make_consistency_checker(model));
  ORDEAL_CHECK(list.front() != nullptr);
  return list;
}

}  // namespace ordeal
