#include "checkers/consistency/elle_registers.h"

#include "checkers/micro_op.h"
#include "checkers/transactions/count_cycles.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace ordeal {
namespace elle {
namespace {

class RegisterAnalysis {
 public:
  RegisterAnalysis(const HistoryTable& history, Interner& keys)
      : history_(history),
        operations_(history.operations()),
        keys_(keys),
        size_(static_cast<std::uint32_t>(operations_.size())),
        nodes_(size_) {}

  Result<IsolationFinding> run(bool count) && {
    for (std::uint32_t t = 0; t < size_; ++t) {
      if (const Status read = read_steps(t); !read.ok()) return read.error();
    }
    for (std::uint32_t t = 0; t < size_; ++t) {
      if (outcome(t) == OpType::kOk) follow_steps(t);
    }
    for (const auto& [id, version] : versions_) {
      if (version.ambiguous && !version.readers.empty()) {
        return invalid_argument(
            fmt::format("{} is written to {} twice, so a read does not identify its write",
                        to_text(id.second), key(id.first)));
      }
      link(id.first, id.second, version);
    }
    add_orders();
    const DependencyGraph graph(size_, nodes_, std::move(edges_));
    const DescribeEdge describe = [this](const DependencyEdge& edge) { return step_text(edge); };
    // Apart from the others, since an anomaly that a model allows must not end the search.
    IsolationFinding cycles;
    add_circles(graph, describe, cycles);
    for (TransactionAnomaly& cycle : cycles.anomalies) found_.anomalies.push_back(std::move(cycle));
    found_.sort();
    if (!count) return std::move(found_);
    found_.counts = std::move(tally_).counts();
    for (AnomalyCount& kind : count_cycles(graph, {}, describe)) {
      kind.exact = false;  // The order of most writes is unknown.
      found_.counts.push_back(std::move(kind));
    }
    return std::move(found_);
  }

 private:
  struct Step {
    bool writes = false;
    std::uint32_t key = 0;
    Value value;
  };
  struct Version {
    std::optional<std::uint32_t> writer;
    bool intermediate = false;            ///< its writer overwrote it
    bool ambiguous = false;               ///< it has several writers
    std::vector<std::uint32_t> readers;   ///< whose first step on the key read it
    std::vector<std::uint32_t> updaters;  ///< those of them that then wrote the key
  };

  [[nodiscard]] OpType outcome(std::uint32_t t) const {
    return operations_[t].completed() ? history_.type(operations_[t].complete) : OpType::kInfo;
  }
  [[nodiscard]] std::string name(std::uint32_t t) const {
    return fmt::format("T{}", history_.number(operations_[t].invoke));
  }
  [[nodiscard]] std::string key(std::uint32_t index) const { return "key " + to_text(keys_.value(index)); }

  Status read_steps(std::uint32_t t) {
    const bool committed = outcome(t) == OpType::kOk;
    const Value value =
        history_.pool().value(history_.value(committed ? operations_[t].complete : operations_[t].invoke));
    const auto refuse = [&] {
      return invalid_argument(
          fmt::format("{} is not a list of [r KEY VALUE] and [w KEY VALUE]", to_text(value)));
    };
    if (value.as_list() == nullptr) return refuse();
    std::vector<Step>& steps = steps_.emplace_back();
    std::map<std::uint32_t, Version*> latest;
    for (const Value& item : *value.as_list()) {
      const std::optional<MicroOp> micro = as_micro_op(item);
      if (!micro || (micro->f != "r" && micro->f != "w")) return refuse();
      const Step& step =
          steps.emplace_back(Step{micro->f == "w", keys_.index_of(*micro->key), *micro->value});
      if (!step.writes || step.value.is_nil()) continue;
      Version& version = versions_[{step.key, step.value}];
      version.ambiguous = version.ambiguous || version.writer.value_or(t) != t;
      version.writer = t;
      if (Version* before = std::exchange(latest[step.key], &version)) before->intermediate = true;
      version.intermediate = false;
    }
    for (const auto& written : latest) {
      if (committed) writers_[written.first].push_back(t);
    }
    return {};
  }

  void follow_steps(std::uint32_t t) {
    std::map<std::uint32_t, const Step*> last;  // by key
    for (const Step& step : steps_[t]) {
      const Step* before = std::exchange(last[step.key], &step);
      if (step.writes) continue;
      Version& version = versions_[{step.key, step.value}];
      judge_read(t, step, before, version);
      if (before != nullptr) continue;
      version.readers.push_back(t);
      if (std::ranges::binary_search(writers_[step.key], t)) version.updaters.push_back(t);
    }
  }

