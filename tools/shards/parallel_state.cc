#include "tools/shards/parallel_state.h"

#include "common/prng.h"
#include "common/quantity.h"
#include "controller/store/store.h"
#include "os/files.h"
#include "tools/shards/shards.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <sstream>

namespace ordeal::shards {

Result<ParallelState> ParallelState::open(const std::filesystem::path& store, const std::string& identity,
                                          std::uint32_t count) {
  ParallelState state;
  state.folder_ = store / ".parallel" / fmt::format("{:016x}", stable_hash(identity, count));
  state.count_ = count;
  if (Status made = report::make_store_folder(state.folder_); !made.ok()) return made.error();
  const std::filesystem::path lock = state.folder_ / "lock";
  state.lock_ = os::Fd(::open(lock.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!state.lock_.open()) return os::path_error("write", lock, errno);
  // Ignored: any other error means that the file system has no locks.
  if (::flock(state.lock_.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return invalid_argument(fmt::format(
        "the same command is already running with the store {}. Wait for it, or use another --store",
        store.string()));
  return state;
}

Result<std::uint64_t> ParallelState::keep_seed(std::uint64_t drawn) const {
  if (const Result<std::string> text = os::read_file(folder_ / "seed"); text.ok())
    return parse_whole_number(*text);
  if (Status kept = os::replace_file(folder_ / "seed", std::to_string(drawn)); !kept.ok())
    return kept.error();
  return drawn;
}

std::optional<env::k8s::ShardJob> ParallelState::job() const {
  const Result<std::string> text = os::read_file(folder_ / "job");
  std::istringstream words(text.ok() ? *text : "");
  env::k8s::ShardJob job;
  words >> job.name;
  for (std::uint32_t shard = 0; words >> shard;) job.shards.push_back(shard);
  if (job.shards.empty() || !job.name.starts_with("ordeal-") || !env::k8s::check_name("Job", job.name).ok())
    return std::nullopt;
  return job;
}

Status ParallelState::keep_job(const env::k8s::ShardJob& job) const {
  return os::replace_file(folder_ / "job", fmt::format("{} {}\n", job.name, fmt::join(job.shards, " ")));
}

Status ParallelState::keep_shard(std::uint32_t shard, const env::k8s::FolderReceiver& store,
                                 const std::string& progress) const {
  const std::filesystem::path fresh = folder_ / "incoming";
  std::error_code error;  // Ignored: the rename says why.
  std::filesystem::remove_all(fresh, error);
  std::filesystem::remove_all(store_of(shard), error);
  Status kept = store.unpack_into(fresh);
  if (kept.ok())
    kept = os::replace_file(folder_ / fmt::format("progress-{}", shard), progress, os::Durable::kNo);
  if (!kept.ok()) return kept;
  if (!shard_is_complete(fresh, {shard, count_}))
    return Error{ErrorCode::kCorruption, fmt::format("the results of shard {} arrived incomplete", shard)};
  std::filesystem::rename(fresh, store_of(shard), error);
  return error ? os::path_error("write", store_of(shard), error.value()) : Status();
}

std::string ParallelState::progress_of(std::uint32_t shard) const {
  const Result<std::string> text = os::read_file(folder_ / fmt::format("progress-{}", shard));
  return text.ok() ? *text : "";
}

std::set<std::uint32_t> ParallelState::missing() const {
  std::set<std::uint32_t> shards;
  for (std::uint32_t shard = 1; shard <= count_; ++shard) {
    if (!shard_is_complete(store_of(shard), {shard, count_})) shards.insert(shard);
  }
  return shards;
}

std::vector<std::string> ParallelState::stores() const {
  const std::set<std::uint32_t> absent = missing();
  std::vector<std::string> folders;
  for (std::uint32_t shard = 1; shard <= count_; ++shard) {
    if (!absent.contains(shard)) folders.push_back(store_of(shard));
  }
  return folders;
}

void ParallelState::remove() const {
  std::error_code ignored;  // What stays does no harm, and other commands may use the folder above.
  std::filesystem::remove_all(folder_, ignored);
  std::filesystem::remove(folder_.parent_path(), ignored);
}

std::filesystem::path ParallelState::store_of(std::uint32_t shard) const {
  return folder_ / fmt::format("shard-{}", shard);
}

}  // namespace ordeal::shards
