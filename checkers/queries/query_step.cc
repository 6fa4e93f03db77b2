#include "checkers/queries/query_step.h"

#include "checkers/formats/edn_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal::queries {
namespace {

struct StepName {
  std::string_view name;
  StepKind kind;
};
constexpr std::array<StepName, 8> kStepNames = {{{"r", StepKind::kRead},
                                                 {"rp", StepKind::kQuery},
                                                 {"w", StepKind::kUpdate},
                                                 {"insert", StepKind::kInsert},
                                                 {"delete", StepKind::kDelete},
                                                 {"scan", StepKind::kScan},
                                                 {"read", StepKind::kRead},
                                                 {"write", StepKind::kUpdate}}};

std::optional<StepKind> kind_of(std::string_view name) {
  const auto* const known = std::ranges::find(kStepNames, name, &StepName::name);
  return known == kStepNames.end() ? std::nullopt : std::optional(known->kind);
}

/// A string without the colon of an EDN keyword. It is empty for any other value.
std::string_view word_of(const Value& value) {
  if (value.as_string() == nullptr) return {};
  const std::string_view word = *value.as_string();
  return word.substr(word.starts_with(':') ? 1 : 0);
}

/// A row's current value, which is the last of its list.
std::string current_words(const Value& row) {
  const Value::List* list = row.as_list();
  return to_text(list == nullptr || list->empty() ? row : list->back());
}

std::string rows_words(const Value& result) {
  constexpr std::size_t kRowsShownMax = 8;
  const auto rows = as_rows(result);
  if (!rows) return to_text(result);
  if (rows->empty()) return "no rows";
  std::vector<std::string> shown;
  for (const auto& [key, row] : *rows) {
    if (shown.size() < kRowsShownMax) shown.push_back(to_text(key) + ": " + current_words(*row));
  }
  if (shown.size() < rows->size()) shown.push_back(fmt::format("{} more", rows->size() - shown.size()));
  return fmt::format("{{{}}}", fmt::join(shown, ", "));
}

}  // namespace

bool Predicate::matches(std::int64_t value) const {
  if (value < low || value > high) return false;
  const std::int64_t rest = value % modulus;
  return (rest < 0 ? rest + modulus : rest) == remainder;
}

std::optional<Predicate> as_predicate(const Value& value) {
  if (value == Value(true) || word_of(value) == "true") return Predicate();
  const Value::List* parts = value.as_list();
  if (parts == nullptr || parts->size() < 2 || parts->size() > 3) return std::nullopt;
  const std::string_view word = word_of(parts->front());
  const std::int64_t* first = (*parts)[1].as_int();
  const std::int64_t* last = parts->back().as_int();
  if (first == nullptr || last == nullptr) return std::nullopt;
  if (word == (parts->size() == 2 ? "=" : "between")) return Predicate{.low = *first, .high = *last};
  if (word != "mod" || parts->size() != 3 || *first <= 0) return std::nullopt;
  return Predicate{.modulus = *first, .remainder = *last};
}

std::string to_text(const Predicate& predicate) {
  if (predicate.low == predicate.high) return fmt::format("value = {}", predicate.low);
  if (predicate.low != Predicate().low || predicate.high != Predicate().high)
    return fmt::format("value in {}..{}", predicate.low, predicate.high);
  if (predicate.modulus == 1 && predicate.remainder == 0) return "any value";
  return fmt::format("value mod {} = {}", predicate.modulus, predicate.remainder);
}

std::optional<Step> as_step(const Value& value) {
  static const Value nil;
  const Value::List* parts = value.as_list();
  if (parts == nullptr || parts->size() < 2 || parts->size() > 4) return std::nullopt;
  const std::optional<StepKind> kind = kind_of(word_of(parts->front()));
  if (!kind) return std::nullopt;
  const auto part = [&](std::size_t i) { return i < parts->size() ? &(*parts)[i] : &nil; };
  return Step{.kind = *kind, .subject = part(1), .value = part(2), .earlier = part(3)};
}

bool is_query_step(std::string_view name) {
  const std::optional<StepKind> kind = kind_of(name.substr(name.starts_with(':') ? 1 : 0));
  return kind && kind != StepKind::kRead && kind != StepKind::kUpdate;
}

bool has_query_step(const Value& transaction) {
  return transaction.as_list() != nullptr &&
         std::ranges::any_of(*transaction.as_list(), [](const Value& step) {
           return as_step(step) && is_query_step(word_of(step.as_list()->front()));
         });
}

Value row_key(const Value& key) {
  if (key.as_string() == nullptr) return key;
  const std::optional<Value> meant = find_edn_key(word_of(key));
  return meant ? row_key(*meant) : Value(word_of(key));
}

std::optional<std::vector<std::pair<Value, const Value*>>> as_rows(const Value& result) {
  std::vector<std::pair<Value, const Value*>> rows;
  if (const Value::Map* map = result.as_map()) {
    for (const auto& [name, row] : *map) rows.emplace_back(row_key(name), &row);
    return rows;
  }
  if (result.as_list() == nullptr) return std::nullopt;
  for (const Value& each : *result.as_list()) {
    const Value::List* pair = each.as_list();
    if (pair == nullptr || pair->size() != 2) return std::nullopt;
    rows.emplace_back(row_key(pair->front()), &pair->back());
  }
  return rows;
}

Value omission_key(Value row, Value predicate) {
  return Value::Map{{"row", std::move(row)}, {"predicate", std::move(predicate)}};
}

std::optional<Predicate> predicate_of_key(const Value& key) {
  return as_predicate(key.member("predicate"));
}

const Value& row_of_key(const Value& key) {
  return predicate_of_key(key) ? key.member("row") : key;
}

std::string step_words(const Step& step, bool answered) {
  if (has_predicate(step.kind)) {
    const std::optional<Predicate> predicate = as_predicate(*step.subject);
    return fmt::format("{} {}{}", step.kind == StepKind::kScan ? "scan" : "query",
                       predicate ? to_text(*predicate) : to_text(*step.subject),
                       answered ? " → " + rows_words(*step.value) : "");
  }
  const std::string key = to_text(row_key(*step.subject));
  if (step.kind == StepKind::kDelete) return "delete " + key;
  if (step.kind == StepKind::kRead)
    return "read " + key + (answered ? " → " + current_words(*step.value) : "");
  return fmt::format("{} {} = {}", step.kind == StepKind::kInsert ? "insert" : "update", key,
                     to_text(*step.value));
}

std::optional<std::string> transaction_words(const Value& transaction, bool answered) {
  constexpr std::size_t kStepsShownMax = 6;
  if (!has_query_step(transaction)) return std::nullopt;
  const Value::List& steps = *transaction.as_list();
  std::vector<std::string> words;
  for (std::size_t i = 0; i < std::min(steps.size(), kStepsShownMax); ++i) {
    const std::optional<Step> step = as_step(steps[i]);
    words.push_back(step ? step_words(*step, answered) : to_text(steps[i]));
  }
  if (words.size() < steps.size()) words.push_back(fmt::format("and {} more", steps.size() - words.size()));
  return fmt::format("{}", fmt::join(words, ", "));
}

}  // namespace ordeal::queries
