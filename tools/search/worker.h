#pragma once
// Makes one run of a search, and its record.

#include "controller/campaign/campaign.h"
#include "tools/search/planner.h"

#include <atomic>
#include <filesystem>

namespace ordeal::search {

/// Completes a record that has its job.
void read_result(const campaign::RunResult& result, const Planner& planner, Record& record);

/// `run` has everything but the plan, and its store lies in `folder`. The caller removes the run's folder.
/// The record leaves out what `planner` knows already. A run without a verdict gives a record that says why.
/// It adds to `faults` while it runs. Requires: no other thread.
[[nodiscard]] Record run_job(const Job& job, campaign::CampaignOptions run,
                             const std::filesystem::path& folder, const Planner& planner,
                             std::atomic<std::uint64_t>& faults);

}  // namespace ordeal::search
