#pragma once
// The codes of anomalies, such as g-single or wrong-total, in words that need no glossary.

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
/// What the table of rounds and `known` call such an anomaly: its kind, or else the code itself.
[[nodiscard]] std::string_view symptom_of(std::string_view code);

}  // namespace ordeal::report
