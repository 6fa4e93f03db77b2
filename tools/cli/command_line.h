#pragma once
// What all commands have in common on the command line: `help`, the flags for CI, how numbers are read, and
// what is said about a mistake.

#include "controller/campaign/make_plan.h"
#include "tools/cli/results.h"

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

namespace ordeal::cli {

using campaign::PlanOptions;

/// Adds the flags to a command, in Jepsen's words where it has one.
void add_plan_options(CLI::App& command, PlanOptions& options);

/// Call it after all commands are added. Whole numbers are then read as parse_whole_number reads them.
/// Commands that give a verdict get --json and --junit, and refuse empty values. All get one layout of help.
void finish_options(CLI::App& app, ResultOptions& results);

/// Lets `ordeal run FILE` stand for `ordeal run --plan FILE`. Call take_plan_word in the command's callback.
void add_plan_word(CLI::App& command);
/// Throws CLI::ValidationError if there is no such plan.
void take_plan_word(const CLI::App& command, PlanOptions& options);

/// `words` lacks the program's name. `ordeal help run` stands for `ordeal run --help`. Throws as CLI11 does.
void parse_words(CLI::App& app, std::vector<std::string> words);

/// Prints the help that was asked for, or the mistake and the nearest name. Returns the exit code.
[[nodiscard]] int explain_parse_error(CLI::App& app, const CLI::ParseError& error);

}  // namespace ordeal::cli
