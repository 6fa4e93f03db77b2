#include "controller/experiments/runner/experiment_files.h"

#include "controller/campaign/shipped_files.h"
#include "controller/store/document.h"
#include "controller/store/machine.h"
#include "controller/systems/catalog.h"
#include "controller/systems/external/system_folder.h"
#include "os/files.h"

#include <fmt/format.h>
#include <CLI/Error.hpp>

#include <filesystem>
#include <set>

namespace ordeal::cli {
namespace {

using experiments::Tree;

/// Looks beside the file that has the name, and then where `--plan` and `--system` would look.
Result<std::string> find_beside(const std::string& name, const std::string& file,
                                bool (*is_there)(const std::string&),
                                std::string (*find_shipped)(const std::string&)) {
  const std::string near = std::filesystem::path(file).parent_path() / name;
  if (is_there(near)) return near;
  try {
    return find_shipped(name);
  } catch (const CLI::ValidationError& unknown) {
    return invalid_argument(unknown.what());
  }
}

Result<std::string> find_named_plan(const std::string& name, const std::string& beside) {
  const auto is_file = [](const std::string& near) {
    std::error_code error;
    return std::filesystem::is_regular_file(near, error);
  };
  return find_beside(name, beside, is_file, find_plan);
}

Result<Tree> read_named_plan(const std::string& name, const std::string& beside) {
  const Result<std::string> path = find_named_plan(name, beside);
  if (!path.ok()) return path.error();
  const Result<std::string> text = os::read_file(*path);
  return text.ok() ? experiments::read_tree(*text, *path) : text.error();
}

Result<std::string> find_named_system(const std::string& name, const std::string& beside) {
  const auto is_system = [](const std::string& near) { return env::find_system_file(near).has_value(); };
  return find_beside(name, beside, is_system, find_system);
}

Result<std::string> load_named_system(Plan& plan, const std::string& beside, bool nodes_given) {
  const Result<std::string> folder = find_named_system(plan.system.folder, beside);
  if (!folder.ok()) return folder.error();
  // A run works in another directory.
  plan.system.folder = (std::filesystem::absolute(*folder) / "").lexically_normal().parent_path();
  const std::map<std::string, std::string> given = plan.system.options;
  const auto system = env::load_system_under_test(plan);
  if (!system.ok()) return system.error();
  const env::Secrets& secrets = (*system)->secrets();
  for (const std::string& option : secrets.options()) {
    if (given.contains(option))
      return invalid_argument(
          fmt::format("an experiment stores its settings, so it cannot set the secret option '{}'. Use the "
                      "variable or the file that system.yaml names",
                      option));
  }
  if (!nodes_given) plan.nodes = (*system)->usual_nodes().value_or(plan.nodes);
  if (const Status fits = check_plan(plan); !fits.ok()) return fits.error();
  const Result<std::string> description = describe_system(plan.system.folder);
  if (!description.ok()) return description.error();
  return secrets.mask_whole(*description);
}

Result<experiments::Surroundings> surroundings_of(const ExperimentFile& file) {
  experiments::Surroundings surroundings{read_named_plan, load_named_system};
  // With the commit, because results of another build may no longer be true.
  std::map<std::string, std::string> versions = report::build_versions();
  surroundings.version = versions["ordeal"] + versions["commit"];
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

// system.yaml and the files beside it that it names, such as the client. The folder's other files may be
// logs, or the experiment itself, and must not keep an experiment from resuming.
Result<std::string> describe_system(const std::filesystem::path& folder) {
  const Result<std::string> yaml = os::read_file(env::find_system_file(folder).value_or(folder));
  if (!yaml.ok()) return yaml.error();
  std::set<std::string> named;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (yaml->find(at->path().filename().string()) != std::string::npos) named.insert(at->path());
  }
  std::string description = *yaml;
  for (const std::string& path : named) {
    // Ignored: a folder, or a program too large to read, is described by its name in system.yaml.
    if (const Result<std::string> content = os::read_file(path); content.ok()) description += *content;
  }
  return description;
}

Result<experiments::Experiment> load_experiment(const ExperimentFile& file) {
  const Result<experiments::Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  const Result<std::string> text =
      os::read_file(file.path, std::uint64_t{16} * 1024 * 1024, os::Pipes::kWait);
  if (!text.ok()) return invalid_argument(text.error().message);
  return experiments::parse_experiment(*text, file.path, *surroundings);
}

Result<std::vector<NamedFile>> files_named_by(const ExperimentFile& file,
                                              const experiments::Experiment& experiment) {
  Result<experiments::Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  std::vector<NamedFile> named;
  surroundings->read_plan = [&](const std::string& name, const std::string& beside) {
    if (const Result<std::string> path = find_named_plan(name, beside); path.ok())
      named.push_back({name, beside, *path});
    return read_named_plan(name, beside);
  };
  std::set<std::pair<std::string, std::string>> systems;
  surroundings->load_system = [&](Plan& plan, const std::string& beside, bool nodes_given) {
    const std::string name = plan.system.folder;
    const Result<std::string> folder = find_named_system(name, beside);
    if (folder.ok() && systems.emplace(name, beside).second) named.push_back({name, beside, *folder, true});
    return load_named_system(plan, beside, nodes_given);
  };
  const auto again = experiments::parse_experiment(experiment.text, file.path, *surroundings);
  if (!again.ok()) return again.error();
  return named;
}

Result<Value::Map> pack_experiment(const ExperimentFile& file, const experiments::Experiment& experiment) {
  Result<experiments::Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  std::string named_plan;
  std::vector<std::string> completed_plans;
  surroundings->read_plan = [&](const std::string& name, const std::string& beside) {
    Result<Tree> tree = read_named_plan(name, beside);
    if (tree.ok()) named_plan = experiments::print_tree(*tree).text;
    return tree;
  };
  surroundings->load_system = [&](Plan& plan, const std::string& beside, bool nodes_given) {
    Result<std::string> description = load_named_system(plan, beside, nodes_given);
    if (description.ok()) completed_plans.push_back(print_plan(plan));
    return description;
  };
  const auto again = experiments::parse_experiment(experiment.text, file.path, *surroundings);
  if (!again.ok()) return again.error();
  if (again->hash != experiment.hash)
    return invalid_argument(
        fmt::format("the plan or the system of {} has just changed. Try again", file.path));
  return Value::Map{{"path", file.path},
                    {"system", file.system},
                    {"settings", report::texts_value(file.settings)},
                    {"text", experiment.text},
                    {"hash", experiment.hash},
                    {"named_plan", named_plan},
                    {"completed_plans", report::texts_value(completed_plans)}};
}

Result<experiments::Experiment> unpack_experiment(const Value::Map& packed) {
  const ExperimentFile file{report::text_member(packed, "path"), report::text_member(packed, "system"),
                            report::texts_member(packed, "settings")};
  Result<experiments::Surroundings> surroundings = surroundings_of(file);
  if (!surroundings.ok()) return surroundings.error();
  surroundings->read_plan = [&](const std::string& name, const std::string& /*beside*/) {
    return experiments::read_tree(report::text_member(packed, "named_plan"), name);
  };
  const std::vector<std::string> completed_plans = report::texts_member(packed, "completed_plans");
  std::size_t next = 0;
  surroundings->load_system = [&](Plan& plan, const std::string& /*beside*/,
                                  bool /*nodes_given*/) -> Result<std::string> {
    Result<Plan> completed =
        parse_plan(next < completed_plans.size() ? completed_plans[next++] : "", "the shard's record");
    if (!completed.ok()) return completed.error();
    plan = *std::move(completed);
    return std::string();
  };
  auto experiment =
      experiments::parse_experiment(report::text_member(packed, "text"), file.path, *surroundings);
  if (!experiment.ok()) return experiment;
  // The hash covers the system's files, which are not here. It becomes the name of a folder.
  experiment->hash = report::text_member(packed, "hash");
  if (experiment->hash.empty() || experiment->hash.find_first_not_of("0123456789abcdef") != std::string::npos)
    return invalid_argument("the shard's record has no hash of its experiment");
  return experiment;
}

}  // namespace ordeal::cli
