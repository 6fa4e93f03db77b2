#include "tools/cli/kubernetes.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/leftovers.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/k8s/objects/secret_sources.h"
#include "controller/env/k8s/place.h"
#include "os/process.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/serve/serve.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

struct ImageCommandOptions {
  std::string tag = "ordeal:local";
  std::string output = "ordeal-image.tar";
  std::vector<std::string> with;
  std::string user;
  std::string copy_to;
};

int image_command(const ImageCommandOptions& options) {
  if (!options.copy_to.empty())
    return exit_with("image", env::k8s::copy_programs(options.copy_to), Stage::kNoRun);
  const auto bytes =
      env::k8s::write_image(options.tag, {os::program_folder(), options.with, options.user}, options.output);
  if (!bytes.ok()) return exit_with("image", bytes.error(), Stage::kNoRun);
  fmt::print(stderr, "wrote the image {} to {} ({} MB)\n", options.tag, options.output, *bytes / 1'000'000);
  return kExitValid;
}

}  // namespace

std::vector<CLI::Option*> add_namespace_options(CLI::App& command, env::k8s::Settings& settings) {
  std::vector<CLI::Option*> added = {
      add_value(command, "-n,--namespace", "NAME", settings.name_space,
                "Use this namespace. Default: the context's namespace."),
      add_value(command, "--context", "NAME", settings.context,
                "Use this kubeconfig context. Default: the current context."),
      add_value(command, "--kubeconfig", "FILE", settings.kubeconfig,
                "Read this kubeconfig. Default: $KUBECONFIG, or ~/.kube/config.")};
  for (CLI::Option* option : added) option->check(not_empty())->group("Kubernetes");
  return added;
}

void add_kubernetes_options(CLI::App& command, env::PlaceSettings& all) {
  auto& settings = all.of<env::k8s::Settings>();
  const auto add = [&](const char* flag, const char* type, std::string& value, const char* text) {
    return add_text(command, flag, type, value, text)->group("Kubernetes");
  };
  add("--image", "IMAGE", settings.image,
      "Use this image of Ordeal's programs, which `ordeal image` creates.");
  add_namespace_options(command, settings);
  add("--storage-class", "NAME", settings.storage_class,
      "Use this storage class for the nodes' volumes. The value none keeps the data in the pods. Default: "
      "the cluster's default class.");
  add("--storage-size", "SIZE", settings.storage_size, "Give each node a volume of this size. Default: 2Gi.")
      ->check([](const std::string& size) {
        const Status good = env::k8s::check_storage_size(size);
        return good.ok() ? std::string() : good.error().message;
      });
  add("--statefulset", "NAME", settings.stateful_set,
      "Use a StatefulSet that you applied from k8s/, instead of creating one. Cannot be combined with "
      "--storage-class or --storage-size.")
      ->excludes("--storage-class", "--storage-size");
  add("--controller", "WHERE", settings.controller,
      "Run the controller on this machine (here) or as a Kubernetes Job (job). Default: auto, which uses a "
      "Job if the pods cannot be reached.")
      ->check(one_of({"auto", "here", "job"}));
  add("--client-image", "IMAGE", settings.client_image,
      "Run the system's client program in this image when the controller is a Job.");
  add_pod_options(command, settings.pods);
}

Status check_kubernetes_options(env::PlaceSettings all, const env::Place& place,
                                std::optional<bool> attaches) {
  const auto& settings = all.of<env::k8s::Settings>();
  if (!env::k8s::is_kubernetes(place) && settings != env::k8s::Settings())
    return invalid_argument(
        fmt::format("--image, --namespace and the other flags for Kubernetes need --env k8s{}",
                    attaches ? " or --attach with a Kubernetes target, such as deployment/NAME" : ""));
  if (!attaches) return {};
  if (!settings.stateful_set.empty() && settings.controller != "job" &&
      settings.pods != env::k8s::PodSettings() && env::k8s::name_of_this_job().empty())
    return invalid_argument(
        "--limits and the other flags for pods do not change the StatefulSet that --statefulset names. Set "
        "them in its manifest");
  if (*attaches && !(settings.storage_class + settings.storage_size + settings.stateful_set).empty())
    return invalid_argument(
        "--storage-class, --storage-size and --statefulset apply only to nodes that Ordeal starts. Remove "
        "them, or remove "
        "--attach");
  return {};
}

int clean_namespace_command(const env::k8s::Settings& settings) {
  const auto access = env::k8s::find_access(settings);
  if (!access.ok()) return exit_with("doctor", access.error(), Stage::kNoRun);
  env::k8s::Api api(*access);
  const auto lines = env::k8s::remove_dead_runs(api);
  if (!lines.ok()) return exit_with("doctor", lines.error(), Stage::kNoRun);
  for (const std::string& line : *lines) fmt::print("k8s: {}\n", line);
  if (lines->empty()) fmt::print("k8s: nothing was left in namespace {}\n", access->name_space);
  return kExitValid;
}

