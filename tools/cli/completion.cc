#include "tools/cli/completion.h"

#include "tools/cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

namespace ordeal::cli {
namespace {

/// What the words before the cursor have set up.
struct CompletionPlace {
  CLI::App* command = nullptr;
  CLI::Option* flag = nullptr;  ///< it waits for its value
  std::size_t positionals = 0;  ///< how many the command has got
  bool is_after_dashes = false;
};

void pass_word(CompletionPlace& place, const std::string& word) {
  if (place.flag != nullptr) {
    if (word != "=") place.flag = nullptr;  // bash splits --plan=quick into three words.
  } else if (word == "--") {
    place.is_after_dashes = true;
  } else if (word.size() > 1 && word.front() == '-') {
    CLI::Option* flag = place.command->get_option_no_throw(word);
    if (flag != nullptr && !value_name(*flag).empty()) place.flag = flag;
  } else if (const auto named = place.command->get_subcommands(
                 [&](const CLI::App* command) { return command->get_name() == word; });
             !named.empty()) {
    place = {named.front()};
  } else {
    ++place.positionals;
  }
}

bool passes_validators(CLI::Option& option, const std::string& value) {
  try {
    return std::ranges::all_of(validators_of(option),
                               [&](const CLI::Validator* validator) { return (*validator)(value).empty(); });
  } catch (const CLI::ValidationError&) {
    return false;
  }
}

/// `before` is the part of the word that precedes the value.
std::string complete_value(const CLI::App& command, CLI::Option& option, std::string before,
                           std::string typed) {
  const ValueChoices choices = value_choices(command_path(command), option.get_name(), value_name(option));
  if (const std::size_t comma = typed.rfind(','); choices.is_list && comma != std::string::npos) {
    before += typed.substr(0, comma + 1);
    typed.erase(0, comma + 1);
  }
  std::string out = choices.takes_files ? "files\n" : "words\n";
  for (const std::string& name : choices.names) {
    if (name.starts_with(typed) && passes_validators(option, name))
      out += fmt::format("{}{}\n", before, name);
  }
  return out;
}

std::string complete_flag(CLI::App& command, const std::string& typed) {
  if (const std::size_t sign = typed.find('='); sign != std::string::npos) {
    CLI::Option* flag = command.get_option_no_throw(typed.substr(0, sign));
    if (flag == nullptr) return "words\n";
    return complete_value(command, *flag, typed.substr(0, sign + 1), typed.substr(sign + 1));
  }
  std::string out = "words\n";
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_lnames().empty() || !is_listed(command, *option)) continue;
    // An alias appears only when the main name no longer fits.
    const auto fits = std::ranges::find_if(
        option->get_lnames(), [&](const std::string& name) { return ("--" + name).starts_with(typed); });
    if (fits != option->get_lnames().end())
      out += fmt::format("--{}\t{}\n", *fits, first_sentence(option->get_description()));
  }
  return out;
}

std::string complete_operand(const CompletionPlace& place, const std::string& typed) {
  std::size_t given = place.positionals;
  const auto commands = place.command->get_subcommands(
      [&](const CLI::App* command) { return given == 0 && command->get_name().starts_with(typed); });
  for (CLI::Option* option : place.command->get_options()) {
    if (!option->get_positional() || !commands.empty()) continue;
    const auto room = static_cast<std::size_t>(option->get_items_expected_max());
    if (given < room) return complete_value(*place.command, *option, "", typed);
    given -= room;
  }
  std::string out = "words\n";
  for (const CLI::App* command : commands)
    out += fmt::format("{}\t{}\n", command->get_name(), first_sentence(command->get_description()));
  return out;
}

}  // namespace

std::string completions(CLI::App& app, std::vector<std::string> words) {
  if (words.empty()) words.emplace_back();
  const std::string typed = words.back();
  words.pop_back();
  if (!words.empty() && words.front() == "help") words.erase(words.begin());
  CompletionPlace place{&app};
  for (const std::string& word : words) pass_word(place, word);
  if (place.is_after_dashes) return "files\n";
  if (place.flag != nullptr)
    return complete_value(*place.command, *place.flag, "", typed == "=" ? "" : typed);
  return typed.starts_with('-') ? complete_flag(*place.command, typed) : complete_operand(place, typed);
}

}  // namespace ordeal::cli
