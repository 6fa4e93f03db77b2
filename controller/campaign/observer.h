#pragma once
// Progress of a run. A simulated run calls only `progress`, with the virtual time as `elapsed` and the
// operations as `invoked`.

#include "controller/run/run_loop.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <string>

namespace ordeal::campaign {

enum class NoteKind : std::uint8_t {
  kSetup,    ///< before the load: dead runs that were removed, changes to the plan
  kRun,      ///< during the run: what the user should know
  kCleanup,  ///< a process or resource that did not go away cleanly
  kStep,     ///< what every run does: faults, heals, leader changes
  kCommand,  ///< a line that the user will copy, so it must stay whole
};

/// Called in the thread and process of whoever started the run. A slow observer does not delay the run.
/// Arguments are valid during the call only. This class itself ignores everything.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  /// The run has a directory, and its cluster is about to start.
  virtual void started(const report::RunInfo& /*info*/, const std::filesystem::path& /*directory*/) {}
  /// A few times a second.
  virtual void progress(const RunProgress& /*progress*/) {}
  virtual void note(NoteKind /*kind*/, const std::string& /*text*/) {}
  /// The cluster is down, and the checkers start on a history of this length.
  virtual void checking(std::uint64_t /*events*/) {}
  /// A further copy of an application starts. Returns its observer, which must live as long as this.
  [[nodiscard]] virtual Observer& further_copy(std::uint32_t /*number*/) {
    static Observer nobody;
    return nobody;
  }
};

}  // namespace ordeal::campaign
