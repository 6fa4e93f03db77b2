#include "node/kv/state_machine.h"

#include "node/kv/answer_limit.h"
#include "node/kv/codec.h"
#include "node/kv/sessions.h"
#include "node/kv/tombstones.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace ordeal::kv {
namespace {

/// What a key holds and since when; version 0 for a key that was never written.
struct Record {
  Stored value;
  Version version;
};

Bytes data_key(std::string_view key) {
  Bytes full;
  full.reserve(key.size() + 1);
  full.push_back(kDataPrefix);
  full.append(key);
  return full;
}

Bytes encode_record(const Record& record) {
  Encoder encoder;
  encoder.id(record.version);
  encode_stored(encoder, record.value);
  return std::move(encoder).take();
}

bool has_value(std::string_view record) {
  Decoder decoder(record);
  static_cast<void>(decoder.id<Version>());
  return !std::holds_alternative<std::monostate>(decode_stored(decoder));
}

std::size_t size_of(const std::vector<Bytes>& list) {
  std::size_t size = 0;
  for (const Bytes& item : list) size += item.size();
  return size;
}

/// One command at work: reads go to the state below what its own earlier steps wrote.
class Transaction {
 public:
  Transaction(const StoreView& state, LogIndex index) : state_(state), version_(index.value()) {}

  /// Runs the steps in order up to the first that is not ok. An error is that of the store.
  Result<Reply> run(const Command& command) {
    Reply reply;
    AnswerLimit limit;
    reply.index = LogIndex(version_.value());
    for (const Step& step : command.steps) {
      auto result = run_step(step);
      if (!result.ok()) return result.error();
      const bool step_ok = result->ok;
      limit.add(std::move(*result), reply);
      if (step_ok) continue;
      reply.code = ReplyCode::kAborted;
      break;
    }
    limit.finish(command, reply);
    if (!too_long_) return reply;
    return Reply{.code = ReplyCode::kInvalid, .duplicate = false, .index = reply.index, .results = {}};
  }

  /// What the steps wrote, in key order.
  void write_to(Batch& batch) const {
    for (const auto& [key, record] : written_) batch.put(Space::kState, data_key(key), encode_record(record));
  }

  /// Makes room for the tombstones that the steps wrote.
  Status end_old_tombstones(std::uint64_t tombstones_max, Batch& batch) const {
    std::vector<Bytes> deleted;
    for (const auto& [key, record] : written_) {
      if (std::holds_alternative<std::monostate>(record.value)) deleted.push_back(key);
    }
    const auto old = remember_deletions(state_, LogIndex(version_.value()), deleted, tombstones_max, batch);
    if (!old.ok()) return old.error();
    for (const Deletion& deletion : *old) {
      const auto record = read(deletion.key);
      if (!record.ok()) return record.error();
      // With another version, the key was written again since.
      if (record->version.value() == deletion.index.value())
        batch.erase(Space::kState, data_key(deletion.key));
    }
    return {};
  }

 private:
  Result<StepResult> run_step(const Step& step) {
    if (step.kind == StepKind::kPut) return write(step.key, step.value);
    if (step.kind == StepKind::kDelete) return write(step.key, {});
    // They need a clock, which a replicated state machine does not have.
    if (is_lock_step(step.kind)) return StepResult{};
    auto found = read(step.key);
    if (!found.ok()) return found.error();
    if (auto changed = change(step, found->value)) return *std::move(changed);
    return StepResult{step.kind == StepKind::kGet, std::move(found->value), found->version};
  }

  /// None: the step only reads, or its condition does not hold. `found` is then as it was.
  std::optional<StepResult> change(const Step& step, Stored& found) {
    switch (step.kind) {
      case StepKind::kCas:
        return compare_and_set(step, found);
      case StepKind::kAppend:
        return append(step, found);
      case StepKind::kAdd:
        return add(step, found);
      case StepKind::kRemove:
        return remove(step, found);
      case StepKind::kRaise:
        return raise(step, found);
      default:
        return std::nullopt;
    }
  }

  StepResult write(const Bytes& key, Stored value) {
    written_[key] = Record{std::move(value), version_};
    return StepResult{true, {}, version_};
  }

  std::optional<StepResult> compare_and_set(const Step& step, const Stored& found) {
    const bool matches =
        step.expected ? found == Stored(*step.expected) : std::holds_alternative<std::monostate>(found);
    if (!matches) return std::nullopt;
    return write(step.key, step.value);
  }

  std::optional<StepResult> append(const Step& step, Stored& found) {
    if (std::holds_alternative<Bytes>(found)) return std::nullopt;
    std::vector<Bytes> list;
    if (auto* stored = std::get_if<std::vector<Bytes>>(&found)) list = std::move(*stored);
    list.push_back(step.value);
    if (size_of(list) > kValueSizeMax) {
      too_long_ = true;
      return StepResult{};
    }
    StepResult result = write(step.key, list);
    result.value = std::move(list);
    return result;
  }

  /// What nobody wrote is 0.
  std::optional<StepResult> add(const Step& step, const Stored& found) {
    const auto sum = sum_of(found, step);
    if (!sum) return std::nullopt;
    StepResult result = write(step.key, fmt::to_string(*sum));
    result.value = fmt::to_string(*sum);
    return result;
  }

