#pragma once
// Finds out what a search can vary and inject, for a system in an environment.

#include "controller/campaign/campaign.h"
#include "controller/campaign/make_plan.h"
#include "tools/search/page.h"

#include <memory>
#include <string>
#include <vector>

namespace ordeal::search {

struct Setting {
  Scope scope;
  /// For each of the scope's bases. It has everything but the plan and the store.
  std::vector<campaign::CampaignOptions> runs;
  Heading heading;
  std::string identity;  ///< changes with the system's files, options and version
};

/// The place must outlive the result. Errors as of make_plan and load_system. Requires: no other thread.
[[nodiscard]] Result<Setting> find_setting(campaign::PlanOptions options, const env::Place& place);

}  // namespace ordeal::search
