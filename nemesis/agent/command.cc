#include "nemesis/agent/command.h"

#include "os/capture.h"
#include "os/spawn.h"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

namespace ordeal::agent {
namespace {

constexpr std::size_t kOutputSizeMax = 4 * 1024 * 1024;
constexpr std::size_t kErrorTextMax = 600;
/// Of our environment what the packet filter's tools need: where to lock, and where their extensions are.
constexpr std::array<const char*, 2> kPassedOn = {"XTABLES_LOCKFILE", "XTABLES_LIBDIR"};

std::vector<std::string> tool_environment() {
  std::vector<std::string> all = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C"};
  for (const char* name : kPassedOn) {
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
    if (value != nullptr) all.push_back(fmt::format("{}={}", name, value));
  }
  return all;
}

std::string one_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  std::replace(text.begin(), text.end(), '\n', ' ');
  if (text.size() > kErrorTextMax) text = text.substr(0, kErrorTextMax) + "...";
  return text;
}

Error failure(const std::string& name, int status, const std::string& errors) {
  const std::string end = WIFSIGNALED(status) ? fmt::format("was killed by signal {}", WTERMSIG(status))
                                              : fmt::format("failed with exit code {}", WEXITSTATUS(status));
  return {ErrorCode::kInternal, fmt::format("{} {}: {}", name, end, one_line(errors))};
}

}  // namespace

std::string find_program(const std::string& name) {
  if (name.find('/') != std::string::npos) return access(name.c_str(), X_OK) == 0 ? name : "";
  return os::search_path(name, "/usr/sbin:/sbin:/usr/local/sbin:/usr/bin:/bin").value_or("");
}

Result<CommandOutput> run_command(const std::vector<std::string>& command, std::string_view input,
                                  Duration limit) {
  ORDEAL_CHECK(!command.empty());
  const std::string path = find_program(command[0]);
  if (path.empty())
    return Error{ErrorCode::kUnsupported, fmt::format("the program {} is not installed", command[0])};
  os::SpawnOptions tool{.name = path, .program = path, .command = command, .signals = os::Signals::kResetAll};
  tool.environment = tool_environment();
  auto ran = os::capture(std::move(tool),
                         {.input = input, .errors_apart = true, .limit = limit, .bytes_max = kOutputSizeMax});
  if (!ran) return ran.error();
  if (ran->timed_out)
    return Error{ErrorCode::kInternal, fmt::format("{} did not end within {} and was killed: {}", command[0],
                                                   to_text(limit), one_line(ran->errors))};
  if (!WIFEXITED(ran->status) || WEXITSTATUS(ran->status) != 0)
    return failure(command[0], ran->status, ran->errors);
  return CommandOutput{std::move(ran->output), std::move(ran->errors)};
}

}  // namespace ordeal::agent
