#include "node/host/options.h"

#include "common/user_text.h"
#include "common/yaml/document.h"

#include <fmt/format.h>

namespace ordeal::host {
namespace {

std::string place_of(const std::string& file, const YamlNode& node) {
  return fmt::format("{}:{}", file, node.line);
}

Error wrong(const std::string& place, std::string_view what) {
  return {ErrorCode::kInvalidArgument, fmt::format("{}: {}", place, what)};
}

Result<ConfigEntry> parse_entry(const YamlNode& member, const std::string& file) {
  ConfigEntry entry{member.key, {}, place_of(file, member)};
  if (member.is_scalar()) {
    entry.values.push_back(member.text);
    return entry;
  }
  if (!member.is_list())
    return wrong(entry.place, fmt::format("'{}' must be a value or a list", terminal_text(entry.name)));
  for (const YamlNode& item : member.items) {
    if (!item.is_scalar())
      return wrong(place_of(file, item),
                   fmt::format("'{}' must contain only plain values", terminal_text(entry.name)));
    entry.values.push_back(item.text);
  }
  return entry;
}

}  // namespace

Result<std::vector<ConfigEntry>> parse_config(const std::string& yaml, const std::string& file) {
  const Result<YamlNode> root = load_yaml(yaml, file);
  if (!root.ok()) return root.error();
  if (!root->is_map() && !root->is_null())
    return wrong(place_of(file, *root), "the configuration must be a map of names to values");
  std::vector<ConfigEntry> entries;
  for (const YamlNode& member : root->items) {
    auto entry = parse_entry(member, file);
    if (!entry.ok()) return entry.error();
    entries.push_back(std::move(*entry));
  }
  return entries;
}

}  // namespace ordeal::host
