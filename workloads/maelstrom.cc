#include "workloads/maelstrom.h"

#include "checkers/consistency/consistency.h"
#include "checkers/final_reads.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/simple/availability.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/kafka_log.h"
#include "checkers/simple/maelstrom.h"
#include "checkers/simple/set_full.h"
#include "checkers/simple/unique_ids.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

namespace ordeal {
namespace maelstrom_workloads {
namespace {

using Checkers = std::vector<std::unique_ptr<Checker>>;
using Check = std::function<Finding(const HistoryTable&, const Budget&)>;

// --- Checkers ---------------------------------------------------------------------------------------------

class ComposedChecker final : public Checker {
 public:
  ComposedChecker(std::string_view name, Check check) : name_(name), check_(std::move(check)) {}

  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    return check_(history, budget);
  }

 private:
  std::string_view name_;
  Check check_;
};

/// Events keep their positions, so witnesses of the copy also refer to the original.
HistoryTable rewritten(const HistoryTable& history, void (*rewrite)(Op&)) {
  HistoryTable copy;
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op op = history.op(i);
    rewrite(op);
    ORDEAL_CHECK(copy.add(op).ok());  // The original was within the same limits.
  }
  return copy;
}

/// Maelstrom treats the list that a read returns as a set, so a repeated element is no violation there.
Finding check_set(const HistoryTable& history, const Budget& budget) {
  const auto checker = make_set_full_checker(StaleReads::kAllowed);
  Finding finding = checker->check(history, budget);
  const Value* repeats = finding.details.find("duplicated");
  if (repeats == nullptr || *repeats == Value(0)) return finding;
  const auto drop_repeats = [](Op& op) {
    Value::List* elements = op.f == "read" ? op.value.as_list() : nullptr;
    if (elements == nullptr) return;
    std::sort(elements->begin(), elements->end());
    elements->erase(std::unique(elements->begin(), elements->end()), elements->end());
  };
  return checker->check(rewritten(history, drop_repeats), budget);
}

Finding check_set_strictly(const HistoryTable& history, const Budget& budget) {
  Finding finding = make_set_full_checker(StaleReads::kAllowed)->check(history, budget);
  if (finding.verdict == Verdict::kInvalid) return finding;
  const auto as_add = [](Op& op) {
    if (op.f == "broadcast") op.f = "add";
  };
  return make_crdt_set_checker()->check(rewritten(history, as_add), budget);
}

/// Maelstrom learns nothing from errors 20 and 22, although they say what the register did not hold.
Finding check_register_strictly(const HistoryTable& history, const Budget& budget) {
  const auto absent_as_nil = [](Op& op) {
    if (op.f != "read" || op.type != OpType::kFail || !op.error.starts_with("key-does-not-exist")) return;
    op.type = OpType::kOk;
    op.error.clear();
  };
  return make_linearizable_register_checker({})->check(rewritten(history, absent_as_nil), budget);
}

Check check_of(std::shared_ptr<const Checker> checker) {
  return [checker = std::move(checker)](const HistoryTable& history, const Budget& budget) {
    return checker->check(history, budget);
  };
}

/// Without a final read, data that is still on its way would be called lost.
std::unique_ptr<Checker> after_final_reads(std::string_view name, Check check) {
  auto guarded = [name, check = std::move(check)](const HistoryTable& history, const Budget& budget) {
    if (history.find_name(kFinalReadsInterrupted))
      return Finding{std::string(name), Verdict::kUnknown, "the final reads were interrupted", {}, {}};
    for (const OperationRow& operation : history.operations()) {
      if (history.extra(operation.invoke, "final") && outcome_of(history, operation) == OpType::kOk)
        return check(history, budget);
    }
    return Finding{std::string(name),
                   Verdict::kUnknown,
                   "no final read was answered",
                   {},
                   Value::Map{{std::string(kNoFinalRead), true}}};
  };
  return std::make_unique<ComposedChecker>(name, std::move(guarded));
}

/// A second interrupt abandons the open requests, which the node might still have answered in time.
std::unique_ptr<Checker> make_patient_availability_checker(const AvailabilityLimits& limits) {
  auto guarded = [limits](const HistoryTable& history, const Budget& budget) {
    Finding finding = make_availability_checker(limits)->check(history, budget);
    if (finding.verdict != Verdict::kInvalid || !history.find_name(kFinalReadsInterrupted)) return finding;
    finding.verdict = Verdict::kUnknown;
    finding.why = "the run was interrupted and did not wait for the last answers";
    finding.witnesses.clear();
    return finding;
  };
  return std::make_unique<ComposedChecker>("availability", std::move(guarded));
}

/// Maelstrom skips a final read that failed, so a node that hangs escapes its check.
Check with_every_final_read(std::string_view name, Check check) {
  auto strict = [name, check = std::move(check)](const HistoryTable& history, const Budget& budget) {
    Finding finding = check(history, budget);
    if (finding.verdict == Verdict::kInvalid) return finding;
    for (const OperationRow& read : history.operations()) {
      if (!history.extra(read.invoke, "final") || outcome_of(history, read) == OpType::kOk) continue;
      const std::string why = fmt::format("the final read of {} {} did not succeed",
                                          node_name(history.node(read.invoke)), history.when(read.invoke));
      Witness witness;
      witness.stuck = {step_of(read, why)};
      FindingBuilder builder(name);
      builder.accuse("unread", std::move(witness), why);
      return std::move(builder).finish("");
    }
    return finding;
  };
  return check_of(after_final_reads(name, std::move(strict)));
}

std::unique_ptr<Checker> second_opinion(Check check, bool counts) {
  auto opinion = [check = std::move(check), counts](const HistoryTable& history, const Budget& budget) {
    Finding finding = check(history, budget);
    const bool violated = finding.verdict == Verdict::kInvalid;
    finding.why = fmt::format("the stricter model {} says {}: {}", finding.checker, to_text(finding.verdict),
                              finding.why);
    finding.checker = kSecondOpinion;
    finding.details = violated ? Value(Value::Map{{"violated", true}}) : Value();
    if (violated && counts) return finding;
    finding.verdict = Verdict::kValid;
    finding.witnesses.clear();
    return finding;
  };
  return std::make_unique<ComposedChecker>(kSecondOpinion, std::move(opinion));
}

// --- Generators -------------------------------------------------------------------------------------------

struct Setting {
  std::string name;
  MaelstromWorkloadOptions options;
  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
};

class Base : public Workload {
 public:
  explicit Base(Setting setting) : setting_(std::move(setting)) {}

