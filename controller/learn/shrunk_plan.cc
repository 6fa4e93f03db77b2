#include "controller/learn/shrunk_plan.h"

#include "common/user_text.h"
#include "controller/learn/origins.h"
#include "controller/learn/sample.h"
#include "controller/sim/search/shrink.h"

#include <algorithm>
#include <vector>

namespace ordeal::learn {
namespace {

constexpr std::size_t kFailuresShrunkMax = 5;
constexpr std::uint64_t kSeedsSearchedMax = 1000;
constexpr int kShrinkRounds = 2;

bool is_part_of(const Plan& plan, const Plan& shrunk) {
  const auto within = [](const auto& part, const auto& whole) {
    return std::ranges::all_of(
        part, [&](const auto& item) { return std::ranges::find(whole, item) != whole.end(); });
  };
  return plan.protocol == shrunk.protocol && plan.nodes == shrunk.nodes && plan.sim == shrunk.sim &&
         plan.node_flags == shrunk.node_flags &&
         within(plan.workload.operations, shrunk.workload.operations) &&
         within(plan.fault_events, shrunk.fault_events) &&
         within(plan.standing_faults, shrunk.standing_faults);
}

/// kNotFound: `from` does not fail with this seed.
Result<bool> shrinks_to(Plan from, std::uint64_t seed, const Plan& plan) {
  for (int round = 0; round < kShrinkRounds; ++round) {
    const Result<sim::Shrunk> shrunk = sim::shrink(from, seed, {});
    if (!shrunk.ok()) return shrunk.error();
    // Through its text, as the student's plan went.
    Result<Plan> written = simulated_plan(print_plan(shrunk->plan), "the shrunk plan");
    if (!written.ok()) return written.error();
    if (is_part_of(plan, *written)) return true;
    from = *std::move(written);
    seed = from.seed.value_or(seed);
  }
  return false;
}

/// Shrinks the first few of `seeds` that fail.
Result<bool> one_shrinks_to(const Plan& search, const std::vector<std::uint64_t>& seeds, const Plan& plan) {
  std::size_t failures = 0;
  for (const std::uint64_t seed : seeds) {
    Result<bool> same = shrinks_to(search, seed, plan);
    if (!same.ok() && same.error().code == ErrorCode::kNotFound) continue;
    if (!same.ok() || *same || ++failures == kFailuresShrunkMax) return same;
  }
  return false;
}

}  // namespace

Result<bool> was_shrunk_from(const Plan& search, const Plan& plan, const std::string& text,
                             std::uint64_t first_seed) {
  const std::set<std::uint64_t> named = seeds_named_in(to_utf8(text).value_or(text));
  Result<bool> found = one_shrinks_to(search, {named.begin(), named.end()}, plan);
  if (!found.ok() || *found) return found;
  std::vector<std::uint64_t> own;
  for (std::uint64_t i = 0; i < kSeedsSearchedMax; ++i) own.push_back(first_seed + i);
  return one_shrinks_to(search, own, plan);
}

}  // namespace ordeal::learn
