#include "node/supervisor/assertion_relay.h"

#include "node/supervisor/assertion.h"
#include "os/file_call_filter.h"
#include "os/linux_abi.h"

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <vector>

namespace ordeal::supervisor {
namespace {

constexpr const char* kAssertionFolderSuffix = ".assertions";
constexpr std::int64_t kRereadBytesMax = std::int64_t{1} << 20U;
constexpr std::int64_t kBacklogMebibytesMax = 16;
constexpr std::size_t kTakenFilesMax = 256;
constexpr std::size_t kRecordsMax = 50'000;

std::string read_bytes(int file, std::int64_t from, std::int64_t to) {
  std::string bytes(static_cast<std::size_t>(to - from), '\0');
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(0, pread(file, bytes.data(), bytes.size(), from))));
  return bytes;
}

/// The entries of a folder in /proc whose names are numbers.
std::vector<int> numbers_in(const std::string& folder) {
  std::vector<int> numbers;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name.find_first_not_of("0123456789") == std::string::npos) numbers.push_back(std::stoi(name));
  }
  return numbers;
}

std::string overwritten_words() {
  return std::string("programs wrote over each other's lines. Let each append its process ID to ") +
         kAssertionVariable;
}

}  // namespace

std::string assertion_variable(const std::string& pid_file) {
  static int starts = 0;
  std::error_code ignored;  // Ignored: the working folder exists.
  return std::string(kAssertionVariable) + "=" + std::filesystem::absolute(pid_file, ignored).string() +
         kAssertionFolderSuffix + "/" + std::to_string(getpid()) + "-" + std::to_string(++starts) + ".jsonl";
}

AssertionRelay::AssertionRelay(const std::string& pid_file, std::string output)
    : folder_(pid_file + kAssertionFolderSuffix),
      output_(std::move(output)),
      events_(inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
  std::error_code ignored;  // Ignored: the pid file fails too, and the supervisor says that.
  std::filesystem::remove_all(folder_, ignored);
  std::filesystem::create_directory(folder_, ignored);
  // An entrypoint may become any user.
  std::filesystem::permissions(folder_, std::filesystem::perms::all, ignored);
  if (inotify_add_watch(events_, folder_.c_str(), IN_CREATE) < 0 || fcntl(events_, F_SETOWN, getpid()) != 0 ||
      fcntl(events_, F_SETFL, O_NONBLOCK | O_ASYNC) != 0)
    close(std::exchange(events_, -1));
}

AssertionRelay::~AssertionRelay() {
  close(events_);
  std::error_code ignored;  // Ignored: it goes with the node's folder.
  std::filesystem::remove_all(folder_, ignored);
}

bool AssertionRelay::follow(bool has_ended) {
  for (std::array<char, 4096> events{}; read(events_, events.data(), events.size()) > 0;) {
  }
  take_new_files();
  make_writers_append();
  std::error_code ignored;  // Ignored: it is then read again.
  for (auto& [name, file] : files_) {
    read_file(name, file, has_ended);
    if (has_ended) std::filesystem::remove(folder_ / name, ignored);
  }
  if (has_ended) files_.clear();
  return events_ < 0 || !files_.empty();
}

/// The workers of a server inherit one name, and most SDKs empty the file and write without O_APPEND. So a
/// file is renamed as soon as it appears, and the next worker creates its own.
void AssertionRelay::take_new_files() {
  std::vector<std::string> fresh;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder_, error), end; !error && at != end;
       at.increment(error)) {
    if (!files_.contains(at->path().filename())) fresh.push_back(at->path().filename());
  }
  for (const std::string& name : fresh) {
    const std::string taken = "taken-" + std::to_string(files_.size());
    const bool is_renamed =
        files_.size() < kTakenFilesMax && rename((folder_ / name).c_str(), (folder_ / taken).c_str()) == 0;
    files_[is_renamed ? taken : name].start = name;
  }
}

/// Workers that start at the same moment open the file before it is renamed, and each keeps its own position.
void AssertionRelay::make_writers_append() {
  if (std::ranges::none_of(files_, [](const auto& each) { return each.second.searches_left > 0; })) return;
  for (const int process : numbers_in("/proc")) {
    const std::string folder = "/proc/" + std::to_string(process) + "/fd/";
    for (const int descriptor : numbers_in(folder)) {
      std::error_code closed;  // Ignored: it then writes nothing more.
      const std::filesystem::path path =
          std::filesystem::read_symlink(folder + std::to_string(descriptor), closed);
      const auto file = files_.find(path.filename());
      if (file != files_.end() && path.parent_path().filename() == folder_.filename())
        make_append(process, descriptor, file->first, file->second);
    }
  }
  for (auto& [name, file] : files_) file.searches_left = std::max(file.searches_left - 1, 0);
}

