#include "tools/learn/lab_program.h"

#include "os/files.h"
#include "tools/learn/unpack.h"
#include "tools/ticks/program_checks.h"
#include "tools/ticks/program_file.h"

#include <algorithm>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kLabBytesMax = std::uintmax_t{64} << 20;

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

/// If that is passed, `command` starts one node.
Result<StepResult> build_in_place(const fs::path& folder, std::vector<std::string>& command) {
  const Result<ticks::ProgramFile> file = ticks::read_program(folder);
  if (!file.ok()) return file.error();
  const Result<std::optional<std::string>> failure = ticks::build_program(*file);
  if (!failure.ok()) return cannot_run(failure.error().message);
  if (const std::optional<std::string>& output = *failure)
    return failed("no-build", "The build failed:\n" + *output, *output);
  command = file->command;
  return passed();
}

}  // namespace

Result<StepResult> build_lab_program(const StepContext& context, LabProgram& lab) {
  if (const Result<std::string> text = read_work_file(context.work, ticks::kProgramFile); !text.ok())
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
