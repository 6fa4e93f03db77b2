#include "checkers/linearizability/objects/transaction_order.h"

#include "checkers/flat_map.h"
#include "checkers/transactions/quick_order.h"

#include <algorithm>
#include <map>
#include <numeric>

namespace ordeal {
namespace {

/// What other transactions can tell of one: the values that it found, and those that it left.
struct OuterAccesses {
  std::map<std::uint32_t, std::uint32_t> found;  ///< by register
  std::map<std::uint32_t, std::uint32_t> left;
};

/// None: the transaction contradicts itself.
std::optional<OuterAccesses> outer_accesses(std::span<const RegisterAccess> accesses) {
  OuterAccesses outer;
  for (const RegisterAccess& access : accesses) {
    if (!access.read) {
      outer.left[access.reg] = access.value;
      continue;
    }
    auto& known = outer.left.contains(access.reg) ? outer.left : outer.found;
    if (known.try_emplace(access.reg, access.value).first->second != access.value) return std::nullopt;
  }
  return outer;
}

class TransactionOrder {
 public:
  TransactionOrder(const ObjectProblem& problem, const AccessesOf& accesses_of,
                   std::span<const std::uint32_t> initial)
      : problem_(problem), accesses_of_(accesses_of), initial_(initial), by_turn_(problem.size()) {
    std::iota(by_turn_.begin(), by_turn_.end(), 0U);
    std::ranges::stable_sort(by_turn_, {}, [&](std::uint32_t at) {
      return problem[at].definite() ? problem[at].response : problem[at].invoke;
    });
    order_.keys = static_cast<std::uint32_t>(initial.size());
  }

  std::optional<std::vector<std::uint32_t>> find(const Budget& budget) && {
    if (!list_versions()) return std::nullopt;
    for (const std::uint32_t at : by_turn_) {
      if (!add_transaction(problem_[at])) return std::nullopt;
    }
    // A version without a writer counts as the initial one.
    if (written_ + initials_ < order_.versions.size()) return std::nullopt;
    order_.times = times_;
    QuickOrder order = find_quick_order(order_, budget);
    if (!order.found) return std::nullopt;
    for (std::uint32_t& turn : order.transactions) turn = by_turn_[turn];
    return std::move(order.transactions);
  }

 private:
  using Action = OrderProblem::Action;

  static std::uint64_t name_of(std::uint32_t reg, std::uint32_t value) {
    return std::uint64_t{reg} << 32 | value;
  }

  /// Each value that is read is a version.
  bool list_versions() {
    for (const ObjectOp& op : problem_) {
      const std::optional<OuterAccesses> outer = outer_accesses(accesses_of_(op.action));
      if (!outer) return false;
      for (const auto& [reg, value] : outer->found) {
        if (versions_.find(name_of(reg, value)) != nullptr) continue;
        versions_.insert(name_of(reg, value), static_cast<std::uint32_t>(order_.versions.size()));
        order_.versions.push_back({.key = reg});
        initials_ += value == initial_[reg] ? 1 : 0;
      }
    }
    return true;
  }

  /// False: it writes a version that has another source too.
  bool add_transaction(const ObjectOp& op) {
    const auto turn = static_cast<std::uint32_t>(times_.size());
    const OuterAccesses outer = outer_accesses(accesses_of_(op.action)).value_or(OuterAccesses());
    const auto is_read = [&](const auto& left) {
      return versions_.find(name_of(left.first, left.second)) != nullptr;
    };
    const bool is_present = op.definite() || std::ranges::any_of(outer.left, is_read);
    times_.push_back({op.invoke, op.definite() ? op.response : OperationRow::kOpen});
    order_.absent.push_back(!is_present);
    for (const auto& [reg, value] : outer.found)
      add_step(Action::kRead, *versions_.find(name_of(reg, value)));
    for (const auto& [reg, value] : outer.left) {
      const std::uint32_t* version = versions_.find(name_of(reg, value));
      if (version == nullptr) {
        if (is_present) add_step(Action::kWriteUnread, reg);
        continue;
      }
      std::uint32_t& writer = order_.versions[*version].writer;
      if (writer != OrderProblem::kNobody || value == initial_[reg]) return false;
      writer = turn;
      ++written_;
      add_step(Action::kWrite, *version);
    }
    order_.begin.push_back(static_cast<std::uint32_t>(order_.steps.size()));
    return true;
  }

  void add_step(Action action, std::uint32_t subject) {
    order_.steps.push_back(OrderProblem::step(action, subject));
  }

  const ObjectProblem& problem_;
  const AccessesOf& accesses_of_;
  const std::span<const std::uint32_t> initial_;
  std::vector<std::uint32_t> by_turn_;  ///< positions in the problem
  FlatMap<std::uint32_t> versions_;     ///< by `name_of`
  std::size_t initials_ = 0;            ///< versions that are initial values
  std::size_t written_ = 0;             ///< versions that have a writer
  std::vector<OperationRow> times_;
  OrderProblem order_;
};

}  // namespace

std::optional<std::vector<std::uint32_t>> order_transactions(const ObjectProblem& problem,
                                                             const AccessesOf& accesses_of,
                                                             std::span<const std::uint32_t> initial,
                                                             const Budget& budget) {
  return TransactionOrder(problem, accesses_of, initial).find(budget);
}

}  // namespace ordeal
