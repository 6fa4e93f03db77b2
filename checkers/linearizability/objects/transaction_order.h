#pragma once
// Orders the transactions of multi-register without a search through its states, each of which holds all
// registers. That works if every value that is read has one writer.

#include "checkers/linearizability/object.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace ordeal {

/// A read or a write of one register within a transaction.
struct RegisterAccess {
  bool read = false;
  std::uint32_t reg = 0;
  std::uint32_t value = 0;

  friend auto operator<=>(const RegisterAccess&, const RegisterAccess&) = default;
};
using AccessesOf = std::function<std::span<const RegisterAccess>(ActionId)>;

/// Positions in the problem. None: it found no order, which does not prove that there is none.
/// `initial` has the first value of each register.
[[nodiscard]] std::optional<std::vector<std::uint32_t>> order_transactions(
    const ObjectProblem& problem, const AccessesOf& accesses_of, std::span<const std::uint32_t> initial,
    const Budget& budget);

}  // namespace ordeal
