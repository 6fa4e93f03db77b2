// Reads an experiment file and expands it into plans.

#include "common/duration.h"
#include "common/prng.h"
#include "common/quantity.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "controller/plan/system_kind.h"
#include "controller/statistics/intervals.h"
#include "tools/experiments/claim_keys.h"
#include "tools/experiments/experiment.h"
#include "tools/experiments/finding.h"
#include "tools/experiments/rival.h"
#include "tools/experiments/schedule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>

namespace ordeal::experiments {
namespace {

using namespace yaml;
using Words = std::vector<std::string_view>;
using Kind = Tree::Kind;

constexpr std::size_t kRulesMax = 32;
constexpr std::size_t kNameLengthMax = 64;

// --- Single values ----------------------------------------------------------------------------------------

std::string text_of(const Tree& tree) {
  return read_trimmed(tree, tree.key);
}

/// Empty if the key is absent.
std::string optional_text(const Tree& tree, std::string_view key) {
  const Tree* member = tree.find(key);
  return member == nullptr ? std::string() : text_of(*member);
}

Duration duration_of(const Tree& tree) {
  return value_or_fail(parse_duration(text_of(tree)), tree, tree.key);
}

double bound_of(const Tree& tree, Unit unit) {
  if (unit == Unit::kTime) return duration_of(tree).seconds();
  const std::string text = text_of(tree);
  double number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view rest(parsed.ptr);
  const bool percent = (unit == Unit::kShare || unit == Unit::kRatio) && (rest == "%" || rest == " %");
  const bool whole = rest.empty() || percent || (unit == Unit::kRate && rest == "/s");
  if (parsed.ec != std::errc() || !whole || !std::isfinite(number) || number < 0) {
    fail(tree, fmt::format("{} must be a number of at least 0, not '{}'{}", tree.key, terminal_text(text),
                           unit == Unit::kRatio ? ". With 'against', the bound is a ratio" : ""));
  }
  if (percent) number /= 100;
  if (unit == Unit::kShare && number > 1)
    fail(tree, fmt::format("{} is {}, but a share is at most 1. Write a percentage as 90%", tree.key, text));
  if (unit == Unit::kFlag && number != 0 && number != 1)
    fail(tree, fmt::format("{} must be 0 or 1, because a run is either invalid or not", tree.key));
  return number;
}

std::uint32_t rounds_of(const Tree& tree) {
  const std::string text = text_of(tree);
  const Result<std::uint64_t> rounds = parse_whole_number(text);
  if (!rounds.ok() || *rounds < kMedianSamplesMin || *rounds > kSimulatedRunsMax) {
    fail(tree, fmt::format("{} must be a whole number from {} to {}, not '{}'",
                           tree.key == "runs" ? tree.key : "runs." + tree.key, kMedianSamplesMin,
                           kSimulatedRunsMax, terminal_text(text)));
  }
  return static_cast<std::uint32_t>(*rounds);
}

// --- Checks and controls ----------------------------------------------------------------------------------

Words filters_of(const MeasureKind& kind) {
  switch (kind.source) {
    case Source::kOperations:
      return {"from", "to", "f", "node"};
    case Source::kVerdict:
      return {"checker"};
    case Source::kLeaders:
      return {"from", "to", "node"};
    case Source::kCounts:
      return kind.name == "count" ? Words{"counter", "node"} : Words{"node"};
    case Source::kSamples:
      return {"name", "of", "from", "to", "node"};
    case Source::kHealth:
      break;
  }
  return {};
}

Measure read_measure(const Tree& tree, bool control) {
  const std::string_view what = control ? "a control" : "a check";
  Words names;
  for (const MeasureKind& kind : measure_kinds()) names.push_back(kind.name);
  members_of(tree, what);
  const Tree& name = required_member(tree, "measure", what);
  const bool is_percentile = is_percentile_name(name.text) && std::ranges::count(names, name.text) == 0;
  Measure measure = is_percentile ? value_or_fail(percentile_measure(name.text), name, "measure")
                                  : Measure{&measure_kinds()[read_choice(name, "measure", names)]};
  Words keys = filters_of(*measure.kind);
  keys.insert(keys.begin(), {"measure", "least", "most", "label", "with", "against", "id", "in"});
  if (!control) keys.emplace_back("where");
  check_keys(tree, fmt::format("{} of '{}'", what, name.text), keys);

  if (const Tree* from = tree.find("from")) measure.from = duration_of(*from);
  if (const Tree* to = tree.find("to")) measure.to = duration_of(*to);
  if (measure.to && *measure.to <= measure.from) fail(tree, "'to' must be later than 'from'");
  if (const Tree* f = tree.find("f")) measure.f = read_comma_list(*f, "f");
  if (const Tree* nodes = tree.find("node")) {
    const std::string text = nodes->kind == Kind::kList
                                 ? fmt::format("{}", fmt::join(read_comma_list(*nodes, "node"), ","))
                                 : text_of(*nodes);
    measure.nodes = value_or_fail(parse_node_list(text), *nodes, "node");
  }
  measure.checker = optional_text(tree, "checker");
  if (measure.kind->name == "count") measure.counter = text_of(required_member(tree, "counter", what));
  if (measure.kind->source != Source::kSamples) return measure;
  measure.counter = text_of(required_member(tree, "name", what));
  return value_or_fail(with_statistic(measure, optional_text(tree, "of")), tree, "of");
}

std::vector<Tree> changes_of(const Tree& rule, std::string_view key) {
  return members_of(rule.at(key), key);
}

std::string changes_words(const std::vector<Tree>& changes) {
  std::string words;
  for (const Tree& change : changes)
    words += fmt::format("{}{} = {}", words.empty() ? "" : ", ", change.key, tree_words(change));
  return words;
}

Rule read_rule(const Tree& tree, bool control, std::optional<Form> form) {
  Rule rule;
  rule.measure = read_measure(tree, control);
  rule.control = control;
  rule.ratio = tree.find("against") != nullptr;
  if (rule.ratio && rule.measure.kind->unit == Unit::kFlag)
    fail(tree, "'invalid' is 1 or 0, so it has no ratio. Use a factor in place of 'against'");
  rule.label = optional_text(tree, "label");
  rule.with = changes_words(changes_of(tree, "with"));
  rule.against = changes_words(changes_of(tree, "against"));
  if (const Tree* least = tree.find("least")) rule.least = bound_of(*least, rule.unit());
  if (const Tree* most = tree.find("most")) rule.most = bound_of(*most, rule.unit());
  if (!rule.least && !rule.most) fail(tree, "a bound is missing. Give 'least', 'most' or both");
  if (rule.least && rule.most && *rule.least > *rule.most) fail(tree, "'least' is greater than 'most'");
  const bool at_most_one = rule.unit() == Unit::kShare || rule.unit() == Unit::kFlag;
  if (rule.admits(0) && (!rule.most || (at_most_one && rule.admits(1))))
    fail(tree, "every possible value is within these bounds, so they test nothing");
  rule.id = optional_text(tree, "id");
  if (control || form == Form::kAlways) rule.scope = Scope::kAll;
  if (!control && form == Form::kCan) rule.scope = Scope::kSome;
  const Tree* in = tree.find("in");
  rule.is_brief = control && in == nullptr;
  if (in != nullptr) rule.scope = static_cast<Scope>(read_choice(*in, "in", {"median", "all", "some"}));
  if (!control && form == Form::kAlways && rule.scope == Scope::kSome)
    fail(tree, "one run cannot support a claim of the form 'always'. Remove 'in', or use the form 'can'");
  return rule;
}

// --- Factors ----------------------------------------------------------------------------------------------

struct Level {
  std::string factor;
  std::string name;  ///< as `where` names it
  std::string words;
  std::vector<Tree> changes;
};
using Levels = std::vector<Level>;

Levels read_factor(const Tree& factor) {
  if (factor.items.empty())
    fail(factor, fmt::format("the factor {} needs a list of values, or a map of named levels", factor.key));
  Levels levels;
  for (Tree item : factor.items) {
    if (factor.kind == Kind::kMap) {
      const std::string what = fmt::format("the level '{}' (write {{}} for no change)", item.key);
      levels.push_back({factor.key, item.key, item.key, members_of(item, what)});
      continue;
    }
    item.key = factor.key;
    const std::string name = tree_words(item);
    if (std::ranges::count(levels, name, &Level::name) > 0)
      fail(item, fmt::format("the factor {} has the value {} twice", factor.key, name));
    levels.push_back({factor.key, name, changes_words({item}), {item}});
  }
  return levels;
}

/// The levels of each cell. The last factor changes fastest.
std::vector<Levels> cross_factors(const Tree& factors) {
  std::vector<Levels> cells(1);
  for (const Tree& factor : members_of(factors, "factors")) {
    if (cells.size() * factor.items.size() > kCellsMax)
      fail(factor, fmt::format("the factors make more than {} cells. Split the experiment", kCellsMax));
    const Levels levels = read_factor(factor);
    std::vector<Levels> crossed;
    for (const Levels& cell : cells) {
      for (const Level& level : levels) crossed.emplace_back(cell).push_back(level);
    }
    cells = std::move(crossed);
  }
  return cells;
}

/// The change among `later` that replaces all of `change`, or null. A removal says what it means.
const Tree* overwriter_of(const Tree& change, const std::vector<Tree>& later) {
  const auto found = std::ranges::find_if(later, [&](const Tree& other) {
    return other.kind != Kind::kNull && (change.key + ".").starts_with(other.key + ".");
  });
  return change.kind == Kind::kNull || found == later.end() ? nullptr : &*found;
}

bool applies_to(const Tree& check, const Levels& cell) {
  const std::vector<Tree> conditions = changes_of(check, "where");
  return std::all_of(conditions.begin(), conditions.end(), [&](const Tree& condition) {
    return std::any_of(cell.begin(), cell.end(), [&](const Level& level) {
      const auto is_level = [&](const Tree& name) { return level.name == tree_words(name); };
      return level.factor == condition.key &&
             (is_level(condition) || (condition.is_list() && std::ranges::any_of(condition.items, is_level)));
    });
  });
}

// --- The whole file ---------------------------------------------------------------------------------------

void read_heading(const Tree& root, Experiment& experiment) {
  check_keys(root, "an experiment",
             {"version", "name", "question", "claim", "setup", "plan", "factors", "checks", "controls",
              "runs", "environments", "rival"});
  const Tree& version = required_member(root, "version", "the experiment");
  if (text_of(version) != "1") fail(version, "version must be 1, the only version that Ordeal supports");
  const Tree& name = required_member(root, "name", "the experiment");
  experiment.name = text_of(name);
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  if (name.text.find_first_not_of(kLetters) != std::string::npos || name.text.size() > kNameLengthMax)
    fail(name, fmt::format("name may have up to {} letters, digits, '-' and '_'", kNameLengthMax));
  if (name.text == "experiments" || name.text == "latest")
    fail(name, fmt::format("the store uses the name '{}' itself. Choose another", name.text));
  experiment.setup = optional_text(root, "setup");
  const Tree* claim = root.find("claim");
  if ((claim == nullptr) == (root.find("question") == nullptr))
    fail(root, "give either 'question' or 'claim'");
  experiment.statement = optional_text(root, "question");
  if (claim == nullptr) return;
  experiment.claim = read_claim(*claim, experiment.statement);
  experiment.claim->has_rival = root.find("rival") != nullptr;
}

void read_rounds(const Tree& root, Experiment& experiment) {
  const Tree& runs = root.at("runs");
  if (runs.is_scalar()) {
    experiment.simulated_rounds = experiment.real_rounds = rounds_of(runs);
  } else {
    check_keys(runs, "runs", {"sim", "real"});
  }
  if (const Tree* simulated = runs.find("sim")) experiment.simulated_rounds = rounds_of(*simulated);
  if (const Tree* real = runs.find("real")) experiment.real_rounds = rounds_of(*real);
  const Tree* environments = root.find("environments");
  if (environments == nullptr) return;
  std::vector<bool> named(2);
  for (const Tree& item : items_of(*environments, "environments"))
    named[read_choice(item, "environments", {"sim", "real"})] = true;
  if (environments->items.empty()) fail(*environments, "environments is empty. Name sim, real or both");
  if (!named[0]) experiment.simulated_rounds = 0;
  if (!named[1]) experiment.real_rounds = 0;
}

class Expander {
 public:
  Expander(const Tree& root, const Surroundings& surroundings, Experiment& experiment)
      : root_(root), surroundings_(surroundings), experiment_(experiment) {}

