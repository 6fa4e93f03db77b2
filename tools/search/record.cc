#include "tools/search/record.h"

#include "controller/store/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace ordeal::search {
namespace {

/// Version 1 has no such member.
constexpr std::int64_t kRecordVersion = 2;

/// A trial as it is stored. Its faults are the next ones of the stored plan.
struct StoredTrial {
  Method method = Method::kReplay;
  std::string scene;
  std::uint64_t events = 0;
};

struct StoredRestart {
  Duration took;
};

void json_fields(JsonFields& json, StoredTrial& trial) {
  json.word("method", trial.method, Method::kReplay, to_text);
  json.field("scene", trial.scene);
  json.field("events", trial.events);
}

void json_fields(JsonFields& json, StoredRestart& restart) {
  json.field("took", restart.took);
}

std::string_view symptom_kind_text(Symptom::Kind kind) {
  constexpr std::array<std::string_view, 5> kNames = {"answer", "outage", "crash", "log-line", "stop"};
  return kNames.at(static_cast<std::size_t>(kind));
}

/// The inverse of Job::plan.
Status read_trials(const Value::Map& document, Job& job) {
  const Events& all = job.base.fault_events;
  job.times = job.base.rounds_repeat;
  std::size_t next = 0;
  std::uint32_t rounds = 0;
  for (const StoredTrial& stored : JsonFields::member<std::vector<StoredTrial>>(document, "trials")) {
    Trial& trial = job.trials.emplace_back(Trial{{}, stored.method, stored.scene});
    for (std::uint64_t left = stored.events; left > 0; --left) {
      if (next == all.size() || all[next].round <= rounds)
        return Error{ErrorCode::kCorruption, "its plan lacks faults"};
      trial.events.emplace_back(all[next++]).round -= rounds;
    }
    rounds += rounds_of(trial.events);
  }
  return {};
}

bool is_consistent(const Record& record) {
  const auto has_trial = [&](const Played& played) {
    return played.trial < record.job.trials.size() &&
           std::ranges::all_of(played.faults, [&](const Injected& fault) {
             return fault.event < record.trial_of(played).events.size();
           });
  };
  const auto has_faults = [&](const Sighting& sighting) {
    return sighting.after == 0 || (sighting.played < record.played.size() &&
                                   sighting.after <= record.played[sighting.played].faults.size());
  };
  return std::ranges::all_of(record.played, has_trial) && std::ranges::all_of(record.sightings, has_faults) &&
         (!record.failed() || !record.symptoms.empty()) && (!record.origin || record.job.trials.size() == 1);
}

}  // namespace

Events Record::events_of(const Played& each, std::size_t count) const {
  std::set<std::size_t> places;
  std::optional<Duration> volley_end;
  Events events;
  for (std::size_t i = 0; i < std::min(count, each.faults.size()); ++i) {
    const Injected& fault = each.faults[i];
    if (!places.insert(fault.event).second) continue;
    FaultEvent& event = events.emplace_back(trial_of(each).events[fault.event]);
    // Another component would meet the same fault with other code.
    if (event.request.target == "one" && event.request.role.empty())
      event.request.role = component_of(fault.node, roles);
    if (!is_in_volley(event)) continue;
    // One after the other, as they came.
    event.trigger->skips = true;
    event.at = volley_end.value_or(event.at);
    volley_end = event.at + *event.trigger->within;
  }
  return tidy(std::move(events));
}

bool Record::has_doubt() const {
  return was_cut_off || std::ranges::any_of(played, [](const Played& each) { return !each.doubt.empty(); });
}

bool Record::had_effect() const {
  return std::ranges::any_of(
      played, [](const Played& each) { return std::ranges::any_of(each.faults, &Injected::had_effect); });
}

bool Record::had_all_faults(const Played& each) const {
  return std::ranges::count_if(each.faults, &Injected::had_effect) >= std::ssize(trial_of(each).events);
}

bool Record::may_have_failed(const Played& each) const {
  // A crash or an outage follows its cause at once. A wrong answer may lie unread for long.
  return !std::ranges::all_of(symptoms, [&](const Symptom& symptom) {
    return symptom.kind == Symptom::Kind::kStop || (symptom.kind != Symptom::Kind::kLogLine &&
                                                    (each.ended < symptom.since.value_or(symptom.at) ||
                                                     (symptom.has_rounds && each.began > symptom.at)) &&
                                                    &each != &played.back());
  });
}

bool Record::has_passed(const Played& each) const {
  return is_decided() && each.is_whole && each.doubt.empty() && !may_have_failed(each);
}

static void json_fields(JsonFields& json, Injected& fault) {
  json.field("event", fault.event);
  json.field("at", fault.at);
  json.field("node", fault.node);
  json.field("had_effect", fault.had_effect);
  json.field_if_set("before", fault.before);
}

