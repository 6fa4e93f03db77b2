#include "checkers/formats/plume.h"

#include "checkers/formats/line_cursor.h"
#include "checkers/formats/plain_transactions.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr std::int64_t kAborted = -1;
constexpr std::string_view kPlumeFormat = "Plume's format";

template <class Line>
bool parse_plume_line(LineCursor& cursor, Line& line) {
  line.write = cursor.take("w");
  return (line.write || cursor.take("r")) && cursor.take("(") && cursor.take(line.key) && cursor.take(",") &&
         cursor.take(line.value) && cursor.take(",") && cursor.take(line.session) && cursor.take(",") &&
         cursor.take(line.transaction) && cursor.take(")") && cursor.at_end();
}

/// One transaction's lines, under this number if it was committed.
Status append_lines(std::string& out, const TransactionTable& table, TransactionIndex t,
                    std::int64_t committed) {
  const Value session = table.session_name(table.session_of(t));
  if (session.as_int() == nullptr) {
    return invalid_argument(fmt::format("session {} is not an integer, and {} supports only integers",
                                        to_text(session), kPlumeFormat));
  }
  const std::int64_t number = table.outcome(t) == TransactionOutcome::kCommitted ? committed : kAborted;
  for (std::uint32_t i = table.access_begin(t); i < table.access_begin(t + 1); ++i) {
    if (number == kAborted && !table.access(i).write) continue;  // What an aborted one read says nothing.
    const Result<PlainAccess> access = plain_access(table, t, i, kPlumeFormat);
    if (!access.ok()) return access.error();
    out += fmt::format("{}({},{},{},{})\n", access->write ? 'w' : 'r', access->key, access->value,
                       *session.as_int(), number);
  }
  return {};
}

}  // namespace

struct PlumeReader::Line {
  bool write = false;
  std::int64_t key = 0;
  std::int64_t value = 0;
  std::int64_t session = 0;
  std::int64_t transaction = 0;
};

Status PlumeReader::feed(std::string_view piece) {
  const std::size_t first = piece.find('\n');
  if (first == std::string_view::npos) {
    partial_ += piece;
    return {};
  }
  if (!partial_.empty()) {
    partial_ += piece.substr(0, first + 1);
    if (Status read = read_lines(partial_); !read.ok()) return read;
    partial_.clear();
    piece.remove_prefix(first + 1);
  }
  const std::size_t whole = piece.rfind('\n') + 1;  // 0 when there is none
  if (Status read = read_lines(piece.substr(0, whole)); !read.ok()) return read;
  partial_ = piece.substr(whole);
  return {};
}

Status PlumeReader::read_lines(std::string_view lines) {
  LineCursor cursor(lines, lines_);
  Line line;
  while (cursor.next_line()) {
    if (!parse_plume_line(cursor, line)) return cursor.expected("r(key,value,session,transaction) or w(...)");
    if (Status added = add(line, cursor.line()); !added.ok()) return added;
  }
  const bool measured = lines_ >= kLinesMeasured;
  lines_ = cursor.line();
  bytes_read_ += lines.size();
  if (!measured && lines_ >= kLinesMeasured) reserve();
  return {};
}

// Columns that grow by doubling would take up to twice the memory.
void PlumeReader::reserve() {
  if (bytes_expected_ <= bytes_read_) return;
  const std::uint64_t lines = lines_ * bytes_expected_ / bytes_read_;
  builder_.reserve(lines + lines / 32);
}

Status PlumeReader::add(const Line& line, std::uint64_t number) {
  const SessionIndex session = builder_.session(line.session);
  std::uint32_t transaction = 0;
  if (line.transaction == kAborted) {
    transaction = builder_.begin(session, TransactionOutcome::kAborted, number);
  } else if (Status found = find(line, session, number, transaction); !found.ok()) {
    return found;
  }
  begun_ = begun_ || !line.write || line.value != 0;
  if (!begun_) {
    ++initial_writes_;
    return {};
  }
  builder_.add(transaction, {.write = line.write,
                             .key = builder_.key(line.key),
                             .value = line.value == 0 ? kInitialCode : builder_.value(line.value)});
  return {};
}

Status PlumeReader::find(const Line& line, SessionIndex session, std::uint64_t number,
                         std::uint32_t& transaction) {
  const std::uint32_t name = names_.index_of(line.transaction);
  if (name == transactions_.size()) {
    transactions_.push_back({.session = session,
                             .transaction = builder_.begin(session, TransactionOutcome::kCommitted, number,
                                                           static_cast<std::uint64_t>(line.transaction))});
  } else if (transactions_[name].session != session) {
    return invalid_argument(
        fmt::format("line {}: transaction {} already appeared in another session. Transaction numbers must "
                    "be unique in the whole file",
                    number, line.transaction));
  }
  transaction = transactions_[name].transaction;
  return {};
}

Result<ParsedTransactions> PlumeReader::finish() && {
  if (Status read = read_lines(partial_); !read.ok()) return read.error();
  // To put the table in order takes the most memory, and nobody asks for these any more.
  names_ = {};
  transactions_ = {};
  Result<TransactionTable> table = std::move(builder_).finish();
  if (!table.ok()) return table.error();
  ParsedTransactions parsed{.table = std::move(table).value(), .notes = {}};
  if (initial_writes_ > 0) {
    parsed.notes.push_back(
        fmt::format("the first {} writes were left out because they write 0, the initial value of every key",
                    initial_writes_));
  }
  return parsed;
}

Result<ParsedTransactions> parse_plume(std::string_view text) {
  PlumeReader reader;
  if (Status read = reader.feed(text); !read.ok()) return read.error();
  return std::move(reader).finish();
}

Result<std::string> print_plume(const TransactionTable& table) {
  std::string out;
  std::int64_t committed = 0;
  for (TransactionIndex t = 0; t < table.transaction_count(); ++t) {
    if (table.outcome(t) == TransactionOutcome::kUnknown) return unknown_outcome(table, t, kPlumeFormat);
    const std::size_t before = out.size();
    if (Status lines = append_lines(out, table, t, committed); !lines.ok()) return lines.error();
    // One that has nothing to print takes no number.
    committed += out.size() > before && table.outcome(t) == TransactionOutcome::kCommitted ? 1 : 0;
  }
  return out;
}

}  // namespace ordeal
