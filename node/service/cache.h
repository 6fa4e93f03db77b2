#pragma once
// A node's in-memory copy of recent replies to reads, and the fetches that will fill it. A write through this
// node invalidates its keys. A fetch that overlaps such a write fills nothing, because it may carry the older
// value. Writes through other nodes stay unseen until the entry expires.

#include "common/ids.h"
#include "common/time.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace ordeal::service {

class Cache {
 public:
  /// With a `ttl` of zero nothing is kept, but fetches are still tracked.
  explicit Cache(Duration ttl) : ttl_(ttl) {}

  /// The cached reply, or null. It is valid until the next call.
  [[nodiscard]] const Bytes* find(const Bytes& key, MonotonicTime now);

  /// A request that is fetching the key, and that no write has overlapped so far.
  [[nodiscard]] std::optional<std::uint64_t> open_fetch(const Bytes& key) const;
  void begin_fetch(const Bytes& key, std::uint64_t request);
  /// `reply` is null when the fetch failed.
  void end_fetch(const Bytes& key, std::uint64_t request, const Bytes* reply, MonotonicTime now);

  void begin_write(const Bytes& key);
  /// Requires: a begin_write of the key that has not ended.
  void end_write(const Bytes& key);

 private:
  struct Entry {
    Bytes reply;
    MonotonicTime expires;
  };

  Duration ttl_;
  std::map<Bytes, Entry> entries_;
  std::deque<std::pair<MonotonicTime, Bytes>> expiries_;  ///< one for each fill, oldest first
  std::map<Bytes, std::set<std::uint64_t>> fetches_;      ///< no set is empty
  std::map<Bytes, std::uint64_t> writes_;                 ///< number of open writes, never zero
};

}  // namespace ordeal::service
