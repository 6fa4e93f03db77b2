// Orchestrated sagas (Garcia-Molina and Salem, 1987). Each step commits by itself, so others see a saga
// halfway. The steps with a lower limit run first. If one of them is refused or takes too long, or the
// coordinator restarts, they are undone in reverse order. Only additions can be undone. The other steps are
// repeated until they are done, also after a restart, because what they have added may be spent at once.

#include "common/check.h"
#include "common/codec.h"
#include "node/kv/codec.h"
#include "node/sharded/core.h"
#include "node/sharded/parts.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

namespace ordeal::sharded {
namespace {

constexpr char kSagaPrefix = 's';
/// A saga whose steps with a limit are done. Its record has all steps.
constexpr char kFinishingPrefix = 'f';
/// A home's mark of a step: its reply, or nothing once it is undone.
constexpr char kMarkPrefix = 'm';

bool can_be_undone(const kv::Step& step) {
  return step.kind == kv::StepKind::kAdd && kv::read_number(step.value) != INT64_MIN;
}

/// The opposite addition has no lower limit, because undoing must not be refused.
Bytes opposite_of(const Bytes& command) {
  kv::Command opposite = *kv::decode_command(command);
  kv::Step& step = opposite.steps.front();
  step.value = std::to_string(-kv::read_number(step.value).value_or(0));
  step.expected.reset();
  return kv::encode(opposite);
}

bool has_limit(const Part& part) {
  return kv::decode_command(part.command)->steps.front().expected.has_value();
}

bool is_committed(std::string_view reply) {
  const Result<kv::Reply> decoded = kv::decode_reply(reply);
  return decoded.ok() && decoded->code == kv::ReplyCode::kCommitted;
}

class Sagas final : public Core {
 public:
  explicit Sagas(Setup setup) : Core(std::move(setup)) {}

 private:
  enum class Phase : std::uint8_t {
    kAtOnce,  ///< a read, or a single step: nothing will have to be undone
    kForward,
    kFinishing,  ///< it no longer turns back because of time
    kBackward,
  };
  struct Saga {
    Phase phase;
    Parts parts;
    std::optional<RequestId> client;  ///< none after a restart, or after its timeout
    std::size_t position = 0;         ///< the step that is being done or undone
    bool refused = false;             ///< by a home, so the client is told which step failed
    MonotonicTime until = {};
    MonotonicTime retry_at = {};
  };
  using Running = std::map<TransactionId, Saga>::iterator;

  [[nodiscard]] Doings doings() const override {
    Doings all;
    for (const auto& [id, saga] : sagas_) {
      const std::string step =
          saga.phase == Phase::kAtOnce ? "all steps" : "step " + std::to_string(saga.position + 1);
      all.emplace_back(id, (saga.phase == Phase::kBackward ? "undoes " : "does ") + step);
    }
    return all;
  }

  Status recover() override {
    Status status = load(kSagaPrefix, [this](std::string_view bytes) {
      std::optional<CoordinatorRecord> record = decode_coordinator_record(bytes);
      if (!record) return false;
      const std::size_t last = record->parts.size() - 1;
      sagas_.emplace(record->id, Saga{Phase::kBackward, Parts(std::move(record->parts)), std::nullopt, last});
      return true;
    });
    if (!status.ok()) return status;
    // The marks of the homes answer the steps that are done already.
    return load(kFinishingPrefix, [this](std::string_view bytes) {
      std::optional<CoordinatorRecord> record = decode_coordinator_record(bytes);
      if (record)
        sagas_.emplace(record->id, Saga{Phase::kFinishing, Parts(std::move(record->parts)), std::nullopt});
      return record.has_value();
    });
  }

  Status handle(NodeId /*from*/, Message message) override {
    if (message.kind == Kind::kDo) return do_step(message);
    if (message.kind == Kind::kUndo) return undo_step(message);
    const auto saga = sagas_.find(message.id);
    if (saga == sagas_.end() || message.part >= saga->second.parts.all().size()) return {};
    if (message.kind == Kind::kUndone) step_undone(saga, message.part);
    if (message.kind == Kind::kDone) step_done(saga, message.part, std::move(message.body));
    return {};
  }

  MonotonicTime on_time() override {
    MonotonicTime next = now() + seconds(1);
    std::erase_if(sagas_, [this](const auto& each) {
      if (each.second.phase != Phase::kAtOnce || now() < each.second.until) return false;
      refuse(*each.second.client, RefusalCode::kTimeout);
      return true;
    });
    for (auto& [id, saga] : sagas_) {
      if (saga.phase == Phase::kForward && saga.until <= now()) turn_back(id, saga);
      if (saga.phase == Phase::kFinishing && saga.client && saga.until <= now())
        refuse(*std::exchange(saga.client, std::nullopt), RefusalCode::kTimeout);
      if (saga.retry_at <= now()) send_steps(id, saga);
      next =
          std::min({next, saga.retry_at, saga.phase != Phase::kBackward && saga.client ? saga.until : next});
    }
    return next;
  }

  // --- The coordinator

  void begin(const TransactionId& id, RequestId client, const kv::Command& command) override {
    const bool at_once = command.read_only() || command.steps.size() == 1;
    if (!at_once && !std::ranges::all_of(command.steps, can_be_undone))
      return refuse(client, RefusalCode::kUnsupported);
    Saga saga{at_once ? Phase::kAtOnce : Phase::kForward,
              Parts(command, config().shards, at_once ? Parts::Split::kByHome : Parts::Split::kByStep),
              client};
    begin_step(id, saga);
    sagas_.emplace(id, std::move(saga));
  }

