#pragma once
// Which faults of a run may have caused a symptom, and how a cause is named. Pure.

#include "tools/search/record.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// The last words of a node that has exited, without their numbers and folders.
[[nodiscard]] std::string shape_of_words(const Symptom& crash);
/// By their stacks, or else by their last words.
[[nodiscard]] bool are_like_crashes(const Symptom& one, const Symptom& other);

struct FailureId {
  std::uint64_t run = 0;
  std::uint32_t symptom = 0;

  friend auto operator<=>(const FailureId&, const FailureId&) = default;
};

/// One symptom of one run. Both must outlive it.
struct Failure {
  const Record* record = nullptr;
  const Symptom* symptom = nullptr;

  [[nodiscard]] FailureId id() const;
  /// The trials that had begun by then, each with only the faults that had.
  [[nodiscard]] std::vector<Played> earlier() const;
  /// Places in `earlier`, the likeliest cause first. Wrong data can lie unread for long, so that is the trial
  /// in which the contradicted operation took place, or the next.
  [[nodiscard]] std::vector<std::size_t> suspects() const;
};

struct Cause {
  Cause() = default;
  Cause(Events faults, const Failure& failure);

  /// Programs know a problem by this name: "partition and pause", "kill at rename snap/#", "crash in ...".
  [[nodiscard]] std::string wide_name() const;
  /// Stands in if another problem has that name: "stale read in register after pause of leader".
  [[nodiscard]] std::string name() const;
  [[nodiscard]] bool is_crash() const { return symptom.kind == Symptom::Kind::kCrash; }

  Events events;
  Symptom symptom;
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