static void json_fields(JsonFields& json, Played& played) {
  json.field("trial", played.trial);
  json.field("began", played.began);
  json.field("ended", played.ended);
  json.field("recovery", played.recovery);
  json.field("is_whole", played.is_whole);
  json.field("faults", played.faults);
  json.field_if_set("doubt", played.doubt);
}

static void json_fields(JsonFields& json, Sighting& sighting) {
  json.field("played", sighting.played);
  json.field("after", sighting.after);
  json.field_if_set("component", sighting.point.component);
  json_fields(json, sighting.point.call);
  json.field("delay", sighting.delay);
  json.field_if_set("at_that_node", sighting.at_that_node);
  json.field("calls", sighting.calls);
}

static void json_fields(JsonFields& json, Symptom& symptom) {
  json.word("kind", symptom.kind, Symptom::Kind::kStop, symptom_kind_text);
  json.field("name", symptom.name);
  json.field("says", symptom.says);
  json.field("at", symptom.at);
  json.field("since", symptom.since);
  json.field("node", symptom.node);
  json.field("words", symptom.words);
  json.field_if_set("has_rounds", symptom.has_rounds);
  json.field_if(symptom.stack.has_value(), "stack", symptom.stack);
}

static void json_fields(JsonFields& json, Origin& origin) {
  json.field("number", origin.number);
  json.field("title", origin.title);
  json.field("failures", origin.failures);
  json.field("passes", origin.passes);
  json.field("was_confirmed", origin.was_confirmed);
  json.field_if_set("whole_passes", origin.whole_passes);
}

static void json_fields(JsonFields& json, OddLine& line) {
  json_fields(json, line.quote);
  json.field("shape", line.shape);
  json.field("at", line.at);
}

/// All but the job's plan and trials.
static void json_fields(JsonFields& json, Record& record) {
  json.field("number", record.job.number);
  json.field("explores", record.job.explores);
  if (json.word("verdict", record.verdict, report::RunVerdict::kInvalid, report::to_text))
    json.refuse("it lacks a verdict");
  json.field("says", record.says);
  json.field("symptoms", record.symptoms);
  json.field("played", record.played);
  json.field("sightings", record.sightings);
  json.field_if_set("odd_lines", record.odd_lines);
  json.field_if_set("shapes", record.shapes);
  json.field_if_set("roles", record.roles);
  json.field_if_set("node_names", record.node_names);
  json.field_if_set("dependencies", record.dependencies);
  json.field("ended", record.ended);
  json.field("took", record.took);
  json.field("load", record.load);
  json.field("had_leader", record.had_leader);
  json.field_if_set("was_starved", record.was_starved);
  json.field_if_set("was_stopped", record.was_stopped);
  json.field_if_set("was_cut_off", record.was_cut_off);
  std::vector<StoredRestart> restarts;
  restarts.reserve(record.restarts.size());
  for (const Duration took : record.restarts) restarts.push_back({took});
  if (const auto read = json.converted("restarts", restarts)) {
    for (const StoredRestart& restart : *read) record.restarts.push_back(restart.took);
  }
  json.field("run", record.run);
  json.field("bytes", record.bytes);
  json.field_if(record.origin.has_value(), "origin", record.origin);
}

std::string print_record(const Record& record) {
  std::vector<StoredTrial> trials;
  trials.reserve(record.job.trials.size());
  for (const auto& [events, method, scene] : record.job.trials)
    trials.push_back({method, scene, events.size()});
  Value::Map members = JsonFields::write(record);
  members.emplace("version", kRecordVersion);
  members.emplace("plan", print_plan(record.job.plan()));
  members.emplace("trials", JsonFields::value_of(trials));
  return report::print_document(std::move(members));
}

Result<Record> parse_record(std::string_view text, const std::optional<std::string>& system) {
  const Result<Value::Map> document = report::parse_document(text, "the record");
  if (!document.ok()) return document.error();
  const auto version = JsonFields::member<std::int64_t>(*document, "version");
  if (version > kRecordVersion)
    return Error{ErrorCode::kCorruption,
                 fmt::format("it has version {}, so a later Ordeal wrote it", version)};
  Result<Plan> plan = parse_plan(JsonFields::member<std::string>(*document, "plan"), "its plan");
  if (!plan.ok()) return plan.error();
  Result<Record> record = JsonFields::read<Record>(*document);
  if (!record.ok()) return record;
  Plan& base = record->job.base = *std::move(plan);
  if (system) base.system.folder = *system;
  const Status read =
      version < kRecordVersion ? migrate_record(*document, *record) : read_trials(*document, record->job);
  if (!read.ok()) return read.error();
  if (!is_consistent(*record)) return Error{ErrorCode::kCorruption, "it refers to faults that it lacks"};
  base.fault_events.clear();
  return record;
}

}  // namespace ordeal::search
