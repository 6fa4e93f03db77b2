#pragma once
// Finds credentials that nobody has declared as secrets, by the words around them. It may miss some, and it
// may take a harmless value for one. Pure.

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

/// Whether a variable, a header or a member of this name usually holds a credential.
[[nodiscard]] bool names_credential(std::string_view name);

/// The value in `NAME=VALUE`, `NAME: VALUE`, `"NAME": "VALUE"` and `--NAME VALUE`.
struct NamedValue {
  std::string_view name;
  std::string_view value;
};
/// Also the password in a URL, and that of curl's --user. Views into `text`, in its order.
[[nodiscard]] std::vector<NamedValue> find_named_values(std::string_view text);

/// Replaces the values of such names with Secrets::kMask. A reference such as $TOKEN stays.
[[nodiscard]] std::string mask_credentials(std::string_view text);

}  // namespace ordeal::env
