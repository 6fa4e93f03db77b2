#include "checkers/consistency/elle.h"

#include "checkers/consistency/anomaly_rows.h"
#include "checkers/consistency/anomaly_witness.h"
#include "checkers/consistency/elle_registers.h"
#include "checkers/consistency/lost_appends.h"
#include "checkers/consistency/serial_order.h"
#include "checkers/transactions/anomaly_tally.h"
#include "checkers/transactions/list_append.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace ordeal {
namespace elle {
namespace {

/// What a model forbids besides the cycles of its level.
enum Also : std::uint8_t {
  kOwnWrite = 1,
  kRepeatedRead = 2,
  kInternal = kOwnWrite | kRepeatedRead,
  kLostUpdate = 4,
  kSingle = 8,  ///< G-single
  kGarbage = 16,
};

struct Model {
  std::vector<std::string_view> names;
  std::string_view exact;                    ///< a level of consistency.h
  std::optional<IsolationLevel> level = {};  ///< none: it allows every cycle
  int also = 0;
  SessionOrder order = SessionOrder::kNone;
};

const std::vector<Model>& models() {
  using enum IsolationLevel;
  using enum SessionOrder;
  constexpr int kAll = kInternal | kLostUpdate | kSingle;
  static const std::vector<Model> all = {
      {{"read-uncommitted", "PL-1"}, "read-uncommitted", kReadUncommitted},
      {{"strong-session-read-uncommitted", "strong-session-PL-1"},
       "read-uncommitted",
       kReadUncommitted,
       0,
       kProcess},
      {{"strong-read-uncommitted", "strong-PL-1"}, "read-uncommitted", kReadUncommitted, 0, kRealtime},
      {{"read-committed", "PL-2", "monotonic-view", "PL-2L", "monotonic-snapshot-read", "PL-MSR"},
       "read-committed",
       kReadCommitted},
      {{"strong-session-read-committed", "strong-session-PL-2"},
       "read-committed",
       kReadCommitted,
       0,
       kProcess},
      {{"strong-read-committed", "strong-PL-2"}, "read-committed", kReadCommitted, 0, kRealtime},
      {{"monotonic-atomic-view"}, "monotonic-atomic-view", kReadCommitted},
      {{"cursor-stability", "PL-CS"}, "read-committed", kReadCommitted, kLostUpdate},
      {{"consistent-view", "PL-2+", "forward-consistent-view", "PL-FCV", "update-serializable", "PL-3U"},
       "monotonic-atomic-view",
       kReadCommitted,
       kLostUpdate | kSingle},
      {{"read-atomic", "causal-cerone", "prefix"}, "read-atomic", kReadCommitted, kInternal},
      {{"update-atomic", "parallel-snapshot-isolation"},
       "read-atomic",
       kReadCommitted,
       kInternal | kLostUpdate},
      {{"snapshot-isolation", "PL-SI"}, "snapshot-isolation", kSnapshotIsolation, kAll},
      {{"strong-session-snapshot-isolation"},
       "strong-session-snapshot-isolation",
       kSnapshotIsolation,
       kAll,
       kProcess},
      {{"strong-snapshot-isolation"}, "strong-snapshot-isolation", kSnapshotIsolation, kAll, kRealtime},
      {{"repeatable-read", "PL-2.99"}, "repeatable-read", kSerializable, kLostUpdate | kSingle},
      {{"serializable", "conflict-serializable", "PL-3"}, "serializable", kSerializable, kAll},
      {{"strong-session-serializable"}, "strong-session-serializable", kSerializable, kAll, kProcess},
      {{"strict-serializable", "strong-serializable", "PL-SS"},
       "strict-serializable",
       kSerializable,
       kAll,
       kRealtime},
      {{"view-serializable", "1SR"}, "serializable"},
      {{"session-serializable"}, "strong-session-serializable"},
      {{"linearizable"}, "strict-serializable"},
      {{"sequential"}, "sequential"},
      {{"causal"}, "causal"},
      {{"PRAM"}, "pram"},
      {{"writes-follow-reads"}, "writes-follow-reads"},
      {{"monotonic-reads"}, "monotonic-reads"},
      {{"monotonic-writes"}, "monotonic-writes"},
      {{"read-your-writes"}, "read-your-writes"},
  };
  return all;
}

const Model& model_named(std::string_view name) {
  const auto found = std::ranges::find_if(
      models(), [&](const Model& model) { return std::ranges::count(model.names, name) > 0; });
  ORDEAL_CHECK(found != models().end());
  return *found;
}

/// `counted`: the anomaly is an example of a count, where a lost update is a case of G-single.
bool forbids(const Model& model, const TransactionAnomaly& anomaly, bool counted) {
  const std::string& name = anomaly.name;
  const auto also = [&](Also which) { return (model.also & which) != 0; };
  if (name == kGarbageRead) return also(kGarbage);
  if (name == kOwnWriteMissed) return also(kOwnWrite);
  if (name == kNonRepeatableRead) return also(kRepeatedRead);
  if (name == "lost-update") return also(counted || !anomaly.steps.empty() ? kSingle : kLostUpdate);
  if (name == "G-single" || name == kFracturedRead || name == kNonMonotonicView) return also(kSingle);
  if (!model.level || name == "write-conflict") return false;
  if (name == "incompatible-order") return *model.level >= IsolationLevel::kReadCommitted;
  return anomaly.weakest <= *model.level && anomaly.order <= model.order;
}

class ModelChecker final : public Checker {
 public:
  ModelChecker(Model model, std::string_view name) : model_(std::move(model)), name_(name) {}

