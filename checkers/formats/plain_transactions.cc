#include "checkers/formats/plain_transactions.h"

#include "checkers/formats/printed_history.h"
#include "checkers/transactions/describe.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

namespace ordeal {
namespace {

bool is_integer_from(std::int64_t least, const Value& name) {
  const std::int64_t* n = name.as_int();
  return n != nullptr && *n >= least;
}

Result<std::int64_t> plain_integer(const Value& name, std::string_view what, std::string_view format) {
  if (const std::int64_t* number = name.as_int()) return *number;
  return invalid_argument(
      fmt::format("{} {} is not an integer, and {} supports only integers", what, to_text(name), format));
}

class PlainMaker {
 public:
  explicit PlainMaker(const TransactionTable& table) : table_(table) {}

  Result<PlainTransactions> make() && {
    decide_outcomes();
    look_at_names();
    for (SessionIndex s = 0; s < table_.session_count(); ++s) (void)builder_.session(std::int64_t{s});
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) copy(t);
    Result<TransactionTable> table = std::move(builder_).finish();
    if (!table.ok()) return table.error();
    return PlainTransactions{.table = std::move(table).value(), .notes = notes()};
  }

 private:
  using Written = std::pair<KeyIndex, ValueCode>;

  template <class Visit>
  void for_each_access(TransactionIndex t, const Visit& visit) const {
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i)
      visit(table_.access(i));
  }

  /// Follows what was read from those that committed to those that must have, too.
  void decide_outcomes() {
    std::map<Written, TransactionIndex> unknown_writer;
    std::vector<TransactionIndex> committed;
    outcome_.resize(table_.transaction_count());
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      outcome_[t] = table_.outcome(t);
      if (outcome_[t] == TransactionOutcome::kCommitted) committed.push_back(t);
      if (outcome_[t] != TransactionOutcome::kUnknown) continue;
      outcome_[t] = TransactionOutcome::kAborted;
      ++unknown_;
      for_each_access(t, [&](const Access& access) {
        if (access.write) unknown_writer.emplace(Written(access.key, access.value), t);
      });
    }
    while (!committed.empty()) {
      const TransactionIndex reader = committed.back();
      committed.pop_back();
      for_each_access(reader, [&](const Access& access) {
        if (access.write) return;
        const auto writer = unknown_writer.find({access.key, access.value});
        if (writer == unknown_writer.end() || outcome_[writer->second] == TransactionOutcome::kCommitted)
          return;
        outcome_[writer->second] = TransactionOutcome::kCommitted;
        ++seen_;
        committed.push_back(writer->second);
      });
    }
  }

  void look_at_names() {
    for (KeyIndex key = 0; key < table_.key_count(); ++key)
      number_keys_ |= !is_integer_from(0, table_.key_name(key));
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      for_each_access(t, [this](const Access& access) {
        if (access.value != kInitialCode)
          number_values_ |= !is_integer_from(1, table_.value_name(access.value));
      });
    }
  }

  void copy(TransactionIndex t) {
    const std::uint32_t fresh = builder_.begin(table_.session_of(t), outcome_[t], table_.origin(t));
    for_each_access(t, [&](const Access& access) {
      const std::int64_t key =
          number_keys_ ? std::int64_t{access.key} + 1 : *table_.key_name(access.key).as_int();
      builder_.add(fresh, {.write = access.write, .key = builder_.key(key), .value = value_of(access.value)});
    });
  }

  ValueCode value_of(ValueCode code) {
    if (code == kInitialCode) return kInitialCode;
    if (!number_values_) return builder_.value(*table_.value_name(code).as_int());
    const auto [number, fresh] = numbers_.try_emplace(code, static_cast<std::int64_t>(numbers_.size()) + 1);
    return builder_.value(number->second);
  }

  [[nodiscard]] std::vector<std::string> notes() const {
    std::vector<std::string> notes;
    if (unknown_ > 0) {
      notes.push_back(
          fmt::format("of {} transactions with an unknown outcome, {} were read from and count as committed. "
                      "The rest count as aborted",
                      unknown_, seen_));
    }
    if (number_keys_) notes.push_back(fmt::format("{} keys are numbered from 1", table_.key_count()));
    if (number_values_) notes.push_back(fmt::format("{} values are numbered from 1", numbers_.size()));
    return notes;
  }

  const TransactionTable& table_;
  TransactionTableBuilder builder_;
  std::vector<TransactionOutcome> outcome_;
  std::map<ValueCode, std::int64_t> numbers_;
  std::uint64_t unknown_ = 0;
  std::uint64_t seen_ = 0;  ///< of them
  bool number_keys_ = false;
  bool number_values_ = false;
};

