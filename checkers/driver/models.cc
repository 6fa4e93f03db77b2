#include "checkers/driver/models.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>

#include "checkers/consistency/consistency.h"
#include "checkers/formats/json_text.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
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
  if (model == "mutex") {
    const bool known = value == Value("free") || value == Value("held");
    return known ? "" : "a mutex is \"free\" or \"held\" at the beginning";
  }
  if (model != "multi-register") return "the model takes no initial value";
  return value.as_map() == nullptr ? "the registers' values are no map" : "";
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

}  // namespace

const std::vector<ModelInfo>& list_models() {
  static const std::vector<ModelInfo> models = [] {
    std::vector<ModelInfo> all = {
        {"register",
         "linearizable reads, writes and compare-and-sets; nil is absent, a mismatch is a fact; register:0 "
         "begins with 0, as cas-register:0 does"},
        {"cas-register", "the same as Knossos reads it: a nil read and a failed compare-and-set say nothing"},
        {"mutex", "acquire and release, one after the other, whoever does them"},
        {"owned-mutex", "the same, and only the process that acquired it can release it"},
        {"reentrant-mutex", "the same, and the holder may acquire it again"},
        {"fenced-mutex", "an owned mutex whose acquires answer with numbers that grow"},
        {"reentrant-fenced-mutex", "both; the holder gets the same number again"},
        {"append", "linearizable appends to a text or a list, reads and writes of all of it"},
        {"fifo-queue", "linearizable enqueue and dequeue; a dequeue of nil found it empty"},
        {"linearizable-set", "linearizable add, remove, contains and read of all"},
        {"linearizable-counter", "linearizable add, increment, decrement and read"},
        {"multi-register",
         "linearizable transactions of reads and writes of several registers; a nil read says nothing"},
    };
    const std::vector<ModelInfo> simple = {
        {"unique-ids", "generate: no id twice within a key"},
        {"monotonic-timestamps", "generate or read: each number is larger than those that came before it"},
        {"counter",
         "add, increment, decrement, read: reads between what was added for certain and what may have been"},
        {"set-full", "add and read of all: no element lost, none from nowhere"},
        {"set-full-linearizable", "the same, and no read misses what was there for certain"},
        {"total-queue", "enqueue, dequeue, drain: what goes in comes out at least once, in any order"},
        {"emptied-queue",
         "the same, but what is missing is only lost if the queue said after its enqueue that it was empty"},
        {"exactly-once-queue", "as total-queue, and nothing comes out more often than it went in"},
        {"bank",
         "read of all accounts, by name or as a list: always the same total, no negative balance; "
         "bank:{\"total\": 100, "
         "\"negative-balances\": true} sets rules"},
        {"bank-transfers",
         "each final balance is what the transfers leave; bank-transfers:100 gives the accounts' first "
         "balance"},
        {"availability",
         "how much was ok, for how long nothing was; availability:{\"ok-fraction\": 0.99, "
         "\"gap-seconds\": 5, \"recovery-seconds\": 10} sets limits"},
        {"convergence",
         "read: in the end every node reads the same; equal vectors, equal digests at any time"},
        {"crdt-set", "the same, with add and remove: nothing lost, from nowhere or raised from the dead"},
        {"crdt-counter", "the same, with add, increment, decrement: reads in bounds, the end a possible sum"},
        {"crdt-register", "the same, with write: what is read was written; one value, or all that stay"},
        {"kafka-log",
         "Jepsen's kafka: send, poll and txn over logs with offsets; nothing lost, twice or back"},
        {"kafka-log-drained", "the same, and everything was polled in the end: nothing stays unseen"},
        {"lock-safety", "acquire, release and what they guard: no overlap, overrun, fencing fault or harm"},
        {"lock-overlap", "two processes never hold one lock at the same time for certain"},
        {"lock-overrun", "nothing is accepted after its hold was over and while another has the lock"},
        {"lock-fencing", "fencing tokens are unique, grow, and never go back at the resource"},
        {"lock-harm", "no update under a lock is lost: a counter's last read, updates of [read, written]"},
        {"echo", "echo: every request returns its own text"},
        {"maelstrom-counter", "add and read: each final read is a possible sum of the additions"},
        {"maelstrom-read-uncommitted", "txn on registers: no value that nobody wrote, no G0"},
        {"maelstrom-read-committed", "the same, and no G1a, G1b or G1c"},
    };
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
        fmt::format("there is no model \"{}\"; give one of {}; :VALUE behind a register's says what "
                    "it holds at the beginning{}",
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
  return make_linearizable_checker(*find_object(model, initial));
}

// The same for all that have times: a history means the same in another format. What Knossos lets pass, an
// answer of nil that cannot be, is wrong whoever wrote it down.
std::string_view usual_model(HistoryFormat format) {
  return has_bare_transactions(format) ? "causal-convergence" : "register";
}

}  // namespace ordeal
