#include "tools/learn/own_history.h"

#include "tools/learn/sample.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::learn {
namespace {

constexpr std::size_t kReadingsMax = 20'000;
constexpr std::size_t kRepeatingEventsMax = 200;

/// The operations that succeeded. Names each process, key and value by the order of its first use.
std::string history_shape(const History& history) {
  std::map<std::string, std::size_t> names = {{"value " + to_full_text(Value()), 0}};
  const auto number = [&](const std::string& name) {
    return names.emplace(name, names.size()).first->second;
  };
  std::set<std::size_t> answered;
  for (const Operation& operation : pair_operations(history)) {
    if (operation.complete && history[*operation.complete].type == OpType::kOk)
      answered.insert({operation.invoke, *operation.complete});
  }
  std::string shape;
  for (const std::size_t position : answered) {
    const Op& op = history[position];
    const std::size_t process = number(fmt::format("process {}", op.process.value()));
    const std::size_t key = number("key " + to_full_text(op.key));
    const bool counts = op.type == (op.f == "read" ? OpType::kOk : OpType::kInvoke);
    const std::size_t value = counts ? number("value " + to_full_text(op.value)) : 0;
    shape += fmt::format("{} {} {} {} {}\n", process, to_text(op.type), op.f, key, value);
  }
  return shape;
}

Value unique_value(const Operation& write) {
  return {static_cast<std::int64_t>(write.invoke)};
}

/// The unique values that the read may stand for.
std::vector<Value> sources_of(const Op& read, const History& history) {
  std::vector<Value> sources;
  if (read.value.is_nil()) sources.emplace_back();
  for (const Operation& other : pair_operations(history)) {
    const Op& asked = history[other.invoke];
    if (asked.f == "write" && asked.key == read.key && asked.value == read.value)
      sources.push_back(unique_value(other));
  }
  return sources;
}

}  // namespace

bool is_renamed_copy(const History& one, const History& other) {
  return history_shape(one) == history_shape(other);
}

Result<Finding> check_with_repeated_values(const History& history, const std::string& model) {
  Result<Finding> finding = check_model(history, model);
  const auto is_plain = [](const Op& op) { return op.f == "read" || op.f == "write"; };
  if (!finding.ok() || finding->verdict != Verdict::kUnknown || history.size() > kRepeatingEventsMax ||
      !std::ranges::all_of(history, is_plain))
    return finding;
  History unique = history;
  std::map<std::size_t, std::vector<Value>> reads;
  std::size_t readings = 1;
  for (const Operation& operation : pair_operations(history)) {
    const std::size_t end = operation.complete.value_or(operation.invoke);
    if (history[end].f == "write") {
      unique[operation.invoke].value = unique[end].value = unique_value(operation);
    } else if (history[end].type == OpType::kOk) {
      reads[end] = sources_of(history[end], history);
      readings = std::min(readings * reads[end].size(), kReadingsMax + 1);
    }
  }
  for (std::size_t reading = 0; reading < readings; ++reading) {
    std::size_t digits = reading;
    for (const auto& [at, sources] : reads) {
      unique[at].value = sources[digits % sources.size()];
      digits /= sources.size();
    }
    Result<Finding> tried = check_model(unique, model);
    if (!tried.ok() || tried->verdict == Verdict::kValid) return tried;
    if (tried->verdict == Verdict::kUnknown || reading == kReadingsMax) return finding;
  }
  finding->verdict = Verdict::kInvalid;
  finding->why = "no order explains every read, whichever write of its value each one saw";
  return finding;
}

bool is_same_event(const Op& one, const Op& other) {
  return one.time == other.time && one.process == other.process && one.type == other.type &&
         one.key == other.key && one.value == other.value;
}

History with_sources(const History& part, const History& whole) {
  const auto is_kept = [&](const Op& op) {
    return std::ranges::any_of(part, [&](const Op& kept) { return is_same_event(kept, op); });
  };
  const auto is_read = [&](const Op& write) {
    const Value::List* pair = write.f == "cas" ? write.value.as_list() : nullptr;
    const Value& written = pair != nullptr && !pair->empty() ? pair->back() : write.value;
    return std::ranges::any_of(part, [&](const Op& kept) {
      return kept.f == "read" && kept.type == OpType::kOk && kept.key == write.key && kept.value == written;
    });
  };
  std::set<std::size_t> positions;
  for (const Operation& operation : pair_operations(whole)) {
    const Op& asked = whole[operation.invoke];
    const std::size_t end = operation.complete.value_or(operation.invoke);
    if (asked.f == "read" ? is_kept(whole[end]) : is_kept(asked) || is_read(asked))
      positions.insert({operation.invoke, end});
  }
  History restored;
  for (const std::size_t position : positions) {
    restored.push_back(whole[position]);
    restored.back().index = static_cast<std::int64_t>(restored.size() - 1);
  }
  return restored;
}

}  // namespace ordeal::learn
