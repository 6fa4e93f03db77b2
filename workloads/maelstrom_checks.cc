#include "workloads/maelstrom_checks.h"

#include "checkers/consistency/consistency.h"
#include "checkers/consistency/elle.h"
#include "checkers/final_reads.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/simple/availability.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/kafka_log.h"
#include "checkers/simple/maelstrom.h"
#include "checkers/simple/set_full.h"
#include "checkers/simple/unique_ids.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace ordeal {
namespace maelstrom_checks {
namespace {

using Checkers = std::vector<std::unique_ptr<Checker>>;

/// Events keep their positions, so witnesses of the copy also refer to the original.
HistoryTable rewritten(const HistoryTable& history, const std::function<void(Op&)>& rewrite) {
  HistoryTable copy;
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op op = history.op(i);
    rewrite(op);
    ORDEAL_CHECK(copy.add(op).ok());  // The original was within the same limits.
  }
  return copy;
}

/// Maelstrom asks only whether a read has each element that a client tried to add, even if the add failed. It
/// ignores repeated and unknown elements.
Finding check_set(const HistoryTable& history, const Budget& budget) {
  const auto checker = make_set_full_checker(StaleReads::kAllowed);
  Finding finding = checker->check(history, budget);
  const auto none = [&](std::string_view name) { return *finding.details.find(name) == Value(0); };
  if (none("duplicated") && none("unexpected")) return finding;
  std::set<Value> tried;
  const auto as_maelstrom_sees_it = [&](Op& op) {
    if (op.f == "add" || op.f == "broadcast") {
      tried.insert(op.value);
      if (op.type == OpType::kFail) op.type = OpType::kInfo;
    }
    Value::List* elements = op.f == "read" ? op.value.as_list() : nullptr;
    if (elements == nullptr) return;
    std::erase_if(*elements, [&](const Value& element) { return !tried.contains(element); });
    std::sort(elements->begin(), elements->end());
    elements->erase(std::unique(elements->begin(), elements->end()), elements->end());
  };
  return checker->check(rewritten(history, as_maelstrom_sees_it), budget);
}

Finding check_set_strictly(const HistoryTable& history, const Budget& budget) {
  Finding finding = make_set_full_checker(StaleReads::kAllowed)->check(history, budget);
  if (finding.verdict == Verdict::kInvalid) return finding;
  const auto as_add = [](Op& op) {
    if (op.f == "broadcast") op.f = "add";
  };
  return make_crdt_set_checker()->check(rewritten(history, as_add), budget);
}

/// Maelstrom learns nothing from errors 20 and 22, although they say what the register did not hold.
Finding check_register_strictly(const HistoryTable& history, const Budget& budget) {
  const auto absent_as_nil = [](Op& op) {
    if (op.f != "read" || op.type != OpType::kFail || !op.error.starts_with("key-does-not-exist")) return;
    op.type = OpType::kOk;
    op.error.clear();
  };
  return make_linearizable_register_checker({})->check(rewritten(history, absent_as_nil), budget);
}

Finding check_drained_log(const HistoryTable& history, const Budget& budget) {
  return make_kafka_log_checker(FinalPolls::kOfEverything)->check(history, budget);
}

CheckFunction check_of(std::shared_ptr<const Checker> checker) {
  return [checker = std::move(checker)](const HistoryTable& history, const Budget& budget) {
    return checker->check(history, budget);
  };
}

/// Without a final read, data that is still on its way would be called lost.
std::unique_ptr<Checker> after_final_reads(std::string_view name, CheckFunction check) {
  auto guarded = [name, check = std::move(check)](const HistoryTable& history, const Budget& budget) {
    if (history.find_name(kFinalReadsInterrupted))
      return Finding{std::string(name), Verdict::kUnknown, "the final reads were interrupted", {}, {}};
    Finding finding = check(history, budget);
    if (finding.verdict == Verdict::kValid) return finding;
    for (const OperationRow& operation : history.operations()) {
      if (history.extra(operation.invoke, "final") && outcome_of(history, operation) == OpType::kOk)
        return finding;
    }
    return Finding{std::string(name),
                   Verdict::kUnknown,
                   "no final read was answered",
                   {},
                   Value::Map{{std::string(kNoFinalRead), true}}};
  };
  return make_checker(name, std::move(guarded));
}

/// A second interrupt abandons the open requests, which the node might still have answered in time.
std::unique_ptr<Checker> make_patient_availability_checker(const AvailabilityLimits& limits) {
  auto guarded = [limits](const HistoryTable& history, const Budget& budget) {
    Finding finding = make_availability_checker(limits)->check(history, budget);
    if (finding.verdict != Verdict::kInvalid || !history.find_name(kFinalReadsInterrupted)) return finding;
    finding.verdict = Verdict::kUnknown;
    finding.why = "the run was interrupted and did not wait for the last answers";
    finding.witnesses.clear();
    return finding;
  };
  return make_checker("availability", std::move(guarded));
}

/// Maelstrom skips a final read that failed, so a node that hangs escapes its check.
CheckFunction with_every_final_read(CheckFunction check) {
  return [check = std::move(check)](const HistoryTable& history, const Budget& budget) {
    constexpr std::string_view kName = "final-reads";
    Finding finding = after_final_reads(kName, check)->check(history, budget);
    if (finding.verdict == Verdict::kInvalid || history.find_name(kFinalReadsInterrupted)) return finding;
    for (const OperationRow& read : history.operations()) {
      if (!history.extra(read.invoke, "final") || outcome_of(history, read) == OpType::kOk) continue;
      const std::string why = fmt::format("the final read of {} {} did not succeed",
                                          node_name(history.node(read.invoke)), history.when(read.invoke));
      FindingBuilder builder(kName);
      accuse_one(builder, "unread", read, why);
      return std::move(builder).finish("");
    }
    return finding;
  };
}

std::unique_ptr<Checker> second_opinion(CheckFunction check, bool counts) {
  auto opinion = [check = std::move(check), counts](const HistoryTable& history, const Budget& budget) {
    Finding finding = check(history, budget);
    const bool violated = finding.verdict == Verdict::kInvalid;
    finding.why = fmt::format("the stricter model {} says {}: {}", finding.checker, to_text(finding.verdict),
                              finding.why);
    finding.checker = kSecondOpinion;
    finding.details = violated ? Value(Value::Map{{"violated", true}}) : Value();
    if (counts) return finding;
    if (finding.verdict == Verdict::kUnknown)
      finding.unchecked = {{"stricter-check", "what Maelstrom misses, because " + finding.why}};
    finding.verdict = Verdict::kValid;
    finding.witnesses.clear();
    return finding;
  };
  return make_checker(kSecondOpinion, std::move(opinion));
}

/// The offsets that a client commits after this poll: the highest of each key.
std::map<std::string, std::int64_t> commits_of(const Value& polled) {
  std::map<std::string, std::int64_t> offsets;
  for (const auto& [key, records] : *polled.as_list()->front().as_list()->back().as_map()) {
    for (const Value& record : *records.as_list())
      offsets[key] = std::max(offsets[key], *record.as_list()->front().as_int());
  }
  return offsets;
}

/// Maelstrom ignores the answers to list_committed_offsets. Clients may commit a lower offset after a higher
/// one, and nodes may lag, so any committed offset is a right answer. Nodes say "none" by leaving the key
/// out, or with 0 or -1. That is wrong once the same client has had a commit acknowledged.
Finding check_committed_offsets(const HistoryTable& history, const Budget& /*budget*/) {
  std::map<std::pair<std::string, std::int64_t>, std::uint32_t> begun;     // by key and offset
  std::map<std::pair<std::string, ProcessId>, OperationRow> acknowledged;  // the first, by key and client
  std::vector<OperationRow> assigns;
  for (const OperationRow& operation : history.operations()) {
    if (outcome_of(history, operation) != OpType::kOk) continue;
    if (history.extra(operation.complete, "committed")) assigns.push_back(operation);
    if (history.f_text(operation.invoke) != "poll") continue;
    for (const auto& [key, offset] : commits_of(result_of(history, operation))) {
      begun.try_emplace({key, offset}, operation.invoke);
      if (offset > 0 && !history.extra(operation.complete, "commit"))
        acknowledged.try_emplace({key, history.process(operation.invoke)}, operation);
    }
  }
  FindingBuilder builder("committed-offsets");
  for (const OperationRow& assign : assigns) {
    const Value listed = history.pool().value(*history.extra(assign.complete, "committed"));
    const Value keys = argument_of(history, assign);
    for (const Value& name : *keys.as_list()) {
      const std::string& key = *name.as_string();
      const Value* answer = listed.find(key);
      const std::int64_t offset = answer != nullptr && answer->as_int() != nullptr ? *answer->as_int() : 0;
      const auto commit = begun.find({key, offset});
      if (commit != begun.end() && commit->second < assign.complete) continue;
      const auto own = acknowledged.find({key, history.process(assign.invoke)});
      if (offset <= 0 && (own == acknowledged.end() || own->second.complete > assign.invoke)) continue;
      const std::string why = fmt::format(
          "{} listed {} as the committed offset of key {} {}, but {}", node_name(history.node(assign.invoke)),
          answer != nullptr ? to_text(*answer) : "nothing", to_text(name), history.when(assign.invoke),
          offset > 0 ? "no client had committed that" : "it had acknowledged a commit of the same client");
      if (offset > 0) {
        accuse_one(builder, "invented-commit", assign, why);
      } else {
        accuse(builder, "lost-commit",
               {step_of(assign, why), step_of(own->second, "the poll that made the commit")}, why);
      }
    }
  }
  return std::move(builder).finish("");
}

/// Returns the second opinion.
CheckFunction add_transaction_checkers(bool on_lists, const std::vector<std::string>& models,
                                       Checkers& list) {
  std::vector<CheckFunction> stricter = {check_of(make_plausible_reads_checker())};
  for (const std::string& model : models) {
    const bool prefixed = !on_lists && (model == "read-uncommitted" || model == "read-committed");
    list.push_back(make_elle_checker(model, prefixed ? "maelstrom-" + model : model));
    // Registers do not tell enough for the exact read-uncommitted.
    const std::string_view level = level_of_elle_model(model);
    if (on_lists || level != "read-uncommitted")
      stricter.push_back(check_of(make_consistency_checker(level)));
  }
  return [stricter](const HistoryTable& history, const Budget& budget) {
    Finding finding{{}, Verdict::kValid, {}, {}, {}};
    for (const CheckFunction& check : stricter) {
      Finding next = check(history, budget);
      if (next.verdict == Verdict::kInvalid) return next;
      if (finding.verdict == Verdict::kValid) finding = std::move(next);
    }
    return finding;
  };
}

}  // namespace
}  // namespace maelstrom_checks

