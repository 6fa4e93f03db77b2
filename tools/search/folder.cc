#include "tools/search/folder.h"

#include "controller/campaign/plan_file.h"
#include "controller/plan/expectations.h"
#include "controller/store/document.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/private_folder.h"

#include <fmt/format.h>

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>

namespace ordeal::search {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRecords = "runs";
constexpr const char* kProblems = "problems";
constexpr const char* kLegacy = "earlier";
constexpr const char* kNumbers = "numbers.json";
/// Of the runs that proved nothing, so that their cause can be looked up.
constexpr int kUnprovenKept = 5;
/// Far above any that a search writes. To parse one takes about fifty times its size.
constexpr std::uint64_t kRecordBytesMax = std::uint64_t{16} << 20U;

/// Only a run's folder is ever removed, whatever a record says.
bool is_kept_run(const fs::path& run) {
  return run.parent_path() == "kept/search" && run.filename().string().find('.') == std::string::npos &&
         run.has_filename();
}

/// A link to a removed run would make a copy of the search's folder fail.
void remove_dead_links(const fs::path& store) {
  for (const fs::path& link : {store / "latest", store / "search" / "latest", store / "current"}) {
    if (std::error_code ignored; fs::is_symlink(link, ignored) && !fs::exists(link, ignored))
      fs::remove(link, ignored);
  }
}

}  // namespace

fs::path Folder::place_of(const std::string& name, const std::string& identity) {
  return fs::path("search") / report::directory_name(name) /
         fmt::format("{:016x}", stable_hash(identity)).substr(0, 12);
}

