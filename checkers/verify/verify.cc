#include "checkers/verify/verify.h"

#include "checkers/verify/steps.h"

#include <algorithm>
#include <cstdint>
#include <istream>
#include <map>
#include <ostream>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace {

using namespace verify_steps;

constexpr std::size_t kTriedMax = 400'000'000;  // operations that might come next; a byte is kept of each
constexpr std::size_t kOperationsMax = 4000;    // of a part that is tried

// --- The history ---

struct Operation {
  std::int64_t invoke = 0;
  std::int64_t complete = kNever;  // while nobody knows that it was over
  std::int64_t process = 0;
  std::string f;
  json::value key;
  json::value argument;
  bool ok = false;
  bool failed = false;
  json::object completion;  // of what is ok or failed
  json::value answer;

  // What the model makes of it:
  Steps steps;            // none: it says nothing
  bool halves = false;    // see take()
  int turns = 1;          // how often it is still to come in an order
  std::int64_t line = 0;  // the operations of a line keep the order of time
  bool in_part = false;   // that is said to have no order

  std::string name() const { return "operation " + std::to_string(invoke); }
  bool looks() const { return std::ranges::all_of(steps, &Step::looks); }
  [[noreturn]] void refuse() const { throw Refused(name() + " is " + f + ", which the model rejects"); }
};
using Operations = std::map<std::int64_t, Operation>;  // by invocation

/// Whether the line ends before its object, as when the writer was killed.
bool is_cut_off(const std::string& line) {
  boost::system::error_code error;
  json::parse(line, error);
  return error == json::error::incomplete;
}

/// Returns the number of events.
std::int64_t read_history(std::istream& file, Operations& operations) {
  std::int64_t events = 0;
  std::map<std::int64_t, Operation*> open;  // by process
  Operation unknown;                        // the last of a process whose outcome nobody knows
  for (std::string line; std::getline(file >> std::ws, line); ++events) {
    if (file.eof() && is_cut_off(line)) break;
    const std::string where = "line " + std::to_string(events + 1) + " of the history";
    const json::object event = parse_object(line, where);
    const json::value process = member(event, "process");
    const json::value type = member(event, "type");
    if (process == "nemesis") continue;  // faults
    if (!process.is_int64() || !member(event, "f").is_string())
      throw Unreadable(where + " has no process or f");
    Operation*& mine = open[process.get_int64()];
    if ((type == "invoke") != (mine == nullptr) || mine == &unknown)
      throw Unreadable(where + " does not match the previous event of its process");
    if (type == "invoke") {
      mine = &operations[events];
      mine->invoke = events;
      mine->process = process.get_int64();
      mine->f = std::string(member(event, "f").get_string());
      mine->key = member(event, "key");
      mine->argument = member(event, "value");
    } else if (type == "ok" || type == "fail") {
      (type == "ok" ? mine->ok : mine->failed) = true;
      mine->complete = events;
      mine->completion = event;
      mine->answer = member(event, "value");
      mine = nullptr;
    } else {
      if (type != "info") throw Unreadable(where + " has an unknown type");
      mine = &unknown;
    }
  }
  if (file.bad()) throw Unreadable("the history cannot be read");
  return events;
}

// --- What the models mean: the steps of each operation ---

Steps of_register(const Operation& o) {
  if (o.f == "write") return {{"write", "", o.argument}};
  if (o.f == "read" && !o.ok) return {};
  if (o.f == "read") return {{"is", "", o.answer}};
  if (o.f != "cas") o.refuse();
  const json::value &expected = o.argument.at(0), &given = o.argument.at(1);
  if (!o.failed && expected == given) return {{"is", "", given}};
  if (!o.failed) return {{"is", "", expected}, {"write", "", given}};
  // That it met another value is a fact. Who expected what it saw lies.
  if (member(o.completion, "error") != "mismatch") return {};
  if (!o.completion.contains("seen")) return {{"is not", "", expected}};
  const json::value seen = member(o.completion, "seen");
  if (seen == expected) return {{"is impossible", "", nullptr}};
  return {{"is", "", seen}};
}

