#pragma once
// The four services that Maelstrom offers to nodes. They do no I/O.
//
//   lin-kv    one map
//   seq-kv    a request that changes nothing may see one of the last 32 states, but never an older one than
//             its caller saw before
//   lww-kv    two replicas, of which each request merges one into the other and then uses one, all at random
//   lin-tso   0, 1, 2 and so on

#include "common/prng.h"
#include "common/value.h"

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace ordeal::env::pipes {

class Services {
 public:
  explicit Services(Rng rng) : rng_(rng) {}

  /// Returns the reply's body, without `in_reply_to`. Requires: `service` is one of the four.
  [[nodiscard]] Value::Map handle(std::string_view service, const std::string& caller, const Value& body);
  /// An estimate of the memory that the stored keys and values take.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  /// Keys and values are kept as compact JSON, in which equal values are equal texts.
  using Store = std::map<std::string, std::string>;
  struct Change {
    std::string key;
    std::optional<std::string> before;
  };
  struct Replica {
    Store values;
    std::map<std::string, std::uint64_t> written_at;
    std::set<std::string> unmerged;  ///< keys that the other replica may have an older value of
    std::uint64_t clock = 0;
  };

  Value::Map sequential(const std::string& caller, const std::string& key, const Value& body);
  Value::Map last_write_wins(const std::string& key, const Value& body);
  void merge(Replica& from, Replica& into);
  void put(Store& store, const std::string& key, const std::string& value);

  Rng rng_;
  std::uint64_t bytes_ = 0;
  Store linearizable_;
  Store sequential_;                           ///< the newest state
  std::uint64_t newest_ = 0;                   ///< its number
  std::deque<Change> changes_;                 ///< that led to it, oldest first
  std::map<std::string, std::uint64_t> seen_;  ///< by caller: the last state that it saw
  std::array<Replica, 2> replicas_;
  std::int64_t timestamp_ = 0;
};

}  // namespace ordeal::env::pipes