Result<Folder> Folder::open(const fs::path& path, std::optional<std::string> system,
                            const env::Secrets& secrets) {
  for (const char* part : {kRecords, kProblems}) {
    if (Status made = report::make_store_folder(path / part); !made.ok()) return made.error();
  }
  os::Fd lock(::open((path / ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!lock.open()) return os::path_error("write", path / ".lock", errno);
  // Workers do not inherit this kind of lock, so it ends with the search.
  if (::lockf(lock.get(), F_TLOCK, 0) != 0)
    return invalid_argument(fmt::format(
        "another search is using {}. Use --jobs to search faster, or another --store", path.string()));
  return Folder(path, std::move(system), std::make_shared<env::Secrets>(secrets), std::move(lock));
}

fs::path Folder::plan_of(const Problem& problem, std::size_t route) const {
  return path_ / kProblems /
         fmt::format("{}{}.yaml", problem.number, route == 0 ? "" : fmt::format("-{}", route + 1));
}

Status Folder::write_record(const Record& record) const {
  return campaign::write_settings(path_ / kRecords / fmt::format("{:06}.json", record.job.number),
                                  print_record(record), *secrets_);
}

Result<Record> Folder::read_file(const fs::path& file) const {
  const Result<std::string> text = os::read_file(os::exact_path(file), kRecordBytesMax);
  Result<Record> record = text.ok() ? parse_record(*text, system_) : text.error();
  // A merge of shards has no system to ask for its secrets.
  const Result<std::string> published =
      os::exact_path(file) == file ? text : os::read_file(file, kRecordBytesMax);
  if (record.ok() && published.ok() && *published != *text) {
    const Plan plan = record->job.plan();
    for (const auto& [name, value] : plan.system.options) {
      if (published->find(value) == std::string::npos) secrets_->learn(value);
    }
  }
  return record;
}

Result<Record> Folder::read_record(std::uint64_t number) const {
  return read_file(path_ / kRecords / fmt::format("{:06}.json", number));
}

Result<std::vector<Record>> Folder::read_files(const fs::path& folder) const {
  std::vector<Record> records;
  for (const fs::path& file : os::list_folder(folder)) {
    if (file.extension() != ".json") continue;
    Result<Record> record = read_file(file);
    if (!record.ok())
      return invalid_argument(fmt::format("cannot read {}: {}. To continue without that run, remove the file",
                                          file.string(), record.error().message));
    records.push_back(*std::move(record));
  }
  return records;
}

Result<std::vector<Record>> Folder::read_records() const {
  Result<std::vector<Record>> records = read_files(path_ / kRecords);
  if (records.ok()) std::ranges::stable_sort(*records, {}, &Record::ended);
  return records;
}

Status Folder::load(Planner& planner) const {
  Result<std::vector<Record>> legacy = read_files(path_ / kLegacy);
  Result<std::vector<Record>> records = legacy.ok() ? read_records() : legacy.error();
  if (!records.ok()) return records.error();
  // Ignored: earlier releases have no such file, and the problems then get their numbers now.
  const Result<std::string> text = os::read_file(path_ / kNumbers, kRecordBytesMax);
  const Result<Numbers> numbers =
      text.ok() ? report::parse_document_as<Numbers>(*text, kNumbers) : text.error();
  planner.inherit(numbers.ok() ? *numbers : Numbers(), *std::move(legacy));
  planner.add(*std::move(records));
  return {};
}

std::vector<Folder> Folder::versions() const {
  // A copy of the store has lost the times of its files.
  std::multimap<WallTime, fs::path, std::greater<>> by_end;
  for (const fs::path& version : os::list_folder(path_.parent_path())) {
    const std::vector<fs::path> files = os::list_folder(version / kRecords);
    const auto last = std::ranges::find_last(files, ".json", &fs::path::extension);
    if (last.empty()) continue;
    // Loading it tells the user of a damaged record.
    const Result<Record> record = read_file(last.front());
    by_end.emplace(record.ok() ? record->ended : os::now().wall, version);
  }
  std::vector<Folder> folders;
  for (const auto& [end, path] : by_end) folders.push_back(other(path));
  return folders;
}

Result<Folder> Folder::begin_anew(const std::vector<Record>& legacy) && {
  std::error_code error;
  if (!os::list_folder(path_ / kRecords).empty()) {
    int number = 1;
    while (fs::exists(fmt::format("{}-{}", path_.string(), number), error)) ++number;
    fs::rename(path_, fmt::format("{}-{}", path_.string(), number), error);
  } else {
    fs::remove_all(path_ / kLegacy, error);
    if (!error) fs::remove(path_ / kNumbers, error);
  }
  if (error) return os::path_error("replace", path_, error.value());
  lock_ = os::Fd();
  Result<Folder> fresh = open(path_, system_, *secrets_);
  Status status = fresh.ok() ? report::make_store_folder(path_ / kLegacy) : fresh.error();
  for (std::size_t i = 0; i < legacy.size() && status.ok(); ++i)
    status = campaign::write_settings(path_ / kLegacy / fmt::format("{:06}.json", i + 1),
                                      print_record(legacy[i]), *secrets_, os::Durable::kNo);
  if (!status.ok()) return status.error();
  return fresh;
}

std::vector<Job> Folder::read_earlier_problems() const {
  std::vector<Job> jobs;
  for (const fs::path& version : os::list_folder(path_.parent_path())) {
    for (const fs::path& file : os::list_folder(version / kProblems)) {
      if (file.extension() != ".json") continue;
      // Ignored: its plan may not fit this version.
      if (Result<Record> record = read_file(file); record.ok() && (version != path_ || record->is_migrated))
        jobs.push_back(std::move(record->job));
    }
  }
  return jobs;
}

Status Folder::write_problems(const Planner& planner) const {
  std::set<fs::path> written;
  for (const Problem& problem : planner.problems()) {
    for (std::size_t route = 0; route < problem.routes.size(); ++route) {
      Record record;
      record.job = problem.routes[route].shrunk.job;
      fs::path file = plan_of(problem, route);
      Plan plan = record.job.plan();
      plan.name = "problem-" + file.stem().string();
      // One whole pass is enough to prove something.
      plan.expect_faults = faults_expected(plan) / plan.rounds_repeat;
      Status status = campaign::write_settings(*written.insert(file).first,
                                               campaign::print_plan_in(file.parent_path(), plan), *secrets_,
                                               os::Durable::kNo);
      if (status.ok())
        status = campaign::write_settings(*written.insert(file.replace_extension(".json")).first,
                                          print_record(record), *secrets_, os::Durable::kNo);
      if (!status.ok()) return status;
    }
  }
  // Two problems may turn out to be one.
  for (const fs::path& file : os::list_folder(path_ / kProblems)) {
    const bool is_ours = file.stem().string().find_first_not_of("0123456789-") == std::string::npos;
    if (std::error_code ignored; is_ours && !written.contains(file)) fs::remove(file, ignored);
  }
  return os::replace_file(path_ / kNumbers, report::print_document(JsonFields::write(planner.numbers())),
                          os::Durable::kNo);
}

void Folder::copy_run(const Folder& from, const std::string& run, const Record& record) const {
  std::error_code ignored;  // Ignored: the page then says that the run was not kept.
  if (!is_kept_run(run) || !is_kept_run(record.run) || !fs::is_directory(from.path_ / run, ignored) ||
      fs::exists(path_ / record.run, ignored))
    return;
  fs::create_directories(path_ / record.run, ignored);
  fs::copy(from.path_ / run, path_ / record.run,
           fs::copy_options::recursive | fs::copy_options::skip_symlinks, ignored);
}

void Folder::prune(const std::deque<Record>& records, const std::vector<Problem>& problems,
                   const std::vector<Doubt>& doubts, std::uint64_t bytes_max) const {
  std::vector<const Record*> by_worth;
  by_worth.reserve(problems.size() + records.size());
  for (const Problem& problem : problems) {
    for (const Route& route : problem.routes) by_worth.push_back(route.shrunk.example.record);
  }
  for (const Doubt& doubt : doubts) by_worth.push_back(doubt.record);
  for (auto record = records.rbegin(); record != records.rend(); ++record) by_worth.push_back(&*record);
  std::set<const Record*> seen;
  int unproven = 0;
  for (const Record* record : by_worth) {
    std::error_code ignored;
    if (!seen.insert(record).second || !is_kept_run(record->run) || !fs::exists(path_ / record->run, ignored))
      continue;
    const bool is_unproven = record->verdict != report::RunVerdict::kValid || record->has_doubt();
    const bool is_wanted = record->failed() || std::ranges::count(doubts, record, &Doubt::record) > 0 ||
                           (is_unproven && ++unproven <= kUnprovenKept);
    if (is_wanted && record->bytes <= bytes_max) {
      bytes_max -= record->bytes;
    } else {
      fs::remove_all(path_ / record->run, ignored);
    }
  }
  remove_dead_links(kept());
}

void Folder::remove_unrecorded(const std::deque<Record>& records) const {
  for (const fs::path& run : os::list_folder(kept() / "search")) {
    const fs::path name = run.lexically_relative(path_);
    if (std::error_code ignored; std::ranges::find(records, name.string(), &Record::run) == records.end())
      fs::remove_all(run, ignored);
  }
  remove_dead_links(kept());
}

}  // namespace ordeal::search
