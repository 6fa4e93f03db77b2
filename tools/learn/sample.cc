#include "tools/learn/sample.h"

#include "checkers/driver/models.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/make_plan.h"
#include "controller/report/report.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <thread>
#include <vector>

namespace ordeal::learn {
namespace {

constexpr std::uint64_t kSampleSeedsMax = 200;
/// More threads would need more memory than a small grading container has.
constexpr std::uint64_t kSweepThreadsMax = 8;

bool fits_sample(const campaign::RunResult& run, const Sample& sample) {
  if (!sample.violation.empty() && run.verdict.headline.kind != sample.violation) return false;
  const auto has_verdict = [&run](const std::string& model, Verdict verdict) {
    if (model.empty()) return true;
    const Result<Finding> finding = check_model(run.history, model);
    return finding.ok() && finding->verdict == verdict;
  };
  return has_verdict(sample.violates, Verdict::kInvalid) && has_verdict(sample.satisfies, Verdict::kValid);
}

}  // namespace

Result<Plan> simulated_plan(const std::string& text, const std::string& name) {
  Result<campaign::MadePlan> made = campaign::make_plan({.plan_file = name, .text = text, .simulated = true});
  if (!made.ok()) return made.error();
  return std::move(made->plan);
}

Result<Plan> read_plan_file(const std::filesystem::path& file, const std::string& name) {
  const Result<std::string> text = os::read_file(file, 1 << 20);
  if (!text.ok()) return text.error();
  return simulated_plan(*text, name);
}

Result<campaign::RunResult> simulate_plan(const Plan& plan, std::uint64_t seed) {
  campaign::CampaignOptions options;
  options.plan = plan;
  options.plan.seed = seed;
  options.store.clear();
  options.for_real_nodes = true;
  return campaign::run_campaign(std::move(options));
}

Status sweep(const Plan& plan, std::uint64_t first, std::uint64_t count,
             const std::function<bool(const campaign::RunResult&)>& take) {
  const auto threads = std::clamp<std::uint64_t>(std::thread::hardware_concurrency(), 1, kSweepThreadsMax);
  for (std::uint64_t done = 0; done < count;) {
    std::vector<std::future<Result<campaign::RunResult>>> batch;
    for (; done < count && batch.size() < threads; ++done) {
      batch.push_back(std::async(std::launch::async | std::launch::deferred,
                                 [&plan, seed = first + done] { return simulate_plan(plan, seed); }));
    }
    for (auto& pending : batch) {
      const Result<campaign::RunResult> run = pending.get();
      if (!run.ok()) return run.error();
      if (!take(*run)) return {};
    }
  }
  return {};
}

Result<Finding> check_model(const HistoryTable& history, const std::string& model) {
  const Result<std::unique_ptr<Checker>> checker = make_model_checker(model);
  if (!checker.ok()) return checker.error();
  return (*checker)->check(history, {.steps_max = 2'000'000, .bytes_max = 128 << 20, .stop = nullptr});
}

Result<campaign::RunResult> run_sample(const Work& work, const Sample& sample) {
  const std::filesystem::path file = work.lesson->folder / "given" / sample.plan;
  const Result<Plan> plan = read_plan_file(file, file);
  if (!plan.ok()) return plan.error();
  for (std::uint64_t seed = work.seed; seed < work.seed + kSampleSeedsMax; ++seed) {
    Result<campaign::RunResult> run = simulate_plan(*plan, seed);
    if (!run.ok() || fits_sample(*run, sample)) return run;
  }
  return invalid_argument(fmt::format("{}: none of {} seeds gives the run that the sample '{}' asks for.",
                                      file.string(), kSampleSeedsMax, sample.name));
}

Result<std::string> sample_report(const campaign::RunResult& run, Spoilers spoilers) {
  report::ReportInput input;
  input.info = run.info;
  input.history = run.history;
  input.summary.healed = run.verdict.healed;
  if (spoilers == Spoilers::kShow) {
    input.findings = run.verdict.findings;
    input.summary.vacuous = run.verdict.vacuous;
    input.beyond_promise = run.beyond_promise;
  } else {
    input.info.plants.clear();
    input.info.phases.clear();  // They say that a violation ended the load, and when.
    Finding hidden;
    hidden.checker = "lesson";
    hidden.why = "This report hides its verdict until you pass the lesson.";
    input.findings = {hidden};
  }
  return report::render_report(input);
}

}  // namespace ordeal::learn
