#include "tools/cli/sim_search.h"

#include "common/byte_text.h"
#include "common/quantity.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/results/verdict_text.h"
#include "controller/store/run_json.h"
#include "controller/timeline/wording.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_program.h"
#include "tools/cli/terminal.h"
#include "tools/ticks/variation.h"

#include <fmt/format.h>

#include <cstdio>
#include <fstream>
#include <optional>

namespace ordeal::cli {
namespace {

constexpr std::uint64_t kSeedsOfACampaign = 1'000'000;
constexpr std::uint64_t kSeedResultsMax = 100;  ///< failing seeds that --json and --junit list

/// Prints each seed that is not valid, and on a terminal a line of progress.
campaign::HuntResult search_and_show(const SimCommandOptions& options, const Plan& given,
                                     campaign::SeedRange seeds) {
  campaign::HuntOptions hunt = search_options(options, given);
  ProgressLine line(stderr, Duration(), /*at_once=*/true);
  const auto show = [&](const sim::SimResult& result, const sim::HuntTally& tally) {
    if (result.outcome != sim::Outcome::kGood) line.erase();
    list_seed(result, tally);
    if (line.is_due())
      line.show(
          fmt::format("{} seeds, {} failed, {:.0f} s", tally.seeds(), tally.bad(), line.age().seconds()));
  };
  if (!options.quiet) hunt.on_seed = show;
  return campaign::run_hunt_over(hunt, seeds);
}

/// A hunt none of whose seeds could have shown anything proves nothing, nor does one that was cut short. A
/// plan says itself what it expects.
int exit_of_good(const SimCommandOptions& options, const campaign::HuntResult& hunt, SimEnding& ending) {
  // One seed is judged as it is without --seeds.
  const bool given = !options.plan.plan_file.empty() || options.bin || hunt.tally.seeds() == 1;
  if (given && hunt.tally.vacuous() > 0)
    fmt::print("{} of {} seeds are vacuous, such as {}\n", hunt.tally.vacuous(), hunt.tally.seeds(),
               hunt.tally.first_vacuous());
  const bool is_long = options.plan.time_limit.has_value();
  const bool shown = given ? hunt.tally.vacuous() < hunt.tally.seeds()
                           : (is_long ? hunt.tally.counted() : hunt.tally.troubled()) > 0;
  if (!shown && !given && is_long)
    fmt::print(
        "inconclusive: no seed reached 60 s, 500 successful operations and 3 faults. Use more seeds or a "
        "longer --time-limit\n");
  if (!shown && !given && !is_long)
    fmt::print("inconclusive: no seed reached {} successful operations and {} faults. Use more seeds\n",
               sim::kTroubledOperations, sim::kTroubledFaults);
  if (hunt.tally.unknown() > 0 || campaign::interrupted()) return kExitUnknown;
  if (!shown) ending.verdict = "vacuous";
  return shown ? kExitValid : kExitUnknown;
}

int conclude(const SimCommandOptions& options, const Plan& given, const campaign::HuntResult& hunt,
             SimEnding& ending) {
  if (!hunt.first_bad) {
    nothing_to_shrink(options);
    return exit_of_good(options, hunt, ending);
  }
  const std::uint64_t seed = *hunt.first_bad;
  if (options.program) return worst_exit(kExitInvalid, follow_up_program_failure(options, seed, ending));
  if (options.bin) {
    ending.next = fmt::format("to shrink the failure, run: {} --seed {} --shrink small.yaml",
                              sim_command_without_seeds(options.argv), seed);
    return kExitInvalid;
  }
  const Plan plan = plan_of_seed(options, given, seed);
  // With --shrink, the shrunk run gives the explanation.
  store_seed(options, plan, seed, /*explain=*/!options.shrink, ending.report);
  return worst_exit(kExitInvalid, follow_up_failure(options, plan, seed, ending));
}

std::vector<Unchecked> unchecked_of_hunt(const SimCommandOptions& options, const campaign::HuntResult& hunt) {
  std::vector<Unchecked> unchecked;
  if (options.bin && !options.shard && !hunt.first_bad &&
      std::ranges::none_of(hunt.traces, ticks::is_varied_seed, &campaign::SeedTrace::seed))
    unchecked.push_back(ticks::no_varied_seed());
  for (const auto& [code, seeds] : hunt.unchecked) {
    unchecked.push_back({code, fmt::format("{} in {} of {} seeds. --seed {} shows why", code, seeds.count,
                                           hunt.tally.seeds(), seeds.lowest)});
  }
  return unchecked;
}

/// Without its verdict.
CommandResult result_of_hunt(campaign::SeedRange seeds, const campaign::HuntResult& hunt,
                             const std::vector<Unchecked>& unchecked) {
  const sim::HuntTally& tally = hunt.tally;
  const auto count = [](std::uint64_t number) { return Value(static_cast<std::int64_t>(number)); };
  return {.name = fmt::format("seeds {}..{}", seeds.first, seeds.last),
          .verdict = "",
          .summary = fmt::format("{} seeds ran: {} failed, {} unknown, {} vacuous", tally.seeds(),
                                 tally.bad(), tally.unknown(), tally.vacuous()),
          .text = tally.text(hunt.seconds) + report::unchecked_text(unchecked),
          .seed = hunt.first_bad,
          .details = Value::Map{{"seeds", count(tally.seeds())},
                                {"failed", count(tally.bad())},
                                {"unknown", count(tally.unknown())},
                                {"unchecked", report::unchecked_value(unchecked)},
                                {"vacuous", count(tally.vacuous())}}};
}

}  // namespace

Result<campaign::SeedRange> parse_seeds(const std::string& text) {
  const std::size_t dots = text.find("..");
  const auto number = [](std::string_view part, std::uint64_t& into) {
    const Result<std::uint64_t> read = parse_whole_number(part);
    if (read.ok()) into = *read;
    return read.ok();
  };
  campaign::SeedRange seeds;
  const std::string_view all = text;
  const bool good = dots != std::string::npos && number(all.substr(0, dots), seeds.first) &&
                    number(all.substr(dots + 2), seeds.last) && seeds.first <= seeds.last;
  if (good) return seeds;
  return invalid_argument(
      fmt::format("--seeds is '{}'. Write FIRST..LAST, such as 1..1000", terminal_text(text)));
}

campaign::HuntOptions search_options(const SimCommandOptions& options, const Plan& given) {
  campaign::HuntOptions hunt;
  hunt.plan_of = [&](std::uint64_t seed) { return plan_of_seed(options, given, seed); };
  if (options.program) hunt.make_runner = [&] { return make_seed_runner(options); };
  hunt.jobs = options.jobs.value_or(0);
  hunt.budget_seconds = options.budget_seconds.value_or(0);
  hunt.processor_time = options.campaigns.has_value();
  hunt.keep_going = options.keep_going;
  hunt.for_real_nodes = options.for_real_nodes;
  return hunt;
}

void list_seed(const sim::SimResult& result, const sim::HuntTally& tally) {
  if (result.outcome == sim::Outcome::kGood) return;
  const std::string why = fmt::format("{}: {}", result.kind, result.why);
  // A checker's sentence is too long for a list, and the headline of a single seed replaces it.
  const bool says_why = is_verbose() || result.outcome != sim::Outcome::kHistory;
  const std::string first_line = result.why.substr(0, result.why.find('\n'));
  const std::string line = printable(failed_seed_words(result) + (says_why ? ": " + first_line : ""));
  std::puts((is_verbose() ? line : report::clip(line, kOutputColumnsMax - 1)).c_str());
  std::fflush(stdout);
  if (tally.bad() + tally.unknown() > kSeedResultsMax) return;
  const int code = result.bad() ? kExitInvalid : kExitUnknown;
  record_result(
      {fmt::format("seed {}", result.seed), code, report::verdict_of_exit(code), why, "", result.seed});
}

int write_hashes(const SimCommandOptions& options, const std::vector<campaign::SeedTrace>& traces) {
  if (!options.hashes) return kExitValid;
  std::ofstream file(*options.hashes);
  for (const campaign::SeedTrace& trace : traces) {
    file << fmt::format("{} {:016x} {} {}\n", trace.seed, trace.hash, trace.events, to_text(trace.outcome));
  }
  file.close();
  return file ? kExitValid
              : sim_failed({ErrorCode::kInternal, fmt::format("cannot write {}", *options.hashes)});
}

int conclude_search(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds,
                    const campaign::HuntResult& hunt, bool cut_short, SimEnding ending) {
  fmt::print("{}", is_verbose() ? hunt.tally.text(hunt.seconds) : hunt.tally.brief_text(hunt.seconds));
  const int written = write_hashes(options, hunt.traces);
  const std::vector<Unchecked> unchecked = unchecked_of_hunt(options, hunt);
  CommandResult result = result_of_hunt(seeds, hunt, unchecked);
  result.exit_code =
      worst_exit(conclude(options, given, hunt, ending), cut_short ? kExitUnknown : kExitValid);
  if (ending.verdict.empty() || cut_short) ending.verdict = report::verdict_of_exit(result.exit_code);
  result.verdict = ending.verdict;
  result.report = ending.report;
  ending.unchecked = unchecked;
  print_sim_ending(ending);
  record_result(result);
  return worst_exit(written, result.exit_code);
}

int run_search(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds) {
  campaign::end_at_next_chance();
  fmt::print("seeds {}..{}\n", seeds.first, seeds.last);
  std::fflush(stdout);
  const campaign::HuntResult hunt = search_and_show(options, given, seeds);
  if (hunt.refused) return sim_failed(*hunt.refused);
  if (campaign::interrupted()) fmt::print("interrupted after {} seeds\n", hunt.tally.seeds());
  return conclude_search(options, given, seeds, hunt, /*cut_short=*/false);
}

int run_campaigns(SimCommandOptions options, const Plan& given) {
  options.quiet = true;
  options.keep_going = false;
  sim::RunsUntilFound found;
  campaign::end_at_next_chance();
  for (std::uint64_t i = 0; i < options.campaigns.value_or(0); ++i) {
    const campaign::SeedRange seeds{1 + i * kSeedsOfACampaign, (i + 1) * kSeedsOfACampaign};
    const campaign::HuntResult hunt = search_and_show(options, given, seeds);
    if (hunt.refused) return sim_failed(*hunt.refused);
    if (campaign::interrupted()) break;  // It says neither that many runs are needed nor that few are enough.
    found.add(hunt.tally.seeds(), hunt.seconds,
              hunt.first_bad ? std::optional<std::string>(hunt.first_kind) : std::nullopt);
  }
  if (campaign::interrupted()) fmt::print("interrupted: ");
  fmt::print("{}\n", found.text());
  const int code = found.found() > 0 ? kExitInvalid : campaign::interrupted() ? kExitUnknown : kExitValid;
  record_result({"campaigns", code, report::verdict_of_exit(code), found.text()});
  return code;
}

}  // namespace ordeal::cli
