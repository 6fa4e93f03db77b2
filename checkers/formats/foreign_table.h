#pragma once
// Operations that other tools recorded, collected as columns. They take a tenth of the memory of the Ops that
// ForeignOps collects. A history that needs none of its repairs, apart from missing times and the invocations
// of the nemesis, is complete at once. Any other history goes through ForeignOps afterwards.

#include "checkers/formats/jepsen_op.h"
#include "checkers/formats/parsed_history.h"
#include "checkers/history_table.h"
#include "common/result.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

struct PlainEvent;
class PlainEventWriter;

class ForeignTable {
 public:
  explicit ForeignTable(EdnValues values) : values_(values) {}

  /// In the order of the file. False: the table has reached a limit, and is of no further use.
  [[nodiscard]] bool add(JepsenOp read);
  /// The same for an event of a client. It gets a time if it has none. Requires: the writer is that of
  /// table().
  [[nodiscard]] bool add(PlainEvent& event, PlainEventWriter& writer);

  /// The events so far. They are the history itself, unless it needs repairs.
  [[nodiscard]] HistoryTable& table() { return table_; }
  [[nodiscard]] bool needs_repairs() const;
  /// What ForeignOps::settle makes of the same operations.
  [[nodiscard]] Result<ParsedHistory> repair() &&;

 private:
  /// Gives the time of the next event.
  Duration follow_time(std::optional<Duration> time);

  EdnValues values_;
  HistoryTable table_;
  std::vector<bool> timed_;                         ///< by event: the file says when it was
  bool indexed_ = true;                             ///< all operations of clients say where they stand
  bool disordered_ = false;                         ///< a time goes back, or a process is missing
  std::map<std::string, std::size_t> faults_open_;  ///< see follow_fault
  std::vector<std::size_t> infos_as_invocations_;   ///< positions whose type follow_fault has changed
};

/// Adds the event, with the number that its file gives it where that is not its position.
[[nodiscard]] Status add_numbered(const Op& op, HistoryTable& table);

}  // namespace ordeal