  /// `before` is the transaction's previous step on the key, if it has one.
  void judge_read(std::uint32_t t, const Step& read, const Step* before, const Version& version) {
    using enum IsolationLevel;
    const auto text = [&](const std::string& rest) {
      return fmt::format("{} read {} from {}, {}", name(t), to_text(read.value), key(read.key), rest);
    };
    if (before != nullptr && !before->value.is_nil() && before->value != read.value) {
      add(before->writes ? kOwnWriteMissed : kNonRepeatableRead, kSnapshotIsolation, {t}, read.key,
          text(fmt::format("although it had just {} {}", before->writes ? "written" : "read",
                           to_text(before->value))));
    }
    if (read.value.is_nil() || version.writer == t) return;
    if (!version.writer) {
      return add(kGarbageRead, kReadUncommitted, {t}, read.key,
                 text("which no transaction wrote. A read of a missing key must return null"));
    }
    const std::uint32_t writer = *version.writer;
    if (outcome(writer) == OpType::kFail) {
      add("G1a", kReadCommitted, {t, writer}, read.key,
          text(fmt::format("which {} wrote and aborted", name(writer))));
    } else if (version.intermediate) {
      add("G1b", kReadCommitted, {t, writer}, read.key,
          text(fmt::format("which {} overwrote before it committed", name(writer))));
    }
  }

  void add(std::string_view kind, IsolationLevel weakest, std::vector<std::uint32_t> transactions,
           std::uint32_t index, std::string text) {
    TransactionAnomaly anomaly{
        std::string(kind), std::move(text), std::move(transactions), {}, {}, index, weakest};
    tally_.add(anomaly);
    found_.add(std::move(anomaly));
  }

  void edge(std::uint32_t from, std::uint32_t to, Dependency kind, std::uint32_t index) {
    if (from != to) edges_.push_back({from, to, kind, index});
  }

  void link(std::uint32_t index, const Value& value, const Version& version) {
    const std::vector<std::uint32_t>& updaters = version.updaters;
    if (version.writer && !version.intermediate && outcome(*version.writer) == OpType::kOk) {
      for (const std::uint32_t t : updaters) edge(*version.writer, t, Dependency::kWw, index);
      for (const std::uint32_t t : version.readers) edge(*version.writer, t, Dependency::kWr, index);
    }
    for (std::size_t i = 1; i < updaters.size(); ++i) {
      add("lost-update", IsolationLevel::kSnapshotIsolation, {updaters[i], updaters[0]}, index,
          fmt::format("{} and {} both read {} from {} and wrote it", name(updaters[0]), name(updaters[i]),
                      to_text(value), key(index)));
    }
    // A waypoint keeps the edges linear, but would lead an updater to itself. The first updater has edges of
    // its own. Any other is a lost update, which every model forbids that looks at anti-dependencies.
    const std::uint32_t waypoint = nodes_++;
    for (const std::uint32_t t : value.is_nil() ? writers_[index] : updaters) {
      edge(waypoint, t, Dependency::kRw, index);
      if (!updaters.empty()) edge(updaters.front(), t, Dependency::kRw, index);
    }
    for (const std::uint32_t t : version.readers) {
      if (!std::ranges::binary_search(updaters, t)) edge(t, waypoint, Dependency::kRw, index);
    }
  }

  void add_orders() {
    std::map<ProcessId, std::uint32_t> last;
    std::vector<TransactionTime> times;
    for (std::uint32_t t = 0; t < size_; ++t) {
      if (outcome(t) != OpType::kOk) continue;
      std::uint32_t& before = last.try_emplace(history_.process(operations_[t].invoke), t).first->second;
      edge(std::exchange(before, t), t, Dependency::kProcess, 0);
      times.push_back({t, operations_[t].invoke, operations_[t].complete});
    }
    add_real_time(times, nodes_, edges_);
  }

  [[nodiscard]] std::string step_text(const DependencyEdge& step) const {
    const std::string from = name(step.from);
    const std::string to = name(step.to);
    if (step.kind >= Dependency::kProcess) return fmt::format("{} began after {} completed", to, from);
    if (step.kind == Dependency::kRw)
      return fmt::format("{} missed what {} wrote to {}", from, to, key(step.key));
    return fmt::format("{} {} what {} wrote to {}", to, step.kind == Dependency::kWw ? "overwrote" : "read",
                       from, key(step.key));
  }

  const HistoryTable& history_;
  const std::vector<OperationRow> operations_;
  Interner& keys_;
  const std::uint32_t size_;
  std::uint32_t nodes_;                                          ///< transactions and waypoints; only grows
  std::vector<std::vector<Step>> steps_;                         ///< by transaction
  std::map<std::pair<std::uint32_t, Value>, Version> versions_;  ///< by key and value
  std::map<std::uint32_t, std::vector<std::uint32_t>> writers_;  ///< by key: the committed ones, ascending
  std::vector<DependencyEdge> edges_;
  AnomalyTally tally_;
  IsolationFinding found_;
};

}  // namespace
}  // namespace elle

Result<IsolationFinding> find_elle_register_anomalies(const HistoryTable& history, bool count,
                                                      Interner& keys) {
  return elle::RegisterAnalysis(history, keys).run(count);
}

}  // namespace ordeal
