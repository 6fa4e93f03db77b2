#include "node/crdt/transaction.h"

#include "node/kv/answer_limit.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::crdt {
namespace {

/// The parts of a counter together may exceed 64 bits.
__extension__ using Wide = __int128;

struct Shares {
  Wide all = 0;
  Wide own = 0;
};

Shares shares_of(const Record& record, const std::set<Actor>& lives) {
  Shares shares;
  for (const Entry& entry : record.entries()) {
    shares.all += entry.amount;
    if (lives.contains(entry.owner)) shares.own += entry.amount;
  }
  return shares;
}

/// One entry takes the place of all that this actor owns. Those of earlier lives stay: a node that was
/// restored from a backup does not know their latest sums. None: it would overflow.
std::optional<Change> add_to_own(const Bytes& key, const Record& record, const Tag& tag, Stamp stamp,
                                 std::int64_t amount) {
  Change change{.key = key, .removed = {}, .added = {}};
  for (const Entry& seen : record.entries()) {
    if (seen.kind != EntryKind::kAmount || seen.owner != tag.dot.actor) continue;
    if (__builtin_add_overflow(amount, seen.amount, &amount)) return std::nullopt;
    change.removed.push_back(seen.tag);
  }
  change.added = Entry{tag, EntryKind::kAmount, stamp, {}, amount, tag.dot.actor};
  return change;
}

class Transaction {
 public:
  Transaction(const Signature& signature, Workspace& workspace)
      : signature_(signature), workspace_(workspace) {}

  Result<Carried> run(const kv::Command& command) {
    Carried carried;
    kv::AnswerLimit limit;
    for (const kv::Step& step : command.steps) {
      const auto record = workspace_.open(step.key);
      if (!record.ok()) return record.error();
      const bool too_long = step.kind == kv::StepKind::kAppend && is_full(**record, step.value);
      bool step_ok = false;
      if (!too_long) {
        kv::StepResult result = take(step, **record, command.steps.size() > 1, carried);
        step_ok = result.ok;
        limit.add(std::move(result), carried.reply);
      }
      ++step_;
      if (step_ok) continue;
      carried.reply.code = too_long ? kv::ReplyCode::kInvalid : kv::ReplyCode::kAborted;
      carried.lacks = std::move(lacks_);
      take_back(carried);
      break;
    }
    limit.finish(command, carried.reply);
    return carried;
  }

 private:
  kv::StepResult take(const kv::Step& step, Record& record, bool may_go_back, Carried& carried) {
    std::optional<Change> change = change_of(step, record);
    kv::StepResult result{step.kind == kv::StepKind::kGet || change.has_value(), {}, record.version()};
    if (change) {
      if (may_go_back) before_.emplace_back(step.key, record);
      record.apply(*change, workspace_.rules());
      workspace_.touch(step.key);
      carried.changes.push_back(*std::move(change));
      result.version = Version(signature_.stamp.value());
    }
    const bool says_all = step.kind == kv::StepKind::kGet || step.kind == kv::StepKind::kAppend ||
                          step.kind == kv::StepKind::kAdd;
    if (says_all || !result.ok) result.value = record.value();
    return result;
  }

  [[nodiscard]] Tag tag() const { return {signature_.dot, step_}; }
  [[nodiscard]] Entry entry(EntryKind kind, std::optional<Bytes> value) const {
    return {.tag = tag(), .kind = kind, .stamp = signature_.stamp, .value = std::move(value)};
  }

  /// None: it changes nothing, because it only reads or because what is there does not allow it.
  [[nodiscard]] std::optional<Change> change_of(const kv::Step& step, const Record& record) {
    switch (step.kind) {
      case kv::StepKind::kPut:
        return replace(step.key, record, step.value);
      case kv::StepKind::kDelete:
        return replace(step.key, record, std::nullopt);
      case kv::StepKind::kAppend:
        return append(step, record);
      case kv::StepKind::kRemove:
        return remove(step, record);
      case kv::StepKind::kAdd:
        return add(step, record);
      default:
        break;
    }
    return std::nullopt;
  }

