#pragma once
// Histories as Jepsen and Knossos write them, in EDN: operations as maps, in one vector or list or one after
// the other, and Porcupine's key-value files, which are such maps with a :key.
//
//   {:process 3, :type :invoke, :f :cas, :value [1 2], :time 1203444, :index 7}
//
// jepsen_op.h says what the members mean.

#include "checkers/formats/foreign_table.h"
#include "checkers/formats/jepsen_op.h"
#include "checkers/formats/parsed_history.h"
#include "common/result.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal {

/// The error names the line and what was expected.
[[nodiscard]] Result<ParsedHistory> parse_edn_history(std::string_view text,
                                                      EdnValues values = EdnValues::kPlain);

/// The memory that parse_edn_history takes for each byte of text, as measured.
inline constexpr std::uint64_t kEdnMemoryPerByte = 15;

/// Reads the same operations into columns, and gives the same errors. Maps of the usual form are read in one
/// pass, without making an Op. Nothing: the table has reached a limit, or it needs more than `memory_max`
/// bytes together with the text.
[[nodiscard]] Result<std::optional<ForeignTable>> parse_edn_table(std::string_view text, EdnValues values,
                                                                  std::uint64_t memory_max = UINT64_MAX);

}  // namespace ordeal
