#include "controller/search/record.h"

#include "controller/plan/system_kind.h"
#include "controller/store/document.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {
namespace {

/// A round as it is stored. Its faults are the next ones of the stored plan.
struct StoredRound {
  std::string scene;
  std::uint64_t events = 0;
  Duration length;
};

struct StoredRestart {
  Duration took;
};

void json_fields(JsonFields& json, StoredRound& round) {
  json.field("scene", round.scene);
  json.field("events", round.events);
  json.field("length", round.length);
}

void json_fields(JsonFields& json, StoredRestart& restart) {
  json.field("took", restart.took);
}

/// The inverse of lay_out.
Result<std::vector<Round>> read_rounds(const std::vector<StoredRound>& stored, const Plan& plan) {
  std::vector<Round> rounds;
  std::size_t next = 0;
  for (const StoredRound& each : stored) {
    const Duration start = kLeadIn + length_of(rounds);
    Round& round = rounds.emplace_back(Round{each.scene, {}, each.length});
    for (std::uint64_t left = each.events; left > 0; --left) {
      if (next == plan.fault_events.size()) return Error{ErrorCode::kCorruption, "its plan lacks faults"};
      round.events.push_back(plan.fault_events[next++]);
      round.events.back().at = round.events.back().at - start;
    }
  }
  if (rounds.empty() || std::ranges::min(rounds, {}, &Round::length).length <= Duration())
    return Error{ErrorCode::kCorruption, "it lacks rounds"};
  return rounds;
}

/// A job as it is stored: one plan with the faults of all rounds.
struct StoredJob {
  std::string plan;
  std::vector<StoredRound> rounds;
};

void json_fields(JsonFields& json, StoredJob& job) {
  json.field("plan", job.plan);
  json.field("rounds", job.rounds);
}

/// A log line without its numbers and the folders of its run.
std::string general_words(const std::string& line) {
  std::string words;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    end = std::min(line.find(' ', begin), line.size());
    std::string word = line.substr(begin, end - begin);
    word.erase(0, word.rfind('/') + 1);
    words += (begin == 0 ? "" : " ") + file_pattern(word);
  }
  return words;
}

}  // namespace

std::string Record::crash_words() const {
  if (!last_words) return "";
  return last_words->empty() ? "without a message" : general_words(*last_words);
}

std::uint64_t Job::key() const {
  Plan plan = lay_out(base, rounds);
  plan.seed.reset();
  if (system_kind(plan).has_folder) plan.system.folder = "system";
  return stable_hash(print_plan(plan));
}

std::string Job::settings() const {
  std::string text;
  for (const auto& [name, value] : base.system.options) text += fmt::format("{}={} ", name, value);
  return text;
}

const Hit* Record::find_hit(std::size_t round, std::size_t event) const {
  for (std::size_t i = 0; i < round; ++i) event += job.rounds[i].events.size();
  const auto found = std::ranges::find(hits, event, &Hit::event);
  return found == hits.end() ? nullptr : &*found;
}

Duration Record::start_of(std::size_t round) const {
  return kLeadIn + length_of({job.rounds.begin(), job.rounds.begin() + static_cast<std::ptrdiff_t>(round)});
}

std::vector<Round> Record::suspects() const {
  const Duration end = std::min(symptom_at.value_or(load), load);
  std::vector<Round> rounds;
  for (std::size_t i = 0; i < job.rounds.size(); ++i) {
    Round round = job.rounds[i];
    round.events.clear();
    for (std::size_t e = 0; e < job.rounds[i].events.size(); ++e) {
      const FaultEvent& event = job.rounds[i].events[e];
      const Hit* hit = find_hit(i, e);
      if (event.trigger ? hit != nullptr && hit->at <= end : start_of(i) + event.at <= end)
        round.events.push_back(event);
    }
    if (!round.events.empty()) rounds.push_back(std::move(round));
  }
  return rounds;
}

static void json_fields(JsonFields& json, Sighting& sighting) {
  json.field("round", sighting.round);
  json_fields(json, sighting.point);
  json.field("first", sighting.first);
  json.field("node", sighting.node);
  json.field("calls", sighting.calls);
}

static void json_fields(JsonFields& json, Hit& hit) {
  json.field("event", hit.event);
  json.field("at", hit.at);
  json.field("before", hit.before);
}

/// All but the members of StoredJob.
static void json_fields(JsonFields& json, Record& record) {
  json.field("number", record.job.number);
  json.field("explores", record.job.explores);
  if (json.word("verdict", record.verdict, report::RunVerdict::kInvalid, report::to_text))
    json.refuse("it lacks a verdict");
  json.field("says", record.says);
  json.field("symptom", record.symptom);
  json.field("symptom_at", record.symptom_at);
  json.field("landed", record.landed);
  json.field("is_outage", record.is_outage);
  json.field("node", record.node);
  json.field("last_words", record.last_words);
  json.field("ended", record.ended);
  json.field("took", record.took);
  json.field("load", record.load);
  json.field("skipped", record.skipped);
  json.field("had_leader", record.had_leader);
  std::vector<StoredRestart> restarts;
  restarts.reserve(record.restarts.size());
  for (const Duration took : record.restarts) restarts.push_back({took});
  if (const auto read = json.converted("restarts", restarts)) {
    for (const StoredRestart& restart : *read) record.restarts.push_back(restart.took);
  }
  json.field("sightings", record.sightings);
  json.field("hits", record.hits);
  json.field("run", record.run);
  json.field("bytes", record.bytes);
}

std::string print_record(const Record& record) {
  StoredJob job{print_plan(lay_out(record.job.base, record.job.rounds)), {}};
  for (const auto& [scene, events, length] : record.job.rounds)
    job.rounds.push_back({scene, events.size(), length});
  Value::Map members = JsonFields::write(record);
  members.merge(JsonFields::write(job));
  return report::print_document(std::move(members));
}

Result<Record> parse_record(std::string_view text, const std::string& system) {
  const Result<Value::Map> document = report::parse_document(text, "the record");
  if (!document.ok()) return document.error();
  const StoredJob job = *JsonFields::read<StoredJob>(*document);
  Result<Plan> plan = parse_plan(job.plan, "its plan");
  if (!plan.ok()) return plan.error();
  plan->system.folder = system;
  Result<std::vector<Round>> rounds = read_rounds(job.rounds, *plan);
  if (!rounds.ok()) return rounds.error();
  Result<Record> record = JsonFields::read<Record>(*document);
  if (!record.ok()) return record;
  for (const Sighting& sighting : record->sightings) {
    if (sighting.round >= rounds->size()) return Error{ErrorCode::kCorruption, "it lacks rounds"};
  }
  record->job.base = *std::move(plan);
  record->job.rounds = *std::move(rounds);
  return record;
}

}  // namespace ordeal::search
