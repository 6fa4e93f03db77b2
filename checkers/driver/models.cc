#include "checkers/driver/models.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>

#include "checkers/consistency/consistency.h"
#include "checkers/formats/json_text.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
#include "checkers/revisions/leases.h"
#include "checkers/revisions/revisions.h"
#include "checkers/simple/availability.h"
#include "checkers/simple/bank.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/counter.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/kafka_log.h"
#include "checkers/simple/lock_safety.h"
#include "checkers/simple/maelstrom.h"
#include "checkers/simple/monotonic.h"
#include "checkers/simple/queue.h"
#include "checkers/simple/set_full.h"
#include "checkers/simple/unique_ids.h"
#include "common/user_text.h"

namespace ordeal {
namespace {

std::optional<RegisterSemantics> find_semantics(std::string_view name) {
  if (name == "register") return RegisterSemantics{};
  if (name == "cas-register") {
    return RegisterSemantics{
        .initial = {}, .failed_cas = FailedCas::kNothing, .nil_read = NilRead::kNothing, .kind = {}};
  }
  if (name == "mutex") {
    return RegisterSemantics{
        .initial = "free", .failed_cas = {}, .nil_read = {}, .kind = RegisterKind::kMutex};
  }
  return std::nullopt;
}

/// Objects that are judged by the search.
std::optional<ObjectFactory> find_object(std::string_view name, const Value& initial) {
  if (name == "owned-mutex") return make_mutex({});
  if (name == "reentrant-mutex") return make_mutex({.reentrant = true, .fenced = false});
  if (name == "fenced-mutex") return make_mutex({.reentrant = false, .fenced = true});
  if (name == "reentrant-fenced-mutex") return make_mutex({.reentrant = true, .fenced = true});
  if (name == "linearizable-counter") return make_counter();
  if (name == "linearizable-set") return make_set();
  if (name == "fifo-queue") return make_fifo_queue();
  if (name == "append") return make_append();
  if (name == "multi-register") return make_multi_register(initial);
  return std::nullopt;
}

std::unique_ptr<Checker> make_simple_checker(std::string_view name) {
  if (name == "unique-ids") return make_unique_ids_checker();
  if (name == "monotonic-timestamps") return make_monotonic_checker();
  if (name == "counter") return make_counter_checker();
  if (name == "set-full") return make_set_full_checker(StaleReads::kAllowed);
  if (name == "set-full-linearizable") return make_set_full_checker(StaleReads::kForbidden);
  if (name == "total-queue") return make_total_queue_checker();
  if (name == "emptied-queue")
    return make_total_queue_checker(Deliveries::kAtLeastOnce, MissingValues::kLostWhenEmpty);
  if (name == "exactly-once-queue") return make_total_queue_checker(Deliveries::kOnce);
  if (name == "convergence") return make_convergence_checker();
  if (name == "crdt-set") return make_crdt_set_checker();
  if (name == "crdt-counter") return make_crdt_counter_checker();
  if (name == "crdt-register") return make_crdt_register_checker();
  if (name == "kafka-log") return make_kafka_log_checker(FinalPolls::kNotPromised);
  if (name == "kafka-log-drained") return make_kafka_log_checker(FinalPolls::kOfEverything);
  if (name == "revisions") return make_revisions_checker();
  if (name == "leases") return make_leases_checker();
  if (name == "lock-safety") return make_lock_safety_checker(LockPart::kAll);
  if (name == "lock-overlap") return make_lock_safety_checker(LockPart::kOverlap);
  if (name == "lock-overrun") return make_lock_safety_checker(LockPart::kOverrun);
  if (name == "lock-fencing") return make_lock_safety_checker(LockPart::kFencing);
  if (name == "lock-harm") return make_lock_safety_checker(LockPart::kHarm);
  if (name == "echo") return make_echo_checker();
  if (name == "maelstrom-counter") return make_final_counter_checker();
  if (name == "maelstrom-read-uncommitted") return make_weak_register_checker(WeakLevel::kReadUncommitted);
  if (name == "maelstrom-read-committed") return make_weak_register_checker(WeakLevel::kReadCommitted);
  return nullptr;
}

/// Checkers that a name alone says everything of.
std::unique_ptr<Checker> make_plain_checker(std::string_view name) {
  if (std::unique_ptr<Checker> level = make_consistency_checker(name)) return level;
  return make_simple_checker(name);
}

/// Why the model cannot begin with the value; empty: it can.
std::string_view refuse_initial(std::string_view model, const Value& value) {
  if (model == "register" || model == "cas-register") return {};
  // Whoever writes a map means a value for each key, as multi-register takes it.
  if (find_level_traits(model))
    return value.as_map() == nullptr
               ? ""
               : "a level takes one initial value for all keys. To give each key its own, "
                 "begin the history with a transaction that writes them";
  if (model == "mutex") {
    const bool known = value == Value("free") || value == Value("held");
    return known ? "" : "the initial state of a mutex must be \"free\" or \"held\"";
  }
  if (model != "multi-register") return "the model takes no initial value";
  return value.as_map() == nullptr ? "the initial values of the registers must be a map" : "";
}

/// A model with options, or MODEL:OPTIONS.
template <class Options>
Result<std::unique_ptr<Checker>> make_with_options(std::string_view name,
                                                   std::unique_ptr<Checker> (*make)(const Options&)) {
  const std::size_t colon = name.find(':');
  Result<Value> value = colon == std::string_view::npos ? Value() : parse_json(name.substr(colon + 1));
  if (!value.ok()) {
    return invalid_argument(
        fmt::format("the options in \"{}\" are not JSON: {}", name, value.error().message));
  }
  const Result<Options> options = Options::parse(*value);
  if (!options.ok()) return options.error();
  return make(*options);
}

std::vector<ModelInfo> linearizable_model_infos() {
  return {
      {"register",
       "linearizable read, write and compare-and-set. A nil read means that the key is absent, and a "
       "failed compare-and-set means that the value differed. register:0 and cas-register:0 set the "
       "initial value to 0"},
      {"cas-register", "a register as in Knossos: nil reads and failed compare-and-sets are ignored"},
      {"mutex", "linearizable acquire and release. Any process may release the mutex"},
      {"owned-mutex", "a mutex that only its holder may release"},
      {"reentrant-mutex", "an owned mutex that its holder may acquire again"},
      {"fenced-mutex", "an owned mutex whose acquires return increasing fencing tokens"},
      {"reentrant-fenced-mutex",
       "a reentrant and fenced mutex. A holder that acquires it again gets the same token"},
      {"append", "linearizable appends to a string or list, and reads and writes of the whole value"},
      {"fifo-queue", "linearizable enqueue and dequeue. A dequeue returns nil if the queue is empty"},
      {"linearizable-set", "linearizable add, remove, contains and read of the whole set"},
      {"linearizable-counter",
       "linearizable add, increment, decrement and read. If increments and decrements return a number, all "
       "return the new sum, the old sum or their argument"},
      {"multi-register",
       "linearizable transactions that read and write several registers. Nil reads are ignored"},
  };
}

std::vector<ModelInfo> simple_model_infos() {
  return {
      {"unique-ids", "generate: all ids of a key are unique"},
      {"monotonic-timestamps",
       "generate or read: each timestamp is larger than all that were returned before the request began. A "
       "timestamp is a number, a date, or a list such as [epoch, counter]"},
      {"counter",
       "add, increment, decrement and read: each read lies within the bounds set by acknowledged and "
       "indeterminate updates"},
      {"set-full", "add and read of the whole set: no element is lost, and none appears without being added"},
      {"set-full-linearizable", "like set-full, and stale reads are also violations"},
      {"total-queue",
       "enqueue, dequeue and drain: every enqueued element is dequeued at least once, in any order"},
      {"emptied-queue",
       "like total-queue, but an element counts as lost only if the queue was seen empty after its "
       "enqueue"},
      {"exactly-once-queue", "like total-queue, and no element is dequeued more often than it was enqueued"},
      {"bank",
       "read of all accounts, as a map or list: the total is constant and no balance is negative. Set the "
       "rules with bank:{\"total\": 100, \"negative-balances\": true}"},
      {"bank-transfers",
       "each final balance matches the transfers, and none is negative. bank-transfers:100 sets the initial "
       "balance of each "
       "account"},
      {"availability",
       "measures the fraction of successful operations and the longest outage. Set limits with "
       "availability:{\"ok-fraction\": 0.99, \"gap-seconds\": 5, \"recovery-seconds\": 10}"},
      {"convergence",
       "read: the final reads of all nodes agree, and equal version vectors always have equal digests"},
      {"crdt-set",
       "convergence with add and remove: no element is lost, appears without being added, or returns after "
       "its removal"},
      {"crdt-counter",
       "convergence with add, increment and decrement: reads stay within bounds, and the final value is a "
       "possible sum"},
      {"crdt-register",
       "convergence with write: every value read was written. Covers last-writer-wins and multi-value "
       "registers"},
      {"kafka-log",
       "send, poll and txn on logs with offsets, as in Jepsen's Kafka test: no message is lost, duplicated "
       "or reordered"},
      {"kafka-log-drained", "like kafka-log, and every acknowledged message must be polled by the end"},
      {"revisions",
       "put, delete, get, range, transaction, compact and watch on a store with revisions, such as etcd: "
       "every "
       "reply and every watch agrees with one sequence of changes"},
      {"leases",
       "grant, renew, revoke and read: a key never goes before its lease can have ended, and does not stay "
       "long after"},
      {"lock-safety",
       "acquire, release and the guarded operations: combines lock-overlap, lock-overrun, lock-fencing and "
       "lock-harm"},
      {"lock-overlap", "no two processes provably hold the same lock at the same time"},
      {"lock-overrun",
       "the resource accepts no operation from a former holder while another process holds the lock"},
      {"lock-fencing",
       "fencing tokens are unique and increasing, and the resource never accepts an older token after a "
       "newer one"},
      {"lock-harm",
       "no update made under a lock is lost. Checks a counter's last read, or updates of the form [read, "
       "written]"},
      {"echo", "echo: every request returns its own text"},
      {"maelstrom-counter", "add and read: each final read is a possible sum of the additions"},
      {"maelstrom-read-uncommitted", "txn on registers: no G0, as far as Maelstrom detects it"},
      {"maelstrom-read-committed", "like maelstrom-read-uncommitted, and no G1a, G1b or G1c"},
  };
}

}  // namespace

const std::vector<ModelInfo>& list_models() {
  static const std::vector<ModelInfo> models = [] {
    std::vector<ModelInfo> all = linearizable_model_infos();
    const std::vector<ModelInfo> simple = simple_model_infos();
    all.insert(all.end(), simple.begin(), simple.end());
    for (const ConsistencyLevelInfo& level : list_consistency_levels())
      all.push_back({level.name, level.text});
    return all;
  }();
  return models;
}

Result<std::unique_ptr<Checker>> make_model_checker(std::string_view name) {
  if (std::unique_ptr<Checker> checker = make_plain_checker(name)) return checker;
  const std::size_t colon = name.find(':');
  const std::string_view model = name.substr(0, colon);
  if (model == "availability") return make_with_options(name, make_availability_checker);
  if (model == "bank") return make_with_options(name, make_bank_checker);
  if (model == "bank-transfers") return make_with_options(name, make_bank_transfers_checker);
  std::optional<RegisterSemantics> semantics = find_semantics(model);
  if (!semantics && !find_object(model, {}) && !make_plain_checker(model)) {
    std::vector<std::string_view> names;
    for (const ModelInfo& info : list_models()) names.push_back(info.name);
    return invalid_argument(
        fmt::format("unknown model \"{}\". Choose one of {}. To set a register's initial value, append "
                    ":VALUE to its name{}",
                    terminal_text(model), fmt::join(names, ", "), did_you_mean(model, names)));
  }
  Value initial;
  if (colon != std::string_view::npos) {
    Result<Value> value = parse_json(name.substr(colon + 1));
    if (!value.ok()) {
      return invalid_argument(
          fmt::format("the initial value in \"{}\" is not JSON: {}", name, value.error().message));
    }
    if (const std::string_view wrong = refuse_initial(model, *value); !wrong.empty())
      return invalid_argument(fmt::format("\"{}\": {}", name, wrong));
    initial = *std::move(value);
    if (semantics) semantics->initial = initial;
  }
  if (semantics) return make_linearizable_register_checker(*semantics);
  if (find_level_traits(model)) return make_consistency_checker(model, initial);
  return make_linearizable_checker(*find_object(model, initial));
}

// The same for all that have times: a history means the same in another format. What Knossos lets pass, an
// answer of nil that cannot be, is wrong whoever wrote it down.
std::string_view usual_model(HistoryFormat format) {
  if (format == HistoryFormat::kEtcd) return "revisions";
  return has_bare_transactions(format) ? "causal-convergence" : "register";
}

}  // namespace ordeal
