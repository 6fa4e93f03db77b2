#pragma once
// What the YAML loader and the reader of client answers promise for any bytes. The fuzzers and
// input_properties_test.cc share these checks. Each ends the process if a promise is broken.

#include "checkers/formats/json_text.h"
#include "checkers/formats/jsonl.h"
#include "common/byte_text.h"
#include "common/check.h"
#include "common/yaml/document.h"
#include "controller/clients/program_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

namespace ordeal::fuzz {

inline std::string quoted_scalar(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out += byte < 0x20 || c == '"' || c == '\\' ? fmt::format("\\x{:02x}", byte) : std::string(1, c);
  }
  return out + '"';
}

/// Without aliases or merge keys. Also counts the values, and checks the depth and the keys.
inline std::string flow_text(const YamlNode& node, std::size_t depth_left, std::size_t& values) {
  ++values;
  if (node.is_null()) return "~";
  if (node.is_scalar()) return quoted_scalar(node.text);
  ORDEAL_CHECK(node.items.empty() || depth_left > 0);
  std::string out;
  std::set<std::string> keys;
  for (const YamlNode& item : node.items) {
    ORDEAL_CHECK(node.is_map() ? keys.insert(item.key).second : item.key.empty());
    out += out.empty() ? "" : ", ";
    // Only an explicit key may be longer than 1024 characters.
    if (node.is_map()) out += fmt::format("? {} : ", quoted_scalar(item.key));
    out += flow_text(item, depth_left - 1, values);
  }
  return node.is_map() ? "{" + out + "}" : "[" + out + "]";
}

/// A refusal names a line and is safe to print. A tree is within the limits, and is read back as it is
/// printed. Returns whether the text was taken.
inline bool check_yaml(std::string_view text) {
  const YamlLimits limits{.expanded_bytes = 100'000, .values = 2000};
  const Result<YamlNode> root = load_yaml(text, "f", limits);
  if (!root.ok()) {
    const std::string& message = root.error().message;
    ORDEAL_CHECK(message.starts_with("f:") && message[2] >= '1' && message[2] <= '9');
    ORDEAL_CHECK(printable(message) == message);
    return false;
  }
  std::size_t values = 0;
  const std::string printed = flow_text(*root, limits.depth, values);
  ORDEAL_CHECK(values <= limits.values);
  const Result<YamlNode> again = load_yaml(printed, "f");
  ORDEAL_CHECK(again.ok());
  ORDEAL_CHECK(flow_text(*again, limits.depth, values) == printed);
  return true;
}

/// Any line ends the operation. It is `ok` or `fail` only if the line says so, and the history can hold it.
inline OpType check_answer_to(const Op& asked, std::string_view line) {
  Rng rng{1};
  ProgramClient client(ProcessId(1), {.program = "p", .workload = "w", .key_prefix = "run-"});
  const ClientOutput sent = client.on({}, rng, Invoke{asked});
  const ClientOutput answered = client.on({}, rng, WireReply{sent.sends.at(0).id, 200, std::string(line)});
  ORDEAL_CHECK(answered.outcome.has_value());
  const ClientOutcome& outcome = *answered.outcome;
  if (outcome.type != OpType::kInfo) {
    const Result<Value> json = parse_json(line);
    ORDEAL_CHECK(json.ok() && json->find("type") != nullptr);
    ORDEAL_CHECK(*json->find("type") == Value(to_text(outcome.type)));
    ORDEAL_CHECK(outcome.type != OpType::kOk || asked.f != "read" || json->find("value") != nullptr);
  }
  ORDEAL_CHECK(outcome.type == OpType::kOk || !outcome.error.empty());
  Op done = asked;
  done.type = outcome.type;
  done.value = outcome.value;
  done.error = outcome.error;
  done.node = outcome.node;
  const Result<Op> again = parse_jsonl_op(print_jsonl(done));
  ORDEAL_CHECK(again.ok());
  ORDEAL_CHECK(again->type == done.type && again->value == done.value && again->node == done.node);
  return outcome.type;
}

/// Returns whether the line is a successful answer to a read.
inline bool check_answer(std::string_view line) {
  const auto answer_to = [&](const char* f, Value key, Value value) {
    Op op;
    op.process = ProcessId(1);
    op.f = f;
    op.key = std::move(key);
    op.value = std::move(value);
    return check_answer_to(op, line);
  };
  answer_to("cas", "x", Value::List{1, 2});
  answer_to("add", "x", 1);
  answer_to("txn", {},
            Value::List{Value(Value::List{"r", "x", Value()}), Value(Value::List{"append", "y", 1})});
  return answer_to("read", "x", {}) == OpType::kOk;
}

}  // namespace ordeal::fuzz