  [[nodiscard]] std::string_view name() const override { return setting_.name; }
  void completed(const Op& /*invoke*/, const Op& /*completion*/) override {}
  /// One read through each client.
  [[nodiscard]] std::optional<Op> next_final(Rng& /*rng*/, ProcessId process) override {
    if (!has_maelstrom_final_reads(name()) || !readers_.insert(client_of(process)).second)
      return std::nullopt;
    return as_final(make_op(process, "read", {}));
  }
  /// The client asks the host, so no node sees it.
  [[nodiscard]] Op probe() const override { return make_op({}, "ready", {}); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "ready"; }
  [[nodiscard]] Checkers checkers() const final {
    Checkers list;
    add_checkers(list);
    AvailabilityLimits limits;
    limits.ok_fraction = options().availability;
    if (options().availability > 0) list.push_back(make_patient_availability_checker(limits));
    return list;
  }

 protected:
  virtual void add_checkers(Checkers& list) const = 0;

  [[nodiscard]] const Setting& setting() const { return setting_; }
  [[nodiscard]] const MaelstromWorkloadOptions& options() const { return setting_.options; }
  [[nodiscard]] std::int64_t client_of(ProcessId process) const { return process.value() % setting_.clients; }
  static Op as_final(Op op) {
    op.extra["final"] = true;
    return op;
  }

 private:
  Setting setting_;
  std::set<std::int64_t> readers_;  ///< clients that have had their final read
};

class Echo final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    return make_op(process, "echo", {}, fmt::format("Please echo {}", rng.below(128)));
  }

 private:
  void add_checkers(Checkers& list) const override { list.push_back(make_echo_checker()); }
};

class Ids final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& /*rng*/, ProcessId process) override {
    return make_op(process, "generate", {});
  }

 private:
  void add_checkers(Checkers& list) const override { list.push_back(make_unique_ids_checker()); }
};

/// broadcast and g-set.
class GrowingSet final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    if (rng.chance(1, 2)) return make_op(process, "read", {});
    return make_op(process, name() == "broadcast" ? "broadcast" : "add", {}, elements_++);
  }

 private:
  void add_checkers(Checkers& list) const override {
    list.push_back(after_final_reads("set-full", check_set));
    list.push_back(second_opinion(with_every_final_read("crdt-set", check_set_strictly), options().strict));
  }

  std::int64_t elements_ = 0;
};

/// g-counter and pn-counter.
class Counter final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    if (rng.chance(1, 2)) return make_op(process, "read", {});
    return make_op(process, "add", {}, rng.between(name() == "g-counter" ? 0 : -5, 4));
  }

 private:
  void add_checkers(Checkers& list) const override {
    list.push_back(make_final_counter_checker());
    list.push_back(second_opinion(
        with_every_final_read("crdt-counter", check_of(make_crdt_counter_checker())), options().strict));
  }
};

