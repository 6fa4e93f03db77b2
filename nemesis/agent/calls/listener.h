#pragma once
// Answers the node's file calls (os/file_call_filter.h), in a thread of its own. A call passes three steps:
//
// 1. If the controller waits for its point, it is held until the controller releases it.
// 2. A disk fault may delay it, fail it or cut it short.
// 3. What it is about to change is saved for a power loss, and it goes on.
//
// All members but `start` and `stop` may be called from any thread.

#include "nemesis/agent/calls/call_faults.h"
#include "nemesis/agent/calls/call_points.h"
#include "nemesis/agent/calls/exit_evidence.h"
#include "nemesis/agent/calls/sends.h"
#include "nemesis/agent/calls/unsynced_changes.h"

#include <condition_variable>
#include <functional>
#include <list>
#include <mutex>
#include <thread>

namespace ordeal::agent {

/// The body of `PUT /file-calls`.
struct WantedHolds {
  Duration elapsed;  ///< since the start of the load
  Duration lease;    ///< of a hold. When one expires, the controller is gone, and nothing more is held.
  std::vector<FilePoint> points;
  std::vector<std::int64_t> released;
  std::vector<WantedSend> sends = {};
  bool lists_sends = false;
};
[[nodiscard]] Result<WantedHolds> parse_wanted_holds(std::string_view body);

class FileCallListener {
 public:
  /// `spared`: as for UnsyncedChanges.
  FileCallListener(const std::string& data, const std::string& spared)
      : data_(data), changes_(data_, spared) {}
  FileCallListener(const FileCallListener&) = delete;
  FileCallListener& operator=(const FileCallListener&) = delete;
  ~FileCallListener() { stop(); }

  /// From now on a supervisor with this pid file can submit its replica. `possible`: why it may not.
  void start(const std::string& pid_file, Status possible);
  /// Hands the calls over to the standby of the node's supervisor.
  void stop();
  /// kUnsupported says why the node's calls do not come here.
  [[nodiscard]] Status is_listening() const;

  /// The load begins, so a failure of the node is no longer one to start. Returns what became of io_uring:
  /// "unused", "refused" or "allowed".
  std::string_view end_start();

  void set_holds(const WantedHolds& wanted);
  /// Calls `tell` once, with the calls that are newly held, or after a second without any.
  void await_held(std::function<void(const boost::json::object&)> tell);
  [[nodiscard]] boost::json::object counts() const;

  /// A new fault ends all holds, because it counts as active only once the program has met it. So does one of
  /// the clock, if `has_other_new`.
  void set_faults(const std::vector<WantedFault>& faults, bool has_other_new = false);
  [[nodiscard]] FaultSeen observe(const std::string& fault) const;

  /// Unless a call is held already, waits a moment for the node's next sync and holds it. A real disk tears
  /// mostly during a sync, but here a sync is complete once it is let go. A durable write counts as a sync:
  /// it stores its bytes, and does not return.
  void hold_next_sync();
  /// Gives `use` the unsynced changes, while no call is answered.
  template <class Use>
  auto with_changes(Use use) {
    const std::scoped_lock lock(mutex_);
    return use(changes_);
  }

 private:
  /// No filter sees the requests of io_uring, and most programs do without it if it is refused. It is refused
  /// only to a node that first asks while it starts, because a later failure would count as a crash.
  enum class Ring : std::uint8_t { kUnused, kRefused, kAllowed };
  enum class Stage : std::uint8_t {
    kHeld,
    kDelayed,
    kBeforePowerLoss,
    kSent,  ///< a send that has gone on with unsynced data. Until its release, no sync does
    kBehindSend,
  };
  struct Waiting {
    FileCall call;
    Stage stage;
    MonotonicTime until;
    std::int64_t hold = 0;  ///< its number, while it is held
    CallFate fate = {};
    std::optional<std::int64_t> written = {};  ///< the result of a durable write that is withheld
  };

  // These run with the lock.
  void serve();
  void greet_replica();
  void accept_replica();
  void end_replica();
  void take_call();
  /// False: no trigger waits for this call as a send.
  [[nodiscard]] bool hold_send(FileCall& call, MonotonicTime now);
  [[nodiscard]] bool has_sent_unsynced() const;
  void judge(FileCall call, std::optional<CallFate> fate);
  void finish(FileCall call, const CallFate& fate);
  /// Carries out a durable write in its caller's place, unless it is another call.
  void write_without_return(Waiting& waiting);
  /// Moves on the waiting calls that `is_due` accepts.
  void release(const std::function<bool(const Waiting&)>& is_due);
  void tell_held();
  [[nodiscard]] std::optional<MonotonicTime> next_deadline() const;

  const DataRoot data_;
  os::Fd server_;
  os::Fd wake_;
  std::thread thread_;

  mutable std::mutex mutex_;  ///< for all below
  std::condition_variable call_waits_;
  bool is_stopping_ = false;
  bool has_started_ = false;
  Ring ring_ = Ring::kUnused;
  ExitEvidence evidence_;  ///< of the last replica
  Status possible_;
  Status listening_ = Error{ErrorCode::kUnsupported, "the node was started without the filter of file calls"};
  os::Fd greeted_;     ///< a new replica that has not answered yet, perhaps because it is paused
  os::Fd supervisor_;  ///< the connection to the standby of the present replica
  os::Fd calls_;       ///< its seccomp listener
  std::string root_;   ///< as for read_file_call
  std::list<Waiting> waiting_;
  DescriptorLinks links_;
  SendReader sends_;
  CallPoints points_;
  SendPoints send_points_;
  CallFaults faults_;
  UnsyncedChanges changes_;
  std::optional<MonotonicTime> load_start_;
  WantedHolds holds_;
  std::int64_t last_hold_ = 0;
  boost::json::array untold_;  ///< held calls
  std::function<void(const boost::json::object&)> tell_;
  MonotonicTime tell_by_;
  MonotonicTime holds_syncs_until_;
};

}  // namespace ordeal::agent
