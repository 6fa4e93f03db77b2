#pragma once
// The JSON form of a record, from one list of its fields that serves to write and to read. The list is a
// function `void json_fields(JsonFields&, Record&)` in the record's namespace or in `ordeal`. Make it
// `static`, because it is not found in an anonymous namespace. checkers/simple/outages.cc is a short example.
//
// A time is a number of nanoseconds. A node is its name. An empty optional and kNoNode are null.
// Reading is lenient, so that the records of other releases open: a member that is absent or of another type
// is read as zero or empty, and such an item of a list or a map is left out.

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "common/value.h"

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace ordeal {

class JsonFields {
 public:
  template <class Record>
  [[nodiscard]] static Value::Map write(const Record& record) {
    JsonFields json;
    // A list changes its record only when it reads.
    json_fields(json, const_cast<Record&>(record));
    return std::move(json.written_);
  }

  /// kCorruption: a list has refused the record.
  template <class Record>
  [[nodiscard]] static Result<Record> read(const Value::Map& members) {
    JsonFields json(members);
    Record record;
    json_fields(json, record);
    if (json.refusal_) return Error{ErrorCode::kCorruption, *json.refusal_};
    return record;
  }

  /// One member, as a field of this type would be read.
  template <class T>
  [[nodiscard]] static T member(const Value::Map& members, std::string_view name) {
    T value;
    JsonFields(members).field(name, value);
    return value;
  }

  /// The JSON form of anything that can be a field.
  template <class T>
  [[nodiscard]] static Value value_of(const T& value) {
    if constexpr (std::same_as<T, NodeId>) {
      return value == kNoNode ? Value() : Value(node_name(value));
    } else if constexpr (std::unsigned_integral<T> && !std::same_as<T, bool>) {
      return static_cast<std::int64_t>(std::min<std::uint64_t>(value, INT64_MAX));
    } else if constexpr (std::convertible_to<T, Value>) {
      return value;
    } else if constexpr (requires { value.ns(); }) {
      return value.ns();
    } else if constexpr (requires { value.has_value(); }) {
      return value ? value_of(*value) : Value();
    } else if constexpr (requires { typename T::rep; }) {
      return value_of(value.value());
    } else if constexpr (requires { typename T::mapped_type; }) {
      Value::Map map;
      for (const auto& [name, item] : value) map.emplace(name, value_of(item));
      return map;
    } else if constexpr (requires { value.begin(); }) {
      Value::List list;
      for (const auto& item : value) list.push_back(value_of(item));
      return list;
    } else {
      return write(value);
    }
  }

  // --- For the lists

  template <class T>
  void field(std::string_view name, T& value) {
    field_if(true, name, value);
  }

  /// Is not written while it is empty, false or none.
  template <class T>
  void field_if_set(std::string_view name, T& value) {
    if constexpr (requires { value.empty(); }) {
      field_if(!value.empty(), name, value);
    } else {
      field_if(value != T(), name, value);
    }
  }

  /// Is always read.
  template <class T>
  void field_if(bool is_written, std::string_view name, T& value) {
    if (read_ == nullptr) {
      if (is_written) written_.emplace(name, value_of(value));
      return;
    }
    value = T();
    if (const auto member = read_->find(name); member != read_->end()) take(member->second, value);
  }

  /// A member that has another form than its field. Writes `stored` and returns none, or returns what is
  /// read, for the list to convert back.
  template <class T>
  [[nodiscard]] std::optional<T> converted(std::string_view name, T stored, bool is_written = true) {
    field_if(is_written, name, stored);
    return read_ == nullptr ? std::nullopt : std::optional(std::move(stored));
  }

  /// An enumerator from zero to `last`, as its word. Returns the word that was read if none has it.
  /// A new last enumerator is read only once the list names it.
  template <class Enum>
  std::optional<std::string> word(std::string_view name, Enum& value, Enum last,
                                  std::type_identity_t<std::string_view (*)(Enum)> word_of) {
    std::optional<std::string> text = converted(name, std::string(word_of(value)));
    for (int number = 0; text && number <= static_cast<int>(last); ++number) {
      if (word_of(static_cast<Enum>(number)) != *text) continue;
      value = static_cast<Enum>(number);
      text.reset();
    }
    return text;
  }

  /// Makes the whole read fail. The first message counts.
  void refuse(std::string message) {
    if (!refusal_) refusal_ = std::move(message);
  }
  /// Drops this record from the list that it is read into.
  void leave_out() { is_left_out_ = true; }

 private:
  JsonFields() = default;
  explicit JsonFields(const Value::Map& members) : read_(&members) {}

  template <std::integral T>
  static T nearest(std::int64_t number) {
    if (std::in_range<T>(number)) return static_cast<T>(number);
    return number < 0 ? std::numeric_limits<T>::min() : std::numeric_limits<T>::max();
  }

  // Each `take` returns false if the JSON has another type.

  template <class T>
  static bool copy(const T* found, T& value) {
    if (found != nullptr) value = *found;
    return found != nullptr;
  }
  static bool take(const Value& json, Value& value) { return copy(&json, value); }
  static bool take(const Value& json, bool& value) { return copy(json.as_bool(), value); }
  static bool take(const Value& json, std::string& value) { return copy(json.as_string(), value); }
  static bool take(const Value& json, double& value) {
    if (json.as_int() != nullptr) value = static_cast<double>(*json.as_int());
    return json.as_int() != nullptr || copy(json.as_double(), value);
  }
  static bool take(const Value& json, NodeId& value) {
    if (json.as_string() != nullptr) value = parse_node_name(*json.as_string());
    return json.as_string() != nullptr;
  }
  template <class T>
  bool take(const Value& json, std::optional<T>& value) {
    if (!take(json, value.emplace())) value.reset();
    return value.has_value();
  }
  template <class T>
  bool take(const Value& json, std::vector<T>& items) {
    if (json.as_list() == nullptr) return false;
    for (const Value& item : *json.as_list()) {
      if (!take(item, items.emplace_back())) items.pop_back();
    }
    return true;
  }
  template <class T, class Less>
  bool take(const Value& json, std::map<std::string, T, Less>& items) {
    if (json.as_map() == nullptr) return false;
    for (const auto& [name, item] : *json.as_map()) {
      if (!take(item, items[name])) items.erase(name);
    }
    return true;
  }
  template <class T>
  bool take(const Value& json, T& value) {
    const std::int64_t* number = json.as_int();
    if constexpr (std::integral<T>) {
      if (number != nullptr) value = nearest<T>(*number);
    } else if constexpr (requires { value.ns(); }) {
      if (number != nullptr) value = T(*number);
    } else if constexpr (requires { typename T::rep; }) {
      if (number != nullptr) value = T(nearest<typename T::rep>(*number));
    } else {
      if (json.as_map() == nullptr) return false;
      JsonFields inner(*json.as_map());
      json_fields(inner, value);
      if (inner.refusal_) refuse(*inner.refusal_);
      return !inner.is_left_out_;
    }
    return number != nullptr;
  }

  const Value::Map* read_ = nullptr;  ///< null: it writes
  Value::Map written_;
  std::optional<std::string> refusal_;
  bool is_left_out_ = false;
};

}  // namespace ordeal
