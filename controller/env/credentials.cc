#include "controller/env/credentials.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <utility>

namespace ordeal::env {
namespace {

/// Shorter values are mostly ports, switches and common words.
constexpr std::size_t kRandomBytesMin = 8;
constexpr std::size_t kUrlTokenBytes = 16;
constexpr std::size_t kProseWordBytesMax = 15;
// These two keep the time linear for a text without line ends.
constexpr std::size_t kValueBytesMax = 8192;
constexpr std::size_t kLineBytesMax = 400;

// A name may hold a credential if it has one of these parts, or one of these last words.
constexpr auto kCredentialParts = std::to_array<std::string_view>(
    {"passw", "passphrase", "secret", "token", "credential", "authorization", "bearer", "cookie", "session",
     "signature", "apikey", "accesskey", "privatekey", "requirepass", "jwt"});
constexpr auto kCredentialEndings =
    std::to_array<std::string_view>({"_key", "_pass", "_pwd", "_pw", "_auth", "_salt", "_sig"});
/// Of the keys of AWS, Google, GitHub, GitLab, npm, OpenAI, Stripe, Slack and Vault, and of JSON Web Tokens.
constexpr std::array kIssuerPrefixes = {"AKIA",  "AIza",  "ghp_",     "ghs_",     "github_pat_", "glpat-",
                                        "npm_",  "sk-",   "rk_live_", "sk_live_", "sk_test_",    "whsec_",
                                        "xoxb-", "xoxp-", "hvs.",     "eyJ"};

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.';
}

std::string_view after_any(std::string_view text, std::string_view skipped) {
  return text.substr(std::min(text.find_first_not_of(skipped), text.size()));
}

constexpr std::string_view kAlphanumerics = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

bool has_any(std::string_view text, int (*is_wanted)(int)) {
  return std::ranges::any_of(text, [&](char c) { return is_wanted(static_cast<unsigned char>(c)) != 0; });
}

bool ends_with_any(std::string_view text, std::initializer_list<std::string_view> endings) {
  return std::ranges::any_of(endings, [&](std::string_view ending) { return text.ends_with(ending); });
}

std::size_t offset_in(std::string_view text, std::string_view part) {
  return static_cast<std::size_t>(part.data() - text.data());
}

/// `rest` begins with the quote. `is_escaped`: so is that quote, as within a text of JSON.
std::string_view quoted_value(std::string_view rest, bool is_escaped) {
  std::size_t end = 1;
  while (end < rest.size() && rest[end] != rest.front() && rest[end] != '\n')
    end += rest[end] == '\\' && !is_escaped && rest.front() == '"' ? 2 : 1;
  const std::string_view quoted = rest.substr(1, end - 1);
  return quoted.substr(0, quoted.find_last_not_of("\\\r") + 1);
}

/// Skips what separates a flag from its value in a list, such as `", ` or a new line with a dash.
std::string_view next_item(std::string_view rest) {
  rest = after_any(rest, "\\\"'");
  if (rest.starts_with(',')) return rest.substr(1);
  const std::string_view line = after_any(rest, " \r\n");
  return rest.find_first_of("\r\n") == 0 && line.starts_with("- ") ? line.substr(1) : std::string_view();
}

/// A flag, SQL's PASSWORD 'text' and BY 'text', and the words of HTTP and Redis need none before their value.
bool needs_sign(std::string_view name, std::string_view rest) {
  const std::string lower = ascii_lower(name);
  return !name.starts_with('-') && !((lower == "password" || lower == "by") && rest.starts_with(" '")) &&
         name != "AUTH" && lower != "bearer" && lower != "requirepass" && lower != "masterauth";
}

/// `rest` follows the name. Empty: it is not given a value.
std::string_view value_after(std::string_view name, std::string_view rest) {
  // Only a line without blanks can have so many signs that the search for each end would take long.
  const bool is_crowded = rest.substr(0, kLineBytesMax).find_first_of(" \n") == std::string_view::npos;
  rest = rest.substr(0, is_crowded && !names_credential(name) ? kLineBytesMax : kValueBytesMax);
  const std::string_view sign = after_any(after_any(rest, "\\\"']"), " \t");
  const std::string_view item = name.starts_with('-') ? next_item(rest) : std::string_view();
  if (rest.starts_with('>')) {
    const std::size_t end = rest.find_first_of("<\n");
    return end != std::string_view::npos && rest.substr(end).starts_with("</") ? rest.substr(1, end - 1) : "";
  }
  if (sign.starts_with("==") || sign.starts_with("::") || sign.starts_with(":?")) return {};
  if (sign.starts_with(":=") || sign.starts_with("=>") || sign.starts_with(":-")) {
    rest = sign.substr(2);
  } else if (sign.starts_with(':') || sign.starts_with('=')) {
    rest = sign.substr(1);
  } else if (!item.empty()) {
    rest = item;
  } else if (!rest.starts_with(' ') || needs_sign(name, rest)) {
    return {};
  }
  const bool is_escaped = after_any(rest, " \t").starts_with('\\');
  rest = after_any(rest, " \t\\");
  if (rest.starts_with('"') || rest.starts_with('\'')) return quoted_value(rest, is_escaped);
  // A list or a map, as in `secrets: [password]`.
  if (rest.starts_with('[') || rest.starts_with('{')) return {};
  // The value of these headers has several words.
  const bool is_header = ends_with_any(ascii_lower(name), {"authorization", "cookie"});
  return rest.substr(0, rest.find_first_of(is_header ? "\"'\\\r\n" : " \t\"'\\\r\n,;&}]"));
}

/// In lower case, with an underscore before each of its words.
std::string words_of_name(std::string_view name) {
  std::string words = "_";
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (i > 0 && has_any(name.substr(i, 1), std::isupper) && has_any(name.substr(i - 1, 1), std::islower))
      words += '_';
    words += name[i] == '-' || name[i] == '.' ? '_' : name[i];
  }
  words.erase(words.find_last_not_of("_0123456789") + 1);
  return ascii_lower(words);
}

