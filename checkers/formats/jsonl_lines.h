#pragma once
// Bytes as they arrive, cut into lines: what the two readers of our own format have in common.

#include "common/result.h"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

class JsonlLines {
 public:
  /// Calls `take` for each line that is complete and not blank, without its newline. An error, its own or
  /// that of a line that is too long, begins with the number of the line, from 1; after it nothing more is
  /// taken.
  Status feed(std::string_view bytes, const std::function<Status(std::string_view)>& take);
  /// The same for the end of the text, where a last line may lack its newline. Only when it was cut off is it
  /// dropped, and `notes` says so.
  Status finish(const std::function<Status(std::string_view)>& take, std::vector<std::string>& notes);

  /// Whether the next byte begins a line that `feed` would take.
  [[nodiscard]] bool awaits_line() const { return partial_.empty() && !failed_; }
  /// Counts whole lines that the caller has read by itself. Requires: awaits_line().
  void skip(std::size_t lines) { count_ += lines; }

  [[nodiscard]] std::size_t count() const { return count_; }
  /// Bytes of the beginning of a line whose newline has not come.
  [[nodiscard]] std::size_t partial_size() const { return partial_.size(); }

 private:
  Status take_line(std::string_view line, const std::function<Status(std::string_view)>& take);

  std::string partial_;
  std::size_t count_ = 0;
  bool failed_ = false;
};

}  // namespace ordeal
