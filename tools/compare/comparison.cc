#include "tools/compare/comparison.h"

#include "common/byte_text.h"
#include "tools/compare/measures.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <utility>

namespace ordeal::compare {
namespace {

using Runs = std::vector<MeasuredRun>;
using RunText = std::string (*)(const MeasuredRun&);

std::set<std::string> distinct_texts(const Runs& runs, RunText text) {
  std::set<std::string> texts;
  for (const MeasuredRun& run : runs) texts.insert(text(run));
  return texts;
}

std::string protocol_of(const MeasuredRun& run) {
  return run.info.protocol;
}

std::string environment_of(const MeasuredRun& run) {
  return run.info.environment;
}

void label_runs(Runs& runs) {
  const std::array<RunText, 4> choices = {[](const MeasuredRun& run) { return run.label; },
                                          [](const MeasuredRun& run) { return run.info.name; }, protocol_of,
                                          environment_of};
  const auto* const distinct = std::ranges::find_if(
      choices, [&](RunText text) { return distinct_texts(runs, text).size() == runs.size(); });
  for (std::size_t i = 0; i < runs.size(); ++i)
    runs[i].label = distinct != choices.end() ? (*distinct)(runs[i]) : fmt::format("run {}", i + 1);
}

/// One round across the runs.
struct MatchedRound {
  std::string name;
  std::vector<const NamedRounds*> of_runs;  ///< null: that run lacks it
  bool ignores_target = false;
};

/// One protocol has a leader to aim at, and another has none. Their rounds still match if no run leaves a
/// doubt which one is meant. The target of an external system may be a component, which must not be mistaken.
bool may_ignore_target(const Runs& runs, const std::string& fault) {
  return !fault.empty() && distinct_texts(runs, protocol_of).size() > 1 &&
         std::ranges::all_of(runs, [&](const MeasuredRun& run) {
           return run.is_built_in && std::ranges::count(run.named, fault, &NamedRounds::fault) <= 1;
         });
}

std::vector<MatchedRound> match_rounds(const Runs& runs) {
  std::vector<MatchedRound> matched;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const NamedRounds& rounds : runs[i].named) {
      const bool ignores_target = may_ignore_target(runs, rounds.fault);
      const std::string& name = ignores_target ? rounds.fault : rounds.total.name;
      auto row = std::ranges::find(matched, name, &MatchedRound::name);
      if (row == matched.end())
        row = matched.insert(row, {name, std::vector<const NamedRounds*>(runs.size()), ignores_target});
      row->of_runs[i] = &rounds;
    }
  }
  return matched;
}

Row measure_row(const Measure& measure, const MatchedRound& round) {
  Row row{round.name, round.name, {}};
  for (const NamedRounds* rounds : round.of_runs) {
    row.entries.push_back(rounds != nullptr ? measure.entry(*rounds) : Entry());
    for (const NamedRounds* other : round.of_runs)
      row.differs =
          row.differs || (rounds != nullptr && other != nullptr && measure.is_worse(*rounds, *other));
  }
  return row;
}

Row baseline_row(const Measure& measure, const Runs& runs) {
  std::vector<NamedRounds> baselines(runs.size());
  MatchedRound before{"before any fault", {}};
  for (std::size_t i = 0; i < runs.size(); ++i) {
    baselines[i].latency = runs[i].baseline;
    before.of_runs.push_back(&baselines[i]);
  }
  return measure_row(measure, before);
}

void add_measure_table(const Measure& measure, const std::vector<MatchedRound>& rounds,
                       Comparison& comparison) {
  Table table{measure.id, measure.heading, measure.caption};
  if (measure.has_baseline) table.rows.push_back(baseline_row(measure, comparison.runs));
  const auto is_notable = [&](const NamedRounds* each) {
    return each != nullptr && measure.is_notable(*each);
  };
  for (const MatchedRound& round : rounds) {
    if (measure.is_notable != nullptr && std::ranges::none_of(round.of_runs, is_notable)) continue;
    table.rows.push_back(measure_row(measure, round));
    if (table.rows.back().differs && std::ranges::count(comparison.differing_rounds, round.name) == 0)
      comparison.differing_rounds.push_back(round.name);
  }
  for (const UnavailableRound& round : comparison.unavailable) {
    if (measure.is_notable == nullptr)
      table.rows.push_back({round.name, round.name, std::vector(comparison.runs.size(), Entry{"n/a"})});
  }
  if (!table.rows.empty()) comparison.tables.push_back(std::move(table));
}

/// `outcome`: "valid", "invalid", or a word for neither.
Entry answer_entry(std::string_view outcome, bool is_promised, const std::string& why) {
  const bool is_invalid = outcome == to_text(Verdict::kInvalid);
  const std::string_view no = is_promised ? "no" : "(no)";
  const std::string_view other = outcome == to_text(Verdict::kValid) ? "yes" : outcome;
  return {std::string(is_invalid ? no : other),
          Value::Map{{"verdict", outcome}, {"excused", !is_promised}, {"why", printable(why)}}, std::nullopt,
          is_invalid && is_promised};
}

/// Some checks leave a finding only when they fail, so a violation also differs from a missing entry.
bool answers_differ(const std::vector<Entry>& entries) {
  return std::ranges::any_of(entries, [&](const Entry& a) {
    return std::ranges::any_of(entries, [&](const Entry& b) {
      return a.text != b.text && (a.is_violation || (!a.figures.is_nil() && !b.figures.is_nil()));
    });
  });
}

