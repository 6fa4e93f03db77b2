#include "checkers/driver/driver.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <exception>
#include <map>
#include <mutex>
#include <numeric>
#include <optional>
#include <thread>

#include "checkers/consistency/consistency.h"
#include "checkers/driver/budget_clock.h"
#include "checkers/driver/fitting_models.h"
#include "checkers/driver/models.h"
#include "checkers/final_reads.h"
#include "checkers/formats/json_text.h"
#include "checkers/keyed_checker.h"
#include "checkers/minimise.h"
#include "checkers/queries/query_excerpt.h"
#include "checkers/queries/query_history.h"
#include "checkers/simple/leave_out.h"
#include "checkers/transactions/table_history.h"
#include "common/check.h"

namespace ordeal {
namespace {

using Clock = std::chrono::steady_clock;

constexpr const char* kEndedByLimit = "the check did not finish";

double seconds_since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

unsigned thread_count(const CheckLimits& limits) {
  if (limits.threads > 0) return limits.threads;
  return std::max(1U, std::thread::hardware_concurrency());
}

/// Runs `work(i)` for each i of `order`, which says which are begun first; several at once. What one of them
/// throws, such as for lack of memory, is thrown again here once all have stopped.
void for_each_on_threads(const std::vector<std::size_t>& order, unsigned threads,
                         const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next = 0;
  std::mutex mutex;
  std::exception_ptr thrown;
  const auto loop = [&] {
    try {
      for (std::size_t i = next++; i < order.size(); i = next++) work(order[i]);
    } catch (...) {
      next = order.size();
      const std::lock_guard<std::mutex> lock(mutex);
      thrown = std::current_exception();
    }
  };
  std::vector<std::thread> others;
  const std::size_t useful = std::min<std::size_t>(threads, order.size());
  try {
    for (std::size_t i = 1; i < useful; ++i) others.emplace_back(loop);
  } catch (const std::exception&) {
    // Ignored: the threads that could be started do the work of all.
  }
  loop();
  for (std::thread& thread : others) thread.join();
  if (thrown) std::rethrow_exception(thrown);
}

/// The largest first: a large key that begins last would keep the other cores waiting.
std::vector<std::size_t> by_size(const std::vector<KeySlice>& slices) {
  std::vector<std::size_t> order(slices.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return slices[a].operations.size() > slices[b].operations.size();
  });
  return order;
}

bool has_proofs(const Checker& checker) {
  const auto* prover = dynamic_cast<const HistoryProver*>(&checker);
  return prover != nullptr ? prover->has_proofs() : dynamic_cast<const KeyedChecker*>(&checker) != nullptr;
}

Error no_proofs(std::string_view model) {
  return {ErrorCode::kUnsupported,
          fmt::format("certificates are not available for the model \"{}\". They exist for the linearizable "
                      "models, such as registers and sets, and for repeatable-read, snapshot-isolation and "
                      "stronger levels without an initial value",
                      model)};
}

Status check_provable(const HistoryTable& history) {
  if (!queries::is_of_queries(history, history.operations())) return {};
  return Error{ErrorCode::kUnsupported,
               "certificates are not available for histories of queries, because ordeal-verify knows no "
               "predicates"};
}

/// Whether a history has parts that say something by themselves.
bool can_minimise(const Checker& checker) {
  return dynamic_cast<const KeyedChecker*>(&checker) != nullptr ||
         dynamic_cast<const HistoryProver*>(&checker) != nullptr || can_leave_out(checker.name());
}

Error not_minimisable(std::string_view model) {
  return {ErrorCode::kUnsupported,
          fmt::format("histories cannot be minimised for the model \"{}\", because part of a history "
                      "can be invalid even if the whole history is valid",
                      model)};
}

/// What is wrong with what is asked for besides the verdict.
Status check_extras(const std::string& model, const CheckOptions& options) {
  if (model == kOwnModel && !options.checkers.empty()) {
    if (!options.prove) return {};
    return Error{ErrorCode::kUnsupported,
                 "certificates are not available for an own model, because ordeal-verify knows only the "
                 "built-in ones"};
  }
  const Result<std::unique_ptr<Checker>> checker = make_model_checker(model);
  if (!checker.ok()) return checker.error();
  if (options.prove && !has_proofs(**checker)) return no_proofs((*checker)->name());
  if (!options.minimise || can_minimise(**checker)) return {};
  return not_minimisable((*checker)->name());
}

/// Keys that are judged at the same time share the memory.
Budget budget_of_a_key(Budget budget, std::size_t keys, unsigned threads) {
  budget.bytes_max /= std::clamp<std::uint64_t>(keys, 1, threads);
  return budget;
}

/// A limit ends the check of one key, so that a violation of another is kept.
Finding check_keys(const KeyedChecker& checker, const HistoryTable& history, const BudgetClock& clock,
                   unsigned threads) {
  const std::vector<KeySlice> slices = split_by_key(history);
  std::vector<KeyFinding> findings(slices.size());
  const Budget budget = budget_of_a_key(clock.budget(), slices.size(), threads);
  for_each_on_threads(by_size(slices), threads, [&](std::size_t i) {
    if (!clock.enforce([&] { findings[i] = checker.check_key(history, slices[i], budget); }))
      findings[i].why = kEndedByLimit;
  });
  return checker.combine(slices, findings);
}

/// Whether this history can give what is asked for besides the verdict: said before a check that may take
/// long.
Status check_fitness(const CheckReport& report, const CheckOptions& options) {
  if (options.needs_times && report.transactions) {
    return Error{ErrorCode::kUnsupported,
                 fmt::format("cannot draw a timeline, because histories in the format {} have no timestamps. "
                             "Record the history as JSON lines or EDN",
                             to_text(report.format))};
  }
  if (options.prove && report.transactions)
    return Error{ErrorCode::kUnsupported,
                 "certificates are not available for formats that hold only transactions, without "
                 "invocations and completions"};
  if (Status fit = options.prove ? check_provable(report.history) : Status(); !fit.ok()) return fit;
  return check_extras(report.model, options);
}

/// Faults alone are nothing to judge, but to Knossos, whose reading `cas-register` is, they are valid.
bool can_be_judged(const HistoryTable& history, std::string_view model) {
  if (model == "cas-register") return !history.empty();
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess) return true;
  }
  return false;
}

