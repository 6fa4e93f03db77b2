#pragma once
// A plan as a file that people keep and pass on.

#include "controller/plan/plan.h"
#include "controller/systems/secrets.h"
#include "os/files.h"

#include <filesystem>
#include <string>

namespace ordeal::campaign {

/// As print_plan, for a file in `folder`. It names an included system by its name, and any other by a
/// relative path. The plan of an external system has no `protocol`.
[[nodiscard]] std::string print_plan_in(const std::filesystem::path& folder, Plan plan);

/// Writes a plan, or a record that has one. If it has credentials, its exact form lies apart
/// (os/private_folder.h).
[[nodiscard]] Status write_settings(const std::filesystem::path& file, std::string_view text,
                                    const env::Secrets& secrets, os::Durable durable = os::Durable::kYes);

}  // namespace ordeal::campaign
