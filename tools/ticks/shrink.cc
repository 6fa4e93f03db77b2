#include "tools/ticks/shrink.h"

#include <algorithm>
#include <set>

namespace ordeal::ticks {
namespace {

/// When an earlier step goes, messages and operations get other numbers. So a step refers to the step that
/// caused its message or began its operation.
struct LinkedStep {
  Step step;
  std::size_t id = 0;
  std::size_t cause = 0;  ///< an id; 0 stands for the start of the nodes
  Value body = {};        ///< of its message, without the numbers of requests
};
using LinkedSteps = std::vector<LinkedStep>;

/// What becomes of a delivery whose message is no longer sent by the same step.
enum class Orphans : std::uint8_t { kGo, kTakeAnother };

Value without_ids(Value body) {
  body.as_map()->erase("msg_id");
  body.as_map()->erase("in_reply_to");
  return body;
}

class Shrinker {
 public:
  Shrinker(Simulator& simulator, const Run& failed, const std::function<bool(std::uint64_t)>& stop)
      : simulator_(simulator), seed_(failed.result.seed), kind_(failed.result.kind), stop_(stop) {
    std::vector<std::size_t> ids(failed.turns.size());
    for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = i;
    best_ = link(failed, ids, failed.turns.size() - 1);
    // The fault-free period takes most of the time of a short run, so it goes if the failure does not need
    // it.
    if (attempt(LinkedSteps(best_), Orphans::kGo, /*may_equal=*/true)) return;
    heals_ = true;
    best_ = link(failed, ids, failed.schedule.steps.value().size());
  }

  Result<Schedule> run() {
    for (std::size_t before = SIZE_MAX; best_.size() < before;) {
      before = best_.size();
      drop_times();
      keep_causes_of_last_step();
      drop_crashes();
      drop_kinds();
      drop_stretches();
    }
    if (error_) return *error_;
    Schedule schedule{simulator_.setup(), seed_, std::vector<Step>()};
    for (const LinkedStep& linked : best_) schedule.steps->push_back(linked.step);
    return schedule;
  }

 private:
  /// `ids` are by turn.
  static LinkedSteps link(const Run& run, const std::vector<std::size_t>& ids, std::size_t count) {
    LinkedSteps steps;
    std::vector<std::size_t> invocations;
    for (std::size_t i = 1; i <= count; ++i) {
      const Turn& turn = run.turns[i];
      LinkedStep& linked = steps.emplace_back(LinkedStep{turn.step, ids[i]});
      if (turn.step.verb == Verb::kInvoke) invocations.push_back(ids[i]);
      if (turn.step.verb == Verb::kRetry) linked.cause = invocations[turn.step.number - 1];
      if (!turn.message) continue;
      linked.cause = ids[run.messages[*turn.message].turn];
      linked.body = without_ids(run.messages[*turn.message].body);
    }
    return steps;
  }

  /// The number of the message that is most like the step's own, and among equals the newest. 0: there is
  /// none.
  static std::uint32_t choose_message(World& world, const LinkedStep& linked,
                                      const std::vector<std::size_t>& ids, Orphans orphans) {
    std::pair<int, std::uint32_t> best;
    for (const std::size_t position : world.messages_like(linked.step)) {
      const Message& message = world.messages()[position];
      const bool has_same_cause = ids[message.turn] == linked.cause;
      const bool may_repeat = world.setup().has("duplicate") && message.crosses_network();
      if ((!has_same_cause && orphans == Orphans::kGo) || (!message.is_in_flight() && !may_repeat)) continue;
      const int likeness = (has_same_cause ? 4 : 0) + (without_ids(message.body) == linked.body ? 2 : 0) +
                           (message.is_in_flight() ? 1 : 0);
      best = std::max(best, {likeness, message.number});
    }
    return best.second;
  }

