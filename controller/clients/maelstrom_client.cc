#include "controller/clients/maelstrom_client.h"

#include "checkers/formats/json_text.h"
#include "common/long_number.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal {
namespace maelstrom_client {
namespace {

/// Between the final polls of a client that has caught up.
constexpr Duration kPollPause = milliseconds(200);

struct ErrorKind {
  int code;
  std::string_view name;
  bool definite;
};
constexpr std::array<ErrorKind, 11> kErrors = {{{0, "timeout", false},
                                                {1, "node-not-found", true},
                                                {10, "not-supported", true},
                                                {11, "temporarily-unavailable", true},
                                                {12, "malformed-request", true},
                                                {13, "crash", false},
                                                {14, "abort", true},
                                                {20, "key-does-not-exist", true},
                                                {21, "key-already-exists", true},
                                                {22, "precondition-failed", true},
                                                {30, "txn-conflict", true}}};

/// The one member that a reply has besides `type`, `msg_id` and `in_reply_to`.
struct Payload {
  std::string_view name = {};  ///< empty: it has none
  std::string_view shape = {};
  bool (*fits)(const Value&) = nullptr;  ///< null: any value does
};

bool is_integer(const Value& value) {
  return value.as_int() != nullptr;
}
/// Go prints an empty slice as null, and Maelstrom accepts that.
bool is_list(const Value& value) {
  return value.is_nil() || value.as_list() != nullptr;
}
bool is_map_of(const Value& value, bool (*fits)(const Value&)) {
  if (value.as_map() == nullptr) return value.is_nil();
  return std::ranges::all_of(*value.as_map(), [&](const auto& entry) { return fits(entry.second); });
}
bool is_record(const Value& value) {
  const Value::List* pair = value.as_list();
  return pair != nullptr && pair->size() == 2 && is_integer(pair->front());
}
bool is_log(const Value& value) {
  return value.as_list() == nullptr ? value.is_nil() : std::ranges::all_of(*value.as_list(), is_record);
}

/// `write` is "w" or "append".
bool is_transaction(const Value& value, std::string_view write) {
  if (value.as_list() == nullptr) return value.is_nil();
  return std::ranges::all_of(*value.as_list(), [&](const Value& step) {
    const Value::List* parts = step.as_list();
    if (parts == nullptr || parts->size() != 3) return false;
    return parts->front() == Value("r") ? write == "w" || is_list(parts->back())
                                        : parts->front() == Value(write);
  });
}

Payload payload_of(std::string_view workload, std::string_view type) {
  if (type == "echo") return {"echo"};
  if (type == "generate") return {"id"};
  if (workload == "txn-list-append") {
    return {"txn", R"(a list of ["r", key, list] and ["append", key, element])",
            [](const Value& value) { return is_transaction(value, "append"); }};
  }
  if (workload == "txn-rw-register") {
    return {"txn", R"(a list of ["r", key, value] and ["w", key, value])",
            [](const Value& value) { return is_transaction(value, "w"); }};
  }
  if (type == "send") return {"offset", "an integer", is_integer};
  if (type == "poll") {
    return {"msgs", "a map from keys to lists of [offset, message]",
            [](const Value& value) { return is_map_of(value, is_log); }};
  }
  if (type == "list_committed_offsets") {
    return {"offsets", "a map from keys to integers",
            [](const Value& value) { return is_map_of(value, is_integer); }};
  }
  if (type != "read") return {};
  if (workload == "broadcast") return {"messages", "a list", is_list};
  if (workload == "g-set") return {"value", "a list", is_list};
  return workload == "lin-kv" ? Payload{"value"} : Payload{"value", "an integer", is_integer};
}

/// Empty if `done` is `asked` with its reads filled in. Maelstrom checks whatever steps the reply has.
std::string transaction_problem(const Value::List& asked, const Value& done) {
  const std::size_t size = done.as_list() == nullptr ? 0 : done.as_list()->size();
  if (size != asked.size())
    return fmt::format("\"txn\" must repeat all {} steps of the request, but has {}", asked.size(), size);
  for (std::size_t i = 0; i < size; ++i) {
    const Value& step = (*done.as_list())[i];
    const Value::List* parts = step.as_list();
    Value::List wanted = *asked[i].as_list();
    if (wanted[0] == Value("r")) wanted[2] = parts->back();
    if (*parts != wanted)
      return fmt::format("step {} of \"txn\" does not match the request's {}", i + 1, print_json(asked[i]));
  }
  return {};
}

class NodeClient final : public Client {
 public:
  explicit NodeClient(MaelstromClientOptions options) : options_(std::move(options)) {}