/// The same as operations().size(), without the memory for them.
std::size_t count_operations(const HistoryTable& history) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess)
      count += static_cast<std::size_t>(history.type(i) == OpType::kInvoke);
  }
  return count;
}

/// For who named no model, and whose history is of no register.
void add_model_note(CheckReport& report) {
  if (report.model != "register" || report.verdict() != Verdict::kUnknown) return;
  const HistoryTable& history = report.history;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const std::string& f = history.f_text(i);
    if (history.process(i) == kNemesisProcess || f == "read" || f == "write" || f == "cas") continue;
    report.notes.push_back(
        fmt::format("no model was given, so the history was checked as a {}, which has no {}. {}",
                    report.model, f, suggest_models(history)));
    return;
  }
}

/// An operation that was never answered tests nothing. A history of only those is unknown, as it is to Elle.
/// To Knossos, whose reading `cas-register` is, it is valid.
void require_answers(const HistoryTable& history, std::string_view model, Finding& finding) {
  if (finding.checker == "availability") return;    // It measures just that.
  std::vector<std::optional<std::size_t>> invoked;  // by name: one of its invocations
  std::vector<char> answered;                       // not bits, which are slow to test for every event
  for (std::size_t i = 0; i < history.size(); ++i) {
    const std::size_t f = history.f(i);
    if ((f < answered.size() && answered[f] != 0) || history.process(i) == kNemesisProcess) continue;
    if (f >= invoked.size()) {
      invoked.resize(f + 1);
      answered.resize(f + 1);
    }
    invoked[f] = i;
    if (history.type(i) == OpType::kOk) answered[f] = 1;
  }
  std::vector<Value> never;
  for (std::size_t f = 0; f < invoked.size(); ++f) {
    if (invoked[f] && answered[f] == 0) never.emplace_back(history.f_text(*invoked[f]));
  }
  if (never.empty()) return;
  finding.unchecked.push_back(
      {"operation-never-ok", fmt::format("a successful {}, because the history has none", name_keys(never))});
  if (finding.verdict != Verdict::kValid || model == "cas-register" || std::ranges::count(answered, 1) > 0)
    return;
  finding.verdict = Verdict::kUnknown;
  finding.why =
      fmt::format("none of the {} operations succeeded, so the history shows nothing about consistency",
                  history.operations().size());
}

