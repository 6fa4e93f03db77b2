#pragma once
// Follows where the mark of each write is, and how often. A *place* is a table or the output of `read`. The
// examiner feeds this with the history as it grows, and the verdict with the whole of it, so both agree on
// which writes are wrong.

#include "common/op.h"
#include "controller/run/command_terms.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

class Footprints {
 public:
  using Counts = std::map<std::string, std::int64_t>;  ///< by place
  enum class Defect : std::uint8_t { kLost, kHalfDone, kDoubled };

  struct Write {
    std::string mark;  ///< empty: no write has this number
    std::size_t invoke = 0;
    std::optional<std::size_t> complete;
    Duration began;
    Duration ended;
    bool is_acknowledged = false;
  };
  struct WrongWrite {
    std::int64_t number = 0;
    Defect defect = Defect::kLost;
    bool is_violation = true;  ///< false: half done, with an unknown outcome
    Duration from;             ///< it went wrong between these two times
    Duration to;
  };

  /// Takes any event, and its position in the history.
  void add(const Op& event, std::size_t position);

  [[nodiscard]] std::int64_t last_number() const { return std::ssize(writes_); }
  [[nodiscard]] const Write& write(std::int64_t number) const { return writes_.at(number - 1); }
  [[nodiscard]] std::int64_t count_acknowledged() const { return acknowledged_; }
  [[nodiscard]] std::int64_t count_open() const { return open_; }
  /// The acknowledged write that began last. 0: there is none.
  [[nodiscard]] std::int64_t newest() const { return newest_; }
  /// In the latest count, at each place that ever had a mark. A place that did not count it is missing.
  [[nodiscard]] Counts counts_of(std::int64_t number) const;
  [[nodiscard]] std::vector<std::string> places() const;

  /// What every acknowledged write has left alike. For the baseline.
  [[nodiscard]] Counts common() const { return common_up_to(last_number()); }
  /// The same for the baseline's writes, as the latest count has them.
  [[nodiscard]] Counts baseline_now() const { return common_up_to(baseline_); }
  [[nodiscard]] bool is_stated() const { return is_stated_; }
  /// As the history states it. Empty before that.
  [[nodiscard]] const Counts& right() const { return right_; }
  /// `right` without the queues and windows.
  [[nodiscard]] Counts checked() const;
  /// Whether it would be one if a mark left it while no fault is active. Requires: `right` has it.
  [[nodiscard]] bool may_be_window(const std::string& place) const;
  /// The places beside `right` that hold marks.
  [[nodiscard]] std::vector<std::string> uneven() const;

  /// The writes that were acknowledged by this time, and that may still be waiting for work in the
  /// background.
  [[nodiscard]] std::int64_t count_pending(Duration time) const;
  /// The writes that some checked place has not counted from this time on.
  [[nodiscard]] std::int64_t count_unseen(Duration time) const;
  [[nodiscard]] std::vector<WrongWrite> wrong() const;
  /// With any outcome.
  [[nodiscard]] std::int64_t count_right() const;
  /// The latest acknowledged write with the right footprint. 0: there is none.
  [[nodiscard]] std::int64_t right_example() const;
  /// For a `read` that takes one mark at a time: those that it has not counted from `time` on, and then the
  /// wrong ones.
  [[nodiscard]] std::vector<std::int64_t> marks_to_read(Duration time) const;

 private:
  /// One write at one place.
  struct Cell {
    std::optional<std::int64_t> count;
    Duration counted;
    std::optional<Duration> last_right;
    std::optional<Duration> wrong_since;
    bool left_without_fault = false;
  };
  struct Place {
    std::vector<Cell> cells;  ///< like writes_
    Duration newest_right;    ///< when the latest write began that has ever been right here
  };

  [[nodiscard]] Counts common_up_to(std::int64_t last) const;
  void add_write(const Op& event, std::size_t position);
  void add_count(const Op& line);
  void date_cells(Place& place, std::int64_t right, Duration now);
  [[nodiscard]] bool is_right(std::int64_t number, const Counts& checked) const;
  [[nodiscard]] const Cell& cell(const std::string& place, std::int64_t number) const;
  [[nodiscard]] std::optional<WrongWrite> judge(std::int64_t number, const Counts& checked) const;

  std::vector<Write> writes_;  ///< by number, from 1
  std::int64_t acknowledged_ = 0;
  std::int64_t open_ = 0;
  std::int64_t newest_ = 0;
  std::map<std::string, Place> places_;
  Duration last_count_;
  // From the line kRightFootprint.
  Counts right_;
  std::int64_t baseline_ = 0;  ///< the number of its last write
  bool is_stated_ = false;
  bool is_atomic_ = false;
};

/// "1 in orders, 2 in invoices".
[[nodiscard]] std::string footprint_text(const Footprints::Counts& counts);
[[nodiscard]] Footprints::Counts counts_in(const Value* map);

}  // namespace ordeal
