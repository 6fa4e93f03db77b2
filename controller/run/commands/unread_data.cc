#include "controller/run/commands/unread_data.h"

#include "checkers/detail_members.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal {

void name_unread_data(const Value& answer, const Dependencies& connections, Tally& tally) {
  constexpr std::size_t kNamesBytesMax = 1000;
  std::map<std::string, std::vector<std::string>> names;  // The key is the reason.
  if (const Value::Map* unread = answer.member("unread").as_map()) {
    for (const auto& each : *unread)
      names[detail_text(answer.member("unread"), each.first)].push_back(each.first);
  }
  const std::vector<std::string> with_volumes = detail_texts(answer, "with_volumes");
  for (const std::string& component : detail_texts(answer, "silent")) {
    const auto calls_it = [&](const auto& each) {
      return each.second == component && each.first != component;
    };
    if (std::ranges::any_of(connections, calls_it) || std::ranges::count(with_volumes, component) > 0)
      names["Ordeal found no database there that it can read"].push_back(component);
  }
  for (const auto& [why, all] : names)
    tally.leave_unchecked(
        "unread-data",
        fmt::format("the data of {}: {}. If it stores nothing, list it under `ignore`. Otherwise add a "
                    "`read` with `in`",
                    terminal_text(fmt::to_string(fmt::join(all, ", ")), kNamesBytesMax), why));
}

}  // namespace ordeal
