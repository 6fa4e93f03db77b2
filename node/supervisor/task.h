#pragma once
// What one node of a system runs, as the controller writes it down: files, steps and processes, in JSON. Read
// anew at every start, so that addresses may have changed.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::supervisor {

struct Step {
  std::vector<std::string> command;  ///< [0] is a path, or is looked for in PATH
};

struct TaskProcess {
  std::string name;
  std::vector<std::string> command;
  std::string log;                ///< its output is appended here
  std::vector<int> restart = {};  ///< the exit codes after which it is started again
};

struct TaskFile {
  std::string path;
  std::string text;
  std::optional<std::uint32_t> mode = {};  ///< none: as the umask has it
};

struct Task {
  std::string user;                      ///< empty: as we are
  std::string folder;                    ///< working folder; made, and the user's
  std::vector<std::string> environment;  ///< NAME=VALUE, added to ours
  std::vector<TaskFile> files;           ///< written once
  std::vector<Step> before_first_start;
  std::vector<TaskProcess> processes;
  std::vector<Step> after_first_start;
  std::string started_note;  ///< a file that is there once the first start went well
  std::string steps_log;     ///< what the steps print
  int step_seconds =
      60;  ///< a step that fails is tried every second for so long: a standby waits for its primary
  int stop_seconds = 8;       ///< then the processes are killed
  std::string stop = "TERM";  ///< name of the signal that asks the processes to stop
  /// Its one process is treated as a container's first: it alone gets the signal to stop, and all that it has
  /// started ends with it.
  bool is_container = false;
  std::string file_calls = {};       ///< of a container: os::kFileCallsVariable for its supervisor
  bool is_spare = false;             ///< it has no processes, and only waits
  std::vector<std::string> emptied;  ///< file systems in memory, which a container loses at each start
};

/// The task, and empty; or what is wrong.
struct ReadTask {
  Task task;
  std::string problem;
};
[[nodiscard]] ReadTask read_task(const std::string& text);

/// {"command": [...], "stop": 15}, for container.h.
[[nodiscard]] std::string entrypoint_line(const std::vector<std::string>& command, int stop);

/// 0: there is no such signal. "INT", "TERM", "QUIT", "HUP", "USR1", "USR2", "KILL", or a number.
[[nodiscard]] int signal_number(const std::string& name);

}  // namespace ordeal::supervisor
