#include "controller/systems/commands/command_shell.h"

#include "checkers/detail_members.h"
#include "common/quantity.h"
#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/command_assertions.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>

#include <unistd.h>

#include <cstdlib>
#include <fstream>

namespace ordeal::commands {
namespace {

/// The small files at the top of a folder, where a login keeps its cookies or its token.
std::map<std::filesystem::path, std::string> small_files(const std::string& folder) {
  constexpr std::uint64_t kSmallFileBytes = 65536;
  std::map<std::filesystem::path, std::string> files;
  std::error_code ignored;  // Ignored: such a file is not restored.
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (!std::filesystem::is_regular_file(entry.symlink_status(ignored))) continue;
    if (Result<std::string> text = os::read_file(entry, kSmallFileBytes); text.ok())
      files[entry] = *std::move(text);
  }
  return files;
}

/// `login > token` empties the file also when it fails. The outage that follows would be Ordeal's doing.
void restore(const std::map<std::filesystem::path, std::string>& files) {
  for (const auto& [path, text] : files) {
    const Result<std::string> now = os::read_file(path, text.size());
    if (!now.ok() || *now != text) std::ofstream(path, std::ios::binary) << text;
  }
}

std::string command_text(const std::vector<std::string>& words, std::span<const std::string> variables) {
  std::string text;
  for (const std::string& word : words) text += " " + shell_word(word);
  std::string assignments;
  for (const std::string& variable : variables) {
    const std::string name = variable.substr(0, variable.find('='));
    // A script of the folder may use the two main ones.
    if (name == "URL" || name == "MARK" || text.find(name) != std::string::npos)
      assignments += " " + variable;
  }
  return (assignments + text).substr(1);
}

}  // namespace

std::vector<std::string> take_environment() {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) all.emplace_back(*entry);
  for (const std::string& entry : all) {
    const std::string name = entry.substr(0, entry.find('='));
    if (name != "PATH" && name != "HOME")
      ::unsetenv(name.c_str());  // NOLINT(concurrency-mt-unsafe): one thread
  }
  return all;
}

void find_marks(std::string_view text, std::string_view prefix,
                const std::function<void(std::int64_t)>& found) {
  const std::string lower = ascii_lower(text);
  for (std::size_t at = lower.find(prefix); at != std::string::npos; at = lower.find(prefix, at + 1)) {
    if (const std::int64_t number =
            mark_number(std::string_view(lower).substr(at + prefix.size(), kMarkDigits));
        number > 0)
      found(number);
  }
}

bool CommandShell::names_mark(const std::string& name) const {
  return std::ranges::any_of(settings_.commands.at(name).words, [](const std::string& word) {
    return word.find("$MARK") != std::string::npos || word.find("${MARK") != std::string::npos;
  });
}

std::string CommandShell::address_of(const std::string& node) const {
  const Value* nodes = request_.find("nodes");
  std::string address = nodes == nullptr ? "" : detail_text(*nodes, node);
  return address.starts_with('[') ? address.substr(1, address.size() - 2) : address;
}

std::string CommandShell::address() const {
  return address_of(detail_text(request_, "node"));
}

std::vector<std::string> CommandShell::variables() const {
  std::vector<std::string> all = settings_.secrets;
  for (const auto& [name, node] : settings_.addressed)
    all.push_back(fmt::format("{}={}", name, address_of(node)));
  const std::string own = address();
  all.push_back("ADDRESS=" + own);
  if (const std::string* before = request_.member("value").member("before").as_string())
    all.push_back("BEFORE=" + *before);
  const auto port = settings_.options.find("port");
  const auto https = settings_.options.find("https");
  const Result<bool> secure = parse_boolean(https == settings_.options.end() ? "no" : https->second);
  all.push_back(fmt::format("URL={}://{}{}", secure.ok() && *secure ? "https" : "http",
                            own.find(':') == std::string::npos ? own : "[" + own + "]",
                            port == settings_.options.end() ? "" : ":" + port->second));
  return all;
}

const Container* CommandShell::container_of(const std::string& component) const {
  const Container* found = nullptr;
  for (const Container& each : settings_.containers) {
    if (each.component == component && (found == nullptr || each.node == detail_text(request_, "node")))
      found = &each;
  }
  return found;
}

CommandResult CommandShell::run(const std::string& name, const Command& command, std::string mark,
                                MonotonicTime deadline) const {
  // As long as a counted one, so that the system treats it alike.
  if (mark.empty()) {
    Rng rng(static_cast<std::uint64_t>(os::now().wall.ns()) * 31 + static_cast<std::uint64_t>(::getpid()));
    mark = fmt::format("px{:012x}", rng.below(std::uint64_t{1} << 48U));
  }
  std::vector<std::string> own = variables();
  own.push_back("MARK=" + mark);
  const std::string text = command_text(command.words, std::span(own).subspan(settings_.secrets.size()));
  env::BatchProgram program{command.words, settings_.folder, environment_};
  // Test runners report on standard output.
  program.keeps_output = name == kCheckCommand || name == kTestCommand;
  if (!command.component.empty()) {
    const Container* container = container_of(command.component);
    if (container == nullptr) return {{.problem = "has no container to run in", .output = "", .errors = ""}};
    CommandResult result = run_in_container(container->exec, std::move(program), own, deadline);
    if (name == kTestCommand) result.batch.errors.insert(0, std::exchange(result.batch.output, ""));
    // The steps of an export, which show this, leave the way into the container to their reader.
    result.command =
        fmt::format("${{EXEC:?such as docker compose exec -T}} {} env {}", command.component, text);
    return result;
  }
  CommandAssertions assertions(fmt::format("{}/assertions-{}", settings_.scratch, ::getpid()));
  program.environment = std::move(own);
  for (const std::string& passed : settings_.passed) {
    const auto is_same = [&](const std::string& set) {
      return set.starts_with(passed.substr(0, passed.find('=') + 1));
    };
    if (std::ranges::none_of(program.environment, is_same)) program.environment.push_back(passed);
  }
  program.environment.push_back("ANTITHESIS_SDK_LOCAL_OUTPUT=" + assertions.file());
  if (name == kTestCommand)
    program.command.insert(program.command.begin(), {"sh", "-c", R"(exec "$@" >&2)", "sh"});
  const auto before =
      name == "setup" ? small_files(settings_.folder) : std::map<std::filesystem::path, std::string>();
  const auto is_late = [&] {
    assertions.follow();
    return os::monotonic_now() >= deadline;
  };
  CommandResult result{env::run_batch_program(program, "", kCommandBytesMax, is_late), text};
  if (!result.ok()) restore(before);
  assertions.collect(settings_.assertions);
  return result;
}

}  // namespace ordeal::commands
