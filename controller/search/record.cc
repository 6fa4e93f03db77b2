#include "controller/search/record.h"

#include "controller/plan/system_kind.h"
#include "controller/store/document.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {
namespace {

using report::count_member;
using report::count_value;
using report::maps_member;
using report::text_member;

Duration time_member(const Value::Map& map, std::string_view name) {
  return Duration(report::int_member(map, name));
}

Value node_value(NodeId node) {
  return node == kNoNode ? Value() : node_name(node);
}

Value::Map point_value(const FilePoint& point) {
  return {{"call", point.call}, {"file", point.file}, {"follows", point.follows}};
}

FilePoint read_point(const Value::Map& map) {
  return {text_member(map, "call"), text_member(map, "file"), text_member(map, "follows")};
}

/// The inverse of lay_out.
Result<std::vector<Round>> read_rounds(const Value::Map& document, const Plan& plan) {
  std::vector<Round> rounds;
  std::size_t next = 0;
  for (const Value::Map& each : maps_member(document, "rounds")) {
    const Duration start = kLeadIn + length_of(rounds);
    Round& round = rounds.emplace_back(Round{text_member(each, "scene"), {}, time_member(each, "length")});
    for (std::uint64_t left = count_member(each, "events"); left > 0; --left) {
      if (next == plan.fault_events.size()) return Error{ErrorCode::kCorruption, "its plan lacks faults"};
      round.events.push_back(plan.fault_events[next++]);
      round.events.back().at = round.events.back().at - start;
    }
  }
  if (rounds.empty() || std::ranges::min(rounds, {}, &Round::length).length <= Duration())
    return Error{ErrorCode::kCorruption, "it lacks rounds"};
  return rounds;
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

std::string print_record(const Record& record) {
  Value::List rounds;
  Value::List sightings;
  Value::List hits;
  Value::List restarts;
  for (const auto& [scene, events, length] : record.job.rounds)
    rounds.emplace_back(
        Value::Map{{"scene", scene}, {"events", count_value(events.size())}, {"length", length.ns()}});
  for (const auto& [round, point, first, node, calls] : record.sightings) {
    Value::Map sighting = point_value(point);
    sighting.merge(Value::Map{{"round", count_value(round)},
                              {"first", first.ns()},
                              {"node", node_value(node)},
                              {"calls", count_value(calls)}});
    sightings.emplace_back(std::move(sighting));
  }
  for (const auto& [event, at, before] : record.hits)
    hits.emplace_back(
        Value::Map{{"event", count_value(event)}, {"at", at.ns()}, {"before", report::texts_value(before)}});
  for (const Duration restart : record.restarts) restarts.emplace_back(Value::Map{{"took", restart.ns()}});
  return report::print_document({{"number", count_value(record.job.number)},
                                 {"explores", record.job.explores},
                                 {"plan", print_plan(lay_out(record.job.base, record.job.rounds))},
                                 {"rounds", std::move(rounds)},
                                 {"verdict", report::to_text(record.verdict)},
                                 {"says", record.says},
                                 {"symptom", record.symptom},
                                 {"symptom_at", record.symptom_at ? record.symptom_at->ns() : Value()},
                                 {"node", node_value(record.node)},
                                 {"last_words", record.last_words ? *record.last_words : Value()},
                                 {"ended", record.ended.ns()},
                                 {"took", record.took.ns()},
                                 {"load", record.load.ns()},
                                 {"skipped", record.skipped.ns()},
                                 {"had_leader", record.had_leader},
                                 {"is_outage", record.is_outage},
                                 {"restarts", std::move(restarts)},
                                 {"sightings", std::move(sightings)},
                                 {"landed", record.landed ? Value(point_value(*record.landed)) : Value()},
                                 {"hits", std::move(hits)},
                                 {"run", record.run},
                                 {"bytes", count_value(record.bytes)}});
}

Result<Record> parse_record(std::string_view text, const std::string& system) {
  const Result<Value::Map> document = report::parse_document(text, "the record");
  if (!document.ok()) return document.error();
  Result<Plan> plan = parse_plan(text_member(*document, "plan"), "its plan");
  if (!plan.ok()) return plan.error();
  plan->system.folder = system;
  Result<std::vector<Round>> rounds = read_rounds(*document, *plan);
  if (!rounds.ok()) return rounds.error();
  Record record;
  record.job = {count_member(*document, "number"), report::bool_member(*document, "explores"),
                *std::move(plan), *std::move(rounds)};
  const std::optional<report::RunVerdict> verdict =
      report::parse_run_verdict(text_member(*document, "verdict"));
  if (!verdict) return Error{ErrorCode::kCorruption, "it lacks a verdict"};
  record.verdict = *verdict;
  record.says = text_member(*document, "says");
  record.symptom = text_member(*document, "symptom");
  if (!report::any_member(*document, "symptom_at").is_nil())
    record.symptom_at = time_member(*document, "symptom_at");
  record.node = parse_node_name(text_member(*document, "node"));
  if (!report::any_member(*document, "last_words").is_nil())
    record.last_words = text_member(*document, "last_words");
  record.ended = WallTime(report::int_member(*document, "ended"));
  record.took = time_member(*document, "took");
  record.load = time_member(*document, "load");
  record.skipped = time_member(*document, "skipped");
  record.had_leader = report::bool_member(*document, "had_leader");
  record.is_outage = report::bool_member(*document, "is_outage");
  for (const Value::Map& each : maps_member(*document, "restarts"))
    record.restarts.push_back(time_member(each, "took"));
  for (const Value::Map& each : maps_member(*document, "sightings")) {
    record.sightings.push_back({count_member(each, "round"), read_point(each), time_member(each, "first"),
                                parse_node_name(text_member(each, "node")), count_member(each, "calls")});
    if (record.sightings.back().round >= record.job.rounds.size())
      return Error{ErrorCode::kCorruption, "it lacks rounds"};
  }
  for (const Value::Map& each : maps_member(*document, "hits"))
    record.hits.push_back(
        {count_member(each, "event"), time_member(each, "at"), report::texts_member(each, "before")});
  if (const Value landed = report::any_member(*document, "landed"); landed.as_map() != nullptr)
    record.landed = read_point(*landed.as_map());
  record.run = text_member(*document, "run");
  record.bytes = count_member(*document, "bytes");
  return record;
}

}  // namespace ordeal::search
