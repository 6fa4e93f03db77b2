#include "controller/campaign/log_lines.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "checkers/simple/fault_times.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/campaign/crash_stack.h"
#include "controller/env/replica_end.h"
#include "controller/systems/external/log_checker.h"
#include "controller/systems/system_under_test.h"
#include "controller/timeline/faults.h"
#include "node/supervisor/crash_trace.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <ranges>
#include <set>

namespace ordeal::campaign {
namespace {

constexpr std::size_t kShapeBytesMax = 160;
constexpr std::size_t kQuoteBytesMax = 300;
constexpr std::size_t kShapesPerLogMax = 2000;
constexpr std::uint64_t kLateLines = 12;
constexpr Duration kAfterTheRun(INT64_MAX);

bool is_word_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

int alarm_of(std::string shape) {
  for (char& c : shape) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const auto has = [&](std::string_view word) { return shape.find(word) != std::string::npos; };
  const auto has_any = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, has);
  };
  // Every fault on a link or a node makes the others complain of their connections.
  const bool is_of_link =
      has_any({"connect", "socket", "broken pipe", "timed out", "timeout", "unreachable"});
  if (has_any({"exception", "panic", "fatal", "corrupt", "assert", "mismatch", "segmentation"}))
    return is_of_link ? 1 : 2;
  return has_any({"error", "cannot", "could not", "unable", "failed", "lost", "warn"}) ? 1 : 0;
}

bool is_worth_quoting(std::string_view line) {
  const auto is_letter = [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return std::isalpha(byte) != 0 || byte > 127;
  };
  const auto begins = [line](std::string_view words) { return line.starts_with(words); };
  // What Python puts around the exceptions of a traceback.
  constexpr std::array<std::string_view, 3> kFrames = {"Traceback (most", "The above exception was",
                                                       "During handling of the above"};
  const std::string_view text = without_blanks(line);
  const bool is_only_a_label = text.ends_with(':') && text.find(' ') == std::string_view::npos;
  return std::ranges::any_of(line, is_letter) && line.front() != '\t' && !line.starts_with("  ") &&
         std::ranges::none_of(kFrames, begins) && !is_only_a_label && !env::is_supervisor_line(line);
}

/// When a log had reached each number of lines.
using LineTimes = std::map<std::uint64_t, Duration>;

/// By the path of the log within the folder of logs.
std::map<std::string, LineTimes> read_line_times(const std::filesystem::path& run) {
  std::map<std::string, LineTimes> times;
  std::ifstream stream(run / kLogLinesFile);
  for (std::string line; std::getline(stream, line);) {
    if (const Result<Value> size = parse_json(line); size.ok())
      times[detail_text(*size, "log")].emplace(detail_number(*size, "lines"), detail_number(*size, "time"));
  }
  return times;
}

void read_log(const std::filesystem::path& file, NodeId node, const LineTimes& times, Duration from,
              std::vector<LogLine>& lines) {
  std::map<std::string, std::pair<std::size_t, std::uint64_t>> seen;  // Its place, and its latest number.
  std::ifstream stream(file);
  std::uint64_t number = 0;
  std::uint64_t read = 0;
  for (std::string line; std::getline(stream, line);) {
    const auto reached = times.lower_bound(++read);
    // What a node says when it is stopped comes after the last note.
    const auto at =
        times.empty() ? std::nullopt : std::optional(reached == times.end() ? kAfterTheRun : reached->second);
    clean_log_line(line);
    if (at.value_or(from) < from || !is_worth_quoting(line)) continue;
    std::string shape = line_shape(line);
    if (seen.size() == kShapesPerLogMax && !seen.contains(shape)) continue;
    const auto [known, is_new] = seen.try_emplace(shape, lines.size(), 0);
    known->second.second = ++number;
    if (is_new)
      lines.push_back({{node, terminal_text(line, kQuoteBytesMax)}, shape, at, alarm_of(shape), read});
  }
  for (const auto& [shape, known] : seen) lines[known.first].is_late = known.second + kLateLines > number;
}

std::set<NodeId> crashed_nodes(const HistoryTable& history) {
  std::set<NodeId> nodes;
  for (const NodeEnd& end : crashes(history)) nodes.insert(parse_node_name(end.node));
  return nodes;
}

