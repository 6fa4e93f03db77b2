#include "tools/reproduce/export.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/plan_file.h"
#include "controller/campaign/request_log.h"
#include "controller/campaign/shipped_files.h"
#include "controller/plan/system_kind.h"
#include "controller/plan/yaml_tree.h"
#include "controller/store/run_json.h"
#include "controller/store/store.h"
#include "controller/systems/application/system_components.h"
#include "controller/systems/credentials.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/system_folder.h"
#include "os/files.h"
#include "os/process.h"
#include "tools/reproduce/public_run.h"
#include "tools/reproduce/public_system.h"
#include "tools/reproduce/redactor.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kFaultsToldMax = 8;
/// An earlier play of a shrunk plan may have prepared the failure, as by a change of leader.
constexpr std::size_t kRepeatsToldMax = 4;
constexpr std::size_t kLogLinesMax = 25;
constexpr std::uint64_t kSmallFileBytes = std::uint64_t{1} << 20U;
/// A file is masked in memory.
constexpr std::uint64_t kFileMibMax = 128;
constexpr std::uint64_t kRequestsMibMax = 8;
constexpr std::size_t kOtherFilesNamedMax = 20;
/// In the exported system's folder: the place of the files that were outside it.
constexpr const char* kApplicationFolder = "application";

bool is_within(const fs::path& path, const fs::path& folder) {
  const fs::path relative = path.lexically_relative(folder);
  return !relative.empty() && *relative.begin() != "..";
}

fs::path normal(const fs::path& path) {
  return (path / "").lexically_normal().parent_path();
}

Status check_size(const fs::path& file, std::uint64_t mib_max) {
  std::error_code error;  // Ignored: whoever reads the file says so.
  if (fs::file_size(file, error) <= mib_max << 20U || error) return {};
  return invalid_argument(
      fmt::format("{} is larger than {} MiB. Move it away, and send it separately if it is needed",
                  file.string(), mib_max));
}

/// Only where the path is a whole value of the YAML.
std::string with_path(std::string yaml, const std::string& old, const std::string& path) {
  for (std::size_t at = 1; (at = yaml.find(old, at)) != std::string::npos; ++at) {
    if (yaml.find_first_of(" [,\"'", at - 1) == at - 1 &&
        (yaml + "\n").find_first_of(" ],\"'}\r\n", at + old.size()) == at + old.size())
      yaml.replace(at, old.size(), path);
  }
  return yaml;
}

class Exporter {
 public:
  Exporter(FailedRun run, fs::path draft, const ExportOptions& options)
      : run_(std::move(run)),
        draft_(std::move(draft)),
        options_(options),
        with_(options.with),
        origin_(run_.info.system_folder.empty() ? run_.directory / run_.plan.system.folder
                                                : normal(run_.info.system_folder)) {}

  Result<Contents> write() && {
    const std::optional<ShrinkResult> shrunk = take_shrunk();
    if (Status allowed = options_.verify ? check_verifiable(run_) : Status(); !allowed.ok())
      return allowed.error();
    if (Status small = check_size(run_.directory / campaign::kRequestsFile, kRequestsMibMax); !small.ok())
      return small.error();
    calls_ = campaign::read_requests(run_.directory);
    if (Status read = system_kind(run_.plan).has_folder ? read_system() : Status(); !read.ok())
      return read.error();
    is_included_ = is_included();
    if (is_included_)
      with_.insert({Private::kCommands, Private::kFiles, Private::kLogs, Private::kReplies, Private::kRows});
    if (system_ && !is_included_) classify_files();
    if (with_.contains(Private::kData))
      add_folder(run_.directory / report::file_names::kSavedData, report::file_names::kSavedData,
                 Private::kData);
    Redactor redactor = learn();
    if (lacks_commands()) withhold_options(redactor);
    contents_.included = {kIssueFile, report::file_names::kReport, report::file_names::kPlanGiven};
    Status status = write_files(redactor);
    if (status.ok() && !is_included_) status = keep_public(run_, with_);
    if (status.ok()) status = clean_run(redactor);
    if (status.ok()) status = write_plan_and_report(redactor);
    if (system_ && calls_.empty())
      contents_.notes.emplace_back(
          "the text shows no real requests, because the client reported none. See `calls` in "
          "docs/formats/client.md");
    list_left_out();
    if (status.ok()) status = write_script_and_text(issue_of(shrunk, redactor));
    return status.ok() ? Result<Contents>(contents_) : status.error();
  }