/// Groups of clients share a key. Since values repeat, the checker's search grows quickly with the operations
/// that are open at once, so a group is small and moves on after a few indeterminate writes.
class LinKv final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    Key& key = key_of(process);
    if (key.operations == 0 || key.operations >= kOperationsPerKey || key.unknown >= kUnknownPerKey)
      key = {keys_++, 0, 0};
    ++key.operations;
    if (rng.chance(1, 2)) return make_op(process, "read", key.name);
    const std::int64_t value = rng.between(0, 4);
    if (rng.chance(1, 3)) return make_op(process, "write", key.name, value);
    return make_op(process, "cas", key.name, Value::List{value, rng.between(0, 4)});
  }
  void completed(const Op& invoke, const Op& completion) override {
    Key& key = key_of(invoke.process);
    if (completion.type == OpType::kInfo && invoke.key == Value(key.name)) ++key.unknown;
  }

 private:
  static constexpr int kOperationsPerKey = 128;
  static constexpr int kUnknownPerKey = 8;
  static constexpr std::uint32_t kGroupMax = 10;

  struct Key {
    std::int64_t name = 0;
    int operations = 0;
    int unknown = 0;
  };

  Key& key_of(ProcessId process) {
    return groups_[client_of(process) / std::min(2 * setting().nodes, kGroupMax)];
  }
  void add_checkers(Checkers& list) const override {
    list.push_back(make_linearizable_register_checker(
        {.initial = {}, .failed_cas = FailedCas::kNothing, .nil_read = NilRead::kNothing, .kind = {}}));
    list.push_back(second_opinion(check_register_strictly, options().strict));
  }

  std::map<std::int64_t, Key> groups_;
  std::int64_t keys_ = 0;
};

/// Integer keys whose values count from 1. Some are used more often than others, which makes for conflicts.
class CountingKeys {
 public:
  explicit CountingKeys(const MaelstromWorkloadOptions& options) : writes_max_(options.max_writes_per_key) {
    while (made_ < options.key_count) keys_.push_back({made_++, 0});
  }

  struct Key {
    std::int64_t name = 0;
    std::int64_t value = 0;  ///< the last that was written
  };
  [[nodiscard]] std::int64_t to_read(Rng& rng) { return draw(rng).name; }
  [[nodiscard]] Key to_write(Rng& rng) {
    Key& key = draw(rng);
    if (key.value == writes_max_) key = {made_++, 0};
    ++key.value;
    return key;
  }
  [[nodiscard]] std::int64_t made() const { return made_; }

 private:
  Key& draw(Rng& rng) {
    const std::uint64_t first = rng.below(keys_.size());
    return keys_[std::min(first, rng.below(keys_.size()))];
  }

  const std::int64_t writes_max_;
  std::vector<Key> keys_;
  std::int64_t made_ = 0;
};

/// txn-list-append and txn-rw-register.
class Transactions final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    Value::List steps;
    for (std::uint64_t left = 1 + rng.below(options().max_txn_length); left > 0; --left) {
      if (rng.chance(1, 2)) {
        steps.emplace_back(Value::List{"r", keys_.to_read(rng), Value()});
      } else {
        const CountingKeys::Key key = keys_.to_write(rng);
        steps.emplace_back(Value::List{on_lists() ? "append" : "w", key.name, key.value});
      }
    }
    return make_op(process, "txn", {}, std::move(steps));
  }

 private:
  [[nodiscard]] bool on_lists() const { return name() == "txn-list-append"; }
  void add_checkers(Checkers& list) const override {
    for (const std::string& model : options().consistency_models) {
      if (!on_lists() && model == "read-uncommitted") {
        list.push_back(make_weak_register_checker(WeakLevel::kReadUncommitted));
      } else if (!on_lists() && model == "read-committed") {
        list.push_back(make_weak_register_checker(WeakLevel::kReadCommitted));
        list.push_back(second_opinion(check_of(make_consistency_checker(model)), options().strict));
      } else {
        list.push_back(make_consistency_checker(model));
      }
    }
  }

  CountingKeys keys_{options()};
};