/// The first answer of a register, if it is of what nobody had asked it to hold, and nothing else had been
/// written for certain.
std::optional<std::size_t> find_initial_read(const HistoryTable& history, Cell key) {
  std::vector<Value> written;
  std::map<ProcessId, std::size_t> invoked;
  std::size_t over = history.size();  // the first write that was
  for (std::size_t i = 0; i < history.size(); ++i) {
    const ProcessId process = history.process(i);
    if (process == kNemesisProcess || history.key(i).bits != key.bits) continue;
    if (history.f_text(i) == kPackedOperation) return std::nullopt;  // Its key is not that of a register.
    const Value value = history.pool().value(history.value(i));
    const bool ok = history.type(i) == OpType::kOk;
    if (history.type(i) == OpType::kInvoke) {
      invoked[process] = i;
      const Value::List* pair = history.f_text(i) == "cas" ? value.as_list() : nullptr;
      written.push_back(pair != nullptr && !pair->empty() ? Value(pair->back()) : value);
    } else if (ok && history.f_text(i) != "read") {
      over = std::min(over, i);
    } else if (ok) {
      const bool initial =
          !value.is_nil() && invoked[process] < over && std::ranges::find(written, value) == written.end();
      return initial ? std::optional(i) : std::nullopt;
    }
  }
  return std::nullopt;
}

/// For whose registers hold something before anybody writes: nobody guesses how to say so.
void add_initial_note(CheckReport& report) {
  const bool takes_initial = report.model == "register" || report.model == "cas-register";
  const bool level = !report.transactions && make_consistency_checker(report.model) != nullptr;
  if ((!takes_initial && !level) || report.verdict() != Verdict::kInvalid) return;
  const HistoryTable& history = report.history;
  for (const Witness& witness : report.findings.front().witnesses) {
    if (witness.stuck.empty()) continue;
    const auto read = find_initial_read(history, history.key(witness.stuck.front().invoke));
    if (!read) continue;
    const Value found = history.pool().value(history.value(*read));
    report.notes.push_back(
        fmt::format("operation {} read {} before any operation wrote it. If this is the initial value of "
                    "every key, pass --model '{}:{}'",
                    history.number(*read), to_text(found), report.model, print_json(found)));
    return;
  }
}

/// People name the property, and mean that of a register.
bool names_linearizability(std::string_view model) {
  return model == "linearizable" || model == "linearizability";
}

std::string model_meant(const std::string& model, HistoryFormat format) {
  if (names_linearizability(model)) return "register";
  return model.empty() ? std::string(usual_model(format)) : model;
}

/// `check` may be ended by a limit.
Finding within_limits(std::string_view checker, const BudgetClock& clock,
                      const std::function<Finding()>& check) {
  Finding finding{std::string(checker), Verdict::kUnknown, kEndedByLimit, {}, {}};
  // Ignored: the finding then stays unknown.
  static_cast<void>(clock.enforce([&] { finding = check(); }));
  clock.explain(finding);
  return finding;
}

