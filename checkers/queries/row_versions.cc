#include "checkers/queries/row_versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace ordeal::queries {
namespace {

class VersionOrderer {
 public:
  VersionOrderer(const QueryHistory& history, const QueryLevel& level, QueryAnomalies& anomalies)
      : history_(history), level_(level), anomalies_(anomalies) {}

  Result<RowVersions> run() && {
    collect();
    if (Status unique = check_unique(); !unique.ok()) return unique.error();
    link_own_writes();
    for (std::uint32_t t = 0; t < history_.transactions.size(); ++t) {
      for (std::uint32_t i = history_.transactions[t].begin; i < history_.transactions[t].end; ++i) {
        for (const FoundRow& found : history_.found_by(history_.accesses[i])) follow(t, i, found);
      }
    }
    for (std::uint32_t row = 0; row < history_.rows.size(); ++row) add_chains(row);
    out_.first_chain.push_back(static_cast<std::uint32_t>(out_.chain_begin.size()));
    out_.chain_begin.push_back(static_cast<std::uint32_t>(out_.order.size()));
    std::ranges::sort(out_.by_value);
    return std::move(out_);
  }

 private:
  struct Links {
    std::uint32_t previous = kNone;
    std::uint32_t next = kNone;
    std::uint32_t told_by = kNone;  ///< The transaction that showed `next`.
  };
  struct RowFacts {
    std::uint32_t initial = 0;
    std::uint32_t births = 0;  ///< Inserts, and the initial value.
    bool is_deleted = false;
  };

  void collect() {
    for (std::uint32_t row = 0; row < history_.rows.size(); ++row) out_.all.push_back({.row = row});
    for (const auto& [row, value] : history_.initial)
      out_.all[row] = {.row = row, .exists = true, .value = value};
    for (std::uint32_t t = 0; t < history_.transactions.size(); ++t) {
      const QueryTransaction& transaction = history_.transactions[t];
      for (std::uint32_t i = transaction.begin; i < transaction.end; ++i) {
        const QueryAccess& access = history_.accesses[i];
        if (!is_write(access.kind)) continue;
        out_.all.push_back({.row = access.subject,
                            .transaction = t,
                            .access = i,
                            .exists = access.kind != StepKind::kDelete,
                            .is_aborted = transaction.outcome == TransactionOutcome::kAborted,
                            .value = access.value});
      }
    }
    std::ranges::sort(out_.all, {}, [](const Version& version) {
      return std::tuple(version.row, version.exists, version.value, version.is_aborted, version.access);
    });
    index();
  }

  void index() {
    out_.row_begin.assign(history_.rows.size() + 1, 0);
    links_.resize(out_.all.size());
    rows_.resize(history_.rows.size());
    of_access_.resize(history_.accesses.size());
    for (std::uint32_t v = 0; v < out_.all.size(); ++v) {
      const Version& version = out_.all[v];
      RowFacts& row = rows_[version.row];
      out_.row_begin[version.row + 1] = v + 1;
      (version.access == kNone ? row.initial : of_access_[version.access]) = v;
      if (version.is_aborted) continue;
      row.births += is_birth(version) ? 1 : 0;
      row.is_deleted = row.is_deleted || (version.access != kNone && !version.exists);
    }
  }

  [[nodiscard]] bool is_birth(const Version& version) const {
    return version.access == kNone ? version.exists
                                   : history_.accesses[version.access].kind == StepKind::kInsert;
  }

  [[nodiscard]] Status check_unique() const {
    const auto twice = std::ranges::adjacent_find(out_.all, [](const Version& a, const Version& b) {
      return a.row == b.row && a.exists && a.value == b.value && !b.is_aborted;
    });
    if (twice == out_.all.end()) return {};
    return invalid_argument(fmt::format(
        "{} wrote {} to row {}, which has this value more than once. Give each write of a row its own value, "
        "so that a read identifies its writer",
        anomalies_.name_of(twice->transaction), twice->value, to_text(history_.rows.value(twice->row))));
  }

  void link_own_writes() {
    for (std::uint32_t v = 0; v < out_.all.size(); ++v) {
      const Version& version = out_.all[v];
      if (version.access == kNone || version.is_aborted) continue;
      const std::uint32_t own = history_.own_write(version.transaction, version.access, version.row);
      if (own == kNone) continue;
      out_.all[of_access_[own]].is_intermediate = true;
      link(of_access_[own], v, version.transaction);
    }
  }