bool names_password(const std::string& words) {
  return ends_with_any(words, {"password", "passwd", "passphrase", "_pass", "_pwd", "_pw", "_pgpass",
                               "requirepass", "masterauth"});
}

/// Whether any value of this name is a credential, unlike those of `token_ttl` and `routing_key`.
bool is_credential_name(const std::string& words) {
  return names_password(words) ||
         ends_with_any(replace_all(words, "_", ""),
                       {"secret", "token", "authorization", "bearer", "cookie", "credential", "credentials",
                        "apikey", "appkey", "authkey", "accesskey", "secretkey", "secretkeybase",
                        "privatekey", "masterkey", "signingkey", "encryptionkey", "licensekey"});
}

/// Unlike `scram-sha-256`, or the title of a page in its URL.
bool has_random_part(std::string_view value) {
  return std::ranges::any_of(split_at(value, "-_./: "), looks_random);
}

/// Unlike a password, the name of a variable rarely has digits and both cases.
bool is_identifier(std::string_view word) {
  return std::ranges::all_of(word, is_name_character) &&
         !(has_any(word, std::isdigit) && has_any(word, std::isupper) && has_any(word, std::islower));
}

/// Whether it is the name of a credential. A password may contain such a word too, but then has digits.
bool is_credential_word(std::string_view word) {
  return std::ranges::all_of(word, is_name_character) && !has_any(word, std::isdigit) &&
         !looks_generated(word) && names_credential(word);
}