 private:
  struct File {
    fs::path from;
    std::optional<Private> kind;
    bool is_mentioned = false;  ///< by a program or a setting that the export has

    [[nodiscard]] bool is_unrelated() const { return kind == Private::kFiles && !is_mentioned; }
  };

  std::optional<ShrinkResult> take_shrunk() {
    std::optional<ShrinkResult> shrunk = read_shrink_result(run_.directory);
    const fs::path folder = run_.directory / kShrunkFolder;
    Result<FailedRun> example = shrunk ? read_failed_run(shrunk->example_in(run_.directory)) : Error();
    const Result<std::string> text = os::read_file(folder / report::file_names::kPlanGiven);
    Result<Plan> plan = text.ok() ? parse_plan(*text, report::file_names::kPlanGiven) : text.error();
    if (shrunk && !(example.ok() && plan.ok()))
      contents_.notes.push_back(fmt::format(
          "{} is incomplete, so the run is exported as it is. To shrink it again, remove that folder",
          folder.string()));
    if (!example.ok() || !plan.ok()) return std::nullopt;
    run_ = *std::move(example);
    run_.plan = *std::move(plan);
    run_.info.name = run_.plan.name;
    return shrunk;
  }

  /// A file that is there already stays. With `is_original`, only private files count.
  void add_folder(const fs::path& from, const fs::path& to, std::optional<Private> kind,
                  bool is_original = false) {
    Result<env::IgnoreRules> ignored = env::IgnoreRules::of_folder(from);
    if (const auto git = kind == Private::kApplication ? os::read_file(from / ".gitignore") : Error();
        git.ok() && ignored.ok())
      ignored->add_patterns(*git);
    std::error_code error;  // Ignored: a folder that is gone has no files.
    for (fs::recursive_directory_iterator at(from, fs::directory_options::skip_permission_denied, error), end;
         at != end; at.increment(error)) {
      const fs::path relative = at->path().lexically_relative(from);
      const bool is_folder = at->is_directory(error);
      const bool is_ignored =
          (ignored.ok() && ignored->covers(relative, is_folder)) || relative.filename() == "__pycache__";
      if (report::is_store_entry(at->path()) || at->path() == draft_ || at->path() == origin_ ||
          (is_folder && is_ignored)) {
        at.disable_recursion_pending();
      } else if (is_folder && at->is_symlink(error)) {
        if (!is_original)
          contents_.missing.push_back(
              fmt::format("{}, which was a link to a folder", (to / relative).string()));
      } else if (const std::optional<Private> own = is_folder ? std::nullopt : kind_of(at->path());
                 at->is_regular_file(error) && (own || !(is_original || is_ignored))) {
        files_.try_emplace(to / relative, File{at->path(), own && kind != Private::kData ? own : kind});
      }
    }
  }

  /// Where the export has a file that system.yaml names.
  [[nodiscard]] fs::path place_of(const fs::path& path) const {
    if (is_within(path, origin_)) return normal(env::kSystemCopy / path.lexically_relative(origin_));
    return normal(fs::path(env::kSystemCopy) / kApplicationFolder /
                  (is_within(path, outside_) ? path.lexically_relative(outside_) : path.filename()));
  }

  void mark(const fs::path& path, Private kind) {
    const fs::path place = place_of(path);
    std::error_code ignored;  // Ignored: it is then listed as missing.
    if (!fs::is_directory(path, ignored)) files_.try_emplace(place, File{path, kind});
    for (auto& [to, file] : files_) {
      if (to == place || (is_within(to, place) && !file.kind && to.parent_path() != env::kSystemCopy))
        file.kind = kind;
    }
  }

