#include "tools/reproduce/replays.h"

#include "checkers/detail_members.h"
#include "controller/plan/round_rules.h"
#include "nemesis/faults/catalog.h"
#include "tools/search/fault_roles.h"
#include "tools/search/worker.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ordeal::reproduce {
namespace {

using report::FaultRecord;
using Group = std::vector<const FaultRecord*>;

/// Faults that follow each other sooner than this belong together.
constexpr Duration kApart = milliseconds(900);
constexpr std::size_t kSymptomsMax = 3;

/// Of a partition in two, the smaller side.
std::vector<NodeId> targets_of(const FaultRecord& fault) {
  if (fault.cuts.empty()) return fault.nodes;
  std::vector<NodeId> near;
  std::vector<NodeId> far;
  for (const Cut& cut : fault.cuts) {
    if (cut.to == fault.cuts.front().to) near.push_back(cut.from);
    if (cut.from == fault.cuts.front().from) far.push_back(cut.to);
  }
  return near.size() <= far.size() ? near : far;
}

std::vector<search::Trial> trials_of_rounds(const Plan& plan) {
  std::vector<search::Trial> trials;
  for (const FaultEvent& event : plan.fault_events) {
    if (event.round == trials.size() + 1) trials.emplace_back();
    // The history numbers the events as the plan has them.
    if (event.round != trials.size()) return {{plan.fault_events}};
    trials.back().events.emplace_back(event).round = 1;
  }
  return trials;
}

class Replayer {
 public:
  Replayer(const FailedRun& run, const report::PhaseSpan& load) : run_(run), load_(load) {}

  [[nodiscard]] Duration end_of(const FaultRecord& fault) const {
    return fault.stop_asked.value_or(load_.to);
  }

  [[nodiscard]] std::vector<Group> groups() const {
    std::vector<Group> all;
    Duration end;
    for (const FaultRecord& fault : run_.faults) {
      if (all.empty() || fault.asked >= end + kApart) all.emplace_back();
      all.back().push_back(&fault);
      end = std::max(end, end_of(fault));
    }
    return all;
  }

  /// The faults that were active from one of the symptom's times to the other, or shortly before.
  [[nodiscard]] Group around(const search::Symptom& symptom, Duration before) const {
    Group group;
    const Duration from = load_.from + (symptom.has_rounds ? symptom.at : symptom.since.value_or(symptom.at));
    for (const FaultRecord& fault : run_.faults) {
      if (end_of(fault) + before >= from && fault.asked <= load_.from + symptom.at) group.push_back(&fault);
    }
    return group;
  }

  void play(const Group& group, search::Record& record) const {
    if (group.empty()) return;
    const Duration began = std::max(group.front()->asked, load_.from);
    search::Played played{record.job.trials.size(), began - load_.from, record.load, Duration(), true};
    search::Events events;
    Duration zero = began;  // Of the plan's clock, which jumps when a call has come.
    std::vector<NodeId> previous;
    for (const FaultRecord* fault : group) {
      FaultEvent event = event_of(*fault, previous);
      const Duration armed = event.trigger ? std::max(load_.from + event.at, began) : fault->asked;
      event.at = search::rounded(std::max(armed - zero, Duration()).seconds());
      if (event.trigger) zero = fault->asked - event.at - *event.trigger->within;
      if (search::has_one_node(event.request)) previous = targets_of(*fault);
      played.faults.push_back({events.size(), fault->asked - load_.from, kNoNode, true, {}});
      events.push_back(std::move(event));
    }
    for (const report::RoundResult& round : run_.verdict.rounds) {
      if (round.began <= group.back()->asked) played.recovery = round.recovered_in.value_or(Duration());
    }
    if (!record.played.empty()) record.played.back().ended = played.began;
    record.played.push_back(std::move(played));
    record.job.trials.push_back({std::move(events)});
  }

 private:
  /// The entry of the plan that has asked for it. None: it was a random fault.
  [[nodiscard]] std::optional<FaultEvent> planned(const FaultRecord& fault, const Value& asked) const {
    const auto fits = [&](const FaultRequest& request) {
      return request.fault == fault.kind && request.to == detail_text(asked, "to") &&
             (request.shape.empty() || request.shape == fault.shape);
    };
    if (asked.find("standing") != nullptr) {
      const auto standing = std::ranges::find_if(run_.plan.standing_faults, fits);
      if (standing != run_.plan.standing_faults.end())
        return FaultEvent{Duration(), search::rounded((load_.to - load_.from).seconds()), *standing};
    }
    std::optional<FaultEvent> best;
    Duration least = run_.plan.random_faults ? kApart : Duration(INT64_MAX);
    for (const FaultEvent& event : run_.plan.fault_events) {
      if (!fits(event.request) || event.trigger.has_value() != (asked.find("when") != nullptr)) continue;
      const bool is_its_call = fault.call.find("event") != nullptr &&
                               &event - run_.plan.fault_events.data() == detail_number(fault.call, "event");
      if (is_its_call) return event;
      const Duration late = fault.asked - load_.from - event.at;
      const Duration off =
          event.trigger || event.every || event.rolling ? kApart / 2 : std::max(late, Duration() - late);
      if (off < least) std::tie(best, least) = std::pair(event, off);
    }
    return best;
  }

