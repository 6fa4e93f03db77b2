#include "tools/experiments/answer_samples.h"

#include "checkers/final_reads.h"

#include <cstdint>

namespace ordeal::experiments {

std::vector<NodeSample> samples_in_answers(const HistoryTable& history) {
  std::vector<NodeSample> samples;
  for (const OperationRow& row : history.operations()) {
    if (!row.completed() || is_marked_examiner(history, row.invoke)) continue;
    const Op answer = history.op(row.complete);
    if (answer.type != OpType::kOk || answer.value.as_map() == nullptr) continue;
    const Duration time = history.op(row.invoke).time;
    for (const auto& [name, value] : *answer.value.as_map()) {
      if (const std::int64_t* whole = value.as_int())
        samples.push_back({name, static_cast<double>(*whole), answer.node, time});
      if (const double* number = value.as_double()) samples.push_back({name, *number, answer.node, time});
    }
  }
  return samples;
}

}  // namespace ordeal::experiments
