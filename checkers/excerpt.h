#pragma once
// Some transactions of a history, without what they read of the others. If the whole has an order that a
// level of consistency asks for, so has every excerpt: whoever is left out of the order takes along what it
// wrote, and nobody who stays says that it was there. So a violated excerpt proves that the whole is
// violated, and a small one is a story that somebody else can look through (docs/formats/certificate.md).

#include "checkers/checker.h"
#include "checkers/history_table.h"
#include "checkers/micro_op.h"
#include "common/history.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

namespace ordeal {

enum class ExcerptOf : std::uint8_t {
  kEverything,
  kProof,  ///< without what failed, and without the versions that a server gave: certificates have neither
};

class Excerpts {
 public:
  /// Requires: history.check_well_formed(), and `history` lives as long as this.
  Excerpts(const HistoryTable& history, ExcerptOf what);

  /// The transactions that were invoked there. Times stay, positions are new.
  [[nodiscard]] History only(std::vector<std::uint32_t> invocations) const;

  /// A small excerpt that is violated, as positions of invocations, found as find_needed does. Whom the
  /// finding on the whole names is tried first.
  [[nodiscard]] std::optional<std::vector<std::uint32_t>> find_violated(
      const Finding& finding, const std::function<bool(const History&)>& is_violated,
      const std::function<bool()>& stop) const;

 private:
  /// Whether all that an operation says is what others wrote.
  [[nodiscard]] bool answers_with_others(const Op& op, const std::vector<std::uint32_t>& kept) const;
  /// Whether a compare-and-set in place that is left out may have given the value another version.
  [[nodiscard]] bool is_renewed_by_others(const Value& key, const Value& value,
                                          const std::vector<std::uint32_t>& kept) const;
  /// Who wrote what an operation read; of a list, its last element.
  void add_writers(std::uint32_t invoke, std::vector<std::uint32_t>& writers) const;
  /// Takes the reads from an invocation that leave_out_others takes from its completion. The two must match.
  void leave_out_questions(Op& asked, const Op& answer, const std::vector<std::uint32_t>& kept) const;
  void leave_out_others(Op& op, const std::vector<std::uint32_t>& kept) const;
  [[nodiscard]] bool reads_of_others(const Op& op, const MicroOp& step,
                                     const std::vector<std::uint32_t>& kept) const;
  [[nodiscard]] bool is_of_others(const char* f, const Value& key, const Value& value,
                                  const std::vector<std::uint32_t>& kept) const;

  const HistoryTable& history_;
  const ExcerptOf what_;
  std::vector<OperationRow> operations_;
  /// By [w KEY VALUE] or [append KEY ELEMENT]: the invocations, ascending. A read may have seen any of them.
  std::map<Value, std::vector<std::uint32_t>> writers_;
  std::map<Value, std::vector<std::uint32_t>> renewals_;  ///< of [KEY VALUE], by a compare-and-set in place
};

}  // namespace ordeal
