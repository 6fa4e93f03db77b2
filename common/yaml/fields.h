#pragma once
// The pieces from which the readers of plans, systems, lessons and experiments are built: one field for each
// kind of value. All of them throw FieldError, so call them only inside read_document, which catches it. A
// `path` is the name of a setting in messages: "faults.events[1].for".

#include "common/result.h"
#include "common/time.h"
#include "common/yaml/document.h"

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::yaml {

struct FieldError {
  std::string message;  ///< "FILE:7: ..."
};

[[noreturn]] void fail(const YamlNode& node, std::string_view message);
/// Fails at the line of the setting `path`, or of the section that lacks it.
[[noreturn]] void fail_at(const YamlNode& root, std::string_view path, std::string_view message);

/// What `read` makes of a loaded document. An error of the loader is passed on. A FieldError is
/// kInvalidArgument.
template <class Reader>
[[nodiscard]] auto read_document(const Result<YamlNode>& root, Reader read) -> Result<decltype(read(*root))> {
  if (!root.ok()) return root.error();
  try {
    return read(*root);
  } catch (const FieldError& error) {
    return invalid_argument(error.message);
  }
}

template <class T>
[[nodiscard]] T value_or_fail(Result<T> read, const YamlNode& node, const std::string& path) {
  if (!read.ok()) fail(node, path + ": " + read.error().message);
  return *std::move(read);
}

using Read = std::function<void(const YamlNode& node, const std::string& path)>;
using Field = std::pair<std::string_view, Read>;

/// Gives each member to its field, and refuses unknown members. An empty section counts as an empty map.
void read_map(const YamlNode& node, const std::string& path, const std::vector<Field>& fields);
/// The same in the order of the fields, not of the file, so that a field can rely on those before it.
void read_map_in_order(const YamlNode& node, const std::string& path, const std::vector<Field>& fields);
/// Refuses the member unless its key is one of `keys`, and gives its index. `where` is such as " in runs".
std::size_t check_key(const YamlNode& member, const std::vector<std::string_view>& keys,
                      std::string_view where = "");
/// Refuses a map that has other keys. `what` names the map, such as "a check".
void check_keys(const YamlNode& node, const std::string& what, const std::vector<std::string_view>& keys);
/// Refuses a map that lacks the key. `what` names the map.
const YamlNode& required_member(const YamlNode& node, std::string_view key, std::string_view what);
/// The members of a map whose keys are free. An empty section has none.
const std::vector<YamlNode>& members_of(const YamlNode& node, std::string_view path);
/// An empty section counts as an empty list.
[[nodiscard]] const std::vector<YamlNode>& items_of(const YamlNode& node, std::string_view path);

[[nodiscard]] const std::string& read_text(const YamlNode& node, std::string_view path);
/// Drops the blanks and line feeds at its end, which a YAML block has. It must not be empty.
[[nodiscard]] std::string read_trimmed(const YamlNode& node, std::string_view path);
/// `a,b` or `[a, b]`. It must not be empty.
[[nodiscard]] std::vector<std::string> read_comma_list(const YamlNode& node, const std::string& path);
[[nodiscard]] bool read_boolean(const YamlNode& node, const std::string& path);
/// A single value counts as a list of one.
[[nodiscard]] std::vector<std::string> read_texts(const YamlNode& node, const std::string& path);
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

/// The value is `read(node, path, more...)`.
template <class Into, class Reader, class... More>
[[nodiscard]] Field value_field(std::string_view name, Into& into, Reader read, More... more) {
  return {name,
          [=, &into](const YamlNode& node, const std::string& path) { into = read(node, path, more...); }};
}
/// The same for each item of a list.
template <class Item, class Reader, class... More>
[[nodiscard]] Field list_field(std::string_view name, std::vector<Item>& into, Reader read, More... more) {
  return {name, [=, &into](const YamlNode& node, const std::string& path) {
            into.clear();
            for (const YamlNode& item : items_of(node, path))
              into.push_back(read(item, path + "[" + std::to_string(into.size()) + "]", more...));
          }};
}
/// The same for each member of a map whose keys are free.
template <class Map, class Reader, class... More>
[[nodiscard]] Field map_field(std::string_view name, Map& into, Reader read, More... more) {
  return {name, [=, &into](const YamlNode& node, const std::string& path) {
            for (const YamlNode& member : members_of(node, path))
              into[member.key] = read(member, path + "." + member.key, more...);
          }};
}
/// As map_field, for a list that is sorted by the keys.
template <class Item, class Reader, class... More>
[[nodiscard]] Field sorted_field(std::string_view name, std::vector<Item>& into, Reader read, More... more) {
  return {name, [=, &into](const YamlNode& node, const std::string& path) {
            std::map<std::string, Item> sorted;
            map_field("", sorted, read, more...).second(node, path);
            for (auto& member : sorted) into.push_back(std::move(member.second));
          }};
}

[[nodiscard]] Field text_field(std::string_view name, std::string& into);
/// As read_texts, but a key without a value leaves `into` as it is.
[[nodiscard]] Field texts_field(std::string_view name, std::vector<std::string>& into);
[[nodiscard]] Field boolean_field(std::string_view name, bool& into);
/// True for the first of the two choices.
[[nodiscard]] Field choice_field(std::string_view name, bool& into, std::string_view yes,
                                 std::string_view no);
/// [low, high]
[[nodiscard]] Field range_field(std::string_view name, Duration& low, Duration& high);
[[nodiscard]] Field share_field(std::string_view name, std::uint32_t& into, std::uint32_t whole);

/// `into` is a Duration, or an optional one.
template <class Into>
[[nodiscard]] Field duration_field(std::string_view name, Into& into) {
  return value_field(name, into, read_duration);
}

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
template <class Enum, class Names>
[[nodiscard]] Field enum_field(std::string_view name, std::optional<Enum>& into, const Names& names) {
  return {name, [&into, &names](const YamlNode& node, const std::string& path) {
            enum_field("", into.emplace(), names).second(node, path);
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
