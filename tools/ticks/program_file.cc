#include "tools/ticks/program_file.h"

#include "checkers/driver/models.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/sim/simulation.h"
#include "controller/systems/external/line_program.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/program_checker.h"
#include "controller/systems/external/program_model.h"
#include "os/capture.h"
#include "os/files.h"
#include "tools/ticks/program_checks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::ticks {
namespace {

namespace fs = std::filesystem;

constexpr const char* kShell = "/bin/sh";
constexpr std::size_t kBuildOutputMax = 2500;
constexpr Duration kOwnProgramTimeMax = seconds(120);
constexpr std::uint64_t kVerdictBytesMax = std::uint64_t{16} << 20;

OwnParts::Workload read_own_workload(const YamlNode& node, const std::string& path) {
  if (!may_be_own_workload(node.key))
    yaml::fail(node, path +
                         " needs another name. Use up to 32 characters of a-z0-9-, start with a letter, "
                         "and avoid the names of built-in workloads");
  OwnParts::Workload workload;
  const auto command = [](std::string_view name, std::vector<std::string>& into) {
    return yaml::list_field(name, into, yaml::read_text);
  };
  yaml::read_map(node, path,
                 {command("generate", workload.generate), command("check", workload.check),
                  node.at("model").is_scalar() ? yaml::text_field("model", workload.model_name)
                                               : command("model", workload.model)});
  if (workload.generate.empty())
    yaml::fail(node, path + " lacks 'generate', the command that prints its operations");
  if (workload.check.empty() && workload.model.empty() && workload.model_name.empty())
    yaml::fail(node, path + " lacks 'check', the command of a checker program, or 'model'");
  if (const auto model = make_model_checker(workload.model_name); !workload.model_name.empty() && !model.ok())
    yaml::fail(node, fmt::format("{}.model is invalid: {}. Write the command of your own model as a list",
                                 path, model.error().message));
  return workload;
}

Result<ProgramFile> read_program_file(const fs::path& folder) {
  if (std::error_code ignored; !fs::exists(folder / kProgramFile, ignored))
    return invalid_argument(
        "The folder has no program.yaml. Write one with a line such as `run: python3 node.py`.");
  Result<std::string> text = os::read_file(folder / kProgramFile, YamlLimits().bytes);
  if (!text.ok()) return invalid_argument(text.error().message);
  // Commands that were copied from a web page have no-break spaces, which no shell takes for spaces.
  for (auto at = text->find("\u00a0"); at != std::string::npos; at = text->find("\u00a0", at))
    text->replace(at, 2, " ");
  return yaml::read_document(load_yaml_map(*text, kProgramFile), [&](const YamlNode& root) {
    ProgramFile file;
    file.own.folder = folder;
    const auto read = [](const YamlNode& node, const std::string& path) {
      return node.is_null() ? "" : yaml::read_text(node, path);
    };
    yaml::read_map(root, "",
                   {yaml::value_field("build", file.build, read), yaml::value_field("run", file.run, read),
                    yaml::map_field("workloads", file.own.workloads, read_own_workload),
                    yaml::list_field("invariants", file.own.invariants, yaml::read_text)});
    if (file.run.empty()) yaml::fail(root, "run is missing. It is the command that starts one node");
    return file;
  });
}

Result<os::Captured> run_in_shell(const std::string& line, const fs::path& folder) {
  os::SpawnOptions spawn{.name = "sh", .program = kShell, .command = {"sh", "-c", line}};
  spawn.folder = folder;
  spawn.close_others = true;
  return os::capture(spawn, {.bytes_max = kBuildOutputMax});
}

/// The compiler or interpreter that the command begins with, if this machine lacks it. Otherwise empty.
std::string missing_tool(const std::string& line, const fs::path& folder) {
  const std::string word = line.substr(0, line.find_first_of(" \t\n"));
  std::error_code ignored;
  if (word.empty() ||
      word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+-_.") != std::string::npos ||
      fs::exists(folder / word, ignored))
    return "";
  const Result<os::Captured> found = run_in_shell("command -v " + word, folder);
  return found.ok() && found->status != 0 ? word : "";
}

env::BatchProgram own_program(const OwnParts& own, const std::vector<std::string>& command,
                              const Plan& plan) {
  return env::with_plan_variables({env::with_own_program(command), own.folder}, plan);
}

}  // namespace

Status OwnParts::check_workload(const std::string& name) const {
  std::vector<std::string_view> names = maelstrom_workload_names();
  for (const auto& workload : workloads) names.emplace_back(workload.first);
  if (name == kNoWorkload || std::ranges::count(names, name) > 0) return {};
  return invalid_argument(
      fmt::format("the workload '{}' is not one of Maelstrom's, and no {} declares it. Choose {} or none",
                  terminal_text(name), kProgramFile, fmt::join(names, ", ")));
}