Steps of_mutex(const Operation& o) {
  if (o.f == "acquire") return {{"is", "", nullptr}, {"write", "", "held"}};
  if (o.f == "release") return {{"is", "", "held"}, {"write", "", nullptr}};
  o.refuse();
}

/// Beside the answer, in it, or the answer itself.
json::value fence_of(const Operation& o) {
  if (o.completion.contains("fence")) return member(o.completion, "fence");
  for (const char* name : {":fence", "fence"})
    if (o.answer.is_object() && o.answer.get_object().contains(name)) return o.answer.get_object().at(name);
  return o.answer;
}

/// The mutex is a list of its holder, as often as it is held.
template <bool kReentrant, bool kFenced>
Steps of_owned_mutex(const Operation& o) {
  if (o.f == "release") return {{"pop", "", o.process}};
  if (o.f != "acquire") o.refuse();
  Steps steps = {{kReentrant ? "is only" : "is", "", kReentrant ? json::value(o.process) : json::value()}};
  if (kFenced) steps.push_back({"fence", "", fence_of(o)});
  steps.push_back({"append", "", o.process});
  return steps;
}

/// Of lists, or of texts.
template <bool kLists>
Steps of_append(const Operation& o) {
  if (o.f == "append" && kLists) return {{"append", "", o.argument}};
  if (o.f == "append" && o.argument == "") return {};
  if (o.f == "append") return {{"join", "", o.argument}};
  const bool reads = o.f == "read" || o.f == "get";
  if (!reads && o.f != "write" && o.f != "put") o.refuse();
  if (reads && !o.ok) return {};
  const json::value& whole = reads ? o.answer : o.argument;
  return {{reads ? "is" : "put", "", whole == "" || whole == json::array() ? json::value() : whole}};
}

Steps of_queue(const Operation& o) {
  if (o.f == "enqueue" && !o.argument.is_null()) return {{"append", "", o.argument}};
  if (o.f != "dequeue") o.refuse();
  if (o.ok && o.answer.is_null()) return {{"is", "", nullptr}};
  return {{o.ok ? "pop" : "pop any", "", o.answer}};
}

/// Each element is a key.
Steps of_set(const Operation& o) {
  const auto step = [&](const char* verb, bool there) {
    return Step{verb, text(o.argument), there ? json::value(true) : json::value()};
  };
  if (!o.ok && (o.f == "read" || o.f == "contains")) return {};
  if (o.f == "contains") return {step("is", o.answer.as_bool())};
  if (o.f == "read") {
    State all;  // An element that is there twice is never true.
    const json::value& told = o.answer.is_object() ? o.answer.at("#set") : o.answer;
    for (const json::value& each : told.as_array()) all[text(each)] = !all.contains(text(each));
    return {{"is all", "", json::value(text(all))}};
  }
  if (o.f != "add" && o.f != "remove") o.refuse();
  // It may say whether it changed the set. A set of booleans answers with its elements.
  const bool adds = o.f == "add";
  if (!o.ok || !o.answer.is_bool() || o.argument.is_bool()) return {step("write", adds)};
  return o.answer.get_bool() ? Steps{step("is", !adds), step("write", adds)} : Steps{step("is", adds)};
}

Steps of_counter(const Operation& o) {
  if (o.f == "read" && !o.ok) return {};
  if (o.f == "read") return {{"is", "", o.answer}};
  const std::int64_t by = o.argument.is_null() && o.f != "add" ? 1 : o.argument.as_int64();
  // Of the least number there is none with the other sign.
  if ((o.f != "add" && o.f != "increment" && o.f != "decrement") || by < -kNever) o.refuse();
  const Step add{"add", "", o.f == "decrement" ? -by : by};
  if (!o.ok || o.f == "add" || !o.answer.is_int64()) return by == 0 ? Steps{} : Steps{add};
  return {add, {"return", "", json::array{add.value, o.answer, o.argument}}};
}

