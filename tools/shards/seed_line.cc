#include "tools/shards/seed_line.h"

#include "controller/store/document.h"
#include "controller/store/run_info.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace ordeal::shards {
namespace {

/// The items of a line. A list takes half the bytes of an object.
enum SeedColumn : std::uint8_t {
  kSeedColumn,
  kTraceColumn,
  kEventsColumn,
  kOutcomeColumn,
  kLengthColumn,
  kOperationsColumn,
  kFaultsColumn,
  kLivenessColumn,
  kMarksColumn,
  kRestColumn,  ///< an object of what most seeds lack
  kSeedColumns,
};

std::string print_seed_marks(const sim::SimResult& result) {
  std::string marks(sim::kMarkCount, '0');
  for (const sim::Mark mark : result.marks) marks[static_cast<std::size_t>(mark)] = '1';
  for (const sim::Mark mark : result.beside_the_point) marks[static_cast<std::size_t>(mark)] = '-';
  for (const auto& own : result.own_marks) marks += own.second ? '1' : '0';
  return marks;
}

bool parse_seed_marks(const std::string& marks, const MarkNames& names, sim::SimResult& result) {
  if (marks.size() != sim::kMarkCount + names.size()) return false;
  for (std::size_t i = 0; i < sim::kMarkCount; ++i) {
    if (marks[i] == '1') result.marks.push_back(static_cast<sim::Mark>(i));
    if (marks[i] == '-') result.beside_the_point.push_back(static_cast<sim::Mark>(i));
  }
  for (std::size_t i = 0; i < names.size(); ++i)
    result.own_marks.emplace_back(names[i], marks[sim::kMarkCount + i] == '1');
  return true;
}

bool parse_seed_number(const Value& value, int base, std::uint64_t& number) {
  const std::string* text = value.as_string();
  if (text == nullptr) return false;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), number, base);
  return read.ec == std::errc() && read.ptr == text->data() + text->size();
}

template <class Number>
bool parse_seed_count(const Value& value, Number& number) {
  if (value.as_int() == nullptr || *value.as_int() < 0) return false;
  number = static_cast<Number>(*value.as_int());
  return true;
}

bool parse_seed_outcome(const Value& value, sim::Outcome& outcome) {
  for (int i = 0; value.as_string() != nullptr && i <= static_cast<int>(sim::Outcome::kUnknown); ++i) {
    outcome = static_cast<sim::Outcome>(i);
    if (to_text(outcome) == *value.as_string()) return true;
  }
  return false;
}

}  // namespace

sim::SimResult seed_outline(const sim::SimResult& result) {
  sim::SimResult outline;
  outline.seed = result.seed;
  outline.trace_hash = result.trace_hash;
  outline.events = result.events;
  outline.outcome = result.outcome;
  outline.length = result.length;
  outline.summary.progress.ok = result.summary.progress.ok;
  outline.summary.progress.faults_verified = result.summary.progress.faults_verified;
  outline.liveness_checked = result.liveness_checked;
  outline.marks = result.marks;
  outline.beside_the_point = result.beside_the_point;
  outline.own_marks = result.own_marks;
  outline.kind = result.kind;
  outline.why = result.why;
  outline.summary.vacuous = result.summary.vacuous;
  outline.summary.unchecked = report::gather_unchecked(result.summary.unchecked, result.findings);
  outline.beyond_promise = result.beyond_promise;
  return outline;
}

Value print_seed_line(const sim::SimResult& result, MarkNames& names) {
  Value::Map rest;
  if (!result.kind.empty()) rest["kind"] = result.kind;
  if (!result.why.empty()) rest["why"] = result.why;
  if (!result.summary.vacuous.empty()) rest["vacuous"] = result.summary.vacuous.front().text;
  if (result.beyond_promise && result.outcome != sim::Outcome::kGood)
    rest["beyond_guarantees"] = *result.beyond_promise;
  Value::List codes;
  for (const Unchecked& entry : report::gather_unchecked(result.summary.unchecked, result.findings))
    codes.emplace_back(entry.code);
  if (!codes.empty()) rest["unchecked"] = std::move(codes);
  MarkNames own;
  for (const auto& mark : result.own_marks) own.emplace_back(mark.first);
  if (own != names) rest["marks"] = JsonFields::value_of(own);
  names = std::move(own);
  return Value::List{std::to_string(result.seed),
                     fmt::format("{:016x}", result.trace_hash),
                     JsonFields::value_of(result.events),
                     to_text(result.outcome),
                     result.length.ns(),
                     JsonFields::value_of(result.completed()),
                     JsonFields::value_of(result.summary.progress.faults_verified),
                     result.liveness_checked,
                     print_seed_marks(result),
                     std::move(rest)};
}

