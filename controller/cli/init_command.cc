#include "controller/cli/small_commands.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/results.h"
#include "controller/report/encode.h"

#include <fmt/format.h>

#include <climits>

namespace ordeal::cli {

int init_command(const std::string& folder) {
  if (const Status written = campaign::write_starter(folder); !written.ok())
    return exit_with("init", written, Stage::kNoRun);
  fmt::print(
      "Wrote a small system to {0}. Its system.yaml says what to change.\n"
      "Test it with a built-in workload, and then with its own workload, checker and fault:\n\n"
      "    ordeal run --system {0} --time-limit 20\n"
      "    ordeal run --system {0} --time-limit 20 --workload seats --nemesis kill,read-only\n",
      report::shell_word(terminal_text(folder, PATH_MAX)));
  return kExitValid;
}

}  // namespace ordeal::cli
