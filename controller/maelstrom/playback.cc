#include "controller/maelstrom/playback.h"

#include "controller/env/pipes/host.h"
#include "controller/maelstrom/conclusion.h"
#include "controller/maelstrom/journal.h"
#include "controller/maelstrom/story.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/store/store.h"

#include <deque>
#include <fstream>
#include <map>
#include <set>

namespace ordeal::maelstrom {
namespace {

/// Puts the lines of the nodes' logs between those of the history.
class LogCues {
 public:
  LogCues(const std::filesystem::path& run, const std::vector<std::string>& nodes, player::Cues& cues,
          player::Recording& recording)
      : times_(run / env::pipes::kLogTimesFile), cues_(cues), recording_(recording) {
    for (const std::string& node : nodes)
      logs_[node].file.open(run / env::pipes::kLogFolder / (node + ".log"));
    std::getline(times_, next_);
  }

  void play_until(Duration time) {
    for (; times_ && !recording_.full(); std::getline(times_, next_)) {
      const Duration at(number_after(next_, "\"time\":"));
      if (at > time) break;
      cues_.play_until(at);
      const auto log = logs_.find(std::string(word_after(next_, R"("node":")")));
      if (log == logs_.end()) continue;
      for (const std::string& line : read_lines(log->second, number_after(next_, "\"bytes\":")))
        recording_.logged(at, log->first, line);
    }
    cues_.play_until(time);
  }

 private:
  struct Log {
    std::ifstream file;
    std::int64_t bytes = 0;  ///< read so far
  };

  /// The lines that begin before this offset. Of a burst, only the last ones.
  static std::deque<std::string> read_lines(Log& log, std::int64_t end) {
    constexpr std::size_t kBurstLinesMax = 8;
    std::deque<std::string> lines;
    for (std::string line; log.bytes < end && std::getline(log.file, line);) {
      log.bytes += std::ssize(line) + 1;
      if (line.ends_with('\r')) line.pop_back();
      if (!line.empty()) lines.push_back(line);
      if (lines.size() > kBurstLinesMax) lines.pop_front();
    }
    return lines;
  }

  std::ifstream times_;
  std::string next_;
  std::map<std::string, Log> logs_;
  player::Cues& cues_;
  player::Recording& recording_;
};

/// The headline of a lost element follows that element, and not the checker's witness. Returns the journal's
/// lines that send its key messages.
std::set<std::uint64_t> follow_element(const Story& story, player::Violation& violation) {
  violation.operations.clear();
  std::string reader;
  for (const Flight& flight : story.flights) {
    if (!flight.offending || !flight.ended || !is_client_name(flight.to)) continue;
    violation.at = flight.ended->time;
    reader = flight.from;
  }
  std::set<std::uint64_t> lines;
  for (const Flight& flight : story.flights) {
    if (flight.to == reader || !flight.lost.empty() || is_client_name(flight.from) ||
        is_client_name(flight.to))
      lines.insert(flight.sent.line);
  }
  return lines;
}

}  // namespace

void play_journal(std::istream& file, player::Recording& recording,
                  const std::function<void(Duration)>& catch_up, const std::set<std::uint64_t>& marked) {
  std::string line;
  std::getline(file, line);  // the header
  for (std::uint64_t number = 0; !recording.full() && std::getline(file, line); ++number) {
    const std::string_view what = word_after(line, R"("what":")");
    const Duration at(number_after(line, "\"time\":"));
    const auto id = static_cast<std::uint64_t>(number_after(line, "\"message\":"));
    catch_up(at);
    if (what == "cut") recording.end_early();
    if (what == "arrived") recording.arrived(at, id);
    if (what == "lost") recording.lost(at, id, word_after(line, R"(,"text":")"));
    if (what != "sent") continue;
    const std::string_view rest = after(line, ",\"json\":");
    recording.sent(at, id, word_after(line, R"("from":")"), word_after(line, R"("to":")"),
                   {.label = word_after(line, R"("kind":")"),
                    .text = rest.substr(0, rest.size() - 1),
                    .is_json = true,
                    .marked = marked.contains(number)});
  }
}

player::Recording play_back(const Plan& plan, const std::filesystem::path& run, const HistoryTable& history,
                            const report::VerdictRecord& verdict, std::optional<Duration> from) {
  player::Violation violation = player::find_violation(history, verdict);
  std::set<std::uint64_t> marked;
  const std::string* crashed = nullptr;
  for (const Finding& finding : verdict.findings) {
    if (!violation.at) break;
    if (finding.checker == "set-full") {
      const std::vector<std::size_t>& told = verdict.headline.operations;
      const std::optional<Story> story =
          tell_missing_element(run, history, plan, told.empty() ? std::nullopt : std::optional(told.front()));
      if (story && story->headline.kind == verdict.headline.kind) marked = follow_element(*story, violation);
    }
    const Value* at = finding.details.find("at_ns");
    const Value* node = finding.details.find("node");
    if (finding.checker != kNodesFinding || at == nullptr || at->as_int() == nullptr) continue;
    violation.at = Duration(*at->as_int());
    if (node != nullptr && finding.anomaly == "crash") crashed = node->as_string();
  }
  player::Recording recording(maelstrom_node_ids(plan), player::choose_window(history, violation, from));
  const auto client = [&](ProcessId process) { return maelstrom_client_name(plan, process); };
  player::Cues cues(history, violation, {maelstrom_node_names(plan), client, /*faults_have_effects=*/true},
                    recording);
  LogCues logs(run, maelstrom_node_ids(plan), cues, recording);
  std::ifstream journal(run / report::file_names::kMessages);
  const auto catch_up = [&](Duration time) { logs.play_until(time); };
  play_journal(journal, recording, catch_up, marked);
  // A crash ends the run.
  const Duration end = crashed != nullptr && violation.at ? *violation.at : Duration(INT64_MAX);
  logs.play_until(end);
  if (crashed != nullptr) recording.stopped(end, *crashed);
  return recording;
}

}  // namespace ordeal::maelstrom
