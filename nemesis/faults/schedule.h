#pragma once
// When faults are due: explicit events at their times or when something happens to a node, and random faults
// one after the other with calm in between. A pure stream, drawn from a random stream of its own, so that
// neither the load nor the outcome of a fault shifts what is drawn next.

#include "common/prng.h"
#include "common/time.h"
#include "nemesis/faults/fault.h"
#include "nemesis/faults/trigger.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {

/// In a list of shapes, this stands for the fault without a shape, such as the usual power loss.
inline constexpr std::string_view kPlainShape = "plain";

/// Faults that are drawn from the seed. A name that stands twice in a list is drawn twice as often.
struct RandomFaults {
  std::vector<std::string> kinds;
  std::vector<std::string> shapes;   ///< of partitions; those that the cluster is too small for are left out
  std::vector<std::string> targets;  ///< those that fit the kind and the shape are drawn from
  Duration gap_min = seconds(1);  ///< calm, from the end of one fault (or the start of the load) to the next
  Duration gap_max = seconds(3);
  Duration duration_min = seconds(2);
  Duration duration_max = seconds(4);
  std::uint32_t overlap = 1;  ///< so many such sequences of faults run side by side
  /// Kinds and shapes that cannot run where this plan does. Set before a real run, never by a plan's text.
  std::vector<std::pair<std::string, std::string>> left_out = {};
  /// The target that a system gives a fault of its own, in place of `targets`. Set when the system is loaded.
  std::map<std::string, std::string> own_targets = {};
  std::string role = {};  ///< of every fault that has a target
  /// Network faults go to the connections between components, and the others to each component.
  bool follows_dependencies = false;
  /// Each waits until the system has recovered from the one before (controller/run/random_rounds.h).
  bool in_rounds = false;
  /// Not empty: these are dealt in place of `kinds`. Set before the load, when the connections are known.
  std::vector<FaultRequest> deck = {};
  /// After the other rounds, each component that others connect to is killed for this long. Zero: none is.
  Duration outage = {};
  bool overtime = false;  ///< those outages may go on beyond the time limit
  /// Names of rounds, as controller/plan/round_choice.h reads them. Without `only`, all but `skip` are
  /// played.
  std::vector<std::string> only = {};
  std::vector<std::string> skip = {};
  /// The shapes of the other kinds, by kind. One without a list gets all that the table marks as random.
  std::map<std::string, std::vector<std::string>> other_shapes = {};

  [[nodiscard]] bool has(FaultKind kind) const;

  friend bool operator==(const RandomFaults&, const RandomFaults&) = default;
};

/// What can be drawn of one kind in a cluster of that size: every shape with every target that fits it, as
/// often as the lists weigh it. Empty: nothing fits. A kind that is not built in is a command fault.
[[nodiscard]] std::vector<FaultRequest> fitting_requests(const RandomFaults& random, std::string_view kind,
                                                         std::uint32_t nodes);

/// Keeps random faults from picking the shapes for which `can_run` is false. A kind that would have no shape
/// left stays as it is, so that the check of the plan can say what is wrong with it.
void leave_out_shapes(RandomFaults& random, std::uint32_t nodes,
                      const std::function<bool(const FaultRequest&)>& can_run);

/// A fault that a plan asks for: at a given time, or when something happens to a node.
struct FaultEvent {
  Duration at;      ///< from the start of the load; with a trigger: what happens before that does not count
  Duration length;  ///< from verified in force to the order to remove it
  FaultRequest request;
  std::optional<FaultTrigger> trigger = {};
  std::optional<Duration> every = {};  ///< it comes again at this interval, while it fits into the load
  /// The target's nodes are struck one at a time: the next this long after the last was seen healed.
  std::optional<Duration> rolling = {};
  std::uint32_t round = 0;  ///< from 1. Its times then count from the start of that round
  bool races = false;       ///< of the round's events with this mark, only the first to fire is injected

  friend bool operator==(const FaultEvent&, const FaultEvent&) = default;
};

