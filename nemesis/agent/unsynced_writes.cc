#include "nemesis/agent/unsynced_writes.h"

#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/wait.h"
#include "nemesis/shim/durable_size.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <thread>

namespace ordeal::agent {
namespace {

/// In which the program writes what it is about to lose.
constexpr Duration kWatched = milliseconds(200);

const auto kPageBytes = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));

/// Adds Shared_Dirty and Private_Dirty of the mapping that begins at this address.
std::uint64_t dirty_bytes_of_mapping(const void* address) {
  const std::string heading = fmt::format("{:x}-", reinterpret_cast<std::uintptr_t>(address));
  std::ifstream maps("/proc/self/smaps");
  std::string line;
  while (std::getline(maps, line) && !line.starts_with(heading)) {
  }
  std::uint64_t kib = 0;
  while (std::getline(maps, line) && !line.starts_with("VmFlags:")) {
    if (line.starts_with("Shared_Dirty:") || line.starts_with("Private_Dirty:"))
      kib += std::strtoull(line.c_str() + line.find(':') + 1, nullptr, 10);
  }
  return kib * 1024;
}

/// The bytes of those pages in a range that the kernel has yet to write. smaps shows this for any mapped
/// file, to any user and on any kernel. Requires: `from` is the start of a page, and `to` is within the file.
std::uint64_t dirty_bytes(const os::Fd& file, std::uint64_t from, std::uint64_t to) {
  if (to <= from) return 0;
  void* const pages = mmap(nullptr, to - from, PROT_READ, MAP_SHARED, file.get(), static_cast<off_t>(from));
  if (pages == MAP_FAILED) return 0;
  // Only what is mapped in is counted. A page that is not in memory is clean, and need not be read.
  std::vector<unsigned char> resident((to - from + kPageBytes - 1) / kPageBytes, 1);
  mincore(pages, to - from, resident.data());
  for (std::size_t page = 0; page < resident.size(); ++page) {
    if ((resident[page] & 1U) == 0) continue;
    [[maybe_unused]] const char touched = static_cast<const volatile char*>(pages)[page * kPageBytes];
  }
  const std::uint64_t dirty = dirty_bytes_of_mapping(pages);
  munmap(pages, to - from);
  return dirty;
}

}  // namespace

std::vector<std::string> files_below(const std::string& folder) {
  std::vector<std::string> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error)) {
    std::error_code gone;  // Ignored: then it is no file any more.
    if (std::filesystem::is_regular_file(it->symlink_status(gone))) files.push_back(it->path());
  }
  return files;
}

void count_kept(const std::vector<std::string>& paths, const std::string& folder, Loss& loss) {
  std::uint64_t most_kept = 0;
  for (const std::string& path : paths) {
    const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    const std::uint64_t kept =
        dirty_bytes(file, 0, static_cast<std::uint64_t>(std::max<off_t>(lseek(file.get(), 0, SEEK_END), 0)));
    loss.kept_bytes += kept;
    if (kept <= most_kept) continue;
    most_kept = kept;
    loss.kept_file = std::filesystem::path(path).lexically_relative(folder);
  }
}

void UnsyncedWrites::forget() const {
  if (!possible_) return;
  if (auto record = ShimRecord::open(record_)) record->forget_writes();
}

void UnsyncedWrites::make_durable() const {
  if (!possible_) return;
  forget();
  for (const std::string& path : files_below(folder_)) {
    const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    // Ignored when it fails: the file was removed meanwhile, or a later power loss reports it as kept.
    if (file.open()) fdatasync(file.get());
  }
}

void UnsyncedWrites::begin() {
  if (begun_ || !possible_) return;
  begun_ = true;
  // Ignored when it fails: watch() meets the same error and tells it.
  if (auto record = ShimRecord::open(record_)) record->watch_losses();
}

Status UnsyncedWrites::watch() const {
  if (!possible_) return possible_;
  auto record = ShimRecord::open(record_);
  if (!record) return record.error();
  if (record->look().evidence.programs == 0)
    return Error{ErrorCode::kUnsupported,
                 "libordeal_shim.so is not loaded in the node's program, so the agent cannot tell which "
                 "writes it has synced"};
  if (record->watch_losses()) std::this_thread::sleep_for(to_chrono(kWatched));
  return {};
}

Result<Loss> UnsyncedWrites::lose() const {
  auto record = ShimRecord::open(record_);
  if (!record) return record.error();
  Loss loss;
  std::uint64_t most_kept = 0;
  for (const std::string& path : files_below(folder_)) {
    const os::Fd opened(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    shim::WrittenFile file;
    if (!opened.open() || !shim::look_at_file(opened.get(), "", file)) continue;
    const std::uint64_t word = record->look().written[file.slot];
    const std::uint64_t durable = word & shim::WrittenFile::kSizeMask;
    const std::uint64_t tail = durable / kPageBytes * kPageBytes;
    // A clean page in the tail shows a sync that the library missed.
    const bool cuts =
        file.owns(word) && durable < file.size && dirty_bytes(opened, tail, file.size) >= file.size - tail;
    const std::uint64_t kept = dirty_bytes(opened, 0, cuts ? tail : file.size);
    loss.kept_bytes += kept;
    if (kept > most_kept) {
      most_kept = kept;
      loss.kept_file = std::filesystem::path(path).lexically_relative(folder_);
    }
    if (!cuts) continue;
    if (truncate(path.c_str(), static_cast<off_t>(durable)) != 0)
      return Error{ErrorCode::kInternal,
                   fmt::format("cannot truncate the unsynced data of {}: {}", path, std::strerror(errno))};
    fdatasync(
        opened.get());  // Ignored when it fails. Otherwise the next loss would find the last page dirty.
    loss.lost_bytes += file.size - durable;
  }
  return loss;
}

}  // namespace ordeal::agent
