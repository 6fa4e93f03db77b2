#pragma once
// The values of a system's secret options, and their removal from any text that a run stores or prints.

#include "common/op.h"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

/// By the name of a secret option, or of a variable for the system's programs.
using SecretValues = std::map<std::string, std::string>;

class Secrets {
 public:
  /// A shorter value would occur in any log by chance, and its masks would give it away.
  static constexpr std::size_t kBytesMin = 4;
  static constexpr std::size_t kBytesMax = std::size_t{64} * 1024;
  static constexpr std::string_view kMask = "***";

  /// Requires: `value` has kBytesMin to kBytesMax bytes.
  void add(std::string option, const std::string& value);
  /// The same for a variable that is not an option of the system, so that no node gets it.
  void add_variable(std::string name, const std::string& value);

  [[nodiscard]] bool empty() const { return values_.empty(); }
  [[nodiscard]] const std::vector<std::string>& options() const { return options_; }
  /// Only for handing them to a controller that runs elsewhere.
  [[nodiscard]] const SecretValues& values() const { return values_; }

  /// Replaces each value with kMask, also where it is escaped for JSON, a URL or a terminal, or is in base64.
  /// The long lines of a value count as values too.
  [[nodiscard]] std::string mask_whole(std::string_view text) const;
  /// The same for messages and logs, which may quote a shortened text: it also masks the part of a value that
  /// is left next to an ellipsis.
  [[nodiscard]] std::string mask(std::string_view text) const;
  /// Masks the error and the texts in the key and the value. Numbers and the words of the client protocol
  /// stay.
  void mask(Op& op) const;
  void mask_texts(Value& value) const;

 private:
  std::vector<std::string> options_;
  SecretValues values_;
  std::vector<std::string> spellings_;
};

}  // namespace ordeal::env
