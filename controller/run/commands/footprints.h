#pragma once
// Follows where the mark of each write is, and how often. A *place* is a table or the output of `read`. The
// examiner feeds this with the history as it grows, and the verdict with the whole of it, so both agree on
// which writes are wrong.

#include "common/op.h"
#include "controller/run/commands/command_terms.h"

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// If this many of the newest writes are missing, they were not lost one by one.
inline constexpr std::int64_t kTrailingWrites = 3;

/// What a place does with marks while there is no fault.
enum class Habit : std::uint8_t {
  kKeeps,
  kDropsOldest,  ///< A queue or a capped table does that.
  kDropsNewest,  ///< A first page does that.
  kAddsLater,    ///< Each write gets more marks than the baseline saw.
  kErrs,         ///< It loses or doubles scattered writes.
};
/// A history uses these names, which are in the order of Habit.
inline constexpr std::array kHabitNames = {"keeps", "drops-oldest", "drops-newest", "adds-later", "errs"};

class Footprints {
 public:
  using Counts = std::map<std::string, std::int64_t>;  ///< The key is the place.
  enum class Defect : std::uint8_t { kLost, kHalfDone, kDoubled };

  struct Write {
    std::string mark;  ///< It is empty if no write has this number.
    std::size_t invoke = 0;
    std::optional<std::size_t> complete;
    Duration began;
    Duration ended;
    bool is_acknowledged = false;
  };
  struct WrongWrite {
    std::int64_t number = 0;
    Defect defect = Defect::kLost;
    bool is_violation = true;  ///< It is false for a half-done write with an unknown outcome.
    Duration from;             ///< It went wrong between `from` and `to`.
    Duration to;
    std::optional<Duration> last_seen = {};  ///< It was last right then, at the place that lacks it.
  };

  /// Takes any event, and its position in the history.
  void add(const Op& event, std::size_t position);

  [[nodiscard]] std::int64_t last_number() const { return std::ssize(writes_); }
  [[nodiscard]] const Write& write(std::int64_t number) const { return writes_.at(number - 1); }
  [[nodiscard]] std::int64_t count_acknowledged() const { return acknowledged_; }
  [[nodiscard]] std::int64_t count_open() const { return open_; }
  /// Returns the acknowledged write that began last, or 0 if there is none.
  [[nodiscard]] std::int64_t newest() const { return newest_; }
  /// Returns the write's latest count at each place that ever had a mark. A place that did not count it is
  /// left out.
  [[nodiscard]] Counts counts_of(std::int64_t number) const;
  [[nodiscard]] std::vector<std::string> places() const;

  /// Returns the counts that all acknowledged writes have in common, from which the baseline learns the
  /// footprint.
  [[nodiscard]] Counts common() const { return common_up_to(last_number()); }
  /// Returns the counts that the baseline's writes have in common now.
  [[nodiscard]] Counts baseline_now() const { return common_up_to(baseline_); }
  [[nodiscard]] std::int64_t last_of_baseline() const { return baseline_; }
  /// Whether a checked place lacks a write of the baseline.
  [[nodiscard]] bool has_lost_baseline() const;
  [[nodiscard]] bool is_stated() const { return is_stated_; }
  /// Returns the footprint that each write must leave. It is empty until the history states it.
  [[nodiscard]] const Counts& right() const { return right_; }
  /// Returns `right` without the queues and windows, whose marks leave by design.
  [[nodiscard]] Counts checked() const;
  /// Whether the place would count as a window once a mark leaves it while no fault is active. Requires:
  /// `right` has it.
  [[nodiscard]] bool may_be_window(const std::string& place) const;
  /// What this history shows of a place of `right`. Requires: it has no fault, and a final count.
  [[nodiscard]] Habit own_habit(const std::string& place) const;
  /// Returns what the run's control has shown. Ordeal can only guess the habit of a place that is not listed.
  [[nodiscard]] const std::map<std::string, Habit>& habits() const { return habits_; }
  /// Checks every place, as if a control had shown that each keeps its marks.
  void stop_guessing();
  /// The places beside `right` that hold marks.
  [[nodiscard]] std::vector<std::string> uneven() const;