/// Whether it stands for a value that is elsewhere, or for none.
bool is_placeholder(std::string_view value) {
  static const std::set<std::string> switches = {"true",  "false",    "yes",      "no",       "on",
                                                 "off",   "none",     "null",     "nil",      "bearer",
                                                 "basic", "optional", "required", "undefined"};
  const bool is_variable =
      value.starts_with('$') && (value.find_first_of("{(") == 1 || is_identifier(value.substr(1)));
  const bool is_path = (value.find_first_of("/~") == 0 || value.starts_with("./") ||
                        value.starts_with("../") || ends_with_any(value, {".key", ".pem", ".json"})) &&
                       !looks_generated(value);
  const bool is_in_brackets =
      value.find_first_of("{<(%") == 0 && ends_with_any(value, {"}", ">", ")", "%s", ")s"});
  const bool is_name = !has_any(value, std::islower) && is_credential_word(value);
  return !has_any(value, std::isalnum) || switches.contains(ascii_lower(value)) || is_variable || is_path ||
         is_in_brackets || is_name || value.starts_with("--") || value.starts_with(' ') ||
         value.ends_with(' ') || value.find("://") != std::string_view::npos ||
         value.find("{{") != std::string_view::npos || value.starts_with(kSecretMask) ||
         value == kSecretMaskInFiles;
}

/// The quote of the text that is open at the end of `line`. 0: there is none.
char open_quote(std::string_view line) {
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); i += line[i] == '\\' ? 2 : 1) {
    if (line[i] == quote) {
      quote = 0;
    } else if (quote == 0 && (line[i] == '"' || line[i] == '\'' || line[i] == '`')) {
      quote = line[i];
    }
  }
  return quote;
}

bool has_issuer_prefix(std::string_view word) {
  constexpr std::size_t kIssuedBytesMin = 20;
  return word.size() >= kIssuedBytesMin &&
         std::ranges::any_of(kIssuerPrefixes, [&](const char* prefix) { return word.starts_with(prefix); });
}

/// Spares most lines of a large log the search, which is twenty times slower.
bool may_have_credential(std::string_view line) {
  const std::string lower = ascii_lower(line);
  const auto has = [&](std::string_view part) { return lower.find(part) != std::string::npos; };
  return has("@") || has(" -") || has("\"-") || std::ranges::any_of(kCredentialParts, has) ||
         std::ranges::any_of(kCredentialEndings, [&](std::string_view end) { return has(end.substr(1)); }) ||
         std::ranges::any_of(kIssuerPrefixes,
                             [&](const char* prefix) { return line.find(prefix) != std::string_view::npos; });
}

class CredentialFinder {
 public:
  CredentialFinder(std::string_view text, Syntax syntax) : text_(text), syntax_(syntax) {}

  std::vector<Credential> find() && {
    if (syntax_ != Syntax::kOutput) take_named_values(text_);
    if (syntax_ == Syntax::kSettings) take_blocks();
    for (const std::string_view line : split_at(text_, "\r\n")) {
      if (syntax_ == Syntax::kOutput && !may_have_credential(line)) continue;
      if (syntax_ == Syntax::kOutput) take_named_values(line);
      if (syntax_ == Syntax::kOutput) take_announced_password(line);
      take_tokens(line);
    }
    take_private_keys();
    return std::move(found_);
  }

 private:
  void take_named_values(std::string_view part) {
    std::string_view variable;
    for (const auto& [name, value] : find_named_values(part)) {
      // Kubernetes lists a variable as `name: NAME`, and then `value: VALUE`.
      take_named(name == "value" && !variable.empty() ? variable : name, value);
      variable = name == "name" ? value : "";
    }
  }

  /// In YAML, a value may be a list, or stand on the lines below its name.
  void take_blocks() {
    std::string_view name;
    std::size_t depth = 0;
    for (const std::string_view line : split_at(text_, "\r\n")) {
      const std::size_t indent = line.find_first_not_of(" \t-");
      const std::string_view content = without_blanks(after_any(line, " \t-"));
      const std::size_t sign = content.ends_with(':') ? content.size() - 1 : content.find(": ");
      if (sign == std::string_view::npos) {
        if (indent > depth) take_items(name, content);
        continue;
      }
      name = content.substr(0, sign);
      depth = indent;
      const std::string_view rest = without_blanks(content.substr(sign + 1));
      if (rest.starts_with('[')) take_items(name, rest);
      if (!rest.empty() && rest.find_first_of(">|[") != 0) name = {};
    }
  }

