#include "nemesis/agent/bit_flip.h"

#include "os/fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kSniffedBytes = 4096;
constexpr std::int64_t kSearchedBytes = 4 << 20;
constexpr std::int64_t kFingerprintBytes = 256;
constexpr std::chrono::seconds kRecentlyWritten{5};

/// Fewer at the end of the file; none when it cannot be read.
std::string read_range(const std::string& path, std::int64_t from, std::int64_t size) {
  const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  std::string bytes(static_cast<std::size_t>(size), '\0');
  const ssize_t got = pread(file.get(), bytes.data(), bytes.size(), from);
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return bytes;
}

std::string bytes_up_to(const BitPlace& place) {
  const std::int64_t size = std::min(place.offset + 1, kFingerprintBytes);
  return read_range(place.file, place.offset + 1 - size, size);
}

std::int64_t fingerprint_of(const std::string& bytes) {
  return static_cast<std::int64_t>(std::hash<std::string>()(bytes) >> 1U);
}

bool holds_binary_data(const std::string& path) {
  const std::string head = read_range(path, 0, kSniffedBytes);
  return head.find('\0') != std::string::npos && head.find_first_not_of('\0') != std::string::npos;
}

std::int64_t count_data(const std::string& bytes) {
  return std::ssize(bytes) - std::count(bytes.begin(), bytes.end(), '\0');
}

/// Empty: there is none. The very newest file is often a small marker that the node can do without.
std::string fullest_recent_file(const std::string& folder, const std::string& spared) {
  std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error)) {
    std::error_code gone;  // Ignored: such a file is not chosen.
    if (std::filesystem::is_regular_file(it->symlink_status(gone)) &&
        !std::filesystem::equivalent(it->path(), spared, gone) && holds_binary_data(it->path()))
      files.emplace(it->last_write_time(gone), it->path());
  }
  std::pair<std::int64_t, std::string> fullest;
  for (const auto& [time, path] : files) {
    if (time + kRecentlyWritten < files.begin()->first) break;
    fullest = std::max(fullest, std::pair(count_data(read_range(path, 0, kSearchedBytes)), path));
  }
  return fullest.second;
}

}  // namespace

Result<BitPlace> choose_bit(const std::string& folder, const std::string& spared) {
  BitPlace place{fullest_recent_file(folder, spared)};
  const std::string bytes = read_range(place.file, 0, kSearchedBytes);
  auto to_skip = count_data(bytes) / 2;
  for (const char byte : bytes) {
    if (byte != '\0' && to_skip-- == 0) break;
    ++place.offset;
  }
  std::string flipped = bytes_up_to(place);
  if (flipped.empty())
    return Error{ErrorCode::kUnavailable, fmt::format("no file under {} contains binary data", folder)};
  flipped.back() ^= 1;
  place.fingerprint = fingerprint_of(flipped);
  return place;
}

Status set_flipped(const BitPlace& place, bool flipped) {
  const os::Fd file(open(place.file.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  char byte = 0;
  if (file.open() && pread(file.get(), &byte, 1, place.offset) == 1) {
    if (is_flipped(place) == flipped) return {};
    byte ^= 1;
    if (pwrite(file.get(), &byte, 1, place.offset) == 1) return {};
  }
  return Error{ErrorCode::kInternal,
               fmt::format("cannot flip a bit of {}: {}", place.file, std::strerror(errno))};
}

bool is_flipped(const BitPlace& place) {
  return fingerprint_of(bytes_up_to(place)) == place.fingerprint;
}

Result<boost::json::object> BitFlip::read(std::string_view, JsonObject&) const {
  return boost::json::object();
}

Status BitFlip::check(const WantedFault&, const std::vector<WantedFault>& others) const {
  if (others.empty()) return {};
  return Error{
      ErrorCode::kUnavailable,
      fmt::format("fault {} has already flipped a bit here. Remove that fault first", others.front().id)};
}

Status BitFlip::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  if (!faults.empty()) {
    const bool renewal = struck_.has_value();
    struck_ = faults.front();
    return renewal ? guard(note()) : strike(guard);
  }
  if (!struck_) return {};
  if (Status undone = undo(note().what); !undone) return undone;
  struck_.reset();
  place_ = {};
  holds_down_ = false;
  return guard({});
}

Status BitFlip::strike(const Guard& guard) {
  const auto replica = replica_.find_replica();
  if (!replica) return replica.error();
  holds_down_ = true;
  if (Status guarded = guard(note()); !guarded) return guarded;
  if (Status killed = replica_.kill(*replica); !killed) return killed;
  auto place = choose_bit(folder_, spared_);
  if (!place) return place.error();
  place_ = *std::move(place);
  if (Status guarded = guard(note()); !guarded) return guarded;
  if (Status flipped = set_flipped(place_, true); !flipped) return flipped;
  if (!is_flipped(place_))
    return Error{ErrorCode::kInternal, fmt::format("{} does not show the flipped bit", place_.file)};
  if (Status started = replica_.start(); !started) return started;
  holds_down_ = false;
  return guard(note());
}

UndoNote BitFlip::note() const {
  const boost::json::object what{{"file", place_.file},
                                 {"offset", place_.offset},
                                 {"fingerprint", place_.fingerprint},
                                 {"down", holds_down_}};
  return {boost::json::serialize(what), struck_->deadline, /*lasting=*/true};
}

Result<std::map<std::string, FaultSeen>> BitFlip::observe() {
  std::map<std::string, FaultSeen> seen;
  if (!struck_) return seen;
  // It was read back when it was struck. A node that has repaired the file since has met the fault.
  seen[struck_->id].counters = {{"file", place_.file},
                                {"offset", place_.offset},
                                {"still_flipped", is_flipped(place_) ? 1 : 0},
                                {"died", replica_.find_replica().ok() ? 0 : 1}};
  return seen;
}

Status BitFlip::undo(std::string_view what) const {
  if (what.empty()) return {};
  auto object = JsonObject::parse(what);
  if (!object) return object.error();
  const auto file = object->text("file");
  const auto offset = object->integer("offset", 0, kSearchedBytes);
  const auto fingerprint = object->integer("fingerprint", 0, INT64_MAX);
  const auto down = object->flag_or("down", false);
  if (!file || !offset || !fingerprint || !down)
    return invalid_argument("invalid undo record for a bit flip");
  const BitPlace place{*file, *offset, *fingerprint};
  const auto replica = replica_.find_replica();
  if (replica && *down) {  // The agent may have died in the middle of the kill.
    if (Status resumed = replica_.resume(*replica); !resumed) return resumed;
  }
  if (replica && is_flipped(place)) {
    if (Status killed = replica_.kill(*replica); !killed) return killed;
  }
  if (is_flipped(place)) {
    if (Status restored = set_flipped(place, false); !restored) return restored;
  }
  // A replica that another fault has killed stays down.
  const auto broken = replica_.has_broken();
  return replica || *down || (broken && *broken) ? replica_.start() : Status();
}

}  // namespace ordeal::agent
