#include "controller/systems/commands/container_shell.h"

#include "common/user_text.h"
#include "controller/env/addresses.h"
#include "controller/env/application/application.h"
#include "controller/systems/commands/component_command.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <unistd.h>

#include <sstream>

namespace ordeal::commands {
namespace {

constexpr std::uint64_t kScriptBytesMax = std::uint64_t{2} << 30U;
constexpr Duration kProbeTimeMax = seconds(4);

constexpr std::string_view kFirstVariable = R"sh(
first() {
  for name; do
    eval "value=\${$name:-} file=\${${name}_FILE:-}"
    if [ -n "$value" ]; then printf %s "$value"; return; elif [ -n "$file" ] && cat "$file"; then return; fi
  done
  return 1
}
)sh";

/// 0A is the state of a socket that listens. Its address must be none, or 127.0.0.1.
constexpr std::string_view kSightScript = R"sh(
for file in /proc/[0-9]*/comm; do read -r name < "$file" && printf 'process %s\n' "$name"; done 2> /dev/null
for file in /proc/net/tcp /proc/net/tcp6; do
  while read -r _ own _ state _; do
    case $state/$own in 0A/*00000000:* | 0A/*0100007F:*) echo "port $((0x${own#*:}))" ;; esac
  done < "$file"
done 2> /dev/null
while read -r _ _ _ flags _ _ _ path; do
  case $flags$path in 00010000/*) printf 'socket %s\n' "$path" ;; esac
done 2> /dev/null < /proc/net/unix
exit 0)sh";

std::vector<std::string> script_words(std::vector<std::string> words, std::string_view script,
                                      const std::vector<std::string>& arguments) {
  words.insert(words.end(), {"sh", "-c", fmt::format("{}{}", kFirstVariable, script), "sh"});
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

Result<std::string> output_or_error(env::BatchOutput batch) {
  if (batch.problem.empty()) return std::move(batch.output);
  // The cause of psql's errors stands on the first of several lines.
  std::istringstream words(batch.errors);
  std::string text = batch.problem + (batch.errors.empty() ? "" : ":");
  for (std::string word; words >> word;) text += " " + word;
  return Error{batch.is_missing ? ErrorCode::kNotFound : ErrorCode::kUnavailable, terminal_text(text, 400)};
}

}  // namespace

bool ContainerShell::is_late() const {
  return os::monotonic_now() >= deadline_;
}

Result<std::string> ContainerShell::run_here(std::vector<std::string> command,
                                             const std::string& input) const {
  return output_or_error(env::run_batch_program({std::move(command), scratch_, environment_}, input,
                                                kScriptBytesMax, [&] { return is_late(); }));
}

Result<std::string> ContainerShell::run(const Container& container, std::string_view script,
                                        const std::vector<std::string>& arguments,
                                        const std::string& input) const {
  return run_here(script_words(container.exec, script, arguments), input);
}

Result<std::string> ContainerShell::ask_supervisor(const Container& container,
                                                   const std::vector<std::string>& arguments) const {
  std::vector<std::string> command = container.exec;
  command.emplace_back(env::kSupervisorInCopy);
  command.insert(command.end(), arguments.begin(), arguments.end());
  return run_here(std::move(command), "");
}

Result<std::string> ContainerShell::supervise(const Container& container, std::vector<std::string> command,
                                              MonotonicTime deadline) const {
  return output_or_error(
      run_in_container(container.exec, {std::move(command), scratch_, environment_}, {}, deadline).batch);
}

Result<std::string> ContainerShell::probe(const Container& container, std::string_view script,
                                          const std::vector<std::string>& arguments) const {
  return supervise(container, script_words({}, script, arguments),
                   std::min(deadline_, os::monotonic_now() + kProbeTimeMax));
}

Result<std::unique_ptr<env::LineProgram>> ContainerShell::start(
    const Container& container, std::string_view script, const std::vector<std::string>& arguments) const {
  return env::LineProgram::start({script_words(container.exec, script, arguments), scratch_, environment_},
                                 fmt::format("{}/client-{}-{}.log", scratch_, container.node, ::getpid()));
}

Result<Sighting> ContainerShell::look_at(const Container& container) const {
  if (!os::find_program(container.exec.front()))
    return invalid_argument(fmt::format("{} is not installed", container.exec.front()));
  // Only the supervisor tells a missing shell in the same way on every platform.
  const Result<std::string> output = supervise(container, script_words({}, kSightScript, {}), deadline_);
  if (!output.ok()) return output.error();
  Sighting sighting;
  std::istringstream lines(*output);
  for (std::string kind, name; lines >> kind && lines.get() == ' ' && std::getline(lines, name);)
    (kind == "port" ? sighting.ports : kind == "socket" ? sighting.sockets : sighting.processes).insert(name);
  for (const std::uint16_t port : {env::kAgentPort, env::kProbePort})
    sighting.ports.erase(std::to_string(port));
  return sighting;
}

}  // namespace ordeal::commands
