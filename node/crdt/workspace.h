#pragma once
// The records that one step of the core reads and changes. The store shows a batch only when the step is
// over; until then what was changed is here. Records stay for later steps as long as there is room, since
// reading and decoding one costs more than changing it.

#include "common/result.h"
#include "node/crdt/record.h"
#include "node/store.h"

#include <functional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace ordeal::crdt {

class Workspace {
 public:
  /// `store` must outlive this.
  Workspace(const StoreView& store, MergeRules rules) : store_(store), rules_(rules) {}

  /// For reading, and for changing by whoever calls `touch`. Stays where it is until write_to.
  [[nodiscard]] Result<Record*> open(const Bytes& key);
  void touch(const Bytes& key);
  [[nodiscard]] Status apply(const Change& change);
  [[nodiscard]] const MergeRules& rules() const { return rules_; }

  /// Every key that has a record, here or in the store.
  [[nodiscard]] Status visit_keys(const std::function<void(const Bytes& key)>& visit) const;

  /// Puts what was changed into the batch, and brings `state`, the census of all records, up to date.
  void write_to(Batch& batch, Census& state);

 private:
  struct Open {
    Record record;
    Census census;          ///< as it is in the store
    std::size_t bytes = 0;  ///< the same
    bool touched = false;
  };

  const StoreView& store_;
  const MergeRules rules_;
  std::unordered_map<Bytes, Open> open_;
  std::vector<std::pair<const Bytes, Open>*> touched_;  ///< in the order of their first change
  std::size_t bytes_ = 0;                               ///< about what `open_` takes
};

}  // namespace ordeal::crdt
