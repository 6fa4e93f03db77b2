#include "controller/systems/credentials.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/systems/secrets.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace ordeal::env {
namespace {

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.';
}

std::string_view after_any(std::string_view text, std::string_view skipped) {
  return text.substr(std::min(text.find_first_not_of(skipped), text.size()));
}

/// `rest` follows the name. Empty: it is not given a value.
std::string_view value_after(std::string_view name, std::string_view rest) {
  const std::string lower = ascii_lower(name);
  // A flag, or SQL's PASSWORD 'text'.
  const bool needs_sign = !name.starts_with('-') && !(lower == "password" && rest.starts_with(" '")) &&
                          lower != "bearer" && name != "AUTH" && lower != "requirepass";
  const std::string_view sign = after_any(after_any(rest, "\\\"']"), " \t");
  const bool has_sign = sign.find_first_of(":=") == 0;
  if (!has_sign && (needs_sign || !rest.starts_with(' '))) return {};
  rest = after_any(has_sign ? sign.substr(1) : rest, " \t\\");
  if (rest.find_first_of("\"'") == 0) {
    const std::string_view quoted =
        rest.substr(1, rest.find_first_of(std::string{rest.front(), '\n'}, 1) - 1);
    return quoted.substr(0, quoted.find_last_not_of('\\') + 1);
  }
  // A list or a map, as in `secrets: [password]`.
  if (rest.find_first_of("[{") == 0) return {};
  // The value of these headers has several words.
  const bool is_header = lower.ends_with("authorization") || lower.ends_with("cookie");
  return rest.substr(0, rest.find_first_of(is_header ? "\"'\\\r\n" : " \t\"'\\\r\n,;&}]"));
}

}  // namespace

bool names_credential(std::string_view name) {
  static constexpr auto kParts = std::to_array<std::string_view>(
      {"passw", "passphrase", "secret", "token", "credential", "authorization", "bearer", "cookie", "session",
       "signature", "apikey", "accesskey", "privatekey", "requirepass", "jwt"});
  static constexpr auto kEndings =
      std::to_array<std::string_view>({"_key", "_pass", "_pwd", "_auth", "_salt", "_sig"});
  const std::string lower = replace_all(ascii_lower(name), "-", "_");
  return std::ranges::any_of(kParts,
                             [&](std::string_view part) { return lower.find(part) != std::string::npos; }) ||
         std::ranges::any_of(
             kEndings, [&](std::string_view end) { return ("_" + lower).ends_with(end) && lower != "key"; });
}

std::vector<NamedValue> find_named_values(std::string_view text) {
  std::vector<NamedValue> found;
  std::string_view program;  // The flags for a password differ.
  while (!text.empty()) {
    const std::string_view name(text.begin(), std::ranges::find_if_not(text, is_name_character));
    text.remove_prefix(std::max<std::size_t>(name.size(), 1));
    if (name.empty()) continue;
    if (name.ends_with("-cli") || name.starts_with("mysql") || name.starts_with("mariadb")) program = name;
    if (program.starts_with('m') && name.starts_with("-p")) found.push_back({"password", name.substr(2)});
    if (program.ends_with("-cli") && name == "-a") found.push_back({"password", value_after(name, text)});
    const bool is_url = text.starts_with("://");
    const std::string_view value =
        is_url ? text.substr(3, text.find_first_of("/ \t\n\"'", 3) - 3) : value_after(name, text);
    const std::string_view login = is_url ? value.substr(0, value.rfind('@') + 1) : value;
    const bool is_user_flag = name == "--user" || (name.rfind('-') == 0 && name.ends_with('u'));
    if (is_url && name.starts_with("http") && !login.empty() && login.find(':') == std::string_view::npos) {
      found.push_back({"token", login.substr(0, login.size() - 1)});
    } else if (is_url || is_user_flag) {
      if (const std::size_t colon = login.find(':'); colon != std::string_view::npos)
        found.push_back({"password", login.substr(colon + 1, login.size() - colon - (is_url ? 2 : 1))});
    } else if (!value.empty()) {
      // Without a sign, the value of curl's -b is a file.
      found.push_back({name == "-b" && value.find('=') != std::string_view::npos ? "cookie" : name, value});
    }
  }
  return found;
}

std::string mask_credentials(std::string_view text) {
  std::string masked;
  std::size_t done = 0;
  for (const auto& [name, value] : find_named_values(text)) {
    if (value.size() < Secrets::kBytesMin) continue;
    const auto begin = static_cast<std::size_t>(value.data() - text.data());
    const std::string_view last_word = value.substr(value.find_last_of(" =") + 1);
    const bool is_reference =
        value.starts_with('$') || last_word.starts_with('$') || last_word.starts_with("{{");
    if (begin < done || !names_credential(name) || is_reference) continue;
    masked.append(text.substr(done, begin - done)).append(Secrets::kMask);
    done = begin + value.size();
  }
  return masked.append(text.substr(done));
}

}  // namespace ordeal::env
