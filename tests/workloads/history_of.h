#pragma once
// Histories written down in a test: each operation is over before the next one begins.

#include "common/history.h"
#include "workloads/workload.h"

#include <cstdint>
#include <memory>
#include <vector>

namespace ordeal {

struct Done {
  const char* f;
  Value argument;
  Value answer;
  OpType type = OpType::kOk;
};

/// Each by a process of its own. Operations called txn have no key.
[[nodiscard]] inline History history_of(const std::vector<Done>& operations) {
  History history;
  for (const Done& done : operations) {
    const auto process = ProcessId(static_cast<std::int64_t>(history.size() / 2));
    for (const OpType type : {OpType::kInvoke, done.type}) {
      const std::string_view f = done.f;
      Op op = make_op(process, f, f == "txn" ? Value() : Value("x"),
                      type == OpType::kInvoke ? done.argument : done.answer);
      op.index = static_cast<std::int64_t>(history.size());
      op.time = microseconds(op.index);
      op.type = type;
      history.push_back(std::move(op));
    }
  }
  return history;
}

/// By the first checker of the workload.
[[nodiscard]] inline Finding judge(const Workload& workload, const std::vector<Done>& operations) {
  const auto checkers = workload.checkers();
  ORDEAL_CHECK(!checkers.empty());
  return checkers.front()->check(HistoryTable(history_of(operations)), Budget());
}

}  // namespace ordeal
