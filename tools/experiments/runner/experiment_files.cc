#include "tools/experiments/runner/experiment_files.h"

#include "controller/campaign/make_plan.h"
#include "controller/campaign/shipped_files.h"
#include "controller/plan/system_kind.h"
#include "controller/store/document.h"
#include "controller/store/machine.h"
#include "os/files.h"
#include "tools/experiments/runner/program_run.h"
#include "tools/experiments/runner/result_folder.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>

namespace ordeal::experiments {
namespace {

/// Looks beside the file that has the name, and then where `--plan` would look.
Result<std::string> find_named_plan(const std::string& name, const std::string& beside) {
  const std::string near = std::filesystem::path(beside).parent_path() / name;
  std::error_code error;
  return std::filesystem::is_regular_file(near, error) ? near : campaign::find_plan(name);
}

Result<Tree> read_named_plan(const std::string& name, const std::string& beside) {
  const Result<std::string> path = find_named_plan(name, beside);
  if (!path.ok()) return path.error();
  const Result<std::string> text = os::read_file(*path);
  return text.ok() ? read_tree(*text, *path) : text.error();
}

/// Reads the files of a system once for all plans that give it the same options.
class PlanMaker {
 public:
  explicit PlanMaker(std::string file) : file_(std::move(file)) {}

  Result<CompletedPlan> operator()(const Plan& written, const std::string& text, const std::string& beside) {
    Result<campaign::MadePlan> made = campaign::make_plan({.text = text, .beside = beside});
    if (!made.ok()) return made.error();
    if (made->plan.maelstrom) return complete_program_plan(made->plan, beside);
    if (!made->system) return CompletedPlan{made->plan};
    for (const std::string& option : made->system->secrets().options()) {
      if (written.system.options.contains(option))
        return invalid_argument(
            fmt::format("an experiment stores its settings, so it cannot set the secret option '{}'. Use the "
                        "variable or the file that system.yaml names",
                        option));
    }
    for (const auto& [option, value] : written.system.options) {
      if (made->system->secrets().mask_setting(option, value) != value)
        return invalid_argument(
            fmt::format("an experiment stores its settings, and the option '{}' seems to be a credential. "
                        "Declare it as a secret in system.yaml, and pass its value in that variable",
                        option));
    }
    std::string& known = identities_[{made->plan.system.folder, made->plan.system.options}];
    const Result<std::string> identity =
        known.empty() ? campaign::system_identity(*made, /*with_version=*/true, file_) : known;
    if (!identity.ok()) return identity.error();
    known = *identity;
    return CompletedPlan{made->plan, made->system, known};
  }

 private:
  Result<CompletedPlan> complete_program_plan(Plan plan, const std::string& beside) {
    if (const Status fits = fit_program_plan(plan, beside); !fits.ok()) return fits.error();
    std::string& known = identities_[{plan.maelstrom->bin, {}}];
    const Result<std::string> identity = known.empty() ? program_identity(plan, file_) : known;
    if (!identity.ok()) return identity.error();
    known = *identity;
    return CompletedPlan{plan, nullptr, known};
  }