Finding judge(const Checker& checker, const HistoryTable& history, const BudgetClock& clock,
              unsigned threads) {
  const auto* keyed = dynamic_cast<const KeyedChecker*>(&checker);
  if (keyed == nullptr)
    return within_limits(checker.name(), clock, [&] { return checker.check(history, clock.budget()); });
  Finding finding = check_keys(*keyed, history, clock, threads);
  clock.explain(finding);
  return finding;
}

Error needs_timestamps(std::string_view model, HistoryFormat format) {
  return invalid_argument(
      fmt::format("model \"{}\" needs a history with timestamps, but the format {} holds only "
                  "transactions. Choose a consistency level such as causal-convergence",
                  model, to_text(format)));
}

Finding nothing_checked(const Checker& checker) {
  return {std::string(checker.name()),
          Verdict::kUnknown,
          "the history has no operations: nothing was checked",
          {},
          {}};
}

/// Not check_history: what was loaded is known to be well-formed.
Finding judge_loaded(const Checker& checker, std::string_view model, const LoadedHistory& loaded,
                     const CheckLimits& limits) {
  Finding finding =
      judge(checker, loaded.history, BudgetClock(limits, loaded.history.bytes()), thread_count(limits));
  require_final_reads(loaded.history, finding);
  require_answers(loaded.history, model, finding);
  finding.unchecked.insert(finding.unchecked.end(), loaded.unchecked.begin(), loaded.unchecked.end());
  return finding;
}

}  // namespace

Verdict CheckReport::verdict() const {
  Verdict verdict = findings.empty() ? Verdict::kUnknown : Verdict::kValid;
  for (const Finding& finding : findings) verdict = worst(verdict, finding.verdict);
  return verdict;
}

std::vector<Finding> check_history(const HistoryTable& history,
                                   const std::vector<std::unique_ptr<Checker>>& checkers,
                                   const CheckLimits& limits) {
  ORDEAL_CHECK(history.check_well_formed().ok());
  const BudgetClock clock(limits, history.bytes());
  std::vector<Finding> findings;
  for (const std::unique_ptr<Checker>& checker : checkers)
    findings.push_back(judge(*checker, history, clock, thread_count(limits)));
  return findings;
}

Result<std::vector<KeyProof>> prove_history(const HistoryTable& history, const Checker& checker,
                                            const CheckLimits& limits) {
  ORDEAL_CHECK(history.check_well_formed().ok());
  if (!has_proofs(checker)) return no_proofs(checker.name());
  if (Status fit = check_provable(history); !fit.ok()) return fit.error();
  const BudgetClock clock(limits, history.bytes());
  if (const auto* prover = dynamic_cast<const HistoryProver*>(&checker))
    return std::vector<KeyProof>{prover->prove(history, clock.budget())};
  const auto* keyed = dynamic_cast<const KeyedChecker*>(&checker);
  const std::vector<KeySlice> slices = split_by_key(history);
  const Budget budget = budget_of_a_key(clock.budget(), slices.size(), thread_count(limits));
  std::vector<std::optional<Result<KeyProof>>> made(slices.size());
  for_each_on_threads(by_size(slices), thread_count(limits),
                      [&](std::size_t i) { made[i] = keyed->prove_key(history, slices[i], budget); });
  std::vector<KeyProof> proofs;
  for (std::optional<Result<KeyProof>>& proof : made) {
    if (!proof->ok()) return proof->error();
    proofs.push_back(**std::move(proof));
  }
  // As in KeyedChecker::combine.
  const bool undecided = std::ranges::any_of(
      proofs, [](const KeyProof& proof) { return proof.key.is_nil() && proof.verdict == Verdict::kUnknown; });
  for (KeyProof& proof : proofs) {
    if (undecided) proof.verdict = Verdict::kUnknown;
  }
  return proofs;
}

