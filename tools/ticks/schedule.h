#pragma once
// A run of a user's nodes as data (docs/formats/schedule.md): the cluster, and the steps that happen to it. A
// schedule has no partitions or pauses. They show as messages and timers that come late or never.

#include "common/result.h"
#include "common/time.h"
#include "common/value.h"
#include "common/yaml/document.h"
#include "controller/plan/maelstrom_rules.h"
#include "tools/ticks/program_file.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::ticks {

struct Setup {
  std::string workload = "lin-kv";  ///< one of Maelstrom's or of `own`, or kNoWorkload
  std::uint32_t nodes = 3;
  std::vector<std::string> nemesis = {"partition", "loss", "duplicate"};
  std::string invariants;           ///< raft, or empty
  bool total_availability = false;  ///< every request must succeed
  Duration recovery = seconds(10);  ///< after the faults, in which the nodes must converge or serve
  OwnParts own = {};                ///< from the program, since a schedule never names one

  [[nodiscard]] bool has_own_workload() const { return own.workloads.contains(workload); }
  [[nodiscard]] bool has(std::string_view fault) const;
  [[nodiscard]] bool loses_messages() const { return has("loss") || has("partition"); }
  [[nodiscard]] std::vector<std::string> node_names() const;
};

enum class Verb : std::uint8_t { kDeliver, kDrop, kTimer, kCrash, kInvoke, kRetry };

struct Step {
  Verb verb = Verb::kTimer;
  std::string node;       ///< that acts, or that would have got the message; a service counts as one
  std::string from = {};  ///< of a message
  std::string type = {};  ///< of a message, or an operation's name
  /// Which message of this type on this link, or which operation of the run, from 1. Of a crash: how many
  /// unsynced writes survive.
  std::uint32_t number = 0;
  Value key = {};
  Value value = {};
  /// The node crashes after this many of the messages, writes and syncs with which it reacts. 0: it does not.
  std::uint32_t crash_after = 0;
  Duration at = {};  ///< the clock does not go back, so 0 means at once
};

struct Schedule {
  Setup setup;
  std::optional<std::uint64_t> seed = {};
  std::optional<std::vector<Step>> steps = {};  ///< none: each seed draws its own
};

/// kInvalidArgument names the setting, and says what is allowed.
[[nodiscard]] Status check_setup(const Setup& setup);
/// Errors name the file and the line.
[[nodiscard]] Result<Schedule> load_schedule(const std::filesystem::path& file, const OwnParts& own = {});
/// Throws as the readers of common/yaml/fields.h do.
[[nodiscard]] Step read_step(const YamlNode& node, const std::string& path, const Setup& setup);

/// Each of the `comments`, which are lines of printable text, stands above the step at its position.
[[nodiscard]] std::string print_schedule(const Schedule& schedule,
                                         const std::vector<std::string>& comments = {});

/// An operation of each kind that the workload has, as steps without a node.
[[nodiscard]] std::vector<Step> example_operations(std::string_view workload);

}  // namespace ordeal::ticks
