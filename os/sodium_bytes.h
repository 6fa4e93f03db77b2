#pragma once
// What the callers of libsodium share.

#include "common/check.h"

#include <sodium/core.h>

#include <string>
#include <string_view>

namespace ordeal::os {

inline void start_sodium() {
  static const bool started = ::sodium_init() >= 0;
  ORDEAL_CHECK(started);
}

inline const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

inline unsigned char* room_in(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

}  // namespace ordeal::os
