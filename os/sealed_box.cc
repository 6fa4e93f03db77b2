#include "os/sealed_box.h"

#include "os/sodium_bytes.h"

#include <sodium/crypto_box.h>

namespace ordeal::os {

BoxKey::BoxKey() : public_(crypto_box_PUBLICKEYBYTES, '\0'), secret_(crypto_box_SECRETKEYBYTES, '\0') {
  start_sodium();
  ::crypto_box_keypair(room_in(public_), room_in(secret_));
}

std::optional<std::string> BoxKey::open(std::string_view box) const {
  if (box.size() < crypto_box_SEALBYTES) return std::nullopt;
  std::string text(box.size() - crypto_box_SEALBYTES, '\0');
  if (::crypto_box_seal_open(room_in(text), bytes_of(box), box.size(), bytes_of(public_),
                             bytes_of(secret_)) != 0)
    return std::nullopt;
  return text;
}

std::optional<std::string> seal(std::string_view public_key, std::string_view text) {
  start_sodium();
  std::string box(text.size() + crypto_box_SEALBYTES, '\0');
  if (public_key.size() != crypto_box_PUBLICKEYBYTES ||
      ::crypto_box_seal(room_in(box), bytes_of(text), text.size(), bytes_of(public_key)) != 0)
    return std::nullopt;
  return box;
}

}  // namespace ordeal::os
