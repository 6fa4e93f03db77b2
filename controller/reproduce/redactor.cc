#include "controller/reproduce/redactor.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/systems/credentials.h"

#include <algorithm>
#include <cctype>

namespace ordeal::reproduce {
namespace {

/// Shorter values are mostly ports, switches and common words.
constexpr std::size_t kLongValueBytes = 8;

bool has_any(std::string_view text, int (*is_wanted)(int)) {
  return std::ranges::any_of(text, [&](char c) { return is_wanted(static_cast<unsigned char>(c)) != 0; });
}

}  // namespace

void Redactor::learn_value(std::string_view value) {
  const bool is_reference = value.starts_with('$') || value.find("{{") != std::string_view::npos;
  if (value.size() >= env::Secrets::kBytesMin && value.size() <= env::Secrets::kBytesMax && !is_reference &&
      public_.emplace(value).second)
    secrets_.add_variable("value", std::string(value));
}

void Redactor::learn_credentials(std::string_view text) {
  for (const auto& [name, value] : env::find_named_values(text)) {
    if (!env::names_credential(name) || value.starts_with('$')) continue;
    // A log may have the token without its scheme, or one cookie of several.
    for (const std::string_view part : split_at(value, ";")) {
      const std::string_view padded = part.substr(0, part.find_last_not_of('=') + 1);
      learn_value(part.substr(padded.find_last_of(" =") + 1));
    }
  }
}

void Redactor::learn_file(std::string_view text, bool is_env) {
  const std::string plain = to_utf8(text).value_or(std::string(text));
  learn_credentials(plain);
  for (const auto& [name, value] : env::find_named_values(plain)) {
    const bool is_variable = name == "value" || !has_any(name, std::islower);
    const bool looks_random = has_any(value, std::isdigit) && has_any(value, std::isalpha) && name != "image";
    if (value.size() >= kLongValueBytes && !value.starts_with('/') && (is_env || is_variable || looks_random))
      learn_value(value);
  }
  // A value may have blanks, and a file may be nothing but a password.
  for (const std::string_view line : is_env ? split_at(plain, "\r\n") : std::vector<std::string_view>()) {
    const std::string_view value = without_blanks(line.substr(line.find('=') + 1));
    if (value.size() >= kLongValueBytes && !line.starts_with('#') && !value.starts_with('/'))
      learn_value(value);
  }
}

std::string Redactor::clean(std::string_view text) const {
  std::string plain = replace_all(std::string(text), run_, kRunRoot);
  // The run may have been elsewhere when it wrote this.
  const std::string name = run_.substr(run_.rfind('/')) + "/";
  for (std::size_t at = 0; (at = plain.find(name, at)) != std::string::npos;) {
    const std::size_t begin = plain.find('/', plain.find_last_of(" \t\n\"'=:,([", at) + 1);
    plain.replace(begin, at + name.size() - 1 - begin, kRunRoot);
    at = begin + kRunRoot.size();
  }
  plain = replace_all(std::move(plain), std::string(kRunRoot) + "/.work/", std::string(kRunRoot) + "/");
  return env::mask_credentials(secrets_.mask(plain));
}

void Redactor::clean(Value& value) const {
  if (const std::string* text = value.as_string()) {
    value = clean(std::string_view(*text));
  } else if (Value::List* list = value.as_list()) {
    for (Value& item : *list) clean(item);
  } else if (Value::Map* map = value.as_map()) {
    for (auto& [name, member] : *map) clean(member);
  }
}

std::string Redactor::clean_file(const std::string& text) const {
  const std::string masked = secrets_.mask_whole(text);
  return masked == text ? text : replace_all(masked, env::Secrets::kMask, kRedacted);
}

}  // namespace ordeal::reproduce
