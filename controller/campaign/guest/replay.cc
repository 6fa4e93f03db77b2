#include "controller/campaign/guest/replay.h"

#include "checkers/driver/load_history.h"
#include "common/user_text.h"
#include "controller/campaign/stored_run.h"
#include "controller/env/vm/place.h"
#include "controller/env/vm/qemu.h"
#include "controller/report/headline/deciding_write.h"
#include "controller/store/store.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/system_under_test.h"
#include "os/files.h"
#include "os/private_folder.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::campaign {
namespace {

/// A node's end is noticed up to 200 ms late.
constexpr Duration kBeforeCrash = milliseconds(300);
constexpr std::size_t kDifferencesMax = 8;

/// A line for each.
std::string differences_of(const std::map<std::string, std::string>& then,
                           const std::map<std::string, std::string>& now) {
  std::map<std::string, std::pair<std::string, std::string>> both;
  for (const auto& [name, value] : then) both[name].first = value;
  for (const auto& [name, value] : now) both[name].second = value;
  std::erase_if(both, [](const auto& each) { return each.second.first == each.second.second; });
  const auto said = [](const std::string& value) { return value.empty() ? "missing" : terminal_text(value); };
  std::string text;
  std::size_t count = 0;
  for (const auto& [name, values] : both) {
    if (++count > kDifferencesMax)
      return fmt::format("{}\n  and {} more", text, both.size() - kDifferencesMax);
    text +=
        fmt::format("\n  {} was {}, and is {}", terminal_text(name), said(values.first), said(values.second));
  }
  return text;
}

std::string content_of(const std::filesystem::path& file) {
  Result<std::string> content = os::read_file(file, os::kNoSizeLimit);
  return content.ok() ? *std::move(content) : "";
}

Status compare_texts(const std::string& name, std::string_view stored, std::string_view replayed) {
  if (stored == replayed) return {};
  const std::string_view same(stored.begin(), std::ranges::mismatch(stored, replayed).in1);
  const auto line_of = [from = same.rfind('\n') + 1](std::string_view text) {
    return from == text.size() ? "(the end)"
                               : terminal_text(text.substr(from, text.find('\n', from) - from), 400);
  };
  return Error{
      ErrorCode::kCorruption,
      fmt::format("the run was not replayed, because {} differs in line {}\n  stored:   {}\n  replayed: {}",
                  terminal_text(name), std::ranges::count(same, '\n') + 1, line_of(stored),
                  line_of(replayed))};
}

Status compare_runs(const std::filesystem::path& stored, const std::filesystem::path& replayed) {
  std::set<std::string> logs;
  for (const std::filesystem::path& run : {stored, replayed}) {
    for (const report::RunFile& file : report::list_files(run)) {
      if (file.path.starts_with("nodes/")) logs.insert(file.path);
    }
  }
  std::vector<std::string> names = {report::file_names::kHistory};
  names.insert(names.end(), logs.begin(), logs.end());
  names.emplace_back(report::file_names::kVerdict);
  for (const std::string& name : names) {
    if (Status same = compare_texts(name, content_of(stored / name), content_of(replayed / name)); !same.ok())
      return same;
  }
  return {};
}

}  // namespace

std::optional<Moment> moment_before_violation(const report::VerdictRecord& verdict,
                                              const HistoryTable& history) {
  if (verdict.verdict != report::RunVerdict::kInvalid) return std::nullopt;
  const report::Headline& headline = verdict.headline;
  const std::size_t invoke =
      report::deciding_write(history, headline).value_or(headline.offending.value_or(SIZE_MAX));
  const Duration time =
      invoke < history.size() ? history.time(invoke) : headline.time.value_or(verdict.length) - kBeforeCrash;
  return Moment{milliseconds(std::max<std::int64_t>(time.ms(), 0)),
                headline.node == kNoNode ? NodeId(1) : headline.node};
}

Result<Replay> Replay::read(std::filesystem::path path) {
  std::error_code error;
  if (std::filesystem::is_regular_file(path, error)) path = std::filesystem::absolute(path).parent_path();
  Replay replay;
  RunResult& run = replay.run_;
  // `latest` may be another run a moment later.
  run.directory = std::filesystem::canonical(path, error);
  Result<report::RunInfo> info = read_run_info(error ? path : run.directory);
  Result<report::VerdictRecord> verdict = info.ok() ? read_verdict(run.directory) : info.error();
  if (!verdict.ok())
    return invalid_argument(
        fmt::format("{}. Only a run that has ended with a verdict can be replayed. To repeat an export, use "
                    "the command in its issue.md",
                    verdict.error().message));
  Result<Recording> recording = read_recording(run.directory);
  if (!recording.ok() && recording.error().code == ErrorCode::kNotFound)
    return invalid_argument(
        fmt::format("{} has no {}. Only a run with --env vm can be replayed. To find this failure in a "
                    "guest, run its plan with "
                    "--env vm --seeds 1..50",
                    path.string(), kRecordingFile));
  if (!recording.ok()) return invalid_argument(recording.error().message);
  if (recording->protocol != kGuestProtocol || recording->needs.memory_mib == 0)
    return invalid_argument(
        fmt::format("this Ordeal cannot replay {}. Use the one that made the run", kRecordingFile));
  Result<LoadedHistory> loaded =
      load_history_file(run.directory / report::file_names::kHistory,
                        {.format = "jsonl", .memory_bytes = UINT64_MAX, .check_names = false});
  if (!loaded.ok()) return invalid_argument(loaded.error().message);
  run.info = *std::move(info);
  run.verdict = *std::move(verdict);
  run.history = std::move(loaded->history);
  replay.recording_ = *std::move(recording);
  return replay;
}

