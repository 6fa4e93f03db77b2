#pragma once
// The port of mechanisms: one way to strike, for one or several kinds of faults. A mechanism is told all
// faults that are wanted of it and makes exactly these be in force, so faults compose in one place: removing
// one of two changes nothing that the other wants. mechanisms.cc lists them.
//
// Order of every strike: (1) the mechanism tells the guard what must be undone, (2) it strikes and reads
// back. Order of every heal: (1) it takes the fault away and reads back, (2) it tells the guard that nothing
// is left. So there is no moment in which a fault is in force and the guardian does not know.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/json.h"

#include <boost/json/object.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

/// What a fault is. The lease is not part of it: the same fault with another lease is a renewal.
struct FaultBody {
  std::string kind;             ///< "partition"
  boost::json::object members;  ///< those of its kind, as Mechanism::read gave them

  friend bool operator==(const FaultBody&, const FaultBody&) = default;
};

struct WantedFault {
  std::string id;
  FaultBody body;
  MonotonicTime deadline;

  friend bool operator==(const WantedFault&, const WantedFault&) = default;

  [[nodiscard]] bool has(std::string_view member) const { return body.members.contains(member); }
  [[nodiscard]] std::int64_t number_or(std::string_view member, std::int64_t otherwise) const {
    return has(member) ? body.members.at(member).get_int64() : otherwise;
  }
};

/// The time at which the last of them ends.
[[nodiscard]] inline MonotonicTime last_deadline(const std::vector<WantedFault>& faults) {
  return faults.empty() ? MonotonicTime()
                        : std::ranges::max_element(faults, {}, &WantedFault::deadline)->deadline;
}

/// A kind of fault, and whether it can be done on this machine.
struct FaultKind {
  std::string_view name;
  /// Of several that the kind has, in the words of docs/formats/plan.md; empty: it has none, or does them
  /// all.
  std::vector<std::string_view> shapes = {};
  Status possible = {};  ///< kUnsupported with the reason
};

/// What is seen of a fault that is wanted.
struct FaultSeen {
  Status in_force;               ///< why it is not
  boost::json::object counters;  ///< shown with the fault
};

/// What somebody else has to undo when the agent cannot.
struct UndoNote {
  std::string what;        ///< one line that Mechanism::undo understands; empty: nothing
  MonotonicTime deadline;  ///< at the latest, even if the agent lives
  /// The next agent needs it too, when the guardian is killed as well: it is kept in a file. False: undo()
  /// finds without a note what is left.
  bool lasting = false;

  friend bool operator==(const UndoNote&, const UndoNote&) = default;
};

/// Replaces the mechanism's note. On failure nobody would undo what comes: nothing may be struck.
using Guard = std::function<Status(const UndoNote& note)>;

class Mechanism {
 public:
  Mechanism() = default;
  Mechanism(const Mechanism&) = delete;
  Mechanism& operator=(const Mechanism&) = delete;
  virtual ~Mechanism() = default;

  /// One word, for the undo file.
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual std::vector<FaultKind> kinds() const = 0;

  /// The members of a fault's body but for `kind` and `ttl_ms`, in a form in which equal faults are equal.
  /// What is wrong with them refuses `body`.
  [[nodiscard]] virtual boost::json::object read(std::string_view kind, JsonObject& body) const = 0;
  /// kUnavailable: this fault contradicts one that is wanted already; the message names that.
  [[nodiscard]] virtual Status check(const WantedFault& /*fault*/,
                                     const std::vector<WantedFault>& /*others*/) const {
    return {};
  }

  /// Makes exactly these be in force; none: nothing. After an error the state is unknown: call again, also
  /// with none.
  [[nodiscard]] virtual Status set(const std::vector<WantedFault>& faults, const Guard& guard) = 0;
  /// The same members have these addresses now. The next set() rewrites what depends on them.
  virtual void set_peers(const Peers& /*peers*/) {}
  /// What the node has written so far must survive every later fault.
  [[nodiscard]] virtual Status make_durable() { return {}; }
  /// Looks at the machine, not at what set() believes. By the ids of the faults that were set last.
  [[nodiscard]] virtual Result<std::map<std::string, FaultSeen>> observe() = 0;

  /// Takes away what the note tells of: in the guardian, or in the next agent, there also without a note
  /// (empty). Knows nothing of what set() did since the agent began; doing it twice does no harm.
  [[nodiscard]] virtual Status undo(std::string_view what) const = 0;
  /// Whether something that a dying agent had under way may strike after its undo, so that this is repeated
  /// a little later. An iptables-restore that the agent had started may outlive it.
  [[nodiscard]] virtual bool may_strike_late(std::string_view /*what*/) const { return true; }
};

using Mechanisms = std::vector<std::unique_ptr<Mechanism>>;

}  // namespace ordeal::agent
