// The key `commands` of system.yaml.

#include "controller/systems/external/system_reader.h"

#include "common/byte_text.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/command_settings.h"
#include "controller/systems/external/own_parts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>

namespace ordeal {
namespace system_yaml {

using namespace yaml;

namespace {

// Each operation starts a shell and a program, and a write may be far slower than a GET.
constexpr std::string_view kCommandLoad = R"yaml(
plan:
  load: {concurrency: 4, rate: 10}
  client: {operation_timeout: 10s}
)yaml";

// An application has faults of its own.
constexpr std::string_view kCommandFaults = R"yaml(
plan:
  faults:
    random: {kinds: [partition, kill, pause], targets: [one], gap: [1s, 2s], duration: [2s, 3500ms]}
)yaml";

std::int64_t read_marks(const YamlNode& node, const std::string& path) {
  return static_cast<std::int64_t>(read_integer(node, path, INT32_MAX));
}

/// The values that a column may end with, as value_text gives them.
std::string read_column(const YamlNode& node, const std::string& path) {
  if (node.is_map()) fail(node, path + " has a map as a value. Name its member as in {data.status: paid}");
  std::set<std::string> texts;
  for (const YamlNode& each : node.is_list() ? node.items : std::vector{node})
    texts.insert(each.is_null() ? kNullText : printable(read_text(each, path)));
  return fmt::to_string(fmt::join(texts, kValueSeparator));
}

void read_values(const YamlNode& node, const std::string& path, SystemCommands& commands) {
  for (const YamlNode& place : members_of(node, path)) {
    const std::string own = path + "." + place.key;
    if (!place.is_map() || place.key == kReadPlace)
      fail(place, own + " must give the columns of each table, as in {orders: {status: paid}}");
    for (const YamlNode& column : place.items)
      commands.values[place.key][column.key] = read_column(column, own);
  }
}

/// None: the key has no value. `fields` are the keys that may stand beside `in` and `run`.
std::optional<SystemCommand> read_shell_command(const YamlNode& node, const std::string& path,
                                                const SystemDescription& system,
                                                std::vector<Field> fields = {}) {
  SystemCommand command;
  std::vector<std::string>& line = command.words;
  const YamlNode& run = node.is_map() ? node.at("run") : node;
  if (node.is_map()) {
    fields.insert(fields.end(), {text_field("in", command.component), texts_field("run", line)});
    read_map(node, path, fields);
    for (const char* step : {"before", "against"}) {
      if (run.is_null() && node.find(step) != nullptr)
        fail(node, fmt::format("{} has `{}`, but lacks `run`", path, step));
    }
    if (run.is_null() || (command.component.empty() && node.find("in") != nullptr))
      fail(node, path + " needs a component and a command, as in {in: db, run: COMMAND}");
  } else {
    line = read_words(node, path);
  }
  if (line.empty()) return std::nullopt;
  if (line.front().find_first_not_of(" \t\n") == std::string::npos) fail(node, path + " is empty");
  if (run.is_scalar()) line.insert(line.begin(), {"sh", "-ec"});
  const auto has_variable = [](const std::string& word) {
    return word.find("$MARK") != std::string::npos || word.find("$URL") != std::string::npos;
  };
  const auto takes_script = [](const std::string& word) {
    return word.starts_with('-') && word.ends_with('c');
  };
  if (std::ranges::any_of(line, has_variable) && std::ranges::none_of(line, takes_script))
    fail(node, path +
                   " is a list, which runs without a shell, so nothing fills in its variables. Write it as "
                   "one text");
  if (!command.component.empty() && !system.source)
    fail(node, path + " has `in`, which needs the containers of compose, chart or manifests");
  return command;
}

void read_prepare(const YamlNode& node, const std::string& path, SystemDescription& system) {
  const auto add = [&](const YamlNode& item, const std::string& own) {
    std::optional<SystemCommand> step = read_shell_command(item, own, system);
    if (step && step->component.empty() && !system.commands)
      fail(item, path + " needs `in` if there is neither `write` nor `test`");
    if (step) system.prepare.push_back(*std::move(step));
  };
  const auto is_word = [](const YamlNode& item) {
    return item.is_scalar() && item.text.find(' ') == std::string::npos;
  };
  // As with the other commands, [./migrate, --all] is one program with its arguments.
  if (!node.is_list() || node.items.empty() || is_word(node.items.front())) return add(node, path);
  for (std::size_t i = 0; i < node.items.size(); ++i) add(node.items[i], fmt::format("{}[{}]", path, i));
}

/// The command gets the name `line` among SystemCommands::lines.
Field line_field(std::string_view key, const std::string& line, SystemDescription& system,
                 const std::vector<Field>& more = {}) {
  return {key, [line, more, &system](const YamlNode& node, const std::string& path) {
            const std::optional<SystemCommand> command = read_shell_command(node, path, system, more);
            if (command) system.commands->lines[line] = command->words;
            if (command && !command->component.empty())
              system.commands->components[line] = command->component;
          }};
}

/// Returns the request's name.
std::string read_request(const YamlNode& node, const std::string& path, SystemDescription& system) {
  if (!is_declarable_name(node.key) || node.key == kWriteCommand)
    fail(node,
         path + " needs another name. Use up to 32 lower-case letters, digits and hyphens, and not `write`");
  const std::string line = request_command(node.key);
  const std::vector<Field> steps = {line_field("before", line + kBeforeSuffix, system),
                                    line_field("against", line + commands::kAgainstSuffix, system)};
  line_field("", line, system, steps).second(node, path);
  if (!system.commands->lines.contains(line)) fail(node, path + " is empty");
  return node.key;
}

std::vector<Field> load_fields(SystemDescription& system) {
  SystemCommands& commands = system.commands.emplace();
  std::vector<Field> fields;
  for (const char* name : {"setup", kWriteCommand, "read", kTestCommand})
    fields.push_back(line_field(name, name, system));
  fields.insert(
      fields.end(),
      {sorted_field("requests", commands.requests, read_request, std::ref(system)),
       map_field("footprint", commands.footprint, read_marks), part_field("values", commands, read_values),
       texts_field("ignore", commands.ignore), boolean_field("atomic", commands.atomic),
       texts_field("acknowledged", commands.acknowledged)});
  return fields;
}

void refuse_keys(const YamlNode& node, std::initializer_list<const char*> keys, std::string_view needed) {
  for (const char* key : keys) {
    if (const YamlNode* member = node.find(key))
      fail(*member, fmt::format("commands.{} applies only with {}", key, needed));
  }
}

/// Gives the system the client and the workloads that its commands stand in for.
void complete_load(const YamlNode& node, SystemDescription& system) {
  SystemCommands& commands = *system.commands;
  const bool writes = commands.lines.contains(kWriteCommand);
  const bool tests = commands.lines.contains(kTestCommand);
  if (writes) commands.requests.insert(commands.requests.begin(), kWriteCommand);
  if (commands.requests.empty() && !tests)
    fail(node, "commands lacks `write` or `test`. Add one of them, or a request under `requests`");
  if (commands.requests.empty())
    refuse_keys(node, {"read", "footprint", "values", "ignore", "atomic", "acknowledged"}, "`write`");
  if (tests && std::ranges::count(system.options, "port", &SystemOption::name) == 0)
    fail(node.at(kTestCommand),
         "commands.test needs the option `port`, at which Ordeal sees whether a node serves. Add `options: "
         "{port: 80}`");
  system.client = {env::kOwnProgram, commands::kClientCommand};
  if (writes) system.workloads[kWriteCommand] = kFootprintsChecker;
  if (tests) system.workloads[kTestCommand] = kTestChecker;
  if (!commands.requests.empty()) system.workloads[kRaces] = kRaces;
  system.first_workload = writes ? kWriteCommand : tests ? kTestCommand : kRaces;
}

}  // namespace

