#include "tools/experiments/decision.h"

#include "controller/statistics/intervals.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

namespace ordeal::experiments {
namespace {

constexpr double kBeyondAll = std::numeric_limits<double>::infinity();
constexpr double kUndefined = std::numeric_limits<double>::quiet_NaN();

/// Without the undefined ones.
std::vector<Sample> sorted_by_value(std::vector<Sample> samples) {
  std::erase_if(samples, [](const Sample& sample) { return std::isnan(sample.value); });
  std::ranges::stable_sort(samples, {}, &Sample::value);
  return samples;
}

Standing standing_of(const Rule& rule, const TrialResult& result) {
  const std::size_t runs = result.samples.size();
  bool holds = rule.admits(result.low) && rule.admits(result.high);
  bool fails = result.high < rule.least.value_or(0) || result.low > rule.most.value_or(kBeyondAll);
  if (rule.scope != Scope::kMedian) {
    holds = rule.scope == Scope::kAll ? result.within == runs : result.within > 0;
    fails = rule.scope == Scope::kAll ? result.outside > 0 : result.outside == runs;
  }
  return holds ? Standing::kHolds : fails ? Standing::kFails : Standing::kOpen;
}

double value_of(const Experiment& experiment, const Trial& trial, std::uint64_t seed,
                const RunRecords& records) {
  const std::string key = experiment.rules[trial.rule].measure.key();
  const double own = records.at({trial.plan, seed}).values.at(key);
  if (!trial.baseline) return own;
  const double baseline = records.at({*trial.baseline, seed}).values.at(key);
  if (baseline == 0) return own == 0 ? kUndefined : kBeyondAll;
  return std::isinf(own) && std::isinf(baseline) ? kUndefined : own / baseline;
}

void keep_records(const Draw& draw, const RunRecords& records, Judgement& judgement) {
  for (const RunKey& run : draw.runs) judgement.records.emplace(run, records.at(run));
}

/// Sets `rounds` to the number of complete ones. False: the spare seeds of some round were exhausted.
bool count_rounds(const Experiment& experiment, const RunRecords& records, Judgement& judgement) {
  const std::uint32_t planned = experiment.rounds_in(judgement.environment);
  bool complete = true;
  for (std::uint32_t round = 1; round <= planned; ++round) {
    for (const Trial& trial : experiment.trials) {
      if (round > rounds_of_trial(experiment, trial, planned)) continue;
      const Draw draw = draw_runs(trial, round, records);
      complete = complete && draw.state == Draw::State::kDone;
      if (draw.state != Draw::State::kExhausted) continue;
      keep_records(draw, records, judgement);
      return false;
    }
    if (complete) judgement.rounds = round;
  }
  return true;
}

void note_vacuous_runs(const Experiment& experiment, Judgement& judgement) {
  std::vector<std::size_t> runs(experiment.plans.size());
  std::vector<std::vector<const RunRecord*>> vacuous(runs.size());
  for (const auto& [run, record] : judgement.records) {
    ++runs[run.plan];
    if (record.vacuous.empty()) continue;
    judgement.vacuous.push_back(run);
    vacuous[run.plan].push_back(&record);
    // Only an invalid run has a headline. Replacing it by a spare seed would hide its violation.
    if (!record.headline.empty())
      judgement.void_reasons.push_back(fmt::format("Seed {} of {} was invalid but could not be measured: {}",
                                                   run.seed, plan_words(experiment, run.plan),
                                                   as_sentence(record.vacuous, false)));
  }
  for (std::size_t plan = 0; plan < runs.size(); ++plan) {
    // One mishap is a third of a control's runs already, and says nothing about its plan.
    if (vacuous[plan].size() < 2 || vacuous[plan].size() * 3 < runs[plan]) continue;
    judgement.void_reasons.push_back(fmt::format("{} of {} runs of {} were vacuous: {}", vacuous[plan].size(),
                                                 runs[plan], plan_words(experiment, plan),
                                                 as_sentence(vacuous[plan].front()->vacuous, false)));
  }
}

Answer answer_of(const std::vector<Standing>& cells, std::optional<Form> form) {
  const auto count = [&](Standing standing) {
    return static_cast<std::size_t>(std::count(cells.begin(), cells.end(), standing));
  };
  if (form == Form::kAlways && count(Standing::kFails) > 0) return Answer::kRefuted;
  if (form == Form::kCan && count(Standing::kHolds) > 0) return Answer::kSupported;
  if (count(Standing::kHolds) == cells.size()) return Answer::kSupported;
  if (count(Standing::kFails) == cells.size()) return Answer::kRefuted;
  return count(Standing::kHolds) > 0 && count(Standing::kFails) > 0 ? Answer::kDepends
                                                                    : Answer::kInconclusive;
}

/// Whether the result would be another if the replaced runs were invalid.
bool hangs_on(const Rule& rule, const TrialResult& result, const std::vector<RunKey>& replaced) {
  std::vector<Sample> samples = result.samples;
  for (const RunKey& run : replaced) samples.push_back({run.seed, 1});
  return decide_trial(rule, std::move(samples)).standing != result.standing;
}

void decide_trials(const Experiment& experiment, const RunRecords& records, Judgement& judgement) {
  judgement.cells.assign(experiment.cells.size(), Standing::kHolds);
  for (const Trial& trial : experiment.trials) {
    std::vector<Sample> samples;
    std::vector<RunKey> suspects;
    for (std::uint32_t round = 1; round <= rounds_of_trial(experiment, trial, judgement.rounds); ++round) {
      const Draw draw = draw_runs(trial, round, records);
      keep_records(draw, records, judgement);
      std::ranges::copy_if(draw.runs, std::back_inserter(suspects),
                           [&](RunKey run) { return records.at(run).suspect; });
      samples.push_back({draw.seed, value_of(experiment, trial, draw.seed, records)});
    }
    const Rule& rule = experiment.rules[trial.rule];
    const TrialResult& result = judgement.trials.emplace_back(decide_trial(rule, std::move(samples)));
    if (rule.measure.kind->source == Source::kVerdict && hangs_on(rule, result, suspects)) {
      judgement.void_reasons.push_back(fmt::format(
          "Seed {} of {} may hide a violation, so a spare seed cannot replace it: {}", suspects.front().seed,
          plan_words(experiment, trial.plan), as_sentence(records.at(suspects.front()).vacuous, false)));
    }
    if (result.standing == Standing::kHolds) continue;
    if (rule.control) {
      judgement.void_reasons.push_back(fmt::format("A control failed. {}: {}. Required: {}.",
                                                   as_title(measure_words(rule)), figure_words(rule, result),
                                                   bound_words(rule)));
    } else if (judgement.cells[trial.cell] != Standing::kFails) {
      judgement.cells[trial.cell] = result.standing;
    }
  }
}

}  // namespace

std::string_view to_text(Standing standing) {
  return standing == Standing::kHolds ? "holds" : standing == Standing::kFails ? "fails" : "open";
}

TrialResult decide_trial(const Rule& rule, std::vector<Sample> samples) {
  TrialResult result;
  result.samples = std::move(samples);
  const std::vector<Sample> sorted = sorted_by_value(result.samples);
  const std::size_t defined = sorted.size();
  const std::size_t undefined = result.samples.size() - defined;
  // An undefined ratio could be anything: it counts as the least for one end, and the greatest for the other.
  const auto [low, high] = median_ranks(result.samples.size());
  result.low = low < undefined ? 0 : sorted[low - undefined].value;
  result.high = high < defined ? sorted[high].value : kBeyondAll;
  result.median =
      defined == 0 ? kUndefined : (sorted[(defined - 1) / 2].value + sorted[defined / 2].value) / 2;
  result.example = defined == 0 ? result.samples.front().seed : sorted[(defined - 1) / 2].seed;
  for (const Sample& sample : result.samples) {
    if (std::isnan(sample.value)) continue;
    const bool within = rule.admits(sample.value);
    const bool is_first = ++(within ? result.within : result.outside) == 1;
    if (is_first && rule.scope == (within ? Scope::kSome : Scope::kAll)) result.example = sample.seed;
  }
  result.standing = standing_of(rule, result);
  return result;
}

std::optional<Judgement> judge(const Experiment& experiment, const std::string& environment,
                               const RunRecords& records) {
  Judgement judgement;
  judgement.environment = environment;
  if (count_rounds(experiment, records, judgement)) {
    if (judgement.rounds < kMedianSamplesMin) return std::nullopt;
    decide_trials(experiment, records, judgement);
  } else {
    judgement.rounds = 0;
  }
  note_vacuous_runs(experiment, judgement);
  if (judgement.void_reasons.empty()) {
    ORDEAL_CHECK(!judgement.cells.empty());  // Exhausted seeds leave one plan with half its runs vacuous.
    const std::optional<Form> form = experiment.form();
    judgement.answer = answer_of(judgement.cells, form);
    judgement.is_decisive = (form == Form::kAlways && judgement.answer == Answer::kRefuted) ||
                            (form == Form::kCan && judgement.answer == Answer::kSupported);
  }
  return judgement;
}

const Judgement* Results::simulated() const {
  return !environments.empty() && environments[0].environment == kSimulator ? environments.data() : nullptr;
}

const Judgement* Results::real() const {
  const std::size_t first = simulated() == nullptr ? 0 : 1;
  return first < environments.size() ? &environments[first] : nullptr;
}

const Judgement* Results::leading() const {
  const Judgement* usual = real() != nullptr ? real() : simulated();
  if (usual == nullptr || usual->is_decisive) return usual;
  const auto decisive = std::ranges::find(environments, true, &Judgement::is_decisive);
  return decisive == environments.end() ? usual : &*decisive;
}

bool agree(const Judgement& a, const Judgement& b) {
  for (std::size_t i = 0; i < std::min(a.cells.size(), b.cells.size()); ++i) {
    if (a.cells[i] != b.cells[i] && a.cells[i] != Standing::kOpen && b.cells[i] != Standing::kOpen)
      return false;
  }
  return a.answer == b.answer;
}

int exit_code(const Experiment& experiment, Answer answer) {
  if (answer == Answer::kInconclusive || answer == Answer::kVoid) return 2;
  const std::optional<Answer> expect = experiment.claim ? experiment.claim->expect : std::nullopt;
  return answer == expect.value_or(Answer::kSupported) ? 0 : 1;
}

}  // namespace ordeal::experiments
