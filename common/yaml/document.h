#pragma once
// The one YAML loader, for plans, systems, experiments, lessons, node configurations and kubeconfigs. It
// expands aliases and merge keys within fixed limits, so no text can exhaust memory or the stack
// (common/README.md).

#include "common/result.h"
#include "common/value.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// The name of a file, or of another source such as a flag. Copies share the text.
class YamlFile {
 public:
  YamlFile() = default;
  YamlFile(std::string_view name) : name_(std::make_shared<std::string>(name)) {}  // NOLINT: converts
  YamlFile(const char* name) : YamlFile(std::string_view(name)) {}                 // NOLINT: converts

  [[nodiscard]] std::string name() const { return name_ ? *name_ : ""; }

 private:
  std::shared_ptr<const std::string> name_;
};

struct YamlNode {
  enum class Kind : std::uint8_t { kNull, kScalar, kList, kMap };

  Kind kind = Kind::kNull;
  std::string key = {};              ///< in the map that holds it; empty in a list
  std::string text = {};             ///< of a scalar
  std::vector<YamlNode> items = {};  ///< of a list or a map, in the order of the file; keys are unique
  YamlFile file = {};                ///< stays with a node that is copied into another document
  int line = 1;                      ///< of its key, if it has one; 0: it is not from a file
  bool plain = false;  ///< a scalar without quotes or a tag, which may mean a number or a boolean

  [[nodiscard]] bool is_null() const { return kind == Kind::kNull; }
  [[nodiscard]] bool is_scalar() const { return kind == Kind::kScalar; }
  [[nodiscard]] bool is_list() const { return kind == Kind::kList; }
  [[nodiscard]] bool is_map() const { return kind == Kind::kMap; }
  /// Null when this is not a map, or has no such member.
  [[nodiscard]] const YamlNode* find(std::string_view name) const;
  /// As find, but an absent member is a null node that has no place.
  [[nodiscard]] const YamlNode& at(std::string_view name) const;
  /// "file:line".
  [[nodiscard]] std::string place() const;
};

/// Everything below a node. Single values are text, and an empty one is nil.
[[nodiscard]] Value yaml_value(const YamlNode& node);

struct YamlPlace {
  int line = 1;        ///< of the part, else of what it is in
  bool found = false;  ///< the part itself is there, and is not empty
};
/// `path` is such as "faults.events[1].when".
[[nodiscard]] YamlPlace find_in_yaml(const YamlNode& root, std::string_view path);

/// The number of values and the bytes of their text count what each alias stands for.
struct YamlLimits {
  std::size_t bytes = std::size_t{1} << 20;
  std::size_t expanded_bytes = std::size_t{16} << 20;
  std::size_t values = 200'000;
  std::size_t depth = 32;
  /// The text is for another program, so likely slips are not refused. Of two equal keys the later counts.
  bool is_foreign = false;
};

/// Loads the one document of a text in UTF-8, UTF-16 or UTF-32. Empty documents are ignored, and a text
/// without any other gives a null node. kInvalidArgument: "NAME:7: ...", where `name` is the file's name.
[[nodiscard]] Result<YamlNode> load_yaml(std::string_view text, std::string_view name,
                                         const YamlLimits& limits = {});
/// The same for a document that must be a map.
[[nodiscard]] Result<YamlNode> load_yaml_map(std::string_view text, std::string_view name);

}  // namespace ordeal
