#pragma once
// The first steps of a real run: its folder, and what is written there before the cluster starts.

#include "controller/campaign/campaign.h"
#include "controller/store/store.h"

namespace ordeal::campaign {

[[nodiscard]] Result<report::RunDirectory> create_run(const CampaignOptions& options, Observer& observer);
[[nodiscard]] report::RunInfo describe_run(const CampaignOptions& options, const std::filesystem::path& run);
/// The plans and run.json.
[[nodiscard]] Status write_beginning(const CampaignOptions& options, const report::RunDirectory& run,
                                     const report::RunInfo& info);

/// Whether the run is a copy of an application that shares the rounds of the first.
[[nodiscard]] bool is_further_copy(const CampaignOptions& options);
/// For run.json. Empty: the system is not an application.
[[nodiscard]] std::vector<report::ComponentInfo> components_of(const Plan& plan, const Checkup& seen);

}  // namespace ordeal::campaign
