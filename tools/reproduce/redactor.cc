#include "tools/reproduce/redactor.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/systems/credentials.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <regex>

namespace ordeal::reproduce {
namespace {

/// Shorter values are mostly ports, switches and common words.
constexpr std::size_t kLongValueBytes = 8;

bool has_any(std::string_view text, int (*is_wanted)(int)) {
  return std::ranges::any_of(text, [&](char c) { return is_wanted(static_cast<unsigned char>(c)) != 0; });
}

bool looks_random(std::string_view value) {
  return has_any(value, std::isdigit) && has_any(value, std::isalpha);
}

/// Unlike `password_encryption` or `token_file`.
bool ends_as_credential(std::string_view name) {
  static constexpr std::array kEndings = {"pass",  "password", "passwd", "passphrase",    "pwd",   "secret",
                                          "token", "key",      "bearer", "authorization", "cookie"};
  const std::string lower = ascii_lower(name);
  return lower != "key" &&
         std::ranges::any_of(kEndings, [&](const char* end) { return lower.ends_with(end); });
}

/// The keys of AWS, Google, GitHub, GitLab, npm, OpenAI, Stripe and Slack need no name to be recognised.
bool has_issuer_prefix(std::string_view word) {
  constexpr std::size_t kIssuedBytesMin = 20;
  static constexpr std::array kPrefixes = {"AKIA",     "AIza",   "ghp_",  "ghs_",     "github_pat_",
                                           "glpat-",   "npm_",   "sk-",   "rk_live_", "sk_live_",
                                           "sk_test_", "whsec_", "xoxb-", "xoxp-"};
  return word.size() >= kIssuedBytesMin &&
         std::ranges::any_of(kPrefixes, [&](const char* prefix) { return word.starts_with(prefix); });
}

/// The words that closely follow a credential's name in any syntax, and the long ones of a URL.
std::vector<std::string_view> tokens_in(std::string_view line, bool is_program) {
  constexpr std::size_t kUrlTokenBytes = 16;
  std::vector<std::string_view> tokens;
  int expected = 0;
  std::size_t url_end = 0;
  for (const std::string_view word : split_at(line, " \t\"'\\=:,;()[]{}<>/?&@")) {
    if (word.empty()) continue;
    const auto at = static_cast<std::size_t>(word.data() - line.data());
    const char before = at == 0 ? ' ' : line[at - 1];
    const bool is_literal = !is_program || before == '"' || before == '\'';
    if (at >= url_end && line.substr(0, at).ends_with("://")) url_end = line.find_first_of(" \"'", at);
    const bool is_in_url = word.size() >= kUrlTokenBytes && at < url_end;
    // Not a file, a host, a variable, or a method such as scram-sha-256.
    const bool is_name = word.find_first_of(".$") != std::string_view::npos || word.starts_with("scram-") ||
                         ends_as_credential(word);
    if (((expected-- > 0 && is_literal && before != '/') || is_in_url || has_issuer_prefix(word)) && !is_name)
      tokens.push_back(word);
    if (ends_as_credential(word) || (word == "key" && (before == '?' || before == '&'))) expected = 1;
    // A user's name may come first.
    if (ascii_lower(word).ends_with("auth") || word.ends_with("login")) expected = 2;
  }
  return tokens;
}

/// Where the name of a run's folder ends, such as /20270101T183113Z-002. npos: there is none.
std::size_t end_of_run_name(const std::string& text) {
  static const std::regex name(R"(/\d{8}T\d{6}Z(-\d{3})?(?=/))");
  std::smatch found;
  if (text.find('/') == std::string::npos || !std::regex_search(text, found, name)) return std::string::npos;
  return static_cast<std::size_t>(found.position() + found.length());
}

}  // namespace

void Redactor::learn_value(std::string_view value, bool is_certain) {
  const bool is_reference = value.starts_with('$') || value.find("{{") != std::string_view::npos;
  if (value.size() < env::Secrets::kBytesMin || value.size() > env::Secrets::kBytesMax || is_reference ||
      public_.contains(std::string(value)))
    return;
  secrets_.add_variable("value", std::string(value));
  if (is_certain || looks_random(value)) certain_.add_variable("value", std::string(value));
}

void Redactor::learn_credentials(std::string_view text) {
  for (const auto& [name, value] : env::find_named_values(text)) {
    // As in TOKEN_TTL=1000.
    const bool is_amount = value.size() < kLongValueBytes && !has_any(value, std::isalpha);
    if (!env::names_credential(name) || value.starts_with('$') || is_amount) continue;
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
    if (value.size() >= kLongValueBytes && !value.starts_with('/') &&
        (is_env || is_variable || (looks_random(value) && name != "image")))
      learn_value(value, false);
  }
  // A value may have blanks, and a file may be nothing but a password.
  for (const std::string_view line : is_env ? split_at(plain, "\r\n") : std::vector<std::string_view>()) {
    const std::string_view value = without_blanks(line.substr(line.find('=') + 1));
    if (value.size() >= kLongValueBytes && !line.starts_with('#') && !value.starts_with('/'))
      learn_value(value, line.find('=') == std::string_view::npos);
  }
}

void Redactor::learn_token(std::string_view word) {
  if (word.size() >= kLongValueBytes && looks_random(word)) learn_value(word);
}

void Redactor::learn_literals(std::string_view text, bool is_program) {
  for (const std::string_view line : split_at(text, "\r\n")) {
    for (const std::string_view token : tokens_in(line, is_program)) learn_token(token);
  }
  for (const auto& [name, value] : env::find_named_values(text)) {
    if (value.size() < kLongValueBytes || !ends_as_credential(name)) continue;
    const std::string_view word = value.substr(value.rfind(' ') + 1);
    if (word.find_first_of("()[]{}") != std::string_view::npos || word.find_first_of("/.-") == 0) continue;
    if (word.ends_with(".key") || word.ends_with(".pem")) continue;
    const bool is_quoted =
        text.substr(static_cast<std::size_t>(value.data() - text.data()) - 1).find_first_of("\"'") == 0;
    // These may be a variable of the program, or the name of one in the environment.
    const bool is_name = (is_program && !is_quoted) || !has_any(word, std::islower) || word != value;
    if (is_name || !env::names_credential(name)) {
      learn_token(word);
    } else {
      learn_value(word);
    }
  }
}

bool Redactor::has_credential(const std::string& text) {
  const std::string rest = replace_all(text, kRedacted, "$X");
  return env::mask_credentials(rest) != rest;
}

std::string Redactor::clean(std::string_view text) const {
  std::string plain = replace_all(std::string(text), run_, kRunRoot);
  // The run may have been elsewhere when it wrote this.
  for (std::size_t end = 0; (end = end_of_run_name(plain)) != std::string::npos;) {
    const std::size_t begin = plain.find('/', plain.find_last_of(" \t\n\"'=:,([", end - 1) + 1);
    plain.replace(begin, end - begin, kRunRoot);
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
  const std::string masked = certain_.mask_whole(text);
  return masked == text ? text : replace_all(masked, env::Secrets::kMask, kRedacted);
}

}  // namespace ordeal::reproduce
