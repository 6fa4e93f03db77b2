// The `ordeal-keeper` program. Exit codes: 0 after it has sent kDone, 254 bad arguments.

#include "nemesis/keeper/keep_node.h"
#include "nemesis/keeper/leftovers.h"
#include "nemesis/keeper/process_space.h"
#include "nemesis/keeper/protocol.h"
#include "os/capture.h"
#include "os/own_addresses.h"
#include "os/version.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>

namespace ordeal::keeper {
namespace {

constexpr int kExitArguments = 254;
constexpr const char* kUsage =
    "Usage: ordeal-keeper inspect|run|clean /var/tmp/ordeal-RUN\n"
    "Run a node and its agent on this machine, and clean up after them. `ordeal run --env ssh` starts this "
    "program for you.\n";

bool holds_lock() {
  struct stat held {};
  struct stat named {};
  return ::fstat(kLockDescriptor, &held) == 0 && ::stat(kLockFile, &named) == 0 &&
         held.st_dev == named.st_dev && held.st_ino == named.st_ino &&
         ::flock(kLockDescriptor, LOCK_EX | LOCK_NB) == 0 &&
         ::fcntl(kLockDescriptor, F_SETFD, FD_CLOEXEC) == 0;
}

/// The agent makes its trials in a network namespace of its own.
Status inspect(const std::string& folder, Reporter& reporter) {
  for (const std::string& address : os::own_addresses()) reporter.say(kAddress, address);
  ProcessSpace space;
  if (Status opened = space.open(); !opened.ok()) return opened;
  const std::string agent = fmt::format("{}/{}/ordeal-agent", folder, kProgramsFolder);
  os::SpawnOptions program{
      .name = agent, .program = agent, .command = {agent, "--capabilities", "--whole-machine"}};
  program.environment = {fmt::format("LD_LIBRARY_PATH={}/{}", folder, kLibrariesFolder)};
  const auto ran = os::capture(std::move(program), {.errors_apart = true, .limit = seconds(30)});
  if (!ran.ok()) return ran.error();
  if (ran->status != 0)
    return Error{ErrorCode::kInternal, "ordeal-agent --capabilities failed: " + ran->errors};
  reporter.say(kCapabilities, ran->output);
  return {};
}

void remove_other_folders(const std::string& own, Reporter& reporter) {
  for (const std::filesystem::path& folder : find_run_folders()) {
    if (folder != own && remove_run_folder(folder, reporter)) reporter.say(kRemoved, folder.string());
  }
}

void carry_out(std::string_view mode, const std::string& folder) {
  Reporter reporter;
  const std::optional<NftTables> tables_before = mode == kRun ? list_nft_tables() : std::nullopt;
  Status status = drop_clock_and_boot_rights();
  if (status.ok() && mode == kInspect) status = inspect(folder, reporter);
  if (status.ok() && mode == kRun) status = keep_node(folder, reporter);
  if (!status.ok()) reporter.say(kFailed, status.error().message);
  if (mode != kInspect) remove_chains(tables_before, reporter);
  if (mode == kClean) remove_other_folders(folder, reporter);
  remove_run_folder(folder, reporter);
  ::unlink(kLockFile);
  reporter.say(kDone);
  reporter.flush(seconds(2));
}

int run_program(const std::vector<std::string>& arguments) {
  if (arguments.size() == 1 && (arguments[0] == "--help" || arguments[0] == "-h")) {
    std::fputs(kUsage, stdout);
    return 0;
  }
  if (arguments.size() == 1 && arguments[0] == "--version") {
    fmt::print("ordeal-keeper {}\n", os::version_and_commit());
    return 0;
  }
  const bool is_known =
      arguments.size() == 2 && (arguments[0] == kInspect || arguments[0] == kRun || arguments[0] == kClean);
  if (!is_known || !is_run_folder_name(arguments[1]) || !holds_lock()) {
    std::fputs(kUsage, stderr);
    return kExitArguments;
  }
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGCHLD, SIG_DFL);
  // Our libraries are not meant for the machine's programs.
  ::unsetenv("LD_LIBRARY_PATH");  // NOLINT(concurrency-mt-unsafe): there is one thread
  carry_out(arguments[0], arguments[1]);
  return 0;
}

}  // namespace
}  // namespace ordeal::keeper

// NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
int main(int argc, char** argv) {
  return ordeal::keeper::run_program({argv + 1, argv + argc});
}
