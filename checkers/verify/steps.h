#pragma once
// Whatever an operation does, it does in steps that read or write a key. Only verify.cc includes this.

#include <boost/json.hpp>

#include <cstdint>
#include <limits>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

namespace verify_steps {

namespace json = boost::json;

constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

using Unreadable = std::runtime_error;
using Refused = std::domain_error;
using TooLarge = std::length_error;

inline std::string text(const json::value& value) {
  return json::serialize(value);
}

/// With the members of all maps in order, so that equal values have equal texts.
inline json::value in_order(const json::value& value) {
  if (value.is_double()) throw Unreadable(text(value) + " is a fraction, which cannot be compared exactly");
  if (const json::array* list = value.if_array()) {
    json::array out;
    for (const json::value& element : *list) out.push_back(in_order(element));
    return out;
  }
  if (!value.is_object()) return value;
  std::map<std::string, json::value> members;
  for (const auto& member : value.get_object()) members.emplace(member.key(), in_order(member.value()));
  return json::object(members.begin(), members.end());
}

inline json::value member(const json::object& object, std::string_view name) {
  const json::value* found = object.if_contains(name);
  return found != nullptr ? in_order(*found) : json::value();
}

inline json::object parse_object(const std::string& line, const std::string& where) {
  boost::system::error_code error;
  const json::value value = json::parse(line, error);
  if (error || !value.is_object()) throw Unreadable(where + " is not a JSON object");
  return value.get_object();
}

struct Step {
  std::string verb;  // "is...": it only looks
  std::string key;   // of an object by itself: ""
  json::value value;

  bool looks() const { return verb.starts_with("is"); }
};
using Steps = std::vector<Step>;
using State = std::map<std::string, json::value>;  // by key; null: nothing

inline std::string text(const State& state) {
  std::string out;
  for (const auto& [key, value] : state)
    if (!value.is_null())
      out += (out.empty() ? "" : ", ") + (key.empty() ? "" : text(json::value(key)) + ": ") + text(value);
  return out;
}

/// Whether `value` came first, or anything if it is null.
inline bool pop(json::value& held, const json::value& value) {
  if (held.is_null()) return value.is_null();
  json::array& list = held.as_array();
  if (!value.is_null() && list.front() != value) return false;
  list.erase(list.begin());
  if (list.empty()) held = nullptr;
  return true;
}

/// Who takes a free lock gets a higher fence than all before, at least the next; who has the lock, the same.
inline bool fence(bool free, json::value& last, const json::value& value) {
  const std::int64_t before = last.is_null() ? -kNever : last.as_int64();
  if (free && value.is_null() && before == kNever) throw Refused("no fence is higher than the last");
  last = value.is_null() ? before + free : value.as_int64();
  return value.is_null() || (free ? last.as_int64() > before : last == before);
}

/// After an addition of value[0] with the argument value[2], which answered value[1]. All answer with the new
/// sum, or all with the old one, or all with their argument. `ways` has a bit for each that is still
/// possible.
inline bool returned(std::int64_t sum, json::value& ways, const json::value& value) {
  const json::value& answer = value.at(1);
  const std::int64_t fitting = (answer == sum ? 1 : 0) | (answer == sum - value.at(0).as_int64() ? 2 : 0) |
                               (answer == value.at(2) ? 4 : 0);
  ways = ways.is_null() ? fitting : fitting & ways.as_int64();
  return ways != 0;
}

/// Takes the step, if it can come next.
inline bool take(const Step& step, State& state) {
  const auto& [verb, key, value] = step;
  if (verb == "is all") return text(state) == value.as_string();
  if (verb == "is impossible") return false;
  json::value& held = state[key];
  if (verb == "is") return held == value;
  if (verb == "is not") return held != value;
  if (verb == "is only") return held.is_null() || held.as_array().front() == value;
  if (verb == "pop" || verb == "pop any") return pop(held, value);
  if (verb == "fence") return fence(held.is_null(), state["fence"], value);
  if (verb == "return") return returned(held.as_int64(), state["ways to answer"], value);
  if (verb == "write" || verb == "put") held = value;
  if (verb == "add" && __builtin_add_overflow(held.as_int64(), value.as_int64(), &held.as_int64()))
    throw Refused("the sum does not fit into 64 bits");
  if (verb == "join") held = (held.is_null() ? json::string() : held.as_string()).append(value.as_string());
  if (verb == "append" && held.is_null()) held.emplace_array();
  if (verb == "append") held.as_array().push_back(value);
  return true;
}

}  // namespace verify_steps
