#include "node/protocols/settings.h"

#include "common/duration.h"
#include "common/quantity.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

bool is_one_of(std::string_view word, std::string_view words) {
  while (!words.empty()) {
    const std::size_t end = std::min(words.find(", "), words.size());
    if (words.substr(0, end) == word) return true;
    words.remove_prefix(std::min(end + 2, words.size()));
  }
  return false;
}

bool has_range(const CoreSetting& setting) {
  return setting.low > 0 || setting.high < std::numeric_limits<std::uint64_t>::max();
}

std::string range(const CoreSetting& setting) {
  if (setting.high == std::numeric_limits<std::uint64_t>::max())
    return fmt::format("{} or more", setting.low);
  return fmt::format("from {} to {}", setting.low, setting.high);
}

template <class T>
Status status_of(const Result<T>& parsed) {
  return parsed.ok() ? Status() : Status(parsed.error());
}

/// A count of bytes may have a unit.
Result<std::uint64_t> parse_count_of(const CoreSetting& setting, std::string_view text) {
  const Result<std::uint64_t> size = parse_size(text);
  return setting.values == "bytes" && size.ok() ? size : parse_count(text);
}

Status check_count(const CoreSetting& setting, std::string_view text) {
  const auto count = parse_count_of(setting, text);
  if (!count.ok()) return count.error();
  if (setting.low <= *count && *count <= setting.high) return {};
  return invalid_argument(fmt::format("'{}' is not {}", text, range(setting)));
}

}  // namespace

Status check_value(const CoreSetting& setting, std::string_view text) {
  switch (setting.kind) {
    case Kind::kDuration:
      return status_of(parse_node_duration(text));
    case Kind::kCount:
      return check_count(setting, text);
    case Kind::kSwitch:
      return status_of(parse_switch(text));
    case Kind::kWord:
      break;
  }
  // A word without a list of values is free text, which the core parses (setting_rules.h).
  if (setting.values.empty() || is_one_of(text, setting.values)) return {};
  return invalid_argument(fmt::format("'{}' is not one of {}", text, setting.values));
}

std::string allowed_values(const CoreSetting& setting) {
  switch (setting.kind) {
    case Kind::kDuration:
      return "a duration such as 250us, 100ms, 5s or 2m";
    case Kind::kCount:
      return fmt::format("a whole number of {}{}", setting.values,
                         has_range(setting) ? ", " + range(setting) : "");
    case Kind::kSwitch:
      return "true, false";
    case Kind::kWord:
      break;
  }
  return setting.values.empty() ? "a comma-separated list" : std::string(setting.values);
}

const CoreSetting* find_setting(std::span<const CoreSetting> settings, std::string_view name) {
  const auto found = std::ranges::find(settings, name, &CoreSetting::name);
  return found == settings.end() ? nullptr : &*found;
}

Duration SettingReader::duration(std::string_view name) const {
  return *parse_node_duration(text(name));
}

std::uint64_t SettingReader::count(std::string_view name) const {
  const std::string_view given = text(name);
  return *parse_count_of(*find_setting(settings_, name), given);
}

bool SettingReader::on(std::string_view name) const {
  return *parse_switch(text(name));
}

std::string_view SettingReader::text(std::string_view name) const {
  const CoreSetting* setting = find_setting(settings_, name);
  ORDEAL_CHECK(setting != nullptr);
  const auto given = values_.find(std::string(name));
  return given == values_.end() ? setting->usual : std::string_view(given->second);
}

Result<Duration> parse_node_duration(std::string_view text) {
  constexpr Duration kLongestSetting = seconds(1'000'000'000);
  if (Result<Duration> length = parse_duration(text); length.ok() && *length <= kLongestSetting)
    return length;
  return invalid_argument(fmt::format("'{}' is not a duration. Write 250us, 100ms, 5s or 2m", text));
}

Result<std::uint64_t> parse_count(std::string_view text) {
  if (Result<std::uint64_t> count = parse_whole_number(text); count.ok()) return count;
  return invalid_argument(fmt::format("'{}' is not a whole number", text));
}

Result<bool> parse_switch(std::string_view text) {
  if (Result<bool> truth = parse_boolean(text); truth.ok()) return truth;
  return invalid_argument(fmt::format("'{}' is neither true nor false", text));
}

Result<std::vector<NodeId>> parse_members(std::string_view text, std::span<const NodeId> members) {
  Result<std::vector<NodeId>> nodes = parse_node_list(text);
  if (!nodes.ok())
    return invalid_argument(fmt::format("has '{}'. Write a list of nodes, such as n1,n3", text));
  for (const NodeId node : *nodes) {
    if (std::ranges::count(members, node) == 0)
      return invalid_argument(fmt::format("has {}, which is not a node of the cluster", node_name(node)));
    if (std::ranges::count(*nodes, node) > 1)
      return invalid_argument(fmt::format("has {} twice", node_name(node)));
  }
  return nodes;
}

}  // namespace ordeal