std::string without_colon(const json::value& word) {
  const std::string plain = word.is_string() ? std::string(word.get_string()) : text(word);
  return plain.starts_with(':') ? plain.substr(1) : plain;
}

const std::map<std::string, std::string> kVerbs = {
    {"r", "is"}, {"read", "is"}, {"w", "write"}, {"write", "write"}, {"append", "append"}};

/// Over registers or lists, each a key; of lists nil is an empty one. In the model multi-register a read of
/// nil says nothing, and keys are called as in the initial values.
template <bool kMultiRegister>
Steps of_transaction(const Operation& o) {
  if (o.failed) return {};
  Steps steps;
  for (const json::value& each : (o.ok ? o.answer : o.argument).as_array()) {
    const auto verb = kVerbs.find(without_colon(each.at(0)));
    if (verb == kVerbs.end()) o.refuse();
    const std::string key = kMultiRegister ? without_colon(each.at(1)) : text(each.at(1));
    const json::value value = !kMultiRegister && each.at(2) == json::array() ? json::value() : each.at(2);
    const bool says_nothing = !o.ok || (kMultiRegister && value.is_null());
    if (verb->second != "is" || !says_nothing) steps.push_back({verb->second, key, value});
  }
  return steps;
}

/// A read or a write of one key is a transaction, too; without keys there is but one. One that failed may say
/// what it saw.
Steps of_any_transaction(const Operation& o) {
  const json::value& told = o.ok ? o.answer : o.argument;
  const auto* list = told.if_array();
  const auto* first = list != nullptr && !list->empty() ? (*list)[0].if_array() : nullptr;
  const bool lists = first != nullptr && first->size() > 2 && (*first)[0].is_string();
  if (o.key.is_null() && (lists || (o.f != "read" && o.f != "write" && o.f != "cas")))
    return of_transaction<false>(o);
  if (o.failed && !o.completion.contains("seen")) return {};
  Steps steps = of_register(o);
  for (Step& step : steps) step.key = text(o.key);
  return steps;
}

/// What else than its answers an order has to agree with.
enum class Time { kReal, kOfSessions, kNone };
struct Model {
  Steps (*steps)(const Operation&);
  Time time = Time::kReal;
  bool halves = false;
};

const std::map<std::string, Model> kModels = {
    {"register", {of_register}},
    {"cas-register", {of_register}},
    {"mutex", {of_mutex}},
    {"owned-mutex", {of_owned_mutex<false, false>}},
    {"reentrant-mutex", {of_owned_mutex<true, false>}},
    {"fenced-mutex", {of_owned_mutex<false, true>}},
    {"reentrant-fenced-mutex", {of_owned_mutex<true, true>}},
    {"append", {of_append<true>}},
    {"append to texts", {of_append<false>}},
    {"fifo-queue", {of_queue}},
    {"linearizable-set", {of_set}},
    {"linearizable-counter", {of_counter}},
    {"multi-register", {of_transaction<true>}},
    {"strict-serializable", {of_any_transaction}},
    {"strong-session-serializable", {of_any_transaction, Time::kOfSessions}},
    {"sequential", {of_any_transaction, Time::kOfSessions}},
    {"serializable", {of_any_transaction, Time::kNone}},
    {"repeatable-read", {of_any_transaction, Time::kNone}},  // the same, as there are no predicate reads
    {"strong-snapshot-isolation", {of_any_transaction, Time::kReal, true}},
    {"strong-session-snapshot-isolation", {of_any_transaction, Time::kOfSessions, true}},
    {"snapshot-isolation", {of_any_transaction, Time::kNone, true}},
};

/// Behind a colon the name of a model may say what there is at the beginning, as JSON.
State initial_state(const std::string& name, const std::string& given) {
  if (given.empty()) return {{"", name == "linearizable-counter" ? json::value(0) : json::value()}};
  const json::value value = in_order(json::parse(given.substr(1)));
  if (name == "mutex" && value == "free") return {};
  if (name == "mutex" ? value != "held" : !name.ends_with("register"))
    throw Unreadable("the model " + name + " cannot have the initial value " + text(value));
  return name == "multi-register" ? json::value_to<State>(value) : State{{"", value}};
}

