#include "checkers/keyed_checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include "checkers/dense_numbers.h"
#include "checkers/shown_at.h"
#include "common/check.h"

namespace ordeal {
namespace {

constexpr std::size_t kWitnessesMax = 5;

std::string about_key(const Value& key, const std::string& why) {
  return key.is_nil() ? why : fmt::format("key {}: {}", to_text(key), why);
}

/// The keys in the order in which their violations came to light; those without one at the end.
std::vector<std::size_t> by_violation(const std::vector<KeyFinding>& findings) {
  std::vector<std::size_t> order(findings.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    return findings[i].witness ? shown_at(*findings[i].witness) : std::numeric_limits<std::size_t>::max();
  });
  return order;
}

/// Sums over the keys, and the first key of each verdict that is not valid.
struct Tally {
  std::int64_t operations = 0;
  std::int64_t states = 0;
  std::int64_t bytes_peak = 0;
  std::int64_t invalid = 0;
  std::int64_t unknown = 0;
  std::string first_invalid;
  std::string first_unknown;

  void add(const KeySlice& slice, const KeyFinding& finding) {
    operations += static_cast<std::int64_t>(slice.operations.size());
    states += static_cast<std::int64_t>(finding.steps);
    bytes_peak = std::max(bytes_peak, static_cast<std::int64_t>(finding.bytes));
    if (finding.verdict == Verdict::kInvalid && invalid++ == 0)
      first_invalid = about_key(slice.key, finding.why);
    if (finding.verdict == Verdict::kUnknown && unknown++ == 0)
      first_unknown = about_key(slice.key, finding.why);
  }
};

std::string explain(const Tally& tally, std::size_t keys) {
  const auto others = [](std::int64_t count, std::string_view word) {
    if (count <= 1) return std::string();
    return fmt::format(" ({} more {} {})", count - 1, count == 2 ? "key is" : "keys are", word);
  };
  if (tally.invalid > 0) return tally.first_invalid + others(tally.invalid, "invalid");
  if (tally.unknown > 0) return tally.first_unknown + others(tally.unknown, "unknown");
  if (keys == 0) return "the history has no client operations, so there is nothing to check";
  return fmt::format("{} operations on {} {}: each key has an order that explains every response",
                     tally.operations, keys, keys == 1 ? "key" : "keys");
}

/// Why it is not known what the operations without a key did, where others have keys.
const std::string* undecided_without_key(const std::vector<KeySlice>& slices,
                                         const std::vector<KeyFinding>& findings) {
  for (std::size_t i = 0; slices.size() > 1 && i < slices.size(); ++i) {
    if (slices[i].key.is_nil() && findings[i].verdict == Verdict::kUnknown) return &findings[i].why;
  }
  return nullptr;
}

}  // namespace

std::vector<KeySlice> split_by_key(const HistoryTable& history) {
  std::vector<OperationRow> operations = history.operations();
  const auto has_key_of_first = [&](const OperationRow& operation) {
    return history.key(operation.invoke) == history.key(operations.front().invoke);
  };
  if (!operations.empty() && std::ranges::all_of(operations, has_key_of_first)) {
    std::vector<KeySlice> only(1);  // An initializer list would copy the operations.
    only.front().key = history.pool().value(history.key(operations.front().invoke));
    only.front().operations = std::move(operations);
    return only;
  }
  DenseNumbers keys;
  std::vector<std::uint32_t> key_of;  // by operation
  key_of.reserve(operations.size());
  for (const OperationRow& operation : operations)
    key_of.push_back(keys.number(history.key(operation.invoke).bits));
  std::vector<std::size_t> sizes(keys.size());
  for (const std::uint32_t key : key_of) ++sizes[key];
  std::vector<KeySlice> slices(keys.size());
  for (std::uint32_t key = 0; key < keys.size(); ++key) {
    slices[key].key = history.pool().value(Cell{keys.word(key)});
    slices[key].operations.reserve(sizes[key]);
  }
  for (std::size_t i = 0; i < operations.size(); ++i) slices[key_of[i]].operations.push_back(operations[i]);
  std::sort(slices.begin(), slices.end(), [](const KeySlice& a, const KeySlice& b) { return a.key < b.key; });
  return slices;
}

Result<KeyProof> KeyedChecker::prove_key(const HistoryTable& /*history*/, const KeySlice& /*slice*/,
                                         const Budget& /*budget*/) const {
  return Error{ErrorCode::kUnsupported,
               fmt::format("the checker \"{}\" cannot produce certificates", name())};
}

Finding KeyedChecker::check(const HistoryTable& history, const Budget& budget) const {
  const std::vector<KeySlice> slices = split_by_key(history);
  std::vector<KeyFinding> findings;
  findings.reserve(slices.size());
  for (const KeySlice& slice : slices) findings.push_back(check_key(history, slice, budget));
  return combine(slices, findings);
}

Finding KeyedChecker::combine(const std::vector<KeySlice>& slices,
                              const std::vector<KeyFinding>& findings) const {
  ORDEAL_CHECK(slices.size() == findings.size());
  Finding finding{
      .checker = std::string(name()), .verdict = Verdict::kValid, .why = {}, .witnesses = {}, .details = {}};
  finding.anomaly = fmt::format("non-{}", name());  // "non-linearizable"
  Tally tally;
  for (const std::size_t i : by_violation(findings)) {
    tally.add(slices[i], findings[i]);
    finding.verdict = worst(finding.verdict, findings[i].verdict);
    if (!findings[i].witness || finding.witnesses.size() == kWitnessesMax) continue;
    finding.witnesses.push_back(*findings[i].witness);
    finding.witnesses.back().key = slices[i].key;
    if (findings[i].witness->anomaly.empty()) finding.witnesses.back().anomaly = finding.anomaly;
  }
  finding.why = explain(tally, slices.size());
  finding.details = Value::Map{{"keys", static_cast<std::int64_t>(slices.size())},
                               {"operations", tally.operations},
                               {"states", tally.states},
                               {"bytes-peak", tally.bytes_peak},
                               {"invalid-keys", tally.invalid},
                               {"unknown-keys", tally.unknown}};
  if (const std::string* why = undecided_without_key(slices, findings)) {
    finding.verdict = Verdict::kUnknown;
    finding.witnesses.clear();
    finding.why = fmt::format(
        "operations without a key may affect any key, and their check was inconclusive: {}", *why);
  }
  return finding;
}

}  // namespace ordeal
