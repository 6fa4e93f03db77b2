#pragma once
// Small histories of a store with revisions, and a reference that checks them by brute force: it tries every
// revision for each unknown write, replays the store, and compares each reply with the replayed one.

#include "common/history.h"
#include "common/prng.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::testing {

inline constexpr int kStoreKeys = 3;

struct StoreEntry {
  int key = 0;
  int value = 0;  ///< 0: deleted
  int revision = 0;

  friend auto operator<=>(const StoreEntry&, const StoreEntry&) = default;
};

struct StoreStep {
  enum Kind : std::uint8_t { kPut, kDelete, kRead };

  Kind kind = kRead;
  int key = 0;
  int end = 0;     ///< of a read: the first key beyond it
  int number = 0;  ///< the value of a put, or the limit of a read
};

struct StoreResult {
  std::optional<int> deleted;
  std::vector<StoreEntry> entries;

  friend bool operator==(const StoreResult&, const StoreResult&) = default;
};

struct StoreOp {
  std::string f;
  int process = 0;
  int invoked = 0;
  int completed = 0;
  OpType outcome = OpType::kOk;
  std::optional<StoreEntry> condition = {};  ///< its value does not matter
  std::vector<StoreStep> then = {};
  std::vector<StoreStep> otherwise = {};
  int argument = 0;  ///< a revision

  std::optional<int> revision = {};
  bool held = true;
  bool compacted = false;
  std::vector<StoreResult> results = {};
};

struct StoreHistory {
  bool keeps_markers = false;  ///< like NATS: each delete is a change, and a get tells no current revision
  std::vector<StoreOp> ops;
};

/// A correct store's history, which is then falsified with some probability.
[[nodiscard]] StoreHistory random_store_history(Rng& rng);
[[nodiscard]] History to_history(const StoreHistory& history);
[[nodiscard]] bool has_explanation(const StoreHistory& history);

}  // namespace ordeal::testing
