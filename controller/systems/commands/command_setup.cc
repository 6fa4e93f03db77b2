#include "controller/systems/commands/command_setup.h"

#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/stand_ins.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/component_command.h"
#include "controller/systems/commands/preparation.h"
#include "controller/systems/external/commands.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/shell_variables.h"
#include "controller/systems/external/system_folder.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>

namespace ordeal::env {
namespace {

namespace fs = std::filesystem;

/// Writes, each with the next mark. With `test`, the load only shows whether the nodes serve.
class CommandWorkload final : public Workload {
 public:
  CommandWorkload(const Plan& plan, std::string prefix)
      : name_(plan.workload.name),
        writes_(counts_marks(plan)),
        has_marks_(writes_ || plays_races(plan)),
        prefix_(std::move(prefix)) {}

  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] std::optional<Op> next(Rng& /*rng*/, ProcessId process) override {
    if (!has_marks_) return make_op(process, kReach, {});
    if (last_ == kMarksMax) return std::nullopt;
    return make_op(process, kWriteCommand, {}, fmt::format("{}{:0{}}", prefix_, ++last_, kMarkDigits));
  }
  void completed(const Op& /*invoke*/, const Op& /*completion*/) override {}
  [[nodiscard]] bool needs_final_reads() const override { return false; }
  [[nodiscard]] std::optional<Op> next_final(Rng& /*rng*/, ProcessId /*process*/) override {
    return std::nullopt;
  }
  /// It is a write, because a system that serves everything else has not recovered.
  [[nodiscard]] Op probe() const override { return make_op({}, writes_ ? kWriteCommand : kReach, {}); }
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override { return {}; }
  [[nodiscard]] Result<LiveRegisters> live_checker() const override {
    return Error{ErrorCode::kUnsupported, "the results of commands are checked in the end"};
  }

