#include "nemesis/agent/shim_record.h"

#include "nemesis/shim/clocks.h"
#include "os/fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

/// Lets programs see all of a change or nothing. A writer that died half-way left an odd number.
template <class Change>
void change_record(shim::Record& record, Change change) {
  const std::uint32_t before = record.sequence.load(std::memory_order_relaxed) | 1U;
  record.sequence.store(before, std::memory_order_relaxed);
  std::atomic_thread_fence(std::memory_order_release);
  change();
  record.sequence.store(before + 1, std::memory_order_release);
}

}  // namespace

shim::Clocks next_clocks(const shim::Clocks& before, const WantedClocks& wanted, MonotonicTime now) {
  const bool lasts = before.until > now.ns() && before.wall_jump == wanted.wall_jump.ns() &&
                     before.strobe == wanted.strobe.ns() && before.rate_ppm == wanted.rate_ppm;
  shim::Clocks next = before;
  next.until = wanted.until.ns();
  if (lasts && !wanted.is_right()) return next;  // a renewal
  next = {};
  next.gained = shim::steady_at(before, now.ns()) - now.ns();
  if (wanted.is_right()) return next;
  next.since = now.ns();
  next.until = wanted.until.ns();
  next.rate_ppm = wanted.rate_ppm;
  next.wall_jump = wanted.wall_jump.ns();
  next.strobe = wanted.strobe.ns();
  // What a wrong rate has added to the wall clock stays as long as any fault of the clocks does.
  if (before.until > now.ns())
    next.wall_gained = before.wall_gained + shim::gain(now.ns() - before.since, before.rate_ppm);
  return next;
}

Result<ShimRecord> ShimRecord::open(const std::string& path) {
  const os::Fd file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
  const auto failed = [&](const char* what) {
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("cannot {} {}: {}", what, path, std::strerror(errno))};
  };
  if (!file.open()) return failed("open");
  // The program may run as another user. Ignored when the file is that user's own.
  static_cast<void>(fchmod(file.get(), 0666));
  if (ftruncate(file.get(), sizeof(shim::Record)) != 0) return failed("write");
  void* memory = mmap(nullptr, sizeof(shim::Record), PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (memory == MAP_FAILED) return failed("map");
  return ShimRecord(
      std::shared_ptr<shim::Record>(static_cast<shim::Record*>(memory),
                                    [](shim::Record* record) { munmap(record, sizeof(shim::Record)); }));
}

void ShimRecord::set_clocks(const WantedClocks& wanted, MonotonicTime now) {
  const shim::Clocks next = next_clocks(record_->clocks, wanted, now);
  change_record(*record_, [&] { record_->clocks = next; });
}

void ShimRecord::set_disk(const shim::Disk& disk, const std::string& folder) {
  change_record(*record_, [&] {
    const std::size_t size = std::min(folder.size(), shim::kFolderMax - 1);
    std::memcpy(record_->folder, folder.data(), size);
    record_->folder[size] = '\0';
    record_->disk = disk;
  });
}

void ShimRecord::set_cpu(const shim::Cpu& cpu) {
  change_record(*record_, [&] { record_->cpu = cpu; });
}

void ShimRecord::add_throttling(const Throttling& before, const Throttling& now) {
  if (now.periods == before.periods) return;
  record_->cpu_used_permille = now.used_permille;
  record_->cpu_periods_held += now.held - before.held;
  record_->cpu_periods += now.periods - before.periods;
}

}  // namespace ordeal::agent
