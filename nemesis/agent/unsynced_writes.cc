#include "nemesis/agent/unsynced_writes.h"

#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/wait.h"
#include "nemesis/shim/durable_size.h"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <system_error>
#include <thread>

namespace ordeal::agent {
namespace {

/// In which the program writes what it is about to lose.
constexpr Duration kWatched = milliseconds(200);

}  // namespace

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
                 "libordeal_shim.so is not in the node's program, so that nobody knows what it has synced"};
  if (record->watch_losses()) std::this_thread::sleep_for(to_chrono(kWatched));
  return {};
}

Result<std::uint64_t> UnsyncedWrites::lose() const {
  auto record = ShimRecord::open(record_);
  if (!record) return record.error();
  std::uint64_t lost = 0;
  std::error_code error;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder_, error)) {
    shim::WrittenFile file;
    if (!shim::look_at_file(AT_FDCWD, entry.path().c_str(), file)) continue;
    const std::uint64_t word = record->look().written[file.slot];
    const std::uint64_t durable = word & shim::WrittenFile::kSizeMask;
    if (!file.owns(word) || durable >= file.size) continue;
    std::filesystem::resize_file(entry.path(), durable, error);
    if (error) break;
    lost += file.size - durable;
  }
  if (!error) return lost;
  return Error{ErrorCode::kInternal,
               fmt::format("cannot cut off what was not synced below {}: {}", folder_, error.message())};
}

}  // namespace ordeal::agent