  /// None: there is no such sum, or it may not be.
  static std::optional<std::int64_t> sum_of(const Stored& stored, const Step& step) {
    const auto held = number_in(stored);
    if (!held) return std::nullopt;
    std::int64_t sum = *held;
    // Requires of both: find_fault took them.
    if (__builtin_add_overflow(sum, *read_number(step.value), &sum)) return std::nullopt;
    if (step.expected && sum < *read_number(*step.expected)) return std::nullopt;
    return sum;
  }

  /// What nobody wrote is 0.
  std::optional<StepResult> raise(const Step& step, const Stored& found) {
    const auto held = number_in(found);
    if (held && *held < *read_number(step.value)) return write(step.key, step.value);
    return std::nullopt;
  }

  static std::optional<std::int64_t> number_in(const Stored& stored) {
    if (std::holds_alternative<std::monostate>(stored)) return 0;
    const auto* plain = std::get_if<Bytes>(&stored);
    return plain == nullptr ? std::nullopt : read_number(*plain);
  }

  /// The first that is equal.
  std::optional<StepResult> remove(const Step& step, Stored& found) {
    auto* list = std::get_if<std::vector<Bytes>>(&found);
    const auto at = list == nullptr ? std::vector<Bytes>::iterator() : std::ranges::find(*list, step.value);
    if (list == nullptr || at == list->end()) return std::nullopt;
    list->erase(at);
    return write(step.key, std::move(found));
  }

  Result<Record> read(const Bytes& key) const {
    if (const auto own = written_.find(key); own != written_.end()) return own->second;
    auto bytes = state_.get(Space::kState, data_key(key));
    if (!bytes.ok()) return bytes.error();
    if (!bytes->has_value()) return Record{};
    Decoder decoder(**bytes);
    Record record;
    record.version = decoder.id<Version>();
    record.value = decode_stored(decoder);
    if (!decoder.finished())
      return Error{ErrorCode::kCorruption, "the stored record of a key cannot be decoded"};
    return record;
  }

  const StoreView& state_;
  Version version_;
  std::map<Bytes, Record> written_;
  bool too_long_ = false;  // an append would have made a list longer than kValueSizeMax
};

Bytes invalid(LogIndex index) {
  return encode(Reply{.code = ReplyCode::kInvalid, .duplicate = false, .index = index, .results = {}});
}

class KvStateMachine : public StateMachine {
 public:
  explicit KvStateMachine(StateMachineOptions options) : options_(options) {}

  Result<Applied> apply(const StoreView& state, LogIndex index, std::string_view bytes) const override {
    const auto command = decode_command(bytes);
    if (!command.ok() || find_fault(*command)) return Applied{{}, invalid(index)};
    // A read is harmless when it runs twice, and most reads never reach the log: sessions are for writes.
    const bool in_session = command->session && !command->read_only();
    const bool notes_forgotten = !is_first_version(bytes);
    SessionLookup lookup;
    if (in_session) {
      auto found = look_up_session(state, index, *command->session, notes_forgotten);
      if (!found.ok()) return found.error();
      lookup = std::move(*found);
      if (lookup.answer) return Applied{{}, encode(*lookup.answer)};
    }
    Transaction transaction(state, index);
    const auto reply = transaction.run(*command);
    if (!reply.ok()) return reply.error();
    Applied applied;
    applied.reply = encode(*reply);
    // PLANT K1: what came before the step that was not ok stays.
    const bool takes_effect =
        reply->code == ReplyCode::kCommitted || (reply->code == ReplyCode::kAborted && !options_.rolls_back);
    if (takes_effect) transaction.write_to(applied.batch);
    if (takes_effect && options_.tombstones_max > 0 && ends_tombstones(bytes)) {
      const Status status = transaction.end_old_tombstones(options_.tombstones_max, applied.batch);
      if (!status.ok()) return status.error();
    }
    if (in_session && reply->code != ReplyCode::kInvalid) {
      const Status status = remember_reply(state, index, *command->session, lookup, applied.reply,
                                           {options_.sessions_max, notes_forgotten}, applied.batch);
      if (!status.ok()) return status.error();
    }
    return applied;
  }

  Result<Bytes> answer(const StoreView& state, LogIndex index, std::string_view bytes) const override {
    const auto command = decode_command(bytes);
    if (!command.ok() || find_fault(*command)) return invalid(index);
    auto reply = Transaction(state, index).run(*command);
    if (!reply.ok()) return reply.error();
    return encode(*reply);
  }

  Result<Batch> before_install(const StoreView& state) const override {
    Batch values;
    if (!options_.merges_snapshots) return values;
    const Status scanned = state.scan(Space::kState, Bytes(1, kDataPrefix), Bytes(1, kDataPrefix + 1),
                                      [&](std::string_view key, std::string_view record) {
                                        if (has_value(record))
                                          values.put(Space::kState, Bytes(key), Bytes(record));
                                        return true;
                                      });
    return scanned.ok() ? Result<Batch>(std::move(values)) : scanned.error();
  }

  // PLANT K2: the values of a snapshot are merged into the old state, so a key that it has deleted stays.
  Result<Batch> after_install(const StoreView& state, const Batch& remembered) const override {
    Batch kept;
    for (const Batch::Change& old : remembered.changes) {
      const auto record = state.get(Space::kState, old.key);
      if (!record.ok()) return record.error();
      if (!record->has_value() || !has_value(**record)) kept.changes.push_back(old);
    }
    return kept;
  }

 private:
  StateMachineOptions options_;
};

}  // namespace

std::unique_ptr<StateMachine> make_kv_state_machine(StateMachineOptions options) {
  return std::make_unique<KvStateMachine>(options);
}

}  // namespace ordeal::kv