  /// Where the last writer wins, a deletion has to be remembered: an older write may be on its way.
  [[nodiscard]] Change replace(const Bytes& key, const Record& record, std::optional<Bytes> value) const {
    const bool last_wins = workspace_.rules().last_writer_wins;
    Change change{.key = key, .removed = {}, .added = {}};
    for (const Entry& seen : record.entries()) {
      if (!last_wins || seen.kind != EntryKind::kRegister) change.removed.push_back(seen.tag);
    }
    if (value || last_wins) change.added = entry(EntryKind::kRegister, std::move(value));
    return change;
  }

  static std::vector<Tag> additions_of(const Record& record, const Bytes& element) {
    std::vector<Tag> tags;
    for (const Entry& seen : record.entries()) {
      if (seen.kind == EntryKind::kElement && seen.value == element) tags.push_back(seen.tag);
    }
    return tags;
  }

  [[nodiscard]] std::optional<Change> append(const kv::Step& step, const Record& record) const {
    if (record.holds(EntryKind::kRegister) || record.holds(EntryKind::kAmount)) return std::nullopt;
    return Change{step.key, additions_of(record, step.value), entry(EntryKind::kElement, step.value)};
  }

  [[nodiscard]] std::optional<Change> remove(const kv::Step& step, const Record& record) const {
    std::vector<Tag> seen = additions_of(record, step.value);
    if (seen.empty()) return std::nullopt;
    return Change{step.key, std::move(seen), {}};
  }

  /// A sum with a least value takes only from what this node owns, so that no two nodes spend the same.
  [[nodiscard]] std::optional<Change> add(const kv::Step& step, const Record& record) {
    if (record.holds(EntryKind::kRegister) || record.holds(EntryKind::kElement)) return std::nullopt;
    // Requires of both numbers: find_fault took them.
    const std::int64_t amount = *kv::read_number(step.value);
    if (step.expected) {
      const Wide needed = Wide{std::max<std::int64_t>(0, *kv::read_number(*step.expected))} - amount;
      const Shares shares = shares_of(record, signature_.lives);
      if (shares.all < needed) return std::nullopt;
      if (amount < 0 && shares.own < needed) {
        const auto lacking = static_cast<std::int64_t>(std::min<Wide>(needed - shares.own, INT64_MAX));
        lacks_ = RightsWanted{step.key, signature_.dot.actor, lacking};
        return std::nullopt;
      }
    }
    return add_to_own(step.key, record, tag(), signature_.stamp, amount);
  }

  static bool is_full(const Record& record, const Bytes& element) {
    std::size_t size = element.size();
    for (const Entry& seen : record.entries()) size += seen.value ? seen.value->size() : 0;
    return size > kv::kValueSizeMax;
  }

  void take_back(Carried& carried) {
    for (auto undo = before_.rbegin(); undo != before_.rend(); ++undo)
      **workspace_.open(undo->first) = std::move(undo->second);
    carried.changes.clear();
  }

  const Signature signature_;
  Workspace& workspace_;
  std::uint32_t step_ = 0;
  std::vector<std::pair<Bytes, Record>> before_;
  std::optional<RightsWanted> lacks_;
};

}  // namespace

bool can_carry_out(const kv::Command& command) {
  return std::ranges::none_of(command.steps, [](const kv::Step& step) {
    return step.kind == kv::StepKind::kCas || step.kind == kv::StepKind::kRaise ||
           kv::is_lock_step(step.kind);
  });
}

Result<Carried> carry_out(const kv::Command& command, const Signature& signature, Workspace& workspace) {
  return Transaction(signature, workspace).run(command);
}

std::vector<Change> hand_over(const RightsWanted& wanted, const Record& record, const Signature& signature) {
  const auto amount =
      static_cast<std::int64_t>(std::clamp<Wide>(shares_of(record, signature.lives).own, 0, wanted.amount));
  auto taken = add_to_own(wanted.key, record, {signature.dot, 0}, signature.stamp, -amount);
  if (amount == 0 || !taken) return {};
  const Entry given{{signature.dot, 1}, EntryKind::kAmount, signature.stamp, {}, amount, wanted.actor};
  return {*std::move(taken), Change{wanted.key, {}, given}};
}

}  // namespace ordeal::crdt
