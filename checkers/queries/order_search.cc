#include "checkers/queries/order_search.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

namespace ordeal::queries {
namespace {

constexpr std::uint64_t kSearchStepsAllowed = 30'000'000;
constexpr std::uint64_t kSearchStepsPerEdge = 100;
constexpr std::uint32_t kChoicesPerStop = 1024;

/// A graph that stays acyclic while edges come and go. Each state has a rank that no arc lowers, so the
/// search for a cycle stays between the ranks of the new edge's ends.
///
/// Under snapshot isolation a node has two states, its begin and its commit. An anti-dependency leads from a
/// begin to a commit, and any other edge from a commit to a begin.
class RankedGraph {
 public:
  struct Arc {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint32_t next = kNone;            ///< The previous arc from the same state.
    std::uint32_t choice = kNone;          ///< kNone if the edge is proven.
    const DependencyEdge* edge = nullptr;  ///< Null from a begin to its commit.
  };

  /// `order` is DependencyGraph::find_order of the proven edges, with the waypoints.
  RankedGraph(const Constraints& constraints, const std::vector<std::uint32_t>& order, bool halves)
      : halves_(halves), rank_(order.size(), kNone), head_(order.size(), kNone), came_(order.size(), kNone) {
    for (std::uint32_t i = 0; i < order.size(); ++i) {
      const std::uint32_t begin = halves ? 2 * order[i] : order[i];
      const bool commits = rank_[begin] != kNone;
      rank_[commits ? begin + 1 : begin] = i;
      if (commits) push({.from = begin, .to = begin + 1});
    }
    for (const DependencyEdge& edge : constraints.proven) push(arc_of(edge, kNone));
  }

  /// How far the edge leads against the present order. It is 0 if it agrees with it.
  [[nodiscard]] std::uint32_t distance(const DependencyEdge& edge) const {
    const Arc arc = arc_of(edge, kNone);
    return rank_[arc.from] < rank_[arc.to] ? 0 : rank_[arc.from] - rank_[arc.to] + 1;
  }

  /// Adds the edge, unless it closes a cycle. Returns that cycle, or else nothing.
  std::vector<Arc> add(const DependencyEdge& edge, std::uint32_t choice) {
    const Arc arc = arc_of(edge, choice);
    std::vector<Arc> cycle;
    ++steps_;
    if (distance(edge) > 0) reach(arc.to, arc.from);
    if (came_[arc.from] != kNone) {
      for (std::uint32_t state = arc.from; state != arc.to; state = cycle.back().from)
        cycle.push_back(arcs_[came_[state]]);
      cycle.push_back(arc);
    }
    for (const std::uint32_t state : reached_) {
      came_[state] = kNone;
      if (cycle.empty()) rank_[state] = rank_[arc.from];
    }
    reached_.clear();
    if (cycle.empty()) push(arc);
    return cycle;
  }

  /// Removes the edges of this choice and of all later ones.
  void undo(std::uint32_t choice) {
    for (; !arcs_.empty() && arcs_.back().choice != kNone && arcs_.back().choice >= choice; arcs_.pop_back())
      head_[arcs_.back().from] = arcs_.back().next;
  }

  [[nodiscard]] std::uint64_t steps() const { return steps_; }

 private:
  [[nodiscard]] Arc arc_of(const DependencyEdge& edge, std::uint32_t choice) const {
    const std::uint32_t missed = edge.kind == Dependency::kRw ? 1 : 0;
    return {.from = halves_ ? 2 * edge.from + 1 - missed : edge.from,
            .to = halves_ ? 2 * edge.to + missed : edge.to,
            .choice = choice,
            .edge = &edge};
  }

  void push(Arc arc) {
    arc.next = std::exchange(head_[arc.from], static_cast<std::uint32_t>(arcs_.size()));
    arcs_.push_back(arc);
  }

  /// Visits the states that `start` leads to, up to the rank of `goal`, breadth first.
  void reach(std::uint32_t start, std::uint32_t goal) {
    reached_.push_back(start);
    for (std::size_t i = 0; i < reached_.size() && came_[goal] == kNone; ++i) {
      for (std::uint32_t a = head_[reached_[i]]; a != kNone; a = arcs_[a].next, ++steps_) {
        const std::uint32_t to = arcs_[a].to;
        if (came_[to] != kNone || rank_[to] > rank_[goal]) continue;
        came_[to] = a;
        reached_.push_back(to);
      }
    }
  }

  const bool halves_;
  std::vector<Arc> arcs_;
  std::vector<std::uint32_t> rank_;     ///< By state. It only grows.
  std::vector<std::uint32_t> head_;     ///< By state: its latest arc.
  std::vector<std::uint32_t> came_;     ///< By state: the arc by which `reach` found it.
  std::vector<std::uint32_t> reached_;  ///< The states that `reach` found.
  std::uint64_t steps_ = 0;
};

/// Why the explanations of a choice that were tried so far have failed.
struct Refutation {
  std::set<std::uint32_t> tried;   ///< Positions in Constraints::explanations.
  std::set<std::uint32_t> causes;  ///< The choices whose edges the cycles use.
  std::vector<DependencyEdge> cycle;
  std::set<std::uint32_t> involved;

