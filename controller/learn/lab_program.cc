#include "controller/learn/lab_program.h"

#include "common/yaml/fields.h"
#include "os/capture.h"
#include "os/files.h"

#include <fmt/format.h>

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

Result<LabCommands> read_lab_commands(const Work& work) {
  const Result<std::string> text = read_work_file(work, kLabProgramFile);
  if (!text.ok()) return text.error();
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
Status copy_lab_folder(const fs::path& from, const fs::path& to, bool is_top, std::uintmax_t& bytes) {
  if (Status made = os::make_folder(to); !made.ok()) return made;
  for (const fs::path& path : os::list_folder(from)) {
    std::error_code error;
    const fs::file_status status = fs::symlink_status(path, error);
    const fs::path name = path.filename();
    if (fs::is_directory(status)) {
      if (is_top && (name == "feedback" || name == "store" || name == "target")) continue;
      if (Status copied = copy_lab_folder(path, to / name, false, bytes); !copied.ok()) return copied;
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

Result<StepResult> build_lab_program(const StepContext& context, std::vector<std::string>& command) {
  const Result<LabCommands> commands = read_lab_commands(context.work);
  if (!commands.ok()) return commands.error();
  const fs::path folder = context.scratch / "program";
  std::uintmax_t bytes = 0;
  if (Status copied = copy_lab_folder(context.work.folder, folder, true, bytes); !copied.ok())
    return copied.error();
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

}  // namespace ordeal::learn
