#include "tests/checkers/revisions/reference.h"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <tuple>

namespace ordeal::testing {
namespace {

using StoreState = std::array<StoreEntry, kStoreKeys>;  ///< each key's last change

class ReplayedStore {
 public:
  explicit ReplayedStore(bool keeps_markers) : keeps_markers_(keeps_markers) {}

  [[nodiscard]] int revision() const { return static_cast<int>(states_.size()) - 1; }
  void skip() { states_.push_back(states_.back()); }

  /// Runs the operation on the state at a revision. Only one on the latest state may change it.
  StoreOp run(StoreOp op, int at, bool records_every_delete) {
    StoreState state = states_[static_cast<std::size_t>(at)];
    const auto of = [&](int key) -> StoreEntry& { return state.at(static_cast<std::size_t>(key)); };
    op.held = !op.condition || op.condition->revision ==
                                   (of(op.condition->key).value == 0 ? 0 : of(op.condition->key).revision);
    op.results.clear();
    op.revision = at;
    for (const StoreStep& step : op.held ? op.then : op.otherwise) {
      StoreResult& result = op.results.emplace_back();
      if (step.kind == StoreStep::kRead) {
        result.entries = read(state, step);
        continue;
      }
      const bool existed = of(step.key).value != 0;
      if (step.kind == StoreStep::kDelete && !keeps_markers_) result.deleted = existed ? 1 : 0;
      if (step.kind == StoreStep::kDelete && !existed && !records_every_delete) continue;
      of(step.key) = {step.key, step.kind == StoreStep::kPut ? step.number : 0, at + 1};
      op.revision = at + 1;
    }
    if (op.revision != at && at == revision()) states_.push_back(state);
    return op;
  }

  [[nodiscard]] std::vector<StoreEntry> events(const StoreStep& range, int after, int last) const {
    std::vector<StoreEntry> found;
    for (int at = after + 1; at <= std::min(last, revision()); ++at) {
      for (const StoreEntry& entry : states_[static_cast<std::size_t>(at)]) {
        if (entry.revision == at && range.key <= entry.key && entry.key < range.end) found.push_back(entry);
      }
    }
    return found;
  }

 private:
  [[nodiscard]] std::vector<StoreEntry> read(const StoreState& state, const StoreStep& step) const {
    std::vector<StoreEntry> found;
    for (const StoreEntry& entry : std::span(state).subspan(static_cast<std::size_t>(step.key),
                                                            static_cast<std::size_t>(step.end - step.key))) {
      const bool is_full = step.number > 0 && std::ssize(found) == step.number;
      if (!is_full && (entry.value != 0 || (keeps_markers_ && entry.revision != 0))) found.push_back(entry);
    }
    return found;
  }

  bool keeps_markers_;
  std::vector<StoreState> states_ = {StoreState()};
};

bool is_store_write(const StoreOp& op) {
  return op.f == "put" || op.f == "delete" || op.f == "transaction";
}

int highest_shown(const StoreOp& op) {
  int highest = op.revision.value_or(0);
  for (const StoreResult& result : op.results) {
    for (const StoreEntry& entry : result.entries) highest = std::max(highest, entry.revision);
  }
  return op.outcome == OpType::kOk && !op.compacted ? highest : 0;
}

bool says_changed(const StoreOp& op) {
  const std::vector<StoreStep>& steps = op.held ? op.then : op.otherwise;
  for (std::size_t i = 0; is_store_write(op) && i < steps.size(); ++i) {
    if (steps[i].kind != StoreStep::kRead && op.results[i].deleted != 0) return true;
  }
  return false;
}

class Explainer {
 public:
  explicit Explainer(const StoreHistory& history) : history_(history) {
    for (const StoreOp& op : history.ops) last_ = std::max({last_, highest_shown(op), op.argument});
  }

