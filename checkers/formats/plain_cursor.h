#pragma once
// Reads the tokens that JSON and EDN spell alike, for the fast readers of plain events (plain_event.h).
// A function that returns false found something else. It may have moved the cursor, unless its name begins
// with `take`. Everything is in this header, so that a reader can inline it and keep the cursor in registers.

#include "checkers/same_text.h"
#include "common/op.h"

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace ordeal {

using ByteSet = std::array<bool, 256>;

constexpr ByteSet bytes_of(std::string_view bytes) {
  ByteSet set{};
  for (const char c : bytes) set[static_cast<unsigned char>(c)] = true;
  return set;
}

/// Printable ASCII, with the space.
constexpr ByteSet printable_bytes_except(std::string_view exceptions) {
  ByteSet set{};
  for (std::size_t c = ' '; c <= '~'; ++c) set[c] = !bytes_of(exceptions)[c];
  return set;
}

class PlainCursor {
 public:
  static constexpr std::size_t kSizeMin = 8;

  /// Requires: the text has at least kSizeMin bytes.
  explicit PlainCursor(std::string_view text) : at_(text.data()), end_(at_ + text.size()) {}

  [[nodiscard]] const char* at() const { return at_; }
  [[nodiscard]] std::size_t left() const { return static_cast<std::size_t>(end_ - at_); }
  /// The next byte, or 0 at the end.
  [[nodiscard]] char peek() const { return at_ != end_ ? *at_ : '\0'; }
  void skip_all(const ByteSet& bytes) {
    while (at_ != end_ && bytes[static_cast<unsigned char>(*at_)]) ++at_;
  }
  /// The text from an earlier `at()` up to the cursor.
  [[nodiscard]] std::string_view since(const char* begin) const {
    return {begin, static_cast<std::size_t>(at_ - begin)};
  }

  bool take(char c) {
    if (at_ == end_ || *at_ != c) return false;
    ++at_;
    return true;
  }
  bool take(std::string_view word) {
    if (left() < word.size() || !same_text({at_, word.size()}, word)) return false;
    at_ += word.size();
    return true;
  }

  /// A string in quotes, of printable ASCII without escapes.
  bool text(std::string_view& out) {
    if (!take('"')) return false;
    const char* const begin = at_;
    while (take_text_bytes() == 8) {
    }
    out = since(begin);
    return take('"');
  }

  /// A node's name in quotes.
  bool node(NodeId& out) {
    std::string_view name;
    out = text(name) ? parse_node_name(name) : kNoNode;
    return out != kNoNode;
  }

  /// The word alone, without quotes or colon. The caller checks what follows it.
  bool type(OpType& out) {
    if (take("invoke")) {
      out = OpType::kInvoke;
    } else if (take("ok")) {
      out = OpType::kOk;
    } else if (take("fail")) {
      out = OpType::kFail;
    } else {
      out = OpType::kInfo;
      return take("info");
    }
    return true;
  }

  /// Decimal digits without a leading zero, below 2^63. The caller checks what follows them.
  bool natural(std::int64_t& out) {
    const char* const begin = at_;
    auto [number, count] = take_digits();
    if (count == 8) count += append_digits(number);
    if (count == 16) count += append_digits(number);
    out = static_cast<std::int64_t>(number);
    return count > 0 && count <= kDigitsMax && out >= 0 && (*begin != '0' || count == 1);
  }
  /// The same with an optional minus. "-0" is not plain, because JSON reads it as a floating point number.
  bool integer(std::int64_t& out) {
    const bool negative = take('-');
    if (!natural(out)) return false;
    if (!negative) return true;
    out = -out;
    return out != 0;
  }

 private:
  static constexpr std::uint64_t kEachByte = 0x0101010101010101;
  static constexpr std::size_t kDigitsMax = 19;  ///< that cannot overflow 64 bits
  static constexpr std::array<std::uint64_t, 9> kPowersOfTen = {
      1, 10, 100, 1'000, 10'000, 100'000, 1'000'000, 10'000'000, 100'000'000};

  struct Digits {
    std::uint64_t number = 0;
    std::size_t count = 0;
  };

  static std::uint64_t load_little_endian(const char* bytes) {
    const auto word = load_word<std::uint64_t>(bytes);
    return std::endian::native == std::endian::little ? word : __builtin_bswap64(word);
  }
  /// The next eight bytes, with the first one lowest. Those beyond the end are 0.
  [[nodiscard]] std::uint64_t peek_word() const {
    if (left() >= 8) return load_little_endian(at_);
    return left() == 0 ? 0 : load_little_endian(end_ - 8) >> (64 - 8 * left());
  }

  /// How many bytes come before the first whose high bit is set. The sums and differences that set these bits
  /// carry only out of a byte that they mark, so the bytes up to the first mark are exact.
  static std::size_t count_before_high_bit(std::uint64_t marks) {
    return static_cast<unsigned>(std::countr_zero(marks & 0x80 * kEachByte)) / 8;
  }

  /// Skips up to eight printable bytes other than a quote or a backslash, and returns how many.
  std::size_t take_text_bytes() {
    const std::uint64_t word = peek_word();
    const std::uint64_t unprintable = word | (word - ' ' * kEachByte) | (word + kEachByte);
    const std::uint64_t quotes = (word ^ '"' * kEachByte) - kEachByte;
    const std::uint64_t backslashes = (word ^ '\\' * kEachByte) - kEachByte;
    const std::size_t count = count_before_high_bit(unprintable | quotes | backslashes);
    at_ += count;
    return count;
  }

  /// Converts up to eight digits at once.
  Digits take_digits() {
    // A digit becomes its value. Any other byte becomes 10 or more, and then has or gets its high bit.
    std::uint64_t word = peek_word() ^ '0' * kEachByte;
    const std::size_t count = count_before_high_bit(word | (word + (0x80 - 10) * kEachByte));
    if (count == 0) return {};
    at_ += count;
    // The shift drops what follows the digits, and adds leading zeros. Each product then joins neighbours,
    // into numbers of two, four and eight digits.
    word <<= 64 - 8 * count;
    word = (word * (1 + (10 << 8)) >> 8) & 0x00ff00ff00ff00ff;
    word = (word * (1 + (100 << 16)) >> 16) & 0x0000ffff0000ffff;
    word = word * (1 + (std::uint64_t{10'000} << 32)) >> 32;
    return {.number = word, .count = count};
  }

  /// Returns how many.
  std::size_t append_digits(std::uint64_t& number) {
    const Digits more = take_digits();
    number = number * kPowersOfTen[more.count] + more.number;
    return more.count;
  }

  const char* at_;
  const char* end_;
};

}  // namespace ordeal
