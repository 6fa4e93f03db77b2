// The key `commands` of system.yaml.

#include "controller/systems/external/system_reader.h"

#include "common/byte_text.h"
#include "common/quantity.h"
#include "controller/plan/yaml_tree.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/command_settings.h"
#include "controller/systems/external/own_parts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {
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

}  // namespace

bool has_load_commands(const Value& tree) {
  const Value& commands = tree.member("commands");
  return commands.find(kWriteCommand) != nullptr || commands.find(kTestCommand) != nullptr ||
         commands.find("requests") != nullptr ||
         (tree.find("commands") != nullptr && commands.find(kCheckCommand) == nullptr &&
          commands.find("prepare") == nullptr);
}

std::vector<std::pair<std::string, SystemCommand>> SystemDescription::all_commands() const {
  std::vector<std::pair<std::string, SystemCommand>> all;
  all.reserve(prepare.size());
  for (const SystemCommand& step : prepare) all.emplace_back("prepare", step);
  if (check) all.emplace_back(kCheckCommand, *check);
  SystemCommands own = commands.value_or(SystemCommands());
  for (const auto& [key, words] : own.lines) all.emplace_back(key, SystemCommand{words, own.components[key]});
  return all;
}

void add_command_defaults(Value& tree) {
  if (!has_load_commands(tree)) return;
  if (tree.find("entry") == nullptr && tree.find("plan") == nullptr)
    fill_in_defaults(tree, read_yaml(kCommandFaults, "").value().value);
  fill_in_defaults(tree, read_yaml(kCommandLoad, "").value().value);
}

void SystemReader::read_footprint(OptionReader& from, SystemCommands& commands) {
  std::map<std::string, std::string> stated;
  pairs(from, "footprint", "commands.footprint", stated);
  for (const auto& [place, text] : stated) {
    const Result<std::uint64_t> count = parse_whole_number(text);
    if (!count.ok() || *count > INT32_MAX)
      return fail("commands.footprint." + place, "must be the number of marks that a write leaves there");
    commands.footprint[place] = static_cast<std::int64_t>(*count);
  }
}

void SystemReader::read_values(OptionReader& from, SystemCommands& commands) {
  constexpr const char* kRule = "must give the columns of each table, as in {orders: {status: paid}}";
  for (const auto& [place, columns] : members(from, "values", "commands.values", kRule)) {
    const std::string path = "commands.values." + place;
    if (columns.as_map() == nullptr || place == kReadPlace) return fail(path, kRule);
    for (const auto& [column, value] : *columns.as_map()) {
      if (value.as_map() != nullptr)
        return fail(path, "has a map as a value. Name its member as in {data.status: paid}");
      std::vector<std::string> texts;
      for (const Value& each : value.as_list() != nullptr ? *value.as_list() : Value::List{value}) {
        if (each.as_string() == nullptr && !each.is_nil())
          return fail(path, "must contain only single values");
        texts.push_back(each.is_nil() ? kNull : printable(*each.as_string()));
      }
      commands.values[place][column] =
          fmt::to_string(fmt::join(std::set<std::string>(texts.begin(), texts.end()), kValueSeparator));
    }
  }
}

std::optional<SystemCommand> SystemReader::read_command(const Value& value, const std::string& path) {
  SystemCommand command;
  Value run = value;
  if (value.as_map() != nullptr) {
    OptionReader reader(value, path);
    const Value component = value_of(reader, "in");
    run = value_of(reader, "run");
    adopt(reader.finish());
    if (component.as_string() != nullptr) command.component = *component.as_string();
    if (run.is_nil() || (command.component.empty() && reader.has("in")))
      fail(path, "needs a component and a command, as in {in: db, run: COMMAND}");
  }
  std::vector<std::string>& line = command.words;
  take_texts(run, path, line);
  if (line.empty()) return std::nullopt;
  if (line.front().find_first_not_of(" \t\n") == std::string::npos) fail(path, "is empty");
  if (run.as_string() != nullptr) line.insert(line.begin(), {"sh", "-ec"});
  const auto has_variable = [](const std::string& word) {
    return word.find("$MARK") != std::string::npos || word.find("$URL") != std::string::npos;
  };
  if (std::ranges::any_of(line, has_variable) && !std::ranges::any_of(line, [](const std::string& word) {
        return word.starts_with('-') && word.ends_with('c');
      }))
    fail(path,
         "is a list, which runs without a shell, so nothing fills in its variables. Write it as one text");
  return command;
}

