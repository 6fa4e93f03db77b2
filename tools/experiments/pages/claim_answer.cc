#include "tools/experiments/pages/claim_answer.h"

#include "tools/experiments/setup.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace ordeal::experiments {
namespace {

const Judgement* rival_judgement(const MeasuredClaim& claim) {
  return claim.rival.empty() ? nullptr : claim.rival.front().shown().leading();
}

std::string software_words(const Experiment& experiment) {
  if (!program_of(experiment).empty()) return "a model";
  std::set<std::string> names;
  for (const Variant& variant : experiment.plans) {
    const std::string& folder = variant.plan.system.folder;
    const bool is_model = variant.plan.protocol == "service";
    names.insert(!folder.empty() ? folder.substr(folder.rfind('/') + 1)
                 : is_model      ? "Ordeal's model servers"
                                 : "Ordeal's own store");
  }
  return fmt::to_string(fmt::join(names, " and "));
}

}  // namespace

std::string question_of(const Experiment& experiment) {
  if (!experiment.claim) return experiment.statement;
  return experiment.claim->question.empty() ? "Is this true? " + experiment.statement
                                            : experiment.claim->question;
}

bool rival_decides(const MeasuredClaim& claim, const Results& results) {
  const Judgement* own = results.leading();
  const Judgement* other = rival_judgement(claim);
  return !claim.experiment.claim.value().depends_on.empty() && own != nullptr && other != nullptr &&
         own->answer < Answer::kInconclusive && other->answer < Answer::kInconclusive &&
         own->answer != other->answer;
}

std::string answer_words(const MeasuredClaim& claim, const Results& results) {
  const Judgement* own = results.leading();
  if (own == nullptr) return "Not measured";
  const std::string& setting = claim.experiment.claim.value().depends_on;
  if (own->answer == Answer::kDepends || rival_decides(claim, results))
    return setting.empty() ? "It depends" : "It depends on " + setting;
  return own->answer == Answer::kSupported ? "Yes" : own->answer == Answer::kRefuted ? "No" : "Undecided";
}

std::string answer_details(const MeasuredClaim& claim, const Results& results) {
  std::string text = finding_of(claim.experiment, *results.leading());
  if (!rival_decides(claim, results)) return text;
  const Judgement& other = *rival_judgement(claim);
  const bool is_elsewhere = other.environment != results.leading()->environment;
  return fmt::format("{} {}{}", text, finding_of(claim.rival.front().experiment, other),
                     is_elsewhere && other.environment == kSimulator
                         ? " Only this second result is from the simulator."
                         : "");
}

std::string ran_on_words(const Experiment& experiment, const Results& results) {
  const Judgement* real = results.real();
  return fmt::format("{}, {}", software_words(experiment),
                     real == nullptr                ? "simulated"
                     : real->environment == "local" ? "as real processes"
                                                    : "on " + environment_words(real->environment));
}

std::string standing_sentences(const Experiment& experiment, const Results& results) {
  std::string ran = fmt::format("Ran on {}.", ran_on_words(experiment, results));
  switch (outcome_of(experiment, results.leading()->answer)) {
    case Outcome::kConfirmed:
      return ran + " This agrees with the episode.";
    case Outcome::kCorrected:
      return ran + " This corrects the episode.";
    case Outcome::kIllustrated:
      return ran + " This is an illustration, and not a test: the model only computes the statement.";
    case Outcome::kBeyond:
    case Outcome::kUndecided:
      break;
  }
  return ran;
}

}  // namespace ordeal::experiments
