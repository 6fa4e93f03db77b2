#include "checkers/simple/monotonic.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <compare>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// A decimal from 0 on, of any length.
struct Decimal {
  std::string whole;     ///< without zeros in front
  std::string fraction;  ///< without zeros behind

  friend std::strong_ordering operator<=>(const Decimal& a, const Decimal& b) {
    if (a.whole.size() != b.whole.size()) return a.whole.size() <=> b.whole.size();
    if (const auto order = a.whole <=> b.whole; order != std::strong_ordering::equal) return order;
    return a.fraction <=> b.fraction;
  }
  friend bool operator==(const Decimal&, const Decimal&) = default;
};

struct Timestamp {
  std::string form;            ///< a letter for each part; only timestamps of one form can be compared
  std::vector<Decimal> parts;  ///< the first that differs decides
};

std::optional<Decimal> as_decimal(const std::string& text) {
  const std::size_t point = std::min(text.find('.'), text.size());
  Decimal out{.whole = text.substr(0, point), .fraction = text.substr(std::min(point + 1, text.size()))};
  const std::string digits = out.whole + out.fraction;
  if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  out.whole.erase(0, std::min(out.whole.find_first_not_of('0'), out.whole.size()));
  out.fraction.resize(out.fraction.find_last_not_of('0') + 1);
  return out;
}

/// Takes the digits that `form` has as 0, and its other characters. None, and nothing is taken: they differ.
std::optional<int> take_digits(std::string_view& text, std::string_view form) {
  int number = 0;
  for (std::size_t i = 0; i < form.size(); ++i) {
    if (i >= text.size() || (form[i] == '0' ? text[i] < '0' || text[i] > '9' : text[i] != form[i]))
      return std::nullopt;
    if (form[i] == '0') number = number * 10 + (text[i] - '0');
  }
  text.remove_prefix(form.size());
  return number;
}

/// Seconds ahead of UTC, of "", "Z", "+02", "+0200" or "+02:00".
std::optional<int> zone_offset(std::string_view text) {
  if (text.empty() || text == "Z") return 0;
  const bool ahead = text.starts_with('+');
  const std::optional<int> hours = take_digits(text, ahead ? "+00" : "-00");
  const std::optional<int> minutes =
      text.empty() ? 0 : take_digits(text, text.starts_with(':') ? ":00" : "00");
  if (!hours || !minutes || !text.empty()) return std::nullopt;
  return (ahead ? 60 : -60) * (*hours * 60 + *minutes);
}

/// Counted from long before any date. None: there is no such date.
std::optional<std::int64_t> day_number(int year, int month, int day) {
  const bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
  const std::array<int, 12> lengths = {31, is_leap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  if (month < 1 || month > 12 || day < 1 || day > *(lengths.begin() + month - 1)) return std::nullopt;
  const std::int64_t past = year + 399;
  return past * 365 + past / 4 - past / 100 + past / 400 +
         std::accumulate(lengths.begin(), lengths.begin() + month - 1, day);
}

/// "2026-03-01T12:00:00.25+01:00", also with a blank for the T, as seconds since long before any date.
std::optional<Decimal> as_date(std::string_view text) {
  const std::optional<int> day = take_digits(text, "0000-00-00");
  const std::optional<int> time = take_digits(text, text.starts_with('T') ? "T00:00:00" : " 00:00:00");
  if (!day || !time) return std::nullopt;
  const std::size_t digits =
      text.starts_with('.') ? std::min(text.find_first_not_of("0123456789", 1), text.size()) : 0;
  const std::optional<int> offset = zone_offset(text.substr(digits));
  const std::optional<std::int64_t> days = day_number(*day / 10'000, *day / 100 % 100, *day % 100);
  if (!offset || !days) return std::nullopt;
  const int of_day = *time / 10'000 * 3600 + *time / 100 % 100 * 60 + *time % 100;
  return as_decimal(fmt::format("{}{}", *days * 86'400 + of_day - *offset, text.substr(0, digits)));
}

std::optional<Timestamp> as_timestamp(const Value& value) {
  Timestamp out;
  for (const Value& part : value.as_list() != nullptr ? *value.as_list() : Value::List(1, value)) {
    const std::string text = part.as_string() != nullptr ? *part.as_string() : to_full_text(part);
    std::optional<Decimal> decimal = as_decimal(text);
    out.form += decimal ? 'n' : 'd';
    if (!decimal) decimal = as_date(text);
    if (!decimal) return std::nullopt;
    out.parts.push_back(*std::move(decimal));
  }
  return out.parts.empty() ? std::nullopt : std::optional(std::move(out));
}

struct Answer {
  OperationRow operation;
  Timestamp timestamp;
};

void accuse_backwards(const HistoryTable& history, const Answer& before, const Answer& after,
                      FindingBuilder& builder) {
  const std::string earlier = to_text(result_of(history, before.operation));
  const std::string later = fmt::format("{} got {}", who_and_when(history, after.operation),
                                        to_text(result_of(history, after.operation)));
  accuse(builder, "backwards",
         {step_by(history, before.operation, "got " + earlier),
          step_of(after.operation, later + ", though it was invoked later")},
         fmt::format("{}, but {} had been returned before it was invoked", later, earlier));
}

void judge_oracle(const HistoryTable& history, const std::vector<OperationRow>& operations,
                  FindingBuilder& builder) {
  std::vector<Answer> by_end;
  for (const OperationRow& operation : operations) {
    if (outcome_of(history, operation) != OpType::kOk) continue;
    std::optional<Timestamp> timestamp = as_timestamp(result_of(history, operation));
    if (!timestamp || (!by_end.empty() && by_end.front().timestamp.form != timestamp->form)) {
      return builder.give_up(fmt::format(
          "operation {} got {}, which {}", history.number(operation.invoke),
          to_text(result_of(history, operation)),
          timestamp
              ? "has another form than the timestamps before it"
              : "is not a non-negative number, a date such as 2026-03-01T12:00:00Z, or a list of these"));
    }
    by_end.push_back({.operation = operation, .timestamp = *std::move(timestamp)});
  }
  builder.add("timestamps", static_cast<std::int64_t>(by_end.size()));
  const std::vector<Answer> by_begin = by_end;
  std::ranges::sort(by_end, {}, [](const Answer& answer) { return answer.operation.complete; });
  auto next = by_end.begin();
  const Answer* largest = nullptr;  // of those that were over
  for (const Answer& answer : by_begin) {
    for (; next->operation.complete < answer.operation.invoke; ++next) {
      if (largest == nullptr || next->timestamp.parts > largest->timestamp.parts) largest = &*next;
    }
    if (largest == nullptr) continue;
    builder.add("compared", 1);
    if (answer.timestamp.parts <= largest->timestamp.parts)
      accuse_backwards(history, *largest, answer, builder);
  }
}

std::string judge_timestamps(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  for (const char* figure : {"backwards", "timestamps", "compared"}) builder.count(figure, 0);
  judge_keys(history, budget, {"generate", "read"}, builder,
             [&](const auto& operations) { judge_oracle(history, operations, builder); });
  if (builder.figure("compared") == 0)
    builder.give_up("no timestamp was requested after another had been returned: nothing was checked");
  return fmt::format("{} timestamps, each larger than all before it", builder.figure("timestamps"));
}

}  // namespace

std::unique_ptr<Checker> make_monotonic_checker() {
  return make_judging_checker("monotonic-timestamps", judge_timestamps);
}

}  // namespace ordeal