  /// Stores the position first, so that a restart undoes every step that may have been sent.
  void begin_step(const TransactionId& id, Saga& saga) {
    saga.until = now() + config().vote_timeout;
    saga.retry_at = now();
    if (saga.phase != Phase::kForward) return;
    ORDEAL_CHECK(saga.position < saga.parts.all().size());
    if (!has_limit(saga.parts.all()[saga.position])) saga.phase = Phase::kFinishing;
    store_saga(id, saga);
    event("step-stored");
  }

  void store_saga(const TransactionId& id, const Saga& saga) {
    const bool finishes = saga.phase == Phase::kFinishing;
    CoordinatorRecord record{id, saga.parts.all()};
    if (!finishes) record.parts.resize(saga.position + 1);
    Batch batch;
    batch.erase(Space::kLog, record_key(finishes ? kSagaPrefix : kFinishingPrefix, id));
    batch.put(Space::kLog, record_key(finishes ? kFinishingPrefix : kSagaPrefix, id), encode(record));
    write(std::move(batch));
  }

  void send_steps(const TransactionId& id, Saga& saga) {
    saga.retry_at = next_retry();
    for (std::size_t i = 0; i < saga.parts.all().size(); ++i) {
      const Part& part = saga.parts.all()[i];
      if (saga.phase == Phase::kAtOnce ? saga.parts.has_reply(i) : i != saga.position) continue;
      if (saga.phase == Phase::kBackward) {
        send(part.home, {Kind::kUndo, id, i, opposite_of(part.command)});
      } else {
        send(part.home, {Kind::kDo, id, i, part.command});
      }
    }
  }

  void step_done(Running running, std::size_t part, Bytes answer) {
    auto& [id, saga] = *running;
    if (saga.phase == Phase::kBackward || saga.parts.has_reply(part)) return;
    if (saga.phase != Phase::kAtOnce && part != saga.position) return;  // It is from before a restart.
    saga.refused = !is_committed(answer);
    saga.parts.set_reply(part, std::move(answer));
    if (saga.phase != Phase::kAtOnce && saga.refused) return turn_back(id, saga);
    if (saga.parts.has_all_replies()) return end(running, /*has_reply=*/true);
    if (saga.phase == Phase::kAtOnce) return;
    ++saga.position;
    begin_step(id, saga);
  }

  void turn_back(const TransactionId& id, Saga& saga) {
    // A step without a limit is refused only if its key holds no number, or overflows.
    ORDEAL_CHECK(saga.phase == Phase::kForward || (saga.phase == Phase::kFinishing && saga.refused));
    event("saga-undone", "a saga is being undone");
    if (std::exchange(saga.phase, Phase::kBackward) == Phase::kFinishing) store_saga(id, saga);
    saga.retry_at = now();
  }

  void step_undone(Running running, std::size_t part) {
    Saga& saga = running->second;
    if (saga.phase != Phase::kBackward || part != saga.position) return;
    if (saga.position == 0) return end(running, saga.refused);
    --saga.position;
    saga.retry_at = now();
  }

  /// The client hears of it when the record is gone for good, because a restart would undo the saga.
  void end(Running running, bool has_reply) {
    const Saga& saga = running->second;
    if (saga.phase != Phase::kAtOnce)
      erase(record_key(saga.phase == Phase::kFinishing ? kFinishingPrefix : kSagaPrefix, running->first));
    if (saga.client && has_reply) reply(*saga.client, saga.parts.join());
    if (saga.client && !has_reply) refuse(*saga.client, RefusalCode::kAborted);
    sagas_.erase(running);
  }

  // --- A home

  static Bytes mark_key(const Message& message) {
    return record_key(kMarkPrefix, message.id) + big_endian_key(message.part);
  }

  Status do_step(const Message& request) {
    auto mark = store().get(Space::kLog, mark_key(request));
    if (!mark.ok()) return mark.error();
    std::optional<Bytes>& answer = *mark;
    if (!answer) {
      Batch batch;
      auto applied = run(request.body, batch);
      if (!applied.ok()) return applied.error();
      answer = std::move(applied->reply);
      // A refusal is marked too, or a copy of the request could succeed later.
      if (const auto command = kv::decode_command(request.body); command.ok() && !command->read_only())
        write_marked(request, *answer, std::move(batch), std::move(applied->batch));
    }
    if (answer->empty()) event("step-after-undo", "a step has arrived after it was undone");
    if (!answer->empty()) send(request.id.coordinator, {Kind::kDone, request.id, request.part, *answer});
    return {};
  }

  Status undo_step(const Message& request) {
    const auto mark = store().get(Space::kLog, mark_key(request));
    if (!mark.ok()) return mark.error();
    if (mark->has_value() && is_committed(**mark)) {
      Batch batch;
      auto applied = run(request.body, batch);
      if (!applied.ok()) return applied.error();
      write_marked(request, {}, std::move(batch), std::move(applied->batch));
    } else if (!mark->has_value() &&
               !planted(Bug::kT5)) {  // PLANT T5: nothing to undo, so nothing is stored.
      write(mark_key(request), {});
    }
    send(request.id.coordinator, {Kind::kUndone, request.id, request.part});
    return {};
  }

  void write_marked(const Message& request, Bytes mark, Batch batch, Batch effects) {
    for (Batch::Change& change : effects.changes) batch.changes.push_back(std::move(change));
    batch.put(Space::kLog, mark_key(request), std::move(mark));
    write(std::move(batch));
    event("step-applied");
  }

  std::map<TransactionId, Saga> sagas_;
};

}  // namespace

std::unique_ptr<Core> make_saga_core(Setup setup) {
  return std::make_unique<Sagas>(std::move(setup));
}

}  // namespace ordeal::sharded