  bool run() {
    for (const StoreOp& op : history_.ops) {
      if (op.outcome == OpType::kInfo && is_store_write(op)) unknown_.push_back(&op);
      if (op.outcome != OpType::kOk || !says_changed(op)) continue;
      if (*op.revision <= floor_of(op) ||
          !writers_.emplace(*op.revision, Writer{&op, history_.keeps_markers}).second)
        return false;
    }
    return place(0);
  }

 private:
  struct Writer {
    const StoreOp* op;
    bool records_every_delete;
  };

  [[nodiscard]] int floor_of(const StoreOp& op) const {
    int floor = 0;
    for (const StoreOp& other : history_.ops) {
      if (other.completed < op.invoked) floor = std::max(floor, highest_shown(other));
    }
    return floor;
  }

  bool place(std::size_t next) {
    if (next == unknown_.size()) return replay();
    if (place(next + 1)) return true;
    for (int revision = floor_of(*unknown_[next]) + 1; revision <= last_; ++revision) {
      for (const bool records_every_delete : {false, true}) {
        if (!writers_.emplace(revision, Writer{unknown_[next], records_every_delete}).second) break;
        if (place(next + 1)) return true;
        writers_.erase(revision);
      }
    }
    return false;
  }

  static bool has_same_reply(const StoreOp& a, const StoreOp& b) {
    return a.held == b.held && a.results == b.results;
  }

  [[nodiscard]] bool replay() const {
    ReplayedStore store(history_.keeps_markers);
    for (int revision = 1; revision <= last_; ++revision) {
      if (const auto found = writers_.find(revision); found != writers_.end()) {
        const auto [op, records_every_delete] = found->second;
        const StoreOp replayed = store.run(*op, revision - 1, records_every_delete);
        if (op->outcome == OpType::kOk && !has_same_reply(*op, replayed)) return false;
      }
      if (store.revision() < revision) store.skip();
    }
    store.skip();  // No operation below runs on the latest state, so none changes it.
    return std::ranges::all_of(history_.ops, [&](const StoreOp& op) {
      if (op.outcome != OpType::kOk || says_changed(op) || op.f == "compact" || op.f == "poll") return true;
      return op.f == "watch" ? fits_watch(store, op) : fits_read(store, op);
    });
  }

  [[nodiscard]] bool fits_read(ReplayedStore& store, const StoreOp& op) const {
    if (op.compacted) return was_compacted(op.argument, op);
    for (int at = op.f == "stale-get" ? 0 : floor_of(op); at <= last_; ++at) {
      if (op.revision.value_or(at) != at || op.argument > at) continue;
      if (has_same_reply(op, store.run(op, op.f == "range-at" ? op.argument : at, false))) return true;
    }
    return false;
  }

  [[nodiscard]] bool fits_watch(const ReplayedStore& store, const StoreOp& watch) const {
    int reached = watch.argument > 0 ? watch.argument - 1 : *watch.revision;
    for (const StoreOp& poll : history_.ops) {
      if (poll.process != watch.process || poll.invoked < watch.invoked || &poll == &watch) continue;
      if (poll.f == "watch" && poll.outcome == OpType::kOk) break;
      if (poll.f != "poll" || poll.outcome != OpType::kOk) continue;
      if (poll.compacted) return was_compacted(reached + 1, poll);
      std::vector<StoreEntry> shown = poll.results.front().entries;
      if (!std::ranges::is_sorted(shown, {}, &StoreEntry::revision)) return false;
      const int last = std::max({reached, highest_shown(poll), poll.argument});
      std::vector<StoreEntry> due = store.events(watch.then.front(), reached, last);
      std::ranges::sort(shown);
      std::ranges::sort(due);
      if (shown != due) return false;
      reached = last;
    }
    return true;
  }

  [[nodiscard]] bool was_compacted(int needed, const StoreOp& told) const {
    return std::ranges::any_of(history_.ops, [&](const StoreOp& op) {
      return op.f == "compact" && op.outcome != OpType::kFail && op.invoked < told.completed &&
             op.argument > needed;
    });
  }

