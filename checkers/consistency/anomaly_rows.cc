#include "checkers/consistency/anomaly_rows.h"

#include "checkers/anomaly_table.h"
#include "checkers/transactions/anomaly_tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// How much a level forbids. Each forbids all that the one before does.
enum class Strength : std::uint8_t { kWrites, kCommitted, kMonotonic, kAtomic, kSnapshot, kSerial };

struct TableLevel {
  std::string_view name;
  Strength strength;
  SessionOrder order;
};
constexpr std::array<TableLevel, 11> kTableLevels = {{
    {"read-uncommitted", Strength::kWrites, SessionOrder::kNone},
    {"read-committed", Strength::kCommitted, SessionOrder::kNone},
    {"monotonic-atomic-view", Strength::kMonotonic, SessionOrder::kNone},
    {"read-atomic", Strength::kAtomic, SessionOrder::kNone},
    {"snapshot-isolation", Strength::kSnapshot, SessionOrder::kNone},
    {"repeatable-read", Strength::kSerial, SessionOrder::kNone},
    {"serializable", Strength::kSerial, SessionOrder::kNone},
    {"strong-session-snapshot-isolation", Strength::kSnapshot, SessionOrder::kProcess},
    {"strong-session-serializable", Strength::kSerial, SessionOrder::kProcess},
    {"strong-snapshot-isolation", Strength::kSnapshot, SessionOrder::kRealtime},
    {"strict-serializable", Strength::kSerial, SessionOrder::kRealtime},
}};

/// Whether ruling out `weak` says all about `strong`. Snapshot isolation and repeatable read are both named,
/// because neither implies the other once there are predicates. Read atomic alone respects sessions.
bool goes_without_saying(const TableLevel& weak, const TableLevel& strong) {
  if (weak.strength > strong.strength || weak.order > strong.order) return false;
  if (weak.name == "read-atomic") return strong.order != SessionOrder::kNone;
  return weak.name != "snapshot-isolation" || strong.name != "repeatable-read";
}

Strength strength_of(const TransactionAnomaly& anomaly) {
  if (anomaly.name == kNonMonotonicView) return Strength::kMonotonic;
  if (anomaly.name == kFracturedRead || anomaly.name == kNonRepeatableRead || anomaly.name == kOwnWriteMissed)
    return Strength::kAtomic;
  constexpr std::array kByLevel = {Strength::kWrites, Strength::kCommitted, Strength::kSnapshot,
                                   Strength::kSerial};
  return kByLevel[static_cast<std::size_t>(anomaly.weakest)];
}

template <class IsRuledOut>
void name_levels(const IsRuledOut& is_ruled_out, AnomalyRow& row) {
  std::vector<const TableLevel*> weaker;
  for (const TableLevel& level : kTableLevels) {
    if (!is_ruled_out(level)) continue;
    row.rules_out.emplace_back(level.name);
    if (std::ranges::none_of(weaker,
                             [&](const TableLevel* weak) { return goes_without_saying(*weak, level); }))
      row.weakest.emplace_back(level.name);
    weaker.push_back(&level);
  }
}

AnomalyRow row_of(const AnomalyCount& counted, const AnomalyNames& names) {
  const TransactionAnomaly& anomaly = counted.example;
  AnomalyRow row;
  row.name = anomaly.name;
  row.count = static_cast<std::int64_t>(counted.count);
  row.exact = counted.exact;
  row.example = anomaly.text;
  for (const std::uint32_t t : anomaly.transactions) {
    row.transactions.push_back({.invoke = names.position(t),
                                .complete = std::nullopt,
                                .text = fmt::format("{}: {}", names.name(t), names.text(t))});
  }
  const Strength strength = strength_of(anomaly);
  name_levels(
      [&](const TableLevel& level) { return level.strength >= strength && level.order >= anomaly.order; },
      row);
  return row;
}

/// For a violation that a check of its own has found. It rules out the level and those that imply it.
AnomalyRow row_of_violation(const Finding& finding, const TableLevel& checked) {
  const Witness& witness = finding.witnesses.front();
  AnomalyRow row;
  row.name = witness.anomaly;
  row.count = 1;
  row.exact = false;
  row.example = finding.why;
  row.transactions = witness.stuck;
  // On registers, read committed respects sessions, as read atomic does.
  const bool by_session = checked.strength == Strength::kCommitted || checked.strength == Strength::kAtomic;
  name_levels(
      [&](const TableLevel& level) {
        const bool has_sessions = level.order != SessionOrder::kNone || level.strength == Strength::kAtomic;
        return level.strength >= checked.strength && level.order >= checked.order &&
               (!by_session || has_sessions || &level == &checked);
      },
      row);
  return row;
}

/// Makes sure that the table rules out what `row` does. The occurrence may be counted already.
void add_if_missing(AnomalyRow row, std::vector<AnomalyRow>& rows) {
  const auto says_as_much = [&](const AnomalyRow& other) {
    return std::ranges::find(other.rules_out, row.rules_out.front()) != other.rules_out.end();
  };
  if (std::ranges::any_of(rows, says_as_much)) return;
  const auto same = std::ranges::find(rows, anomaly_code(row.name),
                                      [](const AnomalyRow& other) { return anomaly_code(other.name); });
  if (same == rows.end()) return rows.push_back(std::move(row));
  same->exact = false;
  same->example = std::move(row.example);
  same->transactions = std::move(row.transactions);
  row.rules_out.insert(row.rules_out.end(), same->rules_out.begin(), same->rules_out.end());
  same->rules_out.clear();
  same->weakest.clear();
  name_levels(
      [&](const TableLevel& level) {
        return std::ranges::find(row.rules_out, level.name) != row.rules_out.end();
      },
      *same);
}

}  // namespace

void tabulate_anomalies(const IsolationFinding& found, const AnomalyNames& names, Finding& finding) {
  std::vector<AnomalyRow> rows;
  rows.reserve(found.counts.size());
  for (const AnomalyCount& counted : found.counts) rows.push_back(row_of(counted, names));
  for (const TransactionAnomaly& anomaly : found.anomalies) {
    // The counts of these levels are complete.
    if (anomaly.weakest < IsolationLevel::kSnapshotIsolation) continue;
    add_if_missing(row_of({.example = anomaly, .count = 1, .exact = false}, names), rows);
  }
  const auto* const checked = std::ranges::find(kTableLevels, finding.checker, &TableLevel::name);
  if (checked != kTableLevels.end() && finding.verdict == Verdict::kInvalid && !finding.witnesses.empty())
    add_if_missing(row_of_violation(finding, *checked), rows);
  add_to_anomaly_table(std::move(rows), finding);
}

}  // namespace ordeal
