#include "tests/layering/rules.h"

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

namespace ordeal::layering {
namespace {

enum class Group : std::uint8_t { kEngine, kEnvironment, kOutput, kApplication };

struct Member {
  std::string_view folder;
  Group group;
};

// The groups of controller/README.md. The first match counts.
constexpr std::array kMembers = {
    Member{"controller/cli", Group::kApplication},
    Member{"controller/compare", Group::kApplication},
    Member{"controller/experiments", Group::kApplication},
    Member{"controller/learn", Group::kApplication},
    Member{"controller/report/experiments", Group::kApplication},
    Member{"controller/reproduce", Group::kApplication},
    Member{"controller/serve", Group::kApplication},
    Member{"controller/search", Group::kApplication},
    Member{"controller/shards", Group::kApplication},
    Member{"controller/ticks", Group::kApplication},
    Member{"controller/campaign", Group::kEngine},
    Member{"controller/clients", Group::kEngine},
    Member{"controller/plan", Group::kEngine},
    Member{"controller/run", Group::kEngine},
    Member{"controller/statistics", Group::kEngine},
    Member{"controller/timeline", Group::kEngine},
    Member{"controller/verdict", Group::kEngine},
    Member{"controller/env", Group::kEnvironment},
    Member{"controller/sim", Group::kEnvironment},
    Member{"controller/systems", Group::kEnvironment},
    Member{"controller/maelstrom", Group::kOutput},
    Member{"controller/player", Group::kOutput},
    Member{"controller/report", Group::kOutput},
    Member{"controller/results", Group::kOutput},
    Member{"controller/store", Group::kOutput},
    Member{"controller/svg", Group::kOutput},
};

bool is_within(std::string_view path, std::string_view folder) {
  return path == folder || path.starts_with(fmt::format("{}/", folder));
}

std::optional<Group> group_of(std::string_view path) {
  for (const Member& member : kMembers) {
    if (is_within(path, member.folder)) return member.group;
  }
  return std::nullopt;
}

}  // namespace

Faults check_groups(const SourceFile& file) {
  if (!is_within(file.path, "controller")) return {};
  const std::optional<Group> group = group_of(file.path);
  if (!group) return {file.path + ": its folder is in no group of tests/layering/groups.cc"};
  if (group == Group::kApplication) return {};
  constexpr std::string_view kInclude = "#include \"";
  Faults faults;
  std::istringstream lines(file.text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(kInclude)) continue;
    const std::string target =
        line.substr(kInclude.size(), line.find('"', kInclude.size()) - kInclude.size());
    // The table can also allow the whole of controller/.
    if (group_of(target) == Group::kApplication || target == "controller")
      faults.push_back(
          fmt::format("{} uses {}, but only an application may use an application", file.path, target));
  }
  return faults;
}

}  // namespace ordeal::layering
