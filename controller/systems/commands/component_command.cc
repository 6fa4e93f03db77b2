#include "controller/systems/commands/component_command.h"

#include "common/user_text.h"
#include "controller/env/application/application.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::commands {

std::string CommandResult::error() const {
  std::string_view line = batch.errors;
  line.remove_suffix(line.size() - (line.find_last_not_of(" \t\r\n") + 1));
  line.remove_prefix(line.rfind('\n') + 1);
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  if (ok() || line.empty() || !is_bounded()) return batch.problem;
  return fmt::format("{}: {}", batch.problem, terminal_text(line, 400));
}

std::vector<std::string> exec_with_input(std::vector<std::string> prefix) {
  // Docker and kubectl have the same flag.
  const auto verb = std::ranges::find(prefix, "exec");
  if (verb == prefix.end()) return {};
  prefix.insert(verb + 1, "-i");
  return prefix;
}

CommandResult run_in_container(const std::vector<std::string>& exec, env::BatchProgram program,
                               const std::vector<std::string>& variables, MonotonicTime deadline,
                               const std::function<bool()>& stop) {
  // The end of the input ends the command. This limit is for a platform that fails to pass that on.
  const std::int64_t limit = std::max<std::int64_t>((deadline - os::monotonic_now()).ms(), 0) / 1000 + 2;
  program.command.insert(program.command.begin(),
                         {env::kSupervisorInCopy, "--command", std::to_string(limit)});
  program.command.insert(program.command.begin(), exec.begin(), exec.end());
  program.holds_input = true;
  // Not as arguments, because they include secrets.
  std::string input;
  for (const std::string& variable : variables) input += variable + '\0';
  CommandResult result{env::run_batch_program(program, input + '\0', kCommandBytesMax, [&] {
    return os::monotonic_now() >= deadline || (stop && stop());
  })};
  // kubectl repeats the exit code after the command's own last words.
  std::string& errors = result.batch.errors;
  errors.erase(std::min(errors.rfind("command terminated with exit code"), errors.size()));
  return result;
}

std::string missing_advice(const Command& command) {
  if (command.component.empty())
    return "Commands without `in` run on this machine, in a copy of the system's folder. Install the "
           "program, "
           "or correct its name";
  return "Its image lacks that program. If the image has no shell, write the command as a list, such as "
         "[/app, migrate]";
}

std::string command_name(std::string_view name, const Command& command) {
  return fmt::format("`{}`{}{}", name, command.component.empty() ? "" : " in ",
                     terminal_text(command.component));
}

}  // namespace ordeal::commands
