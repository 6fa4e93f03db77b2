#include "controller/env/application/start_watch.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/replica_end.h"
#include "os/clocks.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal::env {
namespace {

constexpr Duration kStartNoteInterval = seconds(30);
/// A single exit is usual for a program that starts before its database.
constexpr std::int64_t kLoopRestartsMin = 3;

/// As s6-overlay and systemd complain.
bool demands_process_one(const std::string& words) {
  const std::string lower = ascii_lower(words);
  return std::ranges::any_of(
      std::array{"as pid 1", "be pid 1", "as process 1", "be process 1", "booted with systemd"},
      [&](const char* phrase) { return lower.find(phrase) != std::string::npos; });
}

}  // namespace

StartWatch::StartWatch(std::string logs, Say say)
    : logs_(std::move(logs)), say_(std::move(say)), began_(os::monotonic_now()) {}

std::string StartWatch::last_words(const std::string& node) const {
  constexpr std::size_t kLinesMax = 3;
  const std::string end = os::tail(fmt::format("{}/node-{}.log", logs_, node), 30);
  std::vector<std::string> lines;
  for (const std::string_view line : split_at(end, "\n")) {
    const std::string text = terminal_text(without_blanks(line), 300);
    if (text.empty() || is_supervisor_line(text)) continue;
    // Each try of a loop repeats the words of the one before.
    std::erase(lines, text);
    lines.push_back(text);
  }
  std::string words;
  for (std::size_t i = lines.size() - std::min(lines.size(), kLinesMax); i < lines.size(); ++i)
    words += "\n    " + lines[i];
  return words.empty() ? " Its log is empty." : " Its log ends with:" + words;
}

Status StartWatch::restarted(const std::string& node, std::int64_t restarts, bool is_needed) {
  // Exits before the first look may be long over.
  const std::int64_t before = std::exchange(restarts_.try_emplace(node, restarts).first->second, restarts);
  if (restarts < kLoopRestartsMin || before == restarts) return {};
  if (!looping_.insert(node).second && os::monotonic_now() < next_word_[node]) return {};
  const std::string words = last_words(node);
  if (is_needed && demands_process_one(words))
    return invalid_argument(fmt::format(
        "{} must be process 1, but in a copy, Ordeal's supervisor is. Give it a command that starts "
        "its program directly, or test your own deployment with --attach.{}",
        node, words));
  next_word_[node] = os::monotonic_now() + kStartNoteInterval;
  say_(fmt::format("{} keeps exiting, {} times so far.{}", node, restarts, words));
  return {};
}

void StartWatch::waits(const std::string& node, const std::string& what, Duration silence) {
  const MonotonicTime now = os::monotonic_now();
  if (now < std::max(began_ + silence, next_word_[node])) return;
  next_word_[node] = now + kStartNoteInterval;
  say_(fmt::format("{}.{}", what, last_words(node)));
}

}  // namespace ordeal::env
