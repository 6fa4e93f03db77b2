#pragma once
// The data of a model store: registers, sets, lists and queues, with their past for stale reads.

#include "common/ids.h"
#include "common/time.h"
#include "common/value.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::testing {

/// A line for a client program.
struct ModelRequest {
  std::string f;
  Value key;
  Value value;
  bool is_final = false;

  [[nodiscard]] std::vector<Value> keys() const;
  [[nodiscard]] std::vector<Value> changed_keys() const;
};

class ModelData {
 public:
  /// None: a mismatch. `shard`: it was asked directly, and takes every key for its own. A request that
  /// changes nothing sees the data as it was `lag` ago.
  [[nodiscard]] std::optional<Value> execute(const ModelRequest& request, NodeId shard, Duration now,
                                             Duration lag);
  /// The client has learned of this change.
  void acknowledge(const ModelRequest& request);
  void lose_all(Duration now);
  /// Each key goes back to what it was then.
  void roll_back(Duration to, Duration now);
  /// Whether a key that held data at `old` has acknowledged a change after `since`.
  [[nodiscard]] bool has_grown(Duration old, Duration since) const;
  void hide_messages(Duration until) { hidden_until_ = until; }

  /// Whether an acknowledged write was gone, and not replaced, when the final reads began.
  [[nodiscard]] bool has_lost_writes() const { return !lost_.empty(); }
  [[nodiscard]] const Value& last_changed() const { return last_changed_; }

  [[nodiscard]] static NodeId shard_of(const Value& key, std::uint32_t first, std::uint32_t last);

 private:
  using Past = std::vector<std::pair<Duration, Value>>;

  [[nodiscard]] Value step(const std::string& f, const Value& key, const Value& argument, NodeId shard,
                           Duration now, Duration as_of);

  std::map<std::pair<bool, Value>, Past> keys_;  ///< first: it is on a shard that does not own it
  std::set<Value> acknowledged_;
  std::set<Value> lost_;
  Value last_changed_;
  Duration lost_at_;
  Duration hidden_until_;
  bool in_final_reads_ = false;
};

}  // namespace ordeal::testing
