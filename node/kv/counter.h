#pragma once
// A number that the state machine keeps for itself in Space::kState.

#include "common/codec.h"
#include "node/store.h"

namespace ordeal::kv {

/// 0 if it was never written.
[[nodiscard]] inline Result<std::uint64_t> read_counter(const StoreView& state, std::string_view key) {
  auto record = state.get(Space::kState, key);
  if (!record.ok()) return record.error();
  if (!record->has_value()) return std::uint64_t{0};
  Decoder decoder(**record);
  const std::uint64_t n = decoder.u64();
  if (!decoder.finished()) return Error{ErrorCode::kCorruption, "a counter of the state cannot be decoded"};
  return n;
}

inline void write_counter(std::string_view key, std::uint64_t n, Batch& batch) {
  Encoder encoder;
  encoder.u64(n);
  batch.put(Space::kState, Bytes(key), std::move(encoder).take());
}

}  // namespace ordeal::kv
