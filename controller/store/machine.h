#pragma once
// What machine this is, for run.json: figures from different machines, or from one disk in two moods, do not
// compare.

#include "controller/store/run_info.h"

#include <map>
#include <string>

namespace ordeal::report {

/// Cores, memory, kernel and distribution. The rate of fdatasync belongs to a disk and is measured elsewhere.
[[nodiscard]] MachineInfo describe_machine();

/// What the processors that this process may use have done since the machine started.
struct ProcessorTime {
  std::uint64_t busy = 0;
  std::uint64_t all = 0;
};
[[nodiscard]] ProcessorTime read_processor_time();

/// This build: ordeal's version, the commit where it is known, the compiler.
[[nodiscard]] std::map<std::string, std::string> build_versions();
/// Ordeal's version and commit. Without the compiler, because results do not depend on it.
[[nodiscard]] std::string build_name();

}  // namespace ordeal::report
