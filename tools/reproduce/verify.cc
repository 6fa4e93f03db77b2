#include "tools/reproduce/verify.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace ordeal::reproduce {
namespace {

namespace fs = std::filesystem;

/// A race does not show in every try.
constexpr std::size_t kScriptTriesMax = 5;
constexpr std::size_t kRemovalsMax = 5;
constexpr int kExitShown = 10;

enum class Showing : std::uint8_t { kShown, kNotShown, kUnknown };

Result<Showing> try_script(const Script& script, const fs::path& folder, bool with_faults,
                           const Progress& progress) {
  const fs::path work = folder / ".work";
  if (Status made = os::make_folder(work); !made.ok()) return made.error();
  std::vector<std::string> command = {"bash", folder / kScriptFile};
  if (!with_faults) command.emplace_back("--no-faults");
  Result<os::Process> process = os::Process::start({.name = kScriptFile,
                                                    .command = command,
                                                    .environment = {"TMPDIR=" + work.string()},
                                                    .log = work / "output"});
  if (!process.ok()) return process.error();
  const MonotonicTime limit = os::monotonic_now() + script.time_limit;
  while (!process->ended() && !campaign::interrupted() && os::monotonic_now() < limit)
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  const bool has_ended = process->wait(Duration());
  const Showing showing = process->ended() == os::exit_code_text(kExitShown) ? Showing::kShown
                          : process->ended() == os::exit_code_text(0)        ? Showing::kNotShown
                                                                             : Showing::kUnknown;
  const std::string said = os::tail(process->log(), showing == Showing::kUnknown ? 6 : 1);
  for (const std::string_view line : split_at(said, "\n"))
    progress("  " + terminal_text(without_blanks(line), 400));
  if (!has_ended) progress("  the script was stopped");
  // It has logs and data, so the export must not appear with it. Killed nodes may still write for a moment.
  std::error_code error;
  for (std::size_t tries = 0; tries < kRemovalsMax; ++tries) {
    fs::remove_all(work, error);
    if (!error) return showing;
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
  return os::path_error("remove", work, error.value());
}

}  // namespace

Status check_verifiable(const FailedRun& run) {
  const std::string& environment = run.info.environment;
  std::string real;
  static const std::set<std::string> on_this_machine = {"docker", "local", "pipes", "sim", "vm"};
  if (!on_this_machine.contains(environment)) real = "a run with --env " + terminal_text(environment);
  if (!run.info.components.empty()) real = "an application";
  if (run.is_attached()) real = "an attached run";
  if (!real.empty())
    return invalid_argument(fmt::format(
        "--verify refuses {}, because its steps act on a real deployment. Export it without --verify", real));
  return {};
}

Result<Verification> verify_script(const Script& script, const fs::path& folder, const Progress& progress) {
  progress("note: --verify runs the programs in the exported folder on this machine");
  std::size_t tries = 0;
  Result<Showing> showing = Showing::kNotShown;
  while (showing.ok() && *showing == Showing::kNotShown && tries < kScriptTriesMax) {
    progress(fmt::format("try {} of at most {}", ++tries, kScriptTriesMax));
    showing = try_script(script, folder, /*with_faults=*/true, progress);
  }
  if (!showing.ok()) return showing.error();
  if (*showing == Showing::kUnknown)
    return Verification{"The script was tried, and could not tell whether the bug showed."};
  if (*showing == Showing::kNotShown)
    return Verification{fmt::format("The script did not show the bug in {} tries.", tries)};
  const std::string shown = fmt::format("The script showed the bug in try {}.", tries);
  if (!script.has_faults) return Verification{shown + " It injects no fault.", true};
  // The control gets as many chances as the faults needed.
  for (std::size_t control = 1; control <= tries; ++control) {
    progress(fmt::format("try {} of {} without the faults", control, tries));
    showing = try_script(script, folder, /*with_faults=*/false, progress);
    if (!showing.ok()) return showing.error();
    if (*showing == Showing::kShown)
      return Verification{shown + " It also did without the faults, so they are not the cause."};
    if (*showing == Showing::kUnknown) return Verification{shown + " Without the faults, it could not tell."};
  }
  return Verification{
      fmt::format("{} Without the faults, it did not in {} {}.", shown, tries, tries == 1 ? "try" : "tries"),
      true};
}

}  // namespace ordeal::reproduce
