#include "controller/campaign/new_system.h"

#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/campaign/shipped_files.h"
#include "controller/store/store.h"
#include "controller/systems/application/read_application.h"
#include "controller/systems/external/included_clients.h"
#include "nemesis/faults/remote_fault.h"
#include "os/files.h"
#include "workloads/options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <climits>
#include <map>

namespace ordeal::campaign {
namespace {

namespace fs = std::filesystem;
using SourceKind = ApplicationSource::Kind;
using FileTexts = std::map<std::string, std::string>;

/// `origin` is where the template's files come from.
Result<FileTexts> with_name(FileTexts files, const std::string& name, const fs::path& origin) {
  constexpr std::string_view kNameLine = "\nname: starter\n";
  std::string& description = files["system.yaml"];
  const std::size_t line = description.find(kNameLine);
  if (line == std::string::npos)
    return Error{ErrorCode::kInternal,
                 fmt::format("the template in {} is missing. Install Ordeal again", origin.string())};
  description.replace(line, kNameLine.size(), fmt::format("\nname: {}\n", quoted_yaml(name)));
  return files;
}

Result<FileTexts> read_client_template(const std::string& like, const std::string& name) {
  const std::vector<std::string_view>& names = env::included_client_names();
  if (std::ranges::count(names, like) == 0)
    return invalid_argument(
        fmt::format("--like is '{}'; allowed: {}{}", terminal_text(like), fmt::join(names, ", "),
                    like == "mariadb" ? ". For MariaDB, use mysql" : did_you_mean(like, names)));
  const fs::path file = fs::path(shipped_systems_folder()) / "clients/templates" / (like + ".yaml");
  const Result<std::string> text = os::read_file(file);
  return with_name({{"system.yaml", text.ok() ? *text : ""}}, name, file);
}

/// By their names. All are read first, so that a broken installation leaves no half of a folder.
Result<std::map<std::string, std::string>> read_starter(const std::string& name) {
  const fs::path starter = fs::path(shipped_systems_folder()) / "starter";
  std::map<std::string, std::string> files;
  std::error_code error;
  for (fs::directory_iterator at(starter, error), end; !error && at != end; at.increment(error)) {
    if (std::error_code ignored; !at->is_regular_file(ignored)) continue;
    Result<std::string> text = os::read_file(at->path());
    if (!text.ok()) return text.error();
    files[at->path().filename().string()] = *std::move(text);
  }
  return with_name(std::move(files), name, starter);
}

fs::path whole_path(const fs::path& path) {
  std::error_code ignored;  // Ignored: writing there reports it.
  return (fs::weakly_canonical(fs::absolute(path, ignored), ignored) / "").lexically_normal().parent_path();
}

Status check_vacant(const fs::path& folder) {
  std::error_code error;
  const fs::path whole = whole_path(folder);
  if (!fs::exists(whole, error) || (fs::is_directory(whole, error) && fs::is_empty(whole, error))) return {};
  return invalid_argument(fmt::format("{} exists and is not an empty folder. Choose another name",
                                      terminal_text(folder.string(), PATH_MAX)));
}

Status write_files(const fs::path& folder, const FileTexts& files) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) return os::path_error("create", folder, error.value());
  for (const auto& [name, text] : files) {
    if (Status written = os::replace_file(folder / name, text); !written.ok()) return written;
  }
  return {};
}

bool is_compose_file(const fs::path& file) {
  const Result<std::string> bytes = os::read_file(file);
  const std::string text = "\n" + (bytes.ok() ? to_utf8(*bytes).value_or("") : "");
  const Result<YamlNode> root = load_yaml(text, "", {.is_foreign = true});
  const auto has_key = [&](const char* key) {
    if (root.ok()) return root->find(key) != nullptr;
    // It has several documents, or an error that its own tool explains best.
    return text.find(fmt::format("\n{}:", key)) != std::string::npos;
  };
  return !has_key("apiVersion") && (has_key("services") || has_key("include"));
}

