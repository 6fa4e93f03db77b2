#include "controller/env/pipes/services.h"

#include "checkers/formats/json_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::env::pipes {
namespace {

constexpr std::size_t kStatesKept = 32;
constexpr std::size_t kEntryOverhead = 256;

using Stored = std::optional<std::string>;

struct Effect {
  Value::Map reply;
  Stored written = {};
};

Value::Map error_body(int code, std::string text) {
  return {{"type", "error"}, {"code", code}, {"text", std::move(text)}};
}

Stored lookup(const std::map<std::string, std::string>& store, const std::string& key) {
  const auto entry = store.find(key);
  return entry == store.end() ? Stored() : entry->second;
}

/// What a request does to a key that holds `current`.
Effect effect_of(const Value& body, const Stored& current, bool may_create) {
  const Value& type = body.member("type");
  if (type == Value("write")) return {{{"type", "write_ok"}}, print_json(body.member("value"))};
  if (type != Value("read") && type != Value("cas"))
    return {error_body(10, "this service supports only read, write and cas")};
  const Value& create = body.member("create_if_not_exists");  // Clojure takes any other value for true.
  const bool creates = may_create && type == Value("cas") && !create.is_nil() && create != Value(false);
  if (!current && !creates) return {error_body(20, "key does not exist")};
  if (type == Value("read")) return {{{"type", "read_ok"}, {"value", parse_json(*current).value()}}};
  const std::string from = print_json(body.member("from"));
  if (current && *current != from)
    return {error_body(22, fmt::format("current value {} is not {}", *current, from))};
  return {{{"type", "cas_ok"}}, print_json(body.member("to"))};
}

}  // namespace

Value::Map Services::handle(std::string_view service, const std::string& caller, const Value& body) {
  if (service == "lin-tso") {
    if (body.member("type") != Value("ts")) return error_body(10, "this service supports only ts");
    return {{"type", "ts_ok"}, {"ts", timestamp_++}};
  }
  const std::string key = print_json(body.member("key"));
  if (service == "seq-kv") return sequential(caller, key, body);
  if (service == "lww-kv") return last_write_wins(key, body);
  Effect effect = effect_of(body, lookup(linearizable_, key), /*may_create=*/true);
  if (effect.written) put(linearizable_, key, *effect.written);
  return std::move(effect.reply);
}

Value::Map Services::sequential(const std::string& caller, const std::string& key, const Value& body) {
  std::uint64_t& seen = seen_[caller];
  seen = std::max<std::uint64_t>(seen, newest_ - changes_.size());
  seen += rng_.below(newest_ - seen + 1);
  // The key held then what the first later change of it replaced.
  const auto later = std::find_if(changes_.end() - static_cast<std::ptrdiff_t>(newest_ - seen),
                                  changes_.end(), [&](const Change& change) { return change.key == key; });
  const Stored current = lookup(sequential_, key);
  const Stored old = later == changes_.end() ? current : later->before;
  Effect effect = effect_of(body, old, /*may_create=*/true);
  if (!effect.written || effect.written == old) return std::move(effect.reply);

  effect = effect_of(body, current, /*may_create=*/true);
  if (effect.written) put(sequential_, key, *effect.written);
  changes_.push_back({key, current});
  if (changes_.size() == kStatesKept) changes_.pop_front();
  seen = ++newest_;
  return std::move(effect.reply);
}

Value::Map Services::last_write_wins(const std::string& key, const Value& body) {
  const std::uint64_t from = rng_.below(2);
  if (rng_.chance(1, 2)) merge(replicas_[from], replicas_[1 - from]);
  Replica& replica = replicas_[rng_.below(2)];
  Effect effect = effect_of(body, lookup(replica.values, key), /*may_create=*/false);
  if (effect.written) {
    put(replica.values, key, *effect.written);
    replica.written_at[key] = ++replica.clock;
    replica.unmerged.insert(key);
  }
  return std::move(effect.reply);
}

void Services::merge(Replica& from, Replica& into) {
  into.clock = std::max(into.clock, from.clock);
  for (const std::string& key : std::exchange(from.unmerged, {})) {
    const std::string& value = from.values[key];
    std::uint64_t& known = into.written_at[key];
    // The larger value breaks a tie, so that both replicas choose the same.
    if (std::pair(from.written_at[key], Stored(value)) <= std::pair(known, lookup(into.values, key)))
      continue;
    known = from.written_at[key];
    put(into.values, key, value);
  }
}

void Services::put(Store& store, const std::string& key, const std::string& value) {
  const auto [entry, is_new] = store.try_emplace(key);
  if (is_new) bytes_ += kEntryOverhead + key.size();
  bytes_ = bytes_ + value.size() - entry->second.size();
  entry->second = std::string(value);  // A fresh string, so that a shorter value frees memory.
}

}  // namespace ordeal::env::pipes
