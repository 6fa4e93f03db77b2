#include "controller/run/races/race_evidence.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/run/commands/same_error.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cmath>

namespace ordeal {
namespace {

using Aspect = RowFact::Aspect;
using FactValues = std::vector<std::string>;
using RowFacts = std::map<RowFact, FactValues>;

constexpr std::array kOrders = {Timing::kInTurn, Timing::kReversed};

/// Takes a change apart, so that a fact that varies can be left out while the others are compared.
RowFacts facts_of(const StoreChange& change) {
  RowFacts facts;
  for (const auto& [name, table] : change) {
    if (table.added > 0) facts[{Aspect::kAdded, name}] = {std::to_string(table.added)};
    if (table.removed > 0) facts[{Aspect::kRemoved, name}] = {std::to_string(table.removed)};
    for (const auto& [column, values] : table.changes) facts[{Aspect::kChanges, name, column}] = values;
    for (const auto& [column, values] : table.values) {
      facts[{Aspect::kValues, name, column}] = values;
      // The next number of an invoice is another one in each play, but no two rows may share it.
      const auto has_number = [](const std::string& text) {
        return text.find_first_of("0123456789") != std::string::npos;
      };
      if (values.size() > 1 && std::ranges::all_of(values, has_number))
        facts[{Aspect::kDistinct, name, column}] = {
            std::to_string(std::set(values.begin(), values.end()).size())};
    }
  }
  return facts;
}

/// Gives both requests the first mark, so that the effect of either can be compared with a sample of one
/// request.
RowFacts with_one_mark(RowFacts facts) {
  for (auto& [fact, values] : facts) {
    for (std::string& value : values) value = replace_all(value, kSecondMark, kFirstMark);
    std::ranges::sort(values);
  }
  return facts;
}

FactValues values_at(const RowFacts& facts, const RowFact& fact) {
  return facts.contains(fact) ? facts.at(fact) : FactValues();
}

std::set<RowFact> unequal_facts(const RowFacts& one, const RowFacts& other) {
  std::set<RowFact> unequal;
  for (const RowFacts* facts : {&one, &other}) {
    for (const auto& [fact, values] : *facts) {
      if (values_at(one, fact) != values_at(other, fact)) unequal.insert(fact);
    }
  }
  return unequal;
}

bool counts_rows(const RowFact& fact) {
  return fact.aspect == Aspect::kAdded || fact.aspect == Aspect::kRemoved;
}

/// Returns the fact of the column `acl` for that of its member `acl.a7.read`.
RowFact of_whole_object(const RowFact& fact) {
  return {fact.aspect, fact.table, fact.column.substr(0, fact.column.find('.'))};
}

bool has_mark(const FactValues& values, std::string_view mark) {
  return std::ranges::any_of(values,
                             [&](const auto& value) { return value.find(mark) != std::string::npos; });
}

/// Rows with a mark are surely the request's own, so their number is the best evidence.
bool adds_marks(const RowFacts& facts, const std::string& table) {
  return std::ranges::any_of(facts, [&](const auto& each) {
    return each.first.table == table && each.first.aspect == Aspect::kValues &&
           (has_mark(each.second, kFirstMark) || has_mark(each.second, kSecondMark));
  });
}

/// Whether a count or a step is outside the two that are allowed.
bool is_beyond(const RowFact& fact, const FactValues& found, const FactValues& one, const FactValues& other) {
  if (!counts_rows(fact) && fact.aspect != Aspect::kChanges) return false;
  const std::optional<double> own = amount_of(found);
  const std::optional<double> first = amount_of(one);
  const std::optional<double> second = amount_of(other);
  return own && first && second && (*own < std::min(*first, *second) || *own > std::max(*first, *second));
}

/// A retry may leave traces, such as a count of attempts. It must not double or lose the write itself.
bool shows_wrong_retry(const RaceDifference& difference, const RowFacts& right) {
  if (difference.fact.aspect == Aspect::kAdded) return adds_marks(right, difference.fact.table);
  const std::optional<double> found = amount_of(difference.found);
  const std::optional<double> usual = amount_of(difference.right);
  if (difference.fact.aspect != Aspect::kChanges || !found || !usual || *found != *usual * 2) return false;
  // If the write has rows with marks, those tell whether it was doubled. A step of one may count attempts.
  return *usual != 1 ||
         std::ranges::none_of(right, [&](const auto& each) { return adds_marks(right, each.first.table); });
}

/// Returns the columns in which a value of one play has come again in another. Two rows may then share a
/// value by chance, so that proves no race.
std::set<RowFact> columns_with_repeats(const std::vector<RowFacts>& plays) {
  std::map<RowFact, std::set<std::string>> seen;
  std::set<RowFact> repeating;
  for (const RowFacts& facts : plays) {
    for (const auto& [fact, values] : facts) {
      if (fact.aspect != Aspect::kValues) continue;
      for (const std::string& value : std::set(values.begin(), values.end())) {
        if (!seen[fact].insert(value).second) repeating.insert(fact);
      }
    }
  }
  return repeating;
}

}  // namespace

std::optional<double> amount_of(const std::vector<std::string>& values) {
  double sum = 0;
  for (const std::string_view value : values) {
    const std::optional<double> number = to_number<double>(value.substr(value.starts_with('+') ? 1 : 0));
    if (!number || !std::isfinite(*number)) return std::nullopt;
    sum += *number;
  }
  return sum;
}

void RaceEvidence::add(RacePlay play) {
  differences_.push_back(differences(play));
  plays_.push_back(std::move(play));
  // A new sample may show that a fact varies, which changes what the earlier trials mean.
  if (plays_.back().is_sample) learn();
}

bool RaceEvidence::has_double_clicks() const {
  return std::ranges::none_of(plays_, [](const RacePlay& play) { return play.reading.is_unlike; });
}

std::vector<std::size_t> RaceEvidence::samples(Senders senders, Timing order) const {
  // A sample in which a request failed by chance would make every fact seem to vary. So only the largest
  // group with the same replies counts.
  std::map<std::vector<bool>, std::vector<std::size_t>> by_replies;
  for (std::size_t i = 0; i < plays_.size(); ++i) {
    const RacePlay& play = plays_[i];
    if (!play.is_sample || play.senders != senders || play.timing != order || !play.problem.empty() ||
        (play.acknowledged() == 0 && senders != Senders::kNobody))
      continue;
    std::vector<bool> replies;
    replies.reserve(play.errors.size());
    for (const std::string& error : play.errors) replies.push_back(error.empty());
    by_replies[replies].push_back(i);
  }
  std::vector<std::size_t> most;
  for (const auto& [replies, indexes] : by_replies) {
    if (indexes.size() >= most.size()) most = indexes;
  }
  return most;
}

/// Finds the facts that vary among the samples, and compares all trials again.
void RaceEvidence::learn() {
  touched_.clear();
  varying_.clear();
  const auto facts = [&](std::size_t play) { return facts_of(plays_[play].reading.change); };
  // What changes while nobody sends a request is background work. The first idle sample is left out, because
  // it may show the late work of an earlier request.
  if (const auto idle = samples(Senders::kNobody, Timing::kInTurn); idle.size() > 1)
    varying_ = unequal_facts(facts(idle.back()), {});
  std::vector<Facts> all;
  for (const Senders senders : {Senders::kOne, Senders::kSameMark, Senders::kTwoMarks}) {
    for (const Timing order : kOrders) {
      const std::vector<std::size_t> group = samples(senders, order);
      for (const std::size_t play : group) {
        for (const auto& table : plays_[play].reading.change) touched_.insert(table.first);
        const Facts first = facts(group.front());
        const Facts& own = all.emplace_back(facts(play));
        // The members of an object may be named by ids, as those of a list of permissions are.
        for (const RowFact& fact : unequal_facts(first, own))
          varying_.insert(first.contains(fact) == own.contains(fact) ? fact : of_whole_object(fact));
      }
    }
  }
  for (const RowFact& fact : columns_with_repeats(all)) {
    if (varying_.contains(fact)) varying_.insert({Aspect::kDistinct, fact.table, fact.column});
  }
  for (std::size_t i = 0; i < plays_.size(); ++i) differences_[i] = differences(plays_[i]);
}

std::set<std::string> RaceEvidence::uneven_tables() const {
  std::set<std::string> tables;
  for (const RowFact& fact : varying_) {
    if (counts_rows(fact) && touched_.contains(fact.table)) tables.insert(fact.table);
  }
  return tables;
}

std::set<std::string> RaceEvidence::uneven_columns() const {
  const std::set<std::string> uneven = uneven_tables();
  std::set<std::string> columns;
  for (const std::size_t play : samples(Senders::kOne, Timing::kInTurn)) {
    for (const auto& [fact, values] : facts_of(plays_[play].reading.change)) {
      if (fact.aspect == Aspect::kChanges && varies(fact) && amount_of(values) &&
          !uneven.contains(fact.table))
        columns.insert(fact.table + "." + fact.column);
    }
  }
  return columns;
}

/// If the number of a table's rows varies, so does everything else about it.
bool RaceEvidence::varies(const RowFact& fact) const {
  return varying_.contains(fact) || varying_.contains(of_whole_object(fact)) ||
         varying_.contains({Aspect::kAdded, fact.table}) || varying_.contains({Aspect::kRemoved, fact.table});
}

/// A table that no sample has touched is left out, because a correct system may log a conflict there.
bool RaceEvidence::is_compared(const RowFact& fact) const {
  return touched_.contains(fact.table) && !varies(fact);
}

std::set<std::string> RaceEvidence::tables() const {
  std::set<std::string> tables;
  for (const Senders senders : {Senders::kOne, Senders::kSameMark, Senders::kTwoMarks}) {
    const std::vector<std::size_t> group = samples(senders, Timing::kInTurn);
    for (const auto& each : group.empty() ? Facts() : facts_of(plays_[group.front()].reading.change)) {
      if (is_compared(each.first)) tables.insert(each.first.table);
    }
  }
  return tables;
}

std::string RaceEvidence::why_untestable() const {
  const auto lacks = [&](Senders senders, Timing order) {
    return std::ssize(samples(senders, order)) < kSamples;
  };
  if (lacks(Senders::kOne, Timing::kInTurn) ||
      (has_double_clicks() && lacks(Senders::kSameMark, Timing::kInTurn)) ||
      lacks(Senders::kTwoMarks, Timing::kInTurn) || lacks(Senders::kTwoMarks, Timing::kReversed)) {
    for (auto play = plays_.rbegin(); play != plays_.rend(); ++play) {
      if (!play->problem.empty()) return play->problem;
      if (play->acknowledged() == 0 && !play->errors.empty())
        return fmt::format(
            "it cannot be repeated, because it {}. It must succeed with each new $MARK. If it uses something "
            "up, make a new one in its `before`",
            terminal_text(play->errors.front(), 400));
    }
    return "too few serial attempts got the same replies";
  }
  if (!tables().empty()) return {};
  if (!touched_.empty())
    return fmt::format(
        "its effect on {} is never the same, even when it is sent serially. If it depends on "
        "earlier requests, let its `before` make something new to act on",
        fmt::join(touched_, ", "));
  const std::vector<std::string>& caches = plays_.back().reading.caches;
  if (caches.empty())
    return "it changes nothing that Ordeal reads, apart from times and ids. If an error has the status 200, "
           "end it with `| grep -q WORD`, for a word that only a success has";
  return fmt::format(
      R"(it changes only what may be a cache. If that is data, add `footprint: {{"{}": 1}}` to `commands`)",
      caches.front());
}

bool RaceEvidence::are_alike(const StoreChange& one, const StoreChange& other) const {
  return std::ranges::all_of(unequal_facts(facts_of(one), facts_of(other)),
                             [&](const RowFact& fact) { return varies(fact); });
}

std::vector<RaceDifference> RaceEvidence::compare(const Facts& found, const Facts& right,
                                                  std::size_t sample) const {
  std::vector<RaceDifference> all;
  std::set<std::string> miscounted;
  for (const RowFact& fact : unequal_facts(found, right)) {
    // With another number of rows the values differ too, and that would be the same finding again.
    if (!is_compared(fact) || (fact.aspect >= Aspect::kDistinct && miscounted.contains(fact.table))) continue;
    if (fact.aspect == Aspect::kAdded) miscounted.insert(fact.table);
    all.push_back({fact, values_at(found, fact), values_at(right, fact), sample});
  }
  std::stable_partition(all.begin(), all.end(), [&](const RaceDifference& each) {
    return each.fact.aspect == Aspect::kAdded && adds_marks(right, each.fact.table);
  });
  return all;
}

bool RaceEvidence::has_further_refusal(const RacePlay& play) const {
  const std::vector<std::size_t> group = samples(play.senders, Timing::kInTurn);
  return !group.empty() && play.acknowledged() < plays_[group.front()].acknowledged();
}

std::optional<RaceDifference> RaceEvidence::new_error(const RacePlay& play) const {
  const std::vector<std::size_t> group = samples(play.senders, Timing::kInTurn);
  if (!play.is_trial() || play.timing == Timing::kLostReply || !play.problem.empty() || group.empty())
    return std::nullopt;
  for (const std::string& error : play.errors) {
    const auto is_same = [&](const std::string& usual) { return is_same_error(usual, error); };
    const auto has_it = [&](const RacePlay& each) {
      return each.is_sample && std::ranges::any_of(each.errors, is_same);
    };
    if (!error.empty() && status_in_error(error).value_or(500) >= 500 && std::ranges::none_of(plays_, has_it))
      return RaceDifference{{Aspect::kError, ""}, {error}, {}, group.front(), /*is_violation=*/false};
  }
  return std::nullopt;
}

/// A user may have been told that the seat is theirs, although the data is that of an order that refuses
/// them.
std::vector<RaceDifference> RaceEvidence::compare_owners(const RacePlay& play, std::size_t sample) const {
  const Facts found = facts_of(play.reading.change);
  const auto find_mark = [&](const char* mark) {
    return std::ranges::find_if(
        found, [&](const auto& each) { return is_compared(each.first) && has_mark(each.second, mark); });
  };
  const std::vector<std::string>& in_turn = plays_[sample].errors;
  for (std::size_t i = 0; i < std::min(play.errors.size(), in_turn.size()); ++i) {
    const char* own = i == 0 ? kFirstMark : kSecondMark;
    const auto other = find_mark(i == 0 ? kSecondMark : kFirstMark);
    if (play.errors[i].empty() && !in_turn[i].empty() && find_mark(own) == found.end() &&
        other != found.end())
      return {{other->first, other->second, {own}, sample}};
  }
  return {};
}

/// Either order of the two requests is right, so the nearer one is taken.
std::vector<RaceDifference> RaceEvidence::compare_in_turn(const RacePlay& play) const {
  const Facts found = facts_of(play.reading.change);
  std::optional<std::vector<RaceDifference>> nearest;
  for (const Timing order : kOrders) {
    const std::vector<std::size_t> group = samples(play.senders, order);
    if (group.empty()) continue;
    const RacePlay& sample = plays_[group.front()];
    const Facts right = facts_of(sample.reading.change);
    std::vector<RaceDifference> own = compare(found, right, group.front());
    if (own.empty() && play.senders == Senders::kTwoMarks) own = compare_owners(play, group.front());
    if (!nearest || own.size() < nearest->size()) nearest = std::move(own);
  }
  return nearest.value_or(std::vector<RaceDifference>());
}

/// A refused request may have had all of its effect, or none.
std::vector<RaceDifference> RaceEvidence::compare_refused(const RacePlay& play) const {
  const std::vector<std::size_t> alone = samples(Senders::kOne, Timing::kInTurn);
  std::vector<RaceDifference> all = compare_in_turn(play);
  if (alone.empty() || all.empty()) return {};
  const Facts found = with_one_mark(facts_of(play.reading.change));
  const Facts once = facts_of(plays_[alone.front()].reading.change);
  const Facts least = play.acknowledged() > 0 ? once : Facts();
  // The change is right if it is that of one request, or none at all if both were refused.
  if (compare(found, once, 0).empty() || compare(found, least, 0).empty()) return {};
  // Unless the user says otherwise, a refused request may be half done. More than all of it is always wrong.
  for (RaceDifference& each : all)
    each.is_violation =
        play.reading.atomic || is_beyond(each.fact, each.found, each.right, values_at(least, each.fact));
  return all;
}

/// Of two different requests, one may be refused in one order only, as an update is after a delete. Any other
/// refusal may leave a part of its request, and no sample shows what the second leaves alone.
std::vector<RaceDifference> RaceEvidence::compare_unlike(const RacePlay& play) const {
  std::vector<RaceDifference> all = compare_in_turn(play);
  const auto is_usual = [](const std::string& error, const std::string& in_turn) {
    return error.empty() || is_same_error(error, in_turn);
  };
  const auto has_its_refusals = [&](Timing order) {
    const std::vector<std::size_t> group = samples(play.senders, order);
    return !group.empty() && std::ranges::equal(play.errors, plays_[group.front()].errors, is_usual);
  };
  if (std::ranges::any_of(kOrders, has_its_refusals)) return all;
  const std::vector<std::size_t> alone = samples(Senders::kOne, Timing::kInTurn);
  const bool has_first = !alone.empty() && !play.errors.empty() && play.errors.front().empty();
  const Facts least = has_first ? facts_of(plays_[alone.front()].reading.change) : Facts();
  if (compare(facts_of(play.reading.change), least, 0).empty()) return {};
  for (RaceDifference& each : all) each.is_violation = false;
  return all;
}

std::vector<RaceDifference> RaceEvidence::differences(const RacePlay& play) const {
  if (!play.is_trial() || !play.problem.empty()) return {};
  if (play.reading.is_unlike && play.senders == Senders::kTwoMarks) return compare_unlike(play);
  std::vector<RaceDifference> all = has_further_refusal(play) ? compare_refused(play) : compare_in_turn(play);
  for (RaceDifference& each : all) {
    // A lost reply makes the application retry, which may leave harmless traces. Only a refused request that
    // must be atomic may leave none.
    if (play.timing == Timing::kLostReply && !(play.reading.atomic && play.acknowledged() == 0))
      each.is_violation =
          each.is_violation && shows_wrong_retry(each, facts_of(plays_[each.sample].reading.change));
  }
  std::stable_partition(all.begin(), all.end(), [](const auto& each) { return each.is_violation; });
  return all;
}

std::optional<std::size_t> RaceEvidence::first_of_repeated(const RaceDifference& difference,
                                                           Senders senders) const {
  std::map<std::string, std::vector<std::size_t>> showings;  // The key is the round.
  for (std::size_t i = 0; i < plays_.size(); ++i) {
    const auto is_same = [&](const RaceDifference& each) { return each.is_like(difference); };
    if (plays_[i].senders != senders || std::ranges::none_of(differences_[i], is_same)) continue;
    std::vector<std::size_t>& own = showings[plays_[i].round];
    own.push_back(i);
    if (std::ssize(own) == kShowings) return own.front();
  }
  return std::nullopt;
}

bool RaceEvidence::is_confirmed(const RaceDifference& difference, Senders senders) const {
  const std::optional<std::size_t> first = first_of_repeated(difference, senders);
  std::int64_t controls = 0;
  for (const Timing order : kOrders)
    controls +=
        std::ranges::count_if(samples(senders, order), [&](auto each) { return first && each > *first; });
  return controls >= kControls;
}

}  // namespace ordeal