void translate(const std::string& name, Operations& operations) {
  const bool lists = std::ranges::any_of(operations, [](const auto& entry) {
    const Operation& o = entry.second;
    const bool is_text = o.argument.is_string() || text(o.argument).starts_with(R"({"base64":)");
    return !o.failed && (o.answer.is_array() || o.argument.is_array() || (o.f == "append" && !is_text));
  });
  const Model& model = kModels.at(name == "append" && !lists ? "append to texts" : name);
  for (auto& [invoke, o] : operations) {
    // What failed did not happen; of a compare-and-set that may say something.
    if (!o.failed || (o.f == "cas" && name != "cas-register")) o.steps = model.steps(o);
    if (name == "cas-register" && o.f == "read" && o.answer.is_null()) o.steps.clear();
    if (o.complete == kNever && o.looks()) o.steps.clear();
    o.halves = model.halves && !o.looks();
    o.turns = o.halves ? 2 : 1;
    if (model.time != Time::kReal) o.line = model.time == Time::kOfSessions ? o.process : invoke;
  }
}

// --- Orders ---

/// Takes the operation, if it can come next. In halves, it begins and sees what there is, and it commits; in
/// between nobody else may begin to write the same.
bool take(const Operation& o, State& state) {
  if (!o.halves) return std::ranges::all_of(o.steps, [&](const Step& step) { return take(step, state); });
  const bool begins = o.turns == 2;
  State view;
  for (const Step& step : o.steps) view[step.key] = state[step.key];
  return std::ranges::all_of(o.steps, [&](const Step& step) {
    if (step.looks()) return !begins || take(step, view);
    json::value& writer = state["writer of " + step.key];
    if (begins && !writer.is_null() && writer != o.invoke) return false;
    writer = begins ? json::value(o.invoke) : json::value();
    return take(step, begins ? view : state);
  });
}

/// Operations that come one after the other, each when it may and as often as it has to.
class Order {
 public:
  explicit Order(Operations& operations) : operations_(operations) {
    for (const auto& [invoke, o] : operations) put_back(o);
  }

  /// Valid: this order explains every answer.
  void verify(State state, const json::array& order) {
    for (const json::value& position : order) {
      const auto found = operations_.find(position.as_int64());
      if (found == operations_.end()) throw Refused(text(position) + " is not an operation of this key");
      Operation& o = found->second;
      if (o.turns == 0) throw Refused(o.name() + " appears too often");
      if (const Operation* earlier = first_due(o))
        throw Refused(o.name() + " comes before " + earlier->name() + ", which completed before it began");
      if (!take(o, state))
        throw Refused(o.name() + " is not legal at this position: the state is " + text(state));
      if (--o.turns == 0) due_.erase({o.line, o.complete});
    }
    if (!due_.empty()) throw Refused(due_.begin()->second->name() + " is missing");
  }

  /// Whether any order at all explains every answer. For few operations.
  bool exists(const State& state) {
    if (due_.empty()) return true;
    std::string configuration = text(state);
    for (const auto& [invoke, o] : operations_) configuration += static_cast<char>('0' + o.turns);
    if (operations_.size() > kOperationsMax || (tried_ += configuration.size()) > kTriedMax)
      throw TooLarge("the counterexample is too large to try all its orders");
    if (!visited_.insert(configuration).second) return false;
    for (auto& [invoke, o] : operations_) {
      if (o.turns == 0 || first_due(o) != nullptr) continue;
      State next = state;
      if (!take(o, next)) continue;
      if (--o.turns == 0) due_.erase({o.line, o.complete});
      if (exists(next)) return true;
      ++o.turns;
      put_back(o);
    }
    return false;
  }