Result<sim::SimResult> parse_seed_line(const Value& line, MarkNames& names) {
  const auto damaged = [] { return Error{ErrorCode::kCorruption, "it is not the line of a seed"}; };
  const Value::List* items = line.as_list();
  if (items == nullptr || items->size() != kSeedColumns) return damaged();
  const Value::Map* rest = (*items)[kRestColumn].as_map();
  const std::string* marks = (*items)[kMarksColumn].as_string();
  if (rest == nullptr || marks == nullptr) return damaged();
  if (rest->contains("marks")) names = JsonFields::member<std::vector<std::string>>(*rest, "marks");
  sim::SimResult result;
  std::int64_t length_ns = 0;
  const bool read = parse_seed_number((*items)[kSeedColumn], 10, result.seed) &&
                    parse_seed_number((*items)[kTraceColumn], 16, result.trace_hash) &&
                    parse_seed_count((*items)[kEventsColumn], result.events) &&
                    parse_seed_outcome((*items)[kOutcomeColumn], result.outcome) &&
                    parse_seed_count((*items)[kLengthColumn], length_ns) &&
                    parse_seed_count((*items)[kOperationsColumn], result.summary.progress.ok) &&
                    parse_seed_count((*items)[kFaultsColumn], result.summary.progress.faults_verified) &&
                    parse_seed_marks(*marks, names, result);
  if (!read) return damaged();
  result.length = nanoseconds(length_ns);
  result.liveness_checked = (*items)[kLivenessColumn] == Value(true);
  result.kind = JsonFields::member<std::string>(*rest, "kind");
  result.why = JsonFields::member<std::string>(*rest, "why");
  if (rest->contains("vacuous"))
    result.summary.vacuous.emplace_back(VacuousReason::kUnrecorded,
                                        JsonFields::member<std::string>(*rest, "vacuous"));
  for (std::string& code : JsonFields::member<std::vector<std::string>>(*rest, "unchecked"))
    result.summary.unchecked.push_back({std::move(code), ""});
  if (rest->contains("beyond_guarantees"))
    result.beyond_promise = JsonFields::member<std::string>(*rest, "beyond_guarantees");
  return result;
}

Status replay_seeds(const ShardSet& set, campaign::SeedRange seeds, bool keep_going,
                    campaign::HuntResult& hunt,
                    const std::function<void(const sim::SimResult&, const sim::HuntTally&)>& on_seed) {
  // The shards ran side by side. One that was killed does not say for how long.
  hunt.seconds = 0.001;
  for (const FoundShard& shard : set.shards)
    hunt.seconds = std::max(hunt.seconds, shard.record.length.seconds());
  std::map<const FoundShard*, MarkNames> names;
  Status replayed = replay_shard_logs(
      set, [&](const FoundShard& shard, std::uint64_t offset, const Value& line) -> Result<bool> {
        const Result<sim::SimResult> result = parse_seed_line(line, names[&shard]);
        if (!result.ok()) return result.error();
        if (result->seed != seeds.first + offset || result->seed > seeds.last)
          return Error{ErrorCode::kCorruption, fmt::format("seed {} does not belong there", result->seed)};
        hunt.add(*result);
        on_seed(*result, hunt.tally);
        return keep_going || !result->bad();
      });
  const auto budget = set.first().work.find("--budget");
  const bool may_end_early = hunt.first_bad || (budget != set.first().work.end() && budget->second != "0");
  if (replayed.ok() && set.gaps.empty() && !may_end_early &&
      hunt.tally.seeds() != seeds.last - seeds.first + 1)
    return Error{ErrorCode::kCorruption, "the logs of the shards lack some seeds. Run the shards again"};
  return replayed;
}

}  // namespace ordeal::shards
