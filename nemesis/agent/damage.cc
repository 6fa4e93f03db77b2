#include "nemesis/agent/damage.h"

#include "os/files.h"

#include <fmt/format.h>
#include <unistd.h>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sstream>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kBitsMax = 1024;
constexpr std::size_t kFilesNamedMax = 16;
/// Below what the guardian takes.
constexpr std::size_t kUndoBytesMax = 48 << 10;

bool has_shape(const WantedFault& fault, const char* shape) {
  const boost::json::value* given = fault.body.members.if_contains("shape");
  return given != nullptr && *given == shape;
}

/// Each place is "OFFSET FINGERPRINT FILE".
std::vector<BitPlace> parse_bit_places(JsonObject& note) {
  std::vector<BitPlace> places;
  for (const std::string& text : note.texts("bits")) {
    std::istringstream words(text);
    BitPlace& place = places.emplace_back();
    words >> place.offset >> place.fingerprint;
    if (words.get() != ' ' || place.offset < 0) note.refuse("invalid place of a flipped bit");
    std::getline(words, place.file, '\0');
  }
  return places;
}

/// Or a power loss would take the damage back. Other files stay as they are: syncing the whole file system
/// would save writes that a power loss is about to take, in this run or in another.
Status sync_with_folders(const std::vector<std::string>& files) {
  for (const std::filesystem::path file : files) {
    for (const std::filesystem::path& path : {file, file.parent_path()}) {
      if (Status synced = os::sync_file(path); !synced) return synced;
    }
  }
  return {};
}

}  // namespace

boost::json::object Damage::read(std::string_view kind, JsonObject& body) const {
  const auto files = body.has("files") ? body.texts("files") : std::vector<std::string>();
  boost::json::object members{{"files", boost::json::value_from(files)}};
  if (kind == "flip") {
    members["bits"] = body.integer_or("bits", 1, kBitsMax, 1);
    members["lasting"] = body.flag("lasting");
    return members;
  }
  const std::string shape = body.text("shape");
  if (shape != "truncate" && shape != "restore" && shape != "delete")
    body.refuse("shape must be truncate, restore or delete");
  members["shape"] = shape;
  members["bytes"] = body.integer_or("bytes", 0, INT64_MAX, 0);
  return members;
}

Status Damage::check(const WantedFault& fault, const std::vector<WantedFault>& others) const {
  if (others.empty() && (!struck_ || struck_->fault.body == fault.body)) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("fault {} has already damaged files here. Remove that fault first",
                           others.empty() ? struck_->fault.id : others.front().id)};
}

Status Damage::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  if (!faults.empty() && struck_) {
    struck_->fault = faults.front();
    return guard(note());
  }
  if (!faults.empty()) {
    struck_ = Struck{faults.front()};
    return strike(guard);
  }
  if (!struck_) return {};
  const auto restore = [this]() -> Status {
    for (const FileCopy& copy : std::exchange(struck_->copies, {})) {
      if (Status restored = put_back(copy); !restored) return restored;
    }
    return {};
  };
  if (!struck_->copies.empty()) {
    if (Status restored = while_down(guard, restore); !restored) return restored;
  }
  if (Status undone = undo(note().what); !undone) return undone;
  folder_.on_change();
  struck_.reset();
  return guard({});
}

Status Damage::strike(const Guard& guard) {
  if (has_shape(struck_->fault, "restore")) {
    if (Status chosen = choose(); !chosen) return chosen;
    auto copies = copy_files(struck_->files);
    if (!copies) return copies.error();
    struck_->copies = *std::move(copies);
    return guard(note());
  }
  return while_down(guard, [&]() -> Status {
    if (Status chosen = choose(); !chosen) return chosen;
    return struck_->fault.body.kind == "flip" ? flip(guard) : cut_or_delete();
  });
}

Status Damage::while_down(const Guard& guard, const std::function<Status()>& damage) {
  const auto seen = replica_.observe();
  if (!seen) return seen.error();
  const auto replica = replica_.find_replica();
  struck_->holds_down = replica.ok();
  struck_->found_down = replica ? 0 : static_cast<std::int64_t>(seen->incarnation);
  if (Status guarded = guard(note()); !guarded) return guarded;
  if (replica) {
    if (Status killed = replica_.kill(*replica); !killed) return killed;
  }
  if (Status damaged = damage(); !damaged) return damaged;
  folder_.on_change();
  if (Status synced = sync_with_folders(struck_->files); !synced) return synced;
  if (replica) {
    if (Status started = replica_.start(); !started) return started;
  }
  struck_->holds_down = false;
  return guard(note());
}

