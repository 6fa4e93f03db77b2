#include "tools/shards/shard_record.h"

#include "checkers/formats/json_text.h"
#include "common/prng.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/store/document.h"
#include "controller/store/machine.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <utility>

namespace ordeal::shards {
namespace {

constexpr std::uint64_t kProgramBytesMax = std::uint64_t{1} << 30U;

constexpr std::array<std::string_view, 4> kShardStates = {"running", "finished", "interrupted", "failed"};
constexpr std::size_t kShardLogChunkBytes = std::size_t{16} * 1024;
constexpr Duration kShardProgressPeriod = seconds(2);

std::filesystem::path shard_log_path(std::filesystem::path record) {
  return record.replace_extension(".jsonl");
}

std::string_view shard_state_name(ShardState state) {
  return kShardStates.at(static_cast<std::size_t>(state));
}

}  // namespace

static void json_fields(JsonFields& json, ShardRecord& record) {
  json.field("command", record.command);
  json.field("shard", record.shard.index);
  json.field("shards", record.shard.count);
  json.field("work", record.work);
  json.field("details", record.details);
  json.field("build", record.build);
  json.field("program", record.program);
  const bool lacks_state =
      json.word("state", record.state, ShardState::kFailed, shard_state_name).has_value();
  if (const auto code = json.converted("exit_code", static_cast<std::uint8_t>(record.exit_code)))
    record.exit_code = *code;
  json.field("errors", record.errors);
  if (const auto length = json.converted("milliseconds", record.length.ms()))
    record.length = milliseconds(std::clamp<std::int64_t>(*length, 0, INT64_MAX / milliseconds(1).ns()));
  json.field("lines", record.lines);
  if (const auto text = json.converted("checksum", fmt::format("{:016x}", record.checksum)))
    std::from_chars(text->data(), text->data() + text->size(), record.checksum, 16);
  const auto [index, count] = record.shard;
  if (index == 0 || index > count || count > kShardsMax || lacks_state || record.work.empty())
    json.refuse("the record lacks a usable 'shard', 'shards', 'state' or 'work'");
}

static std::string print_shard_record(const ShardRecord& record) {
  return report::print_document(JsonFields::write(record));
}

std::uint64_t offset_in_shard(Shard shard, std::uint64_t number) {
  // Without the extra step, the rotation itself would keep time with every 50th seed for 5 or 10 shards.
  return number * shard.count + (shard.index - 1 + number + number / 50) % shard.count;
}

std::uint64_t share_of_shard(Shard shard, std::uint64_t last) {
  const std::uint64_t number = last / shard.count;
  return number + (offset_in_shard(shard, number) - number * shard.count <= last % shard.count ? 1 : 0);
}

std::string work_digest(std::string_view text) {
  return fmt::format("{:016x}", stable_hash(text));
}

std::vector<std::string> without_flags(const std::vector<std::string>& argv,
                                       const std::set<std::string>& flags) {
  std::vector<std::string> words;
  for (std::size_t i = 0; i < argv.size(); ++i) {
    const std::string flag = argv[i].substr(0, argv[i].starts_with("--") ? argv[i].find('=') : 2);
    if (!flags.contains(flag)) {
      words.push_back(argv[i]);
    } else if (flag == argv[i]) {
      ++i;
    }
  }
  return words;
}

std::filesystem::path shard_record_path(const std::filesystem::path& store, Shard shard) {
  return store / kShardsFolder / fmt::format("{}-of-{}.json", shard.index, shard.count);
}

Result<ShardRecord> read_shard_record(const std::filesystem::path& file) {
  const Result<std::string> text = os::read_file(file);
  Result<ShardRecord> record =
      text.ok() ? report::parse_document_as<ShardRecord>(*text, "the record") : text.error();
  if (!record.ok() || record->state == ShardState::kRunning) return record;
  std::uint64_t lines = 0;
  std::uint64_t checksum = 0;
  ShardLogReader log(file);
  for (auto line = log.next(); line; line = log.next(), ++lines) checksum = stable_hash(*line, checksum);
  if (lines == record->lines && checksum == record->checksum) return record;
  return Error{ErrorCode::kCorruption,
               lines == record->lines
                   ? "its log was changed"
                   : fmt::format("its log has {} lines, but {} were written", lines, record->lines)};
}

std::optional<std::string_view> ShardLogReader::next() {
  std::size_t end = buffer_.find('\n', used_);
  while (end == std::string::npos && !ended_) {
    buffer_.erase(0, std::exchange(used_, 0));
    const std::size_t had = buffer_.size();
    std::ifstream file;
    // Opening a pipe would wait for ever.
    if (std::error_code ignored; std::filesystem::is_regular_file(path_, ignored))
      file.open(path_, std::ios::binary);
    buffer_.resize(had + kShardLogChunkBytes);
    file.seekg(static_cast<std::streamoff>(offset_)).read(buffer_.data() + had, kShardLogChunkBytes);
    const auto got = static_cast<std::size_t>(file.gcount());
    buffer_.resize(had + got);
    offset_ += got;
    ended_ = got < kShardLogChunkBytes;
    end = buffer_.find('\n', had);
  }
  if (end == std::string::npos) return std::nullopt;
  const std::size_t begin = std::exchange(used_, end + 1);
  return std::string_view(buffer_).substr(begin, end - begin);
}

ShardWriter::ShardWriter(std::filesystem::path path, ShardRecord record, report::HistoryWriter log,
                         std::uint64_t total, Observer& observer)
    : observer_(&observer),
      path_(std::move(path)),
      record_(std::move(record)),
      log_(std::move(log)),
      progress_{record_.shard, 0, total, 0},
      began_(os::monotonic_now()) {
  report_progress();
}

Result<ShardWriter> ShardWriter::begin(const std::filesystem::path& store, ShardRecord record,
                                       std::uint64_t total, Observer& observer) {
  const std::filesystem::path path = shard_record_path(store, record.shard);
  if (Status made = report::make_store_folder(path.parent_path()); !made.ok()) return made.error();
  std::error_code error;
  // In this order, a kill never leaves a record beside the log of another attempt.
  for (const std::filesystem::path& old : {path, shard_log_path(path)}) {
    std::filesystem::remove(old, error);
    if (error) return os::path_error("remove", old, error.value());
  }
  Result<report::HistoryWriter> log = report::HistoryWriter::open(shard_log_path(path));
  if (!log.ok()) return log.error();
  record.build = report::build_name();
  if (const Result<std::string> program = os::read_file("/proc/self/exe", kProgramBytesMax); program.ok())
    record.program = work_digest(*program);
  if (const Status written = os::replace_file(path, print_shard_record(record)); !written.ok())
    return written.error();
  return ShardWriter(path, std::move(record), *std::move(log), total, observer);
}

void ShardWriter::log(const Value& line) {
  const std::string text = print_json(line);
  ++record_.lines;
  record_.checksum = stable_hash(text, record_.checksum);
  if (logged_.ok()) logged_ = log_.append(std::string_view(text + "\n"));
}

void ShardWriter::show(std::uint64_t done, std::uint64_t total, std::uint64_t failed) {
  progress_ = {record_.shard, done, total, failed};
  if (os::monotonic_now() - shown_ >= kShardProgressPeriod) report_progress();
}

void ShardWriter::report_progress() {
  shown_ = os::monotonic_now();
  observer_->progress(progress_);
}

Status ShardWriter::finish(ShardState state, int exit_code, std::vector<std::string> errors) {
  const bool cut_short = state == ShardState::kFinished && campaign::interrupted();
  record_.state = cut_short ? ShardState::kInterrupted : state;
  record_.exit_code = cut_short ? worst_exit(exit_code, kExitUnknown) : exit_code;
  record_.errors = std::move(errors);
  record_.length = os::monotonic_now() - began_;
  Status written = logged_.ok() ? os::sync_file(shard_log_path(path_)) : logged_;
  if (written.ok()) written = os::replace_file(path_, print_shard_record(record_));
  report_progress();
  return written;
}

}  // namespace ordeal::shards
