#include "checkers/revisions/calls.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <queue>
#include <tuple>

namespace ordeal::revisions {
namespace {

enum class Verb : std::uint8_t {
  kPut,
  kDelete,
  kGet,
  kStaleGet,
  kRange,
  kRangeAt,
  kTransaction,
  kWatch,
  kPoll,
  kCompact,
  kExpire,
  kOther
};

struct Form {
  std::string_view f;
  Verb verb;
  CallKind kind;
  std::string_view argument;
  std::string_view result;
};

constexpr std::string_view kReadResult = "[REVISION, [[KEY, VALUE, REVISION], ...]]";
constexpr std::array kForms = {
    Form{"put", Verb::kPut, CallKind::kTransaction, "[KEY, VALUE] with a string as the key",
         "a revision from 1"},
    Form{"delete", Verb::kDelete, CallKind::kTransaction, "a key as a string", "[REVISION, 0, 1 or null]"},
    Form{"get", Verb::kGet, CallKind::kTransaction, "a key as a string", kReadResult},
    Form{"stale-get", Verb::kStaleGet, CallKind::kStaleGet, "a key as a string", kReadResult},
    Form{"range", Verb::kRange, CallKind::kTransaction, "[FIRST, END, LIMIT]", kReadResult},
    Form{"range-at", Verb::kRangeAt, CallKind::kRangeAt, "[FIRST, END, LIMIT, REVISION]", kReadResult},
    Form{"transaction", Verb::kTransaction, CallKind::kTransaction,
         "[CONDITIONS, STEPS, STEPS], with no key written twice in one branch",
         "[REVISION, 0 or 1, [a result for each step]]"},
    Form{"watch", Verb::kWatch, CallKind::kWatch, "[FIRST, END, REVISION]",
         "a revision, or null if the watch names its first revision"},
    Form{"poll", Verb::kPoll, CallKind::kPoll, "null or a revision",
         "[PROGRESS or null, [[KEY, VALUE, REVISION], ...]]"},
    Form{"compact", Verb::kCompact, CallKind::kCompact, "a revision", ""},
    Form{"expire", Verb::kExpire, CallKind::kOther, "a key as a string", ""},
    Form{"defragment", Verb::kOther, CallKind::kOther, "", ""},
    Form{"ping", Verb::kOther, CallKind::kOther, "", ""},
};

/// A timestamp in nanoseconds is too large to be in the cell itself.
bool take_number(const ValuePool& pool, Cell cell, std::int64_t& number) {
  number = static_cast<std::int64_t>(ValuePool::small_integer(cell));
  if (number >= 0 || cell.is_nil()) return number >= 0;
  const Value large = pool.value(cell);
  if (large.as_int() != nullptr && *large.as_int() < INT64_MAX - 1) number = *large.as_int();
  return number >= 0;
}
static_assert(static_cast<std::int64_t>(UINT64_MAX) == kNoRevision);

}  // namespace

/// Each `take` returns false if the cell has another form.
class Bucket::Reader {
 public:
  explicit Reader(Bucket& bucket) : bucket_(bucket), history_(bucket.history_), pool_(history_.pool()) {}

  Status add(const OperationRow& row) {
    const OpType outcome = outcome_of(history_, row);
    const Form* form = form_of(row.invoke);
    if (form == nullptr) return outcome == OpType::kFail ? Status() : unknown_operation(row.invoke);
    raise_floor(row.invoke);
    call_ = {.row = row, .kind = form->kind, .outcome = outcome, .floor_by = floor_by_, .floor = floor_};
    call_.steps.fill(step_count());
    shown_ = 0;
    if (!take_argument(form->verb, history_.value(row.invoke))) return wrong(row.invoke, form->argument);
    if (form->verb != Verb::kTransaction) call_.steps[2] = call_.steps[3] = step_count();
    if (outcome == OpType::kOk && !take_result(form->verb, history_.value(row.complete)))
      return wrong(row.complete, form->result);
    if (call_.revision == 0 && bucket_.changed(call_)) return wrong(row.complete, "a revision from 1");
    shown_ = std::max(shown_, call_.revision);
    if (shown_ > floor_) replies_.emplace(row.complete, shown_, call_id());
    bucket_.calls_.push_back(call_);
    return {};
  }

