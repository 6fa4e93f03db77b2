#include "tools/reproduce/private_files.h"

#include "common/yaml/document.h"
#include "controller/campaign/shipped_files.h"
#include "controller/plan/system_kind.h"
#include "controller/store/store.h"
#include "controller/systems/external/own_parts.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/system_under_test.h"
#include "os/files.h"
#include "os/private_folder.h"
#include "tools/reproduce/public_system.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

namespace fs = std::filesystem;

/// The files that were outside the system's folder go into this subfolder of the exported one.
constexpr const char* kApplicationFolder = "application";

/// An application's project also leaves out what Git ignores, such as the outputs of its build.
Result<env::IgnoreRules> ignore_rules_of(const fs::path& folder, std::optional<Private> kind) {
  Result<env::IgnoreRules> rules = env::IgnoreRules::of_folder(folder);
  if (!rules.ok() || kind != Private::kApplication) return rules;
  if (const Result<std::string> git = os::read_file(folder / ".gitignore"); git.ok())
    rules->add_patterns(*git);
  return rules;
}

}  // namespace

fs::path normal_path(const fs::path& path) {
  return (path / "").lexically_normal().parent_path();
}

bool is_within(const fs::path& path, const fs::path& folder) {
  const fs::path relative = path.lexically_relative(folder);
  return !relative.empty() && *relative.begin() != "..";
}

Result<PrivateFiles> PrivateFiles::of_run(const FailedRun& run, fs::path origin, fs::path draft,
                                          std::set<Private> with) {
  PrivateFiles files(std::move(origin), std::move(draft), std::move(with));
  const auto& kind = system_kind(run.plan);
  if (kind.has_folder) {
    if (Status read = files.read_system(run); !read.ok()) return read.error();
  }
  // An attached deployment has the user's data, and a program on pipes is the user's own.
  files.is_shipped_ = !run.is_attached() && !kind.runs_on_pipes && files.equals_shipped_system();
  if (files.is_shipped_) {
    files.with_.insert(
        {Private::kCommands, Private::kFiles, Private::kLogs, Private::kReplies, Private::kRows});
  } else if (files.system_) {
    files.classify(run.plan.system);
  }
  if (files.with_.contains(Private::kData))
    files.add_folder(os::exact_path(run.directory / report::file_names::kSavedData),
                     report::file_names::kSavedData, Private::kData);
  return files;
}

Status PrivateFiles::read_system(const FailedRun& run) {
  if (std::error_code ignored; !fs::is_directory(origin_, ignored))  // Ignored: it is then unreadable.
    return invalid_argument(fmt::format(
        "the system's folder {} is gone, and its env files are needed to mask their values. Name it with "
        "--system. If it had none, name the run's copy, which is its folder `system`",
        origin_.string()));
  const fs::path copy = os::exact_path(run.directory / env::kSystemCopy);
  description_ = env::find_system_file(copy).value_or(copy / "system.yaml");
  const Result<std::string> text = os::read_file(description_);
  Result<SystemDescription> system = text.ok() ? parse_system(*text, description_.string()) : text.error();
  if (!system.ok()) return invalid_argument(system.error().message);
  system_ = *std::move(system);
  // The copy comes first, because it has the files as they were in the run.
  add_folder(copy, env::kSystemCopy, std::nullopt);
  add_folder(origin_, env::kSystemCopy, std::nullopt, /*is_original=*/true);
  return system_->source ? read_application(run.plan.system) : Status();
}

Status PrivateFiles::read_application(SystemPlan plan) {
  outside_ = find_outside();
  if (!outside_.empty()) add_folder(outside_, place_of(outside_), Private::kApplication);
  for (const std::string& written : application_paths()) mark(resolve(written), Private::kApplication);
  plan.folder = origin_;
  plan.is_attached = true;  // Nothing is started, so nothing needs to be isolated.
  Result<env::Application> application = env::application_of(*system_, plan);
  if (!application.ok())
    return invalid_argument(fmt::format("the application's files are needed to mask their secrets. {}",
                                        application.error().message));
  application_ = *std::move(application);
  if (system_->source->kind != ApplicationSource::Kind::kCompose) return {};
  for (const std::string& file : application_.secret_files) mark(normal_path(file), Private::kEnv);
  return {};
}

/// Returns the paths as system.yaml has them.
std::vector<std::string> PrivateFiles::application_paths() const {
  if (!system_ || !system_->source) return {};
  std::vector<std::string> paths = system_->source->paths;
  paths.insert(paths.end(), system_->source->values.begin(), system_->source->values.end());
  return paths;
}

/// The files refer to each other by relative paths, so the export takes the nearest folder that has them all.
fs::path PrivateFiles::find_outside() const {
  fs::path outside;
  for (const std::string& written : application_paths()) {
    const fs::path path = resolve(written);
    if (is_within(path, origin_)) continue;
    std::error_code ignored;  // Ignored: what is gone counts as a file.
    const fs::path folder = fs::is_directory(path, ignored) ? path : path.parent_path();
    if (outside.empty()) outside = folder;
    while (!is_within(folder, outside)) outside = outside.parent_path();
  }
  return outside;
}

