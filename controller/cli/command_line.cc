#include "controller/cli/command_line.h"

#include "common/quantity.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/numbers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <sstream>

namespace ordeal::cli {
namespace {

constexpr std::array<std::string_view, 8> kVerdictCommands = {"run",        "search", "sim",       "check",
                                                              "experiment", "claims", "maelstrom", "merge"};

/// Wraps long lines, and names a flag's value by one word. CLI11 would add its validators and exclusions.
class HelpFormatter final : public CLI::Formatter {
 public:
  std::string make_description(const CLI::App* app) const override {
    return wrapped("", app->get_description(), 0);
  }

  std::string make_subcommand(const CLI::App* command) const override {
    const std::string text = command->get_description();
    const std::size_t stop = text.find(". ");
    return wrapped("  " + command->get_name(), stop == std::string::npos ? text : text.substr(0, stop + 1),
                   kCommandColumn);
  }

  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string label = "  " + make_option_name(option, is_positional);
    if (!is_positional && option->get_items_expected_max() > 0) label += " " + value_name(*option);
    return wrapped(std::move(label), option->get_description(), kFlagColumn);
  }

 private:
  static constexpr std::size_t kCommandColumn = 14;
  static constexpr std::size_t kFlagColumn = 30;
  static constexpr std::size_t kWidth = 100;

  static std::string value_name(const CLI::Option& option) {
    const std::string type = option.get_type_name();
    if (type.starts_with("UINT") || type.starts_with("INT")) return "N";
    return type.starts_with("FLOAT") ? "SECONDS" : type.substr(0, type.find(':'));
  }

  /// The text starts at `column`: beside the label if two spaces fit between them, else on the next line.
  /// It always ends with a period.
  static std::string wrapped(std::string label, const std::string& text, std::size_t column) {
    std::string out;
    std::string line = std::move(label);
    bool full = !line.empty() && line.size() + 2 > column;
    std::istringstream words(text.empty() || text.ends_with('.') ? text : text + ".");
    for (std::string word; words >> word; full = false) {
      if (full || (line.size() > column && line.size() + 1 + word.size() > kWidth)) {
        out += line + "\n";
        line.clear();
      }
      line.resize(line.size() > column ? line.size() + 1 : column, ' ');
      line += word;
    }
    return out + line + "\n";
  }
};

void format_help(CLI::App& command) {
  command.formatter(std::make_shared<HelpFormatter>());
  command.get_help_ptr()->description("Print this help and exit.");
}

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
                   "Print the result as JSON, and send all other output to standard error.");
  add_value(command, "--junit", "FILE", results.junit, "Write the result to FILE as JUnit XML.")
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
  const std::vector<std::string> words = app.remaining();
  const std::vector<std::string_view> names = command_names(app);
  fmt::print(
      stderr, "ordeal: {}; allowed: {}\n{}",
      words.empty() ? "a command is missing" : fmt::format("unknown command '{}'", terminal_text(words[0])),
      fmt::join(names, ", "), suggestions(app));
  return kExitArguments;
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
    std::fputs(campaign::with_manual_paths(help.str()).c_str(), stdout);  // main reports a failed write.
    return code;
  }
  if (app.get_subcommands().empty()) return refuse_command(app);
  fmt::print(stderr, "{}\n{}Run with --help for more information.\n", terminal_text(error.what(), 4000),
             suggestions(app));
  return kExitArguments;
}

}  // namespace ordeal::cli