/// A fault that is due now.
struct DueFault {
  FaultRequest request;
  Duration length;
  bool random = false;  ///< then `random_ended` is owed before another random fault comes
  std::optional<NodeEventKind> trigger = {};  ///< what it waited for
  std::optional<FaultEvent> then = {};  ///< the rest of a rolling event; `follow` is owed when this is gone
  std::size_t hold = 0;  ///< as in NodeEvent; the environment is to be told when the fault is active
  Value call = {};
  std::size_t event = 0;  ///< of a round: its number among the plan's events, from 1
  std::string when = {};  ///< the name of `trigger`
  /// A random change of members follows this long after the fault has taken effect.
  std::optional<Duration> change_after = {};
  bool prefers_leader = false;  ///< among the nodes of its role
  bool is_companion = false;    ///< it is such a change, and the schedule knows nothing of it

  friend bool operator==(const DueFault&, const DueFault&) = default;
};

class FaultSchedule {
 public:
  /// Times count from the start of the load, which lasts `time_limit`. Requires: each request passes `check`
  /// of its fault, and each kind of `random` has a shape and a target that fit. Only the events of `round`
  /// count.
  FaultSchedule(std::optional<RandomFaults> random, const std::vector<FaultEvent>& events,
                Duration time_limit, std::uint32_t nodes, Rng rng, std::uint32_t round = 0);

  /// Something happened that faults may wait for. False: none was waiting for just this.
  bool happened(const NodeEvent& event, Duration elapsed);
  /// What kThatNode means as the `node` of a trigger.
  void set_that_node(NodeId node) { that_node_ = node; }
  [[nodiscard]] std::vector<ArmedCall> armed_calls(Duration elapsed) const;
  /// No event can become due any more.
  [[nodiscard]] bool is_over(Duration elapsed) const;
  /// When the next fault is due, at the soonest; none while a random fault is on and no event is left but
  /// those that wait for something to happen.
  [[nodiscard]] std::optional<Duration> next() const;
  /// The faults due by `elapsed`, each given once.
  [[nodiscard]] std::vector<DueFault> take(Duration elapsed);
  /// The random fault that was given is gone, or never came to be: calm begins.
  void random_ended(Duration elapsed);
  /// A step of a rolling event is gone; `rest` is its `then`.
  void follow(FaultEvent rest, Duration elapsed);
  /// By how much triggers have brought the later faults and the end of the load forward.
  [[nodiscard]] Duration skipped() const { return skipped_; }
  /// Those whose moment has not come.
  [[nodiscard]] std::vector<FaultEvent> waiting() const;

 private:
  /// An event that waits for something to happen.
  struct Armed {
    FaultEvent event;
    std::size_t number = 0;  ///< among the plan's events, from 1
    std::uint32_t seen = 0;  ///< how often it has happened
  };
  /// It has happened.
  struct Fired {
    FaultEvent event;
    Duration due;
    NodeEvent cause;
    std::size_t number = 0;
  };

  [[nodiscard]] FaultTrigger with_that_node(FaultTrigger trigger) const;
  void draw(Duration from);
  [[nodiscard]] FaultRequest draw_request();

  std::optional<RandomFaults> random_;
  /// By time, without triggers, each with its DueFault::event.
  std::vector<std::pair<FaultEvent, std::size_t>> events_;
  std::size_t next_event_ = 0;
  std::vector<Armed> armed_;  ///< in the plan's order
  std::vector<Fired> fired_;  ///< in the order in which they fired; not yet due
  Duration time_limit_;
  Duration skipped_;  ///< all times in here are the plan's, which is this far ahead of the caller's
  std::uint32_t nodes_;
  NodeId that_node_;
  Rng rng_;
  std::vector<std::string>
      kinds_left_;  ///< decks: what is left of the last shuffle, so that no kind is starved
  std::vector<std::string> shapes_left_;
  std::vector<FaultRequest> deck_left_;
  std::vector<FaultEvent> drawn_;  ///< the next of each sequence that has no fault on, and time left
};

}  // namespace ordeal