bool has_load(const YamlNode& commands) {
  const auto has = [&](const char* key) { return commands.find(key) != nullptr; };
  return has(kWriteCommand) || has(kTestCommand) || has("requests") ||
         (commands.is_map() && !has(kCheckCommand) && !has("prepare"));
}

void add_command_defaults(YamlNode& root) {
  if (!has_load(root.at("commands"))) return;
  if (root.find("entry") == nullptr) fill_in_defaults(root, load_yaml(kCommandFaults, "").value());
  fill_in_defaults(root, load_yaml(kCommandLoad, "").value());
}

void read_commands(const YamlNode& node, const std::string& path, SystemDescription& system) {
  if (!node.is_map()) fail(node, path + " must be a map with `write` or `test`. Check the indentation");
  std::vector<Field> fields = {
      part_field("prepare", system, read_prepare),
      value_field(kCheckCommand, system.check, [&system](const YamlNode& check, const std::string& own) {
        return read_shell_command(check, own, system);
      })};
  if (has_load(node)) {
    for (Field& field : load_fields(system)) fields.push_back(std::move(field));
  } else {
    refuse_keys(node, {"setup", "read", "footprint", "values", "ignore", "atomic", "acknowledged"},
                "`write` or `test`");
  }
  read_map(node, path, fields);
  if (system.commands) complete_load(node, system);
}

}  // namespace system_yaml

std::vector<std::pair<std::string, SystemCommand>> SystemDescription::all_commands() const {
  std::vector<std::pair<std::string, SystemCommand>> all;
  all.reserve(prepare.size());
  for (const SystemCommand& step : prepare) all.emplace_back("prepare", step);
  if (check) all.emplace_back(kCheckCommand, *check);
  SystemCommands own = commands.value_or(SystemCommands());
  for (const auto& [key, words] : own.lines) all.emplace_back(key, SystemCommand{words, own.components[key]});
  return all;
}

}  // namespace ordeal
