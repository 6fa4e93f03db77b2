#include "checkers/queries/read_faults.h"

#include "checkers/transactions/anomaly_tally.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::queries {
namespace {

/// Checks the reads of one committed transaction.
class ReadChecker {
 public:
  ReadChecker(const QueryHistory& history, const RowVersions& versions, const QueryLevel& level,
              QueryAnomalies& anomalies, std::uint32_t t)
      : history_(history),
        versions_(versions),
        level_(level),
        anomalies_(anomalies),
        t_(t),
        transaction_(history.transactions[t]) {}

  bool run() && {
    for (std::uint32_t i = transaction_.begin; i < transaction_.end; ++i) {
      const QueryAccess& access = history_.accesses[i];
      if (is_write(access.kind)) {
        if (level_.repeats_reads()) check_own_write(i);
        continue;
      }
      for (const FoundRow& found : history_.found_by(access)) check_row(i, found);
    }
    return is_sound_;
  }

 private:
  [[nodiscard]] std::int64_t value_of(const FoundRow& found) const {
    return history_.values_of(found).back();
  }

  [[nodiscard]] bool returns(std::uint32_t read, std::uint32_t row, std::int64_t value) const {
    const FoundRow* found = history_.find(history_.accesses[read], row);
    return !is_write(history_.accesses[read].kind) && found != nullptr && value_of(*found) == value;
  }

  [[nodiscard]] std::string words(std::uint32_t read) const {
    const QueryAccess& access = history_.accesses[read];
    if (!has_predicate(access.kind)) return "read by key";
    return fmt::format("{} for {}", access.kind == StepKind::kScan ? "table scan" : "query",
                       to_text(history_.predicates[access.subject]));
  }

  void accuse(std::string_view name, std::uint32_t row, std::uint32_t other, std::string_view text,
              std::string_view detail = {}) {
    is_sound_ = false;
    anomalies_.add(name, t_, row, other, text, detail);
  }

  void check_row(std::uint32_t read, const FoundRow& found) {
    const QueryAccess& access = history_.accesses[read];
    const Version* version = versions_.find(found.row, value_of(found));
    if (version == nullptr || (version->is_aborted && level_.reads_committed())) {
      is_sound_ = false;  // order_versions has reported it.
    } else if (!history_.covers(access, found.row, version->value)) {
      accuse("wrong-match", found.row, version->transaction, "{0} got row {1} {3}, which it does not match",
             fmt::format("= {} from its {}", version->value, words(read)));
    } else if (level_.reads_committed()) {
      check_version(read, found, *version);
    }
  }

  void check_version(std::uint32_t read, const FoundRow& found, const Version& version) {
    if (version.transaction == t_ && version.access > read)
      return accuse("future-read", found.row, kNone,
                    "{0} read row {1} with a value that it wrote only later");
    if (version.transaction != t_ && version.is_intermediate)
      return accuse("G1b", found.row, version.transaction,
                    "{0} read an intermediate value of row {1} from {2}");
    if (&found != history_.find(history_.accesses[read], found.row))
      return accuse("duplicate-row", found.row, kNone, "{0} got row {1} twice from its {3}", words(read));
    if (history_.own_write(t_, read, found.row) != kNone ||
        !(level_.repeats_reads() || transaction_.is_final))
      return;
    for (std::uint32_t other = transaction_.begin; other < transaction_.end; ++other) {
      if (history_.covers(history_.accesses[other], found.row, version.value) &&
          !returns(other, found.row, version.value) && history_.own_write(t_, other, found.row) == kNone)
        check_difference(read, other, version);
    }
  }

  /// One read returned the version. The other did not, although it asked for it.
  void check_difference(std::uint32_t read, std::uint32_t other, const Version& version) {
    const QueryAccess& lacking = history_.accesses[other];
    const bool is_item = !has_predicate(lacking.kind) || history_.find(lacking, version.row) != nullptr;
    const bool crosses =
        (history_.accesses[read].kind == StepKind::kQuery) != (lacking.kind == StepKind::kQuery);
    const bool is_stable = crosses && transaction_.is_final && read < other && returns_later(other, version);
    if (!is_stable && !(is_item ? level_.repeats_reads() : level_.repeats_queries())) return;
    const std::string_view name = is_stable || (crosses && is_at_rest(version.row)) ? kIndexMismatch
                                  : is_item                                         ? kNonRepeatableRead
                                                                                    : kPhantomRead;
    accuse(name, version.row, version.transaction, "{0} got row {1} {3}",
           fmt::format("= {} from its {}, but not from its {} {}", version.value, words(read),
                       other < read ? "earlier" : "later", words(other)));
  }

  /// A replica may still be catching up at rest. But a row never gets a value back, so it had this value all
  /// the time between two reads that returned it.
  [[nodiscard]] bool returns_later(std::uint32_t read, const Version& version) const {
    for (std::uint32_t later = read + 1; later < transaction_.end; ++later) {
      if (returns(later, version.row, version.value)) return true;
    }
    return false;
  }

  /// Whether no write of the row can have run during the transaction.
  [[nodiscard]] bool is_at_rest(std::uint32_t row) const {
    return std::ranges::all_of(versions_.of_row(row), [&](const Version& version) {
      if (version.transaction == kNone || version.is_aborted) return true;
      const QueryTransaction& writer = history_.transactions[version.transaction];
      return writer.operation.invoke > transaction_.operation.complete ||
             (writer.committed() && writer.operation.complete < transaction_.operation.invoke);
    });
  }

  /// Each read must show the write, until the transaction writes the row again.
  void check_own_write(std::uint32_t write) {
    const QueryAccess& own = history_.accesses[write];
    for (std::uint32_t i = write + 1; i < transaction_.end; ++i) {
      const QueryAccess& later = history_.accesses[i];
      if (is_write(later.kind) && later.subject == own.subject) return;
      if (is_write(later.kind)) continue;
      const bool is_due = own.kind != StepKind::kDelete && history_.covers(later, own.subject, own.value);
      if (is_due ? !returns(i, own.subject, own.value) : history_.find(later, own.subject) != nullptr)
        accuse("not-my-own-write", own.subject, kNone,
               "{0} wrote row {1}, but its later {3} does not show that", words(i));
    }
  }

  const QueryHistory& history_;
  const RowVersions& versions_;
  const QueryLevel& level_;
  QueryAnomalies& anomalies_;
  const std::uint32_t t_;
  const QueryTransaction& transaction_;
  bool is_sound_ = true;
};

}  // namespace

std::vector<bool> check_reads(const QueryHistory& history, const RowVersions& versions,
                              const QueryLevel& level, QueryAnomalies& anomalies) {
  std::vector<bool> is_sound(history.transactions.size());
  for (std::uint32_t t = 0; t < is_sound.size(); ++t) {
    is_sound[t] =
        history.transactions[t].committed() && ReadChecker(history, versions, level, anomalies, t).run();
  }
  return is_sound;
}

}  // namespace ordeal::queries
