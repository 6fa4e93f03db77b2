#include "tools/search/known.h"

#include "common/text_parts.h"
#include "controller/campaign/log_lines.h"
#include "controller/plan/plan.h"
#include "controller/plan/round_choice.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {
namespace {

constexpr std::string_view kNoFault = "no fault";
constexpr std::string_view kCrashIn = "crash in ";

std::string round_of(const Cause& cause) {
  return cause.events.empty() ? std::string(kNoFault) : name_of_round(cause.events, {cause.roles, {}});
}

/// A crash without a stack goes by its last words, with `*` in place of what varies.
std::string crash_pattern(const std::string& shape) {
  return replace_all(replace_all(shape, "#", "*"), "\"", "*");
}

std::string narrow_symptom(const Cause& cause) {
  const Symptom& symptom = cause.symptom;
  if (symptom.stack) return symptom.label();
  if (cause.is_crash() && !symptom.words.empty())
    return fmt::format("{}{}*", kCrashIn, crash_pattern(campaign::line_shape(symptom.words)));
  return cause.aim ? fmt::format("{} at {}", symptom.name, cause.aim->point.call.name()) : symptom.name;
}

std::string entry_text(std::string_view round, std::string_view symptom) {
  return fmt::format("- {{round: {}, symptom: {}, reason: WHY}}", quoted_yaml(round), quoted_yaml(symptom));
}

/// The old names were "crash: WORDS", "SYMPTOM in WORKLOAD after STEPS", the kinds of fault, or a symptom.
std::vector<std::string> entries_for(const std::string& name) {
  if (name.starts_with("crash: "))
    return {entry_text("*", fmt::format("{}{}*", kCrashIn, crash_pattern(name.substr(name.find(' ') + 1))))};
  std::string symptom = "SYMPTOM";
  std::string steps = replace_all(name, "outage: ", "");
  if (const std::size_t after = name.find(" after "); after != std::string::npos) {
    symptom = name.substr(0, name.rfind(" in ", after));
    steps = name.substr(after + std::string_view(" after ").size());
  } else if (steps != kNoFault &&
             fault_traits(steps.substr(0, steps.find(' '))).kind == FaultKind::kUnknown) {
    return {entry_text("*", name), entry_text(kNoFault, name)};
  }
  if (const std::size_t at = steps.find(" at "); at != std::string::npos) {
    // A point may begin with its component.
    symptom += " at " + steps.substr(steps.contains(": ") ? steps.find(": ") + 2
                                                          : at + std::string_view(" at ").size());
    steps.resize(at);
  }
  return {entry_text(
      steps == kNoFault ? steps : replace_all(replace_all(steps, " and ", "* + "), " of ", " ") + "*",
      symptom)};
}

}  // namespace

bool is_known(const Cause& cause, const std::vector<KnownSymptom>& known) {
  const Symptom& symptom = cause.symptom;
  const std::string round = round_of(cause);
  return std::ranges::any_of(known, [&](const KnownSymptom& entry) {
    if (cause.is_crash() && entry.symptom.starts_with(kCrashIn)) {
      const auto fits = [&](const std::string& text) {
        return fits_pattern(entry.symptom, std::string(kCrashIn) + text);
      };
      return fits_pattern(entry.round, round) &&
             (entry.symptom == narrow_symptom(cause) || fits(symptom.words) ||
              (symptom.stack && fits(symptom.stack->place())));
    }
    // What needs no fault is in no round, so `*` does not stand for it.
    return (cause.events.empty() ? entry.round == round : fits_pattern(entry.round, round)) &&
           (entry.symptom == symptom.name || entry.symptom == narrow_symptom(cause));
  });
}

std::string known_entry(const Cause& cause) {
  // Its stack tells a crash from others, whichever faults lead to it.
  return entry_text(cause.symptom.stack ? "*" : round_of(cause), narrow_symptom(cause));
}

Error refuse_old_names(const std::vector<std::string>& names) {
  std::string entries;
  for (const std::string& name : names) {
    for (const std::string& entry : entries_for(name)) entries += "\n  " + entry;
  }
  return invalid_argument(
      fmt::format("system.yaml has `search.known`, whose wide names can hide new bugs. Remove it, and write "
                  "these entries "
                  "under `known`, with your own words for those in capitals. The search's page has a "
                  "narrower entry for each "
                  "problem.\nknown:{}",
                  entries));
}

}  // namespace ordeal::search
