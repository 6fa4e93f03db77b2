#pragma once
// program.yaml, which says how to build and start a user's node, and names the user's own workloads and
// checks (docs/guides/your-own-node.md). These are programs with the protocols of a system's folder.

#include "controller/plan/plan.h"
#include "controller/systems/external/program_workload.h"
#include "tools/ticks/node.h"

#include <map>

namespace ordeal::ticks {

inline constexpr const char* kProgramFile = "program.yaml";

/// An empty command is one that was not given.
struct OwnParts {
  struct Workload {
    std::vector<std::string> generate;
    std::vector<std::string> check;
    std::vector<std::string> model;
    std::string model_name;  ///< of a built-in one
  };
  std::filesystem::path folder;  ///< absolute
  std::map<std::string, Workload> workloads;
  std::vector<std::string> invariants;

  /// Accepts Maelstrom's workloads, these, and `none`. The error lists them.
  [[nodiscard]] Status check_workload(const std::string& name) const;
  /// Runs `generate` of the plan's workload. kInvalidArgument says what it did wrong.
  [[nodiscard]] Result<env::PrintedOperations> generate(const Plan& plan) const;
  /// The findings of the workload's model and check, if it is one of these.
  [[nodiscard]] std::vector<Finding> check_history(const Plan& plan, const HistoryTable& history) const;
  /// Requires: there are invariants.
  [[nodiscard]] Finding check_invariants(const Plan& plan, const Tape& tape) const;
};

struct ProgramFile {
  std::string build;                 ///< for the shell; may be empty
  std::string run;                   ///< the same; empty: the program is a single file
  std::vector<std::string> command;  ///< that starts one node
  OwnParts own;
};

/// `bin` is a program, or a folder with a program.yaml. Each node gets `args`. Runs nothing.
[[nodiscard]] Result<ProgramFile> read_program(const std::string& bin,
                                               const std::vector<std::string>& args = {});

/// Returns the output of a build that has failed. An error means that this machine cannot try it.
[[nodiscard]] Result<std::optional<std::string>> build_program(const ProgramFile& file);
/// Builds the program, and checks that it speaks virtual time. kInvalidArgument says what to do.
[[nodiscard]] Status prepare_program(const std::string& bin, const ProgramFile& file,
                                     const std::filesystem::path& scratch);

/// The first final operation that no node has served. Null if there is none.
[[nodiscard]] const Op* find_unserved(const std::vector<Op>& finals, const History& history,
                                      const std::function<bool(const Op& end)>& is_served);

}  // namespace ordeal::ticks