void add_image_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand(
      "image", "Pack Ordeal's programs into a container image for Kubernetes. It does not need Docker.");
  const auto options = std::make_shared<ImageCommandOptions>();
  add_value(command, "--tag", "TAG", options->tag, "Name the image. Default: ordeal:local.");
  add_text(command, "--output", "FILE", options->output,
           "Write the image to this file. Default: ordeal-image.tar.");
  add_value(command, "--with", "PROGRAM", options->with,
            "Also pack this program and its libraries, such as etcd. May be repeated.");
  add_value(command, "--user", "USER", options->user,
            "Add this user of your machine to the image, if a packed program needs it.");
  add_value(command, "--copy-to", "FOLDER", options->copy_to,
            "Copy the programs to this folder instead of packing them, as an init container does.")
      ->check(CLI::ExistingDirectory);
  command.footer(
      "Load the image into the cluster with `docker load` and `docker push`,\n"
      "`skopeo copy docker-archive:FILE ...` or `kind load image-archive FILE`.");
  command.callback([options, &chosen] { chosen = [options] { return image_command(*options); }; });
}

std::vector<CLI::Option*> add_pod_options(CLI::App& command, env::k8s::PodSettings& settings) {
  namespace k8s = env::k8s;
  const auto add = [&](const char* flag, const char* type, std::vector<std::string>& entries,
                       Status (*check)(std::string_view), const char* text) {
    const auto problem_of = [check](const std::string& entry) {
      const Status good = check(entry);
      return good.ok() ? std::string()
                       : fmt::format("is '{}'; {}", terminal_text(entry), good.error().message);
    };
    return add_value(command, flag, type, entries, text)
        ->allow_extra_args(false)
        ->check(problem_of)
        ->group("Kubernetes");
  };
  return {add("--requests", "LIST", settings.requests, k8s::check_resource,
              "Request these resources for each container that Ordeal creates. Default: "
              "cpu=100m,memory=64Mi, and more for the pods of --parallel.")
              ->delimiter(','),
          add("--limits", "LIST", settings.limits, k8s::check_resource,
              "Limit each container that Ordeal creates, as in cpu=1,memory=1Gi. Default: no limits.")
              ->delimiter(','),
          add("--toleration", "TAINT", settings.tolerations, k8s::check_toleration,
              "Let Ordeal's pods tolerate a taint, written as KEY[=VALUE][:EFFECT]. May be repeated."),
          add("--node-selector", "LIST", settings.node_selector, k8s::check_node_label,
              "Run Ordeal's pods only on machines with these labels, as in pool=tests.")
              ->delimiter(','),
          add("--pull-secret", "NAME", settings.pull_secrets, k8s::check_object_name,
              "Pull the images of Ordeal's pods with this Secret. May be repeated."),
          add("--pod-label", "KEY=VALUE", settings.labels, k8s::check_pod_label,
              "Add a label to Ordeal's pods. May be repeated."),
          add("--pod-annotation", "KEY=VALUE", settings.annotations, k8s::check_annotation,
              "Add an annotation to Ordeal's pods. May be repeated.")};
}

void add_secret_option(CLI::App& command, env::PlaceSettings& all) {
  add_value(command, "--secret", "SOURCE", all.of<env::k8s::Settings>().secrets,
            "Take a secret option, or a variable for the client program, from a Kubernetes Secret, as in "
            "DB_PASSWORD=SECRET/KEY. A name alone passes on a variable of this shell. The value is "
            "masked. May be repeated.")
      ->allow_extra_args(false)
      ->check([](const std::string& entry) {
        const auto source = env::k8s::parse_secret_source(entry);
        return source.ok() ? std::string() : "is malformed; " + source.error().message;
      })
      ->group("Kubernetes");
}

int job_store_command() {
  report::ServeOptions options;
  options.store = env::k8s::kJobStore;
  options.address = "0.0.0.0";
  options.port = env::k8s::kStorePort;
  options.allow_remote = true;
  options.metrics_wait_seconds = 70;  // Prometheus scrapes once a minute by default.
  // `kubectl port-forward` arrives on loopback, and the API server has checked who asks.
  report::ServeLimits limits;
  limits.store_only_on_loopback = true;
  Status status = env::k8s::start_store_sender();
  if (status.ok())
    status = report::serve(
        options, [](const std::string&) {}, limits);
  return exit_with(env::k8s::kJobStoreCommand, status, Stage::kRun);
}

}  // namespace ordeal::cli