 private:
  void put_back(const Operation& o) {
    if (o.complete != kNever && !o.steps.empty()) due_[{o.line, o.complete}] = &o;
  }
  /// What has to come before the operation, since it was over when that began.
  const Operation* first_due(const Operation& o) const {
    const auto first = due_.lower_bound({o.line, 0});
    return first != due_.end() && first->first < std::pair(o.line, o.invoke) ? first->second : nullptr;
  }

  Operations& operations_;
  std::map<std::pair<std::int64_t, std::int64_t>, const Operation*> due_;  // by line and completion
  std::set<std::string> visited_;
  std::size_t tried_ = 0;
};

// --- Invalid: a part of the history that has no order ---

/// Leaves only the part, and that without what it says of the others: whoever read a value of theirs from a
/// register asks for less, and their elements are taken out of lists.
void leave_out_others(Operations& operations) {
  static const std::set<std::string> kOfRegisters = {"is", "is impossible", "write"};
  static const std::set<std::string> kOfLists = {"append", "is", "pop", "pop any"};
  std::set<std::string> theirs;  // keys and values
  std::set<std::string> verbs;
  for (const auto& [invoke, o] : operations)
    for (const Step& step : o.steps) {
      if (o.in_part || !step.looks()) verbs.insert(step.verb);
      if (!o.in_part && !step.looks()) theirs.insert(step.key + " " + text(step.value));
      if (!o.in_part && step.verb == "pop any") throw Refused(o.name() + " may dequeue a needed element");
    }
  std::erase_if(operations, [](const auto& entry) { return !entry.second.in_part; });
  if (theirs.empty()) return;
  const bool lists = std::ranges::includes(kOfLists, verbs);
  if (!lists && !std::ranges::includes(kOfRegisters, verbs))
    throw Refused("the counterexample may depend on operations that were left out");
  for (auto& entry : operations) {
    Operation& o = entry.second;
    std::erase_if(o.steps, [&](Step& step) {
      const auto gone = [&](const json::value& it) { return theirs.contains(step.key + " " + text(it)); };
      if (!lists) return step.verb == "is" && gone(step.value);  // What is impossible remains so.
      if (!step.looks() && gone(step.value)) throw Refused(o.name() + " needs an element that was left out");
      if (!step.looks() || step.value.is_null()) return false;
      json::array rest;
      std::ranges::remove_copy_if(step.value.as_array(), std::back_inserter(rest), gone);
      step.value = rest.empty() ? json::value() : rest;
      return false;
    });
  }
}

void verify_violation(Operations& operations, const Model& model, const State& initial,
                      const json::object& claim) {
  const auto whole = json::value_to<std::set<std::int64_t>>(claim.at("operations"));
  const auto writes = json::value_to<std::set<std::int64_t>>(claim.at("writes"));
  // The beginning of an order in real time is an order, and so is its end, from some state. What is open at
  // the edge may have happened there or not; if it only looks, it is gone.
  const std::int64_t until = model.time == Time::kReal ? claim.at("until").as_int64() : kNever;
  const std::int64_t from = claim.contains("from") ? claim.at("from").as_int64() : 0;
  for (auto& [invoke, o] : operations) {
    const bool outside = invoke > until || o.complete < from;
    if (invoke < from || o.complete > until) o.complete = kNever;
    if (outside || (o.complete == kNever && o.looks())) o.steps.clear();
    if (writes.contains(invoke)) std::erase_if(o.steps, [](const Step& step) { return step.looks(); });
    o.in_part = !o.steps.empty() && (whole.contains(invoke) || writes.contains(invoke));
  }
  leave_out_others(operations);
  std::vector<State> initials = {initial};
  if (claim.contains("from")) {
    if (model.steps != of_register && model.steps != of_mutex)
      throw Refused("only a register may start from an arbitrary value");
    initials = {{{"", json::object{{"any other value", true}}}}};
    for (const auto& [invoke, o] : operations)
      for (const Step& step : o.steps) initials.push_back({{"", step.value}});
  }
  Order order(operations);  // tries no state twice
  if (std::ranges::any_of(initials, [&](const State& state) { return order.exists(state); }))
    throw Refused("the counterexample has a legal order, so it proves nothing");
}

// --- All keys ---

