#include "controller/clients/kv_vocabulary.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal {
namespace {

constexpr std::int64_t kFirstBalance = 100;
/// How far from the front a dequeue looks, so that those who come together seldom want the same value.
constexpr std::size_t kFront = 32;

/// Each account is a key, which holds by how much it differs from the first balance: then what nobody wrote
/// is right.
std::optional<Bytes> account_key(const std::string& bank, const Value* account) {
  const auto name = account == nullptr ? std::nullopt : to_bytes(*account);
  return name ? std::optional(bank + '-' + *name) : std::nullopt;
}

std::vector<kv::Step> transfer_steps(const std::string& bank, const Value& transfer) {
  const auto from = account_key(bank, transfer.find("from"));
  const auto to = account_key(bank, transfer.find("to"));
  const Value* amount = transfer.find("amount");
  if (!from || !to || amount == nullptr || amount->as_int() == nullptr) return {};
  const std::int64_t money = *amount->as_int();
  return {{kv::StepKind::kAdd, *to, fmt::to_string(money), {}},
          {kv::StepKind::kAdd, *from, fmt::to_string(-money), fmt::to_string(-kFirstBalance)}};
}

std::vector<kv::Step> bank_steps(const Op& op) {
  const std::string* bank = op.key.as_string();
  if (bank == nullptr) return {};
  if (op.f == "transfer") return transfer_steps(*bank, op.value);
  const Value::List* accounts = op.value.as_list();
  if (op.f != "read" || accounts == nullptr) return {};
  std::vector<kv::Step> steps;
  for (const Value& account : *accounts) {
    auto key = account_key(*bank, &account);
    if (!key) return {};
    steps.push_back({kv::StepKind::kGet, std::move(*key), {}, {}});
  }
  return steps;
}

KvMeaning bank_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                       Rng& /*rng*/) {
  if (op.f == "transfer") return {.ok = answer.kind == KvAnswerKind::kDone, .value = op.value};
  Value::List balances;
  for (const KvFound& found : answer.found) {
    const Value difference = to_numbers(found.value);
    const std::int64_t* number = difference.as_int();
    balances.push_back(number != nullptr     ? Value(kFirstBalance + *number)
                       : difference.is_nil() ? Value(kFirstBalance)
                                             : difference);
  }
  return {.value = std::move(balances)};
}

/// One step on the operation's key. Empty if that is not a text, or if the step lacks its value.
std::vector<kv::Step> step_on_key(kv::StepKind kind, const Op& op, std::optional<Bytes> value = Bytes()) {
  const std::string* key = op.key.as_string();
  if (key == nullptr || !value) return {};
  return {{kind, *key, std::move(*value), {}}};
}

/// Sets and counters: `add`, `read`.
template <kv::StepKind kAdding>
std::vector<kv::Step> add_and_read_steps(const Op& op) {
  if (op.f == "read") return step_on_key(kv::StepKind::kGet, op);
  return op.f == "add" ? step_on_key(kAdding, op, to_bytes(op.value)) : std::vector<kv::Step>();
}

KvMeaning set_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                      Rng& /*rng*/) {
  if (op.f == "add") return {.value = op.value};
  const Value& found = answer.found.back().value;
  return {.value = found.is_nil() ? Value(Value::List()) : to_numbers(found)};
}

KvMeaning counter_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                          Rng& /*rng*/) {
  const bool done = answer.kind == KvAnswerKind::kDone;
  if (op.f == "add") return {.ok = done, .value = op.value};
  const Value& found = answer.found.back().value;
  return {.value = found.is_nil() ? Value(0) : to_numbers(found)};
}

/// An id is the next number of a counter.
std::vector<kv::Step> unique_ids_steps(const Op& op) {
  return op.f == "generate" ? step_on_key(kv::StepKind::kAdd, op, "1") : std::vector<kv::Step>();
}

KvMeaning unique_ids_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                             Rng& /*rng*/) {
  if (answer.kind != KvAnswerKind::kDone) return {.ok = false, .value = op.value};
  return {.value = to_numbers(answer.found.back().value)};
}

std::vector<kv::Step> queue_steps(const Op& op) {
  if (op.f == "enqueue") return step_on_key(kv::StepKind::kAppend, op, to_bytes(op.value));
  return op.f == "dequeue" ? step_on_key(kv::StepKind::kGet, op) : std::vector<kv::Step>();
}

/// A dequeue looks, and then takes away what it has seen. So a consumer whose second request is lost has its
/// value, and somebody else may get it too: the queue delivers at least once, and a time-out loses nothing.
KvMeaning queue_meaning(const Op& op, const std::vector<kv::Step>& asked, const KvAnswer& answer, Rng& rng) {
  if (op.f == "enqueue") return {.value = op.value};
  const kv::Step& step = asked.front();
  if (step.kind == kv::StepKind::kRemove && answer.kind == KvAnswerKind::kDone)
    return {.value = to_numbers(step.value)};
  // Seen now, or by a remove that came too late.
  const Value::List* waiting = answer.found.back().value.as_list();
  if (waiting == nullptr || waiting->empty()) return {};
  const Value& chosen = (*waiting)[rng.below(std::min(waiting->size(), kFront))];
  return {.value = to_numbers(chosen), .next = {{kv::StepKind::kRemove, step.key, *to_bytes(chosen), {}}}};
}

