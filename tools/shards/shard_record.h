#pragma once
// What a shard leaves in its store (README.md): a record of which work it did and how it
// ended, and a log with one line for each seed or run. The log is written and read line by line, because it
// may have a million of them.

#include "common/result.h"
#include "common/time.h"
#include "common/value.h"
#include "controller/store/store.h"
#include "tools/shards/shards.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::shards {

/// The offset, from the first seed, of the shard's seed with this number. Both count from 0. A shard gets one
/// of every N consecutive seeds, and its position among them rotates. With a fixed position, 2 of 100 shards
/// would get all the seeds that the simulator runs twice.
[[nodiscard]] std::uint64_t offset_in_shard(Shard shard, std::uint64_t number);
/// How many of the offsets from 0 to `last` are the shard's.
[[nodiscard]] std::uint64_t share_of_shard(Shard shard, std::uint64_t last);

enum class ShardState : std::uint8_t {
  kRunning,  ///< or killed
  kFinished,
  kInterrupted,
  kFailed,  ///< an error kept it from trying the rest of its work
};

struct ShardRecord {
  std::string command;  ///< sim, run, search, experiment or claims
  Shard shard;
  /// All that must be equal in the shards of one command. The keys are words for an error message.
  std::map<std::string, std::string> work;
  Value::Map details = {};  ///< what the command's own merge needs
  std::string build = {};
  ShardState state = ShardState::kRunning;
  int exit_code = 0;
  std::vector<std::string> errors = {};  ///< but not those that the log has
  Duration length = {};
  std::uint64_t lines = 0;  ///< of the log; with the checksum, unknown while it is running
  std::uint64_t checksum = 0;
  /// A digest of the executable, which tells apart two builds of one commit. Empty: it is not known.
  std::string program = {};
};

/// Stands for a long text in ShardRecord::work.
[[nodiscard]] std::string work_digest(std::string_view text);
/// The command without these flags, each of which has one value.
[[nodiscard]] std::vector<std::string> without_flags(const std::vector<std::string>& argv,
                                                     const std::set<std::string>& flags);
[[nodiscard]] inline std::vector<std::string> unsharded_words(const std::vector<std::string>& argv) {
  return without_flags(argv, {"--shard", "--store"});
}

[[nodiscard]] std::filesystem::path shard_record_path(const std::filesystem::path& store, Shard shard);
/// Also checks that the log beside it is the one that was written. kCorruption, or errors of reading.
[[nodiscard]] Result<ShardRecord> read_shard_record(const std::filesystem::path& file);

/// Keeps no file open, so that a merge can read more logs than a process has descriptors.
class ShardLogReader {
 public:
  /// `record`: the path of the record.
  explicit ShardLogReader(std::filesystem::path record) : path_(record.replace_extension(".jsonl")) {}

  /// The next whole line without its line feed, valid until the next call. None: the end, or an error.
  [[nodiscard]] std::optional<std::string_view> next();

 private:
  std::filesystem::path path_;
  std::string buffer_;
  std::size_t used_ = 0;      ///< of the buffer
  std::uint64_t offset_ = 0;  ///< in the file, of the end of the buffer
  bool ended_ = false;
};

/// Writes the record and the log, and reports the progress. One thread at a time may use it.
class ShardWriter {
 public:
  /// Replaces what an earlier attempt at this shard has left. `total`: its seeds or runs.
  [[nodiscard]] static Result<ShardWriter> begin(const std::filesystem::path& store, ShardRecord record,
                                                 std::uint64_t total, Observer& observer);

  [[nodiscard]] const ShardRecord& record() const { return record_; }
  [[nodiscard]] Shard shard() const { return record_.shard; }
  [[nodiscard]] Value::Map& details() { return record_.details; }
  [[nodiscard]] const ShardProgress& progress() const { return progress_; }

  /// `finish` reports a failure to write.
  void log(const Value& line);
  /// Cheap to call often.
  void show(std::uint64_t done, std::uint64_t total, std::uint64_t failed);
  /// After a signal, kFinished becomes kInterrupted, and the exit code at least 2.
  [[nodiscard]] Status finish(ShardState state, int exit_code, std::vector<std::string> errors);

 private:
  ShardWriter(std::filesystem::path path, ShardRecord record, report::HistoryWriter log, std::uint64_t total,
              Observer& observer);
  void report_progress();

  Observer* observer_;
  std::filesystem::path path_;
  ShardRecord record_;
  report::HistoryWriter log_;
  Status logged_;  ///< the first failure
  ShardProgress progress_;
  MonotonicTime began_;
  MonotonicTime shown_;
};

}  // namespace ordeal::shards
