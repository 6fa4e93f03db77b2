#include "controller/campaign/round_logs.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "controller/campaign/log_lines.h"
#include "controller/env/credentials.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <ranges>

namespace ordeal::campaign {
namespace {

constexpr std::size_t kExcerptLinesMax = 80;
constexpr std::size_t kAllExcerptLinesMax = 12'000;
constexpr std::size_t kExcerptColumnsMax = 300;
constexpr int kExcerptRepeatsMax = 3;

/// Of all logs together. Each of the three kinds of lines that `timed_lines` keeps has this limit.
constexpr std::size_t kTimedLinesMax = 8000;
constexpr Duration kAroundFocus = milliseconds(600);

/// A program that restarts may announce a password that it has made up, in prose that the store's masks take
/// for harmless. A report is often sent without its run, so it shows less than the log.
std::string without_announced_credentials(std::string_view line) {
  std::string shown;
  bool follows_name = false;
  for (const auto piece : std::views::split(line, ' ')) {
    const std::string_view word(piece);
    shown.append(follows_name && env::looks_random(word) ? env::kSecretMask : word).push_back(' ');
    follows_name = follows_name || env::names_credential(word);
  }
  return shown.substr(0, shown.size() - 1);
}

std::string shown_line(std::string line) {
  clean_log_line(line);
  return report::clip(printable(without_announced_credentials(line)), kExcerptColumnsMax);
}

/// Reads on to line `last`, and quotes what follows line `first`. `number` counts the lines that were read.
std::vector<std::string> read_excerpt(std::istream& log, std::uint64_t& number, std::uint64_t first,
                                      std::uint64_t last, std::size_t lines_max) {
  std::vector<std::string> lines;
  std::map<std::string, int> repeats;
  for (std::string line; number < last && std::getline(log, line);) {
    // A line for each request would crowd out the few that tell of the fault.
    if (++number <= first || ++repeats[line_shape(line)] > kExcerptRepeatsMax) continue;
    lines.push_back(fmt::format("{:>6}  {}", number, shown_line(line)));
    if (lines.size() > lines_max) lines.erase(lines.begin() + std::ssize(lines) / 2);
  }
  return lines;
}

}  // namespace

RoundLogs::RoundLogs(std::filesystem::path folder, const std::vector<std::string>& node_names,
                     std::optional<WallTime> now)
    : folder_(std::move(folder)), zero_(now) {
  for (const auto& [file, node] : node_logs(folder_, node_names))
    logs_.push_back({file.lexically_relative(folder_), node});
  note_sizes(Duration());
}

RoundLogs RoundLogs::read(const std::filesystem::path& run, const std::filesystem::path& folder,
                          const std::vector<std::string>& node_names) {
  RoundLogs stored(folder, node_names);
  for (Log& log : stored.logs_) log.sizes.clear();
  std::ifstream stream(run / kLogLinesFile);
  for (std::string line; std::getline(stream, line);) {
    const Result<Value> size = parse_json(line);
    if (const auto wall = size.ok() ? report::integer_member(*size, "wall_time") : std::nullopt)
      stored.zero_ = WallTime(*wall - detail_number(*size, "time"));
    for (Log& log : stored.logs_) {
      if (size.ok() && log.file == detail_text(*size, "log"))
        log.sizes.push_back({Duration(detail_number(*size, "time")), 0,
                             static_cast<std::uint64_t>(detail_number(*size, "lines"))});
    }
  }
  return stored;
}

void RoundLogs::note_sizes(Duration now) {
  for (auto log = logs_.begin(); log != logs_.end();) {
    std::error_code error;
    const std::uint64_t bytes = std::filesystem::file_size(folder_ / log->file, error);
    const std::uint64_t before = log->sizes.empty() ? 0 : log->sizes.back().bytes;
    if (bytes > before) log->sizes.push_back({now, bytes});
    log = error || bytes < before ? logs_.erase(log) : log + 1;
  }
}

void RoundLogs::count_lines() {
  for (Log& log : logs_) {
    std::ifstream stream(folder_ / log.file);
    Size read;
    for (Size& size : log.sizes) {
      for (; read.bytes < size.bytes && stream.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
           ++read.lines)
        read.bytes += static_cast<std::uint64_t>(stream.gcount());
      size.lines = read.lines;
    }
    if (stream.fail()) log.sizes.clear();  // A shorter file has replaced it.
  }
}

std::string RoundLogs::print_times() const {
  std::string text;
  for (const Log& log : logs_) {
    for (const Size& size : log.sizes) {
      Value::Map line{{"log", log.file.string()},
                      {"time", size.at.ns()},
                      {"lines", static_cast<std::int64_t>(size.lines)}};
      if (zero_) line.emplace("wall_time", (*zero_ + size.at).ns());
      text += print_json(line) + "\n";
    }
  }
  return text;
}

std::uint64_t RoundLogs::Log::lines_at(Duration time) const {
  const auto later = std::ranges::upper_bound(sizes, time, {}, &Size::at);
  return later == sizes.begin() ? 0 : std::prev(later)->lines;
}

std::map<std::uint32_t, std::vector<report::LogQuote>> RoundLogs::excerpts(
    const std::filesystem::path& stored, const std::vector<report::RoundResult>& rounds) const {
  const auto has_passed = [](const report::RoundResult& round) {
    return round.outcome == report::RoundOutcome::kPassed;
  };
  const auto passed = static_cast<std::size_t>(std::ranges::count_if(rounds, has_passed));
  std::map<std::uint32_t, std::vector<report::LogQuote>> quotes;
  for (const Log& log : logs_) {
    std::ifstream stream(stored / log.file);
    std::uint64_t number = 0;
    for (const report::RoundResult& round : rounds) {
      // Half is for the rounds that did not pass, however many others there are.
      const std::size_t share =
          kAllExcerptLinesMax / 2 / logs_.size() / (has_passed(round) ? passed : rounds.size() - passed);
      // A node's last words may be noted only after the end of the last round.
      const Duration end = round.ended + (&round == &rounds.back() ? seconds(1) : Duration());
      const std::vector<std::string> lines = read_excerpt(
          stream, number, log.lines_at(round.began), log.lines_at(end), std::min(share, kExcerptLinesMax));
      if (!lines.empty())
        quotes[round.number].push_back(
            {log.node, fmt::format("{}\n{}", log.file.string(), fmt::join(lines, "\n"))});
    }
  }
  return quotes;
}

std::vector<report::TimedLine> RoundLogs::choose_lines(const Log& log, std::optional<Duration> focus) const {
  const std::size_t share = std::max<std::size_t>(kTimedLinesMax / logs_.size(), 1);
  const std::uint64_t stride = log.sizes.back().lines / share + 1;
  // A line is noted after it was written, so the lines of the focus end a little later.
  const std::uint64_t near_last = focus ? log.lines_at(*focus + kAroundFocus) : 0;
  const std::uint64_t near_first = focus ? log.lines_at(*focus - kAroundFocus) : 0;
  const std::uint64_t at_focus = focus ? log.lines_at(*focus) : 0;
  const auto is_near = [&](std::uint64_t number) {
    return number > near_first && number <= near_last && number + share / 2 > at_focus &&
           number <= at_focus + share / 2;
  };
  std::vector<report::TimedLine> lines;
  std::map<std::string, int> repeats;
  std::size_t rare = 0;
  std::ifstream stream(folder_ / log.file);
  std::uint64_t number = 0;
  for (std::string line; std::getline(stream, line);) {
    // A starting program may print its settings, or a password that it has made up and that no mask knows.
    if (++number <= log.lines_at(Duration())) continue;
    const auto noted = std::ranges::lower_bound(log.sizes, number, {}, &Size::lines);
    const bool is_late = noted == log.sizes.end();
    const bool is_sampled = number % stride == 0 && (!is_late || lines.size() < share);
    if (!is_sampled && !is_near(number)) {
      if (rare == share || ++repeats[line_shape(line)] > kExcerptRepeatsMax) continue;
      ++rare;
    }
    lines.push_back({number, is_late ? std::nullopt : std::optional(noted->at), shown_line(line)});
  }
  return lines;
}

report::NodeLogs RoundLogs::timed_lines(std::optional<Duration> focus) const {
  report::NodeLogs timed{.zero = zero_};
  for (const Log& log : logs_) {
    if (!log.sizes.empty()) timed.logs.push_back({log.node, log.file.string(), choose_lines(log, focus)});
  }
  return timed;
}

}  // namespace ordeal::campaign