std::vector<std::pair<std::string, std::string>> PrivateFiles::moved_paths() const {
  std::vector<std::pair<std::string, std::string>> moved;
  for (const std::string& written : application_paths()) {
    const fs::path path = resolve(written);
    if (!is_within(path, origin_) || fs::path(written).is_absolute())
      moved.emplace_back(written, place_of(path).lexically_relative(env::kSystemCopy));
  }
  return moved;
}

/// Adds the files below `from`, but replaces none that is listed already. The original folder may have
/// changed since the run, so it adds only its private files, which the copy lacks.
void PrivateFiles::add_folder(const fs::path& from, const fs::path& to, std::optional<Private> kind,
                              bool is_original) {
  const Result<env::IgnoreRules> rules = ignore_rules_of(from, kind);
  std::error_code error;  // Ignored: a folder that is gone has no files.
  for (fs::recursive_directory_iterator at(from, fs::directory_options::skip_permission_denied, error), end;
       at != end; at.increment(error)) {
    const fs::path relative = at->path().lexically_relative(from);
    const bool is_folder = at->is_directory(error);
    const bool is_ignored =
        (rules.ok() && rules->covers(relative, is_folder)) || relative.filename() == "__pycache__";
    // An application's project may contain the store, the export and the system's folder.
    if (report::is_store_entry(at->path()) || at->path() == draft_ || at->path() == origin_ ||
        (is_folder && is_ignored)) {
      at.disable_recursion_pending();
      continue;
    }
    if (is_folder) {
      if (at->is_symlink(error) && !is_original) linked_folders_.push_back(to / relative);
      continue;
    }
    // An ignored file is still listed if it is private, because its values must be masked elsewhere.
    const std::optional<Private> own = kind_of(at->path());
    if (at->is_regular_file(error) && (own || !(is_original || is_ignored)))
      files_.try_emplace(to / relative, File{at->path(), own && kind != Private::kData ? own : kind});
  }
}

/// Gives `kind` to a file, or to those files of a folder that have no kind yet. The files beside system.yaml
/// are left to `classify`, because the client is among them.
void PrivateFiles::mark(const fs::path& path, Private kind) {
  const fs::path place = place_of(path);
  std::error_code ignored;  // Ignored: it is then listed as missing.
  if (!fs::is_directory(path, ignored)) files_.try_emplace(place, File{path, kind});
  for (auto& [to, file] : files_) {
    if (to == place || (is_within(to, place) && !file.kind && to.parent_path() != env::kSystemCopy))
      file.kind = kind;
  }
}

/// Returns where the export has a file that system.yaml names.
fs::path PrivateFiles::place_of(const fs::path& path) const {
  if (is_within(path, origin_)) return normal_path(env::kSystemCopy / path.lexically_relative(origin_));
  return normal_path(fs::path(env::kSystemCopy) / kApplicationFolder /
                     (is_within(path, outside_) ? path.lexically_relative(outside_) : path.filename()));
}

/// It compares the contents, because a user's changed copy may have the same name. A built-in protocol has no
/// files, and so counts as shipped.
bool PrivateFiles::equals_shipped_system() const {
  const fs::path shipped = campaign::shipped_systems_folder() / origin_.filename();
  return std::ranges::all_of(files_, [&](const auto& entry) {
    const Result<std::string> text =
        os::read_file(shipped / entry.first.lexically_relative(env::kSystemCopy));
    return text.ok() && *text == text_of(entry.second.from);
  });
}

/// Afterwards, only system.yaml and the files that start the nodes and the client have no kind.
void PrivateFiles::classify(const SystemPlan& plan) {
  std::map<fs::path, fs::path> open;
  for (const auto& [to, file] : files_) {
    if (!file.kind && !is_description(file)) open[to.lexically_relative(env::kSystemCopy)] = file.from;
  }
  const Value tree = yaml_value(load_yaml(system_->text, "").value());
  Value::List settings;
  for (const char* key : {"node", "roles", "client", "workloads", "faults", "lists"})
    settings.push_back(tree.member(key));
  const Words words = env::words_without_node(*system_, plan, "{{folder}}");
  const std::set<fs::path> starting = files_named_by(settings, words, open);
  const std::set<fs::path> of_commands =
      files_named_by(tree.member("commands"), words, open, /*by_any_word=*/true);
  const std::set<fs::path> mentioned = files_mentioned_in(starting, open);
  // If the compose file is in the system's folder, the other files there are its project.
  const bool includes_project = system_->source && outside_.empty() && with_.contains(Private::kApplication);
  for (const auto& [path, from] : open) {
    File& file = files_.at(env::kSystemCopy / path);
    file.is_mentioned = mentioned.contains(path);
    if (starting.contains(path)) {
      file.kind = kind_of_named(from);
    } else if (of_commands.contains(path)) {
      file.kind = Private::kCommands;
    } else {
      file.kind = file.is_mentioned ? kind_of_named(from).value_or(Private::kFiles) : Private::kFiles;
    }
    if (file.kind == Private::kFiles && includes_project) file.kind = Private::kApplication;
  }
}

}  // namespace ordeal::reproduce