  void expand() {
    read_base();
    cells_ = cross_factors(root_.at("factors"));
    for (const Levels& levels : cells_) {
      Cell& cell = experiment_.cells.emplace_back();
      for (const Level& level : levels) cell.levels.push_back(level.words);
    }
    if (surroundings_.rival) check_changes_run();
    const Tree& checks = required_member(root_, "checks", "the experiment");
    for (const Tree& check : items_of(checks, "checks")) add_rule(check, false);
    for (std::size_t cell = 0; cell < cells_.size(); ++cell) {
      const auto in_cell = [&](const Trial& trial) { return trial.cell == cell; };
      if (std::none_of(experiment_.trials.begin(), experiment_.trials.end(), in_cell))
        fail(checks, "no check applies" + in_words(cell));
      check_levels_run(cell);
    }
    for (const Tree& control : items_of(root_.at("controls"), "controls")) add_rule(control, true);
    check_measures();
    check_size(experiment_.simulated_rounds, kSimulatedRunsMax, "simulated");
    check_size(experiment_.real_rounds, kRealRunsMax, "real");
    experiment_.build = surroundings_.version;
    experiment_.flags = changes_words(surroundings_.changes);
    experiment_.hash = hash(surroundings_.version, hashed_);
    experiment_.design = hash("", designed_);
    if (const Status fits = check_finding(experiment_); !fits.ok())
      fail(root_.at("claim").at("finding"), fits.error().message);
  }

