#include "tools/reproduce/export.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/plan_file.h"
#include "controller/campaign/request_log.h"
#include "controller/store/run_json.h"
#include "controller/store/store.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/external/system_secrets.h"
#include "os/files.h"
#include "os/private_folder.h"
#include "tools/reproduce/learn_secrets.h"
#include "tools/reproduce/private_files.h"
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
/// A file is masked in memory, so its size needs a limit.
constexpr std::uint64_t kFileMibMax = 128;
constexpr std::uint64_t kRequestsMibMax = 8;
constexpr std::size_t kOtherFilesNamedMax = 20;

Status check_size(const fs::path& file, std::uint64_t mib_max) {
  std::error_code error;  // Ignored: whoever reads the file says so.
  if (fs::file_size(file, error) <= mib_max << 20U || error) return {};
  return invalid_argument(
      fmt::format("{} is larger than {} MiB. Move it away, and send it separately if it is needed",
                  file.string(), mib_max));
}

/// Replaces `old` only where it is a whole value of the YAML, because it may also be a part of another path.
std::string with_path(std::string yaml, const std::string& old, const std::string& path) {
  for (std::size_t at = 1; (at = yaml.find(old, at)) != std::string::npos; ++at) {
    if (yaml.find_first_of(" [,\"'", at - 1) == at - 1 &&
        (yaml + "\n").find_first_of(" ],\"'}\r\n", at + old.size()) == at + old.size())
      yaml.replace(at, old.size(), path);
  }
  return yaml;
}

/// Puts a run of the shrunk plan in the place of `run`, if the run was shrunk.
std::optional<ShrinkResult> take_shrunk(FailedRun& run, Contents& contents) {
  std::optional<ShrinkResult> shrunk = read_shrink_result(run.directory);
  if (!shrunk) return std::nullopt;
  const fs::path folder = run.directory / kShrunkFolder;
  Result<FailedRun> example = read_failed_run(shrunk->example_in(run.directory));
  const Result<std::string> text = os::read_file(os::exact_path(folder / report::file_names::kPlanGiven));
  Result<Plan> plan = text.ok() ? parse_plan(*text, report::file_names::kPlanGiven) : text.error();
  if (!example.ok() || !plan.ok()) {
    contents.notes.push_back(fmt::format(
        "{} is incomplete, so the run is exported as it is. To shrink it again, remove that folder",
        folder.string()));
    return std::nullopt;
  }
  run = *std::move(example);
  run.plan = *std::move(plan);
  run.info.name = run.plan.name;
  return shrunk;
}

void keep_executable(const fs::path& from, const fs::path& to) {
  std::error_code ignored;  // Ignored: the file is ours.
  if ((fs::status(from, ignored).permissions() & fs::perms::owner_exec) != fs::perms::none)
    fs::permissions(to, fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec,
                    fs::perm_options::add, ignored);
}

/// Writes the files, the report, the script and the issue. `files` has decided what is private.
class Exporter {
 public:
  Exporter(FailedRun run, PrivateFiles files, Contents contents, fs::path draft, const ExportOptions& options)
      : run_(std::move(run)),
        files_(std::move(files)),
        contents_(std::move(contents)),
        draft_(std::move(draft)),
        options_(options) {}

