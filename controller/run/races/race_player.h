#pragma once
// Makes one play: it sends the requests, has a database's agent hold a call or lose its reply, and reads the
// change. The hold is a `request` fault, but the history has it only as a part of the play.
//
//   begin -> inject -> first request -> hold -> release -> second request -> end -> read, until it is still

#include "controller/run/examiner/examiner_clients.h"
#include "controller/run/fault_runner.h"
#include "controller/run/races/race_schedule.h"

#include <array>

namespace ordeal {

class RacePlayer {
 public:
  /// Whom a play asks, and with what.
  struct Cast {
    std::array<NodeId, 2> entries;  ///< The two requests go to these nodes.
    std::array<std::string, 2> marks;
    std::vector<NodeId> stores;  ///< The calls to these nodes can be listed.
    NodeId reader;               ///< The reader never changes, because its client program remembers the rows.
  };

  /// The references must outlive this.
  RacePlayer(const Plan& plan, ClientPool& pool, FaultRunner& faults, const RaceSchedule& schedule,
             ExaminerClients::Record record)
      : plan_(plan),
        faults_(faults),
        schedule_(schedule),
        requests_(pool, std::move(record)),
        reads_(pool, nullptr) {}

  /// Requires: no play is under way.
  void begin(PlayOrder order, Cast cast, Now now, RunOutput& output);
  [[nodiscard]] bool is_playing() const { return stage_ != Stage::kIdle; }
  /// Gives the play once it has ended.
  [[nodiscard]] std::optional<RacePlay> run_due(Now now, RunOutput& output);
  /// Returns why no call can be held in this environment, or an empty text if nothing has shown that.
  [[nodiscard]] const std::string& why_no_holds() const { return why_no_holds_; }

  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return requests_.owns(slot) || reads_.owns(slot); }
  void ended(ClientPool::Ended ended) {
    (requests_.owns(ended.slot) ? requests_ : reads_).ended(std::move(ended));
  }
  void result(const EnvironmentResult& result);
  void stop(RunOutput& output);

 private:
  enum class Stage : std::uint8_t {
    kIdle,
    kBegin,
    kInject,
    kFirst,
    kHold,
    kHoldReply,
    kRelease,
    kSecond,
    kEnd,
    kRead,
    kDone
  };

  void enter(Stage next);
  /// Each gives true if it has entered the next stage.
  bool run_begin(RunOutput& output);
  bool run_inject(Now now, RunOutput& output);
  bool run_first(Now now, RunOutput& output);
  bool run_hold(MonotonicTime now, RunOutput& output);
  bool run_hold_reply(MonotonicTime now, RunOutput& output);
  bool run_release(MonotonicTime now);
  bool run_end(MonotonicTime now, RunOutput& output);
  bool run_read(Now now, RunOutput& output);
  bool run_stage(Now now, RunOutput& output);

  void send_next(Now now, RunOutput& output);
  void ask_reader(const char* f, Now now, RunOutput& output);
  void ask_agents(decltype(EnvironmentRequest::verb) verb, RunOutput& output);
  /// `holds_reply`: the held call passes, and its reply is held instead.
  void apply_fault(bool holds_reply, RunOutput& output);
  void remove_fault(RunOutput& output);
  void take_totals(const Value& totals);
  /// All requests so far have ended, and their work in the background has had its time.
  [[nodiscard]] bool has_rested(MonotonicTime now) const;

  const Plan& plan_;
  FaultRunner& faults_;
  const RaceSchedule& schedule_;
  ExaminerClients requests_;
  ExaminerClients reads_;
  FaultId fault_;  ///< This is the latest hold. A run of races has no other faults.
  std::string why_no_holds_;

  // These members belong to the current play.
  Stage stage_ = Stage::kIdle;
  PlayOrder order_;
  Cast cast_;
  Value before_;  ///< The request's step `before` has printed this.
  bool is_injected_ = false;
  bool is_removing_ = false;
  std::optional<EnvironmentRequestId> asked_;
  std::optional<EnvironmentResult> answer_;
  std::size_t sent_ = 0;
  std::size_t ended_ = 0;
  bool has_second_ended_ = false;
  MonotonicTime last_end_;
  MonotonicTime held_since_;
  /// This many calls stood behind the held one before the second request was sent.
  std::int64_t queued_at_hold_ = 0;
  std::optional<MonotonicTime> reply_held_since_;
  MonotonicTime next_read_;
  /// Every reading since then has shown the same change.
  std::optional<MonotonicTime> still_since_;
};

}  // namespace ordeal
