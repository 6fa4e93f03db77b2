#pragma once
// EDN text (github.com/edn-format/edn) to Values. What a Value cannot say is kept in words: a keyword is the
// string ":word", a symbol its name, a character the string of it, a set {"#set": [...]}, a tagged literal
// {"#tag": value}, a ratio its text; metadata says nothing. decimal.h says which numbers are equal. The key
// of a map is the keyword's or string's text, or else its printed form.

#include "common/result.h"
#include "common/value.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

inline constexpr std::size_t kEdnDepthMax = 64;

/// A form at the outermost level.
struct EdnForm {
  Value value;
  std::size_t line = 0;  ///< where it begins, from 1
};

/// All forms of a text. The error names the line and what was expected.
[[nodiscard]] Result<std::vector<EdnForm>> parse_edn(std::string_view text);
/// The same for a text that may be one long vector or list: its items are given as the forms.
[[nodiscard]] Result<std::vector<EdnForm>> parse_edn_items(std::string_view text);
/// Gives `take` the forms of a text one after the other, or the items if it is one long vector or list. Ends
/// with its error if it has one.
[[nodiscard]] Status for_each_edn_item(std::string_view text, const std::function<Status(EdnForm)>& take);

/// Sees the text from the beginning of an item on. If it has dealt with the item, it returns its length, and
/// otherwise 0. It must not take an item that has a newline, or lines would be counted wrongly.
using EdnShortcut = std::function<std::size_t(std::string_view)>;
/// The same, but `take` gets only the items that the shortcut leaves.
[[nodiscard]] Status for_each_edn_item(std::string_view text, const std::function<Status(EdnForm)>& take,
                                       const EdnShortcut& shortcut);

/// The name under which a Value's map has a key. Strings that look like the printed form of another key, such
/// as "1", are in quotes there, so that both can be in one map.
[[nodiscard]] std::string edn_key_name(const Value& key);
/// The key that such a name stands for; nothing for the name of a keyword or of any other string.
[[nodiscard]] std::optional<Value> find_edn_key(std::string_view name);

}  // namespace ordeal
