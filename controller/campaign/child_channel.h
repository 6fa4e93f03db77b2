#pragma once
// Carries the progress and the outcome of a real run from the child process to its parent. It is a log in
// memory that both processes share, so a parent that is slow or stopped never blocks the run.

#include "common/result.h"
#include "controller/campaign/observer.h"
#include "controller/campaign/result.h"
#include "os/fd.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal::campaign {

/// Made before the fork. The child calls the Observer's functions and `finished`. The parent calls `replay`.
class ChildChannel final : public Observer {
 public:
  ChildChannel();
  /// False: the kernel refused the memory or the descriptor.
  [[nodiscard]] bool open() const { return file_.open(); }

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override;
  void progress(const RunProgress& progress) override;
  void note(NoteKind kind, const std::string& text) override;
  void checking(std::uint64_t events) override;
  /// Sends the error, or the part of the result that the store lacks.
  void finished(const Result<RunResult>& result);

  /// Passes on what the child has sent since the last call.
  void replay(Observer& observer);
  /// `replay` in two steps, for an observer on another machine.
  [[nodiscard]] Bytes take_sent();
  void replay(std::string_view sent, Observer& observer);
  /// What `finished` sent, once it has been replayed: a result without verdict, info and history.
  [[nodiscard]] const std::optional<Result<RunResult>>& outcome() const { return outcome_; }
  /// The length of the history, once the checkers have started.
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  void send(std::string_view message);
  void deliver(std::string_view message, Observer& observer);

  os::Fd file_;
  std::int64_t offset_ = 0;  ///< of the first byte that the parent has not read
  Bytes unread_;             ///< the beginning of a message
  std::uint64_t events_ = 0;
  std::optional<Result<RunResult>> outcome_;
};

}  // namespace ordeal::campaign
