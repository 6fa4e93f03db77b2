#include "os/ed25519.h"

#include "common/check.h"
#include "os/sodium_bytes.h"

#include <sodium/crypto_sign_ed25519.h>
#include <sodium/randombytes.h>

namespace ordeal::os {
namespace {

static_assert(kEd25519KeyBytes == crypto_sign_ed25519_SEEDBYTES);
static_assert(kEd25519KeyBytes == crypto_sign_ed25519_PUBLICKEYBYTES);

}  // namespace

Ed25519Key::Ed25519Key(std::string_view seed)
    : public_(kEd25519KeyBytes, '\0'), secret_(crypto_sign_ed25519_SECRETKEYBYTES, '\0') {
  ORDEAL_CHECK(seed.size() == kEd25519KeyBytes);
  start_sodium();
  ::crypto_sign_ed25519_seed_keypair(room_in(public_), room_in(secret_), bytes_of(seed));
}

std::string Ed25519Key::sign(std::string_view text) const {
  std::string signature(crypto_sign_ed25519_BYTES, '\0');
  ::crypto_sign_ed25519_detached(room_in(signature), nullptr, bytes_of(text), text.size(), bytes_of(secret_));
  return signature;
}

std::string random_ed25519_seed() {
  start_sodium();
  std::string seed(kEd25519KeyBytes, '\0');
  ::randombytes_buf(seed.data(), seed.size());
  return seed;
}

bool verify_ed25519(std::string_view public_key, std::string_view text, std::string_view signature) {
  start_sodium();
  return public_key.size() == kEd25519KeyBytes && signature.size() == crypto_sign_ed25519_BYTES &&
         ::crypto_sign_ed25519_verify_detached(bytes_of(signature), bytes_of(text), text.size(),
                                               bytes_of(public_key)) == 0;
}

}  // namespace ordeal::os
