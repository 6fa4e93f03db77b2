#pragma once
// Whether the process that writes a run still lives: it holds a lock on a hidden file in the run's directory,
// which the kernel lets go when the process ends, however it ends.

#include <cstdint>
#include <filesystem>
#include <memory>

namespace ordeal::report {

class RunLock {
 public:
  /// Makes the file and locks it. Null where that cannot be done, as on some network file systems.
  [[nodiscard]] static std::shared_ptr<RunLock> take(const std::filesystem::path& run);
  RunLock(const RunLock&) = delete;
  RunLock& operator=(const RunLock&) = delete;
  /// The file goes with the lock.
  ~RunLock();

  enum class Holder : std::uint8_t { kLives, kDead, kUnknown };
  /// kUnknown when there is no such file: the run ended in order, or an earlier release wrote it.
  [[nodiscard]] static Holder look(const std::filesystem::path& run);

 private:
  RunLock(int descriptor, std::filesystem::path file) : descriptor_(descriptor), file_(std::move(file)) {}

  int descriptor_;
  std::filesystem::path file_;
};

}  // namespace ordeal::report
