#pragma once
// Compares the plays of one request. The rule is serializability: two requests at once must leave what the
// same two leave in turn, in one of the two orders. Only what all plays in turn agree on is compared. The
// examiner uses this to choose the next play, and the verdict to judge them all.

#include "controller/run/races/race_play.h"

#include <set>

namespace ordeal {

/// One thing that can be said of a change. An earlier aspect tells more.
struct RowFact {
  enum class Aspect : std::uint8_t { kAdded, kChanges, kRemoved, kDistinct, kValues };

  Aspect aspect = Aspect::kAdded;
  std::string table;
  std::string column = {};

  friend auto operator<=>(const RowFact&, const RowFact&) = default;
};

struct RaceDifference {
  RowFact fact;
  std::vector<std::string> found;
  std::vector<std::string> right;
  std::size_t sample = 0;  ///< the index of a play that left `right`
  /// False: a correct system may do that, as when a refused request is half done.
  bool is_violation = true;

  [[nodiscard]] bool is_like(const RaceDifference& other) const {
    return fact == other.fact && found == other.found && is_violation == other.is_violation;
  }
};

/// The sum of a count or of steps. None: they are not numbers.
[[nodiscard]] std::optional<double> amount_of(const std::vector<std::string>& values);

class RaceEvidence {
 public:
  /// For each kind of pair, in each order.
  static constexpr std::int64_t kSamples = 3;
  /// A value that is only rarely different would repeat by chance in one of many trials, with fewer.
  static constexpr std::int64_t kShowings = 3;
  static constexpr std::int64_t kControls = 3;

  void add(RacePlay play);
  [[nodiscard]] const std::vector<RacePlay>& plays() const { return plays_; }

  /// The indexes of the samples of this kind, without those whose replies were unusual.
  [[nodiscard]] std::vector<std::size_t> samples(Senders senders, Timing order) const;
  /// Why nothing can be said of the request's races. Empty: something can.
  [[nodiscard]] std::string why_untestable() const;
  /// The tables that are compared.
  [[nodiscard]] std::set<std::string> tables() const;
  /// Those that the request changes, but not always by the same number of rows.
  [[nodiscard]] std::set<std::string> uneven_tables() const;
  /// As TABLE.COLUMN: the numbers that it changes, but not always by the same step.
  [[nodiscard]] std::set<std::string> uneven_columns() const;

  /// Of a trial, from the allowed outcome that is nearest to it. The one that tells most comes first.
  [[nodiscard]] std::vector<RaceDifference> differences(const RacePlay& play) const;
  [[nodiscard]] const std::vector<RaceDifference>& differences(std::size_t play) const {
    return differences_.at(play);
  }
  /// Whether more requests were refused than in turn.
  [[nodiscard]] bool has_further_refusal(const RacePlay& play) const;
  /// Whether the two agree, apart from what is known to vary.
  [[nodiscard]] bool are_alike(const StoreChange& one, const StoreChange& other) const;

  /// The index of the first play of a round in which it showed kShowings times. None: it has not repeated.
  [[nodiscard]] std::optional<std::size_t> first_of_repeated(const RaceDifference& difference,
                                                             Senders senders) const;
  /// It has repeated, and kControls later samples do not have it.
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

  std::vector<RacePlay> plays_;
  std::vector<std::vector<RaceDifference>> differences_;  ///< of each play
  std::set<std::string> touched_;                         ///< by any sample
  std::set<RowFact> varying_;
};

}  // namespace ordeal