  Status read_system() {
    if (std::error_code ignored; !fs::is_directory(origin_, ignored))  // Ignored: it is then unreadable.
      return invalid_argument(fmt::format(
          "the system's folder {} is gone, and its env files are needed to mask their values. Name it with "
          "--system. If it had none, name the run's copy, which is its folder `system`",
          origin_.string()));
    const fs::path copy = run_.directory / env::kSystemCopy;
    yaml_ = env::find_system_file(copy).value_or(copy / "system.yaml");
    const Result<std::string> text = os::read_file(yaml_);
    Result<SystemDescription> system = text.ok() ? parse_system(*text, yaml_.string()) : text.error();
    if (!system.ok()) return invalid_argument(system.error().message);
    system_ = *std::move(system);
    add_folder(copy, env::kSystemCopy, std::nullopt);
    add_folder(origin_, env::kSystemCopy, std::nullopt, /*is_original=*/true);
    if (!system_->source) return {};
    paths_ = system_->source->paths;
    paths_.insert(paths_.end(), system_->source->values.begin(), system_->source->values.end());
    for (const std::string& written : paths_) {
      const fs::path path = normal(origin_ / written);
      std::error_code ignored;  // Ignored: what is gone counts as a file.
      const fs::path folder = fs::is_directory(path, ignored) ? path : path.parent_path();
      if (outside_.empty() && !is_within(path, origin_)) outside_ = folder;
      while (!is_within(path, origin_) && !is_within(folder, outside_)) outside_ = outside_.parent_path();
    }
    if (!outside_.empty()) add_folder(outside_, place_of(outside_), Private::kApplication);
    for (const std::string& written : paths_) mark(normal(origin_ / written), Private::kApplication);
    SystemPlan plan = run_.plan.system;
    plan.folder = origin_;
    plan.is_attached = true;  // Nothing is started, so nothing needs to be isolated.
    Result<env::Application> application = env::application_of(*system_, plan);
    if (!application.ok())
      return invalid_argument(fmt::format("the application's files are needed to mask their secrets. {}",
                                          application.error().message));
    application_ = *std::move(application);
    for (const std::string& file : application_.secret_files) {
      if (system_->source->kind == ApplicationSource::Kind::kCompose) mark(normal(file), Private::kEnv);
    }
    return {};
  }

  [[nodiscard]] bool lacks_commands() const {
    return system_ && system_->commands && !with_.contains(Private::kCommands);
  }
  [[nodiscard]] bool lacks_values() const {
    return system_ && system_->generates(run_.info.workload) && !with_.contains(Private::kReplies);
  }

  /// By the files' contents, because a user's changed copy may have the same name.
  [[nodiscard]] bool is_included() const {
    if (run_.is_attached() || system_kind(run_.plan).runs_on_pipes) return false;
    const fs::path shipped = campaign::shipped_systems_folder() / origin_.filename();
    return std::ranges::all_of(files_, [&](const auto& entry) {
      const Result<std::string> text =
          os::read_file(shipped / entry.first.lexically_relative(env::kSystemCopy));
      return text.ok() && *text == text_of(entry.second.from);
    });
  }

  /// Afterwards, only the files that start the nodes and the client have no kind.
  void classify_files() {
    std::map<fs::path, fs::path> open;
    for (const auto& [to, file] : files_) {
      if (!file.kind && file.from != yaml_) open[to.lexically_relative(env::kSystemCopy)] = file.from;
    }
    const Value tree = read_yaml(system_->text, "").value().value;
    Value::List settings;
    for (const char* key : {"node", "roles", "client", "workloads", "faults", "lists"})
      settings.push_back(tree.member(key));
    const Words words = env::words_without_node(*system_, run_.plan.system, "{{folder}}");
    const std::set<fs::path> starting = files_named_by(settings, words, open);
    const std::set<fs::path> of_commands =
        files_named_by(tree.member("commands"), words, open, /*by_any_word=*/true);
    const std::set<fs::path> mentioned = files_mentioned_in(starting, open);
    for (const auto& [path, from] : open) {
      File& file = files_.at(env::kSystemCopy / path);
      file.kind = starting.contains(path)      ? kind_of_named(from)
                  : of_commands.contains(path) ? Private::kCommands
                                               : Private::kFiles;
      file.is_mentioned = mentioned.contains(path);
      if (file.kind == Private::kFiles && file.is_mentioned)
        file.kind = kind_of_named(from).value_or(Private::kFiles);
      // The project of a compose file in this folder.
      if (file.kind == Private::kFiles && system_->source && outside_.empty() &&
          with_.contains(Private::kApplication))
        file.kind = Private::kApplication;
    }
  }