  const StoreHistory& history_;
  int last_ = 0;
  std::vector<const StoreOp*> unknown_;
  std::map<int, Writer> writers_;
};

/// Runs three clients against a store, one event at a time.
class StoreSimulation {
 public:
  explicit StoreSimulation(Rng& rng) : rng_(rng) {}

  StoreHistory run() && {
    const auto count = static_cast<std::size_t>(rng_.between(3, 12));
    const auto is_busy = [](const Client& client) { return client.open.has_value(); };
    while (history_.ops.size() < count || std::ranges::any_of(clients_, is_busy)) {
      if (rng_.chance(1, 12)) store_.skip();
      if (!delayed_.empty() && rng_.chance(1, 3)) {
        std::ignore = store_.run(history_.ops[delayed_.back()], store_.revision(), history_.keeps_markers);
        delayed_.pop_back();
      }
      Client& client = clients_.at(rng_.below(clients_.size()));
      if (client.open) {
        client.has_run ? complete(client) : apply(client);
      } else if (history_.ops.size() < count) {
        invoke(client);
      }
    }
    for (std::uint64_t left = rng_.chance(1, 2) ? 0 : 1 + rng_.below(2); left > 0; --left)
      falsify(history_.ops[rng_.below(history_.ops.size())]);
    for (StoreOp& op : history_.ops) {
      if (op.outcome == OpType::kOk && op.revision == 0 && says_changed(op)) op.revision = 1;
    }
    return std::move(history_);
  }

 private:
  struct Client {
    int process = 0;
    std::optional<std::size_t> open = {};
    bool has_run = false;
    std::optional<StoreStep> watched = {};
    int reached = 0;
  };

  int pick(int low, int high) { return static_cast<int>(rng_.between(low, std::max(low, high))); }
  StoreStep any_write(int key) {
    return rng_.chance(1, 2) ? StoreStep{StoreStep::kDelete, key} : any_put(key);
  }
  /// Now and then a value repeats, as it does in etcd's reports.
  StoreStep any_put(int key) { return {StoreStep::kPut, key, 0, rng_.chance(1, 8) ? 1 : ++last_value_}; }
  StoreStep any_range(int limit_max) {
    const int first = pick(0, keys_ - 1);
    return {StoreStep::kRead, first, pick(first + 1, kStoreKeys), pick(0, limit_max)};
  }
  std::vector<StoreStep> any_branch(int key) {
    std::vector<StoreStep> steps;
    if (rng_.chance(3, 4)) steps.push_back(any_write(key));
    if (rng_.chance(1, 3)) steps.push_back(any_range(2));
    // The reference records either all deletes of absent keys in a transaction or none, so there is only one.
    if (rng_.chance(1, 2))
      steps.push_back(steps.empty() || steps[0].kind != StoreStep::kDelete ? any_write((key + 1) % kStoreKeys)
                                                                           : any_put((key + 1) % kStoreKeys));
    return steps;
  }

  StoreOp any_op(const Client& client) {
    const int key = pick(0, keys_ - 1);
    const StoreStep get{StoreStep::kRead, key, key + 1};
    const int old = pick(1, store_.revision());
    if (client.watched && rng_.chance(2, 3)) return {.f = "poll"};
    switch (rng_.below(history_.keeps_markers ? 8 : 13)) {
      case 0:
      case 1:
        return {.f = "put", .then = {any_put(key)}};
      case 2:
      case 3:
        return {.f = "delete", .then = {{StoreStep::kDelete, key}}};
      case 4:
      case 5:
        return {.f = "get", .then = {get}};
      case 6:
        return {.f = "stale-get", .then = {get}};
      case 7:
        return {.f = "watch", .then = {any_range(0)}, .argument = rng_.chance(1, 3) ? 0 : old};
      case 8:
        return {.f = "range", .then = {any_range(2)}};
      case 9:
        return {.f = rng_.chance(1, 2) ? "range-at" : "compact", .then = {any_range(2)}, .argument = old};
      default:
        return {.f = "transaction",
                .condition = StoreEntry{key, 0, rng_.chance(1, 2) ? 0 : old},
                .then = any_branch(key),
                .otherwise = any_branch(pick(0, keys_ - 1))};
    }
  }