/// A replicated set, from which elements are removed too. Removing what is not there does nothing.
std::vector<kv::Step> crdt_set_steps(const Op& op) {
  if (op.f == "remove") return step_on_key(kv::StepKind::kRemove, op, to_bytes(op.value));
  return add_and_read_steps<kv::StepKind::kAppend>(op);
}

KvMeaning crdt_set_meaning(const Op& op, const std::vector<kv::Step>& asked, const KvAnswer& answer,
                           Rng& rng) {
  if (op.f == "remove") return {.ok = answer.kind == KvAnswerKind::kDone, .value = op.value};
  return set_meaning(op, asked, answer, rng);
}

/// Each field of a map is a key, which holds a register, a set or a counter by the field's number.
std::vector<kv::Step> crdt_map_steps(const Op& op) {
  constexpr std::array kUpdates = {kv::StepKind::kPut, kv::StepKind::kAppend, kv::StepKind::kAdd};
  if (op.f == "read") return bank_steps(op);  // Fields are named as accounts are.
  const std::string* map = op.key.as_string();
  const std::int64_t* field = op.value.as_int();
  if (map == nullptr || field == nullptr) return {};
  const Bytes key = *account_key(*map, &op.value);
  if (op.f == "remove") return {{kv::StepKind::kDelete, key, {}, {}}};
  if (op.f != "add") return {};
  return {{kUpdates[static_cast<std::size_t>(*field) % kUpdates.size()],
           key,
           fmt::to_string(op.process.value() + 1),
           {}}};
}

KvMeaning crdt_map_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                           Rng& /*rng*/) {
  if (op.f != "read") return {.ok = answer.kind == KvAnswerKind::kDone, .value = op.value};
  const Value::List& asked = *op.value.as_list();
  Value::List fields;
  for (std::size_t i = 0; i < std::min(asked.size(), answer.found.size()); ++i) {
    if (!answer.found[i].value.is_nil()) fields.push_back(asked[i]);
  }
  return {.value = std::move(fields)};
}

/// Registers of whole numbers; to write null is to delete.
std::vector<kv::Step> crdt_register_steps(const Op& op) {
  if (op.f == "read") return step_on_key(kv::StepKind::kGet, op);
  if (op.f != "write") return {};
  if (op.value.is_nil()) return step_on_key(kv::StepKind::kDelete, op);
  return step_on_key(kv::StepKind::kPut, op, to_bytes(op.value));
}

KvMeaning crdt_register_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                                Rng& /*rng*/) {
  const KvFound& found = answer.found.back();
  return {.value = op.f == "read" ? to_numbers(found.value) : op.value, .version = found.version};
}

constexpr std::array kVocabularies = {
    KvVocabulary{"register", register_steps, register_meaning},
    KvVocabulary{"list-append", transaction_steps, list_transaction_meaning},
    KvVocabulary{"rw-register", transaction_steps, register_transaction_meaning},
    KvVocabulary{"long-fork", transaction_steps, register_transaction_meaning},
    KvVocabulary{"set", add_and_read_steps<kv::StepKind::kAppend>, set_meaning},
    KvVocabulary{"counter", add_and_read_steps<kv::StepKind::kAdd>, counter_meaning},
    KvVocabulary{"bank", bank_steps, bank_meaning},
    KvVocabulary{"unique-ids", unique_ids_steps, unique_ids_meaning},
    KvVocabulary{"queue", queue_steps, queue_meaning},
    KvVocabulary{"causal-register", crdt_register_steps, crdt_register_meaning},
    KvVocabulary{"crdt-register", crdt_register_steps, crdt_register_meaning},
    KvVocabulary{"causal-session", transaction_steps, register_transaction_meaning},
    KvVocabulary{"crdt-map", crdt_map_steps, crdt_map_meaning},
    KvVocabulary{"crdt-set", crdt_set_steps, crdt_set_meaning},
    KvVocabulary{"crdt-counter", add_and_read_steps<kv::StepKind::kAdd>, counter_meaning},
};

}  // namespace

const KvVocabulary& find_kv_vocabulary(std::string_view workload) {
  const auto found = std::ranges::find(kVocabularies, workload, &KvVocabulary::workload);
  return found == kVocabularies.end() ? kVocabularies.front() : *found;
}

std::optional<Bytes> to_bytes(const Value& value) {
  if (const std::string* text = value.as_string()) return *text;
  if (const std::int64_t* number = value.as_int()) return fmt::to_string(*number);
  return std::nullopt;
}

Value to_numbers(Value value) {
  if (Value::List* list = value.as_list()) {
    for (Value& item : *list) item = to_numbers(std::move(item));
    return value;
  }
  const std::string* text = value.as_string();
  const auto number = text == nullptr ? std::nullopt : kv::read_number(*text);
  return number ? Value(*number) : value;
}

}  // namespace ordeal