Result<Finding> check_loaded(const LoadedHistory& loaded, const std::string& model,
                             const CheckLimits& limits) {
  const std::string name = model_meant(model, loaded.format);
  Result<std::unique_ptr<Checker>> checker = make_model_checker(name);
  if (!checker.ok()) return checker.error();
  const std::optional<TransactionTable>& transactions = loaded.transactions;
  if (transactions ? transactions->access_count() == 0 : !can_be_judged(loaded.history, name))
    return nothing_checked(**checker);
  const bool guessed = name == "register" && model != name;
  const std::optional<std::string> no_register =
      transactions || !guessed ? std::nullopt : find_no_register(loaded.history);
  if (no_register) {
    return Finding{.checker = std::string((*checker)->name()),
                   .verdict = Verdict::kUnknown,
                   .why = fmt::format("no {} was given, and the operations do not fit a {}: {}. {}",
                                      model.empty() ? "model" : "object", name, *no_register,
                                      suggest_models(loaded.history)),
                   .witnesses = {},
                   .details = {}};
  }
  if (!transactions) return judge_loaded(**checker, name, loaded, limits);
  const bool is_level = find_level_traits(name).has_value();
  if (!is_level && find_level_traits((*checker)->name()))
    return invalid_argument(
        fmt::format("the format {} has its own initial value. Name the level alone", to_text(loaded.format)));
  if (!is_level) return needs_timestamps(name, loaded.format);
  const BudgetClock clock(limits, transactions->bytes());
  return within_limits(name, clock,
                       [&] { return *check_register_level(name, *transactions, clock.budget()); });
}

Result<Finding> check_loaded(const LoadedHistory& loaded, const Checker& own_model,
                             const CheckLimits& limits) {
  if (loaded.transactions) return needs_timestamps(kOwnModel, loaded.format);
  return can_be_judged(loaded.history, kOwnModel) ? judge_loaded(own_model, kOwnModel, loaded, limits)
                                                  : nothing_checked(own_model);
}

namespace {

Result<History> minimise_key(const HistoryTable& history, const KeyedChecker& checker, const Finding& finding,
                             const Budget& budget) {
  std::vector<KeyProof> proofs;
  for (const KeySlice& slice : split_by_key(history)) {
    if (!finding.witnesses.empty() && slice.key != finding.witnesses.front().key) continue;
    Result<KeyProof> proof = checker.prove_key(history, slice, budget);
    if (!proof.ok()) return proof.error();
    proofs.push_back(*std::move(proof));
  }
  return minimise(history, proofs);
}

/// A part that is invalid by itself, and from which little or nothing can be left out. Empty when none was
/// found within the limits.
Result<History> minimise_by(const CheckReport& report, const HistoryTable& checked, const Checker& checker,
                            Finding finding, const CheckLimits& limits) {
  const BudgetClock clock(limits, checked.bytes());
  const HistoryTable made = report.transactions ? to_history_table(*report.transactions) : HistoryTable();
  const HistoryTable& history = report.transactions ? made : checked;
  if (report.transactions) {
    // Of transactions alone, the witness names lines and not positions.
    const Witness wanted = finding.witnesses.empty() ? Witness() : finding.witnesses.front();
    finding = checker.check(history, clock.budget());
    std::stable_partition(finding.witnesses.begin(), finding.witnesses.end(), [&](const Witness& witness) {
      return witness.anomaly == wanted.anomaly && witness.key == wanted.key;
    });
  }
  if (finding.verdict != Verdict::kInvalid) return History();
  if (finding.witnesses.size() > 1) finding.witnesses.resize(1);
  if (const auto* keyed = dynamic_cast<const KeyedChecker*>(&checker))
    return minimise_key(history, *keyed, finding, clock.budget());
  if (dynamic_cast<const HistoryProver*>(&checker) == nullptr)
    return leave_out(history, checker, finding, clock.budget());
  if (queries::is_of_queries(history, history.operations()))
    return queries::minimise_queries(history, checker, finding, clock.budget()).value_or(History());
  return minimise_level(history, checker, finding, clock.budget()).value_or(History());
}

}  // namespace