  void invoke(Client& client) {
    StoreOp op = any_op(client);
    op.process = client.process;
    op.invoked = ++time_;
    client.open = history_.ops.size();
    client.has_run = false;
    history_.ops.push_back(std::move(op));
  }

  void apply(Client& client) {
    client.has_run = true;
    StoreOp& op = history_.ops[*client.open];
    if (rng_.chance(1, 20) || op.argument > store_.revision()) {
      op.outcome = OpType::kFail;
    } else if (unknown_ < 3 && rng_.chance(is_store_write(op) ? 8 : 1, 20)) {
      op.outcome = OpType::kInfo;
      ++unknown_;
      if (is_store_write(op) && rng_.chance(3, 4)) delayed_.push_back(*client.open);
    } else if (op.f == "compact") {
      compacted_ = std::max(compacted_, op.argument);
    } else if (op.f == "watch") {
      op.revision = store_.revision();
      client.watched = op.then.front();
      client.reached = op.argument > 0 ? op.argument - 1 : store_.revision();
    } else if (op.f == "poll") {
      poll(client, op);
    } else {
      const int at = op.f == "stale-get" ? pick(0, store_.revision()) : store_.revision();
      op = store_.run(op, op.f == "range-at" ? op.argument : at, history_.keeps_markers);
      if (op.f == "range-at") op.revision = at;
      op.compacted = op.f == "range-at" && op.argument < compacted_;
      if (history_.keeps_markers && !is_store_write(op)) op.revision.reset();
    }
  }

  void poll(Client& client, StoreOp& op) {
    const int last = pick(client.reached, store_.revision());
    op.results = {{{}, store_.events(*client.watched, client.reached, last)}};
    op.compacted = client.reached + 1 < compacted_;
    if (rng_.chance(1, 4)) op.revision = last;
    if (rng_.chance(1, 6)) op.argument = last;
    client.reached = std::max({client.reached, highest_shown(op), op.argument});
    if (op.compacted) client.watched.reset();
  }

  void complete(Client& client) {
    StoreOp& op = history_.ops[*client.open];
    op.completed = ++time_;
    client.open.reset();
    if (op.outcome == OpType::kInfo) client = {.process = client.process + 3};
  }

  void falsify(StoreOp& op) {
    if (op.outcome != OpType::kOk || op.f == "compact" || op.f == "watch") return;
    const int shift = rng_.chance(1, 2) ? 1 : -1;
    const std::uint64_t how = rng_.below(8);
    if (how == 0 && is_store_write(op)) {
      op.outcome = OpType::kFail;
    } else if (how == 0) {
      op.compacted = op.f == "poll" || op.f == "range-at";
    } else if (how == 1 && op.revision) {
      op.revision = std::max(0, *op.revision + shift);
    } else if (how == 2 && op.condition) {
      op.condition->revision = pick(0, store_.revision());
    } else if (!op.results.empty()) {
      const std::size_t step = rng_.below(op.results.size());
      StoreResult& result = op.results[step];
      if (result.deleted) result.deleted = 1 - *result.deleted;
      if (op.f == "poll" || (op.held ? op.then : op.otherwise)[step].kind == StoreStep::kRead)
        falsify_entries(result.entries, op.f == "poll");
    }
  }

