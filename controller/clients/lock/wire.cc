#include "controller/clients/lock/wire.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/op_errors.h"
#include "controller/clients/kv_vocabulary.h"
#include "controller/clients/kv_wire.h"
#include "controller/clients/program_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::lock {
namespace {

/// In the order of Verb.
constexpr std::array<std::string_view, 8> kVerbNames = {"acquire", "extend", "release", "advance",
                                                        "read",    "write",  "swap",    "erase"};
/// Leaves room to count on from whatever a server says.
constexpr std::int64_t kNumberMax = std::int64_t{1} << 62;

}  // namespace

std::string_view to_text(Verb verb) {
  return kVerbNames[static_cast<std::size_t>(verb)];
}

std::int64_t Vote::number() const {
  return value ? std::clamp<std::int64_t>(kv::read_number(*value).value_or(0), 0, kNumberMax) : 0;
}

std::vector<kv::Step> to_steps(const Request& request) {
  using Kind = kv::StepKind;
  const Bytes& key = request.key;
  const Bytes token = fmt::to_string(request.token);
  switch (request.verb) {
    case Verb::kAcquire:
      return {{Kind::kAcquire, key, request.value, fmt::to_string(request.ttl.ms())}};
    case Verb::kExtend:
      return {{Kind::kExtend, key, request.value, fmt::to_string(request.ttl.ms())}};
    case Verb::kRelease:
      return {{Kind::kRelease, key, request.value, {}}};
    case Verb::kAdvance:
      return {{Kind::kAdvance, key, token, {}}};
    case Verb::kRead:
      if (request.token == 0) return {{Kind::kGet, "data/" + key, {}, {}}};
      return {{Kind::kRaise, "fence/" + key, token, {}}, {Kind::kGet, "data/" + key, {}, {}}};
    case Verb::kWrite:
      if (request.token == 0) return {{Kind::kPut, "data/" + key, request.value, {}}};
      return {{Kind::kCas, "fence/" + key, token, token}, {Kind::kPut, "data/" + key, request.value, {}}};
    case Verb::kSwap:
      return {{Kind::kCas, "lease/" + key, request.value, request.expected}};
    case Verb::kErase:
      return {{Kind::kCas, "lease/" + key, {}, request.expected}, {Kind::kDelete, "lease/" + key, {}, {}}};
  }
  return {};
}

Vote read_node_answer(const std::vector<kv::Step>& steps, int status, std::string_view body) {
  KvAnswer answer = decode_answer(steps, status, body);
  if (answer.kind == KvAnswerKind::kDone || answer.kind == KvAnswerKind::kNotMatched) {
    return {.kind = answer.kind == KvAnswerKind::kDone ? Vote::Kind::kYes : Vote::Kind::kNo,
            .value = to_bytes(answer.found.back().value),
            .version = answer.found.back().version};
  }
  return {.kind = answer.kind == KvAnswerKind::kDefinite ? Vote::Kind::kRefused : Vote::Kind::kUnknown,
          .error = std::move(answer.error),
          .leader = answer.leader};
}

Bytes to_line(const Request& request, NodeId node, Duration timeout) {
  return print_json(Value::Map{{"workload", "lock"},
                               {"f", to_text(request.verb)},
                               {"node", node_name(node)},
                               {"key", request.key},
                               {"value", request.value},
                               {"token", request.token},
                               {"ttl_ms", request.ttl.ms()},
                               {"timeout_ms", timeout.ms()}});
}

Vote read_program_answer(std::string_view line) {
  const Result<Value> said = parse_json(line);
  if (!said.ok()) return {.error = client_program_error("answered no JSON")};
  const Value* value = said->find("value");
  Vote vote{.value = value == nullptr ? std::nullopt : to_bytes(*value), .error = error_in_answer(*said)};
  if (vote.error.empty()) vote.error = "no reason given";
  const std::string type = detail_text(*said, "type");
  if (type == "ok") vote.kind = Vote::Kind::kYes;
  if (type == "fail") vote.kind = vote.error == "mismatch" ? Vote::Kind::kNo : Vote::Kind::kRefused;
  return vote;
}

}  // namespace ordeal::lock
