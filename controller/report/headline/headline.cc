#include "controller/report/headline/headline.h"

#include "checkers/detail_members.h"
#include "checkers/queries/query_step.h"
#include "common/text_parts.h"
#include "controller/report/headline/lock_tale.h"
#include "controller/report/headline/loss_tale.h"
#include "controller/report/headline/named_kind.h"
#include "controller/report/headline/outage_tale.h"
#include "controller/report/headline/register_kind.h"
#include "controller/report/headline/register_tale.h"
#include "controller/report/headline/situation.h"
#include "controller/report/headline/subject.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <limits>
#include <set>
#include <utility>

namespace ordeal::report {
namespace {

constexpr std::size_t kNever = std::numeric_limits<std::size_t>::max();

std::string capitalised(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

void add_sentence(std::string& text, const std::string& sentence) {
  text += (text.ends_with('.') ? " " : ". ") + sentence;
}

/// The keys that transactions contradict each other on, where the witness itself has none.
std::string keys_of(const Witness& witness) {
  constexpr std::size_t kKeysMax = 3;
  if (!witness.key.is_nil()) return value_words(witness.key);
  std::set<std::string> keys;
  for (const WitnessEdge& edge : witness.edges) {
    if (!edge.key.is_nil()) keys.insert(value_words(queries::row_of_key(edge.key)));
  }
  return keys.size() > kKeysMax ? "" : join_words({keys.begin(), keys.end()});
}

class Writer {
 public:
  Writer(const HistoryTable& history, std::vector<FaultRecord> faults,
         const std::vector<LeaderInterval>& leaders, std::uint32_t nodes, std::string_view key_noun)
      : history_(history),
        leaders_(leaders),
        nodes_(nodes),
        key_noun_(key_noun),
        faults_(std::move(faults)),
        situation_(history, faults_, leaders_, nodes) {}

  Headline write(const Subject& subject) {
    follow(subject);
    if (!write_outage(subject) && !write_register(subject) && !write_object(subject) &&
        !write_lock(subject) && !write_loss(subject) && !write_queue_loss(subject))
      write_named(subject);
    return std::move(headline_);
  }

 private:
  void follow(const Subject& subject) {
    record_subject(history_, subject, headline_);
    if (subject.witness != nullptr) headline_.key = subject.witness->key;
    shown_ = answer_of(subject);
  }

  /// The position of the offending operation's last event.
  [[nodiscard]] std::size_t answer_of(const Subject& subject) const {
    if (subject.witness == nullptr) return came_to_light(subject);
    const WitnessStep* step = offending_step(history_, *subject.witness);
    return step == nullptr ? kNever : step->complete.value_or(step->invoke);
  }

  /// False: it is no outage, or one of a limit that says all by itself.
  bool write_outage(const Subject& subject) {
    if (subject.finding->checker != "availability") return false;
    const auto tale = tell_outage(read_outages(subject.finding->details), faults_, nodes_);
    if (!tale) return false;
    // The tale is of the first crash or outage, and witnesses are in order of time.
    const std::vector<Witness>& witnesses = subject.finding->witnesses;
    const auto witness = std::ranges::find(witnesses, tale->anomaly, &Witness::anomaly);
    follow({subject.finding, witness == witnesses.end() ? nullptr : &*witness});
    headline_.kind = tale->kind;
    place(tale->at);
    headline_.node = tale->node;
    // The tale names the faults. Nobody leads where nobody serves, whatever they say.
    compose_sentence("", tale->text);
    return true;
  }

  /// False: it shows no write to a set or a list to be lost.
  bool write_loss(const Subject& subject) {
    if (subject.witness == nullptr || shown_ >= history_.size()) return false;
    const std::optional<LostWrite> loss = find_lost_write(history_, *subject.finding, *subject.witness);
    if (!loss) return false;
    headline_.kind = "lost write";
    headline_.key = loss->key;
    if (!loss->of_witness) headline_.witness.reset();
    std::vector<std::size_t> others = loss->context;
    if (loss->of_witness)
      others.insert(others.end(), headline_.operations.begin(), headline_.operations.end());
    record_operations(history_, loss->reader, others, headline_);
    place(loss->missed);
    // The faults that matter are those of the write, not those of the read that missed it.
    headline_.faults = situation_.in_force(history_.time(loss->known));
    std::string text = tell_loss(history_, *loss, faults_, nodes_);
    if (const std::string_view kind = named_kind(history_, *subject.witness).kind; kind != headline_.kind)
      add_sentence(text, fmt::format("The checker reports it as: {}", kind));
    compose_sentence(loss->key.is_nil() ? "" : value_words(loss->key), text);
    return true;
  }

  /// False: no queue has lost a value. No read shows when it did, so any fault after the enqueue may be the
  /// cause.
  bool write_queue_loss(const Subject& subject) {
    const Finding& finding = *subject.finding;
    if (!finding.checker.ends_with("-queue") || subject.witness == nullptr ||
        subject.witness->anomaly != "lost" || shown_ >= history_.size())
      return false;
    headline_.kind = "lost write";
    place(shown_);
    std::string text = subject.witness->summary.empty() ? subject.witness->why : subject.witness->summary;
    if (const std::string since = situation_.since(history_.time(shown_)); !since.empty())
      add_sentence(text, since);
    if (const std::int64_t count = detail_number(finding.details, "lost"); count > 1)
      add_sentence(text, fmt::format("In total, {} values were lost", count_words(count)));
    compose_sentence(keys_of(*subject.witness), text);
    return true;
  }

  struct RegisterCase {
    Subject subject;
    std::vector<RegisterOperation> operations;
    RegisterViolation violation;
  };

  [[nodiscard]] std::optional<RegisterCase> register_case(const Subject& subject) const {
    const std::size_t shown = answer_of(subject);
    if (shown >= history_.size()) return std::nullopt;
    std::vector<RegisterOperation> operations = register_operations(history_, shown);
    if (subject.witness != nullptr) mark_witnessed(*subject.witness, operations);
    const auto guilty = std::ranges::find_if(
        operations, [&](const RegisterOperation& each) { return each.row.complete == shown; });
    if (guilty == operations.end()) return std::nullopt;
    const auto violation =
        classify(operations, static_cast<std::size_t>(guilty - operations.begin()), situation_, nodes_);
    if (!violation) return std::nullopt;
    return RegisterCase{subject, std::move(operations), *violation};
  }

  /// By the anomaly, because a checker that is made of others has a name of its own.
  static bool is_non_linearizable(const Subject& subject) {
    return subject.witness != nullptr && subject.witness->anomaly == "non-linearizable";
  }

  /// False: it is about no register.
  bool write_register(const Subject& subject) {
    const std::string& checker = subject.finding->checker;
    if (checker != "linearizable" && checker != "live" && !is_non_linearizable(subject)) return false;
    // An own model explains itself, and its reads and writes need not be those of a register.
    if (subject.witness != nullptr && subject.witness->is_of_own_model) return false;
    std::optional<RegisterCase> found = register_case(subject);
    if (!found) return false;
    // A key that is soon written again hides a loss, which another key may show.
    for (const Witness& witness : subject.finding->witnesses) {
      if (found->violation.kind != RegisterKind::kStaleOrLost) break;
      std::optional<RegisterCase> other = register_case({subject.finding, &witness});
      if (other && other->violation.kind == RegisterKind::kLostWrite) found = std::move(other);
    }
    follow(found->subject);
    const RegisterOperation& answer = found->operations[found->violation.answer];
    if (const auto context = context_of(found->operations, found->violation); !context.empty())
      record_operations(history_, answer.row.invoke, context, headline_);
    const RegisterTale tale = tell(found->operations, found->violation, situation_);
    headline_.key = history_.pool().value(history_.key(answer.row.invoke));
    headline_.kind = to_text(found->violation.kind);
    place(answer.row.complete);
    compose(headline_.key.is_nil() ? "" : value_words(headline_.key), tale);
    return true;
  }

  /// Of an object that has no words of its own for what is wrong. False: it is about none.
  bool write_object(const Subject& subject) {
    if (!is_non_linearizable(subject)) return false;
    const std::vector<WitnessStep>& steps = subject.witness->stuck;
    const auto guilty = std::ranges::find_if(
        steps, [&](const WitnessStep& step) { return !step.bystander && step.complete == shown_; });
    if (guilty == steps.end() || shown_ >= history_.size()) return false;
    const Op invoke = history_.op(guilty->invoke);
    const Op complete = history_.op(shown_);
    place(shown_);
    const std::vector<WitnessStep>& before = subject.witness->longest;
    const std::string& reason = subject.witness->summary;
    const bool locked = !subject.witness->is_of_own_model && invoke.f == "acquire" && !before.empty() &&
                        before.back().invoke < history_.size() &&
                        history_.f_text(before.back().invoke) == "acquire";
    headline_.kind = locked ? "double lock" : "linearizability violation";
    const std::string tale =
        locked ? fmt::format("process {} got the lock while process {} held it", invoke.process,
                             history_.process(before.back().invoke))
               : fmt::format("no legal order of the operations explains the result of {} by process {}",
                             operation_words(invoke, &complete), invoke.process);
    compose(keys_of(*subject.witness),
            {.text = reason.empty() ? tale : fmt::format("{}: {}", tale, reason), .told = {}});
    return true;
  }

  /// False: it is about no lock.
  bool write_lock(const Subject& subject) {
    if (!subject.finding->checker.starts_with("lock-") || subject.witness == nullptr ||
        shown_ >= history_.size())
      return false;
    const auto tale = tell_of_lock(history_, *subject.witness, faults_, !leaders_.empty());
    if (!tale) return false;
    headline_.kind = tale->kind;
    place(shown_);
    // The tale names the faults that matter, which are mostly over by then.
    compose_sentence(keys_of(*subject.witness), tale->text);
    return true;
  }

  void write_named(const Subject& subject) {
    const Finding& finding = *subject.finding;
    const Witness* witness = subject.witness;
    NamedKind known = witness == nullptr ? named_kind(finding.anomaly) : named_kind(history_, *witness);
    if (known.kind.empty()) known = named_kind(finding.checker);
    // Where each key is a database, only the checker's sentence tells the database from the keys within it.
    if (finding.details.find("invalid-keys") != nullptr) known = {};
    const std::string& why = witness != nullptr && !witness->why.empty() ? witness->why : finding.why;
    const std::string& summary = witness == nullptr ? finding.summary : witness->summary;
    const std::string& sentence = known.kind.empty() || summary.empty() ? why : summary;
    // The name of Maelstrom's stricter check says nothing of what it found.
    const std::string unnamed = finding.checker == "second-opinion" && witness != nullptr
                                    ? replace_all(witness->anomaly, "-", " ") + " anomaly"
                                    : finding.checker + " violation";
    headline_.kind = known.kind.empty() ? unnamed : std::string(known.kind);
    if (shown_ < history_.size()) {
      place(shown_);
    } else if (const auto time = integer_member(finding.details, "time_ns")) {
      place(nanoseconds(*time));
    }
    std::string tale = known.tale.empty() || finding.checker == "races" ? sentence : std::string(known.tale);
    if (known.with_detail) tale += " (" + sentence + ")";
    if (finding.checker == "availability" && witness != nullptr &&
        (witness->anomaly == "kind-not-recovered" || witness->anomaly == "node-not-recovered"))
      add_sentence(tale, "If the system is only slow, raise expect.recovery");
    // A write may go wrong long after its answer, and the sentence names the faults of that time.
    if (finding.checker == "footprints") {
      add_sentence(tale, capitalised(finding.why));
      return compose_sentence("", tale);
    }
    // Their sentences name the fault.
    if (finding.checker == "background-work" || finding.checker == "command-recovery" ||
        finding.checker == "test-command" || finding.checker == "check" || finding.checker == "races")
      return compose_sentence("", tale);
    // A checker program gives its own account.
    compose(witness == nullptr ? "" : keys_of(*witness), {.text = tale, .told = {}},
            /*names_earlier_faults=*/witness != nullptr);
  }

  /// When and where the answer was given, and what was broken then.
  void place(std::size_t answer) {
    headline_.node = history_.node(answer);
    if (history_.has_times()) place(history_.time(answer));
  }

  void place(Duration time) {
    headline_.time = time;
    headline_.faults = situation_.in_force(*headline_.time);
    if (const auto leader = situation_.leader(*headline_.time)) headline_.leader = leader->node;
  }

  /// Adds who led and what else was broken, as far as the tale has not said so.
  void compose(const std::string& key, const RegisterTale& tale, bool names_earlier_faults = false) {
    std::string text = tale.text;
    if (headline_.time) {
      // Who is cut off leads nobody, whatever it says.
      const bool leads =
          headline_.leader != kNoNode && !situation_.cut_off_since(headline_.leader, *headline_.time);
      if (leads && !tale.names_leader) {
        const std::string leader = node_name(headline_.leader);
        add_sentence(text, tale.deposed ? leader + " had taken over" : "The leader was " + leader);
      }
      const std::string others = situation_.others(tale.told, *headline_.time);
      if (!others.empty()) add_sentence(text, "At that time, " + others);
      const bool calm = !faults_.empty() && situation_.calm(*headline_.time);
      // Without probes, the tale itself names no fault.
      const bool is_untold = others.empty() && std::ranges::all_of(faults_, &FaultRecord::is_possible);
      const bool was_open = (calm || is_untold) && was_open_during_fault();
      if (calm || was_open)
        add_sentence(text, was_open ? "An operation was open during a fault" : "No fault was active");
      // What is said of the faults of that moment reads as the cause, which may as well lie earlier.
      const bool suggests_cause =
          !tale.explains && (calm || is_untold || !others.empty() || !tale.told.empty());
      if (const std::string earlier = situation_.earlier(*headline_.time);
          (suggests_cause || names_earlier_faults) && !earlier.empty())
        add_sentence(text, earlier);
    }
    compose_sentence(key, text);
  }

  /// Of those that the headline lists.
  [[nodiscard]] bool was_open_during_fault() const {
    return std::ranges::any_of(headline_.operations, [&](std::size_t invoke) {
      const std::optional<std::size_t> end =
          invoke < history_.size() ? completion_of(history_, invoke) : std::nullopt;
      return end && situation_.had_fault(history_.time(invoke), history_.time(*end));
    });
  }

  /// Damage may show long after its fault is over, and the history does not tell which damage shows.
  void add_damage(std::string& text) const {
    constexpr std::size_t kToldMax = 2;
    std::vector<std::string> sentences;
    for (const FaultRecord& fault : faults_) {
      const std::string damage = describe_damage(fault);
      const Duration when =
          fault.is(FaultShape::kDiskRestore) ? fault.stop_asked.value_or(fault.from()) : fault.from();
      if (!damage.empty() && when <= headline_.time.value_or(when))
        sentences.push_back(fmt::format("At {}, a fault {}", short_moment(when), damage));
    }
    if (sentences.size() > kToldMax)
      sentences = {fmt::format("{} faults had damaged files", sentences.size())};
    for (const std::string& sentence : sentences) add_sentence(text, sentence);
    const auto is_strict_loss = [&](const FaultRecord& fault) {
      return fault.began && fault.traits().loses_unsynced && fault.shape == to_text(PowerShape::kStrict) &&
             fault.from() <= headline_.time.value_or(fault.from());
    };
    if (std::ranges::any_of(faults_, is_strict_loss))
      add_sentence(text,
                   "A strict power loss had kept only what POSIX promises, so this may happen only on some "
                   "file systems");
  }

  void compose_sentence(const std::string& key, const std::string& tale) {
    std::string text = capitalised(headline_.kind);
    // A number alone reads as a value.
    const bool is_number = key.find_first_of("-0123456789") == 0;
    const std::string_view noun = key.find(" and ") == std::string::npos ? "key " : "keys ";
    if (!key.empty()) text += fmt::format(" of {}{}", is_number ? noun : key_noun_, key);
    if (headline_.time) text += " at " + short_moment(*headline_.time);
    text += ": " + tale;
    add_damage(text);
    headline_.text = printable(text);
    // Keys and values may have any.
    std::ranges::replace_if(
        headline_.text, [](char c) { return c == '\n' || c == '\t'; }, ' ');
    if (!headline_.text.ends_with('.')) headline_.text += '.';
  }

  const HistoryTable& history_;
  const std::vector<LeaderInterval>& leaders_;
  const std::uint32_t nodes_;
  const std::string_view key_noun_;
  const std::vector<FaultRecord> faults_;
  const Situation situation_;
  Headline headline_;
  std::size_t shown_ = kNever;  ///< position of the answer that showed the violation
};

}  // namespace

Headline make_headline(const HistoryTable& history, const std::vector<Finding>& findings,
                       const std::vector<LeaderInterval>& leaders, std::uint32_t nodes,
                       std::string_view key_noun) {
  const Subject subject = choose_subject(findings);
  if (subject.finding == nullptr) return {};
  return Writer(history, faults_of(history), leaders, nodes, key_noun).write(subject);
}

std::string headline_without_faults(const HistoryTable& history, const std::vector<Finding>& findings,
                                    const std::vector<LeaderInterval>& leaders, std::uint32_t nodes) {
  const Subject subject = choose_subject(findings);
  return subject.finding == nullptr ? "" : Writer(history, {}, leaders, nodes, "").write(subject).text;
}

}  // namespace ordeal::report