  void list_left_out() {
    const auto list = [&](Private kind, const std::string& what) {
      if (!with_.contains(kind))
        contents_.left_out.push_back(fmt::format("{} (--with {})", what, to_text(kind)));
    };
    list(Private::kLogs, "The lines of logs");
    list(Private::kReplies, "The texts of replies and errors");
    if (!run_.info.components.empty()) list(Private::kRows, "The rows of databases");
    if (system_)
      list(Private::kCommands, system_->commands ? "The commands of system.yaml, and its comments"
                                                 : "The comments of system.yaml");
    if (lacks_commands()) contents_.missing.emplace_back("The commands in system/system.yaml");
    std::size_t others = 0;
    for (const auto& [to, file] : files_) {
      // Only the sender sees them, because a name can be private too.
      if (file.is_unrelated() && is_left_out(file) && ++others <= kOtherFilesNamedMax)
        contents_.notes.push_back(fmt::format(
            "{} was left out. If the nodes or the client need it, add --with files", to.string()));
    }
    if (others > 0) list(Private::kFiles, plural(others, "other file") + " of the system's folder");
  }

  [[nodiscard]] bool is_left_out(const File& file) const { return file.kind && !with_.contains(*file.kind); }

  Redactor learn() {
    // A password such as `postgres` cannot be hidden, and its masks would give it away.
    std::set<std::string> words = {run_.info.protocol, "true",      "false",    "null",    "None",
                                   "localhost",        "127.0.0.1", "password", "postgres"};
    for (const SystemProcess& process : system_ ? system_->all_processes() : std::vector<SystemProcess>())
      words.insert({process.name, system_->user, fs::path(process.command.at(0)).filename().string()});
    for (const auto& [to, file] : files_) words.insert(to.filename());
    for (const env::Component& component : application_.components)
      words.insert({component.name, component.image, component.image.substr(0, component.image.find(':'))});
    Redactor redactor(run_.directory, std::move(words));
    for (const SystemOption& option : system_ ? system_->options : std::vector<SystemOption>()) {
      if (!option.secret) continue;
      if (!option.variable.empty()) redactor.learn_value(os::variable(option.variable.c_str()));
      for (const auto& [to, file] : files_) {
        const std::string text = file.kind == Private::kEnv ? text_of(file.from) : "";
        for (const auto& [name, value] : env::find_named_values(text)) {
          if (name == option.variable) redactor.learn_value(value);
        }
      }
      if (const auto text = os::read_file(origin_ / option.file); text.ok()) redactor.learn_file(*text, true);
      files_.erase(place_of(normal(origin_ / option.file)));
      if (!option.optional) contents_.missing.push_back(fmt::format("The secret option {}", option.name));
    }
    for (const auto& [to, file] : files_) {
      const bool is_settings =
          file.kind == Private::kEnv || to.extension() == ".yaml" || to.extension() == ".yml";
      if (is_left_out(file) && is_settings && file.kind != Private::kFiles)
        redactor.learn_file(text_of(file.from), file.kind == Private::kEnv);
    }
    if (!is_included_) learn_from_the_rest(redactor);
    if (!with_.contains(Private::kApplication)) {
      for (const env::Component& component : application_.components)
        redactor.learn_file(component.spec, false);
      redactor.learn_credentials(application_.shared);
    }
    for (const auto& [name, value] : run_.plan.system.options)
      redactor.learn_credentials(fmt::format("{}='{}' {}", name, value, value));
    if (system_) {
      for (const auto& [name, command] : system_->all_commands())
        redactor.learn_credentials(fmt::to_string(fmt::join(command.words, " ")));
    }
    return redactor;
  }

  void withhold_options(Redactor& redactor) {
    Words values = env::words_without_node(*system_, run_.plan.system);
    for (const std::string& name : options_of_commands(read_yaml(system_->text, "").value().value)) {
      redactor.learn_token(values[name]);
      run_.plan.system.options.erase(name);
      contents_.missing.push_back(fmt::format("The option {}, which only the commands use", name));
    }
  }

