#pragma once
// Many registers, watched while their history is still being made: a monitor (register_monitor.h) for each
// key, fed with the events as they are recorded. It says at the first answer that no order explains which
// key, which operation and what is wrong, in memory that depends on how much goes on at once.
//
// Keys and values are known by words of 64 bits that are made of their text, so that none of it has to be
// kept. Two of a thousand values share their word once in 10^13 such registers; nothing rests on it, because
// the whole history is checked in the end.

#include "checkers/flat_map.h"
#include "checkers/linearizability/register_monitor.h"
#include "common/op.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal {

struct LiveViolation {
  std::string_view what;    ///< "stale read", "lost update" and the like
  Op answer;                ///< the first that no order explains
  std::int64_t invoke = 0;  ///< index of its invocation
};

/// "1.203s: stale read of key r4".
[[nodiscard]] std::string to_text(const LiveViolation& violation);

/// Reads, writes and compare-and-sets, whose rules are those of the linearizable checker for registers. Of a
/// compare-and-set that did not match and does not say what it saw, nothing is concluded. Requires: no value
/// is written twice to a key, and nil, which a key holds first, only with `has_deletes`.
class LiveRegisters {
 public:
  /// A delete is a write of nil. Nobody can tell which one a read of nil has seen, so from a key's first
  /// delete on, such reads are left to the check of the whole history. A value that outlives a delete is
  /// still found.
  explicit LiveRegisters(bool has_deletes = false) : has_deletes_(has_deletes) {}
  LiveRegisters(LiveRegisters&&) = default;
  LiveRegisters& operator=(LiveRegisters&&) = default;

  /// The next event of the history. Faults are passed over. After a violation it takes no notice any more.
  void take(const Op& op);
  /// The key is forgotten as soon as nothing is open on it. Requires: no operation is invoked on it any more.
  void retire(const Value& key);

  [[nodiscard]] const std::optional<LiveViolation>& violation() const { return violation_; }
  /// Memory used, in bytes.
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Register {
    Register();

    RegisterMonitor monitor;
    std::uint32_t open = 0;  ///< operations
    bool retired = false;
    bool had_delete = false;
  };
  using Registers = std::map<std::uint64_t, Register>;
  struct Open {
    Registers::iterator on;
    std::int64_t invoke = 0;
    MonitoredAction action;
  };

  void invoke(const Op& op);
  void complete(const Op& op);

  bool has_deletes_;
  Registers registers_;  ///< by key
  FlatMap<Open> open_;   ///< by process
  std::optional<LiveViolation> violation_;
};

}  // namespace ordeal
