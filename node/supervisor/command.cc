#include "node/supervisor/command.h"

#include "node/supervisor/children.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>

namespace ordeal::supervisor {
namespace {

constexpr int kCommandMissing = 127;
constexpr int kCommandKilled = 137;
constexpr int kCommandLookMs = 5;

void take_variables() {
  for (std::string entry; std::getline(std::cin, entry, '\0') && !entry.empty();) {
    const std::string name = entry.substr(0, entry.find('='));
    if (name.size() == entry.size()) continue;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread
    setenv(name.c_str(), entry.c_str() + name.size() + 1, name == "MARK" ? 1 : 0);
  }
}

[[noreturn]] void become_command(char** command) {
  close(STDIN_FILENO);
  open("/dev/null", O_RDONLY);  // Ignored: it then has no input either.
  execvp(command[0], command);
  std::perror(command[0]);
  _exit(kCommandMissing);
}

}  // namespace

int run_command(unsigned seconds, char** command) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  take_variables();
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t child = fork();
  if (child == 0) become_command(command);
  if (child < 0) {
    std::perror("fork");
    return EXIT_FAILURE;
  }
  pollfd input{STDIN_FILENO, POLLIN, 0};
  do {
    int status = 0;
    if (waitpid(child, &status, WNOHANG) == child)
      return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  } while (poll(&input, 1, kCommandLookMs) <= 0 && std::chrono::steady_clock::now() < end);
  end_children();
  return kCommandKilled;
}

}  // namespace ordeal::supervisor
