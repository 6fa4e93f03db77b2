#include "controller/cli/small_commands.h"

#include "controller/campaign/exit_code.h"
#include "controller/env/doctor.h"
#include "controller/env/places.h"

#include <fmt/format.h>

#include <filesystem>
#include <vector>

namespace ordeal::cli {
namespace {

/// Where runs will write: the store, or what is there of its path.
std::string existing_folder(const std::string& store) {
  std::filesystem::path path = std::filesystem::absolute(store);
  while (!path.empty() && !std::filesystem::is_directory(path) && path != path.root_path())
    path = path.parent_path();
  return path;
}

}  // namespace

int doctor_command(const std::string& store) {
  int code = kExitValid;
  std::vector<env::DoctorCheck> checks =
      env::examine_machine({.programs = "", .data_directory = existing_folder(store)});
  for (const env::Place& place : env::places()) {
    if (place.look_for != nullptr) checks.push_back(place.look_for());
  }
  for (const env::DoctorCheck& check : checks) {
    const bool required = check.need == env::Need::kRequired;
    const char* mark = check.ok ? "ok" : required ? "MISSING" : "no";
    fmt::print("{:<8} {:<28} {}\n", mark, check.name, check.found);
    if (!check.remedy.empty()) fmt::print("{:<8} {:<28} -> {}\n", "", "", check.remedy);
    if (!check.ok && required) code = kExitUnknown;
  }
  fmt::print("{}\n", code == kExitValid
                         ? "`ordeal run` can work here."
                         : "`ordeal run` cannot work here yet. Fix the lines that are marked MISSING.");
  return code;
}

int clean_command() {
  int code = kExitValid;
  for (const env::Place& place : env::places()) {
    if (place.clean == nullptr) continue;
    const Result<std::vector<std::string>> removed = place.clean();
    if (!removed.ok()) {
      // A place that is not there holds nothing.
      const bool absent = removed.error().code == ErrorCode::kUnsupported;
      fmt::print("{}: {}\n", place.name, removed.error().message);
      if (!absent) code = kExitInternal;
      continue;
    }
    for (const std::string& what : *removed) fmt::print("{}: removed {}\n", place.name, what);
    if (removed->empty()) fmt::print("{}: nothing was left\n", place.name);
  }
  return code;
}

}  // namespace ordeal::cli
