#pragma once
// Which faults of a run may have caused a symptom, and how a cause is named and told. Pure.

#include "tools/search/record.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// One symptom of one run. Both must outlive it.
struct Failure {
  const Record* record = nullptr;
  const Symptom* symptom = nullptr;

  /// The shape of a crashed node's last words. Empty: it is no crash.
  [[nodiscard]] std::string crash_words() const;
  /// The trials that had begun by then, each with only the faults that had.
  [[nodiscard]] std::vector<Played> earlier() const;
  /// Places in `earlier`, the likeliest cause first. Wrong data can lie unread for long, so that is the trial
  /// in which the contradicted operation took place, or the next.
  [[nodiscard]] std::vector<std::size_t> suspects() const;
};

struct Cause {
  Cause() = default;
  Cause(Events faults, const Failure& failure);

  /// For `search.known`: "partition isolate-one of leader: stale read", "crash: ...".
  [[nodiscard]] std::string name() const;
  /// The name that version 1 gave it: "partition and pause", "kill at rename snap/#".
  [[nodiscard]] std::string wide_name() const;
  /// "Killing a node just before it renames a file to snap/# leads to a lost write."
  [[nodiscard]] std::string sentence(bool is_proven) const;

  Events events;
  Symptom::Kind kind = Symptom::Kind::kAnswer;
  std::string symptom;
  std::string last_words;   ///< as the node wrote them
  std::string crash_words;  ///< their shape
  std::string workload;
  std::string component;  ///< that crashed, or else of the last fault
  Roles roles;
  std::optional<Aim> aim;  ///< the last one whose action depends on the exact file call
  std::set<std::string> faults;
  std::set<std::string> effects;
};

/// Of its effects.
[[nodiscard]] std::set<std::string> families_of(const Cause& cause);

}  // namespace ordeal::search
