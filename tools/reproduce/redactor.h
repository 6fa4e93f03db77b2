#pragma once
// Keeps what is private out of an export: the values in the files that it leaves out, whatever looks like a
// credential, and the path of the run. Pure.

#include "common/value.h"
#include "controller/systems/secrets.h"

#include <set>
#include <string>
#include <string_view>

namespace ordeal::reproduce {

/// Where the steps by hand have what the run had in its folder.
inline constexpr std::string_view kRunRoot = "/mnt";
/// Not Secrets::kMask, which is no valid YAML.
inline constexpr std::string_view kRedacted = "REDACTED";

class Redactor {
 public:
  /// `run` is the absolute path of the run's folder. `public_words` are never taken for secrets.
  Redactor(std::string run, std::set<std::string> public_words)
      : run_(std::move(run)), public_(std::move(public_words)) {}

  /// Without `is_certain`, it may be a common word, which the included programs must keep.
  void learn_value(std::string_view value, bool is_certain = true);
  /// Of a text that may name credentials, such as a command.
  void learn_credentials(std::string_view text);
  /// Of a file that is left out. Besides credentials, that covers the long values of variables, and values
  /// that look random. In an env file, it covers every long value.
  void learn_file(std::string_view text, bool is_env);
  /// Of any file, also one that must still work. It takes only what is plainly a password or a key.
  /// A server and its client then agree on kRedacted.
  void learn_literals(std::string_view text, bool is_program);
  /// Only if it is long, and has both letters and digits.
  void learn_token(std::string_view word);

  /// Whether it seems to have one that is not masked.
  [[nodiscard]] static bool has_credential(const std::string& text);

  /// For logs, errors and replies.
  [[nodiscard]] std::string clean(std::string_view text) const;
  void clean(Value& value) const;
  /// For a file that must still work. It replaces only the values that are certainly secrets.
  [[nodiscard]] std::string clean_file(const std::string& text) const;

 private:
  std::string run_;
  std::set<std::string> public_;
  env::Secrets secrets_;
  env::Secrets certain_;
};

}  // namespace ordeal::reproduce
