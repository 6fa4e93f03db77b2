// The YAML loader or the reader of client answers on any bytes. ORDEAL_FUZZ_CHECK says which.

#include "tests/fuzz/input_properties.h"

#include <cstddef>
#include <cstdint>

// For tools that compile this file without the build's definitions.
#ifndef ORDEAL_FUZZ_CHECK
#define ORDEAL_FUZZ_CHECK check_yaml
#endif

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  ordeal::fuzz::ORDEAL_FUZZ_CHECK(std::string_view(reinterpret_cast<const char*>(data), size));
  return 0;
}
