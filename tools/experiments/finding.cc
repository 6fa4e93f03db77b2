#include "tools/experiments/finding.h"

#include "common/user_text.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>

namespace ordeal::experiments {
namespace {

/// `{id}`, `{id:level}`, `{id.outside}` or `{id.within:level}` in a finding.
struct Blank {
  std::vector<std::size_t> trials;  ///< not empty, and of one rule
  std::string count;                ///< "within" or "outside"; empty: the measure itself
};

Result<Blank> read_blank(const Experiment& experiment, const std::string& text) {
  const std::size_t colon = text.find(':');
  const std::string name = text.substr(0, colon);
  const std::size_t dot = name.find('.');
  Blank blank{{}, dot == std::string::npos ? "" : name.substr(dot + 1)};
  for (std::size_t i = 0; i < experiment.trials.size(); ++i) {
    const Rule& rule = experiment.rules[experiment.trials[i].rule];
    const std::vector<std::string>& levels = experiment.cells[experiment.trials[i].cell].levels;
    const bool in_cell = colon == std::string::npos ||
                         (!rule.control && std::ranges::count(levels, text.substr(colon + 1)) > 0);
    if (!rule.id.empty() && rule.id == name.substr(0, dot) && in_cell) blank.trials.push_back(i);
  }
  if (!blank.trials.empty() &&
      (dot == std::string::npos || blank.count == "within" || blank.count == "outside"))
    return blank;
  return invalid_argument(fmt::format(
      "the finding has {{{}}}, which names no figure. Write {{ID}}, {{ID.within}} or {{ID.outside}} with the "
      "'id' of a check or control. For one cell of a check, add its level: {{ID:LEVEL}}",
      terminal_text(text)));
}

Result<std::string> fill_blanks(const Experiment& experiment,
                                const std::function<std::string(const Blank&)>& figure) {
  const std::string& text = experiment.claim->finding;
  std::string filled;
  std::size_t from = 0;
  for (std::size_t open = text.find('{'); open != std::string::npos; open = text.find('{', from)) {
    const std::size_t close = text.find('}', open);
    if (close == std::string::npos) return invalid_argument("the finding has a '{' without a '}'");
    const Result<Blank> blank = read_blank(experiment, text.substr(open + 1, close - open - 1));
    if (!blank.ok()) return blank.error();
    filled += text.substr(from, open - from) + figure(*blank);
    from = close + 1;
  }
  if (from == 0)
    return invalid_argument("the finding has no measured figure. Give a check an 'id', and write {ID} here");
  return filled + text.substr(from);
}

std::string figure_of(const Experiment& experiment, const Judgement& judgement, const Blank& blank) {
  const Rule& rule = experiment.rules[experiment.trials[blank.trials.front()].rule];
  std::size_t runs = 0;
  std::size_t counted = 0;
  double least = judgement.trials[blank.trials.front()].median;
  double most = least;
  for (const std::size_t trial : blank.trials) {
    const TrialResult& result = judgement.trials[trial];
    // The runs with a violation are within the bounds of a rule that wants one.
    const bool within = blank.count.empty() ? rule.admits(1) : blank.count == "within";
    counted += within ? result.within : result.outside;
    runs += result.samples.size();
    least = std::min(least, result.median);
    most = std::max(most, result.median);
  }
  if (blank.count.empty() && rule.unit() != Unit::kFlag) return span_words(least, most, rule.unit());
  return fmt::format("{} of {} runs", counted == 0 ? "none" : std::to_string(counted), runs);
}

}  // namespace

std::string_view to_text(Outcome outcome) {
  switch (outcome) {
    case Outcome::kConfirmed:
      return "confirmed";
    case Outcome::kCorrected:
      return "corrected";
    case Outcome::kBeyond:
      return "beyond the episode";
    case Outcome::kIllustrated:
      return "illustrated";
    case Outcome::kUndecided:
      break;
  }
  return "undecided";
}

bool has_stance(const Experiment& experiment) {
  return experiment.claim && experiment.claim->stance;
}

Outcome outcome_of(const Experiment& experiment, Answer answer) {
  if (!has_stance(experiment) || (answer != Answer::kSupported && answer != Answer::kRefuted))
    return Outcome::kUndecided;
  const std::optional<Stance> stance = experiment.claim->stance;
  if (experiment.claim->is_illustration) return Outcome::kIllustrated;
  if (stance == Stance::kNotInEpisode) return Outcome::kBeyond;
  return (answer == Answer::kSupported) == (stance == Stance::kAsserts) ? Outcome::kConfirmed
                                                                        : Outcome::kCorrected;
}

std::string_view stance_words(const Experiment& experiment) {
  const std::optional<Stance> stance = experiment.claim->stance;
  if (stance == Stance::kAsserts) return "The episode says";
  return stance == Stance::kWarnsAgainst ? "The episode warns against this belief"
                                         : "The episode does not say whether this is true";
}

std::string source_sentence(const Claim& claim) {
  if (!claim.source) return {};
  const char* what = claim.source->is_heading                ? "only a heading"
                     : claim.stance == Stance::kNotInEpisode ? "only a related statement"
                                                             : "a statement";
  return fmt::format("Source: {} in the outline of {}, {}.", what, claim.episodes.front(),
                     claim.source->place);
}

Status check_finding(const Experiment& experiment) {
  if (!experiment.claim || experiment.claim->finding.empty()) return {};
  const Result<std::string> filled = fill_blanks(experiment, [](const Blank&) { return std::string(); });
  return filled.ok() ? Status() : filled.error();
}

std::string finding_of(const Experiment& experiment, const Judgement& judgement) {
  if (experiment.claim && !experiment.claim->finding.empty() &&
      experiment.claim->expect == judgement.answer) {
    return fill_blanks(experiment,
                       [&](const Blank& blank) { return figure_of(experiment, judgement, blank); })
        .value();
  }
  return fmt::format("{}", fmt::join(finding_sentences(experiment, judgement), " "));
}

std::vector<std::string> disclosure_sentences(const Experiment& experiment) {
  std::set<std::string> plants;
  std::set<std::string> settings;
  for (const Trial& trial : experiment.trials) {
    const Variant& variant = experiment.plans[trial.plan];
    plants.insert(variant.plan.plants.begin(), variant.plan.plants.end());
    // The settings of `service` describe the modelled server, which the setup does in words.
    if (experiment.rules[trial.rule].control || variant.plan.protocol == "service") continue;
    const Result<Tree> plan = read_tree(variant.text, "");
    for (const Tree& setting : plan.value().at("node").items)
      settings.insert(fmt::format("{} = {}", setting.key, tree_words(setting)));
  }
  std::vector<std::string> sentences;
  if (!plants.empty()) {
    sentences.push_back(fmt::format("It switches on a planted bug, which correct nodes do not have: {}.",
                                    fmt::join(plants, ", ")));
  }
  if (!settings.empty()) {
    sentences.push_back(
        fmt::format("It does not use the defaults of these node options: {}.", fmt::join(settings, ", ")));
  }
  if (!experiment.claim) return sentences;
  if (experiment.claim->piloted)
    sentences.emplace_back("It was piloted: this plan or a similar one ran before the rule was written.");
  if (!experiment.claim->changed.empty())
    sentences.push_back("Changed after a result: " + experiment.claim->changed);
  return sentences;
}

}  // namespace ordeal::experiments
