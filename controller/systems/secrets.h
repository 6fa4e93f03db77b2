#pragma once
// The secrets of a run, and their removal from any text that the run stores or prints. A secret is declared
// by its system, or is found (controller/env/credentials.h).

#include "common/op.h"
#include "controller/env/credentials.h"

#include <bitset>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

/// By the name of a secret option, or of a variable for the system's programs.
using SecretValues = std::map<std::string, std::string>;

class Secrets {
 public:
  static constexpr std::size_t kBytesMin = kSecretBytesMin;
  static constexpr std::size_t kBytesMax = std::size_t{64} * 1024;
  static constexpr std::string_view kMask = kSecretMask;
  static constexpr std::string_view kRedacted = kSecretMaskInFiles;

  /// It masks only the declared values.
  Secrets() = default;
  /// It also masks whatever looks like a credential, in the place where that stands. A found value among
  /// `public_words` is masked nowhere else, because anybody could guess it from its masks.
  explicit Secrets(std::set<std::string> public_words);
  /// For a text of which nothing else is known.
  [[nodiscard]] static const Secrets& by_form();

  /// Requires: `value` has kBytesMin to kBytesMax bytes.
  void add(std::string option, const std::string& value);
  /// The same for a variable that is not an option of the system, so that no node gets it.
  void add_variable(std::string name, const std::string& value);
  /// A value that was found. Unless it is short or common, it is masked wherever it shows.
  void learn(std::string_view value);
  /// A value that is not a credential, whatever its name says, such as one of an option's choices.
  void allow(const std::string& value) { allowed_.insert(value); }
  /// The credentials of a text.
  void learn_from(std::string_view text, Syntax syntax);
  /// Those of an option or a variable.
  void learn_setting(const std::string& name, const std::string& value);

  [[nodiscard]] bool has_declared() const { return !values_.empty(); }
  [[nodiscard]] bool has_found() const { return !found_.empty(); }
  [[nodiscard]] bool was_found(std::string_view value) const { return found_.contains(value); }
  /// False: no mask changes any text.
  [[nodiscard]] bool can_mask() const { return has_declared() || finds_credentials_; }
  [[nodiscard]] bool is_public(std::string_view word) const { return public_.contains(std::string(word)); }
  /// Without what was found.
  [[nodiscard]] Secrets declared() const;
  [[nodiscard]] const std::vector<std::string>& options() const { return options_; }
  /// The declared ones, only for handing them to a controller that runs elsewhere.
  [[nodiscard]] const SecretValues& values() const { return values_; }

  /// Replaces each value with kMask, also where it is escaped for JSON, a URL or a terminal, or is in base64.
  /// The long lines of a value count as values too.
  [[nodiscard]] std::string mask_whole(std::string_view text) const;
  /// For messages and logs. It also masks the credentials that they show, and the part of a value that is
  /// left next to an ellipsis.
  [[nodiscard]] std::string mask(std::string_view text) const;
  /// Replaces the values with kRedacted. With a `syntax`, it also replaces the file's own credentials.
  [[nodiscard]] std::string mask_file(std::string_view text, std::optional<Syntax> syntax) const;
  /// kRedacted if the option or variable has a secret, and otherwise its value.
  [[nodiscard]] std::string mask_setting(const std::string& name, const std::string& value) const;
  /// Masks the error and the texts in the key and the value. Numbers and the words of the client protocol
  /// stay.
  void mask(Op& op) const;
  /// Different values get different masks, such as `***` and `***(2)`, so a checker can still compare them.
  void mask_texts(Value& value) const;

 private:
  /// Half-open ranges of a text.
  using Spans = std::vector<std::pair<std::size_t, std::size_t>>;

  void add_spellings(const std::string& value);
  void find_spellings(std::string_view text, Spans& spans) const;
  void find_words(std::string_view text, Spans& spans) const;
  void find_cut(std::string_view text, std::size_t from, std::size_t to, Spans& spans) const;
  void find_in_place(std::string_view text, Syntax syntax, Spans& spans) const;
  [[nodiscard]] std::string mask_datum(std::string_view text, bool is_credential) const;

  bool finds_credentials_ = false;
  std::set<std::string> public_;
  std::set<std::string, std::less<>> allowed_;
  std::vector<std::string> options_;
  SecretValues values_;
  std::set<std::string, std::less<>> found_;
  /// The found values that may be words of a language, or numbers. They are masked only as whole words, and
  /// not in a history, whose own words they may be.
  std::set<std::string> words_;
  std::set<std::string, std::less<>> spellings_;
  std::set<std::string, std::less<>> reversed_;         ///< the spellings, to find one by its end
  std::bitset<1U << 16U> starts_;                       ///< by a hash of the first bytes of each spelling
  mutable std::map<std::string, std::size_t> numbers_;  ///< mask_texts adds each value that it masks
};

}  // namespace ordeal::env
