#include "controller/cli/kubernetes.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/stored_run.h"
#include "controller/cli/numbers.h"
#include "controller/cli/pod_options.h"
#include "controller/cli/results.h"
#include "controller/env/k8s/image.h"
#include "controller/env/k8s/job.h"
#include "controller/env/k8s/leftovers.h"
#include "controller/env/k8s/place.h"
#include "controller/env/k8s/pod_settings.h"
#include "controller/env/namespaces.h"
#include "controller/plan/system_kind.h"
#include "controller/store/store.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/external/system_plan.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>

namespace ordeal::cli {
namespace {

/// The plan as the flags have made it, the system's folder, and the flags that are not the plan's.
Result<env::k8s::Orders> job_orders(const RunCommandOptions& options, Plan plan) {
  const env::k8s::Settings& settings = options.kubernetes;
  env::k8s::Orders orders{{"run", "--plan=/data/plan.yaml", fmt::format("--store={}", env::k8s::kJobStore),
                           options.attach.empty() ? "--env=k8s" : "--attach=" + options.attach,
                           fmt::format("--test-count={}", options.test_count),
                           fmt::format("--check-seconds={}", options.check_seconds)}};
  for (const auto& [flag, value] : {std::pair("--namespace=", settings.name_space),
                                    {"--image=", settings.image},
                                    {"--client-image=", settings.client_image},
                                    {"--storage-class=", settings.storage_class},
                                    {"--statefulset=", settings.stateful_set}}) {
    if (!value.empty()) orders.command.push_back(flag + value);
  }
  for (std::string& flag : env::k8s::pod_flags(settings.pods)) orders.command.push_back(std::move(flag));
  // Only for the command that repeats the run. The values arrive in variables.
  for (const std::string& source : settings.secrets) orders.command.push_back("--secret=" + source);
  std::error_code error;
  std::filesystem::create_directories(options.store, error);
  if (error) return os::path_error("make the directory", options.store, error.value());
  if (system_kind(plan).has_folder) {
    // By way of the store, so that a store in the system's folder is left out.
    const std::string copy = std::filesystem::absolute(options.store) / fmt::format(".system-{}", ::getpid());
    // It may have the files of secrets.
    std::filesystem::create_directory(copy, error);
    std::filesystem::permissions(copy, std::filesystem::perms::owner_all, error);
    Status added = env::copy_system_folder(plan.system.folder, copy);
    plan.system.folder = "/data/system";
    if (added.ok()) added = env::k8s::add_folder(orders, copy, plan.system.folder);
    std::filesystem::remove_all(copy, error);
    if (!added.ok()) return added.error();
  }
  orders.files["/data/plan.yaml"] = print_plan(plan);
  return orders;
}

/// Unlike fmt::print it does not throw when the terminal has gone: the store is still to be fetched then.
void show_job_line(const std::string& line) {
  std::puts(line.c_str());
  std::fflush(stdout);
}

/// Makes the folder. Another Job may have begun its run in the same second.
std::filesystem::path claim_run_folder(const std::filesystem::path& wanted) {
  std::error_code error;  // Ignored: writing the first file says why.
  std::filesystem::create_directories(wanted.parent_path(), error);
  std::filesystem::path folder = wanted;
  for (int number = 2; !std::filesystem::create_directory(folder, error) && !error; ++number)
    folder = fmt::format("{}-{:03}", wanted.string(), number);
  if (folder != wanted)
    show_job_line(
        fmt::format("note: {} already exists, so this run is saved in {}", wanted.string(), folder.string()));
  return folder;
}

/// `runs`: for the folder that each run should have, the one that it got.
Status keep_job_file(const std::filesystem::path& store, std::map<std::string, std::filesystem::path>& runs,
                     const env::k8s::FolderFile& sent) {
  namespace fs = std::filesystem;
  const fs::path path = sent.path;
  const std::vector<fs::path> parts(path.begin(), path.end());
  if (parts.size() < 3 || sent.path.starts_with('.')) return {};  // not part of a run
  const fs::path& name = parts[0];
  const fs::path wanted = store / name / parts[1];
  fs::path& run = runs[wanted];
  if (run.empty()) run = claim_run_folder(wanted);
  const fs::path file = run / path.lexically_relative(name / parts[1]);
  std::error_code ignored;  // writing the file says why
  fs::create_directories(file.parent_path(), ignored);
  Status kept = os::replace_file(file, sent.content, os::Durable::kNo);
  if (sent.executable) fs::permissions(file, fs::perms::owner_exec, fs::perm_options::add, ignored);
  if (!kept.ok() || file != run / report::file_names::kRunInfo) return kept;
  kept = os::replace_link(store / name / report::file_names::kLatest, run.filename());
  return kept.ok() ? os::replace_link(store / report::file_names::kLatest, name / run.filename()) : kept;
}

int run_as_job(const RunCommandOptions& options, const Plan& plan, const std::string& attach,
               env::k8s::Orders orders, const std::vector<env::k8s::SecretSource>& secrets) {
  const double each = plan.time_limit.seconds() + options.check_seconds + 900;
  const Duration limit = seconds(static_cast<std::int64_t>(std::min(each * options.test_count + 3600, 1e9)));
  const auto show = [&](std::string line) {
    const std::string_view there = env::k8s::kJobStore;
    if (const std::size_t at = line.find(there); at != std::string::npos)
      line.replace(at, there.size(), options.store);
    show_job_line(line);
  };
  std::map<std::string, std::filesystem::path> runs;
  const auto keep = [&](const env::k8s::FolderFile& file) {
    return keep_job_file(options.store, runs, file);
  };
  const Result<int> code =
      env::k8s::run_job({options.kubernetes, attach, std::move(orders), limit, show, keep, secrets});
  for (const auto& [wanted, run] : runs) {
    const Result<report::RunInfo> info = campaign::read_run_info(run);
    const Result<report::VerdictRecord> verdict = campaign::read_verdict(run);
    // Ignored: a run without a verdict shows in the Job's exit code.
    if (info.ok() && verdict.ok()) record_result(result_of(*info, *verdict, run));
  }
  if (!code.ok()) {
    print_error("run", code.error().message);
    if (env::interrupts() > 0) return kExitUnknown;
    return code.error().code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
  }
  if (*code <= kExitUnknown || *code >= kExitArguments) return *code;
  fmt::print(stderr, "ordeal run: the controller in the Job ended with exit code {}\n", *code);
  return kExitInternal;
}

Status write_image(const ImageCommandOptions& options) {
  const std::string& tag = options.tag;
  const std::size_t last = tag.find_last_of(":/");
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-:/").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (last == std::string::npos || last == 0 || tag[last] != ':' || last + 1 == tag.size() ||
      !std::all_of(tag.begin(), tag.end(), fits))
    return invalid_argument(fmt::format("--tag {}: write [REGISTRY/]NAME:VERSION", tag));
  const auto archive = env::k8s::make_image_archive(tag, {os::program_folder(), options.with, options.user});
  if (!archive.ok()) return archive.error();
  if (!(std::ofstream(options.output, std::ios::binary) << *archive << std::flush))
    return os::path_error("write", options.output, errno);
  fmt::print(stderr, "wrote the image {} to {} ({} MB)\n", tag, options.output, archive->size() / 1'000'000);
  return {};
}

}  // namespace