  /// Keeps the cycle that names the mildest anomaly, because the history does not prove a worse one.
  void add_cycle(std::vector<DependencyEdge> other) {
    const auto mildness = [](const std::vector<DependencyEdge>& edges) {
      const auto needs_order = [](const DependencyEdge& edge) { return edge.kind >= Dependency::kProcess; };
      return std::tuple(std::ranges::count(edges, Dependency::kRw, &DependencyEdge::kind),
                        std::ranges::any_of(edges, needs_order), -std::ssize(edges));
    };
    for (const DependencyEdge& edge : other) involved.insert(edge.from);
    if (cycle.empty() || mildness(other) > mildness(cycle)) cycle = std::move(other);
  }
};

/// Conflict-directed backjumping (Prosser, 1993). When all explanations of a choice fail, the search returns
/// to the latest choice that had a part in that.
class ChoiceSearch {
 public:
  ChoiceSearch(const Constraints& constraints, RankedGraph graph)
      : constraints_(constraints), graph_(std::move(graph)), chosen_(constraints.choice_begin.size() - 1) {}

  OrderFinding run(const Budget& budget) && {
    const std::uint64_t size = constraints_.proven.size() + constraints_.explanations.size();
    const std::uint64_t steps_max =
        std::min(budget.steps_max, kSearchStepsAllowed + kSearchStepsPerEdge * size);
    std::uint64_t rounds = 0;
    for (std::uint32_t choice = 0; choice < chosen_.size();) {
      if (graph_.steps() > steps_max || (++rounds % kChoicesPerStop == 0 && budget.stopped()))
        return {.verdict = Verdict::kUnknown};
      if (const std::optional<std::uint32_t> next = nearest_explanation(choice)) {
        choice += assume(choice, *next) ? 1 : 0;
        continue;
      }
      Refutation failed = std::move(refuted_.at(choice));
      failed.causes.erase(choice);
      if (failed.causes.empty())
        return {Verdict::kInvalid, std::move(failed.cycle), std::move(failed.involved)};
      choice = *failed.causes.rbegin();
      Refutation& earlier = retract(choice);
      earlier.causes.merge(failed.causes);
      earlier.involved.merge(failed.involved);
      earlier.add_cycle(std::move(failed.cycle));
    }
    return {};
  }

 private:
  /// The explanation that disturbs the present order least, among those that were not tried.
  [[nodiscard]] std::optional<std::uint32_t> nearest_explanation(std::uint32_t choice) const {
    const auto refuted = refuted_.find(choice);
    std::optional<std::uint32_t> nearest;
    std::uint32_t least = kNone;
    for (std::uint32_t i = constraints_.choice_begin[choice]; i < constraints_.choice_begin[choice + 1];
         ++i) {
      if (refuted != refuted_.end() && refuted->second.tried.contains(i)) continue;
      const auto& [edge, also] = constraints_.explanations[i];
      const std::uint32_t distance = std::max(graph_.distance(edge), also ? graph_.distance(*also) : 0);
      if (distance >= least) continue;
      nearest = i;
      least = distance;
    }
    return nearest;
  }

  bool assume(std::uint32_t choice, std::uint32_t explanation) {
    chosen_[choice] = explanation;
    const auto& [edge, also] = constraints_.explanations[explanation];
    std::vector<RankedGraph::Arc> arcs = graph_.add(edge, choice);
    if (arcs.empty() && also) arcs = graph_.add(*also, choice);
    if (arcs.empty()) return true;
    Refutation& refutation = retract(choice);
    std::vector<DependencyEdge> cycle;
    for (const RankedGraph::Arc& arc : arcs) {
      if (arc.choice != kNone) refutation.causes.insert(arc.choice);
      if (arc.edge != nullptr) cycle.push_back(*arc.edge);
    }
    refutation.add_cycle(std::move(cycle));
    return false;
  }

  /// Gives up the present explanation of a choice, and forgets all later choices.
  Refutation& retract(std::uint32_t choice) {
    graph_.undo(choice);
    refuted_.erase(refuted_.upper_bound(choice), refuted_.end());
    Refutation& refutation = refuted_[choice];
    refutation.tried.insert(chosen_[choice]);
    return refutation;
  }

  const Constraints& constraints_;
  RankedGraph graph_;
  std::vector<std::uint32_t> chosen_;            ///< By choice: its present explanation.
  std::map<std::uint32_t, Refutation> refuted_;  ///< By choice, for those of which an explanation has failed.
};

}  // namespace

OrderFinding search_order(const Constraints& constraints, const QueryLevel& level, const Budget& budget) {
  const bool halves = level.isolation == IsolationLevel::kSnapshotIsolation;
  // The waypoints count as transactions here, so that they get a place in the order.
  const auto order = DependencyGraph(constraints.nodes, constraints.nodes, constraints.proven)
                         .find_order(kEveryDependency, halves);
  OrderFinding finding = order
                             ? ChoiceSearch(constraints, RankedGraph(constraints, *order, halves)).run(budget)
                             : OrderFinding{.verdict = Verdict::kInvalid, .cycle = constraints.proven};
  if (finding.verdict != Verdict::kInvalid) return finding;
  finding.cycle = DependencyGraph(constraints.transactions, constraints.nodes, std::move(finding.cycle))
                      .find_circle(kEveryDependency, halves);
  finding.involved.erase(finding.involved.lower_bound(constraints.transactions), finding.involved.end());
  return finding;
}

}  // namespace ordeal::queries