/// The last new line of the node that crashed first. Null: none crashed, or it had been silent for a while.
const LogLine* last_words_of_crash(const std::vector<LogLine>& lines, const HistoryTable& history) {
  constexpr Duration kTimeToExit = seconds(2);
  const std::vector<NodeEnd> ends = crashes(history);
  if (ends.empty()) return nullptr;
  const Duration crashed = history.time(ends.front().position);
  const LogLine* last = nullptr;
  for (const LogLine& line : lines) {
    const bool is_recent =
        line.at ? *line.at >= crashed - kTimeToExit && *line.at <= crashed + kLogDelay : line.is_late;
    if (is_recent && line.quote.node == parse_node_name(ends.front().node) &&
        line.quote.text.find(supervisor::kExitedUnexpectedly) == std::string::npos &&
        (last == nullptr || std::pair(line.at, line.number) > std::pair(last->at, last->number)))
      last = &line;
  }
  return last;
}

/// An earlier life of the program, or a later one, may have left a trace too.
std::optional<report::CrashName> name_crash(const std::filesystem::path& file, const LineTimes& times,
                                            Duration crashed, bool by_signal) {
  constexpr Duration kTimeToPrint = seconds(10);
  constexpr Duration kLateNote = seconds(2);
  CrashStack stack;
  std::ifstream stream(file);
  std::uint64_t read = 0;
  Duration previous;
  std::optional<report::CrashName> name;
  for (std::string line; std::getline(stream, line);) {
    const auto reached = times.lower_bound(++read);
    const Duration at = reached == times.end() ? crashed + kLateNote : reached->second;
    if (!times.empty() && at > crashed + kLogDelay) {
      // A late note has the whole trace, and perhaps the first lines of the next life.
      if (auto so_far = stack.name(by_signal)) name = std::move(so_far);
      if (at > crashed + kLateNote || (name && at != previous)) break;
    }
    previous = at;
    clean_log_line(line);
    if (at >= crashed - kTimeToPrint && !env::is_supervisor_line(line)) stack.read(line);
  }
  return stack.name(by_signal).or_else([&] { return name; });
}

}  // namespace

void clean_log_line(std::string& line) {
  // A power loss may leave zeros in a log.
  std::erase_if(line, [](char c) { return c == '\0' || c == '\r'; });
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;", at + 2);
    if (end != std::string::npos && line[end] == 'm') {
      line.erase(at, end + 1 - at);
    } else {
      ++at;
    }
  }
}

std::string line_shape(std::string_view line) {
  std::string shape;
  std::size_t token = 0;  // Where the text after the latest space begins.
  while (!line.empty() && shape.size() < kShapeBytesMax) {
    const std::string_view word(line.begin(), std::ranges::find_if_not(line, is_word_character));
    const char first = line.front();
    line.remove_prefix(std::max<std::size_t>(word.size(), 1));
    if (word.find_first_of("0123456789") != std::string_view::npos) {
      // A list of numbers, a time and an address are one value each.
      const std::size_t last = shape.find_last_not_of(" ,.:-+");
      last != std::string::npos&& shape[last] == '#' ? shape.resize(last + 1) : shape.push_back('#');
      token = std::min(token, shape.size());
    } else if (first == '/' && shape.size() > token + 1 && shape.find('/', token) != std::string::npos) {
      shape.resize(shape.find('/', token) + 1);
    } else {
      shape += word.empty() ? std::string_view(&first, 1) : word;
      if (first == ' ' || first == '"') token = shape.size();
    }
  }
  return printable(shape);
}

std::map<std::filesystem::path, NodeId> node_logs(const std::filesystem::path& logs,
                                                  const std::vector<std::string>& node_names) {
  std::map<std::filesystem::path, NodeId> found;
  for (const auto& [file, node] : env::nodes_of_logs(logs)) {
    // Beside a folder for the node's own logs, this is its supervisor's.
    std::error_code ignored;
    if (file.parent_path() == logs && std::filesystem::is_directory(logs / node, ignored)) continue;
    // The log of a replica has its name in the place of the number.
    const auto named = std::ranges::find(node_names, node);
    const NodeId id = named == node_names.end()
                          ? parse_node_name(node)
                          : NodeId(static_cast<std::uint32_t>(named - node_names.begin() + 1));
    if (id != kNoNode) found[file] = id;
  }
  return found;
}

std::vector<LogLine> read_log_lines(const std::filesystem::path& logs,
                                    const std::vector<std::string>& node_names, Duration from) {
  std::vector<LogLine> lines;
  std::map<std::string, LineTimes> times = read_line_times(logs.parent_path());
  for (const auto& [file, node] : node_logs(logs, node_names))
    read_log(file, node, times[file.lexically_relative(logs)], from, lines);
  return lines;
}

