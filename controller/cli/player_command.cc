#include "controller/cli/player_command.h"

#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/play_run.h"
#include "controller/cli/numbers.h"
#include "controller/cli/results.h"
#include "controller/report/page.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace ordeal::cli {
namespace {

struct PlayerOptions {
  std::string run = "store/latest";
  std::optional<double> from_seconds;
};

int player_command(const PlayerOptions& options) {
  constexpr double kSecondsMax = 1e9;  // fits a Duration, and is after the end of any run
  std::optional<Duration> from;
  if (options.from_seconds)
    from = Duration(static_cast<std::int64_t>(std::min(*options.from_seconds, kSecondsMax) * 1e9));
  const std::filesystem::path run(options.run);
  if (const Status written = campaign::play_stored_run(run, from); !written.ok())
    return exit_with("player", written, Stage::kRun);
  fmt::print("player: {}\n", printable((run / report::kPlayerFile).string()));
  return kExitValid;
}

}  // namespace

void add_player_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App* command = app.add_subcommand("player", "Write the step-by-step player of a stored run again.");
  const auto options = std::make_shared<PlayerOptions>();
  add_value(*command, "run", "FOLDER", options->run,
            "Use this simulated run or Maelstrom run. Default: store/latest.");
  command
      ->add_option("--from", options->from_seconds,
                   "Begin at this time of the run. Default: before the violation, or else the first fault.")
      ->type_name("SECONDS")
      ->transform(seconds_from(0));
  command->callback([options, &chosen] { chosen = [options] { return player_command(*options); }; });
}

}  // namespace ordeal::cli
