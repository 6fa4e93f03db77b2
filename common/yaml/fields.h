#pragma once
// The pieces from which plan_yaml.cc builds its reader: one field for each kind of value. All of them throw
// FieldError, which parse_plan catches. A `path` is the name of a setting in messages:
// "faults.events[1].for".

#include "common/time.h"
#include "common/yaml/document.h"

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::yaml {

struct FieldError {
  int line;
  std::string message;
};

[[noreturn]] void fail(const YamlNode& node, std::string message);

using Read = std::function<void(const YamlNode& node, const std::string& path)>;
using Field = std::pair<std::string_view, Read>;

/// Gives each member to its field, and refuses unknown members. An empty section counts as an empty map.
void read_map(const YamlNode& node, const std::string& path, const std::vector<Field>& fields);
/// The members of a map whose keys are free. An empty section has none.
[[nodiscard]] const std::vector<YamlNode>& members_of(const YamlNode& node, const std::string& path);
/// An empty section counts as an empty list.
void read_list(const YamlNode& node, const std::string& path, const Read& read);

[[nodiscard]] const std::string& read_text(const YamlNode& node, std::string_view path);
[[nodiscard]] std::uint64_t read_integer(const YamlNode& node, const std::string& path, std::uint64_t high);
[[nodiscard]] Duration read_duration(const YamlNode& node, const std::string& path);
/// In bytes.
[[nodiscard]] std::uint64_t read_size(const YamlNode& node, const std::string& path);
/// In parts of `whole`, as parse_share reads them.
[[nodiscard]] std::uint32_t read_share(const YamlNode& node, const std::string& path, std::uint32_t whole);
/// The index of the text among the choices. Letter case does not matter.
[[nodiscard]] std::size_t read_choice(const YamlNode& node, const std::string& path,
                                      const std::vector<std::string_view>& choices);
/// Nodes in any spelling, a YAML list too, become "n1,n2". Any other word, such as "leader", stays as it is.
[[nodiscard]] std::string read_target(const YamlNode& node, const std::string& path);

// Each field keeps a reference to `into`.

[[nodiscard]] Field text_field(std::string_view name, std::string& into);
[[nodiscard]] Field texts_field(std::string_view name, std::vector<std::string>& into);
[[nodiscard]] Field target_field(std::string_view name, std::string& into);
[[nodiscard]] Field boolean_field(std::string_view name, bool& into);
/// True for the first of the two choices.
[[nodiscard]] Field choice_field(std::string_view name, bool& into, std::string_view yes,
                                 std::string_view no);
[[nodiscard]] Field duration_field(std::string_view name, Duration& into);
[[nodiscard]] Field duration_field(std::string_view name, std::optional<Duration>& into);
/// [low, high]
[[nodiscard]] Field range_field(std::string_view name, Duration& low, Duration& high);
[[nodiscard]] Field size_field(std::string_view name, std::uint64_t& into);
[[nodiscard]] Field share_field(std::string_view name, std::uint32_t& into, std::uint32_t whole);

template <class Integer>
[[nodiscard]] Field integer_field(std::string_view name, Integer& into) {
  return {name, [&into](const YamlNode& node, const std::string& path) {
            into = static_cast<Integer>(read_integer(node, path, std::numeric_limits<Integer>::max()));
          }};
}
template <class Integer>
[[nodiscard]] Field integer_field(std::string_view name, std::optional<Integer>& into) {
  return {name, [&into](const YamlNode& node, const std::string& path) {
            into = static_cast<Integer>(read_integer(node, path, std::numeric_limits<Integer>::max()));
          }};
}

/// `names` has the enumerators' names in their order.
template <class Enum, class Names>
[[nodiscard]] Field enum_field(std::string_view name, Enum& into, const Names& names) {
  return {name, [&into, &names](const YamlNode& node, const std::string& path) {
            into = static_cast<Enum>(read_choice(node, path, {names.begin(), names.end()}));
          }};
}

/// A section that a function of its own reads.
template <class Part>
[[nodiscard]] Field part_field(std::string_view name, Part& into,
                               void (*read)(const YamlNode&, const std::string&, Part&)) {
  return {name, [&into, read](const YamlNode& node, const std::string& path) { read(node, path, into); }};
}
template <class Part>
[[nodiscard]] Field part_field(std::string_view name, std::optional<Part>& into,
                               void (*read)(const YamlNode&, const std::string&, Part&)) {
  return {name,
          [&into, read](const YamlNode& node, const std::string& path) { read(node, path, into.emplace()); }};
}

}  // namespace ordeal::yaml
