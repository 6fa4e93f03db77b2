#include "tests/controller/verdict/model_data.h"

#include <algorithm>
#include <numeric>

namespace ordeal::testing {

std::vector<Value> ModelRequest::keys() const {
  if (f != "txn") return {key};
  std::vector<Value> all;
  for (const Value& step : *value.as_list()) all.push_back(step.as_list()->at(1));
  return all;
}

std::vector<Value> ModelRequest::changed_keys() const {
  if (f != "txn") return f == "read" || f == "dequeue" ? std::vector<Value>() : keys();
  std::vector<Value> changed;
  for (const Value& step : *value.as_list()) {
    if (step.as_list()->front() != Value("r")) changed.push_back(step.as_list()->at(1));
  }
  return changed;
}

NodeId ModelData::shard_of(const Value& key, std::uint32_t first, std::uint32_t last) {
  const std::string& name = *key.as_string();
  return NodeId(first + std::accumulate(name.begin(), name.end(), 0U) % (last - first + 1));
}

std::optional<Value> ModelData::execute(const ModelRequest& request, NodeId shard, Duration now,
                                        Duration lag) {
  // A cache that still has the data hides the loss from every client.
  if (request.is_final && !std::exchange(in_final_reads_, true) && now - lag < lost_at_) lost_.clear();
  const Duration as_of = request.changed_keys().empty() ? now - lag : now;
  if (request.f == "cas") {
    if (step("read", request.key, {}, shard, now, now) != request.value.as_list()->front())
      return std::nullopt;
    return step("write", request.key, request.value.as_list()->back(), shard, now, now);
  }
  if (request.f != "txn") return step(request.f, request.key, request.value, shard, now, as_of);
  Value::List steps = *request.value.as_list();
  for (Value& each : steps) {
    Value::List& parts = *each.as_list();
    parts[2] = step(*parts[0].as_string(), parts[1], parts[2], shard, now, as_of);
  }
  return Value(std::move(steps));
}

Value ModelData::step(const std::string& f, const Value& key, const Value& argument, NodeId shard,
                      Duration now, Duration as_of) {
  Past& past = keys_[{shard != kNoNode && shard != shard_of(key, 2, 3), key}];
  Value state;
  for (const auto& [since, version] : past) {
    if (since <= as_of) state = version;
  }
  if (f == "read" || f == "r") return state;
  if (f == "write") {
    past.emplace_back(now, argument);
    if (!in_final_reads_) lost_.erase(key);
    return argument;
  }
  Value::List list = state.is_nil() ? Value::List() : *state.as_list();
  Value result = argument;
  if (f != "dequeue") {
    list.push_back(argument);
  } else if (!list.empty() && now >= hidden_until_) {
    result = list.front();
    list.erase(list.begin());
  }
  past.emplace_back(now, std::move(list));
  return result;
}

void ModelData::acknowledge(const ModelRequest& request) {
  for (const Value& key : request.changed_keys()) {
    last_changed_ = key;
    // Whether a queue has lost a value depends on the dequeues whose outcome is unknown.
    if (request.f != "enqueue") acknowledged_.insert(key);
  }
}

void ModelData::roll_back(Duration to, Duration now) {
  for (auto& [key, past] : keys_) {
    Value state;
    for (const auto& [since, version] : past) state = since <= to ? version : state;
    past.emplace_back(now, std::move(state));
  }
}

bool ModelData::has_grown(Duration old, Duration since) const {
  return std::ranges::any_of(keys_, [&](const auto& key) {
    const Past& past = key.second;
    return !past.empty() && past.front().first < old && past.back().first > since;
  });
}

void ModelData::lose_all(Duration now) {
  for (auto& [key, past] : keys_) past.emplace_back(now, Value());
  lost_.merge(acknowledged_);
  lost_at_ = now;
}

}  // namespace ordeal::testing
