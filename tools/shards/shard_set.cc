#include "tools/shards/shard_set.h"

#include "checkers/formats/json_text.h"
#include "os/files.h"
#include "os/private_folder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ordeal::shards {
namespace {

constexpr std::size_t kMissingShardsNamedMax = 20;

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
    if (shard.record.build != shards.front().record.build)
      return invalid_argument(
          fmt::format("{} was written by Ordeal {}, but {} by {}. Run all shards with the same build",
                      shard.file.string(), shard.record.build, shards.front().file.string(),
                      shards.front().record.build));
    const std::string& program = shards.front().record.program;
    if (!program.empty() && !shard.record.program.empty() && shard.record.program != program)
      return invalid_argument(
          fmt::format("{} and {} were written by different builds of Ordeal {}. Run all shards with the same "
                      "executable",
                      shard.file.string(), shards.front().file.string(), shard.record.build));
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

Status copy_private_folder(const std::filesystem::path& from, const std::filesystem::path& to) {
  for (const std::filesystem::path& exact : os::list_folder(from / os::kPrivateFolder)) {
    const Result<std::filesystem::path> copy = os::make_private_path(to / exact.filename());
    if (!copy.ok()) return copy.error();
    using enum std::filesystem::copy_options;
    std::error_code error;
    std::filesystem::copy(exact, *copy, recursive | copy_symlinks, error);
    if (error) return os::path_error("copy to", *copy, error.value());
  }
  return {};
}

Status copy_run_files(const std::filesystem::path& from, const std::filesystem::path& draft) {
  std::error_code error;
  std::set<std::filesystem::path> folders;
  for (const report::RunFile& file : report::list_files(from)) {
    folders.insert(std::filesystem::path(file.path).parent_path());
    std::filesystem::create_directories((draft / file.path).parent_path(), error);
    if (!error) std::filesystem::copy_file(from / file.path, draft / file.path, error);
    if (error) return os::path_error("copy to", draft / file.path, error.value());
  }
  // A repeat needs the exact forms, and --parallel deletes the shards' stores.
  for (const std::filesystem::path& folder : folders) {
    if (Status copied = copy_private_folder(from / folder, draft / folder); !copied.ok()) return copied;
  }
  return {};
}

}  // namespace

Error ShardSet::damaged() const {
  return invalid_argument(fmt::format("{} is damaged. Run the shard again", shards.front().file.string()));
}

Result<ShardSet> collect_shards(const std::vector<std::string>& stores) {
  ShardSet set;
  for (const std::string& store : stores) {
    for (const std::filesystem::path& file : os::list_folder(std::filesystem::path(store) / kShardsFolder)) {
      if (file.extension() != ".json") continue;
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
  if (const auto info = os::read_file(run / report::file_names::kRunInfo); !info.ok()) return info.error();
  const auto ids = report::Store(store).import(
      [&](const std::filesystem::path& folder) { return copy_run_files(run, folder / entry->id); });
  if (!ids.ok()) return ids.error();
  if (ids->empty()) return Error{ErrorCode::kNotFound, fmt::format("{} has no files", run.string())};
  return ids->begin()->second;
}

std::string run_of_report(const std::filesystem::path& report) {
  const std::filesystem::path run = report.parent_path();
  return run.empty() ? "" : (run.parent_path().filename() / run.filename()).string();
}

}  // namespace ordeal::shards
