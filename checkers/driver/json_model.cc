#include "checkers/driver/json_model.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <mutex>
#include <vector>

namespace ordeal {
namespace {

/// A misspelt member must not pass for one that was left out.
Result<Value> parse_members(std::string_view line, const std::vector<std::string_view>& known) {
  Result<Value> value = parse_json(line);
  if (!value.ok() || value->as_map() == nullptr) return invalid_argument("it must be one JSON object");
  for (const auto& [name, member] : *value->as_map()) {
    if (std::ranges::count(known, name) == 0)
      return invalid_argument(fmt::format("it has the unknown member '{}'. The members are {}",
                                          terminal_text(name), fmt::join(known, ", ")));
  }
  return value;
}

Status read_names(const Value& description, const char* member, std::vector<std::string>& names) {
  const Value* list = description.find(member);
  if (list == nullptr) return {};
  const auto is_text = [](const Value& each) { return each.as_string() != nullptr; };
  if (list->as_list() == nullptr || !std::ranges::all_of(*list->as_list(), is_text))
    return invalid_argument(fmt::format(R"("{}" must be a list of strings)", member));
  for (const Value& each : *list->as_list()) names.push_back(*each.as_string());
  return {};
}

Result<OwnModel> parse_description(std::string_view line) {
  const Result<Value> value = parse_members(line, {"initial", "reads", "errors", "by_process"});
  if (!value.ok()) return value.error();
  if (value->find("initial") == nullptr) return invalid_argument(R"(it lacks "initial", the first state)");
  OwnModel model;
  model.initial = *value->find("initial");
  if (Status read = read_names(*value, "reads", model.reads); !read.ok()) return read.error();
  if (Status read = read_names(*value, "errors", model.errors); !read.ok()) return read.error();
  const Value* by_process = value->find("by_process");
  if (by_process != nullptr && by_process->as_bool() == nullptr)
    return invalid_argument(R"("by_process" must be true or false)");
  model.by_process = by_process != nullptr && *by_process->as_bool();
  return model;
}

std::string print_question(const Value& state, const ModelOperation& operation) {
  Value::Map question{{"state", state},
                      {"f", operation.f},
                      {"key", operation.key},
                      {"value", operation.value},
                      {"type", to_text(operation.type)}};
  if (operation.type == OpType::kOk) question["result"] = operation.result;
  if (operation.type == OpType::kFail) question["error"] = operation.error;
  if (operation.process) question["process"] = operation.process->value();
  return print_json(Value(std::move(question)));
}

Result<ModelAnswer> parse_answer(std::string_view line) {
  const Result<Value> value = parse_members(line, {"legal", "state", "reason"});
  if (!value.ok()) return value.error();
  const Value* legal = value->find("legal");
  if (legal == nullptr || legal->as_bool() == nullptr)
    return invalid_argument(R"("legal" must be true or false)");
  ModelAnswer answer{*legal->as_bool(), {}, {}};
  if (const Value* state = value->find("state")) answer.state = *state;
  const Value* reason = value->find("reason");
  if (reason == nullptr || reason->is_nil()) return answer;
  if (reason->as_string() == nullptr) return invalid_argument(R"("reason" must be a string)");
  answer.reason = *reason->as_string();
  return answer;
}

class JsonModel {
 public:
  explicit JsonModel(AskModel ask) : ask_(std::move(ask)) {}

  Result<ModelAnswer> step(const Value& state, const ModelOperation& operation) {
    const std::string question = print_question(state, operation);
    const std::scoped_lock lock(mutex_);
    if (!status_.ok()) return status_.error();
    const Result<std::string> line = ask_(question);
    Result<ModelAnswer> answer = line.ok() ? parse_answer(*line) : line.error();
    if (answer.ok()) return answer;
    const std::string what = line.ok() ? fmt::format("the model's answer `{}` is invalid: {}",
                                                     terminal_text(*line), answer.error().message)
                                       : line.error().message;
    status_ =
        Error{answer.error().code, fmt::format("{}. It was asked {}", what, terminal_text(question, 400))};
    return status_.error();
  }

 private:
  const AskModel ask_;
  std::mutex mutex_;
  Status status_;  ///< after an error, an answer might belong to an earlier question
};

}  // namespace

Result<OwnModel> make_json_model(std::string_view description, AskModel ask) {
  Result<OwnModel> model = parse_description(description);
  if (!model.ok())
    return invalid_argument(fmt::format("the model's first line `{}` is invalid: {}",
                                        terminal_text(description), model.error().message));
  model->step = [json = std::make_shared<JsonModel>(std::move(ask))](const Value& state,
                                                                     const ModelOperation& operation) {
    return json->step(state, operation);
  };
  return model;
}

}  // namespace ordeal
