// ordeal-supervisor: runs one node of any system. Static, so that it works in an image that has no shell.

#include "node/supervisor/assertion_relay.h"
#include "node/supervisor/command.h"
#include "node/supervisor/container.h"
#include "node/supervisor/orders.h"
#include "node/supervisor/pid_note.h"
#include "node/supervisor/run_task.h"
#include "node/supervisor/snapshot.h"
#include "node/supervisor/stored_files.h"
#include "node/supervisor/supervise.h"
#include "os/file_call_filter.h"
#include "os/node_data.h"
#include "os/version.h"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

namespace {

constexpr int kBadArguments = 254;
constexpr const char* kUsage =
    "Usage: ordeal-supervisor --task FILE --pid-file FILE\nRun the processes that the task file lists. "
    "`ordeal run` writes that file.\nSIGUSR1 restarts processes that have exited. SIGTERM stops all of "
    "them.\nWith --assertions FILE, append the programs' assertions to FILE and not to standard error.\n"
    "With only --orders FILE, execute the command that `ordeal run` wrote for a pod.\n"
    "With --container PID-FILE SETTING... -- COMMAND..., supervise the program of a container.\n"
    "With --pre-stop PID-FILE COMMAND..., run a container's preStop command, which may end its program.\n"
    "With --command SECONDS COMMAND..., run a command until its time or this program's input ends.\n"
    "With only --snapshot FILE, print a copy of a database of SQLite that may be in use.\n"
    "With --list sqlite, --list volumes or --list marked FOLDER MARK, print such files of this container.\n"
    "With only --read-entrypoints, print the command of each container that starts in this pod.\n";

int refuse(const std::string& why, const char* usage = "") {
  std::fprintf(stderr, "ordeal-supervisor: %s\n%s", why.c_str(), usage);
  return kBadArguments;
}

ordeal::supervisor::Task task_in(const std::string& file) {
  std::ifstream stream(file);
  std::ostringstream text;
  text << stream.rdbuf();
  if (!stream) _exit(refuse("cannot read " + file));
  const ordeal::supervisor::ReadTask read = ordeal::supervisor::read_task(text.str());
  if (!read.problem.empty()) _exit(refuse(file + ": " + read.problem));
  return read.task;
}

void run(const std::string& file, const std::string& pid_file) {
  const ordeal::supervisor::Task first = task_in(file);
  const std::string later = first.folder + ordeal::os::kLaterTaskSuffix;
  _exit(ordeal::supervisor::run_task(access(later.c_str(), F_OK) == 0 ? task_in(later) : first, pid_file));
}

int supervise_program(ordeal::supervisor::Supervision supervision, const std::string& assertions) {
  ordeal::supervisor::AssertionRelay relay(supervision.pid_file, assertions);
  supervision.exits_when_asked = false;
  supervision.follow_files = [&](bool has_ended) { return relay.follow(has_ended); };
  return ordeal::supervisor::supervise(supervision);
}

int supervise_container(const std::string& pid_file, const std::vector<std::string>& words) {
  const ordeal::supervisor::ReadTask read = ordeal::supervisor::container_task(words);
  if (!read.problem.empty()) return refuse(read.problem, kUsage);
  if (!read.task.file_calls.empty()) setenv(ordeal::os::kFileCallsVariable, read.task.file_calls.c_str(), 1);
  // The program shares this stream, and may have left a line unfinished.
  const auto log = [](const std::string& line) {
    std::fprintf(stderr, "\n%s%s\n", ordeal::supervisor::kLogPrefix, line.c_str());
  };
  return supervise_program(
      {.pid_file = pid_file,
       .become_replica = [&] { _exit(ordeal::supervisor::run_task(read.task, pid_file)); },
       .log = log,
       .platform_signal = ordeal::supervisor::signal_number(read.task.stop)},
      "");
}

int list_files(const std::vector<std::string>& words) {
  const std::vector<ordeal::supervisor::Mount> mounts = ordeal::supervisor::container_mounts();
  std::string problem;
  if (words.size() == 1 && words[0] == "sqlite") {
    print_sqlite_files(mounts, std::cout);
  } else if (words.size() == 1 && words[0] == "volumes") {
    print_volumes(mounts, std::cout);
  } else if (words.size() == 3 && words[0] == "marked") {
    problem = print_marked_files(mounts, {words[1], words[2]}, std::cout);
  } else {
    return refuse("--list takes sqlite, volumes, or marked FOLDER MARK", kUsage);
  }
  if (!std::cout.flush()) problem = "cannot print the list";
  return problem.empty() ? 0 : refuse(problem);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::string(argv[1]) == "--list") return list_files({argv + 2, argv + argc});
  if (argc > 2 && std::string(argv[1]) == "--container")
    return supervise_container(argv[2], {argv + 3, argv + argc});
  if (argc > 3 && std::string(argv[1]) == "--pre-stop") {
    std::ofstream(ordeal::supervisor::stopping_file(argv[2])).close();
    execvp(argv[3], argv + 3);
    std::perror(argv[3]);
    return kBadArguments;
  }
  if (argc > 3 && std::string(argv[1]) == "--command")
    return ordeal::supervisor::run_command(static_cast<unsigned>(std::strtoul(argv[2], nullptr, 10)),
                                           argv + 3);
  if (argc == 3 && std::string(argv[1]) == "--snapshot") {
    const std::string problem = ordeal::supervisor::print_snapshot(argv[2]);
    return problem.empty() ? 0 : refuse(problem);
  }
  if (argc == 2 && std::string(argv[1]) == "--read-entrypoints")
    return refuse(ordeal::supervisor::read_entrypoints());
  if (argc == 3 && std::string(argv[1]) == "--orders")
    return refuse(argv[2] + (": " + ordeal::supervisor::follow_orders(argv[2])));
  std::string task;
  std::string pid_file;
  std::string assertions;
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    if (word == "--help" || word == "-h") {
      std::fputs(kUsage, stdout);
      return 0;
    }
    if (word == "--version") {
      std::printf("ordeal-supervisor %s\n", ordeal::os::version_and_commit());
      return 0;
    }
    std::string* into = word == "--task"         ? &task
                        : word == "--pid-file"   ? &pid_file
                        : word == "--assertions" ? &assertions
                                                 : nullptr;
    if (into == nullptr) return refuse("unknown argument '" + word + "'", kUsage);
    if (i + 1 == argc) return refuse("a value is missing after '" + word + "'", kUsage);
    *into = argv[++i];
  }
  if (task.empty() || pid_file.empty()) return refuse("--task and --pid-file are required", kUsage);
  const auto log = [](const std::string& line) {
    std::fprintf(stderr, "%s%s\n", ordeal::supervisor::kLogPrefix, line.c_str());
  };
  return supervise_program({pid_file, [&] { run(task, pid_file); }, log}, assertions);
}
