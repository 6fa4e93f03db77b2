#include "node/kv/request_notes.h"

#include "common/codec.h"

#include <algorithm>

namespace ordeal::kv {

Result<bool> note_request(const StoreView& store, const RequestStamp& stamp, Batch& batch) {
  Encoder key;
  key.raw("asked");
  key.u64(stamp.node.value());
  key.u64(stamp.life);
  const auto record = store.get(Space::kLog, key.data());
  if (!record.ok()) return record.error();
  Decoder known(record->has_value() ? std::string_view(**record) : std::string_view());
  const std::uint64_t floor = record->has_value() ? known.u64() : 0;
  if (stamp.number < floor) return false;
  Encoder now;
  now.u64(std::max(floor, stamp.floor));
  now.u64(stamp.number);
  while (known.ok() && !known.at_end()) {
    const std::uint64_t number = known.u64();
    if (number == stamp.number) return false;
    if (number >= stamp.floor) now.u64(number);
  }
  batch.put(Space::kLog, std::move(key).take(), std::move(now).take());
  return true;
}

}  // namespace ordeal::kv
