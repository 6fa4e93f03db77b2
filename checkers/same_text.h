#pragma once
// Compares short texts word by word. For the names and values of a history, a call of memcmp would cost more
// than the comparison.

#include <cstdint>
#include <cstring>
#include <string_view>

namespace ordeal {

/// The bytes at any address, in the machine's byte order.
template <class Word>
[[nodiscard]] inline Word load_word(const char* bytes) {
  Word word = 0;
  std::memcpy(&word, bytes, sizeof(word));
  return word;
}

/// Whether the first and the last word are equal. Requires: both have the same size, of at least one word.
template <class Word>
[[nodiscard]] inline bool same_ends(std::string_view a, std::string_view b) {
  const std::size_t last = b.size() - sizeof(Word);
  return load_word<Word>(&a[0]) == load_word<Word>(&b[0]) &&
         load_word<Word>(&a[last]) == load_word<Word>(&b[last]);
}

/// The same as `a == b`.
[[nodiscard, gnu::always_inline]] inline bool same_text(std::string_view a, std::string_view b) {
  const std::size_t size = b.size();
  if (a.size() != size) return false;
  if (size > 16) return a == b;
  if (size >= 8) return same_ends<std::uint64_t>(a, b);
  if (size >= 4) return same_ends<std::uint32_t>(a, b);
  if (size >= 2) return same_ends<std::uint16_t>(a, b);
  return size == 0 || a[0] == b[0];
}

}  // namespace ordeal
