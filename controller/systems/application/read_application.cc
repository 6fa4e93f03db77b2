#include "controller/systems/application/read_application.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/plan/system_kind.h"
#include "controller/systems/application/compose_file.h"
#include "controller/systems/application/kubernetes_objects.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <climits>
#include <filesystem>

namespace ordeal::env {
namespace {

Status make_absolute(std::vector<std::string>& paths, const std::string& folder,
                     const char* named_by = "system.yaml") {
  for (std::string& path : paths) {
    std::error_code error;
    const std::filesystem::path whole = std::filesystem::path(folder) / path;
    // A link keeps its own folder, in which the tools look for the files beside it.
    path = std::filesystem::weakly_canonical(whole.parent_path(), error) / whole.filename();
    if (!std::filesystem::exists(path, error))
      return invalid_argument(
          fmt::format("{} names {}, which does not exist. Paths start in the system's folder", named_by,
                      terminal_text(path, PATH_MAX)));
  }
  return {};
}

Status check_components(Application& application) {
  std::uint64_t nodes = 0;
  for (const Component& component : application.components) {
    if (!is_component_name(component.name))
      return invalid_argument(
          fmt::format("'{}' cannot be the name of a component", terminal_text(component.name)));
    if (std::ranges::count(application.components, component.name, &Component::name) > 1)
      return invalid_argument(fmt::format("two workloads are called {}. Rename one", component.name));
    if (!component.is_job) nodes += component.replicas;
  }
  if (nodes == 0)
    return invalid_argument(application.refusal.empty()
                                ? "the application has no service or workload that keeps running"
                                : application.refusal);
  if (nodes > kPlanNodesMax)
    application.refusal += fmt::format(
        "{}The application has {} containers that keep running, but a run has at most "
        "{} nodes. Lower the replicas, or list components in `leave_out`",
        application.refusal.empty() ? "" : ".\n", nodes, kPlanNodesMax);
  return {};
}

Result<Application> read_for(const ApplicationSource& source, const std::string& name,
                             const Rendering& rendering) {
  Result<Application> application = source.kind == ApplicationSource::Kind::kCompose
                                        ? read_compose_file(source)
                                        : read_kubernetes_application(source, name, rendering);
  if (!application.ok()) return application;
  if (Status fit = check_components(*application); !fit.ok()) return fit.error();
  application->environment = environment_of(source.kind);
  application->allowed = source.allowed;
  if (!source.left_out.empty())
    application->notes.push_back(
        terminal_text(fmt::format("the copy leaves out {}", fmt::join(source.left_out, ", ")), PATH_MAX));
  return application;
}

/// What the upgrade does not name stays as it is.
Result<ApplicationSource> source_of(NextRelease next, ApplicationSource source, const std::string& folder) {
  const bool is_chart = source.kind == ApplicationSource::Kind::kChart;
  if (is_chart ? !next.manifests.empty() : next != NextRelease{.manifests = next.manifests})
    return invalid_argument(is_chart ? "the upgrade of a chart takes `chart`, `values` and `set`"
                                     : "the upgrade of manifests takes only `manifests`");
  if (!next.chart.empty()) source.paths = {next.chart};
  if (!next.manifests.empty()) source.paths = next.manifests;
  source.values.insert(source.values.end(), next.values.begin(), next.values.end());
  for (const auto& [key, value] : next.settings) source.settings[key] = value;
  Status found = make_absolute(source.paths, folder, "the upgrade");
  if (found.ok()) found = make_absolute(source.values, folder, "the upgrade");
  if (!found.ok()) return found.error();
  return source;
}

}  // namespace

Result<Application> read_application(ApplicationSource source, const std::string& folder,
                                     const std::string& name) {
  if (const std::string file = os::variable(kApplicationVariable); !file.empty()) {
    const Result<std::string> text = os::read_file(file);
    return text.ok() ? parse_application(*text) : text.error();
  }
  Status found = make_absolute(source.paths, folder);
  if (found.ok()) found = make_absolute(source.values, folder);
  if (!found.ok()) return found.error();
  for (std::string& part : source.left_out) {
    std::error_code ignored;  // Ignored: the reader then refuses the name.
    if (source.kind == ApplicationSource::Kind::kCompose && part.find('/') != std::string::npos)
      part = std::filesystem::weakly_canonical(std::filesystem::path(folder) / part, ignored);
  }
  Result<Application> application = read_for(source, name, {kExampleNamespace});
  if (application.ok() && source.kind != ApplicationSource::Kind::kCompose)
    application->render = [source, folder, name](const Rendering& rendering) -> Result<Application> {
      const auto wanted = rendering.next ? source_of(*rendering.next, source, folder) : source;
      return wanted.ok() ? read_for(*wanted, name, rendering) : wanted.error();
    };
  return application;
}

std::string environment_of(ApplicationSource::Kind kind) {
  return kind == ApplicationSource::Kind::kCompose ? "docker" : "k8s";
}

Result<std::string> run_tool(const BatchProgram& tool, std::string_view input) {
  constexpr std::uint64_t kOutputBytesMax = std::uint64_t{64} << 20U;
  BatchOutput said =
      run_batch_program(tool, input, kOutputBytesMax,
                        [end = os::monotonic_now() + seconds(120)] { return os::monotonic_now() >= end; });
  if (said.problem.empty()) return std::move(said.output);
  return invalid_argument(fmt::format("{} {}{}{}", tool.command.front(), said.problem,
                                      said.errors.empty() ? "" : ":\n", printable(said.errors)));
}

bool escapes_isolation(std::string capability) {
  static constexpr auto kEscaping = std::to_array<std::string_view>(
      {"all", "net_admin", "sys_admin", "sys_boot", "sys_module", "sys_rawio", "sys_time"});
  capability = ascii_lower(capability);
  return std::ranges::count(kEscaping, capability.substr(capability.starts_with("cap_") ? 4 : 0)) > 0;
}

std::string refusal_text(const std::vector<std::string>& refusals) {
  if (refusals.empty()) return {};
  return fmt::format(
      "Ordeal cannot start an isolated copy of this application:\n  {}\nChange these in a file for tests, or "
      "list "
      "what the test can do without under `leave_out` in system.yaml. To test the application as it is, use "
      "--attach",
      fmt::join(refusals, "\n  "));
}

}  // namespace ordeal::env