  [[nodiscard]] FaultEvent event_of(const FaultRecord& fault, const std::vector<NodeId>& previous) const {
    const Value& asked = run_.requests.at(fault.id);
    // The violation may have cut it short.
    const Duration length = end_of(fault) - fault.proven_from() + seconds(end_of(fault) >= load_.to ? 1 : 0);
    FaultEvent random{Duration(),
                      std::max(search::rounded(length.seconds()), search::kBrief),
                      {.fault = fault.kind,
                       .shape = detail_text(asked, "shape"),
                       .target = "",
                       .to = detail_text(asked, "to"),
                       .reject = fault.reject,
                       .role = detail_text(asked, "role")}};
    if (fault.traits().kind == FaultKind::kRequest && detail_number(asked, "share-percent") > 0)
      random.request.figures[std::string(kShareKey)] = 10 * detail_number(asked, "share-percent");
    if (!fault.hosts.empty()) random.request.hosts = fault.hosts;
    FaultEvent event = planned(fault, asked).value_or(random);
    event.round = 1;
    event.every = event.rolling = std::nullopt;
    if (event.trigger && is_held_call(event.trigger->kind)) {
      event.trigger->within =
          search::rounded(2 * std::max(fault.asked - load_.from - event.at, Duration()).seconds() + 3);
      event.trigger->skips = true;
      return event;
    }
    event.trigger.reset();
    event.request.target = detail_text(asked, "target");
    const std::string& target = event.request.target;
    const bool was_left_open = target == "one" || target == "follower" || target == "minority" ||
                               target == "majority" || asked.find("when") != nullptr;
    if (was_left_open && event.request.role.empty()) choose_as_before(fault, previous, event.request);
    if (target == "one" && targets_of(fault) == std::vector{run_.leader_at(fault.asked)} &&
        !event.request.role.empty())
      event.request.target = "leader";
    return event;
  }

  /// Another node leads in the next run, so a single node goes by its part.
  void choose_as_before(const FaultRecord& fault, const std::vector<NodeId>& previous,
                        FaultRequest& request) const {
    const std::vector<NodeId> nodes = targets_of(fault);
    const NodeId leader = run_.leader_at(fault.asked);
    std::vector<std::string> names(nodes.size());
    std::ranges::transform(nodes, names.begin(), node_name);
    FaultRequest chosen = request;
    chosen.target = fmt::format("{}", fmt::join(names, ","));
    if (nodes.size() == 1 && !run_.info.leaders.empty())
      chosen.target = nodes.front() == leader ? "leader" : nodes == previous ? kThatNode : "follower";
    // A bridge has no two sides, and the links of a packet fault do not show its target.
    if (!fault.is(FaultShape::kPartitionBridge) && fault.links.empty() && !nodes.empty()) request = chosen;
  }

  const FailedRun& run_;
  const report::PhaseSpan& load_;
};

}  // namespace

std::vector<search::Record> replays_of(const FailedRun& run, const Plan& base,
                                       const search::Planner& planner) {
  const report::PhaseSpan* load = report::load_phase(run.info);
  if (load == nullptr) return {};
  search::Record whole;
  whole.job = {0, false, base,
               count_rounds(run.plan) > 0 ? trials_of_rounds(run.plan) : std::vector<search::Trial>()};
  search::read_result(run, planner, whole);
  std::vector<search::Symptom> symptoms = std::exchange(whole.symptoms, {});
  std::erase_if(symptoms,
                [](const search::Symptom& each) { return each.kind == search::Symptom::Kind::kStop; });
  const auto is_other = [&](const search::Symptom& each) { return each.name != run.verdict.headline.kind; };
  if (!std::ranges::all_of(symptoms, is_other)) std::erase_if(symptoms, is_other);
  symptoms.resize(std::min(symptoms.size(), kSymptomsMax));
  const Replayer replayer(run, *load);
  const std::vector<Group> groups = replayer.groups();
  const bool is_dense = std::ranges::any_of(groups, [](const Group& group) { return group.size() > 4; });
  std::vector<search::Record> records;
  const auto add = [&](const search::Symptom& symptom, const std::vector<Group>& trials) {
    search::Record& record = records.emplace_back(whole);
    record.symptoms = {symptom};
    for (const Group& group : whole.played.empty() ? trials : std::vector<Group>())
      replayer.play(group, record);
  };
  for (const search::Symptom& symptom : symptoms) {
    if (const Group last = replayer.around(symptom, seconds(2)); is_dense && !last.empty())
      add(symptom, {last});
    add(symptom, groups);
  }
  // The times between the faults may matter too.
  if (!symptoms.empty() && groups.size() > 1)
    add(symptoms.front(), {replayer.around(symptoms.front(), load->to)});
  return records;
}

}  // namespace ordeal::reproduce
