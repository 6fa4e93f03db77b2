#pragma once
// Simulated runs for lessons: the samples that a student examines, and sweeps over many seeds.

#include "common/result.h"
#include "controller/campaign/result.h"
#include "controller/plan/plan.h"
#include "tools/learn/course.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::learn {

/// Both for the simulator. `name` is the file's name in messages.
[[nodiscard]] Result<Plan> simulated_plan(const std::string& text, const std::string& name);
[[nodiscard]] Result<Plan> read_plan_file(const std::filesystem::path& file, const std::string& name);

/// Judges by the history alone. Otherwise the simulator's invariants would report some planted bugs before
/// the student's fault has begun.
[[nodiscard]] Result<campaign::RunResult> simulate_plan(const Plan& plan, std::uint64_t seed);

/// Simulates `count` seeds on all cores. `take` gets the results in the order of the seeds, in the calling
/// thread, and ends the sweep by returning false. No thread is left on return.
[[nodiscard]] Status sweep(const Plan& plan, std::uint64_t first, std::uint64_t count,
                           const std::function<bool(const campaign::RunResult&)>& take);

[[nodiscard]] Result<Finding> check_model(const HistoryTable& history, const std::string& model);

/// The run of the first seed, from the student's on, that has what the sample asks for.
[[nodiscard]] Result<campaign::RunResult> run_sample(const Work& work, const Sample& sample);

enum class Spoilers : std::uint8_t { kHide, kShow };
/// With kHide the page has no verdict, headline, witness or planted bug.
[[nodiscard]] Result<std::string> sample_report(const campaign::RunResult& run, Spoilers spoilers);

}  // namespace ordeal::learn
