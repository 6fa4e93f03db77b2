#include "tools/learn/origins.h"

#include "checkers/formats/jsonl.h"
#include "common/prng.h"
#include "common/user_text.h"
#include "os/files.h"
#include "tools/learn/sample.h"
#include "tools/learn/step.h"

#include <fmt/format.h>

#include <charconv>

namespace ordeal::learn {
namespace {

/// The same after an editor or Git has changed the line ends.
std::string history_mark(const std::string& saved) {
  std::string text = to_utf8(saved).value_or(saved);
  std::erase_if(text, [](char c) { return c == '\r' || c == '\n'; });
  return fmt::format("history {}", stable_hash(text));
}

}  // namespace

std::set<std::uint64_t> seeds_named_in(const std::string& text) {
  std::set<std::uint64_t> seeds;
  for (auto at = text.find("seed"); at != std::string::npos; at = text.find("seed", at + 1)) {
    const std::size_t digits = std::min(text.find_first_not_of("s: ", at + 4), text.size());
    std::uint64_t seed = 0;
    if (std::from_chars(text.data() + digits, text.data() + text.size(), seed).ec == std::errc())
      seeds.insert(seed);
  }
  return seeds;
}

void add_origins(const Work& work, Origins& origins) {
  const auto seed_mark = [&](std::uint64_t seed) {
    return fmt::format("seeds {} {}", work.lesson->number, seed / kSeedsOfAStudent);
  };
  const auto found = [&](const std::string& name, const std::string& mark, bool generated) {
    if (!origins.own.contains(mark))
      origins.foreign.push_back({work.folder.filename() / name, mark, generated});
  };
  origins.own.insert(seed_mark(work.seed));
  for (const Sample& sample : work.lesson->samples) {
    const Result<campaign::RunResult> run = run_sample(work, sample);
    if (!run.ok()) continue;  // Ignored: the lesson's steps report it.
    origins.own.insert(history_mark(print_jsonl(run->history.to_history())));
    const std::string name = sample.name + ".jsonl";
    if (const Result<std::string> text = read_work_file(work, name); text.ok())
      found(name, history_mark(*text), true);
  }
  for (const std::filesystem::path& file : os::list_folder(work.folder)) {
    if (file.extension() != ".yaml" && file.extension() != ".md") continue;
    const Result<std::string> text = read_work_file(work, file.filename());
    if (!text.ok()) continue;
    for (const std::uint64_t seed : seeds_named_in(to_utf8(*text).value_or(""))) {
      // People who choose a round number choose a smaller or a rounder one.
      const bool generated = seed % kSeedsOfAStudent == 0 && seed > 100'000 && seed % 100'000 != 0;
      found(file.filename(), seed_mark(seed), generated);
    }
  }
}

}  // namespace ordeal::learn
