#pragma once
// The binary form of plain structs, from one list of each struct's fields. It is that of codec.h: a list has
// its count before it, and a variant its index as one byte. An enumerator is one byte, and 0xff if it is an
// empty optional.
//
// `Layout::of(value)` returns the fields of a struct as std::tie does. `Layout::is_sound(value)` is optional,
// and refuses a value that was decoded. A type with a form of its own has `Layout::put(out, value)` and
// `Layout::get(in, value)` instead of a list.

#include "common/codec.h"
#include "common/time.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace ordeal {

/// The index of `Kind` in a variant.
template <class Kind, class Variant>
inline constexpr std::uint8_t kIndexIn = 0;
template <class Kind, class First, class... Rest>
inline constexpr std::uint8_t kIndexIn<Kind, std::variant<First, Rest...>> =
    std::is_same_v<Kind, First> ? 0 : 1 + kIndexIn<Kind, std::variant<Rest...>>;

template <class Layout>
class FieldCodec {
 public:
  /// The values one after the other.
  template <class... Values>
  [[nodiscard]] static Bytes encode(const Values&... values) {
    Encoder out;
    put(out, values...);
    return std::move(out).take();
  }

  /// None: `encode` did not make it.
  template <class T>
  [[nodiscard]] static std::optional<T> decode(std::string_view bytes) {
    Decoder in(bytes);
    T value{};
    get(in, value);
    if (!in.finished()) return std::nullopt;
    return value;
  }

  /// For a payload with an envelope, or one that is built piece by piece.
  template <class T, class... More>
  static void put(Encoder& out, const T& value, const More&... more) {
    if constexpr (requires { Layout::put(out, value); }) {
      Layout::put(out, value);
    } else {
      write(out, value);
    }
    (put(out, more), ...);
  }
  template <class T>
  static void get(Decoder& in, T& value) {
    if constexpr (requires { Layout::get(in, value); }) {
      Layout::get(in, value);
    } else {
      read(in, value);
    }
    if constexpr (requires { Layout::is_sound(value); }) {
      if (!Layout::is_sound(value)) in.fail();
    }
  }
  /// A variant whose index was read before.
  template <class... Kinds>
  static void get_alternative(Decoder& in, std::size_t wanted, std::variant<Kinds...>& value) {
    if (wanted >= sizeof...(Kinds)) in.fail();
    std::size_t index = 0;
    ((index++ == wanted ? get(in, value.template emplace<Kinds>()) : void()), ...);
  }

 private:
  static constexpr std::uint8_t kNoEnumerator = 0xff;
  /// A count has not been checked against the size of the items, so it must not decide a large allocation.
  static constexpr std::uint32_t kReservedMax = 64;

  static void write(Encoder& out, bool value) { out.boolean(value); }
  static void write(Encoder& out, std::uint32_t value) { out.u32(value); }
  static void write(Encoder& out, std::uint64_t value) { out.u64(value); }
  static void write(Encoder& out, std::int64_t value) { out.i64(value); }
  static void write(Encoder& out, MonotonicTime value) { out.i64(value.ns()); }
  static void write(Encoder& out, const Bytes& value) { out.bytes(value); }
  template <class Tag, class Rep>
  static void write(Encoder& out, const StrongInt<Tag, Rep>& value) {
    out.id(value);
  }
  template <class Enum>
  static void write(Encoder& out, const std::optional<Enum>& value) {
    static_assert(std::is_enum_v<Enum>);
    out.u8(value ? static_cast<std::uint8_t>(*value) : kNoEnumerator);
  }
  template <class T>
  static void write(Encoder& out, const std::vector<T>& items) {
    out.u32(static_cast<std::uint32_t>(items.size()));
    for (const T& item : items) put(out, item);
  }
  template <class... Kinds>
  static void write(Encoder& out, const std::variant<Kinds...>& value) {
    out.u8(static_cast<std::uint8_t>(value.index()));
    std::visit([&](const auto& held) { put(out, held); }, value);
  }
  template <class T>
  static void write(Encoder& out, const T& value) {
    if constexpr (std::is_enum_v<T>) {
      out.u8(static_cast<std::uint8_t>(value));
    } else if constexpr (!std::is_empty_v<T>) {
      // One list serves both directions, and this one only reads through it.
      std::apply([&](const auto&... fields) { put(out, fields...); }, Layout::of(const_cast<T&>(value)));
    }
  }

  static void read(Decoder& in, bool& value) { value = in.boolean(); }
  static void read(Decoder& in, std::uint32_t& value) { value = in.u32(); }
  static void read(Decoder& in, std::uint64_t& value) { value = in.u64(); }
  static void read(Decoder& in, std::int64_t& value) { value = in.i64(); }
  static void read(Decoder& in, MonotonicTime& value) { value = MonotonicTime(in.i64()); }
  static void read(Decoder& in, Bytes& value) { value = in.bytes(); }
  template <class Tag, class Rep>
  static void read(Decoder& in, StrongInt<Tag, Rep>& value) {
    value = in.id<StrongInt<Tag, Rep>>();
  }
  template <class Enum>
  static void read(Decoder& in, std::optional<Enum>& value) {
    if (const std::uint8_t code = in.u8(); code != kNoEnumerator) value = static_cast<Enum>(code);
  }
  template <class T>
  static void read(Decoder& in, std::vector<T>& items) {
    std::uint32_t left = in.count(1);
    items.reserve(std::min(left, kReservedMax));
    for (; left > 0 && in.ok(); --left) get(in, items.emplace_back());
  }
  template <class... Kinds>
  static void read(Decoder& in, std::variant<Kinds...>& value) {
    get_alternative(in, in.u8(), value);
  }
  template <class T>
  static void read(Decoder& in, T& value) {
    if constexpr (std::is_enum_v<T>) {
      value = static_cast<T>(in.u8());
    } else if constexpr (!std::is_empty_v<T>) {
      std::apply([&](auto&... fields) { (get(in, fields), ...); }, Layout::of(value));
    }
  }
};

}  // namespace ordeal
