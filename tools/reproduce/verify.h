#pragma once
// `ordeal export --verify`: runs the script of an export with its faults, and then without them.

#include "tools/reproduce/script.h"

#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::reproduce {

using Progress = std::function<void(const std::string& line)>;

struct Verification {
  /// For the top of the text. It quotes nothing that the script printed.
  std::string text = "The script has not been tried.";
  bool is_shown = false;  ///< with the faults, and never without them
};

/// kInvalidArgument: the run's steps would act on a real deployment.
[[nodiscard]] Status check_verifiable(const FailedRun& run);

/// `folder` has the script's files and the system.
[[nodiscard]] Result<Verification> verify_script(const Script& script, const std::filesystem::path& folder,
                                                 const Progress& progress);

}  // namespace ordeal::reproduce
