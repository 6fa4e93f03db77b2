#pragma once
// Finds credentials that nobody has declared as secrets, by the words around them and by their form. It may
// miss some, and it may take a harmless value for one. Pure.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

/// A shorter value would occur in any log by chance, and its masks would give it away.
inline constexpr std::size_t kSecretBytesMin = 4;
inline constexpr std::string_view kSecretMask = "***";
/// kSecretMask is not valid YAML.
inline constexpr std::string_view kSecretMaskInFiles = "REDACTED";

/// Whether a variable, a header or a member of this name may hold a credential.
[[nodiscard]] bool names_credential(std::string_view name);
/// Whether it is long, and mixes letters and digits or both cases, as the words of a language do not.
[[nodiscard]] bool looks_random(std::string_view word);
/// A stricter test, for a word that no name introduces.
[[nodiscard]] bool looks_generated(std::string_view word);

/// The value in `NAME=VALUE`, `NAME: VALUE`, `"NAME": "VALUE"`, `<NAME>VALUE<` and `--NAME VALUE`.
struct NamedValue {
  std::string_view name;
  std::string_view value;
};
/// Also the password in a URL, and that of curl's --user. Views into `text`, in its order.
[[nodiscard]] std::vector<NamedValue> find_named_values(std::string_view text);

enum class Syntax : std::uint8_t {
  kOutput,    ///< A log, a reply or a message. It has prose, and the identifiers of the load.
  kSettings,  ///< A configuration, a shell script or a command.
  kProgram,   ///< Source code, where a value outside quotes is an expression.
};

struct Credential {
  std::string_view value;
  bool may_be_prose = false;  ///< as in "invalid token: expected a number"
};
/// Views into `text`, which may overlap. A reference such as $TOKEN is not a credential.
[[nodiscard]] std::vector<Credential> find_credentials(std::string_view text, Syntax syntax);

/// For a real request or its reply, where more is at stake than in a log. It replaces the value of every name
/// that may hold a credential with kSecretMask.
[[nodiscard]] std::string mask_credentials(std::string_view text);

}  // namespace ordeal::env
