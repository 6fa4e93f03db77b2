#pragma once
// The ten workloads of Maelstrom. They generate only the operations that Maelstrom generates, with its names
// and its integer keys, and their checkers accept what Maelstrom's accept. They are not in the catalogue,
// because only Maelstrom nodes understand them (docs/guides/maelstrom.md).

#include "workloads/workload.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

struct MaelstromWorkloadOptions {
  std::vector<std::string> consistency_models = {"strict-serializable"};
  std::uint32_t key_count = 10;  ///< in use at a time, in kafka and transactions
  std::uint32_t max_txn_length = 4;
  std::uint32_t max_writes_per_key = 16;  ///< then a new key takes its place
  double availability = 0;                ///< the fraction of operations that must succeed
  bool strict = false;                    ///< the second opinion counts for the verdict

  friend bool operator==(const MaelstromWorkloadOptions&, const MaelstromWorkloadOptions&) = default;
};

/// The name of the finding of a checker that is stricter than Maelstrom's. Its details have the member
/// `violated` if that checker found a violation.
inline constexpr std::string_view kSecondOpinion = "second-opinion";
/// A member of the details of a finding that is unknown because no final read was answered.
inline constexpr std::string_view kNoFinalRead = "no-final-read";

[[nodiscard]] const std::vector<std::string_view>& maelstrom_workload_names();
/// Whether the workload ends with reads through every client, after the nodes had time to recover.
[[nodiscard]] bool has_maelstrom_final_reads(std::string_view name);

/// Process p belongs to client p mod `clients`. Requires: the name is known, each consistency model is a
/// level of checkers/consistency, and all counts are positive.
[[nodiscard]] std::unique_ptr<Workload> make_maelstrom_workload(std::string_view name,
                                                                const MaelstromWorkloadOptions& options,
                                                                std::uint32_t nodes, std::uint32_t clients);

}  // namespace ordeal
