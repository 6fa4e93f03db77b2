#include "tools/cli/help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::cli {
namespace {

bool& prefers_brief_help() {
  static bool prefers = false;
  return prefers;
}

/// Entries under headings. The headings keep the order in which they were first named.
class HelpSections {
 public:
  std::string& operator[](std::string_view heading) {
    const auto found = std::ranges::find(sections_, heading, &Section::first);
    return found != sections_.end() ? found->second : sections_.emplace_back(heading, "").second;
  }

  [[nodiscard]] std::string text() const {
    std::string out;
    for (const auto& [heading, entries] : sections_) {
      if (!entries.empty()) out.append("\n").append(heading).append(":\n").append(entries);
    }
    return out;
  }

 private:
  using Section = std::pair<std::string, std::string>;
  std::vector<Section> sections_;
};

class HelpFormatter final : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode /*mode*/) const override {
    const std::string whole = whole_help(app, name);
    const bool fits = std::ranges::count(whole, '\n') <= kScreenLines;
    return fits || !prefers_brief_help() ? whole : brief_help(*app, std::move(name));
  }

  std::string whole_help(const CLI::App* app, std::string name) const {
    HelpSections sections;
    add_commands(*app, sections);
    add_flags(*app, sections);
    for (const HelpExample& example : help_examples(command_path(*app)))
      sections["Examples"] +=
          wrapped("  " + std::string(example.line), std::string(example.text), kExampleColumn);
    return wrapped("", app->get_description(), 0) + make_usage(app, std::move(name)) + make_positionals(app) +
           sections.text() + "\n" + make_footer(app);
  }

  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string label = "  " + make_option_name(option, is_positional);
    if (const std::string value = value_name(*option); !is_positional && !value.empty()) label += " " + value;
    return wrapped(std::move(label), option->get_description(), kFlagColumn);
  }

 private:
  static constexpr std::size_t kExampleColumn = 6;
  static constexpr std::size_t kCommandColumn = 14;
  static constexpr std::size_t kFlagColumn = 30;
  static constexpr std::size_t kWidth = 100;
  static constexpr std::ptrdiff_t kScreenLines = 24;
  /// `--help` does not begin with these, because its first line is the summary of the manual page.
  static constexpr const char* kFirstSteps =
      "Test your database:     ordeal init mydb --like postgresql\n"
      "Test your application:  ordeal init shop --from compose.yaml\n"
      "Take the tour:          ordeal tour\n";

  /// One line for each flag or command, or for each group of the program's own commands.
  std::string brief_help(const CLI::App& app, std::string name) const {
    constexpr std::size_t kEntriesMax = 14;
    constexpr std::size_t kBriefColumn = 24;
    std::vector<std::pair<std::string, std::string>> entries;
    for (const HelpGroup& group : app.get_parent() == nullptr ? command_groups() : std::vector<HelpGroup>())
      entries.emplace_back(group.heading, fmt::to_string(fmt::join(group.names, ", ")));
    for (const CLI::App* command :
         entries.empty() ? app.get_subcommands(nullptr) : std::vector<const CLI::App*>())
      entries.emplace_back(command->get_name(), first_sentence(command->get_description()));
    for (const CLI::Option* option : brief_flags(app))
      entries.emplace_back(fmt::format("{} {}", option->get_name(), value_name(*option)),
                           first_sentence(option->get_description()));
    entries.resize(std::min(entries.size(), kEntriesMax));
    std::string out = wrapped("", first_sentence(app.get_description()), 0) + make_usage(&app, name) + "\n";
    for (const auto& [label, text] : entries) {
      const std::string line = fmt::format("  {:<{}}  {}", label, kBriefColumn - 4, text);
      out += (line.size() > kWidth ? line.substr(0, line.rfind(' ', kWidth - 4)) + " ..." : line) + "\n";
    }
    const std::vector<HelpExample> examples = help_examples(command_path(app));
    if (app.get_parent() == nullptr) {
      out = fmt::format("{}\n{}\n", kFirstSteps, out);
    } else if (!examples.empty()) {
      out += fmt::format("\nExample: {}\n", examples.front().line);
    }
    return out + fmt::format("Run `{} --help` for the rest.\n", name);
  }

  static std::vector<const CLI::Option*> brief_flags(const CLI::App& app) {
    std::vector<const CLI::Option*> flags;
    for (const std::string_view flag : common_flags(command_path(app)))
      flags.push_back(app.get_option(std::string(flag)));
    if (!flags.empty()) return flags;
    return app.get_options([&app](const CLI::Option* option) {
      return option->nonpositional() && is_listed(app, *option) && option != app.get_help_ptr();
    });
  }

  static void add_commands(const CLI::App& app, HelpSections& sections) {
    std::vector<const CLI::App*> rest = app.get_subcommands(nullptr);
    const auto entry = [](const CLI::App* command) {
      return wrapped("  " + command->get_name(), first_sentence(command->get_description()), kCommandColumn);
    };
    for (const HelpGroup& group : app.get_parent() == nullptr ? command_groups() : std::vector<HelpGroup>()) {
      for (const std::string_view name : group.names) {
        const auto found = std::ranges::find(rest, name, &CLI::App::get_name);
        if (found == rest.end()) continue;
        sections[group.heading] += entry(*found);
        rest.erase(found);
      }
    }
    for (const CLI::App* command : rest) sections["Subcommands"] += entry(command);
  }

  /// A flag that has a group of its own in CLI11, such as Kubernetes, stays there.
  void add_flags(const CLI::App& app, HelpSections& sections) const {
    const std::string usual = app.get_help_ptr()->get_group();
    std::vector<const CLI::Option*> rest = app.get_options(
        [&app](const CLI::Option* option) { return option->nonpositional() && is_listed(app, *option); });
    sections[usual].clear();  // It comes first.
    for (const HelpGroup& group : flag_groups(command_path(app))) {
      for (const std::string_view name : group.names) {
        const CLI::Option* option = app.get_option_no_throw(std::string(name));
        if (option != nullptr && option->get_group() == usual && std::erase(rest, option) > 0)
          sections[group.heading] += make_option(option, false);
      }
    }
    for (const CLI::Option* option : rest) sections[option->get_group()] += make_option(option, false);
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

}  // namespace

