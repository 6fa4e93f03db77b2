#include "controller/clients/program_client.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/clients/kv_vocabulary.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// Longer than the program was given, so that its own time-out comes first.
constexpr Duration kGrace = seconds(1);

constexpr std::size_t kTextBytesMax = 1000;
constexpr std::size_t kCallsMax = 15;

bool is_transaction(const Op& op) {
  return op.key.is_nil() && op.value.as_list() != nullptr;
}

bool assigns(const Op& op) {
  return op.f == "assign" || op.f == "subscribe";
}

bool asks_for_value(const Op& op) {
  if (op.f == "poll") return true;
  if (!is_transaction(op)) return op.f == "read" || op.f == "dequeue" || op.f == "generate";
  for (const Value& step : *op.value.as_list()) {
    const Value::List* parts = step.as_list();
    if (parts != nullptr && !parts->empty() &&
        (parts->front() == Value("r") || parts->front() == Value("poll")))
      return true;
  }
  return false;
}

/// A query returns its rows in any order, but the answers of several nodes are compared as they are.
void sort_rows(Value& step) {
  Value::List* parts = step.as_list();
  if (parts == nullptr || parts->size() < 3 ||
      (parts->front() != Value("rp") && parts->front() != Value("scan")))
    return;
  if (Value::List* rows = (*parts)[2].as_list()) std::sort(rows->begin(), rows->end());
}

std::string shortened(const Value* member) {
  if (member == nullptr || member->is_nil()) return {};
  const std::string* given = member->as_string();
  std::string text = given == nullptr ? print_json(*member) : is_utf8(*given) ? *given : printable(*given);
  if (text.size() <= kTextBytesMax) return text;
  std::size_t kept = kTextBytesMax;
  while (utf8_sequence(std::string_view(text).substr(kept)) == 0) --kept;
  return fmt::format("{}... ({} bytes)", text.substr(0, kept), text.size());
}

/// A store may return a number as text, or text as a number. A script writes text, and the others numbers.
Value as_written(const Value& value, std::string_view workload) {
  if (workload != "script") return to_numbers(value);
  const std::int64_t* number = value.as_int();
  return number == nullptr ? value : Value(std::to_string(*number));
}

}  // namespace

std::string error_in_answer(const Value& answer) {
  return shortened(answer.find("error"));
}

Value calls_in_answer(const Value& answer) {
  Value::List calls;
  for (const Value& call : detail_list(answer, kCallsMember)) {
    Value::Map texts;
    for (const char* name : {"command", "request", "reply"}) {
      if (std::string text = shortened(call.find(name)); !text.empty()) texts[name] = std::move(text);
    }
    // The last call decides the outcome.
    if (calls.size() == kCallsMax) calls.back() = Value::Map{{"request", Value("further calls")}};
    if (calls.size() > kCallsMax) calls.pop_back();
    calls.emplace_back(std::move(texts));
  }
  return calls.empty() ? Value() : Value(std::move(calls));
}

bool says_not_applied(const Value& answer) {
  const Value* value = answer.find("value");
  for (const Value& no : {Value(false), Value("false"), Value("False"), Value("mismatch")}) {
    if (value != nullptr && *value == no) return true;
  }
  return detail_text(answer, "error") == "mismatch";
}

ProgramClient::ProgramClient(ProcessId process, ProgramClientOptions options)
    : process_(process), options_(std::move(options)) {}

ClientOutput ProgramClient::on(Now now, Rng& rng, const ClientInput& input) {
  ClientOutput output;
  if (const auto* invocation = std::get_if<Invoke>(&input)) {
    invoke(now, rng, *invocation, output);
  } else if (!open_) {
    return output;  // of an operation that is over
  } else if (const auto* reply = std::get_if<WireReply>(&input)) {
    if (reply->id == open_->line) end(now, answer(*reply), output);
  } else if (const auto* closed = std::get_if<WireClosed>(&input)) {
    if (closed->id == open_->line)
      end(now, without_answer(closed->sent ? OpType::kInfo : OpType::kFail, closed->reason), output);
  } else if (std::get<TimerFired>(input).id == open_->deadline) {
    output.cancels.push_back(open_->line);
    end(now, without_answer(OpType::kInfo, client_program_error("did not answer in time")), output);
  }
  return output;
}

void ProgramClient::invoke(Now now, Rng& rng, const Invoke& input, ClientOutput& output) {
  const Op& op = input.op;
  NodeId node = input.attempt ? input.attempt->node : options_.home;
  if (!input.attempt && !options_.sticky)
    node = NodeId(static_cast<std::uint32_t>(1 + rng.below(options_.nodes)));
  const Duration timeout =
      std::max(input.timeout_min, input.attempt ? input.attempt->timeout : options_.operation_timeout);
  const std::uint32_t attempts_max = options_.retry && !input.attempt ? std::max(2U, options_.nodes) : 1;
  if (input.examiner != 0) options_.program = fmt::format("examiner-{}", input.examiner);
  if (input.examiner != 0 && op.f == kRunCheck) {
    options_.program = kCheckProgram;
    options_.verbatim = true;
  }
  open_ = Operation{op, node, {}, {}, now.monotonic + timeout, attempts_max};
  send(now, output);
}

