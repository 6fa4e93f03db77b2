#pragma once
// Tables in the terminal.

#include <cstddef>
#include <string>
#include <vector>

namespace ordeal::cli {

using TextRow = std::vector<std::string>;

/// Aligns the cells within so many columns. A row without cells is an empty line. Requires: the cells are
/// printable.
[[nodiscard]] std::string text_table(const std::vector<TextRow>& rows, std::size_t columns);

}  // namespace ordeal::cli
