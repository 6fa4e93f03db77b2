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
    const auto text = [&](std::string_view member) {
      const Value* found = value.find(member);
      return found != nullptr && found->as_string() != nullptr ? *found->as_string() : std::string();
    };
    if (history.type(i) == OpType::kInvoke) {
      open[number] = probes.size();
      probes.push_back(
          {{i, OperationRow::kOpen}, text("f"), text("node"), "", value.find(kExaminerMark) != nullptr});
      if (const Value* key = value.find("key")) probes.back().key = to_text(*key);
      probes.back().nodes = detail_number(value, "nodes");
    } else if (const auto ended = open.extract(number)) {
      probes[ended.mapped()].row.complete = i;
      probes[ended.mapped()].told = text("error");
      if (probes[ended.mapped()].nodes > 0 && !text("node").empty())
        probes[ended.mapped()].node = text("node");
    }
  }
  return probes;
}

}  // namespace ordeal
