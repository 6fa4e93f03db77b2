#include "tools/compare/tour.h"

#include "common/user_text.h"
#include "controller/campaign/make_plan.h"
#include "controller/campaign/shipped_files.h"
#include "controller/plan/expectations.h"
#include "node/protocols/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::compare {
namespace {

/// Not through find_plan, for which a file in the current folder outranks an included plan.
std::filesystem::path tour_plan_file(const std::string& label) {
  return std::filesystem::path(campaign::shipped_systems_folder()).parent_path() / "plans/tour" /
         (label + ".yaml");
}

/// A protocol has the plan tour/PROTOCOL, and may have variants named tour/PROTOCOL-VARIANT.
std::vector<std::string> labels_of(std::string_view protocol) {
  const std::string own = fmt::format("tour/{}", protocol);
  std::vector<std::string> labels;
  for (const std::string& plan : campaign::shipped_plans()) {
    if (plan == own || plan.starts_with(own + "-")) labels.push_back(std::filesystem::path(plan).filename());
  }
  std::ranges::sort(labels);
  return labels;
}

bool has_plant(std::string_view protocol, const std::string& plant) {
  return std::ranges::count(find_protocol(protocol)->plants, plant, &Plant::id) > 0;
}

Status check_choice(const std::vector<std::string>& protocols, const std::vector<std::string>& plants) {
  const std::vector<std::string> known = tour_protocols();
  if (known.empty())
    return Error{ErrorCode::kUnsupported, "the plans of the tour are not installed. See docs/install.md"};
  for (const std::string& protocol : protocols) {
    if (std::ranges::count(known, protocol) == 0)
      return invalid_argument(fmt::format("the tour has no protocol '{}'; allowed: {}{}",
                                          terminal_text(protocol), fmt::join(known, ", "),
                                          did_you_mean(protocol, {known.begin(), known.end()})));
    if (std::ranges::count(protocols, protocol) > 1)
      return invalid_argument(fmt::format("{} is named twice. Name each protocol once", protocol));
  }
  for (const std::string& plant : plants) {
    if (std::ranges::none_of(protocols, [&](const std::string& each) { return has_plant(each, plant); }))
      return invalid_argument(fmt::format("--plant {} is not a planted bug of {}. See `ordeal list bugs`",
                                          terminal_text(plant), fmt::join(protocols, " or ")));
  }
  return {};
}

/// Requires: each event is a round of its own.
Status leave_out_unavailable(const env::FaultSupport& support, Plan& plan,
                             std::vector<UnavailableRound>& left_out) {
  for (FaultEvent& event : std::exchange(plan.fault_events, {})) {
    const FaultRequest& request = event.request;
    const Status possible = support.check(request.fault, request.shape);
    const std::string name = request.fault + (request.shape.empty() ? "" : " ") + request.shape;
    if (possible.ok()) {
      event.round = static_cast<std::uint32_t>(plan.fault_events.size() + 1);
      plan.fault_events.push_back(std::move(event));
    } else if (std::ranges::count(left_out, name, &UnavailableRound::name) == 0) {
      left_out.push_back({name, possible.error().message});
    }
  }
  plan.expect_faults = faults_expected(plan);
  if (!plan.fault_events.empty()) return {};
  return Error{ErrorCode::kUnsupported,
               "none of the tour's faults is available here. Run `ordeal doctor`, or add --env sim"};
}

Status fit_to_environment(Tour& tour) {
  std::optional<env::FaultSupport> support;  // All backends run the same program, so one answer serves.
  for (Backend& backend : tour.backends) {
    campaign::CampaignOptions& run = backend.run;
    if (Status loaded = campaign::load_system(run); !loaded.ok()) return loaded;
    if (!support) {
      Result<env::FaultSupport> asked = campaign::ask_faults(run);
      if (!asked.ok()) return asked.error();
      support = *std::move(asked);
    }
    if (Status left = leave_out_unavailable(*support, run.plan, tour.unavailable); !left.ok()) return left;
    if (Status fits = run.place->check_plan ? run.place->check_plan(run.plan) : Status(); !fits.ok())
      return fits;
  }
  return {};
}

}  // namespace

std::vector<std::string> tour_protocols() {
  std::vector<std::string> protocols;
  for (const ProtocolRow* row : protocol_rows()) {
    if (!labels_of(row->name).empty()) protocols.emplace_back(row->name);
  }
  return protocols;
}

Result<Tour> prepare_tour(const TourOptions& options, const campaign::CampaignOptions& common) {
  const std::vector<std::string> protocols = options.protocols.empty() ? tour_protocols() : options.protocols;
  if (const Status known = check_choice(protocols, options.plants); !known.ok()) return known.error();
  Tour tour;
  for (const std::string& protocol : protocols) {
    campaign::PlanOptions wanted{
        .simulated = common.place == nullptr, .seed = options.seed, .plants = options.plants};
    std::erase_if(wanted.plants, [&](const std::string& plant) { return !has_plant(protocol, plant); });
    for (const std::string& label : labels_of(protocol)) {
      wanted.plan_file = tour_plan_file(label);
      const Result<campaign::MadePlan> made = campaign::make_plan(wanted);
      if (!made.ok()) return made.error();
      tour.backends.push_back({label, common});
      tour.backends.back().run.plan = made->plan;
      tour.backends.back().run.plan_given = made->given;
    }
  }
  if (const Status fits = common.place != nullptr ? fit_to_environment(tour) : Status(); !fits.ok())
    return fits.error();
  return tour;
}

}  // namespace ordeal::compare
