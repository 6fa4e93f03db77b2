#include "checkers/revisions/change_log.h"

#include "checkers/search_near.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace ordeal::revisions {
namespace {

/// Of the entries for one change, those with a value come first, and then the earliest.
bool is_logged_before(const Change& a, const Change& b) {
  return std::tie(a.entry.revision, a.entry.key, a.entry.hides_value, a.told_by) <
         std::tie(b.entry.revision, b.entry.key, b.entry.hides_value, b.told_by);
}

bool shows(const Entry& entry, const Change& change) {
  return entry.key == change.entry.key &&
         (entry.hides_value ? !change.entry.is_delete() : entry.value == change.entry.value);
}

}  // namespace

ChangeLog::ChangeLog(const Bucket& bucket, FindingBuilder& builder)
    : bucket_(bucket), by_key_(bucket.key_count()) {
  add_acknowledged(builder);
  add_seen(builder);
  for (std::uint32_t i = 0; i < changes_.size(); ++i)
    by_key_[changes_[i].entry.key].positions.emplace_back(changes_[i].entry.revision, i);
}

void ChangeLog::add_acknowledged(FindingBuilder& builder) {
  changes_.reserve(bucket_.calls().size());
  for (CallId id = 0; id < bucket_.calls().size(); ++id) {
    const Call& call = bucket_.calls()[id];
    if (call.outcome != OpType::kOk) continue;
    for (const Step& step : bucket_.branch(call, call.held)) {
      if (step.changed()) changes_.push_back({{call.revision, step.value, step.key}, id, true});
    }
  }
  std::ranges::sort(changes_, [](const Change& a, const Change& b) { return is_logged_before(a, b); });
  for (std::size_t i = 1; i < changes_.size(); ++i) {
    const Change& before = changes_[i - 1];
    if (before.entry.revision == changes_[i].entry.revision && before.told_by != changes_[i].told_by)
      contradict(before, changes_[i], builder);
  }
}

void ChangeLog::add_seen(FindingBuilder& builder) {
  std::vector<Change> unacknowledged;
  for (const auto& [entry, by] : bucket_.seen()) {
    const Change seen{entry, by, false};
    const std::span<const Change> made = at(entry.revision);
    if (made.empty()) {
      unacknowledged.push_back(seen);
    } else if (std::ranges::none_of(made, [&](const Change& each) { return shows(seen.entry, each); })) {
      contradict(made.front(), seen, builder);
    }
  }
  std::ranges::sort(unacknowledged, is_logged_before);
  const auto acknowledged = static_cast<std::ptrdiff_t>(changes_.size());
  for (const Change& seen : unacknowledged) {
    const bool is_new = changes_.empty() || changes_.back().entry.revision != seen.entry.revision ||
                        changes_.back().entry.key != seen.entry.key;
    if (is_new) {
      changes_.push_back(seen);
    } else if (!shows(seen.entry, changes_.back())) {
      contradict(changes_.back(), seen, builder);
    }
  }
  std::inplace_merge(changes_.begin(), changes_.begin() + acknowledged, changes_.end(), is_logged_before);
}

void ChangeLog::contradict(const Change& one, const Change& other, FindingBuilder& builder) {
  is_consistent_ = false;
  std::vector<WitnessStep> steps = {source(one), source(other)};
  if (steps[0].complete > steps[1].complete) std::swap(steps[0], steps[1]);
  steps[1].bystander = false;
  if (one.told_by == other.told_by) steps.erase(steps.begin());
  accuse(builder, "revision-reused", std::move(steps),
         fmt::format("one revision has two meanings: {}, and {}", bucket_.change_text(one.entry),
                     bucket_.change_text(other.entry)));
}

std::size_t ChangeLog::first_from(Revision revision) const {
  if (changes_.empty()) return 0;
  return guess_ = partition_point_near(changes_, std::min(guess_, changes_.size() - 1),
                                       [&](const Change& each) { return each.entry.revision < revision; });
}

std::span<const Change> ChangeLog::at(Revision revision) const {
  const std::size_t begin = first_from(revision);
  std::size_t end = begin;
  while (end < changes_.size() && changes_[end].entry.revision == revision) ++end;
  return {changes_.data() + begin, end - begin};
}

std::size_t ChangeLog::KeyChanges::count_up_to(Revision revision) const {
  if (positions.empty()) return 0;
  return guess = partition_point_near(positions, std::min(guess, positions.size() - 1),
                                      [&](const auto& each) { return each.first <= revision; });
}

const Change* ChangeLog::latest(KeyId key, Revision revision) const {
  const std::size_t count = by_key_[key].count_up_to(revision);
  return count == 0 ? nullptr : &changes_[by_key_[key].positions[count - 1].second];
}

Revision ChangeLog::next(KeyId key, Revision revision) const {
  const std::size_t count = by_key_[key].count_up_to(revision);
  return count == by_key_[key].positions.size() ? INT64_MAX : by_key_[key].positions[count].first;
}

WitnessStep ChangeLog::source(const Change& change) const {
  return bucket_.bystander(change.told_by, fmt::format("{} {}", change.acknowledged ? "made" : "saw",
                                                       bucket_.change_text(change.entry)));
}

}  // namespace ordeal::revisions