  Result<Contents> write(const std::optional<ShrinkResult>& shrunk) && {
    Redactor redactor = learn_secrets(run_, calls_, campaign::print_plan_in(draft_, run_.plan), files_);
    list_unexportable();
    if (lacks_commands()) withhold_options(redactor);
    contents_.included = {kIssueFile, report::file_names::kReport, report::file_names::kPlanGiven};
    Status status = write_files(redactor);
    if (status.ok() && !files_.is_shipped()) status = keep_public(run_, files_.with());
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
  using File = PrivateFiles::File;

  [[nodiscard]] bool includes(Private kind) const { return files_.with().contains(kind); }
  [[nodiscard]] bool lacks_commands() const {
    return system_ && system_->commands && !includes(Private::kCommands);
  }
  [[nodiscard]] bool lacks_values() const {
    return system_ && system_->generates(run_.info.workload) && !includes(Private::kReplies);
  }

  /// No `--with` includes these, so the receiver must always supply them.
  void list_unexportable() {
    for (const fs::path& link : files_.linked_folders())
      contents_.missing.push_back(fmt::format("{}, which was a link to a folder", link.string()));
    for (const SystemOption& option : system_ ? system_->options : std::vector<SystemOption>()) {
      if (option.secret && !option.optional)
        contents_.missing.push_back(fmt::format("The secret option {}", option.name));
    }
  }

  void list_left_out() {
    const auto list = [&](Private kind, const std::string& what) {
      if (!includes(kind)) contents_.left_out.push_back(fmt::format("{} (--with {})", what, to_text(kind)));
    };
    list(Private::kLogs, "The lines of logs");
    list(Private::kReplies, "The texts of replies and errors");
    if (!run_.info.components.empty()) list(Private::kRows, "The rows of databases");
    if (system_)
      list(Private::kCommands, system_->commands ? "The commands of system.yaml, and its comments"
                                                 : "The comments of system.yaml");
    if (lacks_commands()) contents_.missing.emplace_back("The commands in system/system.yaml");
    std::size_t others = 0;
    for (const auto& [to, file] : files_.all()) {
      if (!file.is_unrelated() || !files_.is_left_out(file)) continue;
      ++others;
      // Only the sender sees the notes. The issue has just a count, because a name can be private too.
      if (others <= kOtherFilesNamedMax)
        contents_.notes.push_back(fmt::format(
            "{} was left out. If the nodes or the client need it, add --with files", to.string()));
    }
    if (others > 0) list(Private::kFiles, plural(others, "other file") + " of the system's folder");
  }

  /// The options that only the commands use are as private as the commands.
  void withhold_options(Redactor& redactor) {
    Words values = env::words_without_node(*system_, run_.plan.system);
    for (const std::string& name : options_of_commands(yaml_value(load_yaml(system_->text, "").value()))) {
      redactor.learn_token(values[name]);
      run_.plan.system.options.erase(name);
      contents_.missing.push_back(fmt::format("The option {}, which only the commands use", name));
    }
  }

  Status write_file(const fs::path& to, const std::string& text) {
    contents_.included.push_back(to);
    const Status made = os::make_folder((draft_ / to).parent_path());
    return made.ok() ? os::replace_file(draft_ / to, text, os::Durable::kNo) : made;
  }

  Status copy_file(const fs::path& to, const File& file, const Redactor& redactor) {
    if (Status small = check_size(file.from, kFileMibMax); !small.ok()) return small;
    Result<std::string> text = os::read_file(file.from, kFileMibMax << 20U);
    if (!text.ok()) return invalid_argument(text.error().message);
    const bool is_description = files_.is_description(file);
    if (is_description && !includes(Private::kCommands))
      text = print_without_commands(yaml_value(load_yaml(system_->text, "").value()));
    const bool keeps_own = files_.is_shipped() || files_.is_wanted(file) || file.kind == Private::kData;
    std::string clean = redactor.clean_file(*text, keeps_own ? std::nullopt : env::syntax_of(file.from));
    // A mask would corrupt the file of a database.
    if (file.kind == Private::kData && clean != *text) {
      contents_.missing.push_back(fmt::format("{}, which was left out because it has a secret", to.string()));
      return {};
    }
    if (clean != *text)
      contents_.missing.push_back(fmt::format("The values that are {} in {}", kRedacted, to.string()));
    if (Status taken = is_description ? take_public_system(clean) : Status(); !taken.ok()) return taken;
    if (Status written = write_file(to, clean); !written.ok()) return written;
    keep_executable(file.from, draft_ / to);
    return {};
  }

  Status write_files(const Redactor& redactor) {
    const fs::path project = files_.place_of_outside();
    bool lacks_project = false;
    for (const auto& [to, file] : files_.all()) {
      if (!files_.is_left_out(file)) {
        if (Status copied = copy_file(to, file, redactor); !copied.ok()) return copied;
      } else if (file.kind == Private::kApplication && !kind_of(file.from) && is_within(to, project)) {
        lacks_project = true;  // The ordinary files of a project are too many to list.
      } else if (!file.is_unrelated()) {
        contents_.missing.push_back(
            fmt::format("{}, which was left out (--with {})", to.string(), to_text(*file.kind)));
      }
    }
    if (lacks_project)
      contents_.missing.push_back(fmt::format("The application's other files, in {}", project.string()));
    for (const SystemNeed& need : system_ ? system_->needs : std::vector<SystemNeed>()) {
      const Words words = env::words_without_node(*system_, run_.plan.system);
      contents_.missing.push_back(
          redactor.clean(fmt::format("{}: {}", fill_in(need.what, words), fill_in(need.install, words))));
    }
    return {};
  }

  /// Points the exported system.yaml at the exported files. It then replaces the run's description, so that
  /// the script and the steps show only what the receiver has.
  Status take_public_system(std::string& yaml) {
    for (const auto& [written, path] : files_.moved_paths()) yaml = with_path(std::move(yaml), written, path);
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
    for (auto& [name, value] : run_.plan.system.options) value = redactor.secrets().mask_setting(name, value);
    clean_command();
    return {};
  }

  /// Makes the command that repeats the run fit the export.
  void clean_command() {
    // The flags that follow --plan name the sender's own machines and clusters.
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
  }

  Status write_plan_and_report(const Redactor& redactor) {
    if (system_) run_.plan.system.folder = draft_ / env::kSystemCopy;
    Result<report::ReportInput> input = campaign::report_input(run_);
    if (!input.ok()) return input.error();
    input->plan_text =
        redactor.clean_file(campaign::print_plan_in(draft_, run_.plan), env::Syntax::kSettings);
    input->options = run_.plan.system.options;
    input->log_lines = run_.verdict.log_lines;
    const Result<std::string> html = report::render_report(*input);
    const Status status =
        html.ok() ? os::replace_file(draft_ / report::file_names::kReport, *html) : html.error();
    return status.ok() ? os::replace_file(draft_ / report::file_names::kPlanGiven, input->plan_text) : status;
  }

  [[nodiscard]] std::map<std::int64_t, Value> public_calls() const {
    // A request would give away the private command or value that it was made from.
    if (lacks_commands() || lacks_values()) return {};
    std::map<std::int64_t, Value> kept;
    for (auto [position, calls] : calls_) {
      if (calls.as_list() == nullptr) continue;
      for (Value& call : *calls.as_list()) {
        if (!includes(Private::kReplies)) set_detail(call, "reply", "");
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
    std::size_t faults_max = kFaultsToldMax;
    if (shrunk) faults_max = run_.faults.size() <= kRepeatsToldMax ? kRepeatsToldMax : shrunk->faults;
    Issue issue{{run_, system_ ? &*system_ : nullptr, public_calls(), faults_max}, shrunk};
    for (auto& [position, calls] : issue.scenario.calls) redactor.clean(calls);
    for (const env::Component& component : files_.application().components)
      issue.images.push_back(fmt::format("{}: {}", component.name,
                                         component.image.empty() ? "built from source" : component.image));
    if (!includes(Private::kLogs)) return issue;
    const std::vector<const report::FaultRecord*> faults = issue.scenario.faults();
    issue.log_lines = campaign::unusual_log_lines(run_.directory, run_.history, run_.info.node_names,
                                                  faults.empty() ? Duration() : faults.front()->asked,
                                                  run_.shown_at() + campaign::kLogDelay * 2);
    // One error may come for each of many files, so only two lines of a kind stay.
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
  PrivateFiles files_;
  Contents contents_;
  const fs::path draft_;
  const ExportOptions& options_;
  /// The requests that the client has reported, by the position of their operation in the history.
  const std::map<std::int64_t, Value> calls_ = campaign::read_requests(run_.directory);
  std::optional<SystemDescription> system_ = files_.system();  ///< take_public_system replaces it.
};

Result<Contents> write_draft(FailedRun run, const fs::path& draft, const ExportOptions& options) {
  // This comes before take_shrunk, because `--system` has named the folder only in the original run.
  const fs::path origin = run.info.system_folder.empty() ? run.directory / run.plan.system.folder
                                                         : normal_path(run.info.system_folder);
  Contents contents;
  const std::optional<ShrinkResult> shrunk = take_shrunk(run, contents);
  if (Status allowed = options.verify ? check_verifiable(run) : Status(); !allowed.ok())
    return allowed.error();
  if (Status small = check_size(run.directory / campaign::kRequestsFile, kRequestsMibMax); !small.ok())
    return small.error();
  Result<PrivateFiles> files = PrivateFiles::of_run(run, origin, draft, options.with);
  if (!files.ok()) return files.error();
  return Exporter(std::move(run), *std::move(files), std::move(contents), draft, options).write(shrunk);
}

}  // namespace

Result<Contents> export_run(FailedRun run, const fs::path& folder, const ExportOptions& options) {
  std::error_code error;
  const fs::path target = fs::weakly_canonical(normal_path(fs::absolute(folder)), error);
  if (fs::exists(target, error) && !(fs::is_directory(target, error) && fs::is_empty(target, error)))
    return invalid_argument(
        fmt::format("{} exists already. Remove it, or name another folder with --output", folder.string()));
  // The draft lies beside the target, so that a rename can make the whole folder appear at once.
  const fs::path draft = target.parent_path() / fmt::format(".export-{}", ::getpid());
  if (Status made = os::make_folder(draft); !made.ok()) return invalid_argument(made.error().message);
  Result<Contents> contents = write_draft(std::move(run), draft, options);
  if (contents.ok()) fs::rename(draft, target, error);
  if (contents.ok() && error) contents = os::path_error("write", target, error.value());
  fs::remove_all(draft, error);
  return contents;
}

}  // namespace ordeal::reproduce
