// Reads the records of version 1. Each of their rounds had a fixed length, and becomes a trial.

#include "common/json_fields.h"
#include "tools/search/record.h"

#include <algorithm>

namespace ordeal::search {
namespace {

constexpr Duration kOldLeadIn = seconds(2);

/// The members of each object in a list.
std::vector<Value::Map> objects_of(const Value::Map& document, std::string_view name) {
  std::vector<Value::Map> objects;
  for (const Value& item : JsonFields::member<std::vector<Value>>(document, name)) {
    if (item.as_map() != nullptr) objects.push_back(*item.as_map());
  }
  return objects;
}

Symptom old_symptom(const Value::Map& document, const Record& record) {
  const auto words = JsonFields::member<std::optional<std::string>>(document, "last_words");
  const bool is_outage = JsonFields::member<bool>(document, "is_outage");
  return {.kind = words       ? Symptom::Kind::kCrash
                  : is_outage ? Symptom::Kind::kOutage
                              : Symptom::Kind::kAnswer,
          .name = JsonFields::member<std::string>(document, "symptom"),
          .says = record.says,
          .at = JsonFields::member<std::optional<Duration>>(document, "symptom_at").value_or(record.load),
          .node = JsonFields::member<NodeId>(document, "node"),
          .words = words.value_or("")};
}

Status read_old_rounds(const Value::Map& document, Record& record) {
  const Events& all = record.job.base.fault_events;
  std::map<std::size_t, Value::Map> hits;
  for (Value::Map& hit : objects_of(document, "hits")) {
    const auto event = JsonFields::member<std::size_t>(hit, "event");
    hits[event] = std::move(hit);
  }
  std::size_t next = 0;
  Duration start = kOldLeadIn;
  for (const Value::Map& round : objects_of(document, "rounds")) {
    const Duration length = JsonFields::member<Duration>(round, "length");
    if (length <= Duration() || length > record.job.base.time_limit) break;
    Played played{record.job.trials.size(), start, start + length, Duration(), start + length <= record.load};
    Trial& trial = record.job.trials.emplace_back();
    for (auto left = JsonFields::member<std::uint64_t>(round, "events"); left > 0; --left, ++next) {
      if (next == all.size()) return Error{ErrorCode::kCorruption, "its plan lacks faults"};
      const Value::Map& hit = hits[next];
      if (all[next].trigger ? !hit.empty() : all[next].at <= record.load)
        played.faults.push_back({trial.events.size(),
                                 hit.empty() ? all[next].at : JsonFields::member<Duration>(hit, "at"),
                                 kNoNode, true, JsonFields::member<std::vector<std::string>>(hit, "before")});
      FaultEvent& event = trial.events.emplace_back(all[next]);
      event.at = std::max(event.at - start, Duration());
      event.round = 1;
    }
    if (start <= record.load) record.played.push_back(std::move(played));
    start = start + length;
  }
  return record.job.trials.empty() ? Status(Error{ErrorCode::kCorruption, "it lacks rounds"}) : Status();
}

}  // namespace

Status migrate_record(const Value::Map& document, Record& record) {
  record.is_migrated = true;
  if (Status read = read_old_rounds(document, record); !read.ok()) return read;
  if (record.failed()) record.symptoms = {old_symptom(document, record)};
  record.sightings.clear();
  for (const Value::Map& old : objects_of(document, "sightings")) {
    Sighting& sighting = record.sightings.emplace_back();
    sighting.point.call = *JsonFields::read<FilePoint>(old);
    sighting.calls = JsonFields::member<std::uint64_t>(old, "calls");
    sighting.played = JsonFields::member<std::size_t>(old, "round");
    if (sighting.played >= record.played.size()) continue;
    const Played& played = record.played[sighting.played];
    const Duration at = played.began + std::min(JsonFields::member<Duration>(old, "first"), record.load);
    for (const Injected& fault : played.faults) {
      if (fault.at >= at) break;
      ++sighting.after;
      sighting.delay = at - fault.at;
    }
    sighting.at_that_node = JsonFields::member<NodeId>(old, "node") != kNoNode;
  }
  return {};
}

}  // namespace ordeal::search
