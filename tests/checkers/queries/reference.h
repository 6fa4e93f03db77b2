#pragma once
// The isolation levels by their definitions. It tries every outcome of the unknown transactions and every
// commit order, replays the writes, and looks for the state that each read returned. It builds no graph.

#include "tests/checkers/queries/random_queries.h"

#include <array>
#include <cstdint>
#include <string_view>

namespace ordeal::testing {

/// Which states a transaction may read.
enum class Sees : std::uint8_t { kAnyWrite, kAnyCommit, kLatestItems, kOneSnapshot, kLatest };
/// Which earlier transactions it must come after.
enum class Follows : std::uint8_t { kNothing, kProcess, kRealTime };

struct ReferenceLevel {
  std::string_view name;
  Sees sees;
  Follows follows;
};

inline constexpr std::array<ReferenceLevel, 9> kReferenceLevels = {{
    {"read-uncommitted", Sees::kAnyWrite, Follows::kNothing},
    {"read-committed", Sees::kAnyCommit, Follows::kNothing},
    {"repeatable-read", Sees::kLatestItems, Follows::kNothing},
    {"snapshot-isolation", Sees::kOneSnapshot, Follows::kNothing},
    {"strong-session-snapshot-isolation", Sees::kOneSnapshot, Follows::kProcess},
    {"strong-snapshot-isolation", Sees::kOneSnapshot, Follows::kRealTime},
    {"serializable", Sees::kLatest, Follows::kNothing},
    {"strong-session-serializable", Sees::kLatest, Follows::kProcess},
    {"strict-serializable", Sees::kLatest, Follows::kRealTime},
}};

[[nodiscard]] bool reference_allows(const RowHistory& history, const ReferenceLevel& level);

}  // namespace ordeal::testing
