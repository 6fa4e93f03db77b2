#include "tools/cli/command_line.h"

#include "common/quantity.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "tools/cli/help.h"
#include "tools/cli/numbers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <sstream>

namespace ordeal::cli {
namespace {

constexpr std::array<std::string_view, 11> kVerdictCommands = {"run",   "races",      "search", "sim",
                                                               "check", "experiment", "claims", "maelstrom",
                                                               "merge", "tour",       "compare"};

/// CLI11 would read 0042 as octal.
std::string as_decimal(std::string text) {
  const Result<std::uint64_t> number = parse_whole_number(text);
  return number.ok() ? std::to_string(*number) : std::move(text);
}

void finish_command(CLI::App& command, bool gives_verdict, ResultOptions& results) {
  format_help(command);
  for (CLI::Option* option : command.get_options()) {
    if (option->get_items_expected_max() == 0) continue;
    const std::string type = option->get_type_name();
    if (type.starts_with("UINT") || type.starts_with("INT")) option->transform(as_decimal);
    // An unset variable in a CI job must not select the default, and so test something else.
    if (gives_verdict) option->check([](const std::string& text) { return text.empty() ? "is empty" : ""; });
  }
  const std::vector<CLI::App*> inner = command.get_subcommands([](CLI::App*) { return true; });
  for (CLI::App* one : inner) finish_command(*one, gives_verdict, results);
  const std::string& name = command.get_name();
  if (!gives_verdict || !inner.empty() || name == "list" || name == "report") return;
  command.add_flag("--json", results.json,
                   "Print the result as JSON, and send all other output to standard error.");
  if (name == "compare") return;  // It has no test that could fail.
  const auto is_named = [](const std::string& text) { return text.empty() ? "is empty" : ""; };
  add_value(command, "--junit", "FILE", results.junit, "Write the result to FILE as JUnit XML.")
      ->check(is_named);
  if (name != "run" && name != "races" && name != "check" && name != "search" && name != "merge") return;
  add_value(command, "--summary", "FILE", results.summary,
            "Write the result to FILE as Markdown, for the page of a CI job.")
      ->check(is_named);
  if (name == "search") return;  // Its cases are problems.
  // It changes nothing, so the help leaves it out.
  command.add_flag("--junit-names")->group("");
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

/// --plant and --set take several values, so a plan file that follows them is parsed as their last value.
std::vector<std::string> take_plan_from_lists(PlanOptions& options) {
  for (std::vector<std::string>* values : {&options.plants, &options.settings}) {
    if (values->size() < 2) continue;
    const auto plan = std::find_if(values->begin() + 1, values->end(), [](const std::string& word) {
      return word.find('=') == std::string::npos && (word.ends_with(".yaml") || word.ends_with(".yml"));
    });
    if (plan == values->end()) continue;
    std::vector<std::string> words = {*plan};
    values->erase(plan);
    return words;
  }
  return {};
}

int refuse_command(const CLI::App& app) {
  fmt::print(stderr, "ordeal: unknown command '{}'; allowed: {}\n{}", terminal_text(app.remaining().front()),
             fmt::join(command_names(app), ", "), suggestions(app));
  return kExitArguments;
}

/// Nothing follows `ordeal`, or `ordeal maelstrom`.
bool lacks_command(const CLI::App& app) {
  const CLI::App* last = &app;
  while (!last->get_subcommands().empty()) last = last->get_subcommands().front();
  return last->get_require_subcommand_min() > 0 && app.remaining(/*recurse=*/true).empty();
}

void print_help(const std::string& help) {
  std::fputs(campaign::with_manual_paths(help).c_str(), stdout);  // main reports a failed write.
}

}  // namespace

void finish_options(CLI::App& app, ResultOptions& results) {
  format_help(app);
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) {
    const bool gives_verdict = std::find(kVerdictCommands.begin(), kVerdictCommands.end(),
                                         command->get_name()) != kVerdictCommands.end();
    finish_command(*command, gives_verdict, results);
  }
}

void add_plan_word(CLI::App& command) {
  command.add_option("PLAN")->description("Use this plan, as --plan does.");
}

// Not a validator: the value of a misspelled flag lands here, and the flag is the mistake to report.
void take_plan_word(const CLI::App& command, PlanOptions& options) {
  std::vector<std::string> words = command.get_option("PLAN")->results();
  if (words.empty()) words = take_plan_from_lists(options);
  if (words.empty()) return;
  if (!options.plan_file.empty())
    throw CLI::ValidationError(fmt::format("'{}' and --plan both name a plan. Give only one", words.front()));
  options.plan_file = found_by(campaign::find_plan)(words.front());
}

void parse_words(CLI::App& app, std::vector<std::string> words) {
  if (std::ranges::count(words, "-h") > 0 && std::ranges::count(words, "--help") == 0) prefer_brief_help();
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
  if (error.get_exit_code() == 0) {
    std::ostringstream help;
    const int code = app.exit(error, help);
    print_help(help.str());
    return code;
  }
  if (lacks_command(app) && dynamic_cast<const CLI::RequiredError*>(&error) != nullptr) {
    print_help(app.help());
    return kExitArguments;  // A script that lost its arguments must not pass.
  }
  if (app.get_subcommands().empty() && !app.remaining().empty()) return refuse_command(app);
  fmt::print(stderr, "{}\n{}Run with --help for more information.\n", terminal_text(error.what(), 4000),
             suggestions(app));
  return kExitArguments;
}

}  // namespace ordeal::cli