  [[nodiscard]] const std::vector<KeyId>& expiring() const { return expiring_; }

 private:
  using Items = std::span<const Cell>;
  using Reply = std::tuple<std::uint32_t, Revision, CallId>;  ///< its position comes first

  const Form* form_of(std::uint32_t invoke) {
    const OpName name = history_.f(invoke);
    if (name >= forms_.size()) forms_.resize(name + 1);
    if (forms_[name] == nullptr) {
      const auto* found = std::ranges::find(kForms, history_.f_text(invoke), &Form::f);
      if (found != kForms.end()) forms_[name] = found;
    }
    return forms_[name];
  }

  void raise_floor(std::uint32_t invoke) {
    for (; !replies_.empty() && std::get<0>(replies_.top()) < invoke; replies_.pop()) {
      const auto& [position, shown, call] = replies_.top();
      if (shown > floor_) std::tie(floor_, floor_by_) = std::pair(shown, call);
    }
  }

  bool take_argument(Verb verb, Cell cell) {
    switch (verb) {
      case Verb::kPut:
        return take_put(items(cell));
      case Verb::kDelete:
        return take_key(cell, add_step(StepKind::kDelete).key);
      case Verb::kGet:
      case Verb::kStaleGet:
        return take_key(cell, add_step(StepKind::kGet).key);
      case Verb::kRange:
        return take_range(items(cell));
      case Verb::kRangeAt:
        return items(cell).size() == 4 && take_range(items(cell).first(3)) &&
               take_number(items(cell)[3], call_.argument) && call_.argument > 0;
      case Verb::kTransaction:
        return take_transaction(items(cell));
      case Verb::kWatch:
        return take_range(items(cell)) && take_number(items(cell)[2], call_.argument);
      case Verb::kPoll:
        add_step(StepKind::kRange);
        return take_number_or_nil(cell, call_.argument);
      case Verb::kCompact:
        return take_number(cell, call_.argument);
      case Verb::kExpire:
        return take_key(cell, expiring_.emplace_back());
      case Verb::kOther:
        break;
    }
    return true;
  }

  bool take_put(Items parts) {
    Step& step = add_step(StepKind::kPut);
    if (parts.size() != 2 || parts[1].is_nil() || parts[1] == bucket_.hidden_value_) return false;
    step.value = parts[1];
    return take_key(parts[0], step.key);
  }

  bool take_range(Items parts) {
    Step& step = add_step(StepKind::kRange);
    return parts.size() == 3 && take_key(parts[0], step.key) &&
           (parts[1].is_nil() || take_key(parts[1], step.end)) && take_number(parts[2], step.number);
  }

  bool take_transaction(Items parts) {
    if (parts.size() != 3) return false;
    for (std::size_t part = 0; part < parts.size(); ++part) {
      if (!pool_.as_list(parts[part])) return false;
      for (const Cell each : items(parts[part])) {
        if (!(part == 0 ? take_condition(items(each)) : take_step(items(each), call_.steps[part])))
          return false;
      }
      call_.steps[part + 1] = step_count();
    }
    return true;
  }

  bool take_condition(Items parts) {
    Step& step = add_step(StepKind::kCondition);
    return parts.size() == 2 && take_key(parts[0], step.key) && take_number_or_nil(parts[1], step.number);
  }

