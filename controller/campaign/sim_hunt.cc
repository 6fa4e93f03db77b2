#include "controller/campaign/sim_hunt.h"

#include "controller/campaign/interrupt.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/simulation.h"
#include "controller/store/run_info.h"
#include "controller/verdict/rules.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <ctime>
#include <latch>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>
#include <vector>

namespace ordeal::campaign {
namespace {

/// One seed in so many runs twice: a run that depends on anything but its plan and seed proves nothing.
constexpr std::uint64_t kRepeatEvery = 50;

bool is_repeated(const sim::SimResult& result) {
  return !result.bad() && result.seed % kRepeatEvery == 0;
}

class Hunt {
 public:
  Hunt(const HuntOptions& options, SeedRange seeds) : options_(options), seeds_(seeds) {}

  HuntResult run() {
    std::uint64_t jobs = options_.jobs;
    if (jobs == 0) jobs = std::max(1U, std::thread::hardware_concurrency());
    // This thread is one of them, and takes the first seed.
    const std::uint64_t helpers = std::min(jobs - 1, seeds_.last - seeds_.first);
    std::vector<std::thread> workers;
    if (const Status status = start(helpers, workers); !status.ok()) {
      result_.refused =
          Error{status.error().code, fmt::format("{} (--jobs is {})", status.error().message, jobs)};
      stop_ = true;
    }
    all_there_.count_down();
    work();
    for (std::thread& worker : workers) worker.join();
    result_.seconds = spent();
    std::ranges::sort(result_.traces, {}, &SeedTrace::seed);
    return std::move(result_);
  }

 private:
  /// None begins before all are there: a machine that is too small for so many should say so at once, and not
  /// in the middle of a run.
  Status start(std::uint64_t count, std::vector<std::thread>& workers) {
    try {
      while (workers.size() < count)
        workers.emplace_back([this] {
          all_there_.wait();
          work();
        });
      return {};
    } catch (const std::system_error& error) {
      return Error{ErrorCode::kResourceExhausted,
                   fmt::format("this machine could start only {} threads: {}. Lower --jobs",
                               workers.size() + 1, error.what())};
    }
  }

  static double processor_seconds() {
    timespec time{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) * 1e-9;
  }
  /// Campaigns say how much work a bug takes to be found, whatever else the machine does.
  [[nodiscard]] double spent() const {
    return options_.processor_time ? processor_seconds() - cpu_begin_
                                   : (os::monotonic_now() - begin_).seconds();
  }

  [[nodiscard]] Result<sim::SimResult> simulate(std::uint64_t seed) const {
    const Plan plan = options_.plan_of(seed);
    const sim::SimOptions how = sim::judged_by(options_.for_real_nodes);
    auto result = sim::simulate(plan, seed, how);
    if (!result.ok()) return result;
    if (is_repeated(*result)) compare(sim::simulate(plan, seed, how), *result);
    const Status agreed = verdict::check_agreement(result->summary, result->findings);
    if (agreed.ok()) return result;
    return Error{agreed.error().code, fmt::format("seed {}: {}", seed, agreed.error().message)};
  }

  void work() {
    const SeedRunner runner = options_.make_runner ? options_.make_runner() : nullptr;
    while (!stop_ && !interrupted()) {
      if (options_.budget_seconds > 0 && spent() > options_.budget_seconds) return;
      const std::uint64_t number = next_++;
      const std::uint64_t offset = options_.offset_of ? options_.offset_of(number) : number;
      if (offset > seeds_.last - seeds_.first) return;
      const std::uint64_t seed = seeds_.first + offset;
      const Result<sim::SimResult> result = runner ? runner(seed) : simulate(seed);
      const std::lock_guard lock(mutex_);
      if (result.ok()) {
        take(*result);
      } else {
        result_.refused = result.error();
        stop_ = true;
      }
    }
  }

  static void compare(const Result<sim::SimResult>& again, sim::SimResult& result) {
    if (again.ok() && again->trace_hash == result.trace_hash) return;
    result.outcome = sim::Outcome::kInvariant;
    result.kind = "determinism";
    result.why = fmt::format(
        "the seed is not deterministic: a second run had trace {:016x}, and the first had {:016x}",
        again.ok() ? again->trace_hash : 0, result.trace_hash);
  }

  void take(const sim::SimResult& result) {
    result_.add(result);
    if (result.bad() && !options_.keep_going) stop_ = true;
    if (options_.on_seed) options_.on_seed(result, result_.tally);
  }

  const HuntOptions& options_;
  const SeedRange seeds_;
  std::latch all_there_ = std::latch(1);
  std::atomic<std::uint64_t> next_ = 0;
  std::atomic<bool> stop_ = false;
  const MonotonicTime begin_ = os::monotonic_now();
  const double cpu_begin_ = processor_seconds();
  std::mutex mutex_;
  HuntResult result_;  // guarded by mutex_
};

}  // namespace

void HuntResult::add(const sim::SimResult& result) {
  tally.add(result);
  if (is_repeated(result)) tally.repeated();
  traces.push_back({result.seed, result.trace_hash, result.events, result.outcome});
  std::set<std::string> codes;
  for (const Unchecked& entry : report::gather_unchecked(result.summary.unchecked, result.findings))
    codes.insert(entry.code);
  for (const std::string& code : codes) {
    SeedsOfCode& seeds = unchecked[code];
    seeds.lowest = seeds.count++ == 0 ? result.seed : std::min(seeds.lowest, result.seed);
  }
  // The lowest, whoever was faster: those before it have all begun, and are waited for.
  if (result.bad() && (!first_bad || result.seed < *first_bad)) {
    first_bad = result.seed;
    first_kind = fmt::format("{} {}", to_text(result.outcome), result.kind);
  }
}

HuntResult run_hunt_over(const HuntOptions& options, SeedRange seeds) {
  return Hunt(options, seeds).run();
}

}  // namespace ordeal::campaign