std::vector<std::string_view> maelstrom_model_names() {
  return elle_model_names();
}

std::vector<std::unique_ptr<Checker>> make_maelstrom_checkers(std::string_view workload,
                                                              const MaelstromWorkloadOptions& options) {
  using namespace maelstrom_checks;
  Checkers list;
  CheckFunction stricter;
  if (workload == "echo") {
    list.push_back(make_echo_checker());
  } else if (workload == "unique-ids") {
    list.push_back(make_unique_ids_checker());
  } else if (workload == "broadcast" || workload == "g-set") {
    list.push_back(after_final_reads("set-full", check_set));
    stricter = with_every_final_read(check_set_strictly);
  } else if (workload.ends_with("-counter")) {
    list.push_back(make_final_counter_checker());
    stricter = with_every_final_read(check_of(make_crdt_counter_checker()));
  } else if (workload == "lin-kv") {
    list.push_back(make_linearizable_register_checker(
        {.initial = {}, .failed_cas = FailedCas::kNothing, .nil_read = NilRead::kNothing, .kind = {}}));
    stricter = check_register_strictly;
  } else if (workload == "kafka") {
    list.push_back(after_final_reads("kafka-log-drained", check_drained_log));
    stricter = check_of(after_final_reads("committed-offsets", check_committed_offsets));
  } else {
    stricter = add_transaction_checkers(workload == "txn-list-append", options.consistency_models, list);
  }
  if (stricter) list.push_back(second_opinion(std::move(stricter), options.strict));
  AvailabilityLimits limits;
  limits.ok_fraction = options.availability;
  if (options.availability > 0) list.push_back(make_patient_availability_checker(limits));
  return list;
}

}  // namespace ordeal
