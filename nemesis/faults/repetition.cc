#include "nemesis/faults/repetition.h"

#include "common/duration.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/command.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::int64_t kOccurrencesMax = 100'000;

std::int64_t count_occurrences(const FaultEvent& event, Duration time_limit) {
  if (!event.every || *event.every <= Duration() || event.at > time_limit) return 1;
  return 1 + std::max(time_limit - event.at - event.length, Duration()).ns() / event.every->ns();
}

std::int64_t count_steps(const FaultEvent& event, std::uint32_t nodes) {
  if (!event.rolling) return 1;
  const std::string& target = event.request.target;
  return target == "all" ? std::int64_t{nodes} : 1 + std::count(target.begin(), target.end(), ',');
}

Status check_every(const FaultEvent& event, Duration time_limit) {
  if (*event.every <= event.length)
    return invalid_argument(
        fmt::format("every is {}, but the fault lasts {}. Make `every` longer than the fault",
                    print_duration(*event.every), print_duration(event.length)));
  const std::int64_t times = count_occurrences(event, time_limit);
  if (times <= kOccurrencesMax) return {};
  return invalid_argument(
      fmt::format("the fault would occur {} times; allowed: up to {}", times, kOccurrencesMax));
}

Status check_rolling(const FaultEvent& event, Duration time_limit, std::uint32_t nodes) {
  const std::string& target = event.request.target;
  if (target != "all" && (target.empty() || !names_nodes(target)))
    return invalid_argument("rolling needs the target all, or an ordered list of nodes such as n3,n1");
  if (*event.rolling < Duration() || *event.rolling > time_limit)
    return invalid_argument(
        fmt::format("rolling is {}; allowed: 0s to time_limit", print_duration(*event.rolling)));
  const std::int64_t steps = count_steps(event, nodes);
  const Duration end = event.at + event.length * steps + *event.rolling * (steps - 1);
  const FaultRequest step = first_step(event, nodes).request;
  if (end <= time_limit)
    return find_fault(step.fault, step.shape) != nullptr ? check_fault(step, nodes)
                                                         : check_command_fault(step, nodes);
  return invalid_argument(fmt::format("its {} steps last until at least {}, which is beyond time_limit {}",
                                      steps, print_duration(end), print_duration(time_limit)));
}

}  // namespace

Status check_repetition(const FaultEvent& event, Duration time_limit, std::uint32_t nodes) {
  if (!event.every && !event.rolling) return {};
  if (event.trigger || (event.every && event.rolling))
    return invalid_argument("an event takes only one of when, every and rolling");
  return event.every ? check_every(event, time_limit) : check_rolling(event, time_limit, nodes);
}

std::vector<FaultEvent> occurrences(const FaultEvent& event, Duration time_limit) {
  FaultEvent once = event;
  once.every.reset();
  std::vector<FaultEvent> all;
  for (std::int64_t left = count_occurrences(event, time_limit); left > 0; --left) {
    if (!all.empty()) once.at += *event.every;
    all.push_back(once);
  }
  return all;
}

DueFault first_step(const FaultEvent& event, std::uint32_t nodes) {
  DueFault due{event.request, event.length};
  if (!event.rolling) return due;
  std::string order = event.request.target;
  if (order == "all") {
    order = node_name(NodeId(1));
    for (std::uint32_t node = 2; node <= nodes; ++node) order += "," + node_name(NodeId(node));
  }
  const std::size_t comma = order.find(',');
  due.request.target = order.substr(0, comma);
  if (comma == std::string::npos) return due;
  due.then = event;
  due.then->request.target = order.substr(comma + 1);
  return due;
}

std::uint64_t strikes_of(const FaultEvent& event, Duration time_limit, std::uint32_t nodes) {
  return static_cast<std::uint64_t>(
      std::max(count_occurrences(event, time_limit), count_steps(event, nodes)));
}

}  // namespace ordeal