/// The copy of a descriptor shares its flags with the original. It needs the right to trace the process.
void AssertionRelay::make_append(int process, int descriptor, const std::string& name, File& file) {
  const os::Fd handle(static_cast<int>(syscall(SYS_pidfd_open, process, 0)));
  const os::Fd copy(static_cast<int>(syscall(SYS_pidfd_getfd, handle.get(), descriptor, 0)));
  const int flags = fcntl(copy.get(), F_GETFL);
  std::error_code gone;  // Ignored: it is then not this file.
  if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY || (flags & O_APPEND) != 0 ||
      !std::filesystem::equivalent("/proc/self/fd/" + std::to_string(copy.get()), folder_ / name, gone))
    return;
  // Its next write moves the position to the end of the file, so that is read first.
  file.placed_bytes += std::max<off_t>(lseek(copy.get(), 0, SEEK_CUR), 0);
  struct stat facts {};
  if (fcntl(copy.get(), F_SETFL, flags | O_APPEND) != 0 || fstat(copy.get(), &facts) != 0) return;
  if (file.placed_bytes > facts.st_size) say_unread(overwritten_words());
}

void AssertionRelay::read_file(const std::string& name, File& file, bool has_ended) {
  const std::filesystem::path path = folder_ / name;
  struct stat facts {};
  if (lstat(path.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return;
  const std::int64_t changed_ns = facts.st_mtim.tv_sec * 1'000'000'000 + facts.st_mtim.tv_nsec;
  if (facts.st_size == file.size && changed_ns == file.changed_ns && !has_ended) return;
  file.size = facts.st_size;
  file.changed_ns = changed_ns;
  const os::Fd input(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!input.open()) return say_unread(std::string("their file cannot be opened: ") + std::strerror(errno));
  // Writers that could not be made to append may write over lines that were read, and over others too.
  const auto hash = [&] {
    return file.offset > kRereadBytesMax ? 0
                                         : std::hash<std::string>()(read_bytes(input.get(), 0, file.offset));
  };
  if (file.offset > 0 && (file.size < file.offset || hash() != file.hash)) {
    say_unread(overwritten_words());
    file.offset = 0;
  }
  if (file.size - file.offset > (kBacklogMebibytesMax << 20U)) {
    say_unread("more than " + std::to_string(kBacklogMebibytesMax) + " MiB came at once. Write fewer events");
    file.offset = file.size;
  }
  const std::string bytes = read_bytes(input.get(), file.offset, file.size);
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = bytes.find('\n', begin)) != std::string::npos; begin = end + 1)
    repeat(file, std::string_view(bytes).substr(begin, end - begin), /*has_newline=*/true);
  if (has_ended) return repeat(file, std::string_view(bytes).substr(begin), /*has_newline=*/false);
  file.offset += static_cast<std::int64_t>(begin);
  file.hash = hash();
  if (file.offset <= kRereadBytesMax) return;
  // The folder may be in memory. Ignored: the file then keeps its space.
  const os::Fd output(open(path.c_str(), O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (facts.st_blocks > kRereadBytesMax / 512)
    static_cast<void>(fallocate(output.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, file.offset));
}

void AssertionRelay::repeat(const File& file, std::string_view line, bool has_newline) {
  const AssertionLine read = read_assertion(line);
  if (read.is_damaged) {
    const std::string record = damage_record(line, has_newline);
    say_once(record, record);
  }
  if (!read.assertion) return;
  const Assertion& assertion = *read.assertion;
  // Each start may break it anew, in another round.
  const std::string state = assertion.is_broken() ? file.start : assertion.is_reached() ? "reached" : "";
  const std::string key = state + "\n" + assertion.id;
  if (said_.contains(key)) return;
  if (said_.size() >= kRecordsMax)
    return say_unread("there are more than " + std::to_string(kRecordsMax) +
                      ". Keep values out of their messages");
  say_once(key, std::string(kAssertionRecord) + print_assertion(assertion));
}

void AssertionRelay::say_unread(const std::string& why) {
  say_once(why, std::string(kUnreadRecord) + why);
}

void AssertionRelay::say_once(const std::string& key, const std::string& record) {
  if (!said_.insert(key).second) return;
  const os::Fd file(open(output_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  // The program shares standard error, and may have left a line unfinished.
  const std::string text = (file.open() ? "" : "\n") + record + "\n";
  // Ignored: there is nobody else to tell.
  static_cast<void>(write(file.open() ? file.get() : STDERR_FILENO, text.data(), text.size()));
}

}  // namespace ordeal::supervisor