  /// The writes that were acknowledged by this time, and that may still be waiting for work in the
  /// background.
  [[nodiscard]] std::int64_t count_pending(Duration time) const;
  /// Returns when the first pending write began. Requires: there is one.
  [[nodiscard]] Duration pending_since() const;
  /// Returns when the newest write was acknowledged that lacks a mark and no longer just waits, or zero if
  /// there is none.
  [[nodiscard]] Duration newest_loss() const;
  /// The writes that one of these places has not counted from this time on.
  [[nodiscard]] std::int64_t count_unseen(Duration time, const Counts& places) const;
  /// Returns the entry of the latest count if another entry had all writes right before, or else nothing.
  [[nodiscard]] const std::string& further_entry() const { return further_entry_; }
  [[nodiscard]] std::vector<WrongWrite> wrong() const;
  /// Counts the writes with the right footprint, whether they were acknowledged or not.
  [[nodiscard]] std::int64_t count_right() const;
  /// Returns the latest acknowledged write with the right footprint, or 0 if there is none.
  [[nodiscard]] std::int64_t right_example() const;
  /// Counts the acknowledged writes for which `is_changed(count in answer, latest count)` holds at one of
  /// these places. Returns nothing if the answer lacks a place.
  [[nodiscard]] std::optional<std::int64_t> count_changed(
      const Counts& places, const Value& answer,
      const std::function<bool(std::int64_t, std::int64_t)>& is_changed) const;
  /// Chooses the marks for a `read` that takes one at a time: those that it has not counted from `time` on,
  /// and the wrong ones.
  [[nodiscard]] std::vector<std::int64_t> marks_to_read(Duration time) const;

 private:
  /// One write at one place.
  struct Cell {
    std::optional<std::int64_t> count;
    Duration counted;
    std::optional<Duration> last_right;
    /// It stays unset while a missing mark may only be late.
    std::optional<Duration> wrong_since;
    bool left_without_fault = false;
  };
  struct Place {
    std::vector<Cell> cells;  ///< They have the same indexes as writes_.
    Duration newest_right;    ///< The latest write that has ever been right here began then.
  };

  [[nodiscard]] Counts common_up_to(std::int64_t last) const;
  void add_write(const Op& event, std::size_t position);
  void add_count(const Op& line);
  void add_refusals(const Op& line);
  void add_control(const Op& line);
  [[nodiscard]] bool has_dropped_baseline(const std::string& place) const;
  [[nodiscard]] bool seems_window(const std::string& place) const;
  [[nodiscard]] bool is_pending(std::int64_t number, const Counts& checked) const;
  void date_cells(Place& place, std::int64_t right, Duration now);
  [[nodiscard]] bool is_right(std::int64_t number, const Counts& checked) const;
  [[nodiscard]] const Cell& cell(const std::string& place, std::int64_t number) const;
  [[nodiscard]] std::optional<WrongWrite> judge(std::int64_t number, const Counts& checked) const;

  std::vector<Write> writes_;  ///< Write 1 has the index 0.
  std::int64_t acknowledged_ = 0;
  std::int64_t open_ = 0;
  std::int64_t newest_ = 0;
  std::map<std::string, Place> places_;
  Duration last_count_;
  Duration last_count_began_;
  std::string further_entry_;
  std::map<std::string, Habit> habits_;
  std::set<std::string> unfinished_;  ///< In these places, a write that nothing has overtaken is not wrong.
  // These come from the line kRightFootprint.
  Counts right_;
  std::int64_t baseline_ = 0;      ///< This is the number of the baseline's last write.
  std::set<std::string> lenient_;  ///< A further mark in these places only differs.
  std::set<std::string> soft_;     ///< Any other count in these places only differs.
  bool is_stated_ = false;
  bool is_atomic_ = false;
};

/// Returns 0 if the event is not of a write with a mark.
[[nodiscard]] std::int64_t write_number(const Op& event);
[[nodiscard]] std::string place_text(const std::string& place);
/// Returns a text such as "1 in orders, 2 in invoices".
[[nodiscard]] std::string footprint_text(const Footprints::Counts& counts);
/// Quotes a text if system.yaml needs that within braces or brackets.
[[nodiscard]] std::string yaml_word(const std::string& text);
/// Returns a line such as "footprint: {orders: 1}".
[[nodiscard]] std::string footprint_line(const Footprints::Counts& counts);
[[nodiscard]] Footprints::Counts counts_in(const Value* map);

}  // namespace ordeal
