#include "tools/learn/shrunk_plan.h"

#include "common/user_text.h"
#include "controller/sim/search/shrink.h"
#include "os/files.h"
#include "tools/learn/origins.h"
#include "tools/learn/sample.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

namespace ordeal::learn {
namespace {

constexpr std::size_t kFailuresShrunkMax = 5;

using TakeShrunk = std::function<bool(std::uint64_t seed, const sim::Shrunk& shrunk)>;

Result<Plan> read_search_plan(const Work& work, const SweepStep& step, const Variables& variables) {
  const Result<std::string> text = os::read_file(work.lesson->folder / "start" / step.shrunk_from);
  if (!text.ok()) return text.error();
  return simulated_plan(expand(*text, variables), step.shrunk_from);
}

std::set<std::uint64_t> own_seeds(const Work& work) {
  std::set<std::uint64_t> seeds;
  for (std::uint64_t i = 0; i < kSeedsOfAStudent; ++i) seeds.insert(work.seed + i);
  return seeds;
}

/// Shrinks the first few of `seeds` that fail. True: `take` accepted one.
Result<bool> shrink_failures(const Plan& search, const std::set<std::uint64_t>& seeds,
                             const TakeShrunk& take) {
  std::size_t failures = 0;
  for (const std::uint64_t seed : seeds) {
    const Result<sim::Shrunk> shrunk = sim::shrink(search, seed, {});
    if (!shrunk.ok() && shrunk.error().code == ErrorCode::kNotFound) continue;
    if (!shrunk.ok()) return shrunk.error();
    if (take(seed, *shrunk)) return true;
    if (++failures == kFailuresShrunkMax) break;
  }
  return false;
}

bool is_part_of(const Plan& plan, const Plan& shrunk) {
  const auto within = [](const auto& part, const auto& whole) {
    return std::ranges::all_of(
        part, [&](const auto& item) { return std::ranges::find(whole, item) != whole.end(); });
  };
  return plan.protocol == shrunk.protocol && plan.nodes == shrunk.nodes && plan.sim == shrunk.sim &&
         plan.node_flags == shrunk.node_flags && plan.plants == shrunk.plants &&
         within(plan.workload.operations, shrunk.workload.operations) &&
         within(plan.fault_events, shrunk.fault_events) &&
         within(plan.standing_faults, shrunk.standing_faults);
}

/// `again`: also if `shrunk` is shrunk once more.
bool comes_from(const Plan& plan, const Plan& shrunk, bool again) {
  // Through its text, as the student's plan went.
  const Result<Plan> written = simulated_plan(print_plan(shrunk), "the shrunk plan");
  if (!written.ok()) return false;  // Ignored: the student could not have read that file either.
  if (is_part_of(plan, *written)) return true;
  if (!again || !written->seed) return false;
  const Result<sim::Shrunk> smaller = sim::shrink(*written, *written->seed, {});
  return smaller.ok() && comes_from(plan, smaller->plan, /*again=*/false);
}

}  // namespace

Result<bool> was_shrunk(const Work& work, const SweepStep& step, const Variables& variables, const Plan& plan,
                        const std::string& text) {
  const Result<Plan> search = read_search_plan(work, step, variables);
  if (!search.ok()) return search.error();
  const std::set<std::uint64_t> own = own_seeds(work);
  std::set<std::uint64_t> named = seeds_named_in(to_utf8(text).value_or(text));
  std::erase_if(named, [&](std::uint64_t seed) { return !own.contains(seed); });
  const auto matches = [&](std::uint64_t /*seed*/, const sim::Shrunk& shrunk) {
    return comes_from(plan, shrunk.plan, /*again=*/true);
  };
  Result<bool> found = shrink_failures(*search, named, matches);
  if (!found.ok() || *found) return found;
  return shrink_failures(*search, own, matches);
}

Result<std::string> shrunk_solution(const Work& work, const SweepStep& step, const Variables& variables) {
  const Result<Plan> search = read_search_plan(work, step, variables);
  if (!search.ok()) return search.error();
  std::string text;
  const Result<bool> found =
      shrink_failures(*search, own_seeds(work), [&](std::uint64_t seed, const sim::Shrunk& shrunk) {
        text = fmt::format("# found with seed {}\n{}", seed, print_plan(shrunk.plan));
        return (step.faults_max == 0 || (!shrunk.plan.random_faults && shrunk.faults() <= step.faults_max)) &&
               (step.operations_max == 0 ||
                (shrunk.no_script.empty() && shrunk.operations() <= step.operations_max));
      });
  if (!found.ok()) return found.error();
  if (*found) return text;
  return invalid_argument(
      fmt::format("{}: the first failing seeds from {} on give no plan that is small enough.",
                  step.shrunk_from, work.seed));
}

}  // namespace ordeal::learn