  /// The second guard, for what a public file or a request repeats.
  void learn_from_the_rest(Redactor& redactor) const {
    for (const auto& [to, file] : files_) {
      const bool is_wanted =
          !is_left_out(file) && (file.kind == Private::kEnv || file.kind == Private::kApplication);
      if (is_wanted || file.kind == Private::kData) continue;
      // The texts within system.yaml have escapes.
      const std::string text = replace_all(text_of(file.from), "\\n", "\n");
      redactor.learn_literals(text, is_program(file.from));
      if (file.kind) redactor.learn_token(only_word_of(text));
    }
    for (const auto& [position, calls] : calls_) {
      for (const Value& call : calls.as_list() != nullptr ? *calls.as_list() : Value::List())
        redactor.learn_literals(detail_text(call, "command") + "\n" + detail_text(call, "reply"),
                                /*is_program=*/false);
    }
    redactor.learn_literals(campaign::print_plan_in(draft_, run_.plan), /*is_program=*/false);
  }

  Status write_file(const fs::path& to, const std::string& text) {
    contents_.included.push_back(to);
    const Status made = os::make_folder((draft_ / to).parent_path());
    return made.ok() ? os::replace_file(draft_ / to, text, os::Durable::kNo) : made;
  }

  Status write_files(const Redactor& redactor) {
    bool lacks_application = false;
    for (const auto& [to, file] : files_) {
      // The rest of a project is too much to list.
      const bool is_named =
          file.kind != Private::kApplication || kind_of(file.from) || !is_within(to, place_of(outside_));
      lacks_application = lacks_application || (is_left_out(file) && !is_named);
      if (is_left_out(file) && is_named && !file.is_unrelated())
        contents_.missing.push_back(
            fmt::format("{}, which was left out (--with {})", to.string(), to_text(*file.kind)));
      if (is_left_out(file)) continue;
      if (Status small = check_size(file.from, kFileMibMax); !small.ok()) return small;
      Result<std::string> text = os::read_file(file.from, kFileMibMax << 20U);
      if (!text.ok()) return invalid_argument(text.error().message);
      if (file.from == yaml_ && !with_.contains(Private::kCommands))
        text = print_without_commands(read_yaml(system_->text, "").value().value);
      std::string clean = redactor.clean_file(*text);
      if (file.kind == Private::kData && clean != *text) {
        contents_.missing.push_back(
            fmt::format("{}, which was left out because it has a secret", to.string()));
        continue;
      }
      if (clean != *text)
        contents_.missing.push_back(fmt::format("The values that are {} in {}", kRedacted, to.string()));
      if (Status taken = file.from == yaml_ ? take_public_system(clean) : Status(); !taken.ok()) return taken;
      if (!is_included_ && file.kind != Private::kData && clean.size() < kSmallFileBytes &&
          Redactor::has_credential(clean))
        contents_.notes.push_back(fmt::format("{} seems to have a credential, which was kept", to.string()));
      if (Status written = write_file(to, clean); !written.ok()) return written;
      std::error_code ignored;  // Ignored: the file is ours.
      if ((fs::status(file.from, ignored).permissions() & fs::perms::owner_exec) != fs::perms::none)
        fs::permissions(draft_ / to, fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec,
                        fs::perm_options::add, ignored);
    }
    if (lacks_application)
      contents_.missing.push_back(
          fmt::format("The application's other files, in {}", place_of(outside_).string()));
    for (const SystemNeed& need : system_ ? system_->needs : std::vector<SystemNeed>()) {
      const Words words = env::words_without_node(*system_, run_.plan.system);
      contents_.missing.push_back(
          redactor.clean(fmt::format("{}: {}", fill_in(need.what, words), fill_in(need.install, words))));
    }
    return {};
  }