  void take_items(std::string_view name, std::string_view items) {
    const bool is_list = name.ends_with('s');
    if (name.empty() || items.starts_with('#') ||
        !names_credential(name.substr(0, name.size() - (is_list ? 1 : 0))))
      return;
    // A list of secrets may also have only their names.
    for (const std::string_view item : split_at(items, " \t,[]\"'")) {
      if (has_random_part(item) || (!is_list && item == items && is_credential_name(words_of_name(name))))
        add(item);
    }
  }

  /// A server that makes up its first password tells it in a sentence, after a colon.
  void take_announced_password(std::string_view line) {
    const std::size_t sign = line.rfind(": ");
    if (sign == std::string_view::npos ||
        ascii_lower(line.substr(0, sign)).find("password") == std::string::npos)
      return;
    const std::string_view last = without_blanks(line.substr(sign + 2));
    if (last.find_first_of(" \"") == std::string_view::npos && looks_random(last) &&
        has_any(last, std::isupper) && has_any(last, std::islower))
      add(last);
  }

  /// What precedes a part of the text on its line. A very long line is cut.
  [[nodiscard]] std::string_view line_before(std::string_view part) const {
    const std::size_t at = offset_in(text_, part);
    const std::string_view before =
        text_.substr(at - std::min(at, kLineBytesMax), std::min(at, kLineBytesMax));
    return before.substr(before.rfind('\n') + 1);
  }

  void add(std::string_view value, bool may_be_prose = false) {
    if (!is_placeholder(value)) found_.push_back({value, may_be_prose});
  }

  void take_named(std::string_view name, std::string_view value) {
    if (value.empty()) return;
    const std::string words = words_of_name(name);
    if (words.ends_with("cookie") && value.find('=') < value.find_last_not_of('=')) {
      for (const std::string_view cookie : split_at(value, "; ")) {
        const std::string_view own = cookie.substr(cookie.find('=') + 1);
        if (looks_random(own) && own.find('.') == std::string_view::npos)
          add(own);
        else
          take_unnamed(own);
      }
    } else if (is_credential_name(words)) {
      take_credential(words, value);
    } else if (names_credential(name)) {
      if (is_literal(value) && has_random_part(value)) add(value);
    } else if (syntax_ != Syntax::kOutput &&
               !ends_with_any(words, {"id", "sum", "hash", "integrity", "image", "_h"}) &&
               is_literal(value)) {
      take_unnamed(value);
    }
  }

  /// Hashes and most identifiers have only one case.
  void take_unnamed(std::string_view value) {
    if (has_any(value, std::isupper) && has_any(value, std::islower) && looks_generated(value)) add(value);
  }

  [[nodiscard]] bool is_literal(std::string_view value) const {
    return syntax_ != Syntax::kProgram || open_quote(line_before(value)) != 0;
  }

  void take_credential(const std::string& words, std::string_view value) {
    if (!is_literal(value)) return;
    // The scheme of a header comes before its token.
    if (const std::vector<std::string_view> parts = split_at(value, " ");
        parts.size() > 1 && (words.ends_with("authorization") || ascii_lower(parts[0]) == "bearer"))
      value = parts[1];
    // A fencing token is a number.
    const bool is_number = value.find_first_not_of("-.0123456789") == std::string_view::npos;
    if (is_number && (value.size() < kRandomBytesMin || syntax_ == Syntax::kOutput) && !names_password(words))
      return;
    const std::string_view before = line_before(value);
    const bool is_bare = before.ends_with(' ') || words == "_pass";
    add(value, is_bare && (is_number || !has_any(value, std::isdigit)) && !looks_random(value) &&
                   value.size() <= kProseWordBytesMax);
    if (syntax_ == Syntax::kSettings && open_quote(before) == 0 && !is_placeholder(value))
      take_rest_of_line(before, value);
  }

  /// A setting on a line of its own may have blanks and signs in its value, without quotes.
  void take_rest_of_line(std::string_view before, std::string_view value) {
    const std::string_view start = after_any(before, " \t-");
    const std::string_view sign(std::ranges::find_if_not(start, is_name_character), start.end());
    if (without_blanks(sign) != ":" && without_blanks(sign) != "=") return;
    std::string_view rest = text_.substr(offset_in(text_, value));
    // In a shell, a command may follow the assignment.
    rest = rest.substr(0, rest.find_first_of(sign == "=" ? " \t\r\n" : "\r\n"));
    rest = without_blanks(rest.substr(0, rest.find(" #")));
    if (rest.find(": ") == std::string_view::npos &&
        !ends_with_any(rest, {",", ";", "}", "]", "\\", "\"", "'"}))
      add(rest);
  }