Status Replay::prepare(Observer& observer) {
  const std::filesystem::path system = os::exact_path(run_.directory / env::kSystemCopy);
  if (!env::exact_system_folder(system).ok() ||
      recording_.plan.find(env::Secrets::kRedacted) != std::string::npos)
    return invalid_argument(fmt::format(
        "a replay needs the run's credentials, which a published store lacks. Copy the run's folder {} too",
        os::kPrivateFolder));
  std::map<std::string, std::string> files = list_system_files(system);
  // The run's programs may have added some.
  std::erase_if(files, [&](const auto& file) { return !recording_.system_files.contains(file.first); });
  for (auto& [path, mark] : files) {
    if (is_same_file(mark, recording_.system_files.at(path))) mark = recording_.system_files.at(path);
  }
  if (files != recording_.system_files)
    return invalid_argument(fmt::format("{} has changed since the run. Restore these files:{}",
                                        system.string(), differences_of(recording_.system_files, files)));
  const Status has_qemu = env::vm::check_tools(/*only_qemu=*/true);
  const Result<std::string> qemu = has_qemu.ok() ? env::vm::describe_qemu() : has_qemu.error();
  if (!qemu.ok()) return qemu.error();
  if (*qemu != recording_.qemu)
    return Error{ErrorCode::kUnsupported, "the run needs another build of QEMU. Install that one:" +
                                              differences_of({{"QEMU", recording_.qemu}}, {{"QEMU", *qemu}})};
  image_ = env::vm::find_image(recording_.image_key);
  if (image_ && image_->hash != recording_.image)
    return Error{ErrorCode::kUnsupported,
                 fmt::format("{} has another image than the run's. Remove that folder:{}",
                             image_->entry.folder.string(),
                             differences_of({{"its hash", recording_.image}}, {{"its hash", image_->hash}}))};
  if (image_) return {};
  const Status has_tools = env::vm::check_tools();
  const Result<env::vm::Image> packed =
      has_tools.ok()
          ? env::vm::make_image(recording_.needs, os::program_folder(), system,
                                [&](const std::string& text) { observer.note(NoteKind::kSetup, text); })
          : has_tools.error();
  if (!packed.ok()) return packed.error();
  if (packed->hash != recording_.image) {
    const std::string parts = differences_of(recording_.image_parts, packed->parts);
    return Error{
        ErrorCode::kUnsupported,
        fmt::format("the run's image {} is not in {}, and this machine's files give the image {}. Copy the "
                    "folder image-{} there, or "
                    "install what the run had:{}",
                    terminal_text(recording_.image), env::vm::cache_folder().string(), packed->hash,
                    terminal_text(recording_.image_key),
                    parts.empty() ? "\n  a package's file was edited, or mkfs.erofs differs" : parts)};
  }
  image_ = *packed;
  return {};
}

Result<int> Replay::play(const std::filesystem::path& output, std::optional<GuestStop> stop,
                         Observer& observer) const {
  if (stop) {
    std::string before = content_of(run_.directory / report::file_names::kHistory);
    std::size_t end = 0;
    for (std::size_t i = 0; i < run_.history.size() && run_.history.time(i) < stop->at; ++i)
      end = std::min(before.find('\n', end), before.size() - 1) + 1;
    before.resize(end);
    stop->history_bytes = end;
    stop->reached = [before, output, reached = stop->reached] {
      const Status same = compare_texts(report::file_names::kHistory, before,
                                        content_of(output / report::file_names::kHistory));
      return same.ok() ? reached() : same;
    };
  }
  Recording again = recording_;
  const Result<GuestEnding> ending = play_guest(
      again, {*image_, os::exact_path(run_.directory / env::kSystemCopy), output, true, std::move(stop)},
      observer);
  if (!ending.ok()) return ending.error();
  if (!ending->result) return ending->shell_exit_code;
  if (Status same = compare_runs(run_.directory, output); !same.ok()) return same.error();
  if (again.ended_at == recording_.ended_at) return 0;
  return Error{ErrorCode::kCorruption,
               fmt::format("the run was not replayed, because the guest ended at {} ns, and not at {} ns",
                           again.ended_at.ns(), recording_.ended_at.ns())};
}

}  // namespace ordeal::campaign
