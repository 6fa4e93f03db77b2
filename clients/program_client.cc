#include "clients/program_client.h"

#include "checkers/formats/json_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace ordeal {
namespace {

/// Longer than the program was given, so that its own time-out comes first.
constexpr Duration kGrace = seconds(1);

/// Many databases answer with text: "12" is 12, also within lists.
Value numbers_of(Value value) {
  if (Value::List* list = value.as_list()) {
    for (Value& item : *list) item = numbers_of(std::move(item));
    return value;
  }
  const std::string* text = value.as_string();
  if (text == nullptr || text->empty()) return value;
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  return error == std::errc() && end == text->data() + text->size() ? Value(number) : value;
}

std::string text_member(const Value& answer, std::string_view name) {
  const Value* member = answer.find(name);
  const std::string* text = member == nullptr ? nullptr : member->as_string();
  return text == nullptr ? std::string() : *text;
}

bool is_transaction(const Op& op) {
  return op.key.is_nil() && op.value.as_list() != nullptr;
}

bool asks_for_value(const Op& op) {
  if (!is_transaction(op)) return op.f == "read" || op.f == "dequeue" || op.f == "generate";
  for (const Value& step : *op.value.as_list()) {
    const Value::List* parts = step.as_list();
    if (parts != nullptr && !parts->empty() && parts->front() == Value("r")) return true;
  }
  return false;
}

}  // namespace

ProgramClient::ProgramClient(ProcessId process, ProgramClientOptions options)
    : process_(process), options_(std::move(options)) {}

ClientOutput ProgramClient::on(Now now, Rng& rng, const ClientInput& input) {
  ClientOutput output;
  if (const auto* invocation = std::get_if<Invoke>(&input)) {
    invoke(now, rng, *invocation, output);
  } else if (!open_) {
    return output;  // of an operation that is over
  } else if (const auto* reply = std::get_if<WireReply>(&input)) {
    if (reply->id == open_->line) answer(*reply, output);
  } else if (const auto* closed = std::get_if<WireClosed>(&input)) {
    if (closed->id == open_->line)
      end(without_answer(closed->sent ? OpType::kInfo : OpType::kFail, closed->reason), output);
  } else if (std::get<TimerFired>(input).id == open_->deadline) {
    output.cancels.push_back(open_->line);
    end(without_answer(OpType::kInfo, "timeout"), output);
  }
  return output;
}

void ProgramClient::invoke(Now now, Rng& rng, const Invoke& input, ClientOutput& output) {
  const Op& op = input.op;
  NodeId node = input.attempt ? input.attempt->node : options_.home;
  if (!input.attempt && !options_.sticky)
    node = NodeId(static_cast<std::uint32_t>(1 + rng.below(options_.nodes)));
  const Duration timeout = input.attempt ? input.attempt->timeout : options_.operation_timeout;
  open_ = Operation{op, node, ++last_wire_, ++last_timer_};
  Value::Map line;
  line["process"] = process_.value();
  line["f"] = op.f;
  line["key"] = with_prefix(op.key);
  line["value"] = op.value;
  if (is_transaction(op)) {
    for (Value& step : *line["value"].as_list()) {
      if (Value::List* parts = step.as_list(); parts != nullptr && parts->size() > 1)
        (*parts)[1] = with_prefix((*parts)[1]);
    }
  }
  line["node"] = node_name(node);
  line["workload"] = options_.workload;
  line["timeout_ms"] = std::max<std::int64_t>(1, timeout.ms());
  for (const auto& [name, member] : op.extra) line.emplace(name, member);
  output.sends.push_back(
      {open_->line, node, kProgramLine, options_.program, print_json(Value(std::move(line)))});
  output.timers.push_back({open_->deadline, now.monotonic + timeout + kGrace});
}

void ProgramClient::answer(const WireReply& reply, ClientOutput& output) {
  ClientOutcome outcome;
  outcome.node = open_->node;
  const Result<Value> parsed = parse_json(reply.body);
  const std::string type = parsed.ok() ? text_member(*parsed, "type") : std::string();
  if (type == "ok" && parsed->find("value") == nullptr && asks_for_value(open_->op)) {
    // Taking it for null would accuse the database of losing what the client only failed to pass on.
    outcome.type = OpType::kInfo;
    outcome.error = R"(the client program answered ok without "value"; for nothing, say "value":null)";
  } else if (type == "ok") {
    outcome.type = OpType::kOk;
    const Value* value = parsed->find("value");
    outcome.value = value == nullptr ? open_->op.value : numbers_of(*value);
    if (open_->op.f == "write" || open_->op.f == "cas") outcome.value = open_->op.value;
    if (is_transaction(open_->op) && outcome.value.as_list() != nullptr) {
      for (Value& step : *outcome.value.as_list()) {
        if (Value::List* parts = step.as_list(); parts != nullptr && parts->size() > 1)
          (*parts)[1] = without_prefix(std::move((*parts)[1]));
      }
    }
  } else if (type == "fail") {
    outcome.type = OpType::kFail;
    outcome.error = text_member(*parsed, "error");
  } else {
    outcome.type = OpType::kInfo;
    outcome.error = type == "info" ? text_member(*parsed, "error")
                                   : fmt::format("the client program answered {}",
                                                 std::string_view(reply.body).substr(0, 200));
  }
  // Who had to ask another node, such as the primary, says which.
  const NodeId told = parsed.ok() ? parse_node_name(text_member(*parsed, "node")) : kNoNode;
  if (told != kNoNode) outcome.node = told;
  end(std::move(outcome), output);
}

ClientOutcome ProgramClient::without_answer(OpType type, std::string error) const {
  ClientOutcome outcome;
  outcome.type = type;
  outcome.error = std::move(error);
  outcome.node = open_->node;
  return outcome;
}

void ProgramClient::end(ClientOutcome outcome, ClientOutput& output) {
  if (outcome.type != OpType::kOk && outcome.error.empty()) outcome.error = "no reason given";
  outcome.safe_to_repeat = open_->op.f == "read";  // Ordeal cannot know whether a system has sessions.
  open_.reset();
  output.outcome = std::move(outcome);
}

Value ProgramClient::with_prefix(const Value& key) const {
  const std::string* text = key.as_string();
  return text == nullptr || options_.key_prefix.empty() ? key : Value(options_.key_prefix + *text);
}

Value ProgramClient::without_prefix(Value key) const {
  const std::string* text = key.as_string();
  if (text == nullptr || options_.key_prefix.empty() || !text->starts_with(options_.key_prefix)) return key;
  return text->substr(options_.key_prefix.size());
}

}  // namespace ordeal