 private:
  std::string name_;
  bool writes_;
  bool has_marks_;
  std::string prefix_;
  std::int64_t last_ = 0;
};

/// Letters that names and slugs accept. They differ between runs, because data may be older than the run.
std::string new_mark_prefix() {
  constexpr std::string_view kLetters = "bcdfghjklmnpqrstvwxz";
  std::string prefix = "mk";
  Rng rng(static_cast<std::uint64_t>(os::now().wall.ns()));
  for (int i = 0; i < 5; ++i) prefix += kLetters[rng.below(kLetters.size())];
  return prefix;
}

/// A copy of the system's folder, so that cookies and tokens stay out of the original and of the store. Links
/// beside it lead to the original's neighbours, so `../tests` means what it does for `compose`.
Result<std::string> make_working_folder(const CommandRun& run, const fs::path& root) {
  const fs::path original = run.plan.system.folder;
  const fs::path folder = root / "project" / (original.has_filename() ? original.filename() : "system");
  if (Status made = os::make_folder(root); !made.ok()) return made.error();
  std::error_code error;
  fs::permissions(root, fs::perms::owner_all, error);
  if (error) return os::path_error("protect", root, error.value());
  if (Status copied = copy_system_folder(run.places.folder, folder); !copied.ok()) return copied.error();
  for (fs::directory_iterator at(original.parent_path(), error), end; !error && at != end;
       at.increment(error)) {
    std::error_code ignored;  // Ignored: the copy has one of these names, and a command reports any other.
    fs::create_symlink(at->path(), folder.parent_path() / at->path().filename(), ignored);
  }
  return folder.string();
}

std::string address_variable(std::string name) {
  for (char& c : name) {
    const auto byte = static_cast<unsigned char>(c);
    c = std::isalnum(byte) != 0 ? static_cast<char>(std::toupper(byte)) : '_';
  }
  return name + "_ADDRESS";
}

std::vector<commands::Container> containers_of(const Cluster& cluster) {
  std::vector<commands::Container> containers;
  for (const auto& [role, nodes] : cluster.roles()) {
    for (const NodeId node : nodes) {
      std::vector<std::string> words = commands::exec_with_input(cluster.exec_prefix(node));
      if (!words.empty()) containers.push_back({role, std::move(words), node_name(node)});
    }
  }
  return containers;
}

std::vector<std::string> secrets_of(const SystemDescription& system, const Words& words,
                                    const SecretValues& variables) {
  std::vector<std::string> secrets;
  for (const SystemOption& option : system.options) {
    if (!option.variable.empty()) secrets.push_back(option.variable + "=" + words.at(option.name));
  }
  for (const auto& [name, value] : variables) secrets.push_back(fmt::format("{}={}", name, value));
  return secrets;
}

/// Those up to the first one without `in` run while the copy starts, and the rest when it is up.
std::vector<commands::Command> steps_of(const SystemDescription& system, const Words& words, bool at_start) {
  std::vector<commands::Command> steps;
  bool is_early = true;
  for (const SystemCommand& step : system.prepare) {
    is_early = is_early && !step.component.empty();
    if (is_early == at_start) steps.push_back({fill_in_command(system, step.words, words), step.component});
  }
  return steps;
}

bool has_volume(const Component& component) {
  const boost::json::value spec = os::read_json(component.spec);
  const auto is_written = [](const boost::json::value& volume) {
    std::error_code ignored;  // Ignored: what cannot be seen holds no data.
    const bool is_folder =
        os::text_at(volume, "/type") == "volume" ||
        (os::text_at(volume, "/type") == "bind" && fs::is_directory(os::text_at(volume, "/source"), ignored));
    return os::part_at(volume, "/persistentVolumeClaim").is_object() ||
           (is_folder && !os::flag_at(volume, "/read_only"));
  };
  return std::ranges::any_of(os::list_at(spec, "/volumes"), is_written) ||
         std::ranges::any_of(os::list_at(spec, "/spec/template/spec/volumes"), is_written) ||
         !os::list_at(spec, "/spec/volumeClaimTemplates").empty();
}

/// Whether `read` runs in the stand-in, or uses the address of one of its nodes.
bool reads_stand_in(const SystemCommands& given, const std::string& name, std::size_t replicas) {
  if (!given.lines.contains("read")) return false;
  if (given.components.contains("read") && given.components.at("read") == name) return true;
  const std::string text = fmt::format("{}", fmt::join(given.lines.at("read"), " "));
  const auto uses = [&](const std::string& variable) {
    return text.find("$" + variable) != std::string::npos || text.find("${" + variable) != std::string::npos;
  };
  bool is_used = uses(address_variable(name));
  for (std::size_t n = 1; n <= replicas; ++n)
    is_used = is_used || uses(address_variable(replica_name(name, n)));
  return is_used;
}

commands::Settings settings_of(const CommandRun& run, const SystemCommands& given,
                               const std::string& folder) {
  commands::Settings settings;
  settings.workload = run.plan.workload.name;
  settings.footprint = given.footprint;
  settings.values = given.values;
  settings.ignore = given.ignore;
  settings.atomic = given.atomic;
  settings.acknowledged = given.acknowledged;
  settings.requests = given.requests;
  settings.folder = folder;
  for (const auto& [name, nodes] : stand_ins_of(run.plan)) {
    settings.stand_ins.push_back(name);
    // To send twice may be a deliberate choice.
    if (reads_stand_in(given, name, nodes.size())) settings.soft_places = {kReadPlace};
  }
  const Words words = words_without_node(run.system, run.with_secrets, folder);
  for (const auto& [name, command] : run.system.all_commands()) {
    if (name != "prepare")
      settings.commands[name] = {fill_in_command(run.system, command.words, words), command.component};
  }
  if (!run.plan.system.is_attached) settings.prepare = steps_of(run.system, words, /*at_start=*/false);
  settings.passed = passed_variables(run.system);
  settings.secrets = secrets_of(run.system, words, run.variables);
  for (std::size_t i = 0; run.application != nullptr && i < run.application->components.size(); ++i) {
    const Component& component = run.application->components[i];
    if (!component.is_job && has_volume(component)) settings.with_volumes.push_back(component.name);
  }
  for (const char* name : {"port", "https", "path", "status", "hostname"}) {
    if (words.contains(name)) settings.options[name] = words.at(name);
  }
  std::vector<std::string> names = run.plan.system.node_names;
  if (run.application != nullptr)
    std::ranges::transform(run.application->replicas(), names.begin(), &Replica::numbered_name);
  for (std::uint32_t n = 1; n <= run.plan.nodes; ++n) {
    const std::string node = node_name(NodeId(n));
    settings.addressed[address_variable(n <= names.size() ? names[n - 1] : node)] = node;
  }
  for (const auto& [role, nodes] : run.cluster.roles()) {
    if (!nodes.empty()) settings.addressed[address_variable(role)] = node_name(nodes.front());
  }
  settings.mark_prefix = new_mark_prefix();
  settings.start_limit = set_up_limit(run.system, run.plan.system);
  if (!run.plan.system.is_attached) settings.containers = containers_of(run.cluster);
  return settings;
}

Status check_component(const std::string& name, const std::string& component, const Plan& plan) {
  if (component.empty() || (plan.system.is_attached && name == "prepare")) return {};
  if (plan.system.is_attached)
    return invalid_argument(
        fmt::format("`{}` has `in`, but Ordeal runs no command in the containers of an attached deployment. "
                    "Remove `in`, or "
                    "run without --attach",
                    name));
  if (!plan.system.node_names.empty() &&
      (plan.system.roles.contains(component) || stand_ins_of(plan).contains(component)))
    return {};
  std::vector<std::string_view> names;
  names.reserve(plan.system.roles.size());
  for (const auto& role : plan.system.roles) names.emplace_back(role.first);
  return invalid_argument(fmt::format("`{}` has `in: {}`, but the components that keep running are {}{}",
                                      name, terminal_text(component), fmt::join(names, ", "),
                                      did_you_mean(component, names)));
}

Status write_settings(const commands::Settings& settings, const fs::path& file) {
  return os::replace_file(file, print_json(JsonFields::write(settings)), os::Durable::kNo);
}

}  // namespace