 private:
  void read_base() {
    const Tree& plan = required_member(root_, "plan", "the experiment");
    base_ = plan;
    if (plan.kind != Kind::kMap) {
      Result<Tree> named = surroundings_.read_plan(text_of(plan), plan.file.name());
      if (!named.ok()) fail(plan, named.error().message);
      base_ = *std::move(named);
      experiment_.named.push_back({text_of(plan), plan.file.name()});
      experiment_.named_plan = print_tree(base_);
    }
    const auto set = [&](const char* key, const std::string& text) {
      change(base_, {Tree{Kind::kScalar, key, text, {}, plan.file, plan.line}});
    };
    if (base_.find("version") == nullptr) set("version", "1");
    set("name", experiment_.name);
    change(base_, surroundings_.changes);
  }

  static void change(Tree& plan, const std::vector<Tree>& changes) {
    for (const Tree& one : changes) {
      if (one.key == "seed") fail(one, "the experiment chooses the seeds. Use 'runs' to get more of them");
      // `system: etcd` is short for `system: {folder: etcd}`.
      for (const auto& [section, key] :
           {std::pair<std::string, const char*>{"system", "folder"}, {"workload", "name"}}) {
        const Tree* word = plan.find(section);
        if (!one.key.starts_with(section + ".") || word == nullptr || !word->is_scalar()) continue;
        Tree member = *word;
        member.key = key;
        change(plan, {Tree{Kind::kMap, section, "", {member}, member.file, member.line}});
      }
      if (const Status changed = apply_change(plan, one); !changed.ok())
        throw FieldError{changed.error().message};
    }
  }