void rank_log_lines(std::vector<LogLine>& lines, const HistoryTable& history) {
  const std::set<NodeId> crashed = crashed_nodes(history);
  std::ranges::stable_sort(lines, std::greater(), [&](const LogLine& line) {
    return line.alarm + (line.is_late && crashed.contains(line.quote.node) ? 3 : 0);
  });
}

std::vector<LogLine> unusual_log_lines(const std::filesystem::path& run, const HistoryTable& history,
                                       const std::vector<std::string>& node_names, Duration from,
                                       Duration to) {
  const std::filesystem::path logs = env::RunFolders{run, ""}.logs();
  const std::vector<report::FaultRecord> faults = report::faults_of(history);
  const Duration baseline = faults.empty() ? Duration() : faults.front().asked;
  std::set<std::string> left_out;
  std::map<std::string, std::set<NodeId>> nodes_with;
  for (const LogLine& line : read_log_lines(logs, node_names)) {
    nodes_with[line.shape].insert(line.quote.node);
    if (line.at && *line.at <= baseline) left_out.insert(line.shape);
  }
  std::vector<LogLine> lines = read_log_lines(logs, node_names, from);
  std::ranges::stable_sort(lines, {}, &LogLine::at);
  rank_log_lines(lines, history);
  const std::set<NodeId> crashed = crashed_nodes(history);
  std::vector<LogLine> unusual;
  for (LogLine& line : lines) {
    const bool is_last_word = line.is_late && crashed.contains(line.quote.node) && line.alarm > 0;
    const bool fits = line.at ? *line.at <= to : line.alarm == 2 && nodes_with[line.shape].size() == 1;
    if ((fits || is_last_word) && left_out.insert(line.shape).second) unusual.push_back(std::move(line));
  }
  return unusual;
}

std::vector<report::LogQuote> quote_logs(const std::filesystem::path& run, const HistoryTable& history,
                                         const std::vector<std::string>& node_names,
                                         const std::vector<report::RoundResult>& rounds) {
  constexpr std::size_t kQuotesMax = 3;
  const auto failed = std::ranges::find(rounds, report::RoundOutcome::kFailed, &report::RoundResult::outcome);
  const Duration end = history.empty() ? Duration() : history.time(history.size() - 1);
  const auto [from, to] =
      failed == rounds.end() ? std::pair(Duration(), end) : std::pair(failed->began, failed->ended);
  const std::vector<LogLine> lines = unusual_log_lines(run, history, node_names, from, to + kLogDelay);
  const LogLine* last = last_words_of_crash(lines, history);
  std::vector<report::LogQuote> quotes;
  for (const LogLine& line : lines) {
    if (line.alarm > 0 && &line != last) quotes.push_back(line.quote);
  }
  // The last line of a stack trace says less than the panic above it.
  const bool follows_trace = last != nullptr && lines.front().alarm == 2 && last->quote.text.ends_with(')');
  if (last != nullptr && (!follows_trace || last->alarm > 0))
    quotes.insert(quotes.begin() + (follows_trace && !quotes.empty() ? 1 : 0), last->quote);
  quotes.resize(std::min(quotes.size(), kQuotesMax));
  return quotes;
}

std::map<std::string, report::CrashName> name_crashes(const std::filesystem::path& run,
                                                      const HistoryTable& history,
                                                      const std::vector<std::string>& node_names) {
  constexpr std::size_t kNamedMax = 20;
  std::map<std::string, report::CrashName> names;
  const std::vector<NodeEnd> ends = crashes(history);
  if (ends.empty()) return names;
  const std::filesystem::path logs = env::RunFolders{run, ""}.logs();
  std::map<std::string, LineTimes> times = read_line_times(run);
  for (const auto& [file, node] : node_logs(logs, node_names)) {
    for (const NodeEnd& end : ends | std::views::take(kNamedMax)) {
      const std::string position = std::to_string(end.position);
      // The last words begin with the name of the process, which is also that of its log.
      const bool is_its_log = end.words.contains(file.stem().string() + ": ");
      if (node != parse_node_name(end.node) || (names.contains(position) && !is_its_log)) continue;
      if (auto name = name_crash(file, times[file.lexically_relative(logs)], history.time(end.position),
                                 end.how.starts_with("signal")))
        names.insert_or_assign(position, *std::move(name));
    }
  }
  return names;
}

}  // namespace ordeal::campaign