Status Damage::choose() {
  auto files = choose_files(
      folder_, boost::json::value_to<std::vector<std::string>>(struck_->fault.body.members.at("files")));
  if (!files) return files.error();
  struck_->files = *std::move(files);
  return {};
}

Status Damage::flip(const Guard& guard) {
  for (const std::string& file : struck_->files) {
    for (BitPlace& place : choose_bits(file, struck_->fault.body.members.at("bits").get_int64()))
      struck_->bits.push_back(std::move(place));
  }
  if (note().what.size() > kUndoBytesMax) {
    const std::size_t bits = std::exchange(struck_->bits, {}).size();
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} bits are too many to put back. Name fewer `files` or `bits`, or add "
                             "`lasting: true`",
                             bits)};
  }
  if (Status guarded = guard(note()); !guarded) return guarded;
  for (const BitPlace& place : struck_->bits) {
    if (Status flipped = set_flipped(place, true); !flipped) return flipped;
  }
  return {};
}

Status Damage::cut_or_delete() const {
  for (const std::string& file : struck_->files) {
    if (has_shape(struck_->fault, "truncate")) {
      if (Status cut = truncate_data(file, struck_->fault.body.members.at("bytes").get_int64()); !cut)
        return cut;
    } else if (unlink(file.c_str()) != 0) {
      return Error{ErrorCode::kInternal, fmt::format("cannot delete {}: {}", file, std::strerror(errno))};
    }
  }
  return {};
}

bool Damage::is_undone_by_heal() const {
  return struck_->fault.body.kind == "flip" && !struck_->fault.body.members.at("lasting").get_bool();
}

UndoNote Damage::note() const {
  boost::json::array bits;
  for (const BitPlace& place : is_undone_by_heal() ? struck_->bits : std::vector<BitPlace>())
    bits.emplace_back(fmt::format("{} {} {}", place.offset, place.fingerprint, place.file));
  const boost::json::object what{
      {"bits", std::move(bits)}, {"down", struck_->holds_down}, {"found_down", struck_->found_down}};
  return {boost::json::serialize(what), struck_->fault.deadline, /*lasting=*/true};
}

Result<std::map<std::string, FaultSeen>> Damage::observe() {
  std::map<std::string, FaultSeen> seen;
  if (!struck_) return seen;
  boost::json::array names;
  for (std::size_t i = 0; i < std::min(struck_->files.size(), kFilesNamedMax); ++i)
    names.emplace_back(std::filesystem::path(struck_->files[i]).lexically_relative(folder_.path).string());
  // It was read back when it was struck. A node that has repaired the file since has met the fault.
  boost::json::object& counters = seen[struck_->fault.id].counters;
  counters = {{"damaged", std::move(names)},
              {"damaged_files", struck_->files.size()},
              {"died", replica_.find_replica().ok() ? 0 : 1}};
  if (struck_->bits.empty()) return seen;
  counters["file"] = struck_->bits.front().file;
  counters["offset"] = struck_->bits.front().offset;
  counters["flipped_bits"] = struck_->bits.size();
  counters["still_flipped"] = std::ranges::any_of(struck_->bits, is_flipped) ? 1 : 0;
  return seen;
}

Status Damage::undo(std::string_view what) const {
  if (what.empty()) return {};
  JsonObject object = JsonObject::parse(what);
  if (!object.status()) return object.status();
  const std::vector<BitPlace> bits = parse_bit_places(object);
  const bool down = object.flag("down");
  const std::int64_t found_down = object.integer_or("found_down", 0, INT64_MAX, 0);
  if (!object.status()) return invalid_argument("invalid undo record for damaged files");
  const auto replica = replica_.find_replica();
  if (replica && down) {  // The agent may have died in the middle of the kill.
    if (Status resumed = replica_.resume(*replica); !resumed) return resumed;
  }
  if (replica && std::ranges::any_of(bits, is_flipped)) {
    if (Status killed = replica_.kill(*replica); !killed) return killed;
  }
  for (auto place = bits.rbegin(); place != bits.rend(); ++place) {
    if (Status restored = set_flipped(*place, false); !restored) return restored;
  }
  // A replica that another fault has ended stays down, and so does one that has stopped at lasting damage.
  const auto seen = replica_.observe();
  const bool may_recover =
      !bits.empty() && seen && seen->exited && static_cast<std::int64_t>(seen->incarnation) != found_down;
  return (replica && !bits.empty()) || down || may_recover ? replica_.start() : Status();
}

}  // namespace ordeal::agent