  std::string file_;  ///< of the experiment
  std::map<std::pair<std::string, std::map<std::string, std::string>>, std::string> identities_;
};

Result<Surroundings> surroundings_of(const ExperimentFile& file) {
  Surroundings surroundings{read_named_plan, PlanMaker(file.path)};
  // With the commit, because results of another build may no longer be true.
  surroundings.version = report::build_name();
  surroundings.rival = file.rival;
  if (!file.system.empty())
    surroundings.changes.push_back({Tree::Kind::kScalar, "system", file.system, {}, "--system"});
  for (const std::string& setting : file.settings) {
    const std::size_t sign = setting.find('=');
    if (sign == std::string::npos || sign == 0)
      return invalid_argument(fmt::format("--set {}: write NAME=VALUE", setting));
    surroundings.changes.push_back(
        {Tree::Kind::kScalar, "system." + setting.substr(0, sign), setting.substr(sign + 1), {}, "--set"});
  }
  return surroundings;
}

}  // namespace

Result<Experiment> load_experiment(const ExperimentFile& file) {
  const Result<Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  const Result<std::string> text =
      os::read_file(file.path, std::uint64_t{16} * 1024 * 1024, os::Pipes::kWait);
  if (!text.ok()) return invalid_argument(text.error().message);
  return parse_experiment(*text, file.path, *surroundings);
}

Result<std::string> find_named(const NamedFile& file) {
  return (file.is_system ? campaign::find_system_beside : find_named_plan)(file.name, file.beside);
}

Value::Map pack_experiment(const ExperimentFile& file, const Experiment& experiment) {
  // In the order in which the parser asks for them.
  std::vector<std::string> completed_plans;
  for (const Trial& trial : experiment.trials) {
    for (const std::optional<std::size_t> plan : {std::optional(trial.plan), trial.baseline}) {
      if (plan && (experiment.plans[*plan].system || experiment.plans[*plan].plan.maelstrom))
        completed_plans.push_back(print_plan(experiment.plans[*plan].plan));
    }
  }
  return Value::Map{{"path", file.path},
                    {"system", file.system},
                    {"settings", JsonFields::value_of(file.settings)},
                    {"rival", file.rival},
                    {"text", experiment.text},
                    {"hash", experiment.hash},
                    {"named_plan", experiment.named_plan},
                    {"completed_plans", JsonFields::value_of(completed_plans)}};
}

Result<Experiment> unpack_experiment(const Value::Map& packed) {
  const ExperimentFile file{JsonFields::member<std::string>(packed, "path"),
                            JsonFields::member<std::string>(packed, "system"),
                            JsonFields::member<std::vector<std::string>>(packed, "settings"),
                            packed.contains("rival") && JsonFields::member<bool>(packed, "rival")};
  Result<Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  surroundings->read_plan = [&](const std::string& name, const std::string& /*beside*/) {
    return read_tree(JsonFields::member<std::string>(packed, "named_plan"), name);
  };
  const auto completed_plans = JsonFields::member<std::vector<std::string>>(packed, "completed_plans");
  std::size_t next = 0;
  surroundings->make_plan = [&, make = surroundings->make_plan](
                                const Plan& written, const std::string& text,
                                const std::string& beside) -> Result<CompletedPlan> {
    if (!system_kind(written).has_folder && !written.maelstrom) return make(written, text, beside);
    Result<Plan> completed =
        parse_plan(next < completed_plans.size() ? completed_plans[next++] : "", "the shard's record");
    if (!completed.ok()) return completed.error();
    return CompletedPlan{*std::move(completed)};
  };
  auto experiment =
      parse_experiment(JsonFields::member<std::string>(packed, "text"), file.path, *surroundings);
  if (!experiment.ok()) return experiment;
  // The hash covers the system's files, which are not here. It becomes the name of a folder.
  experiment->hash = JsonFields::member<std::string>(packed, "hash");
  if (experiment->hash.empty() || experiment->hash.find_first_not_of("0123456789abcdef") != std::string::npos)
    return invalid_argument("the shard's record has no hash of its experiment");
  return experiment;
}

std::optional<Results> adopt_other_build(const ExperimentFile& file, Experiment& experiment,
                                         const std::string& store) {
  const Result<Surroundings> surroundings = surroundings_of(file);
  const ResultFolder folder(store, experiment);
  std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> newest_first;
  for (const std::string& hash : folder.read_results().other_versions) {
    const std::filesystem::path copy = folder.path().parent_path() / hash / "experiment.yaml";
    const Result<std::string> text = os::read_file(copy);
    // A folder without that file is from a build that recorded no flags.
    const Result<std::string> read = os::read_file(copy.parent_path() / kOriginFile);
    const std::string origin = read.ok() ? *read : "\n";
    const std::size_t end = std::min(origin.find('\n'), origin.size());
    const bool fits =
        origin.substr(0, end) != experiment.build && origin.substr(end) == "\n" + experiment.flags;
    if (!fits || !text.ok() || !surroundings.ok()) continue;
    // Hashed by this build, so that only Ordeal's version, the texts and the files that it names may differ.
    const Result<Experiment> measured = parse_experiment(*text, file.path, *surroundings);
    std::error_code error;  // Ignored: the file then counts as the oldest.
    if (measured.ok() && measured->hash == experiment.hash)
      newest_first.emplace(std::filesystem::last_write_time(copy, error), hash);
  }
  const std::string own = experiment.hash;
  for (const auto& version : newest_first) {
    experiment.hash = version.second;
    Results results = ResultFolder(store, experiment).read_results();
    if (results.leading() != nullptr) return results;
  }
  experiment.hash = own;
  return std::nullopt;
}

}  // namespace ordeal::experiments
