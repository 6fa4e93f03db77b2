#include "controller/campaign/plan_file.h"

#include "common/text_parts.h"
#include "controller/campaign/shipped_files.h"
#include "controller/plan/system_kind.h"
#include "os/private_folder.h"

namespace ordeal::campaign {

std::string print_plan_in(const std::filesystem::path& folder, Plan plan) {
  if (!system_kind(plan).has_folder) return print_plan(plan);
  std::error_code error;
  const std::filesystem::path system = plan.system.folder;
  const bool is_included = std::filesystem::equivalent(system.parent_path(), shipped_systems_folder(), error);
  const std::filesystem::path relative = std::filesystem::relative(system, folder, error);
  if (is_included || !relative.empty()) plan.system.folder = is_included ? system.filename() : relative;
  return replace_all(print_plan(plan), "\nprotocol: " + plan.protocol + "\n", "\n");
}

Status write_settings(const std::filesystem::path& file, std::string_view text, const env::Secrets& secrets,
                      os::Durable durable) {
  return os::replace_both(file, secrets.mask_file(text, env::Syntax::kSettings), text, durable);
}

}  // namespace ordeal::campaign
