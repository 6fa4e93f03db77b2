#pragma once
// What `ordeal` shows before it touches a cluster, and the question that it asks before it uses the user's
// own nodes or machines.

#include "controller/env/place.h"
#include "controller/plan/plan.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::cli {

/// Prints Place::location, a line for each part.
void print_location(const env::Place& place);
/// Prints Place::warnings.
void print_warnings(const env::Place& place);

/// "partition, kill at random; pause as scheduled", or "none".
[[nodiscard]] std::string planned_faults_text(const Plan& plan);

struct AttachQuestion {
  std::string target;  ///< as typed after --attach; empty: the run starts nodes on the user's machines
  std::string what;    ///< as Place::nodes_of takes it
  std::vector<std::string> nodes;  ///< that it gave, and the user has been shown
  std::uint32_t runs = 1;
};
/// Asks if `input` is a terminal, and does nothing otherwise. The question goes to that terminal, wherever
/// the output goes. kInvalidArgument: the answer was not yes, or the nodes are no longer those shown.
[[nodiscard]] Status confirm_attach(const env::Place& place, const Plan& plan, const AttachQuestion& question,
                                    int input);

}  // namespace ordeal::cli
