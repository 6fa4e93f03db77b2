// Registers, and transactions over registers and lists.

#include "controller/clients/kv_vocabulary.h"

#include <utility>

namespace ordeal {
namespace {

/// One of [r KEY nil], [w KEY VALUE] and [append KEY ELEMENT].
std::optional<kv::Step> micro_step(const Value& micro_op) {
  const Value::List* parts = micro_op.as_list();
  if (parts == nullptr || parts->size() != 3) return std::nullopt;
  const std::string* f = (*parts)[0].as_string();
  const std::string* key = (*parts)[1].as_string();
  if (f == nullptr || key == nullptr) return std::nullopt;
  if (*f == "r") return kv::Step{kv::StepKind::kGet, *key, {}, {}};
  auto value = to_bytes((*parts)[2]);
  if (!value || (*f != "w" && *f != "append")) return std::nullopt;
  return kv::Step{*f == "w" ? kv::StepKind::kPut : kv::StepKind::kAppend, *key, std::move(*value), {}};
}

}  // namespace

std::vector<kv::Step> register_steps(const Op& op) {
  const std::string* key = op.key.as_string();
  if (key == nullptr) return {};
  if (op.f == "read") return {{kv::StepKind::kGet, *key, {}, {}}};
  if (op.f == "write" && op.value.is_nil()) return {{kv::StepKind::kDelete, *key, {}, {}}};
  if (op.f == "write") {
    const std::string* value = op.value.as_string();
    if (value == nullptr) return {};
    return {{kv::StepKind::kPut, *key, *value, {}}};
  }
  const Value::List* pair = op.value.as_list();
  if (op.f != "cas" || pair == nullptr || pair->size() != 2) return {};
  const std::string* expected = (*pair)[0].as_string();
  const std::string* value = (*pair)[1].as_string();
  if (value == nullptr || (expected == nullptr && !(*pair)[0].is_nil())) return {};
  kv::Step step{kv::StepKind::kCas, *key, *value, {}};
  if (expected != nullptr) step.expected = *expected;
  return {std::move(step)};
}

KvMeaning register_meaning(const Op& op, const std::vector<kv::Step>& /*asked*/, const KvAnswer& answer,
                           Rng& /*rng*/) {
  const KvFound& found = answer.found.back();
  if (answer.kind == KvAnswerKind::kNotMatched) return {.ok = false, .value = op.value, .seen = found.value};
  return {.value = op.f == "read" ? found.value : op.value, .version = found.version};
}

std::vector<kv::Step> transaction_steps(const Op& op) {
  const Value::List* micro_ops = op.value.as_list();
  if (op.f != "txn" || micro_ops == nullptr) return {};
  std::vector<kv::Step> steps;
  for (const Value& micro_op : *micro_ops) {
    auto step = micro_step(micro_op);
    if (!step) return {};
    steps.push_back(std::move(*step));
  }
  return steps;
}

/// The same steps with what the reads found.
KvMeaning list_transaction_meaning(const Op& op, const std::vector<kv::Step>& asked, const KvAnswer& answer,
                                   Rng& /*rng*/) {
  Value told = op.value;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (asked[i].kind == kv::StepKind::kGet)
      (*(*told.as_list())[i].as_list())[2] = to_numbers(answer.found[i].value);
  }
  return {.value = std::move(told)};
}

/// And with the version of each value, which says in which order they came.
KvMeaning register_transaction_meaning(const Op& op, const std::vector<kv::Step>& asked,
                                       const KvAnswer& answer, Rng& rng) {
  KvMeaning meaning = list_transaction_meaning(op, asked, answer, rng);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    (*meaning.value.as_list())[i].as_list()->emplace_back(static_cast<std::int64_t>(answer.found[i].version));
  }
  return meaning;
}

}  // namespace ordeal