  /// The random words that closely follow a credential's name in any syntax, and those in the path of a URL.
  void take_tokens(std::string_view line) {
    const bool is_output = syntax_ == Syntax::kOutput;
    int expected = 0;
    std::size_t url_end = 0;
    for (const std::string_view word : split_at(line, " \t\"'`\\=:,;()[]{}<>/?&@")) {
      // A string of Python may have a prefix, as in b"text".
      if (word.size() == 1) continue;
      const std::size_t at = offset_in(line, word);
      const char before = at == 0 ? ' ' : line[at - 1];
      if (at >= url_end && line.substr(0, at).ends_with("://")) url_end = line.find_first_of(" \"'", at);
      // Not a file, a host, a variable, or a method such as scram-sha-256.
      const bool is_name = word.find_first_of(".$") != std::string_view::npos || word.starts_with("scram-") ||
                           word.starts_with("AWS4-");
      const bool follows_name =
          expected-- > 0 && before != '/' && (syntax_ != Syntax::kProgram || before == '"' || before == '\'');
      const bool is_in_url =
          !is_output && at < url_end && word.size() >= kUrlTokenBytes && has_random_part(word);
      if (has_issuer_prefix(word)
              ? looks_random(word)
              : !is_name && (follows_name || is_in_url) && looks_random(word) && !is_credential_word(word))
        add(word);
      if (!is_output && before == '/' && at < url_end && looks_generated(word)) add(word);
      if (!is_output && before == '/') take_unnamed(word);
      if (!names_credential(word) && word != "key" && !word.ends_with("login") && !word.ends_with("auth"))
        continue;
      const std::string words = words_of_name(word);
      if (is_credential_name(words) || (word == "key" && (before == '?' || before == '&'))) expected = 1;
      // A user's name may come first.
      if (!is_output && ends_with_any(words, {"auth", "login"})) expected = 2;
    }
  }

  /// The lines of a key in PEM, also if their ends are written as \n.
  void take_private_keys() {
    constexpr std::string_view kMark = "PRIVATE KEY";
    for (std::size_t at = 0; (at = text_.find(kMark, at)) != std::string_view::npos; at += kMark.size()) {
      const std::string_view rest = text_.substr(at, kValueBytesMax);
      if (line_before(rest).rfind("-----BEGIN") + 1 <= line_before(rest).rfind("-----END") + 1) continue;
      for (std::string_view word : split_at(rest.substr(0, rest.find("-----END")), " \t\r\n\\\"',")) {
        if (text_[offset_in(text_, word) - 1] == '\\') word.remove_prefix(1);
        if (looks_random(word)) found_.push_back({word});
      }
    }
  }

  const std::string_view text_;
  const Syntax syntax_;
  std::vector<Credential> found_;
};

}  // namespace

bool looks_random(std::string_view word) {
  constexpr std::size_t kMarkBytes = 14;
  // The mark of a write, and a session of ZooKeeper, are what a reader of the logs looks for.
  if (word.size() < kRandomBytesMin || word.starts_with("0x") ||
      (word.size() == kMarkBytes && word.starts_with("mk")))
    return false;
  return (has_any(word, std::isdigit) && has_any(word, std::isalpha)) || looks_generated(word);
}

bool looks_generated(std::string_view word) {
  constexpr std::size_t kGeneratedBytesMin = 12;
  if (word.size() < kGeneratedBytesMin) return false;
  std::size_t changes = 0;
  for (std::size_t i = 0; i < word.size(); ++i) {
    const std::string_view pair = word.substr(i, 2);
    if (kAlphanumerics.find(pair[0]) == std::string_view::npos &&
        std::string_view("+/=_-").find(pair[0]) == std::string_view::npos)
      return false;
    const bool is_hump = has_any(pair.substr(0, 1), std::islower) && has_any(pair.substr(1), std::isupper);
    changes += is_hump || (has_any(pair, std::isdigit) && has_any(pair, std::isalpha)) ? 1 : 0;
  }
  // A name in camel case changes about once in six letters, and a random word every second or third.
  return changes >= 4 && changes * (has_any(word, std::isdigit) ? 6 : 4) >= word.size();
}

