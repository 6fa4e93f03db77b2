#pragma once
// The values that shell completion offers for each flag and operand.

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::cli {

struct ValueChoices {
  /// A flag's validators may still refuse some of them.
  std::vector<std::string> names;
  bool takes_files = false;
  bool is_list = false;  ///< it takes several names, with commas between them
};

/// `command` is as in "claims run". `option` is a flag with its dashes, or the name of an operand.
/// `value_name` is what the help calls the value, such as FILE.
[[nodiscard]] ValueChoices value_choices(std::string_view command, std::string_view option,
                                         std::string_view value_name);

}  // namespace ordeal::cli
