#pragma once
// What a checker is: a pure function from a history to a finding, within a budget. The same step budget gives
// the same verdict; only checkers/driver knows cores and seconds.

#include "checkers/history_table.h"

#include <array>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

enum class Verdict : std::uint8_t { kValid, kUnknown, kInvalid };

/// "valid", "unknown", "invalid".
[[nodiscard]] std::string_view to_text(Verdict verdict);
/// Invalid outranks unknown outranks valid.
[[nodiscard]] Verdict worst(Verdict a, Verdict b);

/// What a check may spend. When any of it is used up the verdict is unknown with the reason, never valid.
struct Budget {
  std::uint64_t steps_max = std::numeric_limits<std::uint64_t>::max();  ///< states visited, per key
  std::uint64_t bytes_max = std::numeric_limits<std::uint64_t>::max();  ///< memory of the search, per key
  std::function<bool()> stop;  ///< asked every few thousand steps; true: give up (deadline, signal)

  [[nodiscard]] bool stopped() const { return stop && stop(); }
};

/// One operation in the story of a violation.
struct WitnessStep {
  std::size_t invoke = 0;  ///< position in the history
  std::optional<std::size_t> complete;
  std::string text;        ///< a sentence: why it cannot come next, or what the state was after it
  bool bystander = false;  ///< among the guilty to explain them: it did nothing wrong itself
};

/// Why one operation comes before another.
enum class OrderReason : std::uint8_t {
  kWriteWrite,  ///< `to` wrote over what `from` wrote
  kWriteRead,   ///< `to` read what `from` wrote
  kReadWrite,   ///< `to` wrote over what `from` read
  kSession,     ///< `from` is earlier in the same session
  kRealTime,    ///< `from` was over when `to` began
  kObserved,    ///< somebody after `from` read the key from `to`, so `from` cannot have come later
};
inline constexpr std::array kOrderReasons = {OrderReason::kWriteWrite, OrderReason::kWriteRead,
                                             OrderReason::kReadWrite,  OrderReason::kSession,
                                             OrderReason::kRealTime,   OrderReason::kObserved};
/// "write-write", "write-read", "read-write", "session", "real-time", "observed".
[[nodiscard]] std::string_view to_text(OrderReason reason);

/// A dependency between two operations of a story, by the positions of their invocations.
struct WitnessEdge {
  std::size_t from = 0;
  std::size_t to = 0;
  OrderReason reason = OrderReason::kSession;
  Value key;                            ///< nil for kSession and kRealTime
  std::optional<std::size_t> observer;  ///< for kObserved
};

/// The smallest story of a violation that the checker can tell.
struct Witness {
  Value key;
  std::vector<WitnessStep> longest;  ///< the end of the longest order that could be built, last step last
  std::string state;                 ///< the state that order reached
  std::vector<WitnessStep>
      stuck;  ///< the guilty, and why they have no place; then who else is needed to tell of them
  std::vector<WitnessEdge> edges;  ///< of transactions: the dependencies that cannot all hold
  std::string why;                 ///< what is wrong, in a sentence; empty: the finding's `why` says it
  std::string summary = {};        ///< `why` without the anomaly's name, for headlines; it is not stored
  std::string anomaly = {};        ///< a code of docs/formats/store.md: "lost", "g-single-realtime", ...
  bool is_of_own_model = false;    ///< its operations mean what the user's model says; it is not stored
};

/// Something that a verdict does not cover: a code for programs, and a sentence for people.
/// docs/formats/store.md lists the codes.
struct Unchecked {
  std::string code;
  std::string text;

  friend bool operator==(const Unchecked&, const Unchecked&) = default;
};

struct Finding {
  std::string checker;  ///< its name: linearizable, ...
  Verdict verdict = Verdict::kUnknown;
  std::string why;                 ///< a sentence for people; for unknown the reason and what was spent
  std::vector<Witness> witnesses;  ///< one per violated key, at most a handful
  Value details;                   ///< figures: keys, operations, states visited
  std::string summary = {};        ///< as in Witness, for an invalid finding that has none
  std::string anomaly = {};        ///< the same; read it with anomaly_of
  std::vector<Unchecked> unchecked = {};
};

/// The code of the first witness, or else the finding's own. Empty unless the finding is invalid.
[[nodiscard]] std::string_view anomaly_of(const Finding& finding);
/// The code for an anomaly's name in the literature: "g1a" for "G1a", "write-co-read" for "WriteCORead".
[[nodiscard]] std::string anomaly_code(std::string_view name);

/// The finding as a run's verdict.json has it: docs/formats/store.md.
[[nodiscard]] Value to_value(const Finding& finding);

class Checker {
 public:
  Checker() = default;
  Checker(const Checker&) = delete;
  Checker& operator=(const Checker&) = delete;
  virtual ~Checker() = default;

  [[nodiscard]] virtual std::string_view name() const = 0;
  /// Requires: history.check_well_formed().
  [[nodiscard]] virtual Finding check(const HistoryTable& history, const Budget& budget) const = 0;
};

}  // namespace ordeal