void prefer_brief_help() {
  prefers_brief_help() = true;
}

void format_help(CLI::App& command) {
  command.formatter(std::make_shared<HelpFormatter>());
  command.get_help_ptr()->description("Print this help and exit. -h prints only the most used flags.");
  // CLI11 appends the validators' descriptions to the name of a value.
  for (CLI::Option* option : command.get_options()) {
    for (CLI::Validator* validator : validators_of(*option)) validator->description("");
  }
}

std::vector<CLI::Validator*> validators_of(CLI::Option& option) {
  std::vector<CLI::Validator*> validators;
  try {
    for (int index = 0;; ++index) validators.push_back(option.get_validator(index));
  } catch (const CLI::OptionNotFound&) {
    return validators;  // CLI11 has no other way to count them.
  }
}

std::string command_path(const CLI::App& command) {
  std::string path;
  for (const CLI::App* at = &command; at->get_parent() != nullptr; at = at->get_parent())
    path.insert(0, at->get_name() + (path.empty() ? "" : " "));
  return path;
}

bool is_listed(const CLI::App& command, const CLI::Option& option) {
  return !option.get_group().empty() && !is_unusable_flag(command_path(command), option.get_name());
}

std::string value_name(const CLI::Option& option) {
  if (option.get_items_expected_max() == 0) return "";
  const std::string type = option.get_type_name();
  if (type == "UINT" || type == "INT") return "N";
  return type == "FLOAT" ? "SECONDS" : type;
}

std::string first_sentence(const std::string& text) {
  const std::size_t stop = text.find(". ");
  return stop == std::string::npos ? text : text.substr(0, stop + 1);
}

}  // namespace ordeal::cli
