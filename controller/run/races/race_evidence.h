#pragma once
// Compares the plays of one request. The rule is serializability: two requests at once must leave what the
// same two leave in turn, in one of the two orders. Only what all plays in turn agree on is compared. The
// examiner uses this to choose the next play, and the verdict to judge them all.

#include "controller/run/races/race_play.h"

#include <set>

namespace ordeal {

/// One thing that can be said of a change, such as how many rows a table has gained. The aspects are ordered
/// by how much they tell, so a finding shows the earliest one that differs.
struct RowFact {
  enum class Aspect : std::uint8_t { kAdded, kChanges, kRemoved, kDistinct, kValues, kError };

  Aspect aspect = Aspect::kAdded;
  std::string table;
  std::string column = {};

  friend auto operator<=>(const RowFact&, const RowFact&) = default;
};

/// A fact in which a trial differs from a sample.
struct RaceDifference {
  RowFact fact;
  std::vector<std::string> found;
  std::vector<std::string> right;
  std::size_t sample = 0;  ///< This is the index of a play that left `right`.
  /// This is false if a correct system may do that, as when a refused request is half done.
  bool is_violation = true;

  [[nodiscard]] bool is_like(const RaceDifference& other) const {
    return fact == other.fact && found == other.found && is_violation == other.is_violation;
  }
};

/// Returns the sum of a count or of steps, or nothing if they are not numbers.
[[nodiscard]] std::optional<double> amount_of(const std::vector<std::string>& values);

/// A *sample* sends its requests in turn, and so shows what is right. A *trial* lets them race, or loses a
/// reply.
class RaceEvidence {
 public:
  /// Each kind of pair needs this many samples in each order, to show which facts vary without a race.
  static constexpr std::int64_t kSamples = 3;
  /// A difference must show this often. With fewer, a value that rarely varies would repeat by chance in one
  /// of the many trials.
  static constexpr std::int64_t kShowings = 3;
  /// This many samples must follow a difference, to show that the request has not just changed over time.
  static constexpr std::int64_t kControls = 3;

  void add(RacePlay play);
  [[nodiscard]] const std::vector<RacePlay>& plays() const { return plays_; }

  /// Whether the pairs may have the same mark. Two different requests are never a double click.
  [[nodiscard]] bool has_double_clicks() const;

  /// Returns the indexes of the samples of this kind, without those whose replies were unusual.
  [[nodiscard]] std::vector<std::size_t> samples(Senders senders, Timing order) const;
  /// Returns why the request's races cannot be judged, or an empty text if they can.
  [[nodiscard]] std::string why_untestable() const;
  /// Returns the tables that are compared.
  [[nodiscard]] std::set<std::string> tables() const;
  /// Returns the tables that the request changes, but not always by the same number of rows.
  [[nodiscard]] std::set<std::string> uneven_tables() const;
  /// Returns as TABLE.COLUMN the numbers that the request changes, but not always by the same step.
  [[nodiscard]] std::set<std::string> uneven_columns() const;

  /// Returns how a trial differs from the nearest outcome that is allowed. The difference that tells most
  /// comes first.
  [[nodiscard]] std::vector<RaceDifference> differences(const RacePlay& play) const;
  [[nodiscard]] const std::vector<RaceDifference>& differences(std::size_t play) const {
    return differences_.at(play);
  }
  /// Returns an error of the trial that its requests do not meet in turn, as a difference without a table. A
  /// status from 400 to 499 is left out, because that is how a correct system turns one of two away.
  [[nodiscard]] std::optional<RaceDifference> new_error(const RacePlay& play) const;
  /// Whether more requests were refused than in turn.
  [[nodiscard]] bool has_further_refusal(const RacePlay& play) const;
  /// Whether the two agree, apart from what is known to vary.
  [[nodiscard]] bool are_alike(const StoreChange& one, const StoreChange& other) const;

  /// Looks for a round in which the difference showed kShowings times, and returns the index of the first
  /// showing.
  [[nodiscard]] std::optional<std::size_t> first_of_repeated(const RaceDifference& difference,
                                                             Senders senders) const;
  /// Whether the difference has repeated, and kControls later samples do not have it.
  [[nodiscard]] bool is_confirmed(const RaceDifference& difference, Senders senders) const;

 private:
  using Facts = std::map<RowFact, std::vector<std::string>>;

  void learn();
  [[nodiscard]] bool varies(const RowFact& fact) const;
  [[nodiscard]] bool is_compared(const RowFact& fact) const;
  [[nodiscard]] std::vector<RaceDifference> compare(const Facts& found, const Facts& right,
                                                    std::size_t sample) const;
  [[nodiscard]] std::vector<RaceDifference> compare_owners(const RacePlay& play, std::size_t sample) const;
  [[nodiscard]] std::vector<RaceDifference> compare_in_turn(const RacePlay& play) const;
  [[nodiscard]] std::vector<RaceDifference> compare_refused(const RacePlay& play) const;
  [[nodiscard]] std::vector<RaceDifference> compare_unlike(const RacePlay& play) const;

  std::vector<RacePlay> plays_;
  std::vector<std::vector<RaceDifference>> differences_;  ///< It has an entry for each play.
  std::set<std::string> touched_;                         ///< Some sample has changed these tables.
  /// These facts differ even without a race, so they are never compared.
  std::set<RowFact> varying_;
};

}  // namespace ordeal