  /// Links the versions of a row that a step found, and then the step's own write.
  void follow(std::uint32_t t, std::uint32_t access, const FoundRow& found) {
    const bool writes = is_write(history_.accesses[access].kind);
    // Under read uncommitted, a read may see writes that are undone later.
    const bool counts = writes || level_.reads_committed();
    std::uint32_t previous = kNone;
    for (const std::int64_t value : history_.values_of(found)) {
      const Version* version = out_.find(found.row, value);
      if (version == nullptr)
        return anomalies_.add("thin-air-read", t, found.row, kNone,
                              "{0} found {3} in row {1}, which no transaction wrote", std::to_string(value));
      if (counts && version->is_aborted)
        return anomalies_.add(writes ? "dirty-update" : "G1a", t, found.row, version->transaction,
                              "{0} found {3} in row {1} from {2}, which was aborted", std::to_string(value));
      const auto current = static_cast<std::uint32_t>(version - out_.all.data());
      if (counts && found.is_list) append(previous, current, t);
      previous = current;
    }
    if (writes) append(previous, of_access_[access], t);
  }

  /// A list begins anew after a delete. So its start follows the initial state only if the row is never
  /// deleted, or is created only once.
  void append(std::uint32_t previous, std::uint32_t current, std::uint32_t t) {
    if (previous != kNone) return link(previous, current, t);
    const Version& version = out_.all[current];
    const RowFacts& row = rows_[version.row];
    const std::uint32_t before = links_[current].previous;
    const bool follows_delete = before != kNone && before != row.initial && !out_.all[before].exists;
    if (current != row.initial && !follows_delete &&
        (!row.is_deleted || (row.births == 1 && is_birth(version))))
      link(row.initial, current, t);
  }

  void link(std::uint32_t from, std::uint32_t to, std::uint32_t t) {
    if (links_[from].next == to) return;
    const std::uint32_t rival = links_[from].next != kNone ? from : links_[to].previous;
    if (rival != kNone || out_.all[to].access == kNone)
      return contradict(t, out_.all[to].row, rival == kNone ? t : links_[rival].told_by);
    links_[from].next = to;
    links_[from].told_by = t;
    links_[to].previous = from;
  }

  void contradict(std::uint32_t t, std::uint32_t row, std::uint32_t other) {
    out_.is_contradictory = true;
    anomalies_.add("incompatible-order", t, row, other,
                   t == other ? "{0} shows an order of the writes to row {1} that cannot have happened"
                              : "{0} and {2} disagree about the order of the writes to row {1}");
  }

  /// Deletes sort first. They are the likeliest reason why a row is missing, so the search tries them first.
  void add_chains(std::uint32_t row) {
    out_.first_chain.push_back(static_cast<std::uint32_t>(out_.chain_begin.size()));
    add_chain(rows_[row].initial);
    for (std::uint32_t v = out_.row_begin[row]; v < out_.row_begin[row + 1]; ++v) {
      if (v != rows_[row].initial && !out_.all[v].is_aborted && links_[v].previous == kNone) add_chain(v);
    }
    // The versions that remain follow each other in a cycle.
    for (const Version& version : out_.of_row(row)) {
      if (version.chain == kNone && !version.is_aborted && !version.is_intermediate)
        contradict(version.transaction, row, links_[of_access_[version.access]].told_by);
    }
  }

  void add_chain(std::uint32_t first) {
    const auto chain = static_cast<std::uint32_t>(out_.chain_begin.size());
    out_.chain_begin.push_back(static_cast<std::uint32_t>(out_.order.size()));
    for (std::uint32_t v = first; v != kNone; v = links_[v].next) {
      Version& version = out_.all[v];
      if (version.is_intermediate) continue;
      version.chain = chain;
      version.place = static_cast<std::uint32_t>(out_.order.size());
      out_.order.push_back(v);
      if (version.exists) out_.by_value.emplace_back(version.value, version.row);
    }
  }

  const QueryHistory& history_;
  const QueryLevel& level_;
  QueryAnomalies& anomalies_;
  RowVersions out_;
  std::vector<Links> links_;              ///< By version.
  std::vector<RowFacts> rows_;            ///< By row.
  std::vector<std::uint32_t> of_access_;  ///< By access: the version that it wrote.
};

}  // namespace

const Version* RowVersions::find(std::uint32_t row, std::int64_t value) const {
  const std::span<const Version> versions = of_row(row);
  const auto at = std::ranges::lower_bound(versions, std::pair(true, value), {}, [](const Version& version) {
    return std::pair(version.exists, version.value);
  });
  return at != versions.end() && at->value == value ? &*at : nullptr;
}

Result<RowVersions> order_versions(const QueryHistory& history, const QueryLevel& level,
                                   QueryAnomalies& anomalies) {
  return VersionOrderer(history, level, anomalies).run();
}

}  // namespace ordeal::queries
