#include "common/shell_word.h"

#include "common/text_parts.h"

namespace ordeal {

std::string shell_word(std::string_view bytes) {
  if (!bytes.empty() && is_plain_in_shell(bytes)) return std::string(bytes);
  return "'" + replace_all(std::string(bytes), "'", R"('\'')") + "'";
}

bool is_plain_in_shell(std::string_view text) {
  constexpr std::string_view kPlain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./:=,+@%-";
  return text.find_first_not_of(kPlain) == std::string_view::npos;
}

}  // namespace ordeal