  [[nodiscard]] std::string_view name() const override { return name_; }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    if (budget.stopped()) return unknown("the check was stopped");
    const std::vector<OperationRow> operations = history.operations();
    if (!is_of_lists(history, operations)) {
      Interner keys;
      const bool count = (model_.also & kSingle) != 0;
      return judge(history, operations, find_elle_register_anomalies(history, count, keys), keys);
    }
    const Result<ListHistory> lists = read_list_history(history, operations);
    if (!lists.ok()) return unknown(lists.error().message);
    Finding finding = judge(history, operations, check_list_append(*lists), lists->keys);
    if (finding.verdict == Verdict::kInvalid) set_lost_writes(count_lost_appends(history, *lists), finding);
    return finding;
  }

 private:
  [[nodiscard]] Finding unknown(std::string why) const {
    return {name_, Verdict::kUnknown, std::move(why), {}, {}};
  }

  [[nodiscard]] Finding judge(const HistoryTable& history, const std::vector<OperationRow>& operations,
                              const Result<IsolationFinding>& found, const Interner& keys) const {
    if (!found.ok()) return unknown(found.error().message);
    const std::int64_t committed = std::ranges::count_if(operations, [&](const OperationRow& each) {
      return each.completed() && history.type(each.complete) == OpType::kOk;
    });
    if (committed == 0) return unknown("no transaction succeeded: nothing was checked");
    const auto has_steps = [&](const OperationRow& each) {
      if (!each.completed() || history.type(each.complete) != OpType::kOk) return false;
      const Value steps = history.pool().value(history.value(each.complete));
      return !steps.is_nil() && steps != Value(Value::List());
    };
    if (std::ranges::none_of(operations, has_steps))
      return unknown("every transaction came back empty: nothing was checked");
    const RecordedOperations recorded(history, operations);
    const AnomalyNames names{.position = [&](std::uint32_t t) { return operations[t].invoke; },
                             .name = [&](std::uint32_t t) { return recorded.name(operations[t].invoke); },
                             .key = [&](std::uint32_t key) { return keys.value(key); },
                             .text = [&](std::uint32_t t) { return recorded.text(operations[t].invoke); }};
    Finding finding{
        name_, Verdict::kValid, valid_text(committed), {}, Value::Map{{"transactions", committed}}};
    const auto accuse = [&](const TransactionAnomaly& anomaly) {
      finding.witnesses.push_back(witness_of(anomaly, names));
      finding.verdict = Verdict::kInvalid;
      finding.why = finding.witnesses.front().why;
    };
    for (const TransactionAnomaly& anomaly : found->anomalies) {
      if (forbids(model_, anomaly, /*counted=*/false)) accuse(anomaly);
    }
    // The search for cycles stops at the first anomaly of each level, which this model may allow.
    for (const AnomalyCount& kind : found->counts) {
      if (finding.witnesses.empty() && forbids(model_, kind.example, /*counted=*/true)) accuse(kind.example);
    }
    if (!found->counts.empty()) tabulate_anomalies(*found, names, finding);
    recorded.complete(finding);
    return finding;
  }

  [[nodiscard]] std::string valid_text(std::int64_t committed) const {
    if (!model_.level)
      return fmt::format("{} transactions. Maelstrom checks nothing for this model, so use --strict",
                         committed);
    const bool weak = *model_.level < IsolationLevel::kSnapshotIsolation && model_.also == 0;
    return fmt::format("{} transactions, and no anomaly that Maelstrom detects at this level{}", committed,
                       weak ? ". This shows little: on registers, nodes that never replicate also pass" : "");
  }

  const Model model_;
  const std::string name_;
};

}  // namespace
}  // namespace elle

std::vector<std::string_view> elle_model_names() {
  std::vector<std::string_view> names;
  for (const elle::Model& model : elle::models())
    names.insert(names.end(), model.names.begin(), model.names.end());
  return names;
}

std::string_view level_of_elle_model(std::string_view model) {
  return elle::model_named(model).exact;
}

std::unique_ptr<Checker> make_elle_checker(std::string_view model, std::string_view name) {
  return std::make_unique<elle::ModelChecker>(elle::model_named(model), name);
}

std::unique_ptr<Checker> make_plausible_reads_checker() {
  return std::make_unique<elle::ModelChecker>(elle::Model{{}, {}, {}, elle::kGarbage | elle::kOwnWrite},
                                              "plausible-reads");
}

}  // namespace ordeal
