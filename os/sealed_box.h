#pragma once
// Encrypts a text so that only the holder of a key can read it, by libsodium's sealed boxes. Keys and boxes
// are raw bytes.

#include <optional>
#include <string>
#include <string_view>

namespace ordeal::os {

/// A fresh pair of keys, which exists only in this object.
class BoxKey {
 public:
  BoxKey();

  [[nodiscard]] const std::string& public_key() const { return public_; }
  /// None: the box is damaged, or was sealed for another key.
  [[nodiscard]] std::optional<std::string> open(std::string_view box) const;

 private:
  std::string public_;
  std::string secret_;
};

/// None: that is not a public key.
[[nodiscard]] std::optional<std::string> seal(std::string_view public_key, std::string_view text);

}  // namespace ordeal::os
