#include "controller/shards/parallel_commands.h"

#include "controller/campaign/exit_code.h"
#include "controller/cli/parallel_options.h"
#include "controller/cli/results.h"
#include "controller/env/k8s/pod_settings.h"
#include "controller/plan/system_kind.h"
#include "controller/shards/parallel.h"
#include "controller/systems/external/system_folder.h"
#include "os/files.h"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>

namespace ordeal::cli {
namespace {

constexpr const char* kPlanInPod = "/data/plan.yaml";

/// `last`: the number of seeds or rounds, less one.
std::uint32_t pods_with_work(std::uint32_t pods, std::uint64_t last, std::string_view unit) {
  if (last >= pods - 1) return pods;
  fmt::print("note: --parallel {} is more than the number of {}, so {} is used\n", pods, unit, last + 1);
  return static_cast<std::uint32_t>(last + 1);
}

/// The pods of real runs start their nodes as this process would.
void add_node_flags(env::k8s::ShardWork& pod) {
  pod.starts_nodes = true;
  std::vector<std::string>& words = pod.orders.command;
  words.emplace_back("--env=k8s");
  words.push_back("--image=" + pod.settings.image);
  if (!pod.settings.storage_class.empty()) words.push_back("--storage-class=" + pod.settings.storage_class);
  for (std::string& flag : env::k8s::pod_flags(pod.settings.pods)) words.push_back(std::move(flag));
}

/// A pod sees all cores of its node, but has only those that it requests.
void add_simulator_jobs(env::k8s::ShardWork& pod, std::uint32_t jobs) {
  pod.cores = std::max(jobs, 1U);
  pod.orders.command.push_back(fmt::format("--jobs={}", pod.cores));
}

/// By way of the store, so that a store in the system's folder is left out.
Status add_system_to_pod(env::k8s::Orders& orders, const std::string& from, const std::string& to,
                         const std::string& store) {
  const std::filesystem::path copy = std::filesystem::absolute(store) / fmt::format(".system-{}", ::getpid());
  std::error_code error;
  std::filesystem::create_directories(copy, error);
  if (error) return os::path_error("make the directory", copy, error.value());
  std::filesystem::permissions(copy, std::filesystem::perms::owner_all, error);
  Status added = env::copy_system_folder(from, copy);
  if (added.ok()) added = env::k8s::add_folder(orders, copy, to);
  std::filesystem::remove_all(copy, error);
  return added;
}

Status check_client_image(const Plan& plan, const env::k8s::Settings& settings) {
  if (!system_kind(plan).has_client_programs || !settings.client_image.empty()) return {};
  return invalid_argument(
      "--client-image is missing. Name an image in which the pods can run the system's client program, such "
      "as "
      "python:3-slim");
}

/// The place in a pod of a file or folder of this machine.
std::filesystem::path mirrored(const std::filesystem::path& path) {
  return "/data/in" / std::filesystem::absolute(path).lexically_normal().relative_path();
}

/// An experiment's hash covers the names in it, so they cannot be rewritten. Instead each plan and system is
/// put where its name leads in the pod. `there`: the place of the experiment's own file.
Status add_experiment_to_pod(ParallelWork& work, const ChosenExperiment& one,
                             const std::filesystem::path& there) {
  namespace fs = std::filesystem;
  const Result<std::vector<NamedFile>> named = files_named_by(one.file, *one.experiment);
  if (!named.ok()) return named.error();
  env::k8s::Orders& orders = work.pod.orders;
  orders.files[there] = one.experiment->text;
  std::map<std::string, fs::path> folder_of = {{one.file.path, there.parent_path()}};
  for (const NamedFile& file : *named) {
    const bool from_here = fs::path(file.found).is_relative() &&
                           fs::path(file.found) != fs::path(file.beside).parent_path() / file.name;
    const fs::path base =
        from_here || !folder_of.contains(file.beside) ? fs::path(work.folder) : folder_of[file.beside];
    const fs::path place = (base / file.name).lexically_normal();
    folder_of[file.found] = place.parent_path();
    if (file.is_system) {
      if (!work.pod.starts_nodes) return invalid_argument("the simulator cannot run an external system");
      // A name may be that of system.yaml itself.
      const fs::path folder =
          fs::is_regular_file(fs::path(file.beside).parent_path() / file.name) ? place.parent_path() : place;
      if (Status added = add_system_to_pod(orders, file.found, folder, work.merge.store); !added.ok())
        return added;
      continue;
    }
    Result<std::string> text = os::read_file(file.found);
    if (!text.ok()) return text.error();
    orders.files[place] = *std::move(text);
  }
  for (const experiments::Variant& variant : one.experiment->plans) {
    if (Status fit = check_client_image(variant.plan, work.pod.settings); !fit.ok()) return fit;
  }
  return {};
}

/// The pods get a folder with only these claims, and run all of them.
Status add_claims_to_pod(ParallelWork& work, const std::vector<ChosenExperiment>& chosen) {
  const std::filesystem::path folder = std::filesystem::path(chosen.front().file.path).parent_path();
  Result<std::string> episodes = os::read_file(folder / "series/episodes.yaml");
  if (!episodes.ok()) return episodes.error();
  work.pod.orders.files[mirrored(folder / "series/episodes.yaml")] = *std::move(episodes);
  work.pod.orders.command = {"claims", "run", "--all", "--folder=" + mirrored(folder).string()};
  return {};
}

/// With --env k8s the runs are real, as without --parallel. What can only be simulated is simulated.
std::string environment_in_pods(const std::vector<ChosenExperiment>& chosen, const std::string& asked) {
  const auto can_be_real = [](const ChosenExperiment& one) { return one.experiment->real_rounds > 0; };
  if (asked == experiments::kSimulator) return asked;
  if (std::none_of(chosen.begin(), chosen.end(), can_be_real)) {
    fmt::print("the pods simulate the runs, because they are for the simulator only\n");
    return experiments::kSimulator;
  }
  const auto can_be_simulated = [](const ChosenExperiment& one) {
    return one.experiment->simulated_rounds > 0;
  };
  fmt::print("each pod starts real nodes for its runs{}\n",
             std::any_of(chosen.begin(), chosen.end(), can_be_simulated)
                 ? ". To simulate the runs in the pods instead, use --env sim"
                 : "");
  return asked;
}

Result<ParallelWork> experiment_work(std::vector<ChosenExperiment> chosen, const ExperimentOptions& options) {
  const std::string environment = environment_in_pods(chosen, options.environment);
  std::uint32_t rounds = 0;
  for (const ChosenExperiment& one : chosen)
    rounds = std::max(rounds, one.experiment->rounds_in(environment));
  if (rounds == 0)
    return invalid_argument(
        fmt::format("{} cannot run with --env {}. Its 'environments' or its system rule that out.",
                    chosen.front().experiment->name, environment));
  std::erase_if(chosen, [&](const ChosenExperiment& one) {
    const bool skipped = one.experiment->rounds_in(environment) == 0;
    if (skipped) fmt::print("{}: skipped: not for --env {}\n", one.experiment->name, environment);
    return skipped;
  });
  ParallelWork work;
  work.command = options.command;
  work.unit = "runs";
  work.pods =
      pods_with_work(options.parallel.pods, std::min(rounds, options.runs > 0 ? options.runs : rounds) - 1,
                     "runs of each plan");
  work.pod.settings = options.kubernetes;
  work.folder = mirrored(std::filesystem::current_path());
  work.dry_run = options.dry_run;
  work.merge.store = options.store;
  work.merge.argv = options.argv;
  std::vector<std::string>& words = work.pod.orders.command;
  if (options.command == "claims") {
    if (Status added = add_claims_to_pod(work, chosen); !added.ok()) return added.error();
  } else {
    const ExperimentFile& file = chosen.front().file;
    words = {"experiment", mirrored(file.path)};
    if (!file.system.empty()) words.push_back("--system=" + file.system);
    for (const std::string& setting : file.settings) words.push_back("--set=" + setting);
  }
  if (options.runs > 0) words.push_back(fmt::format("--runs={}", options.runs));
  if (environment == experiments::kSimulator) {
    words.emplace_back("--env=sim");
    add_simulator_jobs(work.pod, options.jobs);
  } else {
    add_node_flags(work.pod);
  }
  for (const ChosenExperiment& one : chosen) {
    if (Status added = add_experiment_to_pod(work, one, mirrored(one.file.path)); !added.ok())
      return added.error();
    work.merge.commands[one.experiment->name] = one.command;
  }
  return work;
}

}  // namespace

int sim_in_pods(const SimCommandOptions& options, const MadePlan& made, campaign::SeedRange seeds) {
  const CLI::App& command = *options.parallel.command;
  ParallelWork work;
  work.command = "sim";
  work.unit = "seeds";
  work.pods = pods_with_work(options.parallel.pods, seeds.last - seeds.first, "seeds");
  work.pod.settings = options.kubernetes;
  std::vector<std::string>& words = work.pod.orders.command;
  // The values of --plant may include the plan's file.
  words = given_flags(
      command, {"--plan", "--plant", "--jobs", "--store", "--hashes", "--shrink", "--json", "--junit"});
  words.insert(words.begin(), "sim");
  for (const std::string& plant : options.plan.plants) words.push_back("--plant=" + plant);
  if (!options.plan.plan_file.empty()) {
    words.push_back(fmt::format("--plan={}", kPlanInPod));
    work.pod.orders.files[kPlanInPod] = made.given;
  }
  add_simulator_jobs(work.pod, options.jobs.value_or(1));
  work.merge.store = options.store.value_or("store");
  work.merge.hashes = options.hashes;
  work.merge.shrink = options.shrink;
  work.merge.argv = without_cluster_flags(command, options.argv);
  return run_parallel(std::move(work));
}

int run_in_pods(const RunCommandOptions& options, Plan plan, bool has_secrets) {
  ParallelWork work;
  work.command = "run";
  work.unit = "runs";
  work.pods = pods_with_work(options.parallel.pods, options.test_count - 1, "runs (--test-count)");
  work.pod.settings = options.kubernetes;
  work.pod.orders.command = {"run", fmt::format("--plan={}", kPlanInPod),
                             fmt::format("--test-count={}", options.test_count),
                             fmt::format("--check-seconds={}", options.check_seconds)};
  add_node_flags(work.pod);
  Status fit = check_client_image(plan, options.kubernetes);
  if (has_secrets)
    fit = invalid_argument("the system has a secret option, which --parallel cannot hand to its pods");
  if (fit.ok() && system_kind(plan).has_folder) {
    const std::string folder = std::exchange(plan.system.folder, "/data/system");
    fit = add_system_to_pod(work.pod.orders, folder, plan.system.folder, options.store);
  }
  if (!fit.ok()) {
    print_error("run", fit.error().message);
    return kExitArguments;
  }
  work.pod.orders.files[kPlanInPod] = print_plan(plan);
  work.needs_seed = !plan.seed;
  work.dry_run = options.dry_run;
  work.location_shown = true;
  work.merge.store = options.store;
  work.merge.argv = options.argv;
  return run_parallel(std::move(work));
}

int experiments_in_pods(const std::vector<ChosenExperiment>& chosen, const ExperimentOptions& options) {
  if (const Status fit = check_parallel_flags(options.parallel); !fit.ok())
    return experiment_failed(fit.error());
  Result<ParallelWork> work = experiment_work(chosen, options);
  return work.ok() ? run_parallel(*std::move(work)) : experiment_failed(work.error());
}

}  // namespace ordeal::cli
