#include "controller/store/run_json.h"

#include "checkers/finding_json.h"
#include "common/text_parts.h"
#include "controller/store/document.h"
#include "controller/store/health_log.h"

#include <fmt/format.h>

namespace ordeal {

void json_fields(JsonFields& json, KnownSymptom& known) {
  json.field("round", known.round);
  json.field("symptom", known.symptom);
  json.field("reason", known.reason);
}

static void json_fields(JsonFields& json, RoundSpan& round) {
  json.field("began_ns", round.began);
  json.field("healed_ns", round.healed);
  json.field("recovered_ns", round.recovered);
}

}  // namespace ordeal

namespace ordeal::report {

void json_fields(JsonFields& json, Excused& excused) {
  json.field("anomaly", excused.anomaly);
  json.field("what", excused.what);
  json.field("why", excused.why);
}

void json_fields(JsonFields& json, LogQuote& quote) {
  json.field("node", quote.node);
  json.field("text", quote.text);
}

static void json_fields(JsonFields& json, MachineInfo& machine) {
  json.field("cores", machine.cores);
  json.field("memory_bytes", machine.memory_bytes);
  json.field("kernel", machine.kernel);
  json.field("distribution", machine.distribution);
  json.field_if_set("fdatasync_per_second", machine.fdatasync_per_second);
}

static void json_fields(JsonFields& json, PhaseSpan& phase) {
  json.field("name", phase.name);
  json.field("from_ns", phase.from);
  json.field("to_ns", phase.to);
}

static void json_fields(JsonFields& json, LeaderInterval& leader) {
  json.field("node", leader.node);
  json.field("term", leader.term);
  json.field("from_ns", leader.from);
  json.field("to_ns", leader.to);
  json.field_if_set("resumed", leader.resumed);
}

static void json_fields(JsonFields& json, HealthChange& change) {
  json.field("node", change.node);
  json.field("at_ns", change.at);
  json.field("healthy", change.healthy);
  json.word("peers", change.peers, PeerView::kDisconnected, peer_view_name);
}

static void json_fields(JsonFields& json, ComponentInfo& component) {
  json.field("name", component.name);
  json.field("nodes", component.nodes);
  json.field("entry", component.is_entry);
  json.field("connects_to", component.connects_to);
  json.field("restarts", component.restarts);
}

/// A seed uses all 64 bits, which JSON numbers do not survive in many readers: it is written as a string.
static void seed_field(JsonFields& json, std::uint64_t& seed) {
  const std::optional<std::string> text = json.converted("seed", fmt::to_string(seed));
  if (!text) return;
  const std::optional<std::uint64_t> number = to_number<std::uint64_t>(*text);
  seed = number.value_or(seed);
  if (!number)
    json.refuse(fmt::format("run.json: 'seed' is '{}', expected a decimal number as a string", *text));
}

static void json_fields(JsonFields& json, RunInfo& info) {
  json.field("name", info.name);
  if (const auto text = json.converted("started", to_iso_text(info.started))) {
    const std::optional<WallTime> started = parse_iso_text(*text);
    if (!started)
      json.refuse("run.json: 'started' is missing or is not a time of the form 2026-01-31T12:00:00Z");
    info.started = started.value_or(WallTime());
  }
  if (const auto text =
          json.converted("ended", to_iso_text(info.ended.value_or(WallTime())), info.ended.has_value()))
    info.ended = parse_iso_text(*text);
  seed_field(json, info.seed);
  json.field("command", info.command);
  json.field("repeat", info.repeat);
  json.field("environment", info.environment);
  json.field("protocol", info.protocol);
  json.field("workload", info.workload);
  json.field("nodes", info.nodes);
  json.field("plants", info.plants);
  json.field("versions", info.versions);
  json.field("machine", info.machine);
  json.field("phases", info.phases);
  json.field("leaders", info.leaders);
  json.field_if_set("health", info.health);
  json.field_if_set("counts", info.counts);
  json.field_if_set("node_names", info.node_names);
  json.field_if_set("history_masked", info.history_masked);
  json.field_if_set("system_folder", info.system_folder);
  json.field_if_set("components", info.components);
  json.field_if_set("rounds", info.rounds);
  json.field_if_set("inspect", info.inspect);
  json.field_if_set("known", info.known);
  json.field_if_set("crashes", info.crashes);
}

static void json_fields(JsonFields& json, OutcomeCounts& counts) {
  json.field("invoked", counts.invoked);
  json.field("ok", counts.ok);
  json.field("fail", counts.fail);
  json.field("mismatch", counts.mismatch);
  json.field("info", counts.info);
  json.field("open", counts.open);
}

static void json_fields(JsonFields& json, FaultCounts& counts) {
  json.field("asked", counts.asked);
  json.field("verified", counts.verified);
  json.field("healed", counts.healed);
  json.field("declined", counts.declined);
  json.field_if_set("idle", counts.idle);
}

/// All but its text, which stands beside it.
static void json_fields(JsonFields& json, Headline& headline) {
  json.field("kind", headline.kind);
  json.field("key", headline.key);
  json.field_if_set("time_ns", headline.time);
  json.field_if_set("node", headline.node);
  json.field_if_set("leader", headline.leader);
  json.field("faults", headline.faults);
  json.field_if_set("checker", headline.checker);
  json.field_if_set("witness", headline.witness);
  json.field_if_set("operations", headline.operations);
  json.field_if_set("offending", headline.offending);
}

static void json_fields(JsonFields& json, RoundAnomaly& anomaly) {
  json.field("code", anomaly.code);
  json.field("count", anomaly.count);
  json.field("exact", anomaly.exact);
  json.field("of_data", anomaly.of_data);
  json.field("first_round", anomaly.first_round);
  json.field("last_round", anomaly.last_round);
  json.field_if_set("known", anomaly.known);
}

static void json_fields(JsonFields& json, RoundExit& exit) {
  json.field("node", exit.node);
  json.field("fate", exit.fate);
  json.field("count", exit.count);
}

static void json_fields(JsonFields& json, RoundResult& round) {
  json.word("outcome", round.outcome, RoundOutcome::kFailed, round_outcome_name);
  json.field_if_set("copy", round.copy);
  json.field("number", round.number);
  json.field("fault", round.fault);
  json.field_if_set("name", round.name);
  json.field("why", round.why);
  json.field("began_ns", round.began);
  json.field("healed_ns", round.healed);
  json.field("ended_ns", round.ended);
  json.field("requests", round.requests);
  json.field("served", round.served);
  json.field_if_set("served_share", round.served_share);
  json.field_if_set("forced_stop", round.forced_stop);
  json.field("recovered_in_ns", round.recovered_in);
  json.field("never_recovered", round.never_recovered);
  json.field("data_checked", round.data_checked);
  json.field("anomalies", round.anomalies);
  json.field("exits", round.exits);
}

/// Its rounds are among those of the run.
static void json_fields(JsonFields& json, CopyResult& copy) {
  json.field("number", copy.number);
  json.word("verdict", copy.verdict, RunVerdict::kInvalid, to_text);
  json.field_if_set("headline", copy.headline);
  json.field_if_set("kind", copy.kind);
  json.field("operations", copy.operations);
  json.field("faults", copy.faults);
}

/// Two lists, because the first releases stored only the texts.
static void vacuous_fields(JsonFields& json, std::vector<VacuousReason>& reasons) {
  std::vector<std::string> codes;
  codes.reserve(reasons.size());
  for (const VacuousReason& reason : reasons) codes.push_back(reason.code);
  json.field("vacuous_codes", codes);
  const auto texts = json.converted("vacuous", texts_of(reasons));
  for (std::size_t i = 0; texts && i < texts->size(); ++i)
    reasons.emplace_back(i < codes.size() ? codes[i] : VacuousReason::kUnrecorded, (*texts)[i]);
}

static void json_fields(JsonFields& json, VerdictRecord& record) {
  if (const auto word = json.word("verdict", record.verdict, RunVerdict::kInvalid, to_text)) {
    json.refuse(
        fmt::format("verdict.json: 'verdict' is '{}', expected valid, vacuous, unknown or invalid", *word));
  }
  json.field("exit_code", record.exit_code);
  // In this order, because reading the first clears the second.
  json.field_if(!record.headline.text.empty(), "violation", record.headline);
  json.field_if_set("headline", record.headline.text);
  vacuous_fields(json, record.vacuous);
  json.field("operations", record.operations);
  json.field("faults", record.faults);
  json.field("healed", record.healed);
  json.field("length_ns", record.length);
  json.field("findings", record.findings);
  json.field_if_set("excused", record.excused);
  json.field_if_set("gray_failures", record.gray_failures);
  json.field("unchecked", record.unchecked);
  json.field_if_set("log_lines", record.log_lines);
  json.field_if_set("rounds", record.rounds);
  json.field_if_set("copy", record.copy);
  json.field_if_set("copies", record.copies);
  const std::string rest(to_text(record.without_known.value_or(RunVerdict::kInvalid)));
  const auto word = json.converted("without_known", rest, record.without_known.has_value());
  for (const auto each :
       {RunVerdict::kValid, RunVerdict::kVacuous, RunVerdict::kUnknown, RunVerdict::kInvalid}) {
    if (word == to_text(each)) record.without_known = each;
  }
}

std::string print_run_info(const RunInfo& info) {
  return print_document(JsonFields::write(info));
}

Result<RunInfo> parse_run_info(std::string_view text) {
  return parse_document_as<RunInfo>(text, "run.json");
}

Value unchecked_value(const std::vector<Unchecked>& unchecked) {
  return JsonFields::value_of(unchecked);
}

std::string print_verdict(VerdictRecord record) {
  record.rounds = all_rounds(record);
  return print_document(JsonFields::write(record));
}

Result<VerdictRecord> parse_verdict(std::string_view text) {
  Result<VerdictRecord> record = parse_document_as<VerdictRecord>(text, "verdict.json");
  if (!record.ok()) return record;
  for (RoundResult& round : std::exchange(record->rounds, {})) {
    const auto other = std::ranges::find(record->copies, round.copy, &CopyResult::number);
    (other == record->copies.end() ? record->rounds : other->rounds).push_back(std::move(round));
  }
  return record;
}

}  // namespace ordeal::report
