#include "node/crdt/workspace.h"

#include "common/check.h"

#include <set>
#include <utility>

namespace ordeal::crdt {
namespace {

constexpr std::size_t kCachedBytesMax = 32 * 1024 * 1024;
constexpr std::size_t kBytesBesideARecord = 256;

}  // namespace

Result<Record*> Workspace::open(const Bytes& key) {
  if (const auto known = open_.find(key); known != open_.end()) return &known->second.record;
  const auto bytes = store_.get(Space::kState, key);
  if (!bytes.ok()) return bytes.error();
  Open opened;
  if (bytes->has_value()) {
    Decoder in(**bytes);
    opened.record = decode_record(in);
    if (!in.finished()) return Error{ErrorCode::kCorruption, "the stored record of a key cannot be decoded"};
    opened.census = opened.record.census(key);
    opened.bytes = (*bytes)->size();
  }
  bytes_ += kBytesBesideARecord + key.size() + opened.bytes;
  return &open_.emplace(key, std::move(opened)).first->second.record;
}

void Workspace::touch(const Bytes& key) {
  const auto found = open_.find(key);
  ORDEAL_CHECK(found != open_.end());
  if (!std::exchange(found->second.touched, true)) touched_.push_back(&*found);
}

Status Workspace::apply(const Change& change) {
  const auto record = open(change.key);
  if (!record.ok()) return record.error();
  (*record)->apply(change, rules_);
  touch(change.key);
  return {};
}

Status Workspace::visit_keys(const std::function<void(const Bytes&)>& visit) const {
  std::set<Bytes> keys;
  for (const auto* changed : touched_) keys.insert(changed->first);
  Status scanned = store_.scan(Space::kState, {}, {}, [&](std::string_view key, std::string_view) {
    keys.emplace(key);
    return true;
  });
  if (!scanned.ok()) return scanned;
  for (const Bytes& key : keys) visit(key);
  return {};
}

void Workspace::write_to(Batch& batch, Census& state) {
  for (auto* changed : touched_) {
    auto& [key, opened] = *changed;
    opened.touched = false;
    const Census before = std::exchange(opened.census, opened.record.census(key));
    state.digest ^= before.digest ^ opened.census.digest;
    state.live += opened.census.live - before.live;
    state.entries += opened.census.entries - before.entries;
    if (opened.record.empty()) {
      batch.erase(Space::kState, key);
      continue;
    }
    Encoder out;
    encode(out, opened.record);
    bytes_ += out.data().size() - std::exchange(opened.bytes, out.data().size());
    batch.put(Space::kState, key, std::move(out).take());
  }
  touched_.clear();
  if (bytes_ <= kCachedBytesMax) return;
  open_.clear();
  bytes_ = 0;
}

}  // namespace ordeal::crdt
