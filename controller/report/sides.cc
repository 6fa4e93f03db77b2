#include "controller/report/sides.h"

#include "checkers/final_reads.h"
#include "checkers/micro_op.h"
#include "checkers/read_step.h"
#include "controller/report/encode.h"
#include "controller/timeline/events.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::report {
namespace {

/// Those that every node reaches, if all of them reach the same.
std::vector<Side> sides_of(const FaultRecord& fault, std::uint32_t nodes) {
  const std::set<Cut> cuts(fault.cuts.begin(), fault.cuts.end());
  std::set<std::vector<NodeId>> groups;
  for (std::uint32_t from = 1; from <= nodes; ++from) {
    std::vector<NodeId> reached;
    for (std::uint32_t to = 1; to <= nodes; ++to) {
      if (!cuts.contains({NodeId(from), NodeId(to)})) reached.emplace_back(to);
    }
    groups.insert(std::move(reached));
  }
  std::vector<Side> sides;
  std::size_t members = 0;
  for (const std::vector<NodeId>& group : groups) {
    sides.push_back({group, 2 * group.size() > nodes});
    members += group.size();
  }
  return members == nodes && sides.size() > 1 ? sides : std::vector<Side>();
}

/// Without those that a healthy system may turn down, such as a compare-and-set.
bool is_plain_write(const Op& op) {
  if (op.f == "write" || op.f == "add" || op.f == "enqueue") return true;
  const Value::List* steps = op.value.as_list();
  return op.f == "txn" && steps != nullptr && std::ranges::any_of(*steps, [](const Value& step) {
           const std::optional<MicroOp> micro = as_micro_op(step);
           return !micro || !is_read_step(micro->f);
         });
}

void count_writes(const HistoryTable& history, Split& split) {
  std::set<ProcessId> writing;
  for (std::size_t i = first_event_from(history, split.from);
       i < history.size() && history.time(i) < split.to; ++i) {
    if (history.type(i) == OpType::kInvoke) {
      if (!is_marked_examiner(history, i) && is_plain_write(history.op(i)))
        writing.insert(history.process(i));
      continue;
    }
    if (writing.erase(history.process(i)) == 0) continue;
    for (Side& side : split.sides) {
      if (!std::ranges::binary_search(side.nodes, history.node(i))) continue;
      ++side.writes;
      if (history.type(i) == OpType::kOk) ++side.accepted;
    }
  }
}

std::string accepted_words(const Side& side) {
  if (side.writes == 0) return "no write completed";
  // Rounded down, so that 100 % means all.
  const std::uint64_t tenths = side.accepted * 1000 / side.writes;
  return fmt::format("{} of {} ({}.{} %)", count_words(side.accepted), count_words(side.writes), tenths / 10,
                     tenths % 10);
}

}  // namespace

std::vector<Split> count_sides(const HistoryTable& history, std::uint32_t nodes) {
  std::vector<Split> splits;
  const std::vector<FaultRecord> faults = faults_of(history);
  // While the members change, the number of nodes on a side says nothing about a majority.
  if (std::ranges::any_of(faults, [](const FaultRecord& fault) { return !fault.members.empty(); })) return {};
  for (const FaultRecord& fault : faults) {
    if (!fault.traits().cuts_links || !fault.began || !fault.stop_asked) continue;
    Split split{fault.began->latest, *fault.stop_asked, sides_of(fault, nodes)};
    count_writes(history, split);
    if (std::ranges::any_of(split.sides, [](const Side& side) { return side.writes > 0; }))
      splits.push_back(std::move(split));
  }
  return splits;
}

std::string sides_text(const std::vector<Split>& splits) {
  if (splits.empty()) return "";
  Side majority;
  Side minority;
  for (const Split& split : splits) {
    for (const Side& side : split.sides) {
      Side& sum = side.majority ? majority : minority;
      sum.writes += side.writes;
      sum.accepted += side.accepted;
    }
  }
  return fmt::format("writes accepted during partitions: majority {}, minority {}\n",
                     accepted_words(majority), accepted_words(minority));
}

SectionContent sides_section(const std::vector<Split>& splits) {
  if (splits.empty()) return {};
  std::vector<Cells> rows;
  for (const Split& split : splits) {
    for (const Side& side : split.sides) {
      const std::string names = node_list_words(side.nodes) + (side.majority ? " (majority)" : " (minority)");
      rows.push_back({moment_words(split.from), moment_words(split.to), names, accepted_words(side)});
    }
  }
  return {"Writes on each side of a partition",
          cards_table("Writes that began and completed while the partition was active",
                      {"From", "To", "Side", "Accepted"}, rows)};
}

}  // namespace ordeal::report
