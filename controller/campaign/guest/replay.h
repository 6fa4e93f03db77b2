#pragma once
// `ordeal replay`: plays the run of a guest again, and compares the two.

#include "controller/campaign/guest/machine.h"

namespace ordeal::campaign {

struct Moment {
  Duration time;  ///< in whole milliseconds
  NodeId node;
};
/// Before the write that the violation is about was invoked, or else the offending operation. Of a crash,
/// shortly before it. None: the run is not invalid.
[[nodiscard]] std::optional<Moment> moment_before_violation(const report::VerdictRecord& verdict,
                                                            const HistoryTable& history);

class Replay {
 public:
  /// `path` is the run's folder, or a file in it. kInvalidArgument: it is not the finished run of a guest.
  [[nodiscard]] static Result<Replay> read(std::filesystem::path path);

  /// As it is stored.
  [[nodiscard]] const RunResult& run() const { return run_; }

  /// Finds the run's QEMU, image and system folder, or else says what differs.
  [[nodiscard]] Status prepare(Observer& observer);

  /// The guest's files go to the folder `output`. Without a stop, the whole history, the verdict and the logs
  /// must be the same. With one, the history up to it must, and `reached` is called only then. kCorruption
  /// says where they differ. Gives the shell's exit code. Requires: prepare.
  [[nodiscard]] Result<int> play(const std::filesystem::path& output, std::optional<GuestStop> stop,
                                 Observer& observer) const;

 private:
  RunResult run_;
  Recording recording_;
  std::optional<env::vm::Image> image_;
};

}  // namespace ordeal::campaign
