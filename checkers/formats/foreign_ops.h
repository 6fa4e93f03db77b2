#pragma once
// Operations that other tools recorded, made into a well-formed history: positions become indices, what is
// not in the order of its times is put there unless an index says that it is right, missing times and
// processes are filled in (event_order.h), the nemesis, which Jepsen records as info on both sides, gets
// invocations, and what others call by another name gets ours. A note tells what was done.

#include "checkers/formats/jepsen_op.h"
#include "checkers/formats/parsed_history.h"
#include "checkers/history_table.h"
#include "common/result.h"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace ordeal {

class ForeignOps {
 public:
  explicit ForeignOps(EdnValues values = EdnValues::kPlain) : values_(values) {}

  void reserve(std::size_t events) { parsed_.history.reserve(events); }
  /// In the order of the file. The operation's own index is not looked at; `time` may be missing.
  void add(Op op, std::optional<Duration> time) {
    add({.op = std::move(op), .time = time, .indexed = false});
  }
  void add(JepsenOp op);
  /// The error says why nobody knows in which order things happened, or who did them.
  [[nodiscard]] Result<ParsedHistory> settle() &&;
  /// The same for callers who know both: then things stay in the order of the file, and a note says why.
  [[nodiscard]] ParsedHistory finish() &&;
  [[nodiscard]] bool empty() const { return parsed_.history.empty(); }

 private:
  [[nodiscard]] Status settle_order();
  void raise_times();
  void follow_nemesis();

  const EdnValues values_;
  ParsedHistory parsed_;
  std::optional<Duration> latest_;  ///< of all times so far
  std::size_t times_back_ = 0;
  bool indexed_ = true;    ///< all operations of clients say where they stand
  bool timed_ = true;      ///< all of them say when they were
  bool processes_ = true;  ///< and who did them
};

/// An info of the nemesis that completes nothing begins something, and becomes an invocation. Returns whether
/// it did. `open`: how many faults are open, by f.
bool follow_fault(Op& op, std::map<std::string, std::size_t>& open);

/// False only if ForeignOps::settle leaves the operations of clients as they are, and adds no note. Requires:
/// they are in the order of their times, have processes, and are read as EdnValues::kPlain.
[[nodiscard]] bool may_rewrite_operations(const HistoryTable& table);

}  // namespace ordeal
