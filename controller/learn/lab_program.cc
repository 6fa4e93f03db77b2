#include "controller/learn/lab_program.h"

#include "common/yaml/fields.h"
#include "controller/learn/unpack.h"
#include "controller/ticks/program_checks.h"
#include "os/capture.h"
#include "os/files.h"

#include <fmt/format.h>
#include <algorithm>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLabProgramFile = "program.yaml";
constexpr const char* kShell = "/bin/sh";
constexpr std::uintmax_t kLabBytesMax = std::uintmax_t{64} << 20;
constexpr std::size_t kBuildOutputMax = 2500;

struct LabCommands {
  std::string build;
  std::string run;
};

Result<LabCommands> read_lab_commands(const fs::path& folder) {
  if (std::error_code ignored; !fs::exists(folder / kLabProgramFile, ignored))
    return invalid_argument(
        "The folder has no program.yaml. Write one with a line such as `run: python3 node.py`.");
  Result<std::string> text = os::read_file(folder / kLabProgramFile, YamlLimits().bytes);
  if (!text.ok()) return text.error();
  // Commands that were copied from a web page have no-break spaces, which no shell takes for spaces.
  for (auto at = text->find("\u00a0"); at != std::string::npos; at = text->find("\u00a0", at))
    text->replace(at, 2, " ");
  return yaml::read_document(load_yaml_map(*text, kLabProgramFile), [](const YamlNode& root) {
    LabCommands commands;
    const auto read = [](const YamlNode& node, const std::string& path) {
      return node.is_null() ? "" : yaml::read_text(node, path);
    };
    yaml::read_map(
        root, "",
        {yaml::value_field("build", commands.build, read), yaml::value_field("run", commands.run, read)});
    if (commands.run.empty()) yaml::fail(root, "run is missing. It is the command that starts one node");
    return commands;
  });
}

/// Leaves out links, which could lead to the solution on the teacher's machine.
Status copy_lab_folder(const fs::path& from, const fs::path& to, bool is_top, ToolFolders tools,
                       std::uintmax_t& bytes) {
  if (Status made = os::make_folder(to); !made.ok()) return made;
  for (const fs::path& path : os::list_folder(from)) {
    std::error_code error;
    const fs::file_status status = fs::symlink_status(path, error);
    const fs::path name = path.filename();
    if (fs::is_directory(status)) {
      if (is_top && (name == "feedback" || name == "store" || name == "target")) continue;
      if (tools == ToolFolders::kLeaveOut && is_tool_folder(name)) continue;
      if (Status copied = copy_lab_folder(path, to / name, false, tools, bytes); !copied.ok()) return copied;
    } else if (fs::is_regular_file(status)) {
      bytes += fs::file_size(path, error);
      if (bytes > kLabBytesMax)
        return invalid_argument("The lab's folder has more than 64 MiB. Remove what `build` can make again.");
      // Archives and upload forms lose the permission to execute.
      if (fs::copy_file(path, to / name, error)) fs::permissions(to / name, fs::perms::owner_all, error);
    }
    if (error) return os::path_error("copy", path, error.value());
  }
  return {};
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

}  // namespace

Result<StepResult> build_in_place(const fs::path& folder, std::vector<std::string>& command) {
  const Result<LabCommands> commands = read_lab_commands(folder);
  if (!commands.ok()) return commands.error();
  for (const std::string& line : {commands->build, commands->run}) {
    if (const std::string tool = missing_tool(line, folder); !tool.empty())
      return cannot_run(
          fmt::format("{} needs `{}`. Install it, or correct that file.", kLabProgramFile, tool));
  }
  const Result<os::Captured> built = run_in_shell(commands->build, folder);
  if (!built.ok()) return cannot_run(built.error().message);
  if (built->status != 0)
    return failed("no-build", "The build failed:\n" + built->output.substr(0, kBuildOutputMax),
                  built->output);
  command = {kShell, "-c", R"(cd "$1" && eval "$2")", "sh", folder, commands->run};
  return passed();
}

Result<StepResult> build_lab_program(const StepContext& context, LabProgram& lab) {
  if (const Result<std::string> text = read_work_file(context.work, kLabProgramFile); !text.ok())
    return text.error();
  const fs::path folder = context.scratch / "program";
  std::uintmax_t bytes = 0;
  Status copied = copy_lab_folder(context.work.folder, folder, true, ToolFolders::kKeep, bytes);
  if (std::error_code ignored; bytes > kLabBytesMax) {
    fs::remove_all(folder, ignored);  // Ignored: the second copy then says what is in its way.
    bytes = 0;
    copied = copy_lab_folder(context.work.folder, folder, true, ToolFolders::kLeaveOut, bytes);
  }
  if (!copied.ok()) return copied.error();
  Result<StepResult> built = build_in_place(folder, lab.program.command);
  if (!built.ok() || built->outcome != Outcome::kPassed) return built;
  lab.program.scratch = context.scratch;
  // In a folder of its own, so that files which this start creates cannot change a later one.
  ticks::Program trial = lab.program;
  const fs::path other = context.scratch / "trial";
  std::error_code error;
  fs::copy(
      folder, other,
      fs::copy_options::recursive | fs::copy_options::copy_symlinks | fs::copy_options::create_hard_links,
      error);
  if (error) return cannot_run(os::path_error("copy", folder, error.value()).message);
  std::ranges::replace(trial.command, folder.string(), other.string());
  const Status speaks = ticks::check_virtual_time(trial);
  if (!speaks.ok() && speaks.error().code != ErrorCode::kUnsupported)
    return cannot_run(speaks.error().message);
  if (!speaks.ok()) lab.why_real_time = speaks.error().message;
  return built;
}

}  // namespace ordeal::learn