  ClientOutput on(Now now, Rng& /*rng*/, const ClientInput& input) override {
    now_ = now.monotonic;
    std::visit([this](const auto& event) { take(event); }, input);
    return std::exchange(out_, {});
  }

 private:
  void take(const Invoke& invoke) {
    op_ = invoke.op;
    polled_.reset();
    irregular_.clear();
    if (is_ready_probe()) {
      out_.sends.push_back({WireId(++step_), options_.home, kMaelstromReady, "", ""});
    } else if (options_.verbatim) {
      OrderedBody body = {{"key", op_.key}, {"value", op_.value}};
      std::erase_if(body, [](const auto& member) { return member.second.is_nil(); });
      ask(op_.f, std::move(body));
    } else if (op_.f == "crash") {
      end(OpType::kInfo, op_.value, "the client crashed on purpose");
    } else if (op_.extra.contains("seek-to-beginning?")) {
      assign(/*keep=*/false);
    } else if (op_.f == "poll" && invoke.final && caught_up_) {
      type_.clear();
      out_.timers.push_back({TimerId(++step_), now_ + kPollPause});
    } else {
      ask_for_operation();
    }
  }

  void take(const TimerFired& timer) {
    if (timer.id != TimerId(step_)) return;
    if (type_.empty()) return ask_for_operation();
    not_done(/*definite=*/false, "timeout");
  }

  void take(const WireClosed& closed) {
    if (closed.id != WireId(step_)) return;
    if (!closed.sent && !polled_) return end(OpType::kFail, op_.value, closed.reason);
    not_done(/*definite=*/false, closed.reason);
  }

  void take(const WireReply& reply) {
    if (reply.id != WireId(step_)) return;
    if (is_ready_probe()) return end(OpType::kOk, {});
    const Result<Value> message = parse_json(reply.body);
    if (!message.ok()) return malformed(message.error().message, reply.body);
    const Value* body = message->find("body");
    if (body == nullptr || body->as_map() == nullptr) return malformed("it has no body", reply.body);
    const Value* type = body->find("type");
    if (type != nullptr && *type == Value("error")) return take_error(*body);
    const bool has_value = op_.f == "read" || body->find("value") != nullptr;
    const Payload payload =
        options_.verbatim ? Payload{has_value ? "value" : ""} : payload_of(options_.workload, type_);
    if (const std::string problem = problem_of(*body, payload); !problem.empty())
      return malformed(problem, print_json(*body));
    if (options_.verbatim) return end(OpType::kOk, has_value ? *body->find("value") : op_.value);
    if (const std::string problem = irregularity_of(*body, payload); !problem.empty())
      irregular_ = with_reply(problem, print_json(*body));
    take_payload(payload.name.empty() ? Value() : *body->find(payload.name));
  }

  [[nodiscard]] bool is_ready_probe() const {
    return op_.f == (options_.verbatim ? kVerbatimReady : "ready");
  }

  void ask_for_operation() {
    const std::string& f = op_.f;
    const Value& value = op_.value;
    if (f == "echo") return ask(f, {{"echo", value}});
    if (f == "broadcast") return ask(f, {{"message", value}});
    if (f == "add") return ask(f, {{options_.workload == "g-set" ? "element" : "delta", value}});
    if (f == "txn") return ask(f, {{"txn", value}});
    if (f == "write") return ask(f, {{"key", op_.key}, {"value", value}});
    if (f == "cas")
      return ask(f, {{"key", op_.key}, {"from", value.as_list()->front()}, {"to", value.as_list()->back()}});
    if (f == "assign") return ask("list_committed_offsets", {{"keys", value}});
    if (f == "poll") return ask(f, {{"offsets", offsets_}});
    if (f == "send") return ask(f, {{"key", first_step()[1]}, {"msg", first_step()[2]}});
    ask(f, op_.key.is_nil() ? OrderedBody() : OrderedBody{{"key", op_.key}});
  }