Table property_table(const Runs& runs) {
  Table table{"properties", "Properties", "What the checkers say of each whole history."};
  const std::vector<Entry> none(runs.size());
  table.rows = {{"linearizable", "linearizable", none},       {"causal-convergence", "causal", none},
                {"crdt-register", "final reads agree", none}, {"replicas", "replicas converge", none},
                {"lock-overlap", "one lock holder", none},    {"lock-fencing", "tokens in order", none},
                {"lock-harm", "every update kept", none},     {"availability", "recovers", none}};
  Row kept{"guarantees", "keeps its guarantees", {}};
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const Property& property : runs[i].properties) {
      auto row = std::ranges::find(table.rows, property.checker, &Row::name);
      if (row == table.rows.end())
        row = table.rows.insert(row, {property.checker, "passes " + property.checker, none});
      // A checker may have several findings, and the worst comes first.
      if (row->entries[i].figures.is_nil())
        row->entries[i] = answer_entry(to_text(property.verdict), property.is_promised, property.why);
    }
    kept.entries.push_back(answer_entry(to_text(runs[i].by_promise), true, ""));
  }
  table.rows.push_back(std::move(kept));
  std::erase_if(table.rows, [](const Row& row) {
    return std::ranges::all_of(row.entries, [](const Entry& entry) { return entry.figures.is_nil(); });
  });
  for (Row& row : table.rows) row.differs = answers_differ(row.entries);
  return table;
}

std::vector<std::string> notes_on(const Comparison& comparison, const std::vector<MatchedRound>& rounds) {
  const Runs& runs = comparison.runs;
  std::vector<std::string> notes = {
      "* marks a clear difference. A dash stands for what a run did not measure."};
  const auto has_excuse = [](const MeasuredRun& run) {
    return !std::ranges::all_of(run.properties, &Property::is_promised);
  };
  if (std::ranges::any_of(runs, has_excuse))
    notes.emplace_back("(no) is a property that the system never guaranteed.");
  if (std::ranges::any_of(rounds, &MatchedRound::ignores_target))
    notes.emplace_back("If a row names no node, its fault may have hit a different one in each protocol.");
  const auto lacks_run = [](const MatchedRound& round) {
    return std::ranges::count(round.of_runs, nullptr) > 0;
  };
  if (const auto count = std::ranges::count_if(rounds, lacks_run); count > 0)
    notes.push_back(fmt::format("Rounds that are not in every run: {} of {}.", count, rounds.size()));
  if (const std::set<std::string> environments = distinct_texts(runs, environment_of);
      environments.size() > 1) {
    notes.push_back(
        fmt::format("The environments differ, which affects times: {}.", fmt::join(environments, ", ")));
  } else if (environments.contains("sim")) {
    notes.emplace_back("These runs were simulated, so their times are virtual.");
  }
  for (const UnavailableRound& round : comparison.unavailable)
    notes.push_back(fmt::format("n/a: {} is not available here: {}", round.name, round.why));
  return notes;
}

Value run_value(const MeasuredRun& run) {
  Value::Map rounds;
  for (const NamedRounds& named : run.named)
    rounds.emplace(printable(named.total.name), std::int64_t{named.count});
  return Value::Map{{"label", printable(run.label)},
                    {"folder", printable(run.folder.string())},
                    {"environment", printable(run.info.environment)},
                    {"seed", std::to_string(run.info.seed)},
                    {"verdict", to_text(run.stored.verdict)},
                    {"rounds", std::move(rounds)}};
}

Value row_value(const Row& row) {
  Value::List cells;
  for (const Entry& entry : row.entries) cells.push_back(entry.figures);
  return Value::Map{{"name", printable(row.name)}, {"differs", row.differs}, {"cells", std::move(cells)}};
}

}  // namespace

bool Comparison::differs() const {
  return std::ranges::any_of(
      tables, [](const Table& table) { return std::ranges::any_of(table.rows, &Row::differs); });
}

Comparison compare_runs(Runs runs, std::vector<UnavailableRound> unavailable) {
  label_runs(runs);
  Comparison comparison{.runs = std::move(runs), .unavailable = std::move(unavailable)};
  const std::vector<MatchedRound> rounds = match_rounds(comparison.runs);
  for (const Measure& measure : round_measures()) add_measure_table(measure, rounds, comparison);
  comparison.tables.push_back(property_table(comparison.runs));
  comparison.notes = notes_on(comparison, rounds);
  return comparison;
}

Value comparison_value(const Comparison& comparison) {
  Value::List runs;
  std::ranges::transform(comparison.runs, std::back_inserter(runs), run_value);
  Value::Map tables;
  for (const Table& table : comparison.tables) {
    Value::List rows;
    std::ranges::transform(table.rows, std::back_inserter(rows), row_value);
    tables.emplace(table.id, std::move(rows));
  }
  Value::List differing;
  for (const std::string& name : comparison.differing_rounds) differing.emplace_back(printable(name));
  Value::Map unavailable;
  for (const UnavailableRound& round : comparison.unavailable)
    unavailable.emplace(round.name, printable(round.why));
  return Value::Map{{"runs", std::move(runs)},
                    {"tables", std::move(tables)},
                    {"differing_rounds", std::move(differing)},
                    {"unavailable", std::move(unavailable)}};
}

}  // namespace ordeal::compare