  /// Makes the steps the best ones if they fail in the same way, and are fewer.
  bool attempt(const LinkedSteps& steps, Orphans orphans, bool may_equal = false) {
    if (error_ || stop_(steps_taken_)) return false;
    World world(simulator_.cluster(), simulator_.setup(), seed_, /*debug=*/false);
    std::vector<std::size_t> ids = {0};
    std::map<std::size_t, std::uint32_t> operations;  // by id
    for (const LinkedStep& linked : steps) {
      if (world.is_over()) break;
      Step step = linked.step;
      if (step.verb == Verb::kDeliver || step.verb == Verb::kDrop)
        step.number = choose_message(world, linked, ids, orphans);
      if (step.verb == Verb::kRetry) step.number = operations[linked.cause];
      if (!world.apply(step)) continue;
      ids.push_back(linked.id);
      if (step.verb == Verb::kInvoke)
        operations[linked.id] = static_cast<std::uint32_t>(world.clients().operations.size());
    }
    if (heals_) run_fault_free_period(world);
    const Result<Run> run = std::move(world).finish();
    if (!run.ok()) error_ = run.error();
    if (!run.ok()) return false;
    steps_taken_ += run->turns.size() + simulator_.setup().nodes;
    const std::size_t count = ids.size() - 1;
    if (!run->result.bad() || run->result.kind != kind_ || count >= best_.size() + (may_equal ? 1 : 0))
      return false;
    best_ = link(*run, ids, count);
    return true;
  }

  bool attempt_without(const std::function<bool(const LinkedStep&)>& goes, Orphans orphans) {
    LinkedSteps steps = best_;
    return std::erase_if(steps, goes) > 0 && attempt(steps, orphans);
  }

  void drop_times() {
    LinkedSteps steps = best_;
    for (LinkedStep& linked : steps) linked.step.at = {};
    attempt(steps, Orphans::kGo, /*may_equal=*/true);
  }

  void drop_crashes() {
    for (std::size_t i = 0; i < best_.size(); ++i) {
      if (best_[i].step.crash_after == 0) continue;
      LinkedSteps steps = best_;
      steps[i].step.crash_after = 0;
      attempt(steps, Orphans::kTakeAnother, /*may_equal=*/true);
    }
  }

  /// Lamport's "happened before".
  void keep_causes_of_last_step() {
    if (best_.empty()) return;
    std::set<std::size_t> needed = {best_.back().id};
    std::set<std::string> nodes;
    for (auto linked = best_.rbegin(); linked != best_.rend(); ++linked) {
      if (!needed.contains(linked->id) && !nodes.contains(linked->step.node)) continue;
      needed.insert({linked->id, linked->cause});
      nodes.insert(linked->step.node);
    }
    attempt_without([&](const LinkedStep& linked) { return !needed.contains(linked.id); }, Orphans::kGo);
  }

  /// All steps of a node, all of a kind, and all of a kind at a node.
  void drop_kinds() {
    std::set<std::pair<std::string, std::string>> kinds;
    const auto kind_of = [](const Step& step) {
      return std::to_string(static_cast<int>(step.verb)) + step.type;
    };
    for (const LinkedStep& linked : best_)
      kinds.insert(
          {{linked.step.node, ""}, {"", kind_of(linked.step)}, {linked.step.node, kind_of(linked.step)}});
    for (const auto& kind : kinds) {
      attempt_without(
          [&](const LinkedStep& linked) {
            return (kind.first.empty() || linked.step.node == kind.first) &&
                   (kind.second.empty() || kind_of(linked.step) == kind.second);
          },
          Orphans::kTakeAnother);
    }
  }

  void drop_stretches() {
    for (std::size_t length = (best_.size() + 1) / 2; length > 0;
         length = std::min(length - 1, std::max<std::size_t>(length / 2, 4))) {
      for (std::size_t end = best_.size(); end >= length;
           end = std::min(end - (length + 1) / 2, best_.size())) {
        LinkedSteps steps = best_;
        steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(end - length),
                    steps.begin() + static_cast<std::ptrdiff_t>(end));
        if (!attempt(steps, Orphans::kTakeAnother) && length == 1) attempt(steps, Orphans::kGo);
      }
    }
  }

  Simulator& simulator_;
  const std::uint64_t seed_;
  const std::string kind_;
  const std::function<bool(std::uint64_t)>& stop_;
  bool heals_ = false;
  LinkedSteps best_;
  std::uint64_t steps_taken_ = 0;
  std::optional<Error> error_;
};

}  // namespace

Result<Schedule> shrink(Simulator& simulator, const Run& failed,
                        const std::function<bool(std::uint64_t steps)>& stop) {
  return Shrinker(simulator, failed, stop).run();
}

}  // namespace ordeal::ticks
