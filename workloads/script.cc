#include "workloads/script.h"

#include "checkers/linearizability/linearizable.h"
#include "common/duration.h"
#include "common/yaml/fields.h"
#include "workloads/kind.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

namespace ordeal {
namespace {

ScriptedOp read_operation(const YamlNode& node, const std::string& path) {
  using namespace yaml;
  ScriptedOp op;
  read_map(node, path,
           {duration_field("at", op.at),
            integer_field("client", op.client),
            text_field("f", op.f),
            text_field("key", op.key),
            {"value", [&](const YamlNode& value, const std::string&) { op.value = yaml_value(value); }}});
  return op;
}

void read_script(const YamlNode& node, const std::string& path, WorkloadOptions& options) {
  std::vector<yaml::Field> fields = {yaml::text_field("name", options.name),
                                     yaml::list_field("operations", options.operations, read_operation)};
  // Plans that had a script put where a register was may have these left; they never meant anything.
  for (const char* name : {"keys", "operations_per_key", "concurrency_per_key", "values", "mix"})
    fields.emplace_back(name, [](const YamlNode&, const std::string&) {});
  yaml::read_map(node, path, fields);
}

std::optional<OptionProblem> check_scripted(const ScriptedOp& op, std::size_t number, const LoadShape& load) {
  const std::string path = fmt::format("workload.operations[{}]", number);
  const Value::List* pair = op.value.as_list();
  const bool text = op.value.as_string() != nullptr;
  const bool swap = pair != nullptr && pair->size() == 2 && (*pair)[1].as_string() != nullptr;
  if (op.f != "read" && op.f != "write" && op.f != "cas" && op.f != "delete")
    return OptionProblem{path + ".f", fmt::format("is '{}'; allowed: read, write, cas, delete", op.f)};
  if (op.key.empty()) return OptionProblem{path + ".key", "is empty"};
  if (((op.f == "read" || op.f == "delete") && !op.value.is_nil()) || (op.f == "write" && !text) ||
      (op.f == "cas" && !swap))
    return OptionProblem{
        path + ".value",
        "does not match the operation. Give no value for read and delete, a string for write, and "
        "[expected, new] for cas"};
  if (op.at < Duration() || op.at > load.time_limit)
    return OptionProblem{path + ".at", fmt::format("is {}; allowed: up to time_limit, which is {}",
                                                   print_duration(op.at), print_duration(load.time_limit))};
  if (op.client < load.concurrency) return std::nullopt;
  return OptionProblem{path + ".client",
                       fmt::format("is {}, but load.concurrency allows only clients 0 to {}", op.client,
                                   load.concurrency - 1)};
}

std::optional<OptionProblem> check_script(const WorkloadOptions& options, const LoadShape& load) {
  if (load.open) return OptionProblem{"load.mode", "is open, but a script sets its own times. Use closed"};
  for (std::size_t i = 0; i < options.operations.size(); ++i) {
    if (auto problem = check_scripted(options.operations[i], i, load)) return problem;
  }
  return std::nullopt;
}

std::string value_text(const Value& value) {
  if (const std::string* text = value.as_string()) return quoted_yaml(*text);
  const Value::List* pair = value.as_list();
  if (pair == nullptr) return "~";
  std::vector<std::string> items;
  for (const Value& item : *pair) items.push_back(value_text(item));
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string print_script(const WorkloadOptions& options) {
  if (options.operations.empty()) return "  operations: []\n";
  std::string out = "  operations:\n";
  for (const ScriptedOp& op : options.operations) {
    out += fmt::format("    - {{at: {}, client: {}, f: {}, key: {}", print_duration(op.at), op.client, op.f,
                       quoted_yaml(op.key));
    if (!op.value.is_nil()) out += ", value: " + value_text(op.value);
    out += "}\n";
  }
  return out;
}

}  // namespace

const WorkloadKind& script_kind() {
  static const WorkloadKind kind{"script",
                                 "register operations that the plan lists one by one",
                                 "read -> VALUE or null; write VALUE, or null to delete; cas [EXPECTED, NEW]",
                                 read_script,
                                 check_script,
                                 print_script,
                                 [](const WorkloadOptions& options) -> std::unique_ptr<Workload> {
                                   return std::make_unique<ScriptWorkload>(options.operations);
                                 }};
  return kind;
}

ScriptWorkload::ScriptWorkload(std::vector<ScriptedOp> operations) {
  std::set<std::string> keys;
  for (ScriptedOp& scripted : operations) {
    keys.insert(scripted.key);
    operations_.push_back({scripted.at, scripted.client,
                           make_op({}, scripted.f == "delete" ? "write" : scripted.f, std::move(scripted.key),
                                   std::move(scripted.value))});
  }
  std::ranges::stable_sort(operations_, {}, &ScheduledOp::at);
  for (int round = 0; round < kFinalReadsPerKey; ++round)
    final_reads_.insert(final_reads_.end(), keys.begin(), keys.end());
}

std::optional<Op> ScriptWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  if (final_reads_.empty()) return std::nullopt;
  Op op = make_op(process, "read", final_reads_.front());
  final_reads_.pop_front();
  return op;
}

std::vector<std::unique_ptr<Checker>> ScriptWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_linearizable_register_checker());
  return list;
}

Result<LiveRegisters> ScriptWorkload::live_checker() const {
  std::set<std::pair<Value, Value>> had;  // by key
  bool deletes = false;
  for (const auto& [at, client, op] : operations_) {
    had.emplace(op.key, Value());
    deletes = deletes || (op.f == "write" && op.value.is_nil());
    if (op.value.is_nil()) continue;
    const Value::List* pair = op.value.as_list();
    const Value& value = pair == nullptr ? op.value : pair->back();
    if (!had.emplace(op.key, value).second)
      return Error{ErrorCode::kUnsupported,
                   fmt::format("key {} gets the value {} more than once", to_text(op.key), to_text(value))};
  }
  return LiveRegisters(deletes);
}

}  // namespace ordeal