  bool take_step(Items parts, std::uint32_t branch_begin) {
    const std::string_view f = parts.empty() ? "" : pool_.as_string(parts[0]).value_or("");
    if (f == "range") return take_range(parts.subspan(1));
    if (f == "get") return parts.size() == 2 && take_argument(Verb::kGet, parts[1]);
    const bool is_write = f == "put"
                              ? take_put(parts.subspan(1))
                              : f == "delete" && parts.size() == 2 && take_argument(Verb::kDelete, parts[1]);
    const std::vector<Step>& steps = bucket_.steps_;
    const auto is_twin = [&](const Step& other) { return other.writes() && other.key == steps.back().key; };
    return is_write && std::none_of(steps.begin() + branch_begin, steps.end() - 1, is_twin);
  }

  bool take_result(Verb verb, Cell cell) {
    if (call_.kind == CallKind::kCompact || call_.kind == CallKind::kOther) return true;
    const bool may_be_compacted = verb == Verb::kRangeAt || verb == Verb::kWatch || verb == Verb::kPoll;
    call_.compacted = may_be_compacted && pool_.as_string(cell) == "compacted";
    if (call_.compacted) return true;
    if (verb == Verb::kPut) return take_number(cell, call_.revision);
    if (verb == Verb::kWatch)
      return take_number(cell, call_.revision) || (cell.is_nil() && call_.argument > 0);
    const Items parts = items(cell);
    if (verb == Verb::kTransaction) return take_results(parts);
    const bool may_lack_revision = verb == Verb::kGet || verb == Verb::kStaleGet || verb == Verb::kPoll;
    return parts.size() == 2 &&
           (take_number(parts[0], call_.revision) || (may_lack_revision && parts[0].is_nil())) &&
           take_step_result(parts[1], bucket_.steps_.back());
  }

  bool take_results(Items parts) {
    if (parts.size() != 3 || !take_number(parts[0], call_.revision) || ValuePool::small_integer(parts[1]) > 1)
      return false;
    call_.held = ValuePool::small_integer(parts[1]) == 1;
    const Items results = items(parts[2]);
    if (results.size() != bucket_.branch(call_, call_.held).size()) return false;
    std::uint32_t step = call_.steps[call_.held ? 1 : 2];
    return std::ranges::all_of(results,
                               [&](Cell result) { return take_step_result(result, bucket_.steps_[step++]); });
  }

  bool take_step_result(Cell cell, Step& step) {
    if (step.kind == StepKind::kPut) return true;
    if (step.kind == StepKind::kDelete) {
      std::int64_t count = 0;
      if (!take_number_or_nil(cell, count) || count > 1) return false;
      step.deleted = static_cast<std::int8_t>(count);
      return true;
    }
    step.value = cell;
    return pool_.as_list(cell) &&
           std::ranges::all_of(items(cell), [&](Cell each) { return take_entry(each); });
  }

  bool take_entry(Cell cell) {
    const RecentEntry& recent = bucket_.recent_[cell.bits / 8 % kRecentEntries];
    if (recent.cell != cell || cell.is_nil()) {
      if (!bucket_.parse_entry(cell)) return false;
      bucket_.seen_.push_back({recent.entry, call_id()});
    }
    shown_ = std::max(shown_, recent.entry.revision);
    return true;
  }

  bool take_number(Cell cell, std::int64_t& number) const {
    return revisions::take_number(pool_, cell, number);
  }
  bool take_number_or_nil(Cell cell, std::int64_t& number) const {
    return take_number(cell, number) || cell.is_nil();
  }

  bool take_key(Cell cell, KeyId& key) {
    if (!pool_.as_string(cell)) return false;
    key = bucket_.keys_.number(cell.bits);
    return true;
  }

  [[nodiscard]] Items items(Cell cell) const { return pool_.as_list(cell).value_or(Items()); }
  Step& add_step(StepKind kind) { return bucket_.steps_.emplace_back(Step{.kind = kind}); }
  [[nodiscard]] std::uint32_t step_count() const { return static_cast<std::uint32_t>(bucket_.steps_.size()); }
  [[nodiscard]] CallId call_id() const { return static_cast<CallId>(bucket_.calls_.size()); }