  /// The steps are then made from what the receiver has.
  Status take_public_system(std::string& yaml) {
    for (const std::string& written : paths_) {
      if (const fs::path path = normal(origin_ / written);
          !is_within(path, origin_) || fs::path(written).is_absolute())
        yaml = with_path(std::move(yaml), written, place_of(path).lexically_relative(env::kSystemCopy));
    }
    Result<SystemDescription> system = parse_system(yaml, "system.yaml");
    if (!system.ok())
      return invalid_argument(
          fmt::format("a secret is also a word of system.yaml, which is invalid with its masks: {}. Use "
                      "another value for the secret",
                      system.error().message));
    system_ = *std::move(system);
    return {};
  }

  Status clean_run(const Redactor& redactor) {
    HistoryTable history;
    for (std::size_t i = 0; i < run_.history.size(); ++i) {
      Op op = run_.history.op(i);
      op.error = redactor.clean(std::string_view(op.error));
      redactor.clean(op.key);
      redactor.clean(op.value);
      if (Status added = history.add(op); !added.ok()) return added;
    }
    if (Status formed = history.check_well_formed(); !formed.ok()) return formed;
    run_.history = std::move(history);
    Value verdict = parse_json(report::print_verdict(run_.verdict)).value();
    redactor.clean(verdict);
    Result<report::VerdictRecord> clean = report::parse_verdict(print_json(verdict));
    if (!clean.ok()) return clean.error();
    run_.verdict = *std::move(clean);
    for (auto& [id, request] : run_.requests) redactor.clean(request);
    for (report::FaultRecord& fault : run_.faults) redactor.clean(fault.call);
    for (auto& [name, value] : run_.plan.system.options) value = redactor.clean_file(value);
    // The other flags name the sender's own machines and clusters.
    std::vector<std::string>& repeat = run_.info.repeat;
    const bool is_attached = run_.is_attached();
    repeat.erase(std::ranges::find(repeat, "--plan"), repeat.end());
    repeat.insert(repeat.end(), {"--plan", report::file_names::kPlanGiven});
    if (is_attached) repeat.insert(repeat.end(), {"--attach", "TARGET"});
    const bool was_in_guest = !std::exchange(run_.info.inspect, {}).empty();
    if (was_in_guest || (!is_attached && system_ && !system_->image.empty()))
      repeat.insert(repeat.end(), {"--env", run_.info.environment});
    if (was_in_guest) repeat.insert(repeat.end(), {"--seed", std::to_string(run_.info.seed)});
    run_.info.command = repeat;
    return {};
  }

  Status write_plan_and_report(const Redactor& redactor) {
    if (system_) run_.plan.system.folder = draft_ / env::kSystemCopy;
    Result<report::ReportInput> input = campaign::report_input(run_);
    if (!input.ok()) return input.error();
    input->plan_text = redactor.clean_file(campaign::print_plan_in(draft_, run_.plan));
    input->options = run_.plan.system.options;
    input->log_lines = run_.verdict.log_lines;
    const Result<std::string> html = report::render_report(*input);
    const Status status =
        html.ok() ? os::replace_file(draft_ / report::file_names::kReport, *html) : html.error();
    return status.ok() ? os::replace_file(draft_ / report::file_names::kPlanGiven, input->plan_text) : status;
  }

  [[nodiscard]] std::map<std::int64_t, Value> public_calls() const {
    std::map<std::int64_t, Value> kept;
    for (auto [position, calls] : calls_) {
      const bool is_private = lacks_commands() || lacks_values();
      if (is_private || calls.as_list() == nullptr) continue;
      for (Value& call : *calls.as_list()) {
        if (!with_.contains(Private::kReplies)) set_detail(call, "reply", "");
      }
      kept[position] = std::move(calls);
    }
    return kept;
  }

