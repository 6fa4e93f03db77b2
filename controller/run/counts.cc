#include "controller/run/counts.h"

namespace ordeal {

NodeCounts counts_between(const CounterReadings& before, const CounterReadings& after) {
  NodeCounts counts;
  for (const auto& reading : after) {
    const auto start = before.find(reading.first);
    if (start == before.end()) continue;
    const auto subtract = [&](const auto& from, const auto& to) {
      for (const auto& [name, value] : to) {
        const auto was = from.find(name);
        if (was != from.end())
          counts[node_name(reading.first)][name] = static_cast<std::int64_t>(value - was->second);
      }
    };
    if (start->second.incarnation == reading.second.incarnation)
      subtract(start->second.of_process, reading.second.of_process);
    subtract(start->second.lasting, reading.second.lasting);
  }
  return counts;
}

}  // namespace ordeal