  [[nodiscard]] Error wrong(std::uint32_t position, std::string_view expected) const {
    return invalid_argument(fmt::format("operation {}, {}: expected {}, found {}", history_.number(position),
                                        history_.f_text(position), expected,
                                        to_text(pool_.value(history_.value(position)))));
  }
  [[nodiscard]] Error unknown_operation(std::uint32_t position) const {
    std::string names;
    for (const Form& form : kForms) names += fmt::format("{}{}", names.empty() ? "" : ", ", form.f);
    return invalid_argument(fmt::format("operation {} is {}, but the model supports only {}",
                                        history_.number(position), to_text(Value(history_.f_text(position))),
                                        names));
  }

  Bucket& bucket_;
  const HistoryTable& history_;
  const ValuePool& pool_;
  std::vector<const Form*> forms_;  ///< by the number of the name
  std::vector<KeyId> expiring_;
  Call call_;
  Revision shown_ = 0;  ///< the highest revision in the reply to `call_`
  Revision floor_ = 0;  ///< only grows
  CallId floor_by_ = kNoCall;
  std::priority_queue<Reply, std::vector<Reply>, std::greater<>> replies_;  ///< that may yet raise the floor
};

Status Bucket::read(const std::vector<OperationRow>& operations) {
  calls_.reserve(operations.size());
  steps_.reserve(operations.size() + operations.size() / 2);
  Reader reader(*this);
  for (const OperationRow& row : operations) {
    if (Status added = reader.add(row); !added.ok()) return added;
  }
  sort_keys();
  expires_.resize(key_count());
  for (const KeyId key : reader.expiring()) expires_[key] = true;
  return {};
}

std::optional<Entry> Bucket::parse_entry(Cell cell) const {
  const std::span<const Cell> parts = history_.pool().as_list(cell).value_or(std::span<const Cell>());
  Entry entry;
  if (parts.size() != 3 || !history_.pool().as_string(parts[0]) ||
      !take_number(history_.pool(), parts[2], entry.revision) || entry.revision == 0)
    return std::nullopt;
  entry.key = keys_.number(parts[0].bits);
  entry.hides_value = parts[1] == hidden_value_;
  if (!entry.hides_value) entry.value = parts[1];
  recent_[cell.bits / 8 % kRecentEntries] = {cell, entry};
  return entry;
}

void Bucket::sort_keys() {
  sorted_keys_.resize(key_count());
  std::iota(sorted_keys_.begin(), sorted_keys_.end(), 0);
  std::ranges::sort(sorted_keys_, {},
                    [&](KeyId key) { return *history_.pool().as_string({keys_.word(key)}); });
  ranks_.resize(key_count());
  for (std::uint32_t rank = 0; rank < sorted_keys_.size(); ++rank) ranks_[sorted_keys_[rank]] = rank;
}

bool Bucket::changed(const Call& call) const {
  return std::ranges::any_of(branch(call, call.held), &Step::changed);
}

KeyRange Bucket::range(const Step& read) const {
  if (read.kind == StepKind::kGet) return {rank(read.key), rank(read.key) + 1};
  return {rank(read.key),
          read.end == Step::kNoEnd ? static_cast<std::uint32_t>(key_count()) : rank(read.end)};
}

std::string Bucket::key_text(KeyId key) const {
  return to_text(history_.pool().value({keys_.word(key)}));
}

std::string Bucket::change_text(const Entry& change) const {
  if (change.is_delete())
    return fmt::format("the delete of {} at revision {}", key_text(change.key), change.revision);
  const std::string value = change.hides_value ? "" : " of " + to_text(history_.pool().value(change.value));
  return fmt::format("the put{} to {} at revision {}", value, key_text(change.key), change.revision);
}

WitnessStep Bucket::offender(CallId call, std::string_view what) const {
  return step_by(history_, calls_[call].row, what);
}

WitnessStep Bucket::bystander(CallId call, std::string_view what) const {
  WitnessStep step = offender(call, what);
  step.bystander = true;
  return step;
}

}  // namespace ordeal::revisions