  Status write_script_and_text(Issue issue) {
    if (issue.scenario.has_script()) {
      issue.script = make_script(issue.scenario);
      if (lacks_commands())
        issue.script.limits.emplace("It runs only after you have put the commands into script/load.json.");
      if (lacks_values()) issue.script.limits.emplace("Its operations lack their keys and values.");
    }
    for (const auto& [path, text] : issue.script.files) {
      if (Status written = write_file(path, text); !written.ok()) return written;
    }
    for (const std::string& limit : issue.script.limits)
      contents_.notes.push_back("the script differs from the run. " + limit);
    if (options_.verify) {
      if (!issue.scenario.has_script())
        return invalid_argument(
            "this run gets no script, because its nodes or its client are part of Ordeal. Export it without "
            "--verify");
      if (lacks_commands())
        return invalid_argument(
            "the script needs your commands, which are private. To include them, add --with commands");
      if (lacks_values())
        return invalid_argument(
            "the script needs your workload's values, which are private. To include them, add --with "
            "replies");
      const Result<Verification> verification = verify_script(issue.script, draft_, options_.progress);
      if (!verification.ok()) return verification.error();
      contents_.verification = *verification;
    }
    issue.contents = contents_;
    return os::replace_file(draft_ / kIssueFile, issue_text(issue));
  }

  Issue issue_of(const std::optional<ShrinkResult>& shrunk, const Redactor& redactor) const {
    Issue issue{{run_, system_ ? &*system_ : nullptr, public_calls(),
                 !shrunk                                 ? kFaultsToldMax
                 : run_.faults.size() <= kRepeatsToldMax ? kRepeatsToldMax
                                                         : shrunk->faults},
                shrunk};
    for (auto& [position, calls] : issue.scenario.calls) redactor.clean(calls);
    for (const env::Component& component : application_.components)
      issue.images.push_back(fmt::format("{}: {}", component.name,
                                         component.image.empty() ? "built from source" : component.image));
    if (!with_.contains(Private::kLogs)) return issue;
    const std::vector<const report::FaultRecord*> faults = issue.scenario.faults();
    issue.log_lines = campaign::unusual_log_lines(run_.directory, run_.history, run_.info.node_names,
                                                  faults.empty() ? Duration() : faults.front()->asked,
                                                  run_.shown_at() + campaign::kLogDelay * 2);
    // One error may come for each of many files.
    std::map<std::string, std::size_t> alike;
    std::erase_if(issue.log_lines, [&](const campaign::LogLine& line) {
      return ++alike[line.shape.substr(0, line.shape.find('"'))] > 2;
    });
    issue.log_lines.resize(std::min(issue.log_lines.size(), kLogLinesMax));
    std::ranges::sort(issue.log_lines, {}, [](const campaign::LogLine& line) {
      return std::tuple(line.at, line.quote.node, line.number);
    });
    for (campaign::LogLine& line : issue.log_lines)
      line.quote.text = redactor.clean(std::string_view(line.quote.text));
    issue.has_logs = !campaign::node_logs(run_.directory / "nodes", run_.info.node_names).empty();
    return issue;
  }

  FailedRun run_;
  const fs::path draft_;
  const ExportOptions& options_;
  std::set<Private> with_;
  bool is_included_ = false;  ///< Ordeal started a database that comes with it
  std::map<std::int64_t, Value> calls_;
  const fs::path origin_;  ///< the system's own folder, which has what the store leaves out
  fs::path outside_;       ///< the folder of the application's files that are not in it. Empty: all are
  fs::path yaml_;
  std::vector<std::string> paths_;  ///< of the application's files, as system.yaml has them
  std::optional<SystemDescription> system_;
  env::Application application_;
  std::map<fs::path, File> files_;  ///< by their places in the export
  Contents contents_;
};

}  // namespace

Result<Contents> export_run(FailedRun run, const fs::path& folder, const ExportOptions& options) {
  std::error_code error;
  const fs::path target = fs::weakly_canonical(normal(fs::absolute(folder)), error);
  if (fs::exists(target, error) && !(fs::is_directory(target, error) && fs::is_empty(target, error)))
    return invalid_argument(
        fmt::format("{} exists already. Remove it, or name another folder with --output", folder.string()));
  const fs::path draft = target.parent_path() / fmt::format(".export-{}", ::getpid());
  if (Status made = os::make_folder(draft); !made.ok()) return invalid_argument(made.error().message);
  Result<Contents> contents = Exporter(std::move(run), draft, options).write();
  if (contents.ok()) fs::rename(draft, target, error);
  if (contents.ok() && error) contents = os::path_error("write", target, error.value());
  fs::remove_all(draft, error);
  return contents;
}

}  // namespace ordeal::reproduce
