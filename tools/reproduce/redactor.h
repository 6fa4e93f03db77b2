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
inline constexpr std::string_view kRedacted = env::Secrets::kRedacted;

class Redactor {
 public:
  /// `run` is the absolute path of the run's folder. `secrets` has those of the run.
  Redactor(std::string run, env::Secrets secrets) : run_(std::move(run)), secrets_(std::move(secrets)) {}

  /// Only if it is long, and looks random.
  void learn_token(std::string_view word);
  /// Of a file that is left out. Besides credentials, that covers the long values of variables, and values
  /// that look random. In an env file, it covers every long value.
  void learn_file(std::string_view text, bool is_env);

  /// For logs, errors and replies.
  [[nodiscard]] std::string clean(std::string_view text) const;
  void clean(Value& value) const;
  /// For a file that must still work. A server and its client then agree on kRedacted. With a `syntax`, it
  /// also replaces the file's short and common credentials.
  [[nodiscard]] std::string clean_file(const std::string& text, std::optional<env::Syntax> syntax = {}) const;
  [[nodiscard]] const env::Secrets& secrets() const { return secrets_; }

 private:
  void learn_private(std::string_view value);

  std::string run_;
  env::Secrets secrets_;
  /// The private values that may be common words, which the included programs must keep.
  env::Secrets private_{std::set<std::string>()};
};

}  // namespace ordeal::reproduce
