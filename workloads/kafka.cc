#include "workloads/kafka.h"

#include "checkers/simple/kafka_log.h"

namespace ordeal {
namespace {

/// The records that an answer to a poll has for its key; null: it has none.
const Value::List* records_of(const Op& answer) {
  const Value::List* steps = answer.value.as_list();
  const Value::List* poll = steps == nullptr || steps->empty() ? nullptr : steps->front().as_list();
  const Value* records =
      poll == nullptr || poll->empty() ? nullptr : poll->back().find(*answer.key.as_string());
  return records == nullptr ? nullptr : records->as_list();
}

}  // namespace

Value KafkaWorkload::draw_step(Rng& rng) {
  if (rng.chance(1, 2)) return Value::List(1, Value("poll"));
  return Value::List{"send", keys_.use(keys_.draw(rng)), ++last_message_};
}

std::optional<Op> KafkaWorkload::next(Rng& rng, ProcessId process) {
  if (!assigned_.contains(process) || rng.chance(1, 16)) {
    std::set<std::string> names;
    for (std::uint64_t left = 1 + rng.below(4); left > 0; --left) names.insert(keys_.name(keys_.draw(rng)));
    return make_op(process, rng.chance(options_.subscriptions, 100) ? "subscribe" : "assign", {},
                   Value::List(names.begin(), names.end()));
  }
  Value::List steps(1, draw_step(rng));
  std::string f = *steps.front().as_list()->front().as_string();
  if (rng.chance(options_.transactions, 100)) {
    f = "txn";
    for (std::uint64_t left = 1 + rng.below(3); left > 0; --left) steps.push_back(draw_step(rng));
  }
  return make_op(process, f, {}, std::move(steps));
}

void KafkaWorkload::completed(const Op& invoke, const Op& completion) {
  if (completion.type == OpType::kInfo) assigned_.erase(invoke.process);
  if (completion.type != OpType::kOk) return;
  if (invoke.f == "assign" || invoke.f == "subscribe") {
    assigned_.insert(invoke.process);
    return;
  }
  for (const Value& step : *invoke.value.as_list()) {
    const Value::List& parts = *step.as_list();
    if (parts.front() == Value("send")) acknowledged_[parts[1]].insert(parts[2]);
  }
}

std::optional<Op> KafkaWorkload::next_final(Rng& rng, ProcessId process) {
  const std::optional<std::string> key = keys_.next_final(rng);
  if (!key) return std::nullopt;
  Op poll = make_op(process, "poll", *key, Value::List(1, Value(Value::List(1, Value("poll")))));
  poll.extra["seek-to-beginning?"] = true;
  return poll;
}

bool KafkaWorkload::is_behind(const Op& answer) const {
  const auto acknowledged = acknowledged_.find(answer.key);
  if (acknowledged == acknowledged_.end()) return false;
  std::set<Value> missing = acknowledged->second;
  if (const Value::List* records = records_of(answer)) {
    for (const Value& record : *records) {
      if (const Value::List* pair = record.as_list(); pair != nullptr && !pair->empty())
        missing.erase(pair->back());
    }
  }
  return !missing.empty();
}

std::vector<std::unique_ptr<Checker>> KafkaWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_kafka_log_checker(FinalPolls::kOfEverything));
  return list;
}

}  // namespace ordeal
