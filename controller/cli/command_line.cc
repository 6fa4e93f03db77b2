#include "controller/cli/command_line.h"

#include "common/quantity.h"
#include "common/user_text.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/shipped_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal::cli {
namespace {

constexpr std::array<std::string_view, 6> kVerdictCommands = {"run",        "sim",    "check",
                                                              "experiment", "claims", "maelstrom"};

/// CLI11 would read 0042 as octal.
std::string as_decimal(std::string text) {
  const Result<std::uint64_t> number = parse_whole_number(text);
  return number.ok() ? std::to_string(*number) : std::move(text);
}

void finish_command(CLI::App& command, bool gives_verdict, ResultOptions& results) {
  for (CLI::Option* option : command.get_options()) {
    if (option->get_items_expected_max() == 0) continue;
    const std::string type = option->get_type_name();
    if (type.starts_with("UINT") || type.starts_with("INT")) option->transform(as_decimal);
    // An unset variable in a CI job must not select the default, and so test something else. An empty
    // --format is harmless: the format is then detected.
    if (gives_verdict && !option->check_lname("format"))
      option->check([](const std::string& text) { return text.empty() ? "is empty" : ""; });
  }
  const std::vector<CLI::App*> inner = command.get_subcommands([](CLI::App*) { return true; });
  for (CLI::App* one : inner) finish_command(*one, gives_verdict, results);
  const std::string& name = command.get_name();
  if (!gives_verdict || !inner.empty() || name == "list" || name == "report") return;
  command.add_flag("--json", results.json,
                   "Print the result as JSON, and all other output to standard error");
  command.add_option("--junit", results.junit, "Write the result to FILE as JUnit XML")
      ->type_name("FILE")
      ->check([](const std::string& text) { return text.empty() ? "is empty" : ""; });
}

std::vector<std::string_view> command_names(const CLI::App& app) {
  std::vector<std::string_view> names;
  for (const CLI::App* command : app.get_subcommands(nullptr)) names.emplace_back(command->get_name());
  return names;
}

/// A line for each word that was not understood and resembles a flag or a command.
std::string suggestions(const CLI::App& command) {
  std::vector<std::string_view> flags;
  for (const CLI::Option* option : command.get_options())
    flags.insert(flags.end(), option->get_lnames().begin(), option->get_lnames().end());
  std::string lines;
  for (const std::string& word : command.remaining()) {
    const std::size_t dashes = std::min(word.find_first_not_of('-'), word.size());
    const std::string name = word.substr(dashes, word.find('=') - dashes);
    if (const auto nearest = nearest_name(name, dashes > 0 ? flags : command_names(command)))
      lines += fmt::format("Did you mean '{}{}'?\n", dashes > 0 ? "--" : "", *nearest);
  }
  for (const CLI::App* inner : command.get_subcommands()) lines += suggestions(*inner);
  return lines;
}

int refuse_command(const CLI::App& app) {
  const std::vector<std::string> words = app.remaining();
  const std::vector<std::string_view> names = command_names(app);
  fmt::print(
      stderr, "ordeal: {}; allowed: {}\n{}",
      words.empty() ? "a command is missing" : fmt::format("'{}' is no command", terminal_text(words[0])),
      fmt::join(names, ", "), suggestions(app));
  return kExitArguments;
}

}  // namespace

void finish_options(CLI::App& app, ResultOptions& results) {
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) {
    const bool gives_verdict = std::find(kVerdictCommands.begin(), kVerdictCommands.end(),
                                         command->get_name()) != kVerdictCommands.end();
    finish_command(*command, gives_verdict, results);
  }
}

void add_plan_word(CLI::App& command) {
  command.add_option("PLAN")->description("Use this plan, as --plan does");
}

// Not a validator: the value of a misspelled flag lands here, and the flag is the mistake to report.
void take_plan_word(const CLI::App& command, PlanOptions& options) {
  const std::vector<std::string>& words = command.get_option("PLAN")->results();
  if (words.empty()) return;
  if (!options.plan_file.empty())
    throw CLI::ValidationError(fmt::format("'{}' and --plan both name a plan. Give only one", words.front()));
  options.plan_file = find_plan(words.front());
}

void parse_words(CLI::App& app, std::vector<std::string> words) {
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    const std::vector<std::string_view> names = command_names(app);
    // Without --help, an unknown command is refused as usual.
    if (words.empty() || std::find(names.begin(), names.end(), words.front()) != names.end())
      words.emplace_back("--help");
  }
  std::reverse(words.begin(), words.end());
  app.parse(std::move(words));
}

int explain_parse_error(CLI::App& app, const CLI::ParseError& error) {
  if (error.get_exit_code() == 0) return app.exit(error);
  if (app.get_subcommands().empty()) return refuse_command(app);
  fmt::print(stderr, "{}\n{}Run with --help for more information.\n", terminal_text(error.what(), 4000),
             suggestions(app));
  return kExitArguments;
}

}  // namespace ordeal::cli