  [[nodiscard]] std::string in_words(std::size_t cell) const {
    const std::string label = experiment_.cells[cell].label();
    return label.empty() ? "" : fmt::format(" (in the cell '{}')", label);
  }

  std::size_t add_plan(const Tree& tree, std::size_t cell, std::string label, const Measure& measure) {
    const std::string text = print_tree(tree);
    // From the tree, whose nodes know the line that they came from.
    const Result<Plan> written = parse_plan(tree);
    if (!written.ok()) throw FieldError{written.error().message + in_words(cell)};
    const Tree& system = system_kind(*written).has_folder ? *tree.find("system")
                         : written->maelstrom             ? tree.at("maelstrom").at("bin")
                                                          : tree;
    const Tree* folder = system.find("folder");
    const NamedFile named{written->system.folder, (folder != nullptr ? *folder : system).file.name(), true};
    if (!named.name.empty() && std::ranges::count(experiment_.named, named) == 0)
      experiment_.named.push_back(named);
    Result<CompletedPlan> made = surroundings_.make_plan(*written, text, named.beside);
    if (!made.ok()) fail(system, made.error().message + in_words(cell));
    Plan& plan = made->plan;
    if (plan.maelstrom) {
      if (const Tree* environments = root_.find("environments");
          environments != nullptr && experiment_.real_rounds > 0)
        fail(*environments,
             "experiments run your own nodes only in virtual time. Write 'environments: [sim]'");
      experiment_.real_rounds = 0;
    } else if (!system_kind(plan).can_be_simulated && experiment_.simulated_rounds > 0) {
      if (const Tree* environments = root_.find("environments"))
        fail(*environments, "the simulator cannot run an external system. Write 'environments: [real]'");
      experiment_.simulated_rounds = 0;
    }
    std::vector<Variant>& plans = experiment_.plans;
    auto found = std::ranges::find(plans, plan, &Variant::plan);
    if (found == plans.end()) {
      plans.push_back({std::move(plan), text, std::move(label), {}, made->system});
      found = plans.end() - 1;
      hashed_ += text + made->identity;
      // A program's identity is its content, and a system's depends on the machine.
      designed_ += text + (plans.back().plan.maelstrom ? made->identity : "");
    }
    found->measures.push_back(measure);
    return static_cast<std::size_t>(found - plans.begin());
  }

