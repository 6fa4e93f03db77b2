#include "controller/systems/application/read_application.h"

#include "common/byte_text.h"
#include "common/text_parts.h"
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

/// Of `stand_ins` and `other_entries`.
Status apply_choices(const ApplicationSource& source, Application& application) {
  const auto find = [&](const char* key, const std::string& name) -> Result<Component*> {
    std::vector<std::string_view> names;
    for (Component& component : application.components) {
      if (component.is_job) continue;
      if (component.name == name) return &component;
      names.emplace_back(component.name);
    }
    return invalid_argument(fmt::format("`{}` in system.yaml has '{}', but the components are {}{}", key,
                                        terminal_text(name), fmt::join(names, ", "),
                                        did_you_mean(name, names)));
  };
  for (const auto& [name, hosts] : source.stand_ins) {
    const Result<Component*> component = find("stand_ins", name);
    if (!component.ok()) return component.error();
    (*component)->stands_in_for = hosts;
  }
  std::vector<Entry>& entries = application.entries;
  application.is_entry_confirmed = source.is_entry_confirmed;
  for (const std::string& word : source.other_entries) {
    const auto part = part_named(word);
    const auto port = part ? to_number<std::uint16_t>(part->second) : std::nullopt;
    if (!port)
      return invalid_argument(fmt::format(
          "`other_entries` in system.yaml has '{}'. Write a component and its port, as in web:8080",
          terminal_text(word)));
    const auto is_it = [&](const Entry& each) { return each.component == part->first && each.port == *port; };
    // It may have been left out since `ordeal init` listed it.
    if (std::ranges::none_of(entries, is_it) && find("other_entries", part->first).ok())
      entries.push_back({part->first, *port});
  }
  std::erase_if(entries, [&](const Entry& entry) { return source.stand_ins.contains(entry.component); });
  return {};
}

Result<Application> read_for(const ApplicationSource& source, const std::string& name,
                             const Rendering& rendering) {
  Result<Application> application = source.kind == ApplicationSource::Kind::kCompose
                                        ? read_compose_file(source)
                                        : read_kubernetes_application(source, name, rendering);
  if (!application.ok()) return application;
  if (Status fit = check_components(*application); !fit.ok()) return fit.error();
  if (Status known = apply_choices(source, *application); !known.ok()) return known.error();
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
    if (source.kind == ApplicationSource::Kind::kCompose && part.find('/') != std::string::npos &&
        !part_named(part))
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

std::string why_not_copied(const std::filesystem::path& source) {
  const std::string folder = (source / "").lexically_normal();
  std::error_code ignored;  // Ignored: what is missing becomes an empty folder, as it does in Docker.
  if (source.extension() == ".sock" || std::filesystem::is_socket(source, ignored))
    return "a socket of this machine";
  const auto is_below = [&](const char* top) { return folder.starts_with(top); };
  const bool is_machines =
      folder == "/" || folder == "/run/" || folder == "/var/run/" ||
      std::ranges::any_of(std::array{"/proc/", "/sys/", "/dev/", "/var/lib/docker/"}, is_below);
  return is_machines && source != "/dev/null" ? "a part of this machine itself" : "";
}

std::optional<std::pair<std::string, std::string>> part_named(const std::string& word) {
  const std::size_t colon = word.find(':');
  if (colon == std::string::npos || !is_component_name(word.substr(0, colon))) return std::nullopt;
  return std::pair(word.substr(0, colon), word.substr(colon + 1));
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
