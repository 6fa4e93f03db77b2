#include "checkers/simple/probe_times.h"

#include "checkers/detail_members.h"
#include "checkers/final_reads.h"

#include <map>

namespace ordeal {

std::vector<RecoveryProbe> recovery_probes(const HistoryTable& history) {
  std::vector<RecoveryProbe> probes;
  std::map<Value, std::size_t> open;  // by the probe's number
  const std::optional<OpName> name = history.find_name(kRecoveryProbe);
  for (std::uint32_t i = 0; name && i < history.size(); ++i) {
    if (history.f(i) != *name || history.process(i) != kNemesisProcess) continue;
    const Value value = history.pool().value(history.value(i));
    const Value number = value.find("probe") == nullptr ? Value() : *value.find("probe");
    const std::string node = detail_text(value, "node");
    if (history.type(i) == OpType::kInvoke) {
      open[number] = probes.size();
      probes.push_back({{i, OperationRow::kOpen},
                        detail_text(value, "f"),
                        node,
                        "",
                        value.find(kExaminerMark) != nullptr});
      if (const Value* key = value.find("key")) probes.back().key = to_text(*key);
      probes.back().nodes = detail_number(value, "nodes");
    } else if (const auto ended = open.extract(number)) {
      RecoveryProbe& probe = probes[ended.mapped()];
      probe.row.complete = i;
      probe.told = detail_text(value, "error");
      if (probe.nodes > 0 && !node.empty()) probe.node = node;
    }
  }
  return probes;
}

}  // namespace ordeal