void ProgramClient::send(Now now, ClientOutput& output) {
  const Op& op = open_->op;
  const NodeId node = open_->node;
  open_->line = ++last_wire_;
  open_->deadline = ++last_timer_;
  // A write that timed out is never repeated, so it gets all the time that is left.
  Duration timeout = open_->end - now.monotonic;
  if (++open_->attempts < open_->attempts_max && op.f == "read")
    timeout = std::min(timeout, options_.attempt_timeout);
  Value::Map line;
  line["process"] = process_.value();
  line["f"] = op.f;
  line["key"] = with_prefix(op.key);
  line["value"] = op.value;
  if (is_transaction(op)) {
    for (Value& step : *line["value"].as_list()) {
      if (Value::List* parts = step.as_list(); parts != nullptr && parts->size() > 1)
        (*parts)[1] = with_prefix((*parts)[1]);
      if (assigns(op)) step = with_prefix(step);
    }
  }
  line["node"] = node_name(node);
  line["workload"] = options_.workload;
  // A predicate has no key that could carry the prefix.
  if (options_.workload == "queries" && !options_.verbatim) line["key_prefix"] = options_.key_prefix;
  line["timeout_ms"] = std::max<std::int64_t>(1, timeout.ms());
  for (const auto& [name, member] : op.extra) line.emplace(name, member);
  output.sends.push_back(
      {open_->line, node, kProgramLine, options_.program, print_json(Value(std::move(line)))});
  output.timers.push_back({open_->deadline, now.monotonic + timeout + kGrace});
}

ClientOutcome ProgramClient::answer(const WireReply& reply) const {
  ClientOutcome outcome;
  outcome.node = open_->node;
  const Result<Value> parsed = parse_json(reply.body);
  const std::string type = parsed.ok() ? detail_text(*parsed, "type") : std::string();
  if (type == "ok" && options_.verbatim && (parsed->find("value") != nullptr || open_->op.f != "read")) {
    outcome.type = OpType::kOk;
    outcome.value = parsed->find("value") != nullptr ? *parsed->find("value") : open_->op.value;
  } else if (type == "ok" && parsed->find("value") == nullptr &&
             (options_.verbatim || asks_for_value(open_->op))) {
    // Taking it for null would accuse the database of losing what the client only failed to pass on.
    outcome.type = OpType::kInfo;
    outcome.error = client_program_error(R"(answered ok without "value"; for nothing, say "value":null)");
  } else if (type == "ok" && (open_->op.f == "cas" || open_->op.f == "transfer") &&
             says_not_applied(*parsed)) {
    outcome.type = OpType::kInfo;
    outcome.error = client_program_error(R"(answered ok and false; for a mismatch, say "type":"fail")");
  } else if (type == "ok") {
    outcome.type = OpType::kOk;
    const Value* value = parsed->find("value");
    outcome.value = value == nullptr ? open_->op.value : as_written(*value, options_.workload);
    if (open_->op.f == "write" || open_->op.f == "cas" || assigns(open_->op)) outcome.value = open_->op.value;
    if ((is_transaction(open_->op) || open_->op.f == "poll") && outcome.value.as_list() != nullptr) {
      for (Value& step : *outcome.value.as_list()) {
        if (Value::List* parts = step.as_list(); parts != nullptr && parts->size() > 1)
          (*parts)[1] = without_prefix(std::move((*parts)[1]));
        sort_rows(step);
      }
    }
  } else if (type == "fail") {
    outcome.type = OpType::kFail;
    outcome.error = error_in_answer(*parsed);
  } else {
    outcome.type = OpType::kInfo;
    outcome.error = type == "info" ? error_in_answer(*parsed)
                                   : client_program_error("answered " + terminal_text(reply.body));
  }
  // Who had to ask another node, such as the primary, says which.
  const NodeId told = parsed.ok() ? parse_node_name(detail_text(*parsed, "node")) : kNoNode;
  if (told != kNoNode) outcome.node = told;
  if (Value calls = parsed.ok() ? calls_in_answer(*parsed) : Value(); !calls.is_nil())
    outcome.extra[kCallsMember] = std::move(calls);
  return outcome;
}

ClientOutcome ProgramClient::without_answer(OpType type, std::string error) const {
  ClientOutcome outcome;
  outcome.type = type;
  outcome.error = std::move(error);
  outcome.node = open_->node;
  return outcome;
}

void ProgramClient::end(Now now, ClientOutcome outcome, ClientOutput& output) {
  const bool refused =
      outcome.type == OpType::kFail && outcome.error != "mismatch" && outcome.error != "unsupported";
  const bool had_no_effect = refused || (outcome.type == OpType::kInfo && open_->op.f == "read");
  if (had_no_effect && open_->attempts < open_->attempts_max && now.monotonic < open_->end) {
    if (options_.retry_elsewhere) open_->node = NodeId(open_->node.value() % options_.nodes + 1);
    return send(now, output);
  }
  if (open_->attempts_max > 1) outcome.attempt = open_->attempts;
  if (outcome.type != OpType::kOk && outcome.error.empty()) outcome.error = "no reason given";
  outcome.safe_to_repeat = open_->op.f == "read";  // Ordeal cannot know whether a system has sessions.
  if (options_.verbatim) {
    // A checker program can then work from the completions alone.
    outcome.extra.insert(open_->op.extra.begin(), open_->op.extra.end());
    if (outcome.type != OpType::kOk) outcome.value = open_->op.value;
  }
  open_.reset();
  output.outcome = std::move(outcome);
}

Value ProgramClient::with_prefix(const Value& key) const {
  const std::string* text = key.as_string();
  return text == nullptr || options_.key_prefix.empty() ? key : Value(options_.key_prefix + *text);
}

/// A poll has its records by key where other steps have their key.
Value ProgramClient::without_prefix(Value key) const {
  if (Value::Map* polled = key.as_map()) {
    Value::Map plain;
    for (auto& [name, records] : *polled)
      plain[*without_prefix(name).as_string()] = to_numbers(std::move(records));
    return plain;
  }
  const std::string* text = key.as_string();
  if (text == nullptr || options_.key_prefix.empty() || !text->starts_with(options_.key_prefix)) return key;
  return text->substr(options_.key_prefix.size());
}

}  // namespace ordeal
