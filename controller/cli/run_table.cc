#include "controller/cli/run_table.h"

#include "common/byte_text.h"
#include "controller/campaign/exit_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace ordeal::cli {
namespace {

std::string verdict_of(const TableRow& row) {
  return row.verdict.empty() ? fmt::format("no verdict (exit code {})", row.exit_code) : row.verdict;
}

bool is_worse(const TableRow& a, const TableRow& b) {
  return a.exit_code != b.exit_code && worst_exit(a.exit_code, b.exit_code) == a.exit_code;
}

}  // namespace

std::string run_table(std::vector<TableRow> rows) {
  if (rows.size() < 2) return "";
  std::stable_sort(rows.begin(), rows.end(),
                   [](const TableRow& a, const TableRow& b) { return is_worse(b, a); });
  std::map<std::string, int> counts;
  for (const TableRow& row : rows) ++counts[verdict_of(row)];
  std::string out = fmt::format("\n{} runs:", rows.size());
  for (const auto& [verdict, count] : counts) out += fmt::format(" {} {}", count, verdict);
  out += '\n';
  for (const TableRow& row : rows) {
    out += fmt::format("  seed {:<10} {:<8} {}\n", row.seed, verdict_of(row), row.report);
    if (!row.headline.empty()) out += fmt::format("    {}\n", printable(row.headline));
  }
  return out + fmt::format("worst verdict: {}\n", verdict_of(rows.back()));
}

}  // namespace ordeal::cli
