#include "workloads/maelstrom.h"

#include "workloads/maelstrom_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace ordeal {
namespace maelstrom_workloads {
namespace {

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
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const final {
    return make_maelstrom_checkers(name(), options());
  }

 protected:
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
};

class Ids final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& /*rng*/, ProcessId process) override {
    return make_op(process, "generate", {});
  }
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
  std::int64_t elements_ = 0;
};

/// g-counter and pn-counter.
class Counter final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    // Maelstrom makes g-counter from pn-counter, by dropping the half of the additions that are negative.
    const bool grows = name() == "g-counter";
    if (!rng.chance(1, grows ? 3 : 2)) return make_op(process, "read", {});
    return make_op(process, "add", {}, rng.between(grows ? 0 : -5, 4));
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

  std::map<std::int64_t, Key> groups_;
  std::int64_t keys_ = 0;
};

/// Integer keys whose values count from 1. As in Elle, each is used twice as often as the one before.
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

 private:
  Key& draw(Rng& rng) {
    std::size_t back = 0;
    while (rng.chance(1, 2)) ++back;
    return keys_[keys_.size() - 1 - back % keys_.size()];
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

  CountingKeys keys_{options()};
};

/// The operations are those of checkers/simple/kafka_history.h.
class Kafka final : public Base {
 public:
  using Base::Base;
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override {
    // A client's crash is not ok, and would count against the nodes' availability.
    if (options().availability == 0 && rng.below(kOperationsPerCrash) < setting().clients)
      return make_op(process, "crash", {});
    // Without an early assign, the polls of a short run would have no keys.
    const bool first = !unpolled_.empty() && assigned_.insert(client_of(process)).second;
    if (first || rng.chance(1, 64)) {
      Offsets keys = first || rng.chance(1, 3) ? unpolled_ : Offsets();
      if (!first) keys.emplace(std::to_string(keys_.to_read(rng)), 0);
      return assign(process, keys);
    }
    if (rng.chance(1, 2)) return poll(process);
    const CountingKeys::Key key = keys_.to_write(rng);
    const Value send = Value::List{"send", std::to_string(key.name), key.value};
    return make_op(process, "send", {}, Value::List{send});
  }

  void completed(const Op& invoke, const Op& completion) override {
    if (completion.type != OpType::kOk) return;
    if (invoke.f == "poll") remove_reached(completion, unpolled_);
    if (invoke.f != "send") return;
    const Value::List& send = *completion.value.as_list()->front().as_list();
    const std::int64_t offset = *send[2].as_list()->front().as_int();
    std::int64_t& end = ends_.try_emplace(*send[1].as_string(), offset).first->second;
    end = std::max(end, offset);
    unpolled_[*send[1].as_string()] = end;
  }

  /// Every client polls all keys from offset 0, until it has reached the end of each.
  [[nodiscard]] std::optional<Op> next_final(Rng& /*rng*/, ProcessId process) override {
    const Drain& drain = drains_.try_emplace(client_of(process), Drain{ends_}).first->second;
    if (drain.left.empty() || drain.fruitless >= kFruitlessMax) return std::nullopt;
    if (!rewound_.insert(process).second) return as_final(poll(process));
    Op rewind = assign(process, ends_);
    rewind.extra["seek-to-beginning?"] = true;
    return rewind;
  }

  void completed_final(const Op& invoke, const Op& completion) override {
    if (invoke.f != "poll") return;
    Drain& drain = drains_[client_of(invoke.process)];
    const std::size_t before = drain.seen.size();
    if (completion.type == OpType::kOk) {
      remove_reached(completion, drain.left);
      for (const auto& [key, records] : logs_of(completion)) {
        for (const Value& record : *records.as_list()) drain.seen.emplace(key, record.as_list()->back());
      }
    }
    if (drain.seen.size() == before) drain.fruitless += completion.error == "timeout" ? kFruitlessMax / 2 : 1;
  }

 private:
  /// Maelstrom crashes each client every 30 s, which is this many operations at the challenges' rate.
  static constexpr std::uint32_t kOperationsPerCrash = 30'000;
  /// A client waits 200 ms after an empty final poll, so this is Maelstrom's 10 s. So are two timeouts.
  static constexpr std::uint32_t kFruitlessMax = 50;

  using Offsets = std::map<std::string, std::int64_t>;
  /// The final polls of one client.
  struct Drain {
    Offsets left;  ///< the ends that it has not reached
    std::set<std::pair<std::string, Value>> seen = {};
    std::uint32_t fruitless = 0;  ///< polls that brought nothing new
  };

  static const Value::Map& logs_of(const Op& polled) {
    return *polled.value.as_list()->front().as_list()->back().as_map();
  }
  static void remove_reached(const Op& polled, Offsets& ends) {
    for (const auto& [key, records] : logs_of(polled)) {
      for (const Value& record : *records.as_list()) {
        const auto end = ends.find(key);
        if (end != ends.end() && *record.as_list()->front().as_int() >= end->second) ends.erase(end);
      }
    }
  }
  static Op assign(ProcessId process, const Offsets& keys) {
    Value::List names;
    for (const auto& key : keys) names.emplace_back(key.first);
    return make_op(process, "assign", {}, std::move(names));
  }
  static Op poll(ProcessId process) {
    const Value step = Value::List{Value("poll")};
    return make_op(process, "poll", {}, Value::List{step});
  }

  CountingKeys keys_{options()};
  Offsets ends_;                          ///< the highest acknowledged offset of each key
  Offsets unpolled_;                      ///< those of them that no poll has reached
  std::set<std::int64_t> assigned_;       ///< clients that have had their early assign
  std::map<std::int64_t, Drain> drains_;  ///< by client
  std::set<ProcessId> rewound_;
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
