#include "tools/search/cause.h"

#include "controller/campaign/log_lines.h"
#include "tools/search/fault_roles.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::search {
namespace {

std::string wide_fault(const FaultRequest& request) {
  return request.fault + (request.target == "all" ? " all" : "");
}

/// A log line without its numbers and folders, as version 1 had it.
std::string wide_words(const std::string& line) {
  std::string words;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    end = std::min(line.find(' ', begin), line.size());
    std::string word = line.substr(begin, end - begin);
    word.erase(0, word.rfind('/') + 1);
    words += (begin == 0 ? "" : " ") + file_pattern(word);
  }
  return words.empty() ? "without a message" : words;
}

}  // namespace

std::string shape_of_words(const Symptom& crash) {
  return crash.words.empty() ? "without a message" : campaign::line_shape(crash.words);
}

bool are_like_crashes(const Symptom& one, const Symptom& other) {
  return one.stack && other.stack ? one.stack->is_like(*other.stack)
                                  : shape_of_words(one) == shape_of_words(other);
}

FailureId Failure::id() const {
  return {record->job.number, static_cast<std::uint32_t>(symptom - record->symptoms.data())};
}

std::vector<Played> Failure::earlier() const {
  std::vector<Played> all = record->played;
  for (Played& played : all)
    std::erase_if(played.faults, [&](const Injected& fault) { return fault.at > symptom->at; });
  std::erase_if(all, [](const Played& played) { return played.faults.empty(); });
  return all;
}

std::vector<std::size_t> Failure::suspects() const {
  const std::vector<Played> all = earlier();
  if (all.empty()) return {};
  std::vector<std::size_t> places = {all.size() - 1};
  if (!symptom->since) return places;
  const auto during =
      std::ranges::find_if(all, [&](const Played& each) { return each.ended > *symptom->since; });
  const auto first = static_cast<std::size_t>(during - all.begin());
  // The load reads most keys again soon, so what only the final reads show is old.
  const bool is_old = symptom->at >= record->load;
  for (std::size_t place = first; place < std::min(first + 2, all.size() - 1); ++place)
    places.insert(is_old ? places.end() - 1 : places.end(), place);
  return places;
}

Cause::Cause(Events all, const Failure& failure)
    : events(std::move(all)),
      symptom(*failure.symptom),
      workload(failure.record->job.base.workload.name),
      roles(failure.record->roles) {
  for (const FaultEvent& event : events) {
    const std::optional<Aim> its = aim_of(event, roles);
    // A crash at a common call mostly just restarts a node, so an earlier aim says more.
    if (its && its->point.is_file_call() && is_exact(its->action) &&
        (!aim || its->point.call.follows != kFollowsItself))
      aim = its;
    if (its || !event.request.role.empty()) component = its ? its->point.component : event.request.role;
    faults.insert(label_of(event.request) + (event.request.target == "all" ? " all" : ""));
    effects.merge(effects_of(event.request));
  }
  if (is_crash()) component = component_of(failure.symptom->node, roles);
}

std::set<std::string> families_of(const Cause& cause) {
  std::set<std::string> families;
  for (const std::string& effect : cause.effects) families.insert(family_of(effect));
  // Most plans interrupt something as well.
  if (families.size() > 1) families.erase(family_of("silence"));
  return families;
}

std::string Cause::name() const {
  if (is_crash()) return symptom.stack ? symptom.label() : "crash: " + shape_of_words(symptom);
  std::set<std::string> steps;
  for (const FaultEvent& event : events) steps.insert(step_of(event));
  if (aim) steps = {fmt::format("{} at {}", step_of(request_of(aim->action)), aim->point.name())};
  if (steps.empty()) steps = {"no fault"};
  return fmt::format("{} in {} after {}", symptom.name, workload, fmt::join(steps, " and "));
}

std::string Cause::wide_name() const {
  if (is_crash()) return symptom.stack ? symptom.label() : "crash: " + wide_words(symptom.words);
  const std::string prefix = symptom.kind == Symptom::Kind::kOutage ? "outage: " : "";
  if (aim)
    return fmt::format("{}{} at {}", prefix, wide_fault(request_of(aim->action)), aim->point.call.name());
  std::set<std::string> kinds;
  for (const FaultEvent& event : events) kinds.insert(wide_fault(event.request));
  return prefix + (kinds.empty() ? "no fault" : fmt::format("{}", fmt::join(kinds, " and ")));
}

}  // namespace ordeal::search
