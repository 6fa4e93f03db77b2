#pragma once
// Compares what each acknowledged write has left with what the baseline's writes did, beyond the counts that
// Footprints checks: the values in its rows, rows where the baseline left none, and the counts in places that
// may be caches. Correct systems differ too, so only what the user has stated is a violation.

#include "controller/run/commands/footprints.h"

namespace ordeal {

class Differences {
 public:
  /// `footprints` must outlive this, and must get each count before this does.
  explicit Differences(const Footprints& footprints) : footprints_(footprints) {}

  // Each `answer` is that of a count, and `began` is when it was asked for.

  void add_baseline(const Value& answer, Duration began);
  /// Returns when a value last changed, or a count in a place that may be a cache. Returns nothing if there
  /// is neither.
  [[nodiscard]] std::optional<Duration> baseline_changed() const;
  /// Returns how the baseline's writes differ from what the user has stated, or an empty text.
  [[nodiscard]] std::string unmet_statement() const;
  /// Ends the baseline. In the `lenient` places of the footprint, a further row only differs. Columns that
  /// have changed after `still_since` are not learned.
  void learn(const Footprints::Counts& right, const std::set<std::string>& lenient, Duration still_since);

  /// Adds the members `watched` and `values` to the request for a count. Requires: learn().
  void complete_request(Value::Map& request) const;
  /// From now on a fault is active, or none is.
  void follow_faults(bool is_active, Duration now);
  void add_count(const Value& answer, Duration began);

  /// How many differences there are now.
  [[nodiscard]] std::int64_t count_all() const;
  /// Counts the differences of the writes up to this time that no later write has overtaken, because those
  /// may still go away.
  [[nodiscard]] std::int64_t count_pending(Duration time) const;
  /// The writes that differ in the output of `read`.
  [[nodiscard]] std::vector<std::int64_t> marks_to_read() const;
  [[nodiscard]] bool is_soft(const std::string& place) const;
  /// Returns the value of the line kDifferences, or nil if it has nothing to say. It leaves out the
  /// places that were not counted from `since` on. `recovery` is expect.recovery.
  [[nodiscard]] Value conclude(Duration since, Duration recovery) const;

 private:
  /// A place and a column. The empty column is the count of rows.
  using Key = std::pair<std::string, std::string>;
  /// What one write has in place of the usual value.
  struct Odd {
    std::string value;
    std::optional<Duration> last_usual;
    std::optional<Duration> dated = {};  ///< From then on, it was known not to be just late.
  };
  /// What all writes have left at one key.
  struct Series {
    std::string usual = kNullText;
    bool is_stated = false;
    bool is_compared = true;
    bool only_surplus = false;
    std::set<std::string> passing = {};    ///< Some write has had these before the usual value.
    std::map<std::int64_t, Odd> odd = {};  ///< The key is the write's number.
    // These have the baseline's values in its latest count, and when they last changed.
    std::vector<std::string> latest = {};
    Duration changed = {};
  };
  struct Place {
    std::string kind;
    bool has_values = false;  ///< Its values are compared.
    std::optional<Duration> first_counted;
    Duration counted;
    /// For each write, this has when it was last counted, and how many rows it had.
    std::map<std::int64_t, std::pair<Duration, std::int64_t>> writes;
  };
  struct Fault {
    Duration began;
    Duration healed = Duration(INT64_MAX / 2);
  };

  /// The numbers of some writes, each with its count or value.
  using Seen = std::vector<std::pair<std::int64_t, std::string_view>>;

  void take_kinds(const Value& answer);
  void learn_values(const std::string& place, Duration still_since);
  void compare(const Key& key, const Seen& found, Duration began);
  [[nodiscard]] bool is_missing(const Key& key, const Odd& odd) const;
  /// Returns the period in which the write's difference came about, so that a round can be blamed.
  [[nodiscard]] std::pair<Duration, Duration> span_of(const Key& key, std::int64_t number) const;
  /// Whether the write's difference came about too far from every fault to be caused by one.
  [[nodiscard]] bool is_far(const Key& key, std::int64_t number, Duration recovery) const;
  /// Whether these writes would have their value without any fault too.
  [[nodiscard]] bool is_natural(const Key& key, const std::vector<std::int64_t>& numbers,
                                Duration recovery) const;

  const Footprints& footprints_;
  Value statement_;
  std::map<std::string, Place> places_;
  std::map<Key, Series> series_;
  std::vector<Fault> faults_;
  bool is_fault_active_ = false;
};

}  // namespace ordeal