std::vector<CLI::Option*> add_namespace_options(CLI::App& command, env::k8s::Settings& settings) {
  std::vector<CLI::Option*> added = {
      command
          .add_option("-n,--namespace", settings.name_space,
                      "Use this namespace. Default: the context's namespace.")
          ->type_name("NAME"),
      command
          .add_option("--context", settings.context,
                      "Use this kubeconfig context. Default: the current context.")
          ->type_name("NAME"),
      command
          .add_option("--kubeconfig", settings.kubeconfig,
                      "Read this kubeconfig. Default: $KUBECONFIG, or ~/.kube/config.")
          ->type_name("FILE")};
  for (CLI::Option* option : added) option->check(not_empty())->group("Kubernetes");
  return added;
}

void add_kubernetes_options(CLI::App& command, env::k8s::Settings& settings) {
  const auto add = [&](const char* flag, std::string& value, const char* text) {
    return command.add_option(flag, value, text)->check(not_empty())->group("Kubernetes");
  };
  add("--image", settings.image, "Use this image of Ordeal's programs, which `ordeal image` creates.")
      ->type_name("IMAGE");
  add_namespace_options(command, settings);
  add("--storage-class", settings.storage_class,
      "Use this storage class for the nodes' volumes. The value none keeps the data in the pods. Default: "
      "the cluster's default class.")
      ->type_name("NAME");
  add("--statefulset", settings.stateful_set,
      "Use a StatefulSet that you applied from k8s/, instead of creating one. Cannot be combined with "
      "--storage-class.")
      ->type_name("NAME")
      ->excludes("--storage-class");
  add("--controller", settings.controller,
      "Run the controller on this machine (here) or as a Kubernetes Job (job). Default: auto, which uses a "
      "Job if the pods cannot be reached.")
      ->type_name("WHERE")
      ->check(one_of({"auto", "here", "job"}));
  add("--client-image", settings.client_image,
      "Run the system's client program in this image when the controller is a Job.")
      ->type_name("IMAGE");
  add_pod_options(command, settings.pods);
}

Status check_kubernetes_options(const RunCommandOptions& options, bool on_kubernetes) {
  const env::k8s::Settings& settings = options.kubernetes;
  if (!on_kubernetes && settings != env::k8s::Settings())
    return invalid_argument(
        "--image, --namespace and the other flags for Kubernetes need --env k8s or --attach "
        "with a Kubernetes target, such as deployment/NAME");
  if (!settings.stateful_set.empty() && settings.controller != "job" &&
      settings.pods != env::k8s::PodSettings() && env::k8s::name_of_this_job().empty())
    return invalid_argument(
        "--limits and the other flags for pods do not change the StatefulSet that --statefulset names. Set "
        "them in its manifest");
  if (!options.attach.empty() && !(settings.storage_class + settings.stateful_set).empty())
    return invalid_argument(
        "--storage-class and --statefulset apply only to nodes that Ordeal starts. Remove them, or remove "
        "--attach");
  return {};
}

