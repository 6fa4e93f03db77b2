#pragma once
// The agent itself: takes requests, asks the reconciler which faults are wanted, has the mechanisms put them
// in force, and keeps the guardian's list true. Runs on one thread; requests wait for each other. mechanism.h
// says in which order things are done.

#include "nemesis/agent/guardian.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/reconciler.h"
#include "nemesis/agent/undo_file.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::agent {

enum class FaultState : std::uint8_t { kInForce, kAbsent, kFailed };
/// "in-force", "absent", "failed".
[[nodiscard]] std::string_view to_text(FaultState state);

/// The answer to a PUT or DELETE.
struct FaultAnswer {
  std::string fault;
  std::string kind;  ///< empty: there was no such fault
  FaultState state = FaultState::kAbsent;
  MonotonicTime asked;
  MonotonicTime done;
};

/// One fault as desired and as observed.
struct FaultView {
  FaultAnswer answer;
  std::string reason;  ///< why it is not in force, when failed
  Duration expires_in;
  boost::json::object members;  ///< of its body, then what its mechanism counted
};

class Service {
 public:
  /// `mechanisms` must outlive it; nobody else uses them meanwhile.
  Service(Mechanisms& mechanisms, Guardian guardian, UndoFile undo_file, Metrics& metrics);

  /// Undoes what an agent before us has left: only what carries our name. Call once, first.
  [[nodiscard]] Status recover();

  /// On failure nothing of it is in force: the set of faults is as it was before. kUnsupported: this machine
  /// cannot do it.
  [[nodiscard]] Result<FaultAnswer> put(const std::string& fault, const FaultBody& body, Duration lease);
  /// On failure the fault is no longer desired, and tick() tries again.
  [[nodiscard]] Result<FaultAnswer> remove(const std::string& fault);
  /// As remove, for all. Gives the answers for those that were there.
  [[nodiscard]] Result<std::vector<FaultAnswer>> remove_all();
  /// Without a guardian nothing is renewed: all faults are removed, and the error says so.
  [[nodiscard]] Status renew(Duration lease);
  /// Faults in force follow the members to these addresses. On failure tick() tries again.
  [[nodiscard]] Status set_peers(const Peers& peers);
  [[nodiscard]] Result<std::vector<FaultView>> list();

  /// Lets expired faults go and retries heals that failed.
  void tick();
  /// When tick() has something to do next; none: not before another request.
  [[nodiscard]] std::optional<MonotonicTime> next_tick() const;

 private:
  /// Hands every mechanism what is wanted of it, and goes on when one fails; the first error.
  [[nodiscard]] Status reconcile();
  /// Tells the undo file and the guardian.
  [[nodiscard]] Status note(const Mechanism& mechanism, const UndoNote& note);
  [[nodiscard]] Status arm();
  [[nodiscard]] FaultView view(const std::string& fault, const Reconciler::Entry& entry,
                               const FaultSeen& seen) const;

  Mechanisms& mechanisms_;
  Guardian guardian_;
  UndoFile undo_file_;
  Metrics& metrics_;

  Reconciler reconciler_;
  std::map<std::string, FaultAnswer> answers_;  ///< of the faults in reconciler_
  UndoList undo_;
  std::optional<MonotonicTime> retry_at_;  ///< set while a mechanism has not done what is wanted
};

}  // namespace ordeal::agent
