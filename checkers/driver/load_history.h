#pragma once
// A history out of a file or out of memory, in any format, plain or gzip. Lines of our own format never exist
// as text all at once; other formats are read whole.

#include "checkers/checker.h"
#include "checkers/formats/formats.h"
#include "checkers/history_table.h"
#include "common/result.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

struct LoadOptions {
  std::string format;                       ///< a name of list_formats; empty: by what the bytes look like
  std::uint64_t memory_bytes = 4ULL << 30;  ///< that the history may take
  /// Refuse a history that seems to have its keys or values in members of other names.
  bool check_names = true;
};

struct LoadedHistory {
  HistoryFormat format = HistoryFormat::kJsonl;
  HistoryTable history;                          ///< well-formed
  std::optional<TransactionTable> transactions;  ///< instead of the history, of formats that have no more
  std::vector<std::string> notes;                ///< how it was read
  std::vector<Unchecked> unchecked = {};         ///< what the files hold, and the history does not
};

/// The file that the directory of a run has, ours or Jepsen's; else the path itself.
[[nodiscard]] std::string find_history(const std::string& path);

/// A file, the directory of a run, ours or Jepsen's, or a folder of files in a format that has folders. The
/// error names the file, the line where there is one, and says what to do.
[[nodiscard]] Result<LoadedHistory> load_history_file(const std::string& path, const LoadOptions& options);
/// The same of bytes in memory, which it does not keep.
[[nodiscard]] Result<LoadedHistory> load_history(std::string_view bytes, const LoadOptions& options);

}  // namespace ordeal
