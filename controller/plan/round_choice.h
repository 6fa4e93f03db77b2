#pragma once
// The names of rounds, and the choice of rounds by name. A name says what the plan asks for, such as
// "kill db", and leaves out the nodes that the seed chooses. Faults that share a round join their names with
// " + ". In a name that a user gives, `*` stands for any text.

#include "controller/plan/components.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

inline constexpr std::string_view kRoundNameJoint = " + ";
/// Begins the name of a long outage.
inline constexpr std::string_view kLongRound = "long ";

/// What an application calls its nodes. Both are empty for any other system.
struct NodeNames {
  Roles components;
  std::vector<std::string> nodes;  ///< n1 first
};
[[nodiscard]] NodeNames node_names_of(const Plan& plan);

/// `when`: the event that the fault waits for, if it does.
[[nodiscard]] std::string name_of_fault(const FaultRequest& request, std::string_view when,
                                        const NodeNames& names);
/// Of the round that these events share.
[[nodiscard]] std::string name_of_round(const std::vector<FaultEvent>& events, const NodeNames& names);

/// Whether the plan's `only` and `skip` let a random fault of this name be played.
[[nodiscard]] bool is_chosen(const RandomFaults& random, std::string_view name);
[[nodiscard]] bool has_choice(const Plan& plan);

/// For RandomFaults::deck, once the connections are known. Empty without a choice: the kinds are drawn. Empty
/// with one: no fault is to be played. Requires: plan.random_faults.
[[nodiscard]] std::vector<FaultRequest> chosen_deck(const Plan& plan, const Roles& roles,
                                                    const Dependencies& dependencies);
/// The faults that are played as long outages.
[[nodiscard]] std::vector<FaultRequest> chosen_outages(const Plan& plan, const Roles& roles,
                                                       const Dependencies& dependencies);
[[nodiscard]] std::string name_of_outage(const FaultRequest& outage);
/// The error for the first name of `only` that none of the plan's rounds has, given these connections.
[[nodiscard]] Status check_only(const Plan& plan, const Roles& roles, const Dependencies& dependencies);

/// The error for the first of the `given` names that matches none of `all`.
[[nodiscard]] Status check_round_names(std::string_view flag, const std::vector<std::string>& given,
                                       const std::set<std::string>& all);

/// Applies --only and --skip, which replace the plan's own choice. Events that are not chosen are removed.
/// kInvalidArgument: a name matches no round, or no round is left. Requires: the plan has its system.
[[nodiscard]] Status choose_rounds(const std::vector<std::string>& only, const std::vector<std::string>& skip,
                                   Plan& plan);

}  // namespace ordeal