Result<std::optional<int>> hand_to_job(const RunCommandOptions& options, const Plan& plan,
                                       const std::string& attach, const env::Secrets& secrets,
                                       const std::vector<env::k8s::SecretSource>& sources) {
  const std::optional<int> ours;
  const env::k8s::Settings& settings = options.kubernetes;
  if (options.dry_run && attach.empty()) {
    if (Status admitted = env::k8s::try_nodes(settings, plan.nodes); !admitted.ok()) return admitted.error();
  }
  if (options.dry_run && attach.empty() && settings.controller == "auto") return ours;  // to know takes a pod
  const Result<bool> needed = env::k8s::needs_job(settings, attach);
  if (!needed.ok()) return needed.error();
  if (!*needed) {
    if (Status read = env::k8s::check_secrets_read(sources); !read.ok()) return read.error();
    if (options.dry_run) return ours;
    Status ready = attach.empty() ? Status() : env::k8s::try_image(settings, attach);
    if (ready.ok()) ready = env::k8s::relay_job_interrupt(settings);
    if (!ready.ok()) return ready.error();
    return ours;
  }
  if (options.shard)
    return invalid_argument(
        "a shard cannot hand its runs to a Job. Run it where the pods can be reached, with --controller "
        "here, "
        "or use --parallel N in place of --shard");
  if (settings.controller == "auto")
    fmt::print("pods cannot be reached from here, so the controller has to run as a Job\n");
  if (!options.metrics.address.empty())
    fmt::print("note: --metrics is ignored, because the Job exports its metrics on port 8080 of its pod\n");
  std::fflush(stdout);
  if (settings.client_image.empty() && env::needs_client_image(plan))
    return invalid_argument(
        "--client-image is missing. Name an image in which the Job can run the system's client program, such "
        "as python:3-slim");
  if (Status allowed = env::k8s::check_job_rights(settings); !allowed.ok()) return allowed.error();
  const std::vector<env::k8s::SecretSource> handed = env::k8s::secrets_for_job(secrets.values(), sources);
  // A run waits for a full quota, which may still count a pod that has just ended.
  if (Status admitted = env::k8s::try_job(settings, handed);
      !admitted.ok() && (options.dry_run || admitted.error().code != ErrorCode::kResourceExhausted))
    return admitted.error();
  if (options.dry_run) return ours;
  auto orders = job_orders(options, plan);
  if (!orders.ok()) return orders.error();
  const Result<int> code = env::run_in_these_namespaces(
      [&] { return run_as_job(options, plan, attach, *std::move(orders), handed); });
  if (!code.ok()) return code.error();
  return std::optional(*code);
}

int clean_namespace_command(const env::k8s::Settings& settings) {
  const auto refuse = [](const Error& error) {
    print_error("doctor", error.message);
    return error.code == ErrorCode::kInternal ? kExitInternal : kExitArguments;
  };
  const auto access = env::k8s::find_access(settings);
  if (!access.ok()) return refuse(access.error());
  env::k8s::Api api(*access);
  const auto lines = env::k8s::remove_dead_runs(api);
  if (!lines.ok()) return refuse(lines.error());
  for (const std::string& line : *lines) fmt::print("k8s: {}\n", line);
  if (lines->empty()) fmt::print("k8s: nothing was left in namespace {}\n", access->name_space);
  return kExitValid;
}

void add_image_options(CLI::App& command, ImageCommandOptions& options) {
  command.add_option("--tag", options.tag, "Name the image. Default: ordeal:local.")
      ->type_name("TAG")
      ->capture_default_str();
  command.add_option("--output", options.output, "Write the image to this file. Default: ordeal-image.tar.")
      ->type_name("FILE")
      ->check(not_empty())
      ->capture_default_str();
  command
      .add_option("--with", options.with,
                  "Also pack this program and its libraries, such as etcd. May be repeated.")
      ->type_name("PROGRAM");
  command
      .add_option("--user", options.user,
                  "Add this user of your machine to the image, if a packed program needs it.")
      ->type_name("USER");
  command
      .add_option("--copy-to", options.copy_to,
                  "Copy the programs to this folder instead of packing them, as an init container does.")
      ->type_name("FOLDER")
      ->check(CLI::ExistingDirectory);
  command.footer(
      "Load the image into the cluster with `docker load` and `docker push`,\n"
      "`skopeo copy docker-archive:FILE ...` or `kind load image-archive FILE`.");
}

int image_command(const ImageCommandOptions& options) {
  const Status done =
      options.copy_to.empty() ? write_image(options) : env::k8s::copy_programs(options.copy_to);
  if (done.ok()) return kExitValid;
  print_error("image", done.error().message);
  return done.error().code == ErrorCode::kInternal ? kExitInternal : kExitArguments;
}

}  // namespace ordeal::cli