Result<env::PrintedOperations> OwnParts::generate(const Plan& plan) const {
  Result<env::PrintedOperations> operations =
      env::generate_operations(own_program(*this, workloads.at(plan.workload.name).generate, plan), plan,
                               env::stop_after(kOwnProgramTimeMax));
  if (!operations.ok()) return operations;
  for (Op& op : operations->finals) op.extra["final"] = true;
  return operations;
}

std::vector<Finding> OwnParts::check_history(const Plan& plan, const HistoryTable& history) const {
  const auto found = workloads.find(plan.workload.name);
  if (found == workloads.end()) return {};
  const Workload& own = found->second;
  std::vector<std::unique_ptr<Checker>> checkers;
  if (!own.model_name.empty()) checkers.push_back(*make_model_checker(own.model_name));
  if (!own.model.empty())
    checkers.push_back(env::make_model_program_checker(own_program(*this, own.model, plan)));
  if (!own.check.empty()) checkers.push_back(env::make_program_checker(own_program(*this, own.check, plan)));
  std::vector<Finding> findings;
  findings.reserve(checkers.size());
  for (const auto& checker : checkers) {
    findings.push_back(checker->check(history, {.steps_max = sim::SimOptions().checker_steps_max,
                                                .stop = env::stop_after(kOwnProgramTimeMax)}));
  }
  return findings;
}

Finding OwnParts::check_invariants(const Plan& plan, const Tape& tape) const {
  std::string lines;
  for (const Tape::Turn& turn : tape.turns) {
    lines += fmt::format("{{\"node\":\"{}\",\"input\":{},\"output\":[{}]}}\n", turn.node,
                         std::string_view(turn.input).substr(0, turn.input.size() - 1),
                         fmt::join(turn.lines, ","));
  }
  const env::BatchOutput printed = env::run_batch_program(
      own_program(*this, invariants, plan), lines, kVerdictBytesMax, env::stop_after(kOwnProgramTimeMax));
  Finding finding;
  finding.why = fmt::format("the invariants program {}. It must exit with 0, whatever its verdict is.{}",
                            printed.problem, quote_log(printed.errors));
  if (printed.problem.empty()) finding = env::read_checker_answer(printed.output, HistoryTable());
  finding.checker = "node-invariants";
  return finding;
}

Result<ProgramFile> read_program(const std::string& bin, const std::vector<std::string>& args) {
  std::error_code ignored;
  Result<ProgramFile> file = ProgramFile();
  if (fs::is_directory(bin, ignored)) {
    file = read_program_file(fs::absolute(bin, ignored));
    if (!file.ok()) return file;
    const std::string run =
        args.empty() ? file->run : file->run.substr(0, file->run.find_last_not_of(" \n") + 1) + R"( "$@")";
    file->command = {kShell, "-c", R"(cd "$1" && eval "shift 2; $2")", "sh", file->own.folder, run};
  } else {
    const Result<std::string> path = env::pipes::find_node_program(bin);
    if (!path.ok()) return path.error();
    file->command = {*path};
  }
  file->command.insert(file->command.end(), args.begin(), args.end());
  return file;
}

Result<std::optional<std::string>> build_program(const ProgramFile& file) {
  if (file.run.empty()) return std::optional<std::string>();
  for (const std::string& line : {file.build, file.run}) {
    if (const std::string tool = missing_tool(line, file.own.folder); !tool.empty())
      return invalid_argument(
          fmt::format("{} needs `{}`. Install it, or correct that file.", kProgramFile, tool));
  }
  const Result<os::Captured> built = run_in_shell(file.build, file.own.folder);
  if (!built.ok()) return built.error();
  return built->status == 0 ? std::nullopt : std::optional(built->output.substr(0, kBuildOutputMax));
}

Status prepare_program(const std::string& bin, const ProgramFile& file, const fs::path& scratch) {
  const Result<std::optional<std::string>> failure = build_program(file);
  if (!failure.ok()) return invalid_argument(failure.error().message);
  if (const std::optional<std::string>& output = *failure)
    return invalid_argument("The build failed:\n" + *output);
  Status speaks = check_virtual_time({file.command, scratch});
  if (speaks.ok() || speaks.error().code != ErrorCode::kUnsupported) return speaks;
  return invalid_argument(
      fmt::format("{} cannot run in virtual time: {}\nUse a library of docs/guides/your-own-node.md, or test "
                  "the node in real time with `ordeal maelstrom test`",
                  bin, speaks.error().message));
}

const Op* find_unserved(const std::vector<Op>& finals, const History& history,
                        const std::function<bool(const Op&)>& is_served) {
  const auto unserved = std::ranges::find_if(finals, [&](const Op& wanted) {
    return std::none_of(history.rbegin(), history.rend(), [&](const Op& op) {
      return op.extra.contains("final") && op.f == wanted.f && op.key == wanted.key && is_served(op);
    });
  });
  return unserved == finals.end() ? nullptr : &*unserved;
}

}  // namespace ordeal::ticks
