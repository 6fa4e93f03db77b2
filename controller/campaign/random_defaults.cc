#include "controller/campaign/random_defaults.h"

#include "controller/plan/components.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/round_rules.h"
#include "controller/systems/external/own_parts.h"

#include <algorithm>
#include <array>

namespace ordeal::campaign {
namespace {

/// The shapes that random faults have picked only since release 0.6.
constexpr std::array kShapesSince06 = {
    FaultShape::kPowerTorn,      FaultShape::kPowerStrict,  FaultShape::kClockStrobe,
    FaultShape::kPacketsCorrupt, FaultShape::kDiskError,    FaultShape::kDiskShortWrite,
    FaultShape::kDiskReadError,  FaultShape::kGraySlowCpu,  FaultShape::kGrayFlakyRequests,
    FaultShape::kRequestStatus,  FaultShape::kRequestDelay, FaultShape::kRequestHold,
    FaultShape::kDnsNotFound,    FaultShape::kMembersAdd,   FaultShape::kMembersReplace};

/// Gives each kind that has a choice of shapes, and no list yet, those for which `is_wanted` holds.
template <class IsWanted>
void list_shapes(Plan& plan, IsWanted is_wanted) {
  if (!plan.random_faults) return;
  RandomFaults& random = *plan.random_faults;
  for (const std::string& name : random.kinds) {
    const FaultTraits& kind = fault_traits(name);
    const bool has_choice = kind.kind != FaultKind::kPartition && kind.shapes.size() > 1 &&
                            !random.own_targets.contains(name) && !aims_at_connections(random, kind.kind);
    if (!has_choice || random.other_shapes.contains(name)) continue;
    std::vector<std::string>& listed = random.other_shapes[name];
    for (const ShapeTraits& shape : kind.shapes) {
      if (shape.draw == FaultDraw::kRandom && is_wanted(shape.id)) listed.emplace_back(shape.name);
    }
  }
}

/// Ordeal knows the protocol only of its own nodes and of its own HTTP client.
bool takes_plain_http(const std::optional<SystemDescription>& system, const Plan& plan) {
  if (!system) return true;
  const std::vector<std::string> client =
      fill_in(system->client, env::words_without_node(*system, plan.system));
  return !client.empty() && client.front() == env::kOwnProgram && std::ranges::count(client, "https=no") > 0;
}

}  // namespace

void complete_rounds(const PlanOptions& options, const std::string& system_plan, MadePlan& made) {
  Plan& plan = made.plan;
  if (!plan.random_faults) return;
  RandomFaults& random = *plan.random_faults;
  const std::string& written = made.given.empty() ? system_plan : made.given;
  const Result<Plan> of_system = parse_plan_for(system_plan, "", plan.system.folder);
  const auto usual = [&]<class Type>(std::string_view path, Type RandomFaults::*member, Type ours) {
    const bool is_stated = of_system.ok() && of_system->random_faults && plan_says(system_plan, path);
    return is_stated ? (*of_system->random_faults).*member : ours;
  };

  if (!plan_says(written, "faults.random.rounds") && random.outage == Duration())
    random.in_rounds =
        can_play_random_rounds(plan) && usual("faults.random.rounds", &RandomFaults::in_rounds, true);
  // --nemesis asks for just these kinds, and a system that runs already may have users.
  if (options.nemesis || plan.system.is_attached || !random.in_rounds || !random.follows_dependencies) return;
  if (!plan_says(written, "faults.random.outage") && random.has(FaultKind::kKill))
    random.outage = usual("faults.random.outage", &RandomFaults::outage, kUsualOutage);
  if (plan_says(written, "faults.random.overtime") || random.outage == Duration()) return;
  // A time limit that the user has chosen holds.
  const bool has_usual_limit =
      !options.time_limit && (plan.time_limit == kApplicationTimeLimit || !plan_says(written, "time_limit"));
  random.overtime = usual("faults.random.overtime", &RandomFaults::overtime, has_usual_limit);
}

void complete_shapes(const std::optional<SystemDescription>& system, const std::string& system_plan,
                     Plan& plan) {
  const Result<Plan> of_system = parse_plan_for(system_plan, "", plan.system.folder);
  if (plan.random_faults && of_system.ok() && of_system->random_faults) {
    for (const auto& [kind, shapes] : of_system->random_faults->other_shapes) {
      if (std::ranges::count(plan.random_faults->kinds, kind) > 0)
        plan.random_faults->other_shapes.try_emplace(kind, shapes);
    }
  }
  const bool is_http = takes_plain_http(system, plan);
  list_shapes(plan, [&](FaultShape shape) {
    return (shape != FaultShape::kRequestStatus || is_http) && fits_members_of(plan, shape);
  });
}

void restore_stored_shapes(Plan& plan) {
  list_shapes(plan, [](FaultShape shape) { return std::ranges::count(kShapesSince06, shape) == 0; });
}

}  // namespace ordeal::campaign
