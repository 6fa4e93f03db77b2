#include "controller/maelstrom/results.h"

#include "checkers/formats/edn_print.h"
#include "checkers/formats/json_text.h"
#include "checkers/simple/finding_builder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>

namespace ordeal::maelstrom {
namespace {

std::string edn_of(const Value& value) {
  std::string out;
  return append_edn(out, value).ok() ? out : print_json(print_json(value));
}

std::string sequence_of(const std::vector<std::string>& items) {
  return fmt::format("({})", fmt::join(items, " "));
}

std::vector<OperationRow> succeeded(const HistoryTable& history, std::string_view f) {
  std::vector<OperationRow> all = history.operations();
  std::erase_if(all, [&](const OperationRow& each) {
    return history.f_text(each.invoke) != f || outcome_of(history, each) != OpType::kOk;
  });
  return all;
}

void add_duplicates(std::map<Value, std::int64_t> counts, Value::Map& out) {
  constexpr std::size_t kListedMax = 48;
  std::erase_if(counts, [](const auto& entry) { return entry.second < 2; });
  std::vector<std::string> listed;
  for (const auto& [value, count] : counts) {
    if (listed.size() < kListedMax) listed.push_back(fmt::format("{} {}", edn_of(value), count));
  }
  out["duplicated-count"] = static_cast<std::int64_t>(counts.size());
  out["duplicated"] = fmt::format("{{{}}}", fmt::join(listed, ", "));
}

/// What the reads show of one element, as positions in the history.
struct Sightings {
  std::uint32_t known = OperationRow::kOpen;  ///< its add or a read of it completed
  std::optional<std::uint32_t> present;       ///< the last read with it began
  std::optional<std::uint32_t> absent;        ///< the last read without it began
};

/// By the definitions of Jepsen's set-full, where an element is stale from 1 ms on.
Value::Map set_details(const HistoryTable& history) {
  std::map<Value, Sightings> elements;
  for (const OperationRow& add : history.operations()) {
    if (history.f_text(add.invoke) == "read") continue;
    elements[argument_of(history, add)].known =
        outcome_of(history, add) == OpType::kOk ? add.complete : OperationRow::kOpen;
  }
  std::map<Value, std::int64_t> repeats;
  std::optional<std::uint32_t> previous;
  for (const OperationRow& read : succeeded(history, "read")) {
    const Value result = result_of(history, read);
    std::map<Value, std::int64_t> again;
    for (const Value& element : *result.as_list()) {
      const auto found = elements.find(element);
      if (found == elements.end()) continue;
      Sightings& seen = found->second;
      if (seen.present == read.invoke) {
        repeats[element] = std::max(repeats[element], ++again[element] + 1);
      } else if (seen.present != previous) {
        seen.absent = previous;
      }
      seen.present = read.invoke;
      seen.known = std::min(seen.known, read.complete);
    }
    previous = read.invoke;
  }
  std::map<std::string, std::vector<std::string>> lists = {{"lost", {}}, {"stale", {}}, {"never-read", {}}};
  std::int64_t stable = 0;
  for (const auto& [element, seen] : elements) {
    if (!seen.present || seen.present != previous) {
      lists[previous > seen.known ? "lost" : "never-read"].push_back(edn_of(element));
      continue;
    }
    ++stable;
    if (seen.absent && history.time(*seen.absent) - history.time(seen.known) >= milliseconds(1))
      lists["stale"].push_back(edn_of(element));
  }
  Value::Map out = {{"attempt-count", static_cast<std::int64_t>(elements.size())}, {"stable-count", stable}};
  for (const auto& [name, list] : lists) {
    out[name] = sequence_of(list);
    out[name + "-count"] = static_cast<std::int64_t>(list.size());
  }
  add_duplicates(std::move(repeats), out);
  return out;
}

Value::Map id_details(const HistoryTable& history) {
  const std::vector<OperationRow> answered = succeeded(history, "generate");
  std::map<Value, std::int64_t> counts;
  for (const OperationRow& each : answered) ++counts[result_of(history, each)];
  Value::Map out = {{"attempted-count", static_cast<std::int64_t>(history.operations().size())},
                    {"acknowledged-count", static_cast<std::int64_t>(answered.size())}};
  if (!counts.empty()) out["range"] = edn_of(Value::List{counts.begin()->first, counts.rbegin()->first});
  add_duplicates(std::move(counts), out);
  return out;
}

Value::Map counter_details(const HistoryTable& history, const std::vector<Finding>& findings) {
  std::vector<std::string> reads;
  for (const OperationRow& read : succeeded(history, "read")) {
    if (history.extra(read.invoke, "final")) reads.push_back(edn_of(result_of(history, read)));
  }
  std::vector<std::string> ranges;
  for (const Finding& finding : findings) {
    const Value* acceptable = finding.details.find("acceptable");
    if (acceptable == nullptr) continue;
    for (const Value& range : *acceptable->as_list()) ranges.push_back(edn_of(range));
  }
  return {{"final-reads", sequence_of(reads)}, {"acceptable", sequence_of(ranges)}};
}

/// Elle's name for an anomaly's code.
std::string elle_name(std::string code) {
  if (code == "non-repeatable-read") return "internal";
  if (code == "fractured-read" || code == "non-monotonic-view") code = "g-single";
  if (code == "long-fork") code = "g-nonadjacent";
  for (const std::string_view kind : {"g-single", "g-nonadjacent"}) {
    if (code.starts_with(kind)) code.insert(kind.size(), "-item");
  }
  if (code.starts_with('g') && code.find_first_of("-012") == 1) code.front() = 'G';
  return code;
}

/// `last`: `:valid?` ends the map, and does not begin it.
std::string print_member(const Value& value, std::size_t indent, bool last) {
  constexpr auto kOrder = std::to_array<std::string_view>(
      {"stats", "availability", "net", "workload", "count", "ok-count", "fail-count", "info-count",
       "send-count", "recv-count", "attempted-count", "acknowledged-count", "duplicated-count", "errors",
       "final-reads", "anomaly-types"});
  if (value.as_string() != nullptr) return *value.as_string();
  if (value.as_map() == nullptr) return print_json(value);
  std::multimap<std::ptrdiff_t, std::string> members;
  for (const auto& [name, member] : *value.as_map()) {
    const std::string key = name.front() == '0' || name.front() == '1' ? name : ":" + name;
    std::ptrdiff_t rank = std::ranges::find(kOrder, name) - kOrder.begin();
    if (name == "valid?") rank = last ? rank + 1 : -1;
    members.emplace(rank, key + " " + print_member(member, indent + key.size() + 2, name == "net"));
  }
  const bool one_line = value.find("0.5") != nullptr || value.find("ok-fraction") != nullptr;
  std::string out;
  for (const auto& [rank, text] : members) {
    if (!out.empty()) out += one_line ? ", " : ",\n" + std::string(indent + 1, ' ');
    out += text;
  }
  return "{" + out + "}";
}

}  // namespace

Value::Map workload_details(std::string_view workload, const HistoryTable& history,
                            const std::vector<Finding>& findings) {
  if (workload == "broadcast" || workload == "g-set") return set_details(history);
  if (workload == "unique-ids") return id_details(history);
  std::map<std::string, std::vector<std::string>> by_type;
  std::vector<std::string> errors;
  std::vector<std::string> keys;
  for (const Finding& finding : findings) {
    if (finding.verdict != Verdict::kInvalid || finding.checker == "availability") continue;
    for (const Witness& witness : finding.witnesses) {
      errors.push_back(print_json(witness.why.empty() ? finding.why : witness.why));
      if (!witness.anomaly.empty()) by_type[elle_name(witness.anomaly)].push_back(errors.back());
      keys.push_back(edn_of(witness.key));
    }
  }
  if (workload == "lin-kv") return {{"failures", fmt::format("[{}]", fmt::join(keys, " "))}};
  if (workload == "echo") return {{"errors", sequence_of(errors)}};
  if (workload.ends_with("-counter")) {
    Value::Map out = counter_details(history, findings);
    out["errors"] = errors.empty() ? "nil" : sequence_of(errors);
    return out;
  }
  std::vector<std::string> types;
  Value::Map anomalies;
  for (const auto& [type, texts] : by_type) {
    types.push_back(":" + type);
    anomalies[type] = sequence_of(texts);
  }
  if (workload != "kafka")
    return {{"anomaly-types", sequence_of(types)}, {"anomalies", types.empty() ? Value("nil") : anomalies}};
  anomalies["error-types"] = anomalies["bad-error-types"] = sequence_of(types);
  return anomalies;
}

std::string print_results(const Value& results) {
  return print_member(results, 0, /*last=*/true) + "\n";
}

}  // namespace ordeal::maelstrom
