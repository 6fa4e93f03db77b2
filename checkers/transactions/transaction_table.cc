#include "checkers/transactions/transaction_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace ordeal {
namespace {

/// Codes with this bit are positions in the pool; the rest are the positive integers themselves.
constexpr ValueCode kPooled = ValueCode{1} << 63;
constexpr std::uint32_t kCountMax = std::numeric_limits<std::uint32_t>::max() - 1;

/// Rows of a column, put where `place` says.
template <class T>
void rearrange(std::vector<T>& column, const std::vector<std::uint32_t>& place) {
  std::vector<T> sorted(column.size());
  for (std::size_t i = 0; i < column.size(); ++i) sorted[place[i]] = column[i];
  column = std::move(sorted);
}

/// Where each row goes when rows are sorted by `group`, those of one group staying in order. `begin` becomes
/// the first place of each group and, at the end, the number of rows.
std::vector<std::uint32_t> places_by_group(const std::vector<std::uint32_t>& group, std::uint32_t groups,
                                           std::vector<std::uint32_t>& begin) {
  begin.assign(std::size_t{groups} + 1, 0);
  for (const std::uint32_t g : group) ++begin[g + 1];
  for (std::size_t g = 1; g < begin.size(); ++g) begin[g] += begin[g - 1];
  std::vector<std::uint32_t> next(begin.begin(), begin.end() - 1);
  std::vector<std::uint32_t> place(group.size());
  for (std::size_t i = 0; i < group.size(); ++i) place[i] = next[group[i]]++;
  return place;
}

/// Where the block of each row begins when the rows go where `place` says. `from`: where they begin now, and
/// at last where the last one ends.
std::vector<std::uint32_t> moved_begins(const std::vector<std::uint32_t>& from,
                                        const std::vector<std::uint32_t>& place) {
  std::vector<std::uint32_t> begin(from.size(), 0);
  for (std::size_t i = 0; i < place.size(); ++i) begin[place[i] + 1] = from[i + 1] - from[i];
  for (std::size_t i = 1; i < begin.size(); ++i) begin[i] += begin[i - 1];
  return begin;
}

void move_blocks(std::vector<std::uint32_t>& column, const std::vector<std::uint32_t>& from,
                 const std::vector<std::uint32_t>& place, const std::vector<std::uint32_t>& to) {
  std::vector<std::uint32_t> moved(column.size());
  for (std::size_t i = 0; i < place.size(); ++i)
    std::copy(column.begin() + from[i], column.begin() + from[i + 1], moved.begin() + to[place[i]]);
  column = std::move(moved);
}

}  // namespace

TransactionTable TransactionTable::without_sessions() const {
  TransactionTable copy = *this;
  copy.sessions_ = {};
  copy.session_begin_ = {0};
  for (TransactionIndex t = 0; t < transaction_count(); ++t) {
    copy.session_of_[t] = copy.sessions_.index_of(std::int64_t{t});
    copy.session_begin_.push_back(t + 1);
  }
  return copy;
}

TransactionTable TransactionTable::with_values(const std::vector<ValueCode>& values) const {
  TransactionTable copy = *this;
  for (auto* column : {&copy.low_, &copy.high_, &copy.marks_}) column->clear();
  for (TransactionIndex t = 0; t < transaction_count(); ++t) {
    for (std::uint32_t i = access_begin_[t]; i < access_begin_[t + 1]; ++i) {
      if (values[i] == kLeftOutCode) continue;
      copy.low_.push_back(static_cast<std::uint32_t>(values[i]));
      copy.high_.push_back(static_cast<std::uint32_t>(values[i] >> 32));
      copy.marks_.push_back(marks_[i]);
    }
    copy.access_begin_[t + 1] = copy.access_count();
  }
  return copy;
}

ValueCode TransactionTable::add_namesake(ValueCode code) {
  return kPooled | values_pool_.add_apart(value_name(code));
}

Value TransactionTable::value_name(ValueCode code) const {
  if (code == kInitialCode) return initial_;
  if ((code & kPooled) != 0) return values_pool_.value(static_cast<std::uint32_t>(code & ~kPooled));
  return static_cast<std::int64_t>(code);
}

std::string TransactionTable::name(TransactionIndex transaction) const {
  const bool numbered = (origin_[transaction] >> 32) != 0;
  const bool aborted = outcome_[transaction] == TransactionOutcome::kAborted;
  // Where others have numbers, one that has none is told by its line.
  if (numbered || !aborted || !has_numbers_) return fmt::format("T{}", number(transaction));
  return fmt::format("the aborted transaction of line {}", origin(transaction));
}

