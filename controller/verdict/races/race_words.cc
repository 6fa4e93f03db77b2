#include "controller/verdict/races/race_words.h"

#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <ranges>

namespace ordeal::verdict {
namespace {

using Aspect = RowFact::Aspect;

constexpr std::size_t kEffectsShownMax = 5;

std::string values_words(const std::vector<std::string>& values, const char* none) {
  return values.empty() ? none : terminal_text(fmt::to_string(fmt::join(values, " and ")));
}

bool are_steps(const std::vector<std::string>& values) {
  return amount_of(values) && std::ranges::all_of(values, [](const std::string& value) {
           return value.starts_with('+') || value.starts_with('-');
         });
}

std::string effect_words(const RaceDifference& difference) {
  const auto& [aspect, table, column] = difference.fact;
  const auto count = [](const auto& values) {
    return static_cast<std::uint64_t>(amount_of(values).value_or(0));
  };
  if (aspect == Aspect::kAdded || aspect == Aspect::kRemoved)
    return fmt::format("{} {} {} {} instead of {}", aspect == Aspect::kAdded ? "added" : "removed",
                       plural(count(difference.found), "row"), aspect == Aspect::kAdded ? "to" : "from",
                       table, count(difference.right));
  if (aspect == Aspect::kError) return "got an error that no serial attempt had";
  if (aspect == Aspect::kDistinct)
    return fmt::format("added rows to {} with {} of {} instead of {}", table,
                       plural(count(difference.found), "value"), column, count(difference.right));
  if (aspect == Aspect::kValues)
    return fmt::format("added rows to {} whose {} is {} instead of {}", table, column,
                       values_words(difference.found, "null"), values_words(difference.right, "null"));
  const bool is_step = are_steps(difference.found) && are_steps(difference.right);
  return fmt::format("changed {}.{} {} {} instead of {}", table, column, is_step ? "by" : "to",
                     values_words(difference.found, is_step ? "0" : "nothing new"),
                     values_words(difference.right, is_step ? "0" : "nothing new"));
}

}  // namespace

std::string race_code(const RacePlay& play, const RaceDifference& difference) {
  const Aspect aspect = difference.fact.aspect;
  const std::optional<double> found = amount_of(difference.found);
  const std::optional<double> right = amount_of(difference.right);
  const bool is_less = found && right && std::abs(*found) < std::abs(*right);
  // Such a row has outlived the delete that it raced with.
  if (aspect == Aspect::kAdded && play.reading.is_unlike && difference.right.empty()) return "leftover";
  if (aspect == Aspect::kAdded) return is_less ? "lost" : "duplicated";
  if (aspect == Aspect::kRemoved) return is_less ? "leftover" : "lost";
  if (aspect == Aspect::kDistinct && is_less) return "duplicated";
  if (aspect != Aspect::kChanges || !are_steps(difference.found) || !are_steps(difference.right))
    return "wrong-value";
  return is_less ? "lost-update" : "duplicated";
}

std::string race_sentence(const RacePlay& play, const std::vector<RaceDifference>& differences) {
  std::vector<std::string> parts;
  for (const RaceDifference& each : differences | std::views::take(kEffectsShownMax))
    parts.push_back(effect_words(each));
  if (differences.size() > parts.size())
    parts.push_back("differed in " + plural(differences.size() - parts.size(), "further table"));
  const std::string effects = fmt::to_string(fmt::join(parts, ", and "));
  const std::string pair =
      play.reading.is_unlike
          ? fmt::format("the two different requests of `{}`", play.request)
          : fmt::format("two requests `{}` with {}", play.request,
                        play.senders == Senders::kSameMark ? "the same mark" : "different marks");
  std::string text = play.timing == Timing::kLostReply
                         ? fmt::format("one request `{}` {}", play.request, effects)
                         : fmt::format("{} {}", pair, effects);
  const std::string call = play.call ? terminal_text(play.call->text) : "";
  if (play.timing == Timing::kLostReply) {
    text += fmt::format(". The reply to its call `{}` was lost", call);
  } else if (play.call) {
    text += fmt::format(". The first was held before `{}`", call);
  } else {
    text += ". They were sent at once";
  }
  const RaceDifference& first = differences.front();
  const std::vector<std::string>& errors = first.fact.aspect == Aspect::kError ? first.found : play.errors;
  const auto refused = std::ranges::find_if(errors, [](const std::string& error) { return !error.empty(); });
  if (refused != errors.end())
    text += fmt::format(". {} {}", play.errors.size() == 1 ? "It" : "One", terminal_text(*refused));
  return text;
}

}  // namespace ordeal::verdict
