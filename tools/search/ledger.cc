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
  Result<std::vector<Record>> records = folder_.read_records();
  if (!records.ok()) return records.error();
  planner_.add(*std::move(records));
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

Status Ledger::publish() {
  const std::uint64_t known_before = std::exchange(summary_, summarise(planner_)).problems;
  const std::vector<Problem>& problems = planner_.problems();
  for (std::size_t i = 0; i < problems.size(); ++i) {
    // It is told when it is first seen, and again when its sentence is final.
    const Route& route = problems[i].main();
    if ((i >= known_before || !route.shrunk.next) && told_.insert(route.sentence()).second)
      note_(fmt::format("problem {}: {}", i + 1, route.sentence()));
  }
  folder_.prune(planner_.records(), problems, planner_.doubts(), bytes_max_);
  if (Status written = folder_.write_problems(problems); !written.ok()) return written;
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
  for (const Problem& problem : planner_.problems()) {
    std::vector<Found> routes;
    for (const Route& route : problem.routes) {
      const Failure& example = route.shrunk.example;
      std::vector<std::string> lines;
      for (const auto& [node, text] : route.telling_lines(planner_.experience()))
        lines.push_back(fmt::format("log of {}: {}", example.record->name_of(node), text));
      routes.push_back({route.cause.name(), route.cause.wide_name(), route.sentence(), example.symptom->says,
                        std::move(lines), route.repeat_text(),
                        replay_command(folder_, outcome.problems.size(), routes.size(), heading_.flags),
                        route.shrunk.repeats, route.shrunk.is_confirmed(), route.known,
                        route.shrunk.has_repeated});
    }
    outcome.problems.push_back(std::move(routes));
  }
  return outcome;
}

}  // namespace ordeal::search
