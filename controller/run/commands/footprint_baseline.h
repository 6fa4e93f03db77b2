#pragma once
// Learns the footprint of a write from the counts of the baseline, once its marks and values stand still.

#include "common/result.h"
#include "controller/run/commands/differences.h"

namespace ordeal {

class FootprintBaseline {
 public:
  /// These are times of the history.
  struct Count {
    Duration first;     ///< The counts began then.
    Duration previous;  ///< The count before this one began then.
    Duration began;
    Duration ended;
  };
  struct Learned {
    Value::Map line;  ///< This is the value of the line kRightFootprint.
    std::string note;
  };

  /// The references must outlive this. `footprints` must get each count before this does.
  FootprintBaseline(const Footprints& footprints, Differences& differences, Duration recovery)
      : footprints_(footprints), differences_(differences), recovery_(recovery) {}

  /// Returns nothing if the marks must be counted again, and an error if they have no footprint.
  [[nodiscard]] Result<std::optional<Learned>> add_count(const Value& answer, const Count& count);

 private:
  [[nodiscard]] bool are_values_known(const Count& count) const;
  [[nodiscard]] Result<std::optional<Learned>> conclude(const Value& answer, const Footprints::Counts& stated,
                                                        Duration counted);

  const Footprints& footprints_;
  Differences& differences_;
  const Duration recovery_;
  Value last_places_;  ///< The latest count found these.
  Duration changed_;
};

}  // namespace ordeal