/// Returns the verdict.
std::string verify_key(const std::string& model, const State& initial, Operations& operations,
                       const json::object& claim) {
  const std::string verdict(claim.at("verdict").as_string());
  if (verdict == "unknown") return verdict;
  try {
    if (verdict != "valid" && verdict != "invalid") throw Refused("unknown verdict");
    translate(model, operations);
    if (verdict == "valid") Order(operations).verify(initial, claim.at("order").as_array());
    if (verdict == "invalid") verify_violation(operations, kModels.at(model), initial, claim);
    return verdict;
  } catch (const Refused& refused) {
    throw Refused("key " + text(member(claim, "key")) + ", claimed to be " + verdict + ": " + refused.what());
  } catch (const std::exception& error) {  // what Boost.JSON throws for a member depends on its version
    const auto& type = typeid(error);
    if (type == typeid(TooLarge) || type == typeid(Unreadable) || type == typeid(std::bad_alloc)) throw;
    throw Unreadable("key " + text(member(claim, "key")) +
                     " has a missing member or one of the wrong type: " + error.what());
  }
}

int verify_keys(std::istream& history, std::istream& certificate, std::ostream& out) {
  Operations operations;
  const std::int64_t events = read_history(history, operations);
  std::string line;
  std::getline(certificate, line);
  const json::object head = parse_object(line, "line 1 of the certificate");
  if (member(head, "certificate") != 1) throw Unreadable("the certificate is not of version 1");
  if (member(head, "events") != events)
    throw Refused("the certificate is for a history of " + text(member(head, "events")) +
                  " events, but this history has " + std::to_string(events));
  const std::string title(head.at("model").as_string());
  const std::string model = title.substr(0, title.find(':'));
  if (!kModels.contains(model)) throw Unreadable("the model \"" + model + "\" cannot be verified");
  const State initial = initial_state(model, title.substr(model.size()));

  std::map<std::string, Operations> keys;  // Transactions use them all.
  for (const auto& [invoke, o] : operations)
    keys[kModels.at(model).steps == of_any_transaction ? "null" : text(o.key)][invoke] = o;
  const std::size_t all = keys.size();
  std::size_t proven = 0;
  bool invalid = false;
  bool decided = true;  // what was done without a key, for it may concern any
  for (std::size_t number = 2; !operations.empty() && std::getline(certificate, line); ++number) {
    const json::object claim = parse_object(line, "line " + std::to_string(number) + " of the certificate");
    const std::string key = text(member(claim, "key"));
    auto found = keys.extract(key);
    if (!found) throw Refused("key " + key + " is not in the history, or appears twice in the certificate");
    const std::string verdict = verify_key(model, initial, found.mapped(), claim);
    if (verdict == "invalid") out << "key " << key << " is invalid\n";
    invalid = invalid || verdict == "invalid";
    proven += verdict == "unknown" ? 0 : 1;
    decided = decided && (key != "null" || verdict != "unknown");
  }
  if (!keys.empty()) throw Unreadable("the certificate ends before key " + keys.begin()->first);
  if (operations.empty() || !decided || (!invalid && proven < all)) {
    out << "no verdict is claimed for " << all - proven << " keys\n";
    return 2;
  }
  out << "accepted: " << (invalid ? "invalid" : "valid") << " as " << title << ", " << proven << " of " << all
      << " keys are proven\n";
  if (!out.flush()) throw Unreadable("the verdict cannot be written");
  return 0;
}

}  // namespace

int verify(std::istream& history, std::istream& certificate, std::ostream& out, std::ostream& errors) {
  try {
    return verify_keys(history, certificate, out);
  } catch (const Refused& refused) {
    out << "refused: " << refused.what() << '\n';
    return 1;
  } catch (const TooLarge& too_large) {
    out << "not decided: " << too_large.what() << '\n';
    return 2;
  } catch (const std::exception& error) {  // also what Boost.JSON says of a member of another kind
    errors << "ordeal-verify: " << error.what() << '\n';
    return 3;
  }
}
