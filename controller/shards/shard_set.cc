#include "controller/shards/shard_set.h"

#include "checkers/formats/json_text.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <set>

namespace ordeal::cli {
namespace {

constexpr std::size_t kMissingShardsNamedMax = 20;

std::set<std::filesystem::path> shard_record_files(const std::filesystem::path& store) {
  std::set<std::filesystem::path> files;
  std::error_code error;  // Ignored: the shards of a store that cannot be read are missing.
  for (std::filesystem::directory_iterator at(store / kShardsFolder, error), end; !error && at != end;
       at.increment(error)) {
    if (at->path().extension() == ".json" && !at->path().filename().string().starts_with('.'))
      files.insert(at->path());
  }
  return files;
}

/// In words. Empty: they are shards of the same command.
std::string shard_difference(const ShardRecord& a, const ShardRecord& b) {
  if (a.command != b.command) return fmt::format("the command ({} and {})", a.command, b.command);
  if (a.shard.count != b.shard.count)
    return fmt::format("the number of shards ({} and {})", a.shard.count, b.shard.count);
  std::set<std::string> names;
  for (const auto& [one, other] : {std::pair(&a.work, &b.work), std::pair(&b.work, &a.work)}) {
    for (const auto& [name, value] : *one) {
      if (!other->contains(name) || other->at(name) != value) names.insert(name);
    }
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

/// Requires: sorted by index.
Status check_shards_belong_together(const std::vector<FoundShard>& shards) {
  for (const FoundShard& shard : shards) {
    if (shard.record.build != shard_build())
      return invalid_argument(fmt::format(
          "{} was written by Ordeal {}, but this is {}. Run all shards and the merge with the same build",
          shard.file.string(), shard.record.build, shard_build()));
    if (const std::string words = shard_difference(shards.front().record, shard.record); !words.empty())
      return invalid_argument(
          fmt::format("{} and {} are not shards of the same command. They differ in: {}. Run the odd shard "
                      "again, or remove its record",
                      shards.front().file.string(), shard.file.string(), words));
  }
  const auto twice = std::adjacent_find(shards.begin(), shards.end(), [](const auto& a, const auto& b) {
    return a.record.shard.index == b.record.shard.index;
  });
  if (twice == shards.end()) return {};
  return invalid_argument(fmt::format("shard {}/{} is there twice, in {} and in {}. Give only one of them",
                                      twice->record.shard.index, twice->record.shard.count,
                                      twice->store.string(), (twice + 1)->store.string()));
}

void add_shard_gaps(ShardSet& set) {
  const std::uint32_t count = set.first().shard.count;
  std::vector<bool> there(count + 1);
  for (const FoundShard& shard : set.shards) {
    const ShardState state = shard.record.state;
    there[shard.record.shard.index] = true;
    if (state == ShardState::kFinished) continue;
    set.gaps.push_back(fmt::format("shard {}/{} in {} {}. Run it again", shard.record.shard.index, count,
                                   shard.store.string(),
                                   state == ShardState::kRunning       ? "was killed or is still running"
                                   : state == ShardState::kInterrupted ? "was interrupted"
                                                                       : "ended with an error"));
  }
  std::vector<std::uint32_t> named;
  for (std::uint32_t index = 1; index <= count && named.size() < kMissingShardsNamedMax; ++index) {
    if (!there[index]) named.push_back(index);
  }
  const std::size_t missing = count - set.shards.size();
  if (missing == 0) return;
  set.gaps.push_back(fmt::format("{} of {} shards {} missing: {}{}. Give the stores of all shards", missing,
                                 count, missing == 1 ? "is" : "are", fmt::join(named, ", "),
                                 missing > named.size() ? " and more" : ""));
}

/// Beside its place, so that a killed merge leaves no half of a run.
Status copy_run_files(const std::filesystem::path& from, const std::filesystem::path& draft) {
  std::error_code error;
  std::filesystem::remove_all(draft, error);
  for (const report::RunFile& file : report::list_files(from)) {
    std::filesystem::create_directories((draft / file.path).parent_path(), error);
    if (!error) std::filesystem::copy_file(from / file.path, draft / file.path, error);
    if (error) return os::path_error("copy to", draft / file.path, error.value());
  }
  return {};
}

Status copy_run(const std::filesystem::path& from, const std::filesystem::path& to) {
  const std::filesystem::path draft = to.parent_path() / fmt::format(".merge-{}", ::getpid());
  Status copied = copy_run_files(from, draft);
  std::error_code error;
  if (copied.ok()) std::filesystem::rename(draft, to, error);
  if (error) copied = os::path_error("create the directory", to, error.value());
  std::filesystem::remove_all(draft, error);
  return copied;
}

}  // namespace

Result<ShardSet> collect_shards(const std::vector<std::string>& stores) {
  ShardSet set;
  for (const std::string& store : stores) {
    for (const std::filesystem::path& file : shard_record_files(store)) {
      Result<ShardRecord> record = read_shard_record(file);
      if (record.ok()) {
        set.shards.push_back({store, file, *std::move(record)});
      } else {
        set.gaps.push_back(fmt::format("cannot use {}: {}. Fetch or run this shard again", file.string(),
                                       record.error().message));
      }
    }
  }
  if (set.shards.empty()) {
    return invalid_argument(!set.gaps.empty() ? set.gaps.front()
                                              : "found no shard. Give the folders that were the --store of "
                                                "commands with --shard I/N. Each has a folder `shards`");
  }
  std::stable_sort(set.shards.begin(), set.shards.end(), [](const FoundShard& a, const FoundShard& b) {
    return a.record.shard.index < b.record.shard.index;
  });
  if (const Status together = check_shards_belong_together(set.shards); !together.ok())
    return together.error();
  add_shard_gaps(set);
  return set;
}

Status replay_shard_logs(const ShardSet& set, const ShardLineVisitor& visit) {
  std::vector<ShardLogReader> logs;
  logs.reserve(set.shards.size());
  for (const FoundShard& shard : set.shards) logs.emplace_back(shard.file);
  bool more = true;
  for (std::uint64_t number = 0; more; ++number) {
    more = false;
    // The shards keep their order and rotate, so the one with the lowest offset begins the round.
    const auto offset = [&](const FoundShard& shard) { return offset_in_shard(shard.record.shard, number); };
    const auto lowest =
        static_cast<std::size_t>(std::ranges::min_element(set.shards, {}, offset) - set.shards.begin());
    for (std::size_t i = 0; i < logs.size(); ++i) {
      const std::size_t at = (lowest + i) % logs.size();
      const std::optional<std::string_view> line = logs[at].next();
      if (!line) continue;
      more = true;
      const FoundShard& shard = set.shards[at];
      const Result<Value> value = parse_json(*line);
      const Result<bool> go_on = value.ok() ? visit(shard, offset(shard), *value) : value.error();
      if (!go_on.ok())
        return Error{ErrorCode::kCorruption,
                     fmt::format("cannot use line {} of the log of {}: {}", number + 1, shard.file.string(),
                                 go_on.error().message)};
      if (!*go_on) return {};
    }
  }
  return {};
}

Result<std::string> import_run(const std::filesystem::path& from, const std::string& id,
                               const std::filesystem::path& store) {
  // It refuses an id that leads out of the store.
  const Result<report::RunEntry> entry = report::Store(from).find(id, WallTime());
  if (!entry.ok()) return Error{ErrorCode::kNotFound, fmt::format("{} lacks the run {}", from.string(), id)};
  const std::filesystem::path run = from / entry->id;
  const Result<std::string> info = os::read_file(run / report::file_names::kRunInfo);
  if (!info.ok()) return info.error();
  const std::filesystem::path name = run.parent_path().filename();
  std::string time = run.filename();
  for (int number = 2;; time = fmt::format("{}-{:03}", run.filename().string(), number++)) {
    if (std::error_code ignored; !std::filesystem::exists(store / name / time, ignored)) {
      if (const Status copied = copy_run(run, store / name / time); !copied.ok()) return copied.error();
      break;
    }
    const Result<std::string> other = os::read_file(store / name / time / report::file_names::kRunInfo);
    if (other.ok() && *other == *info) break;
  }
  Status linked = os::replace_link(store / name / report::file_names::kLatest, time);
  if (linked.ok()) linked = os::replace_link(store / report::file_names::kLatest, name / time);
  if (!linked.ok()) return linked.error();
  return (name / time).string();
}

std::string run_of_report(const std::filesystem::path& report) {
  const std::filesystem::path run = report.parent_path();
  return run.empty() ? "" : (run.parent_path().filename() / run.filename()).string();
}

}  // namespace ordeal::cli