  void add_trial(const Tree& tree, std::size_t cell) {
    const Rule& rule = experiment_.rules.back();
    Tree plan = base_;
    for (const Level& level : cells_[cell]) change(plan, level.changes);
    change(plan, changes_of(tree, "with"));
    std::string label = experiment_.cells[cell].label();
    const auto extend = [&](std::string_view role, const std::string& changes) {
      label = fmt::format("{}{}{} {}", label, label.empty() ? "" : ", ", role, changes);
    };
    if (!rule.with.empty()) extend(rule.control ? "control with" : "with", rule.with);
    Trial trial{experiment_.rules.size() - 1, cell, add_plan(plan, cell, label, rule.measure), std::nullopt};
    if (rule.ratio) {
      change(plan, changes_of(tree, "against"));
      extend("baseline with", rule.against);
      trial.baseline = add_plan(plan, cell, label, rule.measure);
      if (trial.baseline == trial.plan)
        fail(*tree.find("against"),
             "'against' changes nothing, so the run would be its own baseline" + in_words(cell));
    }
    experiment_.trials.push_back(trial);
  }

  void add_rule(const Tree& tree, bool control) {
    if (experiment_.rules.size() == kRulesMax)
      fail(tree, fmt::format("an experiment has at most {} checks and controls", kRulesMax));
    const Rule rule = read_rule(tree, control, experiment_.form());
    if (!rule.id.empty() && std::ranges::count(experiment_.rules, rule.id, &Rule::id) > 0)
      fail(tree, fmt::format("the id '{}' is used twice", terminal_text(rule.id)));
    experiment_.rules.push_back(rule);
    rule_trees_.push_back(&tree);
    const std::size_t before = experiment_.trials.size();
    for (std::size_t cell = 0; cell < (control ? 1 : cells_.size()); ++cell) {
      if (applies_to(tree, cells_[cell])) add_trial(tree, cell);
    }
    if (experiment_.trials.size() == before)
      fail(*tree.find("where"), "'where' matches no cell. Write the name of a factor and one of its levels");
  }

  void check_changes_run() const {
    for (const Levels& levels : cells_) {
      for (const Level& level : levels) {
        for (const Tree& one : surroundings_.changes) {
          if (overwriter_of(one, level.changes) != nullptr)
            fail(one, fmt::format("the factor {} overwrites {}. Give the rival its own factors", level.factor,
                                  one.key));
        }
      }
    }
  }

