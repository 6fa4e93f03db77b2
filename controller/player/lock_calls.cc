#include "controller/player/lock_calls.h"

#include "controller/clients/kv_wire.h"
#include "controller/timeline/wording.h"
#include "node/host/duties/api_json.h"

#include <fmt/format.h>

#include <cctype>
#include <utility>

namespace ordeal::player {
namespace {

using kv::StepKind;

/// Far above the numbers of the messages between nodes.
std::uint64_t message_number(CallId call, bool is_answer) {
  return (std::uint64_t{1} << 40U) + 2 * call.value() + (is_answer ? 1 : 0);
}

/// A request to the resource has two steps if the first checks the token.
std::string request_text(const std::vector<kv::Step>& steps) {
  const kv::Step& last = steps.back();
  const std::string token = steps.size() > 1 ? "with token " + steps.front().value : "without a token";
  if (last.kind == StepKind::kGet) return fmt::format("read {} {}", last.key, token);
  if (last.kind == StepKind::kPut) return fmt::format("write {} = {} {}", last.key, last.value, token);
  if (last.kind == StepKind::kAdvance)
    return fmt::format("raise the counter of {} to {}", last.key, last.value);
  return fmt::format("{} {} for {}", to_text(last.kind), last.key, with_process_names(last.value));
}

std::string answer_text(const std::vector<kv::Step>& steps, const CallReply& reply) {
  const KvAnswer answer = decode_answer(steps, reply.status, reply.body);
  if (answer.found.empty()) return "error: " + answer.error;
  const Value& found = answer.found.back().value;
  const std::string value = found.is_nil() ? "empty" : report::value_words(found);
  const StepKind kind = steps.back().kind;
  if (answer.kind != KvAnswerKind::kDone) {
    if (!kv::is_lock_step(kind)) return "refused: the fence is at " + value;
    return kind == StepKind::kAcquire ? "refused" : "refused: not the owner";
  }
  if (kind == StepKind::kAcquire) return "granted with count " + value;
  if (kind == StepKind::kGet) return "value " + value;
  return fmt::format("{} ok", kind == StepKind::kPut       ? "write"
                              : kind == StepKind::kAdvance ? "raise"
                                                           : to_text(kind));
}

std::string_view leading_digits(std::string_view text) {
  return text.substr(0, text.find_first_not_of("0123456789"));
}

}  // namespace

std::string process_name(ProcessId process) {
  return fmt::format("process {}", process);
}

std::string with_process_names(std::string_view text) {
  std::string named;
  while (!text.empty()) {
    const bool begins_word = named.empty() || std::isalnum(static_cast<unsigned char>(named.back())) == 0;
    const std::string_view process = begins_word && text.front() == 'p' ? leading_digits(text.substr(1)) : "";
    named += process.empty() ? std::string(1, text.front()) : fmt::format("process {}", process);
    text.remove_prefix(1 + process.size());
    const std::string_view attempt =
        !process.empty() && text.starts_with('-') ? leading_digits(text.substr(1)) : "";
    if (attempt.empty()) continue;
    named += fmt::format(" (try {})", attempt);
    text.remove_prefix(1 + attempt.size());
  }
  return named;
}

void LockCalls::sent(Duration at, const Call& call) {
  Result<host::TransactionBody> body = host::parse_transaction(call.body);
  if (!body.ok() || body->command.steps.empty()) return;
  Open& open = open_[call.call];
  open = {process_name(call.process), node_name(call.endpoint), std::move(body->command.steps)};
  const std::string label = request_text(open.steps);
  const std::optional<Bytes>& ttl = open.steps.back().expected;
  recording_.sent(at, message_number(call.call, false), open.client, open.node,
                  {.label = label, .text = ttl ? fmt::format("{}, for {} ms", label, *ttl) : label});
}

void LockCalls::arrived(Duration at, CallId call) {
  if (open_.contains(call)) recording_.arrived(at, message_number(call, false));
}

void LockCalls::answered(Duration at, const CallReply& reply) {
  const auto found = open_.find(reply.call);
  if (found == open_.end()) return;
  Open& open = found->second;
  open.is_answered = true;
  const std::string label = answer_text(open.steps, reply);
  recording_.sent(
      at, message_number(reply.call, true), open.node, open.client,
      {.label = label, .text = fmt::format("{}, in answer to: {}", label, request_text(open.steps))});
}

void LockCalls::answer_arrived(Duration at, CallId call) {
  if (open_.erase(call) > 0) recording_.arrived(at, message_number(call, true));
}

void LockCalls::lost(Duration at, CallId call, std::string_view why) {
  if (const auto open = open_.extract(call))
    recording_.lost(at, message_number(call, open.mapped().is_answered), why);
}

}  // namespace ordeal::player
