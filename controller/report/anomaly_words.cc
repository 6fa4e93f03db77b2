#include "controller/report/anomaly_words.h"

#include "controller/report/headline/named_kind.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::report {
namespace {

std::string amount_words(std::int64_t count) {
  return count_words(static_cast<std::uint64_t>(std::max<std::int64_t>(count, 0)));
}

}  // namespace

std::string anomaly_words(const AnomalyRow& row) {
  const std::string code = anomaly_code(row.name);
  const std::string_view kind = named_kind(code).kind;
  if (kind.empty()) return row.name;
  return anomaly_code(kind) == code ? std::string(kind) : fmt::format("{} ({})", kind, row.name);
}

std::string occurrence_words(const AnomalyRow& row) {
  return (row.exact ? "" : "at least ") + amount_words(row.count);
}

std::string ruled_out_words(const AnomalyRow& row) {
  const bool more = row.rules_out.size() > row.weakest.size();
  return fmt::format("{}{}", fmt::join(row.weakest, ", "), more ? " and stronger levels" : "");
}

std::string share_words(std::int64_t part, std::int64_t whole) {
  std::string counts = fmt::format("{} of {}", amount_words(part), amount_words(whole));
  if (part <= 0 || whole <= 0) return counts;
  const double percent = 100 * static_cast<double>(part) / static_cast<double>(whole);
  return percent < 0.1 ? counts + " (under 0.1%)" : fmt::format("{} ({:.1f}%)", counts, percent);
}

std::string missing_words(const ReplicaLoss& replica) {
  const std::int64_t more = replica.missing - static_cast<std::int64_t>(replica.examples.size());
  return fmt::format("{}{}", fmt::join(replica.examples, ", "),
                     more > 0 ? fmt::format(" and {} more", amount_words(more)) : "");
}

}  // namespace ordeal::report
