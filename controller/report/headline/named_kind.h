#pragma once
// Violations that a checker has given a name, G-single or wrong-total, in words that need no glossary.

#include "checkers/checker.h"

#include <cstddef>
#include <string_view>

namespace ordeal::report {

struct NamedKind {
  std::string_view kind;     ///< the field's word: "write skew"
  std::string_view tale;     ///< what happened, in general; empty: the checker's own sentence says it better
  bool with_detail = false;  ///< the checker's sentence belongs behind the tale
};

/// Of an anomaly's code; empty for a code that is not known. `dependencies`: how many contradict each
/// other, where it is a cycle.
[[nodiscard]] NamedKind named_kind(std::string_view name, std::size_t dependencies = 0);
/// Of a witness. Some codes cover several anomalies, which its operations tell apart.
[[nodiscard]] NamedKind named_kind(const HistoryTable& history, const Witness& witness);

}  // namespace ordeal::report
