// The agent's readers of packets, HTTP, TLS and DNS on any bytes.

#include "tests/fuzz/message_properties.h"

#include <cstddef>
#include <cstdint>

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  ordeal::fuzz::check_messages(std::string_view(reinterpret_cast<const char*>(data), size));
  return 0;
}