class CommittedMaker {
 public:
  CommittedMaker(const TransactionTable& table, std::string_view format) : table_(table), format_(format) {}

  Result<PlainTransactions> make() && {
    find_aborted_writes();
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (table_.outcome(t) == TransactionOutcome::kUnknown) return unknown_outcome(table_, t, format_);
      if (table_.outcome(t) == TransactionOutcome::kAborted) {
        ++aborted_;
      } else if (table_.access_begin(t) == table_.access_begin(t + 1)) {
        ++empty_;
      } else if (Status copied = copy(t); !copied.ok()) {
        return copied.error();
      }
    }
    Result<TransactionTable> table = std::move(builder_).finish();
    if (!table.ok()) return table.error();
    PlainTransactions committed{.table = std::move(table).value(), .notes = {}};
    note_left_out(aborted_, "aborted transactions that were never read from were", committed.notes);
    note_left_out(empty_, "transactions without a read or write were", committed.notes);
    return committed;
  }

 private:
  void find_aborted_writes() {
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (table_.outcome(t) != TransactionOutcome::kAborted) continue;
      for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
        const Access access = table_.access(i);
        // Whoever reads the initial value needs no write of it.
        if (access.write && access.value != kInitialCode) aborted_writes_.emplace(access.key, access.value);
      }
    }
  }

  Status copy(TransactionIndex t) {
    const SessionIndex session = builder_.session(table_.session_name(table_.session_of(t)));
    const std::uint32_t fresh = builder_.begin(session, TransactionOutcome::kCommitted, table_.origin(t));
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
      const Access access = table_.access(i);
      if (!access.write && aborted_writes_.contains({access.key, access.value})) {
        return invalid_argument(fmt::format(
            "{} reads a value from an aborted transaction, but {} cannot represent aborted transactions",
            describe_transaction(table_, t), format_));
      }
      builder_.add(fresh, {.write = access.write,
                           .key = builder_.key(table_.key_name(access.key)),
                           .value = builder_.value(table_.value_name(access.value))});
    }
    return {};
  }

  const TransactionTable& table_;
  std::string_view format_;
  TransactionTableBuilder builder_;
  std::set<std::pair<KeyIndex, ValueCode>> aborted_writes_;
  std::size_t aborted_ = 0;
  std::size_t empty_ = 0;
};

}  // namespace

Result<PlainTransactions> committed_alone(const TransactionTable& table, std::string_view format) {
  return CommittedMaker(table, format).make();
}

Result<PlainTransactions> make_plain(const TransactionTable& table) {
  return PlainMaker(table).make();
}

Result<PlainAccess> plain_access(const TransactionTable& table, TransactionIndex transaction,
                                 std::uint32_t position, std::string_view format) {
  const Access access = table.access(position);
  const bool initial = access.value == kInitialCode;
  const auto key = plain_integer(table.key_name(access.key), "key", format);
  if (!key.ok()) return key.error();
  const auto value =
      initial ? Result<std::int64_t>(0) : plain_integer(table.value_name(access.value), "value", format);
  if (!value.ok()) return value.error();
  if (*value == 0 && (access.write || !initial)) {
    return invalid_argument(fmt::format(
        "{} {} {}, but {} reserves 0 for the initial value", describe_transaction(table, transaction),
        access.write ? "writes" : "reads", to_text(table.value_name(access.value)), format));
  }
  return PlainAccess{.write = access.write, .key = *key, .value = *value};
}

Error unknown_outcome(const TransactionTable& table, TransactionIndex transaction, std::string_view format) {
  return invalid_argument(fmt::format("the outcome of {} is unknown, which {} cannot represent",
                                      describe_transaction(table, transaction), format));
}

}  // namespace ordeal
