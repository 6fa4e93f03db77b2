#include "node/crdt/update_log.h"

#include "common/check.h"

#include <utility>

namespace ordeal::crdt {

Bytes log_key(char space, Actor actor) {
  return Bytes(1, space) + big_endian_key(actor.value());
}

Bytes log_key(char space, const Dot& dot) {
  return log_key(space, dot.actor) + big_endian_key(dot.count);
}

Bytes tombstone_key(const Tag& tag) {
  return log_key('t', tag.dot) + big_endian_key(tag.step);
}

Actor actor_in(std::string_view key) {
  ORDEAL_CHECK(key.size() >= 9);
  return Actor(parse_big_endian_key(key.substr(1, 8)));
}

Dot dot_in(std::string_view key) {
  ORDEAL_CHECK(key.size() >= 17);
  return {actor_in(key), parse_big_endian_key(key.substr(9, 8))};
}

Result<UpdateLog> UpdateLog::open(const StoreView& store, const VersionVector& has) {
  UpdateLog log(store);
  for (const auto& [actor, count] : has.counts()) {
    std::uint64_t first = count + 1;
    const Status scanned = store.scan(Space::kLog, log_key('l', actor), log_key('l', Dot{actor, count + 1}),
                                      [&first](std::string_view key, std::string_view) {
                                        first = dot_in(key).count;
                                        return false;
                                      });
    if (!scanned.ok()) return scanned.error();
    log.gone_.raise({actor, first - 1});
  }
  return log;
}

void UpdateLog::put(const Dot& dot, Bytes update, Batch& batch) {
  batch.put(Space::kLog, log_key('l', dot), std::move(update));
}

Result<std::vector<Bytes>> UpdateLog::read(const Dot& after, std::uint64_t bytes_max) const {
  std::vector<Bytes> updates;
  std::uint64_t size = 0;
  const Status scanned = store_->scan(Space::kLog, log_key('l', Dot{after.actor, after.count + 1}),
                                      log_key('l', Dot{after.actor, UINT64_MAX}),
                                      [&](std::string_view, std::string_view update) {
                                        size += update.size();
                                        if (!updates.empty() && size > bytes_max) return false;
                                        updates.emplace_back(update);
                                        return true;
                                      });
  if (!scanned.ok()) return scanned.error();
  return updates;
}

void UpdateLog::cut(const Dot& last, Batch& batch) {
  const std::uint64_t gone = gone_.at(last.actor);
  if (last.count <= gone) return;
  batch.erase_range(Space::kLog, log_key('l', Dot{last.actor, gone + 1}),
                    log_key('l', Dot{last.actor, last.count + 1}));
  gone_.raise(last);
}

}  // namespace ordeal::crdt