ValueCode TransactionTableBuilder::value(std::int64_t value) {
  if (value > 0) return static_cast<ValueCode>(value);
  return kPooled | table_.values_pool_.index_of(value);
}

ValueCode TransactionTableBuilder::value(const Value& value) {
  if (table_.initial_.is_nil() ? value.is_nil() : value == table_.initial_) return kInitialCode;
  if (const std::int64_t* integer = value.as_int()) return this->value(*integer);
  return kPooled | table_.values_pool_.index_of(value);
}

ValueCode TransactionTableBuilder::impossible_value(const Value& name) {
  return kPooled | table_.values_pool_.add_apart(name);
}

void TransactionTableBuilder::reserve(std::uint64_t accesses) {
  table_.low_.reserve(std::min<std::uint64_t>(accesses, kCountMax));
  table_.marks_.reserve(std::min<std::uint64_t>(accesses, kCountMax));
}

std::uint32_t TransactionTableBuilder::begin(SessionIndex session, TransactionOutcome outcome,
                                             std::uint64_t origin, std::optional<std::uint64_t> number) {
  constexpr std::uint64_t kHalf = std::uint64_t{1} << 32;
  const bool fits = number && *number + 1 < kHalf;
  table_.has_numbers_ = table_.has_numbers_ || fits;
  too_many_ = too_many_ || table_.outcome_.size() >= kCountMax;
  table_.session_of_.push_back(session);
  table_.outcome_.push_back(outcome);
  table_.origin_.push_back(origin % kHalf | (fits ? (*number + 1) << 32 : 0));
  if (in_order_) table_.access_begin_.push_back(table_.access_count());
  return static_cast<std::uint32_t>(table_.outcome_.size() - 1);
}

void TransactionTableBuilder::add(std::uint32_t transaction, const Access& access) {
  too_many_ = too_many_ || table_.marks_.size() >= kCountMax || access.key >= TransactionTable::kWriteMark;
  if (in_order_ && transaction + 1 != table_.transaction_count()) give_up_order();
  if (!in_order_) transaction_of_.push_back(transaction);
  const auto high = static_cast<std::uint32_t>(access.value >> 32);
  if (high != 0 && table_.high_.empty()) table_.high_.resize(table_.low_.size());
  if (high != 0 || !table_.high_.empty()) table_.high_.push_back(high);
  table_.low_.push_back(static_cast<std::uint32_t>(access.value));
  table_.marks_.push_back(access.key | (access.write ? TransactionTable::kWriteMark : 0));
}

void TransactionTableBuilder::give_up_order() {
  in_order_ = false;
  table_.access_begin_.push_back(table_.access_count());
  transaction_of_.reserve(table_.marks_.capacity());
  for (std::uint32_t t = 0; t < table_.transaction_count(); ++t)
    transaction_of_.resize(table_.access_begin_[t + 1], t);
  table_.access_begin_.clear();
}

template <class Sort>
void TransactionTableBuilder::for_each_access_column(const Sort& sort) {
  sort(table_.low_);
  if (!table_.high_.empty()) sort(table_.high_);
  sort(table_.marks_);
}

void TransactionTableBuilder::sort_transactions() {
  const bool sorted = std::is_sorted(table_.session_of_.begin(), table_.session_of_.end());
  const auto place = places_by_group(table_.session_of_, table_.sessions_.size(), table_.session_begin_);
  if (in_order_) table_.access_begin_.push_back(table_.access_count());
  if (!sorted) {
    rearrange(table_.session_of_, place);
    rearrange(table_.outcome_, place);
    rearrange(table_.origin_, place);
  }
  if (!in_order_) {
    for (std::uint32_t& transaction : transaction_of_) transaction = place[transaction];
    const auto access_place =
        places_by_group(transaction_of_, table_.transaction_count(), table_.access_begin_);
    for_each_access_column([&](auto& column) { rearrange(column, access_place); });
  } else if (!sorted) {
    const std::vector<std::uint32_t> from = std::move(table_.access_begin_);
    table_.access_begin_ = moved_begins(from, place);
    for_each_access_column([&](auto& column) { move_blocks(column, from, place, table_.access_begin_); });
  }
}

Result<TransactionTable> TransactionTableBuilder::finish() && {
  if (too_many_) {
    return Error{ErrorCode::kResourceExhausted,
                 "the history has more than 4,294,967,294 transactions or accesses, or 2,147,483,647 keys; "
                 "check it in parts"};
  }
  sort_transactions();
  return std::move(table_);
}

}  // namespace ordeal
