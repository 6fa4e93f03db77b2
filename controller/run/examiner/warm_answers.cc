#include "controller/run/examiner/warm_answers.h"

#include "checkers/micro_op.h"
#include "common/user_text.h"
#include "controller/run/examiner/acknowledged_writes.h"
#include "controller/run/final_answers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace ordeal {
namespace {

constexpr std::size_t kColdReadsMax = 12;
constexpr std::size_t kShownAnswerBytesMax = 100;
constexpr std::int64_t kAmountMax = INT32_MAX;

}  // namespace

void WarmAnswers::read(const Op& question, NodeId node, const Value& answer) {
  if (kind_of(question) != "read") return;
  Read& read = reads_[keys_touched(question.key, question.value)];
  read.question = question;
  read.answers[node] = answer;
}

void WarmAnswers::doubt(const Op& invoke) {
  for (const auto& [f, key, value] : key_accesses(invoke)) {
    if (f == "r") continue;
    Doubts& doubts = doubts_[key];
    doubts.values.insert(value);
    doubts.may_be_deleted = doubts.may_be_deleted || f == "delete";
    if (f != "w" && value.as_int() != nullptr)
      doubts.amounts += std::abs(std::clamp(*value.as_int(), -kAmountMax, kAmountMax));
  }
}

bool WarmAnswers::is_lost(const Value& key, const Value& warm, const Value& cold) const {
  static const Doubts none;
  const Doubts& doubts = doubts_.contains(key) ? doubts_.at(key) : none;
  if (cold.is_nil() && doubts.may_be_deleted) return false;
  if (const Value::List* before = warm.as_list()) {
    std::set<Value> kept = doubts.values;
    if (const Value::List* after = cold.as_list()) kept.insert(after->begin(), after->end());
    return !std::ranges::all_of(*before, [&](const Value& each) { return kept.contains(each); });
  }
  // A map has the state of several keys, as that of the accounts of a bank.
  if (warm == cold || is_blank(warm) || warm.as_map() != nullptr) return false;
  if (doubts.amounts == 0 || warm.as_int() == nullptr) return !doubts.values.contains(cold);
  const double count = cold.as_int() != nullptr ? static_cast<double>(*cold.as_int()) : 0;
  return std::abs(count - static_cast<double>(*warm.as_int())) > static_cast<double>(doubts.amounts);
}

std::string WarmAnswers::loss(const Op& question, const Value& warm, const Value& cold) const {
  const std::vector<KeyAccess> before = key_accesses(make_op({}, question.f, question.key, warm));
  const std::vector<KeyAccess> after = key_accesses(make_op({}, question.f, question.key, cold));
  for (std::size_t i = 0; i < std::min(before.size(), after.size()); ++i) {
    if (before[i].f == "r" && is_lost(before[i].key, before[i].value, after[i].value))
      return fmt::format("{} had been {}, and was then {}", name_keys({before[i].key}),
                         terminal_text(to_text(before[i].value), kShownAnswerBytesMax),
                         terminal_text(to_text(after[i].value), kShownAnswerBytesMax));
  }
  return {};
}

ColdSample WarmAnswers::sample() const {
  std::vector<const Read*> agreed;
  for (const auto& [keys, read] : reads_) {
    const Value& first = read.answers.begin()->second;
    const auto is_same = [&](const auto& each) {
      return comparable_state(each.second) == comparable_state(first);
    };
    if (!is_blank(first) && std::ranges::all_of(read.answers, is_same)) agreed.push_back(&read);
  }
  ColdSample sample;
  const std::size_t count = std::min(agreed.size(), kColdReadsMax);
  for (std::size_t i = 0; i < count; ++i) {
    const Read* read = agreed[agreed.size() - 1 - i * agreed.size() / count];
    sample.reads.push_back({read->question, [this, read](const Value& cold) {
                              return std::optional(loss(read->question, read->answers.begin()->second, cold));
                            }});
    for (const auto& [node, answer] : read->answers) {
      if (std::ranges::count(sample.nodes, node) == 0) sample.nodes.push_back(node);
    }
  }
  return sample;
}

}  // namespace ordeal
