#pragma once
// A store that is a map, for tests of state machines.

#include "node/store.h"

#include <map>
#include <set>

namespace ordeal::kv {

class MapStore : public StoreView {
 public:
  Result<std::optional<Bytes>> get(Space /*space*/, std::string_view key) const override {
    const auto it = content.find(key);
    return it == content.end() ? std::optional<Bytes>() : std::optional<Bytes>(it->second);
  }

  Status scan(Space /*space*/, std::string_view first, std::string_view last,
              const std::function<bool(std::string_view, std::string_view)>& visit) const override {
    const auto found = content.lower_bound(first);
    for (auto it = erased.lower_bound(first);
         it != erased.end() && found != content.end() && *it < found->first; ++it)
      ++erased_in_scans;
    for (auto it = found; it != content.end(); ++it) {
      if (!last.empty() && it->first >= last) break;
      if (!visit(it->first, it->second)) break;
    }
    return {};
  }

  void change(const Batch& batch) {
    for (const Batch::Change& change : batch.changes) {
      if (change.kind == Batch::Kind::kPut) {
        content[change.key] = change.value;
      } else if (change.kind == Batch::Kind::kDelete) {
        content.erase(change.key);
        erased.insert(change.key);
      } else {
        content.erase(content.lower_bound(change.key), content.lower_bound(change.value));
      }
    }
  }

  std::map<Bytes, Bytes, std::less<>> content;
  std::set<Bytes, std::less<>> erased;
  /// How many erased keys the scans have passed before their first result.
  mutable std::uint64_t erased_in_scans = 0;
};

}  // namespace ordeal::kv