Status check_minimisable(const std::string& model) {
  if (model == kOwnModel) return {};
  const auto checker = make_model_checker(model_meant(model, HistoryFormat::kJsonl));
  if (!checker.ok()) return checker.error();
  return can_minimise(**checker) ? Status() : Status(not_minimisable((*checker)->name()));
}

Result<History> minimise_finding(const CheckReport& report, const HistoryTable& history,
                                 const Finding& finding, const CheckOptions& options) {
  const Finding& first = report.findings.front();
  const bool given = !options.checkers.empty() && !report.transactions;
  if (given) {
    for (const std::unique_ptr<Checker>& checker : options.checkers) {
      if (checker->name() == finding.checker && can_minimise(*checker))
        return minimise_by(report, history, *checker, finding, options.limits);
    }
    return minimise_by(report, history, *options.checkers.front(), first, options.limits);
  }
  const Result<std::unique_ptr<Checker>> checker =
      make_model_checker(report.transactions ? level_without_times(report.model) : report.model);
  if (!checker.ok()) return checker.error();
  return minimise_by(report, history, **checker, finding.checker == first.checker ? finding : first,
                     options.limits);
}

Result<CheckReport> check_file(const std::string& path, const CheckOptions& options) {
  const Clock::time_point start = Clock::now();
  // What is wrong with the command is said before a large file is read.
  if (!options.model.empty()) {
    if (Status fit = check_extras(model_meant(options.model, HistoryFormat::kJsonl), options); !fit.ok())
      return fit.error();
  }
  Result<LoadedHistory> loaded =
      load_history_file(path, {.format = options.format, .memory_bytes = options.limits.memory_bytes});
  if (!loaded.ok()) return loaded.error();
  CheckReport report;
  static_cast<LoadedHistory&>(report) = *std::move(loaded);
  if (Status noted = options.is_cut_short ? note_interruption(report.history) : Status(); !noted.ok())
    return noted.error();
  report.model = model_meant(options.model, report.format);
  report.operations =
      report.transactions ? report.transactions->access_count() : count_operations(report.history);
  if (Status fit = check_fitness(report, options); !fit.ok()) return fit.error();
  const Clock::time_point read = Clock::now();
  const bool is_own = options.model == kOwnModel;
  const bool given = !options.checkers.empty() && !report.transactions && report.operations > 0;
  if (is_own || !given) {
    Result<Finding> finding = is_own ? check_loaded(report, *options.checkers.front(), options.limits)
                                     : check_loaded(report, options.model, options.limits);
    if (!finding.ok()) return finding.error();
    report.findings.push_back(*std::move(finding));
  }
  const BudgetClock clock(options.limits, report.history.bytes());
  for (std::size_t i = report.findings.size(); given && i < options.checkers.size(); ++i) {
    report.findings.push_back(
        judge(*options.checkers[i], report.history, clock, thread_count(options.limits)));
    require_final_reads(report.history, report.findings.back());
  }
  if (options.model.empty()) add_model_note(report);
  add_initial_note(report);
  if (options.prove) {
    const Result<std::unique_ptr<Checker>> checker = make_model_checker(report.model);
    Result<std::vector<KeyProof>> proofs = prove_history(report.history, **checker, options.limits);
    if (!proofs.ok()) return proofs.error();
    report.proofs = *std::move(proofs);
  }
  if (options.minimise && report.findings.front().verdict == Verdict::kInvalid) {
    Result<History> small = minimise_finding(report, report.history, report.findings.front(), options);
    if (!small.ok()) return small.error();
    report.minimised = *std::move(small);
  }
  report.seconds_reading = std::chrono::duration<double>(read - start).count();
  report.seconds = seconds_since(start);
  return report;
}

}  // namespace ordeal
