#include "controller/cli/pod_options.h"

#include "common/user_text.h"
#include "controller/env/k8s/pod_settings.h"
#include "controller/env/k8s/secret_sources.h"

#include <fmt/format.h>

namespace ordeal::cli {

std::vector<CLI::Option*> add_pod_options(CLI::App& command, env::k8s::PodSettings& settings) {
  namespace k8s = env::k8s;
  const auto add = [&](const char* flag, const char* type, std::vector<std::string>& entries,
                       Status (*check)(std::string_view), const char* text) {
    const auto problem_of = [check](const std::string& entry) {
      const Status good = check(entry);
      return good.ok() ? std::string()
                       : fmt::format("is '{}'; {}", terminal_text(entry), good.error().message);
    };
    return command.add_option(flag, entries, text)
        ->type_name(type)
        ->allow_extra_args(false)
        ->check(problem_of)
        ->group("Kubernetes");
  };
  return {
      add("--requests", "LIST", settings.requests, k8s::check_resource,
          "Request these resources for each container that Ordeal creates. Default: cpu=100m,memory=64Mi.")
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

void add_secret_option(CLI::App& command, env::k8s::Settings& settings) {
  command
      .add_option(
          "--secret", settings.secrets,
          "Take a secret option, or a variable for the client program, from a Kubernetes Secret, as in "
          "DB_PASSWORD=SECRET/KEY. A name alone passes on a variable of this shell. The value is "
          "masked. May be repeated.")
      ->type_name("SOURCE")
      ->allow_extra_args(false)
      ->check([](const std::string& entry) {
        const auto source = env::k8s::parse_secret_source(entry);
        return source.ok() ? std::string() : "is malformed; " + source.error().message;
      })
      ->group("Kubernetes");
}

}  // namespace ordeal::cli
