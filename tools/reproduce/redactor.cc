#include "tools/reproduce/redactor.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/credentials.h"

#include <algorithm>
#include <regex>

namespace ordeal::reproduce {
namespace {

/// Shorter values are mostly ports, switches and common words.
constexpr std::size_t kLongValueBytes = 8;

/// Where the name of a run's folder ends, such as /20270101T183113Z-002. npos: there is none.
std::size_t end_of_run_name(const std::string& text) {
  static const std::regex name(R"(/\d{8}T\d{6}Z(-\d{3})?(?=/))");
  std::smatch found;
  if (text.find('/') == std::string::npos || !std::regex_search(text, found, name)) return std::string::npos;
  return static_cast<std::size_t>(found.position() + found.length());
}

}  // namespace

void Redactor::learn_token(std::string_view word) {
  if (env::looks_random(word)) secrets_.learn(word);
}

void Redactor::learn_private(std::string_view value) {
  if (value.size() < kLongValueBytes || value.find_first_of("/$") == 0 ||
      value.find("{{") != std::string_view::npos || secrets_.is_public(value))
    return;
  private_.learn(value);
  learn_token(value);
}

void Redactor::learn_file(std::string_view text, bool is_env) {
  const std::string plain = to_utf8(text).value_or(std::string(text));
  secrets_.learn_from(plain, env::Syntax::kSettings);
  for (const auto& [name, value] : env::find_named_values(plain)) {
    const bool is_variable =
        name == "value" || std::ranges::none_of(name, [](char c) { return c >= 'a' && c <= 'z'; });
    if (is_env || env::names_credential(name) || is_variable || (env::looks_random(value) && name != "image"))
      learn_private(value);
  }
  // A value may have blanks.
  for (const std::string_view line : is_env ? split_at(plain, "\r\n") : std::vector<std::string_view>()) {
    if (!line.starts_with('#')) learn_private(without_blanks(line.substr(line.find('=') + 1)));
  }
}

std::string Redactor::clean(std::string_view text) const {
  std::string plain = replace_all(std::string(text), run_, kRunRoot);
  // The run may have been elsewhere when it wrote this.
  for (std::size_t end = 0; (end = end_of_run_name(plain)) != std::string::npos;) {
    const std::size_t begin = plain.find('/', plain.find_last_of(" \t\n\"'=:,([", end - 1) + 1);
    plain.replace(begin, end - begin, kRunRoot);
  }
  plain = replace_all(std::move(plain), std::string(kRunRoot) + "/.work/", std::string(kRunRoot) + "/");
  return env::mask_credentials(private_.mask(secrets_.mask(plain)));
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

std::string Redactor::clean_file(const std::string& text, std::optional<env::Syntax> syntax) const {
  std::string masked = secrets_.mask_file(text, syntax);
  // The stored copy has the other mask in place of a declared secret.
  return masked == text ? text : replace_all(masked, env::Secrets::kMask, kRedacted);
}

}  // namespace ordeal::reproduce