Result<ApplicationSource> source_at(fs::path from) {
  std::error_code error;
  if (!fs::exists(from, error))
    return invalid_argument(fmt::format("--from {} does not exist. Name a compose file, a chart or manifests",
                                        terminal_text(from.string(), PATH_MAX)));
  from = whole_path(from);
  if (from.filename() == "Chart.yaml") from = from.parent_path();
  if (fs::exists(from / "Chart.yaml", error) || from.extension() == ".tgz")
    return ApplicationSource{SourceKind::kChart, {from}};
  for (const char* name : {"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}) {
    if (fs::exists(from / name, error)) from /= name;
  }
  if (!is_compose_file(from)) return ApplicationSource{SourceKind::kManifests, {from}};
  ApplicationSource source{SourceKind::kCompose, {from}};
  // `docker compose up` reads this one too.
  const bool is_usual = from.stem() == "compose" || from.stem() == "docker-compose";
  for (const char* name : {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                           "docker-compose.override.yaml"}) {
    if (is_usual && source.paths.size() == 1 && fs::exists(from.parent_path() / name, error))
      source.paths.push_back(from.parent_path() / name);
  }
  return source;
}

std::string yaml_list(const std::vector<std::string>& words) {
  std::vector<std::string> quoted(words.size());
  std::ranges::transform(words, quoted.begin(), [](const std::string& word) { return quoted_yaml(word); });
  return fmt::format("[{}]", fmt::join(quoted, ", "));
}

std::string source_lines(const ApplicationSource& source, const fs::path& folder) {
  std::vector<std::string> paths;
  paths.reserve(source.paths.size());
  for (const fs::path path : source.paths)
    paths.push_back(quoted_yaml(path.lexically_relative(folder).string()));
  const std::string list = paths.size() == 1 ? paths.front() : fmt::format("[{}]", fmt::join(paths, ", "));
  std::string text =
      source.kind == SourceKind::kChart
          ? fmt::format("chart: {{path: {}, values: []}}", list)
          : fmt::format("{}: {}", source.kind == SourceKind::kCompose ? "compose" : "manifests", list);
  if (!source.allowed.empty())
    text +=
        fmt::format("\nallow: {}  # its Role shows that it uses the API server", yaml_list(source.allowed));
  if (source.left_out.empty()) return text;
  return fmt::format("{}\nleave_out: {}  # a private copy cannot contain these", text,
                     yaml_list(source.left_out));
}

std::string application_text(const std::string& name, const std::string& source, const env::Entry& entry,
                             const std::vector<std::string>& others) {
  return fmt::format(
      "# An application. docs/guides/your-application.md explains this file.\n"
      "version: 1\nname: {}\n{}\n"
      "entry: [{}]  # the components that take requests\n"
      "other_entries: {}  # a run tries these if its load reaches no other component\n\n"
      "# Without a client, Ordeal sends GET requests, and checks availability and recovery.\n"
      "options: {{port: {}, path: {}{}, hostname: localhost{}}}\n\n"
      "# To check the data too, remove the # from these lines, and adapt the request. It must store $MARK.\n"
      "#commands:\n"
      "#  write: >\n"
      "#    curl -fsSL{} --max-redirs 0 -H \"Host: localhost\" \"$URL/orders\" -d \"customer=$MARK\"\n\n"
      "# If a write that fails must be all or nothing too, add `atomic: true` beside `write`.\n\n"
      "# For more than commands can do, adapt client.py, and use these lines in their place:\n"
      "# client: [python3, client.py, \"{{{{port}}}}\"]\n"
      "# workloads: {{set: set-full}}\n",
      quoted_yaml(name), source, quoted_yaml(entry.component), yaml_list(others), entry.port,
      quoted_yaml(entry.path.empty() ? "/" : entry.path),
      // Many APIs have no page at the root, or want a login for it.
      entry.path.empty() ? R"(, status: "200-399,401-404")" : ", status: 200-399",
      entry.uses_tls ? R"(, https: "yes")" : "", entry.uses_tls ? "k" : "");
}

}  // namespace

Status write_starter(const fs::path& folder, const std::string& like) {
  if (Status vacant = check_vacant(folder); !vacant.ok()) return vacant;
  const std::string name = report::directory_name(whole_path(folder).filename().string());
  const auto files = like.empty() ? read_starter(name) : read_client_template(like, name);
  return files.ok() ? write_files(folder, *files) : Status(files.error());
}

Result<NewApplication> write_application(const fs::path& folder, const fs::path& from) {
  if (Status vacant = check_vacant(folder); !vacant.ok()) return vacant.error();
  Result<ApplicationSource> source = source_at(from);
  if (!source.ok()) return source.error();
  const std::string name = report::directory_name(whole_path(folder).filename().string());
  Result<env::Application> application = env::read_application(*source, "/", name);
  if (!application.ok()) return application.error();
  const Result<std::string> client =
      os::read_file(fs::path(shipped_systems_folder()) / "starter/application/client.py");
  if (!client.ok()) return Error{ErrorCode::kInternal, client.error().message + ". Install Ordeal again"};
  source->left_out.assign(application->dispensable.begin(), application->dispensable.end());
  if (!source->left_out.empty()) application = env::read_application(*source, "/", name);
  if (!application.ok()) return application.error();
  if (application->has_role) source->allowed = {std::string(kApiServer)};
  env::Entry& entry = application->entries.front();
  const bool is_port_known = entry.port != 0;
  if (!is_port_known) entry.port = 80;
  std::vector<std::string> others;
  for (const env::Entry& other : application->entries) {
    if (&other != &entry) others.push_back(fmt::format("{}:{}", other.component, other.port));
  }
  const std::string text = application_text(name, source_lines(*source, whole_path(folder)), entry, others);
  if (Status written = write_files(folder, {{"system.yaml", text}, {"client.py", *client}}); !written.ok())
    return written.error();
  return NewApplication{application->environment,
                        entry.component,
                        fmt::format("{} at port {}", entry.path.empty() ? "/" : entry.path, entry.port),
                        application->refusal,
                        source->left_out,
                        others,
                        is_port_known};
}

}  // namespace ordeal::campaign
