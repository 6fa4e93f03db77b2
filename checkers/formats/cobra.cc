#include "checkers/formats/cobra.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "checkers/formats/byte_cursor.h"
#include "checkers/formats/initial_values.h"
#include "checkers/formats/plain_transactions.h"
#include "checkers/transactions/describe.h"

namespace ordeal {
namespace {

constexpr std::array<std::int64_t, 2> kInitialWrites = {0xbebeebee, 0xdeadbeef};
constexpr std::string_view kCobraFormat = "Cobra's format";
constexpr std::array<std::int64_t, 3> kOwnWrites = {0xabcdefab, 0x23332333, 0x66666666};

/// Whether each begin and commit has a time: then the next record comes eight bytes later.
bool has_timestamps(std::string_view log) {
  constexpr std::size_t kBegin = 9;
  constexpr std::size_t kTimedBegin = kBegin + 8;
  const auto is_next = [log](std::size_t at) {
    return std::string_view("WRC").find(log[at]) != std::string_view::npos;
  };
  return log.starts_with('S') && log.size() > kTimedBegin && !is_next(kBegin) && is_next(kTimedBegin);
}

class CobraReader {
 public:
  Result<ParsedTransactions> read(std::span<const NamedBytes> files) && {
    for (const NamedBytes& file : files) {
      if (files.size() > 1 && !is_cobra_file(file.name)) {
        ++files_left_out_;
      } else if (Status read = read_file(file, files.size() > 1); !read.ok()) {
        return read.error();
      }
    }
    Result<TransactionTable> table = std::move(values_).finish();
    if (!table.ok()) return table.error();
    return ParsedTransactions{.table = std::move(table).value(), .notes = notes()};
  }

 private:
  Status read_file(const NamedBytes& file, bool named) {
    session_ = values_.builder().session(Value(file.name));
    open_.reset();
    timed_ = has_timestamps(file.bytes);
    ByteCursor cursor(file.bytes);
    while (!cursor.at_end()) {
      const std::optional<Error> error = read_record(cursor);
      if (error && named) return invalid_argument(fmt::format("{}: {}", file.name, error->message));
      if (error) return *error;
    }
    if (open_) {
      values_.builder().set_outcome(transaction_, TransactionOutcome::kUnknown);
      ++unfinished_;
    }
    return {};
  }

  std::optional<Error> read_record(ByteCursor& cursor) {
    const ByteCursor before = cursor;
    char kind = 0;
    (void)cursor.take(kind);
    if (kind == 'S') return open_ ? before.expected("W, R or C within a transaction") : begin(cursor);
    if (kind != 'W' && kind != 'R' && kind != 'C') return before.expected("S, W, R or C");
    if (!open_) return before.expected("S, which begins a transaction");
    if (kind == 'C') return commit(cursor);
    return kind == 'W' ? write(cursor) : read_one(cursor);
  }

  std::optional<Error> begin(ByteCursor& cursor) {
    std::int64_t name = 0;
    if (!cursor.take_big(name)) return cursor.expected("an 8-byte transaction number");
    if (!skip_time(cursor)) return cursor.expected("an 8-byte timestamp, as in the first begin record");
    open_ = name;
    transaction_ = values_.builder().begin(session_, TransactionOutcome::kCommitted, ++transactions_);
    return std::nullopt;
  }

  std::optional<Error> commit(ByteCursor& cursor) {
    const ByteCursor at_name = cursor;
    std::int64_t name = 0;
    if (!cursor.take_big(name) || name != *open_)
      return at_name.expected(fmt::format("the number of the open transaction, {}", *open_));
    if (!skip_time(cursor)) return cursor.expected("an 8-byte timestamp, as in the first begin record");
    open_.reset();
    return std::nullopt;
  }

  [[nodiscard]] bool skip_time(ByteCursor& cursor) const {
    std::int64_t time = 0;
    return !timed_ || cursor.take_big(time);
  }

  std::optional<Error> write(ByteCursor& cursor) {
    std::int64_t number = 0;
    std::int64_t key = 0;
    std::int64_t hash = 0;
    if (!cursor.take_big(number) || !cursor.take_big(key) || !cursor.take_big(hash))
      return cursor.expected("the three 8-byte numbers of a write");
    add(true, key, number);
    return std::nullopt;
  }

  std::optional<Error> read_one(ByteCursor& cursor) {
    std::int64_t writer = 0;
    std::int64_t number = 0;
    std::int64_t key = 0;
    std::int64_t hash = 0;
    if (!cursor.take_big(writer) || !cursor.take_big(number) || !cursor.take_big(key) ||
        !cursor.take_big(hash))
      return cursor.expected("the four 8-byte numbers of a read");
    if (std::ranges::count(kOwnWrites, number) > 0) {
      ++reads_left_out_;
    } else {
      add(false, key, number);
    }
    return std::nullopt;
  }