void SystemReader::read_prepare(OptionReader& from, SystemDescription& system) {
  const Value value = value_of(from, "prepare");
  const auto is_word = [](const Value& item) {
    return item.as_string() != nullptr && item.as_string()->find(' ') == std::string::npos;
  };
  const Value::List* list = value.as_list();
  // As with the other commands, [./migrate, --all] is one program with its arguments.
  const bool is_one = list == nullptr || list->empty() || is_word(list->front());
  for (std::size_t i = 0; i < (is_one ? 1 : list->size()); ++i) {
    const std::string path = is_one ? "commands.prepare" : fmt::format("commands.prepare[{}]", i);
    if (auto step = read_command(is_one ? value : (*list)[i], path))
      system.prepare.push_back(*std::move(step));
  }
}

void SystemReader::read_commands(SystemDescription& system) {
  const Value value = value_of(root_, "commands");
  if (!root_.has("commands")) return;
  if (value.as_map() == nullptr)
    return fail("commands", "must be a map with `write` or `test`. Check the indentation");
  OptionReader reader(value, "commands");
  read_prepare(reader, system);
  system.check = read_command(value_of(reader, kCheckCommand), "commands.check");
  if (has_load_commands(Value::Map{{"commands", value}})) {
    read_load_commands(reader, system);
  } else {
    for (const char* key : {"setup", "read", "footprint", "values", "ignore", "atomic"}) {
      if (reader.has(key)) fail(std::string("commands.") + key, "applies only with `write` or `test`");
    }
    adopt(reader.finish());
  }
  for (const auto& [name, command] : system.all_commands()) {
    if (!command.component.empty() && !system.source)
      fail("commands." + name, "has `in`, which needs the containers of compose, chart or manifests");
    if (name == "prepare" && command.component.empty() && !system.commands)
      fail("commands.prepare", "needs `in` if there is neither `write` nor `test`");
  }
}

void SystemReader::read_line(const Value& value, const std::string& name, SystemCommands& commands) {
  const auto command = read_command(value, "commands." + name);
  if (command) commands.lines[name] = command->words;
  if (command && !command->component.empty()) commands.components[name] = command->component;
}

void SystemReader::read_requests(OptionReader& from, SystemCommands& commands) {
  constexpr const char* kRule = "must give each request a name, as in {sign-up: COMMAND}";
  if (commands.lines.contains(kWriteCommand)) commands.requests.emplace_back(kWriteCommand);
  for (auto [name, value] : members(from, "requests", "commands.requests", kRule)) {
    if (!is_declarable_name(name) || name == kWriteCommand)
      return fail("commands.requests." + name,
                  "needs another name. Use up to 32 lower-case letters, digits and hyphens, and not `write`");
    const std::string own = request_command(name);
    if (value.as_map() != nullptr) {
      OptionReader keys(value, "commands." + own);
      for (const char* key : {"before", "in", "run"}) value_of(keys, key);
      adopt(keys.finish());
    }
    if (value.find("before") != nullptr) {
      read_line(value.member("before"), own + kBeforeSuffix, commands);
      value.as_map()->erase("before");
      if (value.find("run") == nullptr) return fail("commands." + own, "has `before`, but lacks `run`");
    }
    read_line(value, own, commands);
    if (!commands.lines.contains(own)) return fail("commands." + own, "is empty");
    commands.requests.push_back(name);
  }
}

void SystemReader::read_load_commands(OptionReader& from, SystemDescription& system) {
  SystemCommands& commands = system.commands.emplace();
  for (const char* name : {"setup", kWriteCommand, "read", kTestCommand})
    read_line(value_of(from, name), name, commands);
  read_requests(from, commands);
  read_footprint(from, commands);
  read_values(from, commands);
  texts(from, "ignore", "commands.ignore", commands.ignore);
  from.choice("atomic", commands.atomic, "true", "false");
  adopt(from.finish());
  for (const char* key : {"client", "workloads"}) {
    if (root_.has(key)) fail(key, "does not apply beside `commands`. Keep one of the two");
  }
  const bool writes = commands.lines.contains(kWriteCommand);
  const bool tests = commands.lines.contains(kTestCommand);
  if (commands.requests.empty() && !tests)
    fail("commands", "lacks `write` or `test`. Add one of them, or a request under `requests`");
  for (const char* key : {"read", "footprint", "values", "ignore", "atomic"}) {
    if (commands.requests.empty() && from.has(key))
      fail(std::string("commands.") + key, "applies only with `write`");
  }
  if (tests && std::ranges::count(system.options, "port", &SystemOption::name) == 0)
    fail("commands.test",
         "needs the option `port`, at which Ordeal sees whether a node serves. Add `options: {port: 80}`");
  system.client = {env::kOwnProgram, commands::kClientCommand};
  if (writes) system.workloads[kWriteCommand] = kFootprintsChecker;
  if (tests) system.workloads[kTestCommand] = kTestChecker;
  if (!commands.requests.empty()) system.workloads[kRaces] = kRaces;
  system.first_workload = writes ? kWriteCommand : tests ? kTestCommand : kRaces;
}

}  // namespace ordeal