  void ask(const std::string& type, OrderedBody body) {
    type_ = type;
    body.emplace(type == "broadcast" ? body.begin() : body.end(), "type", type);
    out_.sends.push_back(
        {WireId(++step_), options_.home, kMaelstromRequest, options_.name, print_body(body)});
    out_.timers.push_back({TimerId(step_), now_ + options_.timeout});
  }

  [[nodiscard]] const Value::List& first_step() const { return *op_.value.as_list()->front().as_list(); }

  /// Empty if the body is what the open request asks for.
  [[nodiscard]] std::string problem_of(const Value& body, const Payload& payload) const {
    const Value* type = body.find("type");
    if (type == nullptr || *type != Value(type_ + "_ok"))
      return fmt::format("its type must be \"{}_ok\"", type_);
    const Value* value = payload.name.empty() ? nullptr : body.find(payload.name);
    if (!payload.name.empty() && value == nullptr) return fmt::format("it lacks \"{}\"", payload.name);
    if (value == nullptr) return {};
    if (payload.fits != nullptr && !payload.fits(*value))
      return fmt::format("\"{}\" must be {}", payload.name, payload.shape);
    return {};
  }

  /// What is wrong with a body that has no problem, and so can be used.
  [[nodiscard]] std::string irregularity_of(const Value& body, const Payload& payload) const {
    if (std::string refusal = refusal_of_members(body, payload.name); !refusal.empty()) return refusal;
    if (type_ == "txn") return transaction_problem(*op_.value.as_list(), *body.find("txn"));
    if ((type_ == "poll" || type_ == "list_committed_offsets") && body.find(payload.name)->is_nil())
      return fmt::format("Maelstrom refuses null for \"{}\", so send an empty map", payload.name);
    return {};
  }

  [[nodiscard]] std::string with_reply(std::string_view problem, std::string_view reply) const {
    return fmt::format("{}. The reply to {} was: {}", problem, type_, terminal_text(reply));
  }

  void take_payload(Value payload) {
    if (polled_) return end(OpType::kOk, *polled_);
    if (op_.f == "poll") return take_poll(payload);
    if (op_.f == "assign")
      return assign(/*keep=*/true, {{"committed", payload.is_nil() ? Value(Value::Map()) : payload}});
    if (op_.f == "send") {
      const Value send = Value::List{"send", first_step()[1], Value::List{payload, first_step()[2]}};
      return end(OpType::kOk, Value::List{send});
    }
    // The checker takes a map for the whole reply, which is what Maelstrom records.
    if (op_.f == "echo" && payload.as_map() != nullptr)
      return end(OpType::kOk, Value::Map{{"echo", payload}});
    const Payload wanted = payload_of(options_.workload, type_);
    if ((wanted.fits == is_list || type_ == "txn") && payload.is_nil()) payload = Value::List();
    end(OpType::kOk, wanted.name.empty() ? op_.value : payload);
  }

  /// Like Maelstrom's client, this one asks for the committed offsets but starts a new key at 0.
  void assign(bool keep, Value::Map extra = {}) {
    Value::Map offsets;
    for (const Value& key : *op_.value.as_list()) {
      const auto known = offsets_.find(*key.as_string());
      offsets[*key.as_string()] = keep && known != offsets_.end() ? known->second : Value(0);
    }
    offsets_ = std::move(offsets);
    caught_up_ = false;
    end(OpType::kOk, op_.value, "", std::move(extra));
  }

  void take_poll(const Value& payload) {
    Value::Map logs = payload.as_map() == nullptr ? Value::Map() : *payload.as_map();
    std::erase_if(logs, [](const auto& log) { return log.second.is_nil() || log.second.as_list()->empty(); });
    Value::Map highest;
    caught_up_ = true;
    for (const auto& [key, records] : logs) {
      std::int64_t last = 0;
      for (const Value& record : *records.as_list())
        last = std::max(last, *record.as_list()->front().as_int());
      highest[key] = last;
      Value& next = offsets_[key];
      if (!next.is_nil() && last < *next.as_int()) continue;
      next = last == INT64_MAX ? last : last + 1;
      caught_up_ = false;
    }
    const Value poll = Value::List{"poll", std::move(logs)};
    polled_ = Value(Value::List{poll});
    if (highest.empty()) return end(OpType::kOk, *polled_);
    ask("commit_offsets", {{"offsets", std::move(highest)}});
  }

