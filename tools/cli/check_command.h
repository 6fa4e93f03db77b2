#pragma once
// `ordeal check PATH`: judges a history that is already there, ours or another tool's.
// `ordeal convert` writes it for another tool.

#include <CLI/CLI.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::cli {

/// A quarter of what the machine has, and no more than 4096: others use it, too.
[[nodiscard]] std::uint64_t usual_memory_mb();

struct CheckCommandOptions {
  std::string path;                     ///< a history, or a run's directory in the store; "-": standard input
  std::vector<std::string> more_paths;  ///< each is checked by itself, after `path`
  std::string model;
  std::string model_program;  ///< the command of an own model
  std::string system;         ///< folder whose checker program may run; empty: none runs
  std::string format;
  double seconds = 60;
  std::uint64_t memory_mb = usual_memory_mb();
  std::uint64_t steps = 0;  ///< 0: no limit
  std::string certificate;  ///< file for what the verdict rests on; empty: none
  std::string minimise;     ///< file for the history without what its violation does not need; empty: none
  std::string report;       ///< file for the report, HTML; empty: none
};

/// The history of a run, if the path is its directory; else the path itself. A folder is no run when `format`
/// names one that has folders.
[[nodiscard]] std::string history_path(const std::string& path, const std::string& format);

void add_history_path(CLI::App& command, std::string& path);
/// Prints the verdict. Returns the exit code.
[[nodiscard]] int check_command(const CheckCommandOptions& options);

struct ConvertCommandOptions {
  std::string path;  ///< a history, or a run's directory in the store
  std::string format;
  std::string to;
  std::string output;
  std::uint64_t memory_mb = 4096;
};

/// Writes the file, or says what the format cannot express. Returns the exit code.
[[nodiscard]] int convert_command(const ConvertCommandOptions& options);

}  // namespace ordeal::cli
