#include "workloads/options.h"

#include "common/duration.h"
#include "common/quantity.h"
#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>

namespace ordeal {
namespace {

std::string_view kind_of(const Value& value) {
  if (value.as_map() != nullptr) return "a map";
  if (value.as_list() != nullptr) return "a list";
  return value.is_nil() ? "nothing" : "a value";
}

}  // namespace

OptionReader::OptionReader(const Value& value, std::string path) : path_(std::move(path)) {
  static const Value::Map empty;
  members_ = value.as_map();
  if (members_ != nullptr) return;
  // An empty section is an empty map.
  if (!value.is_nil()) problem_ = OptionProblem{path_, fmt::format("must be a map, not {}", kind_of(value))};
  members_ = &empty;
}

bool OptionReader::has(std::string_view name) const {
  return members_->contains(name);
}

void OptionReader::text(std::string_view name, std::string& into) {
  if (const std::string* found = ask_text(name)) into = *found;
}

void OptionReader::integer(std::string_view name, std::uint32_t& into) {
  const std::string* found = ask_text(name);
  if (found == nullptr) return;
  const Result<std::uint64_t> number = parse_whole_number(*found);
  constexpr std::uint32_t kMax = std::numeric_limits<std::uint32_t>::max();
  if (!number.ok())
    return fail(name, fmt::format("must be a non-negative whole number, not '{}'", terminal_text(*found)));
  if (*number > kMax) return fail(name, fmt::format("is {}; allowed: up to {}", *number, kMax));
  into = static_cast<std::uint32_t>(*number);
}

void OptionReader::hundredths(std::string_view name, std::uint32_t& into) {
  const std::string* found = ask_text(name);
  if (found == nullptr) return;
  const std::size_t point = std::min(found->find('.'), found->size());
  const std::string decimals = found->substr(std::min(point + 1, found->size()));
  const std::string digits = found->substr(0, point) + (decimals + "00").substr(0, 2);
  const auto number = to_number<std::uint32_t>(digits);
  if (point == 0 || decimals.size() > 2 || !number)
    return fail(name, fmt::format("must be a number such as 1.5, with at most two decimals, not '{}'",
                                  terminal_text(*found)));
  into = *number;
}

void OptionReader::duration(std::string_view name, Duration& into) {
  const std::string* found = ask_text(name);
  if (found == nullptr) return;
  const auto read = parse_duration(*found);
  if (!read.ok()) {
    problem_ = OptionProblem{path_of(name), fmt::format("{}: {}", path_of(name), read.error().message), true};
    return;
  }
  into = *read;
}

void OptionReader::choice(std::string_view name, bool& into, std::string_view yes, std::string_view no) {
  const std::string* found = ask_text(name);
  if (found == nullptr) return;
  const Result<bool> truth = parse_boolean(*found);
  const bool boolean = yes == "true" && truth.ok();
  if (!boolean && *found != yes && *found != no) {
    return fail(name, fmt::format("is '{}'; allowed: {}, {}{}", terminal_text(*found), yes, no,
                                  did_you_mean(*found, {yes, no})));
  }
  into = boolean ? *truth : *found == yes;
}

void OptionReader::value(std::string_view name, Value& into) {
  if (const Value* found = ask(name)) into = *found;
}

void OptionReader::map(std::string_view name, const std::function<void(OptionReader&)>& read) {
  const Value* found = ask(name);
  if (found == nullptr) return;
  OptionReader inner(*found, path_of(name));
  read(inner);
  problem_ = inner.finish();
}

void OptionReader::list(std::string_view name, const std::function<void(OptionReader&)>& read) {
  const Value* found = ask(name);
  if (found == nullptr) return;
  const Value::List* items = found->as_list();
  if (found->is_nil()) return;
  if (items == nullptr) return fail(name, fmt::format("must be a list, not {}", kind_of(*found)));
  for (std::size_t i = 0; i < items->size() && !problem_; ++i) {
    OptionReader item((*items)[i], fmt::format("{}[{}]", path_of(name), i));
    read(item);
    problem_ = item.finish();
  }
}

std::optional<OptionProblem> OptionReader::finish() {
  if (problem_) return problem_;
  for (const auto& [name, member] : *members_) {
    if (std::find(asked_.begin(), asked_.end(), name) != asked_.end()) continue;
    return OptionProblem{path_of(name),
                         fmt::format("unknown key '{}'; allowed: {}{}", terminal_text(name),
                                     fmt::join(asked_, ", "), did_you_mean(name, asked_)),
                         true};
  }
  return std::nullopt;
}

const Value* OptionReader::ask(std::string_view name) {
  asked_.push_back(name);
  if (problem_) return nullptr;
  const auto found = members_->find(name);
  return found == members_->end() ? nullptr : &found->second;
}

const std::string* OptionReader::ask_text(std::string_view name) {
  const Value* found = ask(name);
  if (found == nullptr || found->as_string() != nullptr)
    return found == nullptr ? nullptr : found->as_string();
  fail(name, fmt::format("must be a single value, not {}", kind_of(*found)));
  return nullptr;
}

void OptionReader::fail(std::string_view name, std::string message) {
  problem_ = OptionProblem{path_of(name), std::move(message)};
}

std::string OptionReader::path_of(std::string_view name) const {
  return fmt::format("{}.{}", path_, name);
}

std::optional<OptionProblem> check_option(std::string path, std::uint64_t value, std::uint64_t low,
                                          std::uint64_t high) {
  if (low <= value && value <= high) return std::nullopt;
  return OptionProblem{std::move(path), fmt::format("is {}; allowed: {} to {}", value, low, high)};
}

std::string quoted_yaml(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += fmt::format("\\{}", c);
    } else if (byte < 0x20 || byte == 0x7F) {
      out += fmt::format("\\x{:02X}", byte);
    } else {
      out.push_back(c);
    }
  }
  return out + "\"";
}

}  // namespace ordeal