  void take_error(const Value& body) {
    const Value* code = body.find("code");
    const auto* kind = std::ranges::find_if(
        kErrors, [&](const ErrorKind& each) { return code && *code == Value(each.code); });
    const bool known = kind != kErrors.end();
    const Value* text = body.find("text");
    const bool has_text = text != nullptr && text->as_string() != nullptr;
    // A model knows a failure by its error, such as "empty".
    if (known && kind->code == 22 && options_.verbatim)
      return end(OpType::kFail, op_.value, has_text ? terminal_text(*text->as_string()) : "mismatch");
    if (known && kind->code == 22 && op_.f == "cas") return end(OpType::kFail, op_.value, "mismatch");
    std::string error =
        known ? std::string(kind->name) : "error " + to_text(code != nullptr ? *code : Value());
    if (has_text) error += ": " + terminal_text(*text->as_string());
    not_done(known && kind->definite, std::move(error));
  }

  void malformed(std::string_view problem, std::string_view reply) {
    std::string error = std::string(kMalformedReply) + with_reply(problem, reply);
    if (polled_) return end(OpType::kOk, *polled_, "", {{"commit", std::move(error)}});
    end(OpType::kInfo, op_.value, std::move(error));
  }

  void not_done(bool definite, std::string error) {
    // The client has moved past these messages. If the poll did not count, the next one would seem to skip.
    if (polled_) return end(OpType::kOk, *polled_, "", {{"commit", std::move(error)}});
    const std::string& workload = options_.workload;
    // Maelstrom's clients of these workloads do not look at the error's code.
    const bool always_unknown = !options_.verbatim && (workload == "g-set" || workload.ends_with("-counter"));
    const bool failed =
        !always_unknown && (definite || op_.f == "read" || (!options_.verbatim && op_.f == "assign"));
    end(failed ? OpType::kFail : OpType::kInfo, op_.value, std::move(error));
  }

  void end(OpType type, Value value, std::string error = {}, Value::Map extra = {}) {
    ++step_;
    ClientOutcome& outcome = out_.outcome.emplace();
    outcome.type = type;
    outcome.value = std::move(value);
    outcome.error = std::move(error);
    outcome.node = options_.home;
    outcome.extra = std::move(extra);
    if (!irregular_.empty()) outcome.extra[kIrregularReply] = irregular_;
    if (op_.extra.contains("final")) outcome.extra["final"] = true;
  }

  const MaelstromClientOptions options_;
  MonotonicTime now_;
  ClientOutput out_;
  Op op_;
  std::uint64_t step_ = 0;  ///< names the open request and its timer; only grows
  std::string type_;        ///< of the open request; empty during the pause before a poll
  std::string irregular_;   ///< what was wrong with a usable reply of the open operation

  Value::Map offsets_;           ///< for each assigned key, where the next poll starts
  std::optional<Value> polled_;  ///< the result of a poll whose offsets are being committed
  bool caught_up_ = false;       ///< the last poll brought nothing new
};

}  // namespace
}  // namespace maelstrom_client

std::string refusal_of_members(const Value& body, std::string_view payload) {
  for (const auto& [name, member] : *body.as_map()) {
    if (name == "msg_id") {
      const bool wide = member.as_map() != nullptr && as_long_number(*member.as_map()) != nullptr;
      if (member.as_int() == nullptr && !wide)
        return "Maelstrom refuses a \"msg_id\" that is not an integer, so leave it out";
    } else if (name != "type" && name != "in_reply_to" && (name != payload || name.empty())) {
      return fmt::format("Maelstrom refuses the member \"{}\", so remove it", terminal_text(name, 40));
    }
  }
  return {};
}

std::string print_body(const OrderedBody& body) {
  std::string out;
  for (const auto& [name, member] : body)
    out += fmt::format("{}\"{}\":{}", out.empty() ? "" : ",", name, print_json(member));
  return "{" + out + "}";
}

std::unique_ptr<Client> make_maelstrom_client(MaelstromClientOptions options) {
  return std::make_unique<maelstrom_client::NodeClient>(std::move(options));
}

}  // namespace ordeal
