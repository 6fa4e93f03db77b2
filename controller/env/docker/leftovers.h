#pragma once
// What runs have on an engine, found by label, and how it goes when their controllers are dead. Three lines:
// a caretaker, a process of its own, removes it as soon as the controller is gone; when both were killed the
// agents end by themselves; and the next run, or `ordeal doctor --clean`, sweeps.

#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/docker/containers.h"
#include "controller/env/docker/engine.h"

#include <string>
#include <vector>

namespace ordeal::env::docker {

/// Of an agent in a container that is not ours: the id of that one.
inline constexpr const char* kTargetLabel = "ordeal.target";
/// Of the same: the body of the update that restores that container's limit of processor time.
inline constexpr const char* kCpuLabel = "ordeal.cpu";
/// Labels cannot change, so the name of such an agent says what its run has done to that container. It ends
/// in a mark for each change, which is added before the change is made.
inline constexpr const char* kPausedMark = ".paused";
/// The mark for the limit that this body of an update sets.
[[nodiscard]] std::string cpu_mark(std::string update);
/// The file that gets what the container writes.
inline constexpr const char* kLogLabel = "ordeal.log";

/// For everything that this process makes for the run.
[[nodiscard]] inline Labels labels_of_run(const std::string& run) {
  return {{kRunLabel, run}, {kControllerLabel, controller_name()}};
}

/// Lets go of containers that are not ours, removes all that are, whose logs are kept, then the volumes,
/// the images and the networks. The
/// first thing that did not work, if any.
[[nodiscard]] Status remove_run(const Engine& engine, const std::string& run);

struct Swept {
  std::vector<std::string> runs;    ///< dead ones, removed
  std::vector<std::string> images;  ///< of older builds, removed
};
/// Removes what dead runs have left, and images that nobody has used for a day.
[[nodiscard]] Result<Swept> sweep(const Engine& engine);

/// The same on the engine that the `docker` command uses, in words.
[[nodiscard]] Result<std::vector<std::string>> clean();

/// One that removes this run. Requires: no other thread.
[[nodiscard]] Caretaker take_care_of(const Engine& engine, const std::string& run);

}  // namespace ordeal::env::docker
