#include "controller/systems/commands/command_assertions.h"

#include "node/supervisor/assertion.h"
#include "os/files.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <sstream>

namespace ordeal::commands {
namespace {

constexpr std::uint64_t kAssertionBytesMax = std::uint64_t{8} << 20U;

std::string assertion_lines(const std::filesystem::path& file) {
  const Result<std::string> text = os::read_file(file, kAssertionBytesMax);
  if (!text.ok())
    return fmt::format("{}a command wrote more than {} MiB of them\n", supervisor::kUnreadRecord,
                       kAssertionBytesMax >> 20U);
  std::string lines;
  std::istringstream stream(*text);
  for (std::string line; std::getline(stream, line);) {
    const supervisor::AssertionLine read = supervisor::read_assertion(line);
    if (read.is_damaged) lines += supervisor::damage_record(line, /*has_newline=*/!stream.eof()) + '\n';
    if (read.assertion) lines += supervisor::print_assertion(*read.assertion) + '\n';
  }
  return lines;
}

}  // namespace

CommandAssertions::CommandAssertions(std::filesystem::path folder) : folder_(std::move(folder)) {
  static_cast<void>(std::signal(SIGIO, [](int) {}));  // Ignored: it fails only for a wrong number.
  static_cast<void>(os::make_folder(folder_).ok());   // Ignored: the SDK then says that it has no file.
  replace_file();
}

void CommandAssertions::replace_file() {
  const std::filesystem::path hidden = folder_ / ".new";
  os::Fd fresh(::open(hidden.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0644));
  has_lease_ = ::fcntl(fresh.get(), F_SETLEASE, F_RDLCK) == 0;
  std::error_code ignored;  // Ignored: the programs then share a file.
  std::filesystem::rename(hidden, file(), ignored);
  next_ = std::move(fresh);  // That ends the old lease.
}

void CommandAssertions::follow() {
  const bool is_used =
      has_lease_ ? ::fcntl(next_.get(), F_GETLEASE) != F_RDLCK : ::lseek(next_.get(), 0, SEEK_END) > 0;
  if (!is_used) return;
  // After a rename, another program could create a file under the free name, which would then be replaced.
  std::error_code error;
  std::filesystem::create_hard_link(file(), folder_ / fmt::format("{:08}.jsonl", ++taken_), error);
  error ? next_.close() : replace_file();
}

void CommandAssertions::collect(const std::filesystem::path& log) {
  next_.close();
  std::string lines;
  for (const std::filesystem::path& each : os::list_folder(folder_)) lines += assertion_lines(each);
  std::error_code ignored;  // Ignored: it goes with the run's scratch folder.
  std::filesystem::remove_all(folder_, ignored);
  if (lines.empty()) return;
  static_cast<void>(os::make_folder(log.parent_path()).ok());  // Ignored: the write then fails.
  const os::Fd output(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (os::write_all(output.get(), lines) != 0) fmt::print(stderr, "cannot write {}\n", log.string());
}

}  // namespace ordeal::commands
