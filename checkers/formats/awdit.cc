#include "checkers/formats/awdit.h"

#include "checkers/formats/line_cursor.h"
#include "checkers/formats/plain_transactions.h"
#include "checkers/transactions/describe.h"

#include <fmt/format.h>

#include <set>
#include <utility>

namespace ordeal {
namespace {

constexpr std::uint32_t kNoTransaction = UINT32_MAX;
constexpr std::string_view kAwditFormat = "AWDIT's format";

struct AwditLine {
  bool write = false;
  std::int64_t key = 0;
  std::int64_t value = 0;
};

bool parse_awdit_line(LineCursor& cursor, AwditLine& line) {
  line.write = cursor.take("w");
  return (line.write || cursor.take("r")) && cursor.take(line.key) && cursor.take(line.value) &&
         cursor.at_end();
}

/// A line of nothing but `sign`.
bool is_rule(std::string_view line, char sign) {
  return line.size() > 1 && line.find_first_not_of(sign) == std::string_view::npos;
}

std::set<std::int64_t> keys_where_zero_is_written(std::string_view text) {
  std::set<std::int64_t> keys;
  LineCursor cursor(text);
  AwditLine line;
  while (cursor.next_line()) {
    if (parse_awdit_line(cursor, line) && line.write && line.value == 0) keys.insert(line.key);
  }
  return keys;
}

Status append_awdit_lines(std::string& out, const TransactionTable& table, TransactionIndex t) {
  for (std::uint32_t i = table.access_begin(t); i < table.access_begin(t + 1); ++i) {
    const Result<PlainAccess> access = plain_access(table, t, i, kAwditFormat);
    if (!access.ok()) return access.error();
    // AWDIT takes every minus sign for a line of dashes.
    if (access->key < 0 || access->value < 0) {
      return invalid_argument(fmt::format("{} has a negative key or value, which {} does not support",
                                          describe_transaction(table, t), kAwditFormat));
    }
    out += fmt::format("{} {} {}\n", access->write ? 'w' : 'r', access->key, access->value);
  }
  return {};
}

}  // namespace

Result<ParsedTransactions> parse_awdit(std::string_view text) {
  const std::set<std::int64_t> zero_written = keys_where_zero_is_written(text);
  TransactionTableBuilder builder;
  LineCursor cursor(text);
  AwditLine line;
  std::int64_t session = 0;
  std::uint32_t transaction = kNoTransaction;
  while (cursor.next_line()) {
    if (is_rule(cursor.rest(), '-')) {
      transaction = kNoTransaction;
      continue;
    }
    if (is_rule(cursor.rest(), '=')) {
      transaction = kNoTransaction;
      ++session;
      continue;
    }
    if (!parse_awdit_line(cursor, line))
      return cursor.expected("r KEY VALUE, w KEY VALUE, or a line of dashes or equal signs");
    if (transaction == kNoTransaction)
      transaction = builder.begin(builder.session(session), TransactionOutcome::kCommitted, cursor.line());
    const bool initial = line.value == 0 && !zero_written.contains(line.key);
    builder.add(transaction, {.write = line.write,
                              .key = builder.key(line.key),
                              .value = initial ? kInitialCode : builder.value(line.value)});
  }
  Result<TransactionTable> table = std::move(builder).finish();
  if (!table.ok()) return table.error();
  return ParsedTransactions{.table = std::move(table).value(), .notes = {}};
}

Result<PrintedHistory> print_awdit(const TransactionTable& table) {
  Result<PlainTransactions> committed = committed_alone(table, kAwditFormat);
  if (!committed.ok()) return committed.error();
  const TransactionTable& all = committed->table;
  PrintedHistory printed{.text = {}, .files = {}, .notes = std::move(committed->notes)};
  for (TransactionIndex t = 0; t < all.transaction_count(); ++t) {
    if (t > 0) printed.text += all.position_of(t) == 0 ? "=====\n" : "-----\n";
    if (Status lines = append_awdit_lines(printed.text, all, t); !lines.ok()) return lines.error();
  }
  return printed;
}

}  // namespace ordeal
