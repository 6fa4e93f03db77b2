#include "tools/search/numbers.h"

#include <algorithm>

namespace ordeal::search {

void Numbers::inherit(std::uint32_t number, FailureId failure) {
  const auto entry = std::ranges::find(entries_, number, &Entry::number);
  if (entry == entries_.end()) return entries_.push_back({number, failure});
  if (entry->failure == FailureId()) entry->failure = failure;
}

void Numbers::assign(std::vector<Problem>& problems) {
  std::set<std::uint32_t> given;
  for (Problem& problem : problems) {
    std::vector<Entry*> own;
    for (const Route& route : problem.routes) {
      for (Entry& entry : entries_) {
        if (route.members.contains(entry.failure) && given.insert(entry.number).second) own.push_back(&entry);
      }
    }
    if (own.empty()) {
      const std::uint32_t last = entries_.empty() ? 0 : std::ranges::max(entries_, {}, &Entry::number).number;
      own = {&entries_.emplace_back(last + 1, *problem.main().members.begin())};
      given.insert(last + 1);
    }
    // A problem that parts from another gets its old number back.
    std::ranges::stable_partition(own, &Entry::is_in_use);
    problem.number = own.front()->number;
    for (Entry* entry : own) {
      entry->is_in_use = entry == own.front();
      if (!entry->is_in_use) problem.former_numbers.insert(entry->number);
    }
  }
}

static void json_fields(JsonFields& json, Numbers::Entry& entry) {
  json.field("number", entry.number);
  json.field("run", entry.failure.run);
  json.field("symptom", entry.failure.symptom);
  json.field("is_in_use", entry.is_in_use);
}

void json_fields(JsonFields& json, Numbers& numbers) {
  json.field("numbers", numbers.entries_);
}

}  // namespace ordeal::search
