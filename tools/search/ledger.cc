#include "tools/search/ledger.h"

#include "controller/store/store.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {

std::filesystem::path Ledger::page() const {
  return folder_.path() / report::file_names::kReport;
}

Status Ledger::open() {
  if (Status loaded = folder_.load(planner_); !loaded.ok()) return loaded;
  folder_.remove_unrecorded(planner_.records());
  if (!planner_.records().empty()) note_("continuing: " + summarise(planner_).text());
  Status status = publish();
  note_("page: " + page().string());
  return status;
}

Status Ledger::add(Record record) {
  planner_.add({std::move(record)});
  return publish();
}

Status Ledger::import(std::vector<Record> records, const Folder* from) {
  std::map<std::pair<WallTime, Duration>, const Record*> known;
  std::uint64_t number = 0;
  for (const Record& record : planner_.records()) {
    known[{record.ended, record.took}] = &record;
    number = std::max(number, record.job.number);
  }
  std::vector<Record> added;
  for (Record& record : records) {
    const std::string run = record.run;
    const auto here = known.find({record.ended, record.took});
    if (here == known.end()) {
      // Shards number their runs alike, and may begin them in the same second.
      record.job.number = ++number;
      if (!run.empty()) record.run += fmt::format("-{}", number);
      if (Status written = folder_.write_record(record); !written.ok()) return written;
    }
    if (from != nullptr) folder_.copy_run(*from, run, here == known.end() ? record : *here->second);
    if (here == known.end()) added.push_back(std::move(record));
  }
  planner_.add(std::move(added));
  return publish();
}

void Ledger::tell_news() {
  const auto tell = [&](const std::string& line) {
    if (told_.insert(line).second) note_(line);
  };
  for (const Recheck& recheck : planner_.rechecks()) {
    if (recheck.wishes.empty())
      tell(fmt::format("problem {} is {}", recheck.number(), to_text(recheck.result)));
  }
  for (const Problem& problem : planner_.problems()) {
    // It is told when it is first seen, and again when it is confirmed.
    if (numbers_told_.insert(problem.number).second || problem.is_confirmed())
      tell(fmt::format("problem {}: {}", problem.number, problem.main().title()));
    for (const std::uint32_t former : problem.former_numbers) {
      if (numbers_told_.erase(former) > 0)
        tell(fmt::format("problem {} is part of problem {}", former, problem.number));
    }
  }
}

Status Ledger::publish() {
  summary_ = summarise(planner_);
  tell_news();
  folder_.prune(planner_.records(), planner_.problems(), planner_.doubts(), bytes_max_);
  if (Status written = folder_.write_problems(planner_); !written.ok()) return written;
  return os::replace_file(page(), render_search_page(heading_, planner_, folder_), os::Durable::kNo);
}

Outcome Ledger::outcome() const {
  Outcome outcome{heading_, summary_, {}, page()};
  for (std::string& note : unseen_writes(planner_.catalogue()))
    outcome.heading.notes.push_back(std::move(note));
  if (const Record* refusal = planner_.refusal_of_long_values())
    outcome.heading.notes.push_back("long values, because " + refusal->says);
  for (const Doubt& doubt : planner_.doubts()) {
    const std::filesystem::path run = folder_.path() / doubt.record->run;
    std::error_code ignored;  // Ignored: the run is then not named.
    const bool is_kept = !doubt.record->run.empty() && std::filesystem::exists(run, ignored);
    outcome.unclear.push_back(is_kept ? fmt::format("{} (see {})", doubt.text(), run.string())
                                      : doubt.text());
  }
  for (const Recheck& recheck : planner_.rechecks())
    outcome.rechecked.push_back({recheck.number(), recheck.result, recheck.plan->origin->title, recheck.why,
                                 recheck.plan->origin->was_confirmed});
  for (const Problem& problem : planner_.problems()) {
    std::vector<Found>& routes = outcome.problems.emplace_back(problem.number).routes;
    for (const Route& route : problem.routes) {
      const Failure& example = route.shrunk.example;
      std::vector<std::string> lines;
      for (const auto& [node, text] : route.telling_lines(planner_.experience()))
        lines.push_back(fmt::format("log of {}: {}", example.record->name_of(node), text));
      routes.push_back({route.cause.name(), route.cause.wide_name(), route.title(), steps_of(route.cause),
                        route.known_entries(), example.symptom->says, std::move(lines), route.repeat_text(),
                        replay_command(folder_.plan_of(problem, routes.size()), heading_.flags),
                        route.shrunk.repeats, route.shrunk.is_confirmed(), route.known,
                        route.shrunk.has_repeated});
    }
  }
  return outcome;
}

}  // namespace ordeal::search
