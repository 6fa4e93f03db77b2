#include "controller/cli/init_command.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/results.h"
#include "controller/store/store.h"
#include "os/files.h"
#include "workloads/options.h"

#include <fmt/format.h>

#include <climits>
#include <filesystem>
#include <map>

namespace ordeal::cli {
namespace {

namespace fs = std::filesystem;

/// By their names. All are read first, so that a broken installation leaves no half of a folder.
Result<std::map<std::string, std::string>> read_starter(const std::string& name) {
  const fs::path starter = fs::path(shipped_lessons()).parent_path() / "systems" / "starter";
  std::map<std::string, std::string> files;
  std::error_code error;
  for (fs::directory_iterator at(starter, error), end; !error && at != end; at.increment(error)) {
    if (std::error_code ignored; !at->is_regular_file(ignored)) continue;
    Result<std::string> text = os::read_file(at->path());
    if (!text.ok()) return text.error();
    files[at->path().filename().string()] = *std::move(text);
  }
  constexpr std::string_view kNameLine = "\nname: starter\n";
  std::string& description = files["system.yaml"];
  const std::size_t line = description.find(kNameLine);
  if (line == std::string::npos)
    return Error{ErrorCode::kInternal,
                 fmt::format("the template in {} is missing. Install Ordeal again", starter.string())};
  description.replace(line, kNameLine.size(), fmt::format("\nname: {}\n", quoted_yaml(name)));
  return files;
}

Status write_starter(const fs::path& folder) {
  std::error_code error;
  const auto occupied = [&] {
    return fs::exists(folder, error) && (!fs::is_directory(folder, error) || !fs::is_empty(folder, error));
  };
  const std::string refusal = fmt::format("{} exists and is not an empty folder. Choose another name",
                                          terminal_text(folder.string(), PATH_MAX));
  if (occupied()) return invalid_argument(refusal);
  const fs::path whole = (fs::absolute(folder, error) / "").lexically_normal().parent_path();
  const auto files = read_starter(report::directory_name(whole.filename().string()));
  if (!files.ok()) return files.error();
  fs::create_directories(folder, error);
  if (error) return os::path_error("create", folder, error.value());
  if (occupied()) return invalid_argument(refusal);  // A path such as new/../old resolves only now.
  for (const auto& [name, text] : *files) {
    if (Status written = os::replace_file(folder / name, text); !written.ok()) return written;
  }
  return {};
}

/// As a shell reads it.
std::string folder_argument(const std::string& folder) {
  std::string shown = terminal_text(folder, PATH_MAX);
  if (shown.find_first_of(" '\"$&;|<>()*?[]{}`\\!#~") == std::string::npos) return shown;
  std::string word = "'";
  for (const char c : shown) word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return word + "'";
}

}  // namespace

int init_command(const std::string& folder) {
  if (const Status written = write_starter(folder); !written.ok()) {
    print_error("init", written.error().message);
    return written.error().code == ErrorCode::kInternal ? kExitInternal : kExitArguments;
  }
  fmt::print(
      "Wrote a small system to {0}. Its system.yaml says what to change.\n"
      "Test it with a built-in workload, and then with its own workload, checker and fault:\n\n"
      "    ordeal run --system {0} --time-limit 20\n"
      "    ordeal run --system {0} --time-limit 20 --workload seats --nemesis kill,read-only\n",
      folder_argument(folder));
  return kExitValid;
}

}  // namespace ordeal::cli