  void add(bool write, std::int64_t key, std::int64_t number) {
    values_.add({.transaction = transaction_,
                 .write = write,
                 .aborted = false,
                 .key = values_.builder().key(key),
                 .value = number,
                 .initial = std::ranges::count(kInitialWrites, number) > 0});
  }

  [[nodiscard]] std::vector<std::string> notes() const {
    std::vector<std::string> notes;
    const auto note = [&notes](std::uint64_t count, std::string_view text) {
      if (count > 0) notes.push_back(fmt::format("{} {}", count, text));
    };
    note(files_left_out_, "files were skipped because their names do not end in .log");
    note(reads_left_out_, "reads were left out because they saw Cobra's deletes or garbage collection");
    note(unfinished_, "transactions have no commit at the end of their logs, so their outcome is unknown");
    return notes;
  }

  InitialValues values_;
  SessionIndex session_ = 0;
  std::optional<std::int64_t> open_;  ///< the number of the transaction that has begun
  bool timed_ = false;                ///< its file has times
  std::uint32_t transaction_ = 0;
  std::uint64_t transactions_ = 0;
  std::uint64_t files_left_out_ = 0;
  std::uint64_t reads_left_out_ = 0;
  std::uint64_t unfinished_ = 0;
};

class CobraPrinter {
 public:
  /// Requires: all transactions committed.
  explicit CobraPrinter(const TransactionTable& table) : table_(table) {}

  Result<std::vector<PrintedFile>> print() && {
    if (Status numbered = number_writes(); !numbered.ok()) return numbered.error();
    std::vector<PrintedFile> files;
    for (SessionIndex s = 0; s < table_.session_count(); ++s) {
      out_.clear();
      for (TransactionIndex t = table_.session_begin(s); t < table_.session_begin(s + 1); ++t) {
        if (Status printed = append(t); !printed.ok()) return printed.error();
      }
      files.push_back({.name = fmt::format("T{}.log", s), .text = out_});
    }
    return files;
  }

 private:
  struct Write {
    std::int64_t transaction = 0;
    std::int64_t number = 0;
  };

  /// Above all numbers that mean something else.
  static constexpr std::int64_t kFirstNumber = std::int64_t{1} << 32;

  static std::int64_t name_of(TransactionIndex t) { return std::int64_t{t} + 1; }

  Status number_writes() {
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
        const Access access = table_.access(i);
        if (!access.write) continue;
        const Write write{.transaction = name_of(t), .number = kFirstNumber + i};
        if (writes_.try_emplace({access.key, access.value}, write).second) continue;
        return invalid_argument(fmt::format(
            "{} writes {} to {}, as another write did, but {} must identify the write that each read saw",
            describe_transaction(table_, t), to_text(table_.value_name(access.value)),
            to_text(table_.key_name(access.key)), kCobraFormat));
      }
    }
    return {};
  }

  Status append(TransactionIndex t) {
    record('S', {name_of(t)});
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
      const Result<PlainAccess> plain = plain_access(table_, t, i, kCobraFormat);
      if (!plain.ok()) return plain.error();
      const Access access = table_.access(i);
      const auto known = writes_.find({access.key, access.value});
      // What nobody wrote has a number that no write has.
      Write write{.transaction = 0, .number = kFirstNumber + i};
      if (known != writes_.end()) write = known->second;
      if (access.value == kInitialCode)
        write = {.transaction = kInitialWrites.front(), .number = kInitialWrites.front()};
      if (access.write) {
        record('W', {write.number, plain->key, plain->value});
      } else {
        record('R', {write.transaction, write.number, plain->key, plain->value});
      }
    }
    record('C', {name_of(t)});
    return {};
  }

  void record(char kind, std::initializer_list<std::int64_t> numbers) {
    out_ += kind;
    for (const std::int64_t number : numbers) {
      for (int shift = 56; shift >= 0; shift -= 8) out_ += static_cast<char>(number >> shift & 0xff);
    }
  }

  const TransactionTable& table_;
  std::map<std::pair<KeyIndex, ValueCode>, Write> writes_;
  std::string out_;  ///< of the session at hand
};

}  // namespace

Result<ParsedTransactions> parse_cobra(std::span<const NamedBytes> files) {
  return CobraReader().read(files);
}

Result<PrintedHistory> print_cobra(const TransactionTable& table) {
  Result<PlainTransactions> committed = committed_alone(table, kCobraFormat);
  if (!committed.ok()) return committed.error();
  Result<std::vector<PrintedFile>> files = CobraPrinter(committed->table).print();
  if (!files.ok()) return files.error();
  return PrintedHistory{.text = {}, .files = *std::move(files), .notes = std::move(committed->notes)};
}

bool is_cobra_file(std::string_view name) {
  return name.ends_with(".log");
}

}  // namespace ordeal
