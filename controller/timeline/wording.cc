#include "controller/timeline/wording.h"

#include "checkers/micro_op.h"
#include "checkers/queries/query_step.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::report {
namespace {

constexpr std::size_t kValueCharactersMax = 80;

/// Three digits that count, without an exponent: 4.12, 41.2, 412.
std::string three_digits(double number) {
  if (number < 10) return fmt::format("{:.2f}", number);
  if (number < 100) return fmt::format("{:.1f}", number);
  return fmt::format("{:.0f}", number);
}

std::string argument_words(const Op& invoke) {
  const Value::List* pair = invoke.value.as_list();
  if (invoke.f == "cas" && pair != nullptr && pair->size() == 2) {
    return " " + value_words((*pair)[0]) + " to " + value_words((*pair)[1]);
  }
  const bool deletes = invoke.f == "write" && !invoke.key.is_nil();
  return invoke.value.is_nil() && !deletes ? "" : " " + value_words(invoke.value);
}

/// "append 1 to x, read y → [1 2]". None: the value is not a list of such steps.
std::optional<std::string> transaction_words(const Value& steps, bool is_answered) {
  if (const auto words = queries::transaction_words(steps, is_answered)) return printable(*words);
  if (steps.as_list() == nullptr || steps.as_list()->empty()) return std::nullopt;
  std::string words;
  for (const Value& step : *steps.as_list()) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (!micro) return std::nullopt;
    const std::string key = value_words(*micro->key);
    const std::string value = value_words(*micro->value);
    words += words.empty() ? "" : ", ";
    words += micro->f == "r"
                 ? fmt::format("read {} → {}", key, value)
                 : fmt::format("{} {} to {}", micro->f == "w" ? "write" : printable(micro->f), value, key);
  }
  return words;
}

}  // namespace

std::string clip(std::string_view utf8, std::size_t characters) {
  std::size_t seen = 0;
  for (std::size_t i = 0; i < utf8.size(); ++i) {
    const bool starts = (static_cast<unsigned char>(utf8[i]) & 0xC0U) != 0x80U;
    if (starts && seen++ == characters) return std::string(utf8.substr(0, i)) + "…";
  }
  return std::string(utf8);
}

std::string value_words(const Value& value) {
  const std::string* text = value.as_string();
  return clip(printable(text != nullptr ? *text : to_text(value)), kValueCharactersMax);
}

std::string operation_words(const Op& invoke, const Op* complete) {
  // What a fault strikes and what its probe measured has tables of its own.
  if (invoke.process == kNemesisProcess) return printable(invoke.f);
  const bool is_answered = complete != nullptr && complete->type == OpType::kOk;
  const std::optional<std::string> steps =
      invoke.f == "txn" ? transaction_words(is_answered ? complete->value : invoke.value, is_answered)
                        : std::nullopt;
  if (steps && is_answered) return "txn: " + clip(*steps, 3 * kValueCharactersMax);
  std::string words =
      steps ? "txn: " + clip(*steps, kValueCharactersMax) : printable(invoke.f) + argument_words(invoke);
  if (complete == nullptr || complete->type == OpType::kInfo) return words + " ?";
  if (complete->type == OpType::kFail)
    return words + (complete->error.empty() ? " failed" : " " + clip(printable(complete->error), 24));
  // Some clients acknowledge an update without repeating its value.
  const bool update =
      invoke.f == "write" || invoke.f == "add" || invoke.f == "append" || invoke.f == "enqueue";
  if (update && complete->value.is_nil()) return words;
  // What was answered is news only where it differs from what was asked.
  if (complete->value != invoke.value || invoke.value.is_nil()) words += " → " + value_words(complete->value);
  return words;
}

std::string count_words(std::uint64_t count) {
  std::string digits = fmt::format("{}", count);
  for (std::size_t at = digits.size(); at > 3;) digits.insert(at -= 3, ",");
  return digits;
}

std::string count_words(std::uint64_t count, std::string_view one, std::string_view many) {
  return fmt::format("{} {}", count_words(count), count == 1 ? one : many);
}

std::string failure_words(std::uint64_t fail, std::uint64_t mismatch) {
  std::string errors = count_words(fail - std::min(fail, mismatch), "error", "errors");
  if (mismatch == 0) return errors;
  return count_words(mismatch, "failed comparison", "failed comparisons") + ", " + errors;
}

std::string node_list_words(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kListedMax = 9;
  std::string text;
  for (std::size_t first = 0; first < nodes.size(); ++first) {
    text += (first == 0 ? "" : " ") + node_name(nodes[first]);
    std::size_t last = first;
    while (last + 1 < nodes.size() && nodes[last + 1].value() == nodes[last].value() + 1) ++last;
    if (nodes.size() <= kListedMax || last < first + 2) continue;
    text += ".." + node_name(nodes[last]);
    first = last;
  }
  return text;
}

std::string moment_words(Duration time) {
  return fmt::format("{:.3f} s", time.seconds());
}

std::string length_words(Duration length) {
  const double us = static_cast<double>(length.ns()) / 1e3;
  if (us < 0) return "-" + length_words(Duration(-length.ns()));
  if (us < 1e3) return three_digits(us) + " µs";
  if (us < 1e6) return three_digits(us / 1e3) + " ms";
  if (us < 600e6) return three_digits(us / 1e6) + " s";
  return fmt::format("{} min {} s", length.ns() / 60'000'000'000, length.ns() / 1'000'000'000 % 60);
}

std::string time_left_words(Duration left) {
  const std::int64_t whole = (left.ms() + 999) / 1000;
  return whole < 100 ? fmt::format("{} s", whole) : fmt::format("{} min", (whole + 30) / 60);
}

std::string bytes_words(std::uint64_t bytes) {
  constexpr std::array kUnits = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  if (bytes < 1024) return count_words(bytes, "byte", "bytes");
  double size = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; size >= 1024 && unit + 1 < kUnits.size(); ++unit) size /= 1024;
  return three_digits(size) + " " + kUnits.at(unit);
}

}  // namespace ordeal::report