std::unique_ptr<Workload> make_command_workload(const Plan& plan, std::string mark_prefix) {
  return std::make_unique<CommandWorkload>(plan, std::move(mark_prefix));
}

Status check_commands(const SystemDescription& system, const Plan& plan) {
  for (const auto& [name, command] : system.all_commands()) {
    if (Status known = check_component(name, command.component, plan); !known.ok()) return known;
  }
  if (system.check && uses_locks(plan))
    return invalid_argument("`check` cannot be used with a workload of locks. Remove it, or choose another");
  if (plays_races(plan) && plan.system.is_attached)
    return invalid_argument(
        "races leave wrong data behind, so they cannot run in an attached deployment. Run without --attach");
  if (!system.commands || !(counts_marks(plan) || plays_races(plan)) ||
      system.commands->lines.contains("read") || (system.source && !plan.system.is_attached))
    return {};
  return invalid_argument(fmt::format(
      "{} has no `read` command. Ordeal reads databases only in its own copy of an application. Add one that "
      "prints all writes, or those of $MARK",
      terminal_text(system.name)));
}

void move_compose_step_into_copy(SystemDescription& system, Application& application) {
  if (!system.commands || !system.commands->lines.contains("setup") ||
      system.commands->components.contains("setup") ||
      system.source.value().kind != ApplicationSource::Kind::kCompose)
    return;
  const std::string text =
      replace_all(system.commands->lines.at("setup").back(), "docker compose ", "docker-compose ");
  if (text.find("docker-compose run ") == std::string::npos &&
      text.find("docker-compose exec ") == std::string::npos)
    return;
  const std::vector<std::string_view> words = split_at(text, " ");
  constexpr std::array kPlainFlags = {"--rm", "--no-deps", "-T", "-i", "-t", "-it"};
  const auto service = std::find_if(words.begin() + 2, words.end(), [&](std::string_view word) {
    return std::ranges::count(kPlainFlags, word) == 0;
  });
  const auto is_named = [&](const Component& each) { return !each.is_job && each.name == *service; };
  // The shell would give these characters another meaning inside the container.
  if (words.front() != "docker-compose" || words.end() - service < 2 ||
      std::ranges::none_of(application.components, is_named) ||
      text.find_first_of("$`;&|<>") != std::string::npos || text.find('\n') < text.size() - 1) {
    application.notes.emplace_back(
        "Docker Compose in `setup` acts on your own deployment, and not on the copy. Write `prepare: {in: "
        "SERVICE, run: COMMAND}`");
    return;
  }
  const std::string command = text.substr(static_cast<std::size_t>(service[1].data() - text.data()));
  system.prepare.push_back({{"sh", "-ec", command}, std::string(*service)});
  system.commands->lines.erase("setup");
  application.notes.push_back(
      fmt::format("`setup` calls Docker Compose, which would act on your own deployment. So its command runs "
                  "once, in the copy's {}, as `prepare` does",
                  *service));
}

std::shared_ptr<const Application> with_preparation(std::shared_ptr<const Application> application,
                                                    const SystemDescription& system,
                                                    const SystemPlan& with_secrets,
                                                    const SecretValues& variables) {
  const Words words = words_without_node(system, with_secrets);
  const commands::Preparation preparation{steps_of(system, words, /*at_start=*/true),
                                          secrets_of(system, words, variables),
                                          set_up_limit(system, with_secrets)};
  if (!application || preparation.steps.empty()) return application;
  auto prepared = std::make_shared<Application>(*application);
  prepared->prepare = [preparation](const TendStart& tend) { return prepare_copy(preparation, tend); };
  return prepared;
}

Status connect_commands(const CommandRun& run, ClientPrograms::Options& client, Connection& connection) {
  const fs::path root = fs::path(run.places.folder).parent_path() / "commands";
  const Result<std::string> folder = make_working_folder(run, root);
  if (!folder.ok()) return folder.error();
  commands::Settings settings = settings_of(run, run.system.commands.value_or(SystemCommands()), *folder);
  settings.scratch = root;
  settings.assertions = fs::path(run.places.logs) / "commands" / "assertions.jsonl";
  const fs::path file = root / "settings.json";
  client.check_command = with_own_program({kOwnProgram, commands::kClientCommand, file});
  if (run.system.commands) {
    client.command.push_back(file);
    connection.own_workload = [plan = run.plan, prefix = settings.mark_prefix] {
      return make_command_workload(plan, prefix);
    };
  }
  connection.on_event = [settings, file, &cluster = run.cluster](const Op& /*event*/) mutable {
    if (settings.containers.empty() ||
        std::exchange(settings.containers, containers_of(cluster)) == settings.containers)
      return;
    static_cast<void>(write_settings(settings, file).ok());  // Ignored: the next count fails, and says so.
  };
  return write_settings(settings, file);
}

}  // namespace ordeal::env
