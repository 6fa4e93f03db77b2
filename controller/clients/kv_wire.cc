#include "controller/clients/kv_wire.h"

#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>

namespace ordeal {
namespace {

namespace json = boost::json;

struct ErrorRow {
  int status;
  std::string_view code;
  bool definite;
  bool try_elsewhere;
};

constexpr std::array kErrorTable = {
    ErrorRow{307, "not_leader", true, true},
    ErrorRow{400, "bad_request", true, false},
    ErrorRow{400, "unsupported", true, false},
    ErrorRow{404, "not_found", true, false},
    ErrorRow{405, "method_not_allowed", true, false},
    ErrorRow{408, "request_timeout", true, false},
    ErrorRow{409, "session_expired", false, false},
    ErrorRow{409, "sequence_too_old", false, false},
    ErrorRow{409, "membership_busy", true, false},
    ErrorRow{413, "too_large", true, false},
    ErrorRow{431, "header_too_large", true, false},
    ErrorRow{500, "internal", false, false},
    ErrorRow{503, "no_leader", true, true},
    ErrorRow{503, "not_leader", true, true},
    ErrorRow{503, "overloaded", true, true},
    ErrorRow{503, "stopping", true, true},
    ErrorRow{503, "leadership_lost", false, true},
    ErrorRow{504, "timeout", false, true},
    ErrorRow{507, "disk_full", true, false},
    ErrorRow{503, "behind", true, true},
    ErrorRow{409, "aborted", true, true},
};

KvAnswer malformed(std::string_view what) {
  KvAnswer answer;
  answer.error = fmt::format("malformed answer: {}", what);
  return answer;
}

void append_bytes(std::string_view bytes, Bytes& out) {
  const auto needs_escape = [](char c) {
    return static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\';
  };
  if (!is_utf8(bytes)) {
    out.append(R"({"base64":")").append(to_base64(bytes)).append(R"("})");
  } else if (std::any_of(bytes.begin(), bytes.end(), needs_escape)) {
    out.append(json::serialize(json::string(bytes)));
  } else {
    out.append(1, '"').append(bytes).append(1, '"');
  }
}

void append_step(const kv::Step& step, Bytes& out) {
  out.append(R"({"op":")").append(kv::to_text(step.kind)).append(R"(","key":)");
  append_bytes(step.key, out);
  if (kv::has_expected(step.kind)) {
    out.append(R"(,")").append(kv::expected_name(step.kind)).append(R"(":)");
    step.expected ? append_bytes(*step.expected, out) : void(out.append("null"));
  }
  if (kv::has_value(step.kind)) {
    out.append(R"(,"value":)");
    append_bytes(step.value, out);
  }
  out.push_back('}');
}

std::optional<Bytes> decode_bytes(const json::value& value) {
  if (const json::string* text = value.if_string()) return Bytes(text->data(), text->size());
  const json::object* object = value.if_object();
  if (object == nullptr || object->size() != 1) return std::nullopt;
  const json::value* encoded = object->if_contains("base64");
  if (encoded == nullptr || !encoded->is_string()) return std::nullopt;
  return decode_base64(std::string_view(encoded->get_string().data(), encoded->get_string().size()));
}

/// A plain value, nil, or a list of plain values.
std::optional<Value> decode_value(const json::value* value) {
  if (value == nullptr || value->is_null()) return Value();
  const json::array* array = value->if_array();
  if (array == nullptr) {
    auto bytes = decode_bytes(*value);
    return bytes ? std::optional<Value>(Value(std::move(*bytes))) : std::nullopt;
  }
  Value::List list;
  for (const json::value& item : *array) {
    auto bytes = decode_bytes(item);
    if (!bytes) return std::nullopt;
    list.emplace_back(std::move(*bytes));
  }
  return Value(std::move(list));
}

std::optional<std::uint64_t> decode_count(const json::value* value) {
  if (value == nullptr) return std::nullopt;
  if (const std::int64_t* n = value->if_int64()) {
    return *n < 0 ? std::nullopt : std::optional(static_cast<std::uint64_t>(*n));
  }
  if (const std::uint64_t* n = value->if_uint64()) return *n;
  return std::nullopt;
}

std::string_view text_member(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  if (value == nullptr || !value->is_string()) return {};
  return {value->get_string().data(), value->get_string().size()};
}

const bool* bool_member(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value == nullptr ? nullptr : value->if_bool();
}

/// Whether the state of the store may not allow a step. An append is of lists alone here.
bool has_condition(kv::StepKind kind) {
  return kind == kv::StepKind::kCas || kind == kv::StepKind::kAdd || kind == kv::StepKind::kRemove ||
         kind == kv::StepKind::kRaise || kv::is_lock_step(kind);
}

/// None: what is wrong is in `answer`.
std::optional<KvFound> decode_result(const json::value& item, bool expected_ok, KvAnswer& answer) {
  const json::object* result = item.if_object();
  const bool* ok = result == nullptr ? nullptr : bool_member(*result, "ok");
  auto value = ok == nullptr ? std::nullopt : decode_value(result->if_contains("value"));
  const auto version = ok == nullptr ? std::nullopt : decode_count(result->if_contains("version"));
  if (ok != nullptr && *ok == expected_ok && value && version) return KvFound{std::move(*value), *version};
  answer = malformed(ok == nullptr        ? "a result is no object with ok"
                     : *ok != expected_ok ? "committed and ok do not fit"
                     : !value             ? "value"
                                          : "version");
  return std::nullopt;
}

/// The last result of what was not committed is that of the step that was not ok.
KvAnswer decode_success(const std::vector<kv::Step>& steps, const json::object& object) {
  const bool* committed = bool_member(object, "committed");
  if (committed == nullptr) return malformed("no member committed");
  const json::value* member = object.if_contains("results");
  const json::array* results = member == nullptr ? nullptr : member->if_array();
  if (results == nullptr || results->empty() || results->size() > steps.size() ||
      (*committed && results->size() < steps.size()))
    return malformed("not a result for each step");
  if (!*committed && !has_condition(steps[results->size() - 1].kind))
    return malformed("a step failed that cannot");
  KvAnswer answer;
  answer.token = text_member(object, "token");
  answer.found.reserve(results->size());
  for (std::size_t i = 0; i < results->size(); ++i) {
    auto found = decode_result((*results)[i], *committed || i + 1 < results->size(), answer);
    if (!found) return answer;
    answer.found.push_back(std::move(*found));
  }
  answer.kind = *committed ? KvAnswerKind::kDone : KvAnswerKind::kNotMatched;
  if (!*committed) answer.error = "mismatch";
  return answer;
}

/// Definite only when the table and the answer agree on it.
KvAnswer decode_error(int status, const json::object& object) {
  const json::value* member = object.if_contains("error");
  const json::object* error = member == nullptr ? nullptr : member->if_object();
  if (error == nullptr) return malformed(fmt::format("status {} without an error", status));
  const std::string_view code = text_member(*error, "code");
  const auto* row = std::ranges::find_if(
      kErrorTable, [&](const ErrorRow& each) { return each.status == status && each.code == code; });
  if (row == kErrorTable.end()) return malformed(fmt::format("status {} with code '{}'", status, code));
  const std::string_view outcome = text_member(*error, "outcome");
  if (outcome != "definite" && outcome != "indefinite")
    return malformed(fmt::format("{} without an outcome", code));
  KvAnswer answer;
  answer.kind = row->definite && outcome == "definite" ? KvAnswerKind::kDefinite : KvAnswerKind::kIndefinite;
  answer.error = code;
  answer.leader = parse_node_name(text_member(*error, "leader"));
  answer.try_elsewhere = row->try_elsewhere;
  return answer;
}

}  // namespace

Bytes encode_transaction(const kv::Command& command, std::optional<Duration> timeout) {
  Bytes out = "{";
  out.reserve(128);
  if (timeout) {
    const std::int64_t rounded_up_ms = std::max<std::int64_t>(1, (timeout->ns() + 999'999) / 1'000'000);
    out.append(fmt::format(R"("timeout_ms":{},)", rounded_up_ms));
  }
  if (command.session) {
    out.append(
        fmt::format(R"("session":{},"sequence":{},)", command.session->client, command.session->sequence));
  }
  if (!command.token.empty()) {
    out.append(R"("token":)");
    append_bytes(command.token, out);
    out.push_back(',');
  }
  out.append(R"("steps":[)");
  for (std::size_t i = 0; i < command.steps.size(); ++i) {
    if (i > 0) out.push_back(',');
    append_step(command.steps[i], out);
  }
  out.append("]}");
  return out;
}

KvAnswer decode_answer(const std::vector<kv::Step>& steps, int status, std::string_view body) {
  std::array<unsigned char, 2048> space;  // NOLINT: filled by the parser before it is read
  json::monotonic_resource memory(space.data(), space.size());
  boost::system::error_code error;
  const json::value value = json::parse(json::string_view(body.data(), body.size()), error, &memory);
  if (error) return malformed(fmt::format("status {} and no JSON", status));
  const json::object* object = value.if_object();
  if (object == nullptr) return malformed(fmt::format("status {} and no JSON object", status));
  return status == 200 ? decode_success(steps, *object) : decode_error(status, *object);
}

}  // namespace ordeal