  /// A cell's label must not name a level that none of its runs has. Requires: no control was added yet.
  void check_levels_run(std::size_t cell) const {
    const Levels& levels = cells_[cell];
    for (auto level = levels.begin(); level != levels.end(); ++level) {
      std::vector<Tree> later;
      for (auto next = level + 1; next != levels.end(); ++next)
        later.insert(later.end(), next->changes.begin(), next->changes.end());
      for (const Tree& one : level->changes) {
        if (const Tree* other = overwriter_of(one, later))
          fail(*other, fmt::format("{} overwrites {} of the factor {}{}. Put that factor last", other->key,
                                   one.key, level->factor, in_words(cell)));
        const auto keeps = [&](const Trial& trial) {
          return trial.cell == cell &&
                 overwriter_of(one, changes_of(*rule_trees_[trial.rule], "with")) == nullptr;
        };
        if (std::ranges::none_of(experiment_.trials, keeps))
          fail(one, fmt::format("the 'with' of every check overwrites {}{}. Remove one of them", one.key,
                                in_words(cell)));
      }
    }
  }

  /// After all plans, because any of them may rule out the simulator.
  void check_measures() const {
    for (const Trial& trial : experiment_.trials) {
      for (const std::size_t plan : {trial.plan, trial.baseline.value_or(trial.plan)}) {
        const std::string why =
            why_unmeasurable(experiment_.rules[trial.rule].measure, experiment_.plans[plan].plan,
                             experiment_.simulated_rounds > 0);
        if (!why.empty()) fail(*rule_trees_[trial.rule], why + in_words(trial.cell));
      }
    }
  }

  void check_size(std::uint32_t rounds, std::uint64_t limit, std::string_view kind) const {
    const std::uint64_t runs = planned_runs(experiment_, rounds);
    if (runs <= limit) return;
    const Tree* where = root_.find("runs");
    fail(where != nullptr ? *where : root_,
         fmt::format("the experiment needs {} {} runs, and the limit is {}. Use fewer runs or fewer levels",
                     runs, kind, limit));
  }

  [[nodiscard]] std::string hash(const std::string& version, const std::string& plans) const {
    std::string text =
        fmt::format("{} {} {}\n{}", version, experiment_.simulated_rounds, experiment_.real_rounds, plans);
    if (const std::optional<Form> form = experiment_.form())
      text += fmt::format("form {}\n", static_cast<int>(*form));
    for (const Trial& trial : experiment_.trials) {
      const Rule& rule = experiment_.rules[trial.rule];
      text += fmt::format("{} {} {} {} {} {} {} {}\n", rule.measure.key(), rule.least.value_or(-1),
                          rule.most.value_or(-1), static_cast<int>(rule.scope), rule.control, trial.cell,
                          trial.plan, trial.baseline.value_or(trial.plan));
      if (rule.control && !rule.is_brief) text += "in all rounds\n";
    }
    return fmt::format("{:016x}", stable_hash(text)).substr(0, 12);
  }

  const Tree& root_;
  const Surroundings& surroundings_;
  Experiment& experiment_;
  Tree base_;
  std::vector<Levels> cells_;
  std::vector<const Tree*> rule_trees_;
  std::string hashed_;    ///< the plans and their systems so far
  std::string designed_;  ///< the same without the systems
};

}  // namespace

Result<Experiment> parse_experiment(std::string_view text, const std::string& file,
                                    const Surroundings& surroundings) {
  return yaml::read_document(read_tree(text, file), [&](const Tree& written) {
    const Tree& rival = written.at("rival");
    check_keys(rival, "rival",
               {"with", "factors", "checks", "controls", "runs", "environments", "expect", "finding"});
    const Tree root = surroundings.rival ? rival_of(written) : written;
    Surroundings changed = surroundings;
    for (const Tree& change : changes_of(surroundings.rival ? rival : Tree(), "with"))
      changed.changes.push_back(change);
    Experiment experiment;
    experiment.text = text;
    read_heading(root, experiment);
    read_rounds(root, experiment);
    Expander(root, changed, experiment).expand();
    return experiment;
  });
}

}  // namespace ordeal::experiments