  void falsify_entries(std::vector<StoreEntry>& entries, bool are_events) {
    const bool may_be_delete = are_events || history_.keeps_markers;
    const StoreEntry invented{pick(0, keys_ - 1), pick(may_be_delete ? 0 : 1, last_value_),
                              pick(1, store_.revision())};
    std::vector<StoreEntry> real = store_.events({.end = kStoreKeys}, 0, store_.revision());
    if (!may_be_delete) std::erase_if(real, [](const StoreEntry& entry) { return entry.value == 0; });
    const StoreEntry other = real.empty() || rng_.chance(1, 3) ? invented : real[rng_.below(real.size())];
    const auto place = entries.begin() + pick(0, static_cast<int>(entries.size()) - 1);
    if (entries.empty() || rng_.chance(1, 4)) {
      entries.insert(place, other);
    } else if (rng_.chance(1, 2)) {
      entries.erase(place);
    } else {
      *place = other;
    }
  }

  Rng& rng_;
  StoreHistory history_{rng_.chance(1, 5), {}};
  ReplayedStore store_{history_.keeps_markers};
  const int keys_ = pick(1, kStoreKeys);
  std::array<Client, 3> clients_ = {Client{0}, Client{1}, Client{2}};
  std::vector<std::size_t> delayed_;  ///< unknown writes that may yet take effect
  int time_ = 0;
  int last_value_ = 1;
  int unknown_ = 0;
  int compacted_ = 0;
};

Value store_key(int key) {
  return key == kStoreKeys ? Value() : Value(std::string(1, static_cast<char>('a' + key)));
}

Value or_nil(std::optional<int> number) {
  return number ? Value(*number) : Value();
}

Value steps_value(const std::vector<StoreStep>& steps) {
  Value::List all;
  for (const StoreStep& step : steps) {
    const Value key = store_key(step.key);
    all.emplace_back(step.kind == StoreStep::kPut ? Value::List{"put", key, step.number}
                     : step.kind == StoreStep::kDelete
                         ? Value::List{"delete", key}
                         : Value::List{"range", key, store_key(step.end), step.number});
  }
  return all;
}

Value store_argument(const StoreOp& op) {
  if (op.f == "compact" || op.f == "poll") return op.argument == 0 ? Value() : Value(op.argument);
  if (op.condition) {
    const Value condition = Value::List{store_key(op.condition->key), op.condition->revision};
    return Value::List{Value::List(1, condition), steps_value(op.then), steps_value(op.otherwise)};
  }
  const StoreStep& step = op.then.front();
  if (op.f == "put") return Value::List{store_key(step.key), step.number};
  if (op.f == "delete" || op.f.ends_with("get")) return store_key(step.key);
  Value::List range{store_key(step.key), store_key(step.end), op.f == "watch" ? op.argument : step.number};
  if (op.f == "range-at") range.emplace_back(op.argument);
  return range;
}

Value store_result(const StoreOp& op) {
  if (op.compacted) return "compacted";
  if (op.f == "put" || op.f == "watch" || op.f == "compact") return or_nil(op.revision);
  Value::List results;
  for (const StoreResult& result : op.results) {
    Value::List entries;
    for (const StoreEntry& entry : result.entries)
      entries.emplace_back(
          Value::List{store_key(entry.key), entry.value == 0 ? Value() : entry.value, entry.revision});
    results.push_back(result.deleted || op.f == "delete" ? or_nil(result.deleted) : Value(entries));
  }
  if (op.condition) return Value::List{*op.revision, op.held ? 1 : 0, results};
  return Value::List{or_nil(op.revision), results.front()};
}

}  // namespace

StoreHistory random_store_history(Rng& rng) {
  return StoreSimulation(rng).run();
}

History to_history(const StoreHistory& history) {
  History events(2 * history.ops.size());
  for (const StoreOp& op : history.ops) {
    for (const int time : {op.invoked, op.completed}) {
      Op& event = events[static_cast<std::size_t>(time - 1)];
      event.index = time - 1;
      event.time = milliseconds(time);
      event.process = ProcessId(op.process);
      event.type = time == op.invoked ? OpType::kInvoke : op.outcome;
      event.f = op.f;
      event.value = event.type == OpType::kOk ? store_result(op) : store_argument(op);
    }
  }
  return events;
}

bool has_explanation(const StoreHistory& history) {
  return Explainer(history).run();
}

}  // namespace ordeal::testing
