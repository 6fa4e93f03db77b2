#include "checkers/linearizability/blocks.h"

#include <algorithm>
#include <cstdint>

#include "checkers/linearizability/block_order.h"
#include "checkers/search_near.h"

namespace ordeal {
namespace {

std::vector<ValueId> join(std::vector<ValueId> a, const std::vector<ValueId>& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

class Decider {
 public:
  explicit Decider(const RegisterProblem& problem) : problem_(problem), clusters_(problem.values.size()) {}

  std::optional<BlockVerdict> run(bool with_order) && {
    if (problem_.any_initial || !collect()) return std::nullopt;
    find_needed();
    for (const auto step : {&Decider::link, &Decider::find_unwritten, &Decider::build_blocks,
                            &Decider::find_cycles, &Decider::compare_blocks}) {
      if (std::vector<ValueId> guilty = (this->*step)(); !guilty.empty()) {
        return BlockVerdict{.valid = false, .values = std::move(guilty), .order = {}};
      }
    }
    BlockVerdict verdict{.valid = true, .values = {}, .order = {}};
    if (!with_order && !denies_) return verdict;
    auto order = order_blocks(problem_, clusters_, std::move(blocks_));
    if (!order) return std::nullopt;
    verdict.order = *std::move(order);
    return verdict;
  }

 private:
  /// Writers and readers of each value. False: the values are not all different. Negative facts wait for an
  /// order of the others.
  bool collect() {
    for (std::uint32_t i = 0; i < problem_.ops.size(); ++i) {
      const RegisterOp& op = problem_.ops[i];
      const Action& action = op.action;
      if (action.kind == ActionKind::kDeny) {
        denies_ = true;
        continue;
      }
      if (action.kind == ActionKind::kObserve) {
        ValueCluster& cluster = clusters_[action.expects];
        cluster.needed = true;
        cluster.response_min = std::min(cluster.response_min, response_of(op));
        cluster.invoke_max = std::max(cluster.invoke_max, invoke_of(op));
        continue;
      }
      ValueCluster& cluster = clusters_[action.gives];
      if (cluster.writer != kNowhere || action.gives == problem_.initial) return false;
      cluster.writer = i;
      cluster.needed = cluster.needed || op.definite();
    }
    return true;
  }

  /// A compare-and-set that took effect needs the value that it expected. What no definite operation leads to
  /// can be left out of any order.
  void find_needed() {
    for (ValueId value = 0; value < clusters_.size(); ++value) {
      if (!clusters_[value].needed) continue;
      const Action* action = writing(value);
      while (action != nullptr && action->kind == ActionKind::kCas && !clusters_[action->expects].needed) {
        clusters_[action->expects].needed = true;
        action = writing(action->expects);
      }
    }
  }

  [[nodiscard]] const Action* writing(ValueId value) const {
    const std::uint32_t writer = clusters_[value].writer;
    return writer == kNowhere ? nullptr : &problem_.ops[writer].action;
  }

  /// Chains the values. Guilty: two compare-and-sets that took effect from one value, which is there once;
  /// with all that shows that they took effect.
  std::vector<ValueId> link() {
    std::optional<ValueId> conflict;
    for (ValueId value = 0; value < clusters_.size(); ++value) {
      const Action* action = clusters_[value].needed ? writing(value) : nullptr;
      if (action == nullptr || action->kind != ActionKind::kCas) continue;
      ValueCluster& source = clusters_[action->expects];
      if (source.followed) {
        conflict = value;
        continue;
      }
      source.followed = true;
      source.next = value;
    }
    if (!conflict) return {};
    return join(chain_of(writing(*conflict)->expects), chain_of(*conflict));
  }

  /// A value that somebody saw and nobody wrote.
  std::vector<ValueId> find_unwritten() {
    for (ValueId value = 0; value < clusters_.size(); ++value) {
      const ValueCluster& cluster = clusters_[value];
      if (cluster.needed && cluster.writer == kNowhere && value != problem_.initial) return chain_of(value);
    }
    return {};
  }

  std::vector<ValueId> build_blocks() {
    reached_.assign(clusters_.size(), false);
    blocks_.reserve(clusters_.size());
    for (ValueId value = 0; value < clusters_.size(); ++value) {
      const Action* action = writing(value);
      const bool head =
          value == problem_.initial || (action != nullptr && action->kind == ActionKind::kWrite);
      if (!head || (!clusters_[value].needed && value != problem_.initial)) continue;
      if (!walk(value)) return chain_of(value);
    }
    return {};
  }

  /// Within a block the order is forced: a writer, its readers, the compare-and-set that follows, its
  /// readers. False: an operation was over before one that has to come ahead of it began.
  bool walk(ValueId head) {
    ValueBlock block{.head = head, .first = kAfter, .last = kBefore};
    BlockTime begun = kBefore;  // The latest invocation of what came ahead.
    const auto add = [&](BlockTime response_min, BlockTime invoke_max) {
      const bool fits = response_min >= begun;
      begun = std::max(begun, invoke_max);
      block.first = std::min(block.first, response_min);
      block.last = std::max(block.last, invoke_max);
      return fits;
    };
    for (ValueId value = head;; value = clusters_[value].next) {
      const ValueCluster& cluster = clusters_[value];
      reached_[value] = true;
      const bool written = cluster.writer != kNowhere;  // The initial value is there before everything.
      const RegisterOp* op = written ? &problem_.ops[cluster.writer] : nullptr;
      if (!add(written ? response_of(*op) : kBefore, written ? invoke_of(*op) : kBefore)) return false;
      if (!add(cluster.response_min, cluster.invoke_max)) return false;
      if (!cluster.followed) break;
    }
    blocks_.push_back(block);
    return true;
  }

  /// A value and those that follow it. Each has one writer, so a chain that is a circle comes back to its
  /// head.
  [[nodiscard]] std::vector<ValueId> chain_of(ValueId head) const {
    std::vector<ValueId> chain = {head};
    while (clusters_[chain.back()].followed && clusters_[chain.back()].next != head) {
      chain.push_back(clusters_[chain.back()].next);
    }
    return chain;
  }

  /// Values that no chain from a write reaches expect each other in a circle.
  std::vector<ValueId> find_cycles() {
    for (ValueId value = 0; value < clusters_.size(); ++value) {
      if (clusters_[value].needed && !reached_[value]) return chain_of(value);
    }
    return {};
  }

  /// A has to precede B when A has begun before B ended: A.first < B.last. This relation is a biorder, so any
  /// circle holds a pair that each has to precede the other; for each block the best partner is the one with
  /// the largest `last` among those that began early enough.
  std::vector<ValueId> compare_blocks() {
    std::ranges::sort(blocks_, {}, &ValueBlock::first);
    const auto later = [this](std::uint32_t best, std::uint32_t other) {
      return best == kNowhere || blocks_[other].last > blocks_[best].last ? other : best;
    };
    std::vector<std::uint32_t> latest;  // [n]: the best partner among the first n blocks
    latest.reserve(blocks_.size() + 1);
    latest.push_back(kNowhere);
    for (std::uint32_t i = 0; i < blocks_.size(); ++i) latest.push_back(later(latest.back(), i));
    for (std::uint32_t i = 0; i < blocks_.size(); ++i) {
      // Most blocks are short, so few others begin between their `first` and their `last`.
      const std::size_t begun = partition_point_near(
          blocks_, i, [last = blocks_[i].last](const ValueBlock& block) { return block.first < last; });
      std::uint32_t other = latest[begun];
      if (other == i) {
        // A block is not its own partner. It is the best of all the blocks up to `begun`, so these scans do
        // not overlap.
        other = latest[i];
        for (std::uint32_t next = i + 1; next < begun; ++next) other = later(other, next);
      }
      if (other == kNowhere || blocks_[other].last <= blocks_[i].first) continue;
      return join(chain_of(blocks_[i].head), chain_of(blocks_[other].head));
    }
    return {};
  }

  const RegisterProblem& problem_;
  bool denies_ = false;
  std::vector<ValueCluster> clusters_;  ///< by ValueId
  std::vector<bool> reached_;           ///< by ValueId: part of a block
  std::vector<ValueBlock> blocks_;
};

}  // namespace

std::optional<BlockVerdict> decide_by_blocks(const RegisterProblem& problem, bool with_order) {
  return Decider(problem).run(with_order);
}

}  // namespace ordeal
