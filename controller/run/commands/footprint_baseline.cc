#include "controller/run/commands/footprint_baseline.h"

#include "checkers/detail_members.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr Duration kBaselineStill = seconds(5);

Error no_footprint(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why)};
}

std::string why_no_footprint(const Footprints& footprints, const Footprints::Counts& stated) {
  const std::string last = footprint_text(footprints.counts_of(footprints.newest()));
  if (!stated.empty())
    return fmt::format(
        "`footprint` says {}, but no write left that before any fault. The last one left {}. "
        "Correct it, or remove it",
        footprint_text(stated), last);
  if (!footprints.uneven().empty())
    return fmt::format(
        "the first writes left different numbers of marks in each location. The last one left {}. "
        "Make each write store its $MARK in the same way, and let `read` print all of them",
        last);
  return "no mark of the first writes was found anywhere. Make `write` store $MARK as text, and fail on a "
         "redirect or an error page. If the data is not in PostgreSQL, MySQL, MariaDB, SQLite, MongoDB, "
         "Redis or Valkey, add a `read` command that prints it";
}

}  // namespace

Result<std::optional<FootprintBaseline::Learned>> FootprintBaseline::add_count(const Value& answer,
                                                                               const Count& count) {
  differences_.add_baseline(answer, count.began);
  Value places = *answer.find("places");
  std::erase_if(*places.as_map(), [&](const auto& each) { return differences_.is_soft(each.first); });
  const bool has_changed = places != last_places_;
  last_places_ = std::move(places);
  if (has_changed) changed_ = count.ended;
  Footprints::Counts stated = counts_in(answer.member("statement").find("footprint"));
  std::erase_if(stated, [](const auto& each) { return each.second == 0; });
  const Footprints::Counts right = footprints_.common();
  const auto agrees = [](const Footprints::Counts& wanted, const Footprints::Counts& seen) {
    return std::ranges::includes(seen, wanted);
  };
  // Marks that differ, or none at all, may be those of a slow worker.
  const auto is_firm = [&](const std::string& place) { return !differences_.is_soft(place); };
  const auto firm = std::ranges::count_if(right, is_firm, &Footprints::Counts::value_type::first);
  const bool is_plain =
      stated.empty() && firm > 0 && std::ranges::count_if(footprints_.uneven(), is_firm) == firm;
  const Duration still = is_plain ? kBaselineStill : std::max(kBaselineStill * 3, recovery_ / 2);
  const bool is_still = count.began >= changed_ + still;
  if (!is_still && (stated.empty() || !agrees(stated, right))) {
    // A slow count uses up the time too, so only a change that surely came late shows restless marks.
    if (!has_changed || count.previous < count.first + still + recovery_ * 3) return std::optional<Learned>();
    return no_footprint(
        "the marks of the first writes never stood still. List the tables that keep "
        "changing under `ignore`, or state `footprint` in system.yaml");
  }
  bool is_possible = false;
  for (std::int64_t n = 1; n <= footprints_.last_number(); ++n)
    is_possible = is_possible || agrees(stated, footprints_.counts_of(n));
  if ((stated.empty() && right.empty()) || !is_possible)
    return no_footprint(why_no_footprint(footprints_, stated));
  if (!are_values_known(count)) return std::optional<Learned>();
  return conclude(answer, stated, count.began);
}

/// A status may change while the counts stand still. A value that never rests must not hold up the run.
bool FootprintBaseline::are_values_known(const Count& count) const {
  const Duration waited = count.began - count.first;
  if (!differences_.unmet_statement().empty()) return waited >= std::max(kBaselineStill * 3, recovery_);
  const std::optional<Duration> changed = differences_.baseline_changed();
  return !changed || count.began >= *changed + kBaselineStill || waited >= kBaselineStill * 3;
}

Result<std::optional<FootprintBaseline::Learned>> FootprintBaseline::conclude(
    const Value& answer, const Footprints::Counts& stated, Duration counted) {
  if (std::string unmet = differences_.unmet_statement(); !unmet.empty())
    return no_footprint(std::move(unmet));
  const Footprints::Counts common = footprints_.common();
  Footprints::Counts right = stated;
  Footprints::Counts soft;
  std::set<std::string> lenient;
  for (const auto& [place, count] : common) {
    const std::string kind = detail_text(answer.member("kinds"), place);
    if (kind == kSoftPlace && !stated.contains(place)) soft[place] = count;
    if (stated.empty() && !differences_.is_soft(place)) right[place] = count;
    if (stated.empty() && kind == kLenientPlace) lenient.insert(place);
  }
  // Only a stand-in's `read` is soft. If it is the one trace of a write, a missing mark is a lost write.
  const bool has_only_stand_in = right.empty() && soft.contains(kReadPlace);
  if (has_only_stand_in) right.insert(soft.extract(kReadPlace));
  if (right.empty())
    return no_footprint(
        fmt::format("each write leaves {}, which may be a cache or may expire. If writes must stay there, "
                    "add `{}` to `commands`",
                    footprint_text(common), footprint_line(common)));
  if (lenient.size() == right.size()) lenient.clear();
  if (has_only_stand_in) lenient = {kReadPlace};
  differences_.learn(right, lenient, counted - kBaselineStill);
  Value::Map line{{"places", Value::Map(right.begin(), right.end())}};
  if (!stated.empty()) line["stated"] = true;
  if (answer.find("atomic") != nullptr) line["atomic"] = true;
  if (!lenient.empty()) line[kLenientPlace] = Value::List(lenient.begin(), lenient.end());
  Value::List names;
  for (const auto& [place, count] : soft) names.emplace_back(place);
  if (!soft.empty()) line[kSoftPlace] = std::move(names);
  const char* doubt =
      soft.contains(kReadPlace) ? ", where another count is only a warning" : ", which may be a cache";
  return std::optional(
      Learned{std::move(line), fmt::format("footprint: each write leaves {}{}", footprint_text(right),
                                           soft.empty() ? "" : ". Also " + footprint_text(soft) + doubt)});
}

}  // namespace ordeal