bool names_credential(std::string_view name) {
  const std::string lower = words_of_name(name);
  return std::ranges::any_of(kCredentialParts,
                             [&](std::string_view part) { return lower.find(part) != std::string::npos; }) ||
         std::ranges::any_of(kCredentialEndings,
                             [&](std::string_view end) { return lower.ends_with(end) && lower != "_key"; });
}

std::vector<NamedValue> find_named_values(std::string_view text) {
  std::vector<NamedValue> found;
  std::string_view program;  // The flags for a password differ.
  std::string_view previous;
  while (!text.empty()) {
    const std::string_view name(text.begin(), std::ranges::find_if_not(text, is_name_character));
    if (text.starts_with('\n')) program = {};
    text.remove_prefix(std::max<std::size_t>(name.size(), 1));
    if (name.empty()) continue;
    if (name.ends_with("-cli") || name.starts_with("mysql") || name.starts_with("mariadb")) program = name;
    if (program.starts_with('m') && name.starts_with("-p") && name.size() > 2)
      found.push_back({"password", name.substr(2)});
    if (program.ends_with("-cli") && name == "-a") found.push_back({"password", value_after(name, text)});
    if (ascii_lower(std::exchange(previous, name)) == "identified")
      found.push_back({"password", value_after(name, text)});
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
    } else if (const std::size_t host = value.rfind("@tcp(");
               host != std::string_view::npos && text.starts_with(':')) {
      found.push_back({"password", value.substr(0, host)});  // As Go's driver for MySQL takes it.
    } else if (!value.empty()) {
      // Without a sign, the value of curl's -b is a file.
      found.push_back({name == "-b" && value.find('=') != std::string_view::npos ? "cookie" : name, value});
      // To search it for further names would take quadratic time, and all of it is masked.
      if (value.size() > kLineBytesMax && value.find(' ') == std::string_view::npos &&
          is_credential_name(words_of_name(name)))
        text.remove_prefix(offset_in(text, value) + value.size());
    }
  }
  return found;
}

std::vector<Credential> find_credentials(std::string_view text, Syntax syntax) {
  if (text.find('\x1b') == std::string_view::npos) return CredentialFinder(text, syntax).find();
  // A log may have the codes of colours between a name and its value.
  std::string plain;
  std::vector<std::size_t> origins;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t end = text.substr(at).starts_with("\x1b[")
                                ? text.find_first_not_of("0123456789;", at + 2)
                                : std::string_view::npos;
    if (end != std::string_view::npos) {
      at = end;
    } else {
      plain += text[at];
      origins.push_back(at);
    }
  }
  std::vector<Credential> found = CredentialFinder(plain, syntax).find();
  for (Credential& each : found) {
    const std::size_t at = offset_in(plain, each.value);
    each.value = text.substr(origins[at], origins[at + each.value.size() - 1] + 1 - origins[at]);
  }
  return found;
}

std::string mask_credentials(std::string_view text) {
  std::string masked;
  std::size_t done = 0;
  for (const auto& [name, value] : find_named_values(text)) {
    if (value.size() < kSecretBytesMin) continue;
    const auto begin = static_cast<std::size_t>(value.data() - text.data());
    const std::string_view last_word = value.substr(value.find_last_of(" =") + 1);
    const bool is_reference =
        value.starts_with('$') || last_word.starts_with('$') || last_word.starts_with("{{");
    if (begin < done || !names_credential(name) || is_reference) continue;
    masked.append(text.substr(done, begin - done)).append(kSecretMask);
    done = begin + value.size();
  }
  return masked.append(text.substr(done));
}

}  // namespace ordeal::env
