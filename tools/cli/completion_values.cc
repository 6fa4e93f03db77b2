#include "tools/cli/completion.h"

#include "checkers/driver/models.h"
#include "checkers/formats/formats.h"
#include "checkers/formats/output_formats.h"
#include "common/lock.h"
#include "controller/campaign/maelstrom_flags.h"
#include "controller/campaign/shipped_files.h"
#include "controller/env/places.h"
#include "controller/systems/builtin/builtin_system.h"
#include "nemesis/faults/traits.h"
#include "node/protocols/catalog.h"
#include "os/files.h"
#include "tools/cli/list_command.h"
#include "tools/compare/tour.h"
#include "tools/experiments/runner/claim_folder.h"
#include "tools/learn/grade_formats.h"
#include "workloads/catalog.h"
#include "workloads/maelstrom.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace ordeal::cli {
namespace {

template <class Range, class Projection = std::identity>
ValueChoices choices_of(const Range& range, Projection name = {}) {
  ValueChoices choices;
  for (const auto& each : range) choices.names.emplace_back(std::invoke(name, each));
  return choices;
}

ValueChoices also_choose(std::string name, ValueChoices choices) {
  choices.names.push_back(std::move(name));
  return choices;
}

ValueChoices fault_choices(bool simulated) {
  ValueChoices choices{.names = {"none"}, .is_list = true};
  for (const FaultTraits& fault : fault_table()) {
    if (std::ranges::any_of(fault.shapes,
                            simulated ? &ShapeTraits::is_simulated : &ShapeTraits::is_for_real_nodes))
      choices.names.emplace_back(fault.name);
  }
  return choices;
}

/// By the names of their files, because reading them all would make the shell wait.
ValueChoices claim_choices() {
  ValueChoices choices;
  for (const std::filesystem::path& file : os::list_folder(campaign::shipped_claims_folder())) {
    if (file.extension() == ".yaml") choices.names.push_back(file.stem());
  }
  return choices;
}

ValueChoices episode_choices() {
  const Result<experiments::ClaimFolder> folder = experiments::read_claims(campaign::shipped_claims_folder());
  ValueChoices choices;
  if (!folder.ok()) return choices;
  for (const experiments::Episode& episode : folder->series.episodes) {
    if (!claims_of(episode, folder->claims).empty()) choices.names.push_back(episode.id);
  }
  return choices;
}

/// Only these values are Maelstrom's own. They have the names of other commands' flags.
ValueChoices maelstrom_choices(std::string_view option) {
  if (option == "--workload") return choices_of(maelstrom_workload_names());
  if (option == "--challenge") return choices_of(campaign::challenge_names());
  if (option == "--nemesis") {
    return {.names = {"partition", "one-way", "kill", "pause", "loss", "duplicate", "reorder", "delay"},
            .is_list = true};
  }
  return {};
}

ValueChoices named_choices(std::string_view command, std::string_view option) {
  if (command == "maelstrom test") return maelstrom_choices(option);
  if (option == "--plan" || option == "PLAN") return {campaign::shipped_plans()};
  if (option == "--system") return {campaign::shipped_systems()};
  if (option == "--protocol") return choices_of(protocol_rows(), &ProtocolRow::name);
  if (option == "protocols") return {compare::tour_protocols()};
  if (option == "--plant") return also_choose("none", choices_of(env::all_plants(), &Plant::id));
  if (option == "--workload") return choices_of(workload_names());
  if (option == "--fencing") return choices_of(kFencingNames);
  if (option == "--model") return choices_of(list_models(), &ModelInfo::name);
  if (option == "--nemesis") return fault_choices(command == "sim");
  if (option == "--env")
    return also_choose(experiments::kSimulator, choices_of(env::places(), &env::Place::name));
  if (option == "--format" && command == "learn grade") return {learn::grade_formats()};
  if (option == "--format") return choices_of(list_formats(), &FormatInfo::name);
  if (option == "--to") return choices_of(list_output_formats(), &OutputFormatInfo::name);
  if (option == "--episode" || option == "episode") return episode_choices();
  if (option == "name" && command == "claims run") return claim_choices();
  if (option == "topic") return {list_topics()};
  return {};
}

}  // namespace

ValueChoices value_choices(std::string_view command, std::string_view option, std::string_view value_name) {
  ValueChoices choices = named_choices(command, option);
  const bool is_operand = !option.starts_with('-');
  choices.takes_files = value_name.starts_with("FILE") || value_name == "FOLDER" || value_name == "PROGRAM" ||
                        option == "--plan" || option == "PLAN" || option == "--system" ||
                        (is_operand && choices.names.empty() && value_name != "N");
  return choices;
}

}  // namespace ordeal::cli
