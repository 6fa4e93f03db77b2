#pragma once
// What runs have on an engine, found by label, and how it goes when their controllers are dead. Three lines:
// a caretaker, a process of its own, removes it as soon as the controller is gone; when both were killed the
// agents end by themselves; and the next run, or `ordeal doctor --clean`, sweeps.

#include "controller/env/docker/containers.h"
#include "controller/env/docker/engine.h"
#include "os/fd.h"

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::env::docker {

inline constexpr const char* kRunLabel = "ordeal.run";
inline constexpr const char* kControllerLabel = "ordeal.controller";
/// Of an agent in a container that is not ours: the id of that one.
inline constexpr const char* kTargetLabel = "ordeal.target";
/// Of the same: the body of the update that restores that container's limit of processor time.
inline constexpr const char* kCpuLabel = "ordeal.cpu";
/// The file that gets what the container writes.
inline constexpr const char* kLogLabel = "ordeal.log";

/// This process, so that others can tell whether it still lives.
[[nodiscard]] std::string controller_name();
enum class Life { kAlive, kDead, kUnknown };
/// Of the process that gave this name; unknown when it is, or was, where we cannot look.
[[nodiscard]] Life life_of(std::string_view controller);

/// Lets go of containers that are not ours, removes all that are, whose logs are kept, then the networks. The
/// first thing that did not work, if any.
[[nodiscard]] Status remove_run(const Engine& engine, const std::string& run);

struct Swept {
  std::vector<std::string> runs;    ///< dead ones, removed
  std::vector<std::string> images;  ///< of older builds, removed
};
/// Removes what dead runs have left, and images that nobody has used for a day.
[[nodiscard]] Result<Swept> sweep(const Engine& engine);

/// The same on the engine that DOCKER_HOST names, in words.
[[nodiscard]] Result<std::vector<std::string>> clean();

/// A process that lives as long as this one, and then does `duty` once.
class Caretaker {
 public:
  Caretaker() = default;
  /// Requires: no other thread.
  explicit Caretaker(const std::function<void()>& duty);
  Caretaker(Caretaker&& other) noexcept = default;
  Caretaker& operator=(Caretaker&& other) noexcept = default;
  ~Caretaker() { dismiss(); }

  /// It has nothing more to do.
  void dismiss();

 private:
  os::Fd lifeline_;
  pid_t pid_ = -1;
};

/// One that removes this run. Requires: no other thread.
[[nodiscard]] Caretaker take_care_of(const Engine& engine, const std::string& run);

}  // namespace ordeal::env::docker
