#include "tools/experiments/result_json.h"

#include "controller/store/document.h"
#include "tools/experiments/finding.h"
#include "tools/experiments/words.h"

#include <cmath>
#include <limits>

namespace ordeal::experiments {
namespace {

Value json_number(double number) {
  if (std::isnan(number)) return {};
  return std::isinf(number) ? Value("inf") : Value(number);
}

std::optional<double> number_in(const Value& value) {
  if (const double* number = value.as_double()) return *number;
  if (const std::int64_t* number = value.as_int()) return static_cast<double>(*number);
  if (value == Value("inf")) return std::numeric_limits<double>::infinity();
  return std::nullopt;
}

Value trial_json(const Experiment& experiment, const Trial& trial, const TrialResult& result) {
  const Rule& rule = experiment.rules[trial.rule];
  Value::List seeds;
  Value::List values;
  for (const Sample& sample : result.samples) {
    seeds.push_back(JsonFields::value_of(sample.seed));
    values.push_back(json_number(sample.value));
  }
  Value::Map members{{"cell", experiment.cells[trial.cell].label()},
                     {"measure", rule.measure.key()},
                     {"plan", JsonFields::value_of(trial.plan + 1)},
                     {"standing", to_text(result.standing)},
                     {"seeds", std::move(seeds)},
                     {"values", std::move(values)}};
  if (trial.baseline) members["baseline"] = JsonFields::value_of(*trial.baseline + 1);
  if (rule.least) members["least"] = *rule.least;
  if (rule.most) members["most"] = *rule.most;
  if (rule.is_brief) return members;
  members["median"] = json_number(result.median);
  members["interval"] = Value::List{json_number(result.low), json_number(result.high)};
  return members;
}

Value judgement_json(const Experiment& experiment, const Judgement& judgement) {
  Value::List checks;
  Value::List controls;
  for (std::size_t i = 0; i < judgement.trials.size(); ++i) {
    const Trial& trial = experiment.trials[i];
    (experiment.rules[trial.rule].control ? controls : checks)
        .push_back(trial_json(experiment, trial, judgement.trials[i]));
  }
  Value::List vacuous;
  for (const RunKey& run : judgement.vacuous) {
    vacuous.emplace_back(Value::Map{{"plan", JsonFields::value_of(run.plan + 1)},
                                    {"seed", JsonFields::value_of(run.seed)},
                                    {"why", judgement.records.at(run).vacuous}});
  }
  return Value::Map{{"verdict", to_text(judgement.answer)},
                    {"findings", JsonFields::value_of(finding_sentences(experiment, judgement))},
                    {"runs", JsonFields::value_of(judgement.rounds)},
                    {"runs_planned", JsonFields::value_of(experiment.rounds_in(judgement.environment))},
                    {"checks", std::move(checks)},
                    {"controls", std::move(controls)},
                    {"vacuous", std::move(vacuous)}};
}

/// By column, because a claim has hundreds of runs.
Value published_plan(const Variant& plan, std::size_t index, const RunRecords& records) {
  Value::List seeds;
  Value::Map vacuous;
  std::map<std::string, Value::List> columns;
  for (const Measure& measure : plan.measures) columns[measure.key()];
  for (const auto& [run, record] : records) {
    if (run.plan != index) continue;
    seeds.push_back(JsonFields::value_of(run.seed));
    for (auto& [key, column] : columns)
      column.push_back(record.values.contains(key) ? json_number(record.values.at(key)) : Value());
    if (!record.vacuous.empty()) {
      vacuous[std::to_string(run.seed)] =
          Value::Map{{"why", record.vacuous}, {"suspect", record.suspect}, {"headline", record.headline}};
    }
  }
  return Value::Map{{"seeds", std::move(seeds)},
                    {"values", Value::Map(columns.begin(), columns.end())},
                    {"vacuous", std::move(vacuous)}};
}

/// False: a run that counts lacks a measure.
bool read_published_plan(const Value::Map& columns, const Variant& plan, std::size_t index,
                         const RunRecord& common, RunRecords& records) {
  const Value seeds = JsonFields::member<Value>(columns, "seeds");
  const auto values = JsonFields::member<Value::Map>(columns, "values");
  for (std::size_t i = 0; seeds.as_list() != nullptr && i < seeds.as_list()->size(); ++i) {
    const std::int64_t* seed = (*seeds.as_list())[i].as_int();
    if (seed == nullptr) return false;
    RunRecord& record = records[{index, static_cast<std::uint64_t>(*seed)}] = common;
    const auto vacuous = JsonFields::member<Value::Map>(JsonFields::member<Value::Map>(columns, "vacuous"),
                                                        std::to_string(*seed));
    record.vacuous = JsonFields::member<std::string>(vacuous, "why");
    record.suspect = JsonFields::member<bool>(vacuous, "suspect");
    record.headline = JsonFields::member<std::string>(vacuous, "headline");
    for (const Measure& measure : plan.measures) {
      const auto found = values.find(measure.key());
      const Value::List* column = found == values.end() ? nullptr : found->second.as_list();
      const auto number = column != nullptr && i < column->size() ? number_in((*column)[i]) : std::nullopt;
      if (number && *number >= 0) {
        record.values[measure.key()] = *number;
      } else if (record.vacuous.empty()) {
        return false;
      }
    }
  }
  return true;
}

}  // namespace

static void json_fields(JsonFields& json, FaultBand& band) {
  json.field("from", band.from);
  json.field("to", band.to);
  json.field("fault", band.fault);
}

static void json_fields(JsonFields& json, RunRecord& record) {
  Value::Map values;
  for (const auto& [key, value] : record.values) values[key] = json_number(value);
  for (const auto& [key, value] : json.converted("values", values).value_or(Value::Map())) {
    if (const auto number = number_in(value); number && *number >= 0) record.values[key] = *number;
  }
  json.field("vacuous", record.vacuous);
  json.field("suspect", record.suspect);
  json.field("headline", record.headline);
  json.field("directory", record.directory);
  json.field("machine", record.machine);
  json.field("started", record.started);
  json.field("goodput", record.goodput);
  json.field("faults", record.faults);
}

std::string print_record(const RunRecord& record) {
  return report::print_document(JsonFields::write(record));
}

Result<RunRecord> parse_record(std::string_view text, const Variant& plan) {
  Result<RunRecord> record = report::parse_document_as<RunRecord>(text, "the file");
  if (!record.ok()) return record;
  for (const Measure& measure : plan.measures) {
    if (record->vacuous.empty() && !record->values.contains(measure.key()))
      return Error{ErrorCode::kCorruption, "the file has no value for " + measure.key()};
  }
  return record;
}

std::string print_results(const Experiment& experiment, const Results& results) {
  Value::Map environments;
  for (const Judgement& judgement : results.environments)
    environments[judgement.environment] = judgement_json(experiment, judgement);
  const Judgement* leading = results.leading();
  Value::Map members{{"name", experiment.name},
                     {"hash", experiment.hash},
                     {"statement", experiment.statement},
                     {"verdict", leading == nullptr ? Value() : Value(to_text(leading->answer))},
                     {"environments", std::move(environments)}};
  if (leading != nullptr && has_stance(experiment)) {
    members["outcome"] = to_text(outcome_of(experiment, leading->answer));
    members["finding"] = finding_of(experiment, *leading);
  }
  return report::print_document(std::move(members));
}

std::string print_published(const Experiment& experiment, const Results& results) {
  Value::Map members{{"design", experiment.design}};
  for (const Judgement& judgement : results.environments) {
    Value::List plans;
    for (std::size_t plan = 0; plan < experiment.plans.size(); ++plan)
      plans.push_back(published_plan(experiment.plans[plan], plan, judgement.records));
    const RunRecord& first = judgement.records.begin()->second;
    members[judgement.environment] =
        Value::Map{{"machine", first.machine}, {"started", first.started}, {"plans", std::move(plans)}};
  }
  return report::print_document(std::move(members));
}

Result<Results> parse_published(std::string_view text, const Experiment& experiment) {
  const Result<Value::Map> members = report::parse_document(text, "the file");
  if (!members.ok()) return members.error();
  Results results;
  if (JsonFields::member<std::string>(*members, "design") != experiment.design) return results;
  for (const auto& [environment, value] : *members) {
    if (value.as_map() == nullptr) continue;
    RunRecord common;
    common.machine = JsonFields::member<std::string>(*value.as_map(), "machine");
    common.started = JsonFields::member<std::string>(*value.as_map(), "started");
    const auto plans = JsonFields::member<std::vector<Value::Map>>(*value.as_map(), "plans");
    RunRecords records;
    bool whole = plans.size() == experiment.plans.size();
    for (std::size_t plan = 0; whole && plan < plans.size(); ++plan)
      whole = read_published_plan(plans[plan], experiment.plans[plan], plan, common, records);
    std::optional<Judgement> judgement = whole ? judge(experiment, environment, records) : std::nullopt;
    if (!judgement) return Error{ErrorCode::kCorruption, "the file lacks runs or measures"};
    results.environments.insert(
        environment == kSimulator ? results.environments.begin() : results.environments.end(),
        *std::move(judgement));
  }
  return results;
}

}  // namespace ordeal::experiments
