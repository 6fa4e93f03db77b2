#pragma once
// A core's state in words, for the player. Only a replay asks for it, so it may be slow. It must not change
// the core. A core that does not implement Viewable shows the figures of its status and its values.

#include "common/kv_api.h"
#include "node/protocol.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::kv {

inline constexpr std::uint64_t kViewedEntries = 5;

struct StateView {
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  struct Timer {
    std::string name;
    Duration left;    ///< by the node's clock; not positive: it has expired
    Duration length;  ///< the most that is left of it while clocks are right
    std::string note = {};
  };
  struct Entry {
    LogIndex index;
    Term term;
    std::string text;
    bool committed = false;
  };

  std::string role;  ///< the player follows the role "leader"
  Pairs facts = {};
  std::vector<Timer> timers = {};
  std::vector<Entry> log = {};  ///< kViewedEntries, up to ViewRequest::last_entry
  Pairs values = {};
  std::string_view legend = {};  ///< explains all this to a newcomer; lives for ever
};

struct ViewRequest {
  Now now;
  const StoreView& store;
  std::span<const Bytes> keys;  ///< whose values are wanted
  LogIndex entry = {};          ///< that is to stay in view. 0: none
  /// A core that merges then gives one pair for each part of a value that replicas must agree on.
  bool in_parts = false;

  /// Where the view of a log ends whose last entry is `last`.
  [[nodiscard]] LogIndex last_entry(LogIndex last) const {
    return entry == LogIndex() ? last : std::min(last, entry + kViewedEntries / 2);
  }
};

class Viewable {
 public:
  virtual ~Viewable() = default;
  /// One view, or one for each twin.
  [[nodiscard]] virtual std::vector<StateView> view(const ViewRequest& request) const = 0;
};

[[nodiscard]] std::vector<StateView> view_of(const Protocol& core, const ViewRequest& request);

/// The values of the key-value state machine.
[[nodiscard]] StateView::Pairs view_values(const ViewRequest& request);
/// The same for a core with its own records in Space::kState.
[[nodiscard]] StateView::Pairs view_values(const ViewRequest& request, std::string_view key_prefix,
                                           std::string (*record_text)(std::string_view record));

/// Of a long list, only the end.
[[nodiscard]] std::string stored_text(const Stored& stored);
/// "x=3" or "append x 3", of an encoded command.
[[nodiscard]] std::string command_text(std::string_view command);

}  // namespace ordeal::kv
