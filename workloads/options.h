#pragma once
// What a plan says of its workload: a name and a value, which the workload reads itself. OptionReader is what
// it reads with: each member is asked for by name, and what nobody asked for is an error.

#include "common/time.h"
#include "common/value.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// Something in a plan that does not make sense.
struct OptionProblem {
  std::string path;     ///< "workload.keys"
  std::string message;  ///< goes after the path: "is 0; allowed: 1 to 1024"
  bool whole = false;   ///< the message needs no path before it
};

/// Members of a map whose single values are text, as a plan gives them. What a member does not say stays as
/// it is. The first problem is kept, and nothing is read any more.
class OptionReader {
 public:
  /// `value` must outlive it.
  OptionReader(const Value& value, std::string path);

  [[nodiscard]] bool has(std::string_view name) const;
  void text(std::string_view name, std::string& into);
  void integer(std::string_view name, std::uint32_t& into);
  /// A number with at most two decimals, as a count of hundredths.
  void hundredths(std::string_view name, std::uint32_t& into);
  void duration(std::string_view name, Duration& into);
  /// True for the first of the two choices.
  void choice(std::string_view name, bool& into, std::string_view yes, std::string_view no);
  /// As it stands there.
  void value(std::string_view name, Value& into);
  void map(std::string_view name, const std::function<void(OptionReader& inner)>& read);
  /// Once for each item, which must be a map.
  void list(std::string_view name, const std::function<void(OptionReader& item)>& read);

  /// What is wrong; none: all was read and understood.
  [[nodiscard]] std::optional<OptionProblem> finish();

 private:
  /// Null: not there, or there is a problem already.
  const Value* ask(std::string_view name);
  const std::string* ask_text(std::string_view name);
  void fail(std::string_view name, std::string message);
  [[nodiscard]] std::string path_of(std::string_view name) const;

  const Value::Map* members_ = nullptr;
  std::string path_;
  std::vector<std::string_view> asked_;
  std::optional<OptionProblem> problem_;
};

/// "is 0; allowed: 1 to 1024"
[[nodiscard]] std::optional<OptionProblem> check_option(std::string path, std::uint64_t value,
                                                        std::uint64_t low, std::uint64_t high);

/// Double-quoted YAML: for text of any kind.
[[nodiscard]] std::string quoted_yaml(std::string_view text);

}  // namespace ordeal
