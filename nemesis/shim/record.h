#pragma once
// The record through which an agent tells libordeal_shim.so, inside a node's program, what its clocks and its
// disk are to be like. A file that both map and either makes: a change counts at the next call, and what is
// in it expires by itself, with no process alive. All times are nanoseconds of the machine's true
// CLOCK_MONOTONIC.

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace ordeal::shim {

/// The environment variable that names the record's file.
inline constexpr const char* kRecordVariable = "ORDEAL_SHIM_RECORD";

struct Clocks {
  std::int64_t since = 0;      ///< from here on the rate counts
  std::int64_t until = 0;      ///< the end of all this
  std::int64_t rate_ppm = 0;   ///< both clocks run too fast by so many parts of a million
  std::int64_t wall_jump = 0;  ///< the wall clock is ahead
  std::int64_t strobe = 0;     ///< the jump is there in every other period of this length; 0: always
  std::int64_t gained =
      0;  ///< by the monotonic clock before `since`; stays, since that clock never goes back
  std::int64_t wall_gained = 0;
};

struct Disk {
  std::int64_t until = 0;
  std::int64_t sync_delay = 0;  ///< at most, evenly
  std::uint8_t full = 0;        ///< writes fail with ENOSPC, and nothing is free
  std::uint8_t sync_fails = 0;  ///< with EIO
  std::uint8_t read_fails = 0;  ///< with EIO
};

/// Only a tracer heeds it.
struct Cpu {
  std::int64_t until = 0;
  std::uint32_t share_ppm = 0;
};

/// What the program got to see. Written by it, and only grows, but for the last errors.
struct Evidence {
  std::atomic<std::uint64_t> wall_reads;    ///< that were false
  std::atomic<std::int64_t> wall_error;     ///< of the last one
  std::atomic<std::uint64_t> steady_reads;  ///< of the monotonic clock, while its rate was false
  std::atomic<std::int64_t> steady_error;   ///< of the last one, since `since`
  std::atomic<std::uint64_t> syncs_delayed;
  std::atomic<std::int64_t> sync_delay;  ///< of all together
  std::atomic<std::uint64_t> syncs_failed;
  std::atomic<std::uint64_t> writes_refused;
  std::atomic<std::uint64_t> reads_failed;
  std::atomic<std::uint64_t> programs;  ///< that have loaded the library
};

/// When each process last read a false clock. A slot is one word, with the process id above the milliseconds.
/// A process that another pushes out of its slot takes it back with its next read.
struct Readers {
  static constexpr std::size_t kSlots = 256;
  static constexpr unsigned kTimeBits = 40;

  std::atomic<std::uint64_t> slots[kSlots];

  void note(int process, std::int64_t now) {
    slots[static_cast<std::size_t>(process) % kSlots].store(word(process, now), std::memory_order_relaxed);
  }
  [[nodiscard]] bool has_read(int process, std::int64_t since) const {
    const std::uint64_t last = slots[static_cast<std::size_t>(process) % kSlots].load();
    return last >> kTimeBits == static_cast<std::uint64_t>(process) && last >= word(process, since);
  }
  static std::uint64_t word(int process, std::int64_t time) {
    return static_cast<std::uint64_t>(process) << kTimeBits | static_cast<std::uint64_t>(time / 1'000'000);
  }
};

inline constexpr std::size_t kWrittenFilesMax = 4096;
inline constexpr std::size_t kFolderMax = 1024;

struct Record {
  std::atomic<std::uint32_t> sequence;  ///< odd while the agent writes
  Clocks clocks;
  Disk disk;
  char folder[kFolderMax];  ///< files below it are on the disk that is struck
  Evidence evidence;
  std::atomic<bool> watches_losses;
  std::atomic<std::uint64_t> written[kWrittenFilesMax];  ///< see durable_size.h
  Readers wall_readers;
  Readers steady_readers;
  Cpu cpu;
  std::atomic<std::uint64_t> cpu_periods;
  std::atomic<std::uint64_t> cpu_periods_held;
  std::atomic<std::int64_t> cpu_used_permille;
};

static_assert(std::atomic<std::uint64_t>::is_always_lock_free, "two processes share the record");

/// Copies a part that the agent may be writing. False: it died while writing, which must not hold the program
/// up.
template <class Part>
bool read_part(const Record& record, const Part Record::*part, Part& into) {
  for (int attempt = 0; attempt < 1000; ++attempt) {
    const std::uint32_t before = record.sequence.load(std::memory_order_acquire);
    if (before % 2 != 0) continue;
    into = record.*part;
    std::atomic_thread_fence(std::memory_order_acquire);
    if (record.sequence.load(std::memory_order_relaxed) == before) return true;
  }
  return false;
}

}  // namespace ordeal::shim
