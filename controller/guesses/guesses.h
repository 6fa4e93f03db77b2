#pragma once
// What Ordeal can only guess from a name, a number or a few words. tests/controller/guesses has the cases.

#include <string>
#include <string_view>

namespace ordeal::guesses {

/// By the last word of a column's name, such as created_at, ownerId or data.api_token.
[[nodiscard]] bool is_named_like_id(std::string_view name);
/// By the form of a value.
[[nodiscard]] bool looks_like_time_or_id(std::string_view text);
/// Any other number is an amount, such as a balance.
[[nodiscard]] bool may_be_time_or_id(double number);
/// Whether the name of a JSON object's member is an id. A name such as line2 is none.
[[nodiscard]] bool is_id_of_member(std::string_view name);
/// "order:*:items" for "order:17:items". Marks are ids too.
[[nodiscard]] std::string pattern_of(std::string_view key);
/// Whether the page says little more than that its server is starting.
[[nodiscard]] bool says_starting(const std::string& page);

}  // namespace ordeal::guesses
