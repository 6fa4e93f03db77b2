#pragma once
// How far the load of an application got: which components it reached, whether another entry would reach
// more, and which outside hosts the copy lacked.

#include "controller/campaign/campaign.h"
#include "controller/env/application/application.h"
#include "controller/run/run_loop.h"
#include "controller/store/run_info.h"

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace ordeal::campaign {

class LoadReach {
 public:
  explicit LoadReach(const CampaignOptions& options) : options_(options) {}

  /// Tries the other entries while no fault has harmed them.
  void look_before_load(env::Cluster& cluster);
  /// Takes events of the history that still have their calls.
  void follow(std::span<const Op> events);
  /// Adds to the summary what the run proves less for. Requires: the cluster is still up.
  void look_after_load(env::Cluster& cluster, RunSummary& summary);

  /// For the user. Empty: there are only entries.
  [[nodiscard]] std::string text(const std::vector<report::ComponentInfo>& components) const;

 private:
  void try_other_entries(env::Cluster& cluster, const Dependencies& known);
  [[nodiscard]] std::set<std::string> entry() const;
  /// Requires: `better_`.
  [[nodiscard]] std::string advice() const;

  const CampaignOptions& options_;
  std::optional<env::Entry> better_;
  /// Whether each answer to the HTTP check was a redirect. It is unset until one has come.
  std::optional<bool> only_redirects_;
};

}  // namespace ordeal::campaign