/// The operations are those of checkers/simple/kafka_history.h.
class Kafka final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    // A client's crash is not ok, and would count against the nodes' availability.
    if (options().availability == 0 && rng.chance(1, 1000)) return make_op(process, "crash", {});
    if (rng.chance(1, 8)) {
      std::set<std::string> names;
      for (std::uint64_t left = 1 + rng.below(4); left > 0; --left)
        names.insert(std::to_string(keys_.to_read(rng)));
      return make_op(process, "assign", {}, Value::List(names.begin(), names.end()));
    }
    if (rng.chance(1, 2)) return poll(process);
    const CountingKeys::Key key = keys_.to_write(rng);
    const Value send = Value::List{"send", std::to_string(key.name), key.value};
    return make_op(process, "send", {}, Value::List{send});
  }

  void completed(const Op& invoke, const Op& completion) override {
    if (completion.type == OpType::kOk && invoke.f == "send") {
      const Value::List& send = *invoke.value.as_list()->front().as_list();
      sent_.emplace(*send[1].as_string(), send[2]);
    }
  }

  /// Every client polls all keys from offset 0, until each acknowledged message has been seen.
  [[nodiscard]] std::optional<Op> next_final(Rng& /*rng*/, ProcessId process) override {
    const bool drained = sent_.empty() && pollers_.size() == setting().clients;
    if (drained || fruitless_ >= kFruitlessPerClient * setting().clients) return std::nullopt;
    if (rewound_.contains(process)) return as_final(poll(process));
    Value::List names;
    for (std::int64_t key = 0; key < keys_.made(); ++key) names.emplace_back(std::to_string(key));
    Op assign = make_op(process, "assign", {}, std::move(names));
    assign.extra["seek-to-beginning?"] = true;
    rewound_.insert(process);
    return assign;
  }

  void completed_final(const Op& invoke, const Op& completion) override {
    if (invoke.f != "poll") return;
    pollers_.insert(client_of(invoke.process));
    const std::size_t before = seen_.size();
    if (completion.type == OpType::kOk) {
      for (const auto& [key, records] : *completion.value.as_list()->front().as_list()->back().as_map()) {
        for (const Value& record : *records.as_list()) {
          sent_.erase({key, record.as_list()->back()});
          seen_.emplace(client_of(invoke.process), key, record.as_list()->back());
        }
      }
    }
    if (seen_.size() == before) ++fruitless_;
  }

 private:
  /// A client waits 200 ms after an empty final poll, so this is Maelstrom's 10 s.
  static constexpr std::uint32_t kFruitlessPerClient = 50;

  static Op poll(ProcessId process) {
    const Value step = Value::List{Value("poll")};
    return make_op(process, "poll", {}, Value::List{step});
  }
  void add_checkers(Checkers& list) const override {
    list.push_back(
        after_final_reads("kafka-log-drained", check_of(make_kafka_log_checker(FinalPolls::kOfEverything))));
  }

  CountingKeys keys_{options()};
  std::set<std::pair<std::string, Value>> sent_;  ///< acknowledged, and not yet in a final poll
  std::set<std::tuple<std::int64_t, std::string, Value>> seen_;  ///< in final polls, by client
  std::set<ProcessId> rewound_;
  std::set<std::int64_t> pollers_;  ///< clients that have made a final poll
  std::uint32_t fruitless_ = 0;     ///< final polls that brought their client nothing new
};

}  // namespace
}  // namespace maelstrom_workloads

const std::vector<std::string_view>& maelstrom_workload_names() {
  static const std::vector<std::string_view> names = {
      "broadcast", "echo",       "g-counter",       "g-set",           "kafka",
      "lin-kv",    "pn-counter", "txn-list-append", "txn-rw-register", "unique-ids"};
  return names;
}

bool has_maelstrom_final_reads(std::string_view name) {
  return name == "broadcast" || name == "g-set" || name == "kafka" || name.ends_with("-counter");
}

std::unique_ptr<Workload> make_maelstrom_workload(std::string_view name,
                                                  const MaelstromWorkloadOptions& options,
                                                  std::uint32_t nodes, std::uint32_t clients) {
  namespace all = maelstrom_workloads;
  const all::Setting setting{std::string(name), options, nodes, clients};
  if (name == "echo") return std::make_unique<all::Echo>(setting);
  if (name == "unique-ids") return std::make_unique<all::Ids>(setting);
  if (name == "broadcast" || name == "g-set") return std::make_unique<all::GrowingSet>(setting);
  if (name.ends_with("-counter")) return std::make_unique<all::Counter>(setting);
  if (name == "lin-kv") return std::make_unique<all::LinKv>(setting);
  if (name == "kafka") return std::make_unique<all::Kafka>(setting);
  ORDEAL_CHECK(name.starts_with("txn-"));
  return std::make_unique<all::Transactions>(setting);
}

}  // namespace ordeal
