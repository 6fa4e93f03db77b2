#include "checkers/linearizability/objects/own_model.h"

#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/state_table.h"
#include "common/check.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace ordeal {
namespace {

constexpr std::size_t kReasonBytesMax = 300;
/// With its share of a table's nodes.
constexpr std::uint64_t kEntryBytes = 64;

std::uint64_t bytes_of(const Value& value) {
  std::uint64_t bytes = sizeof(Value);
  if (const std::string* text = value.as_string()) bytes += text->size();
  if (const Value::List* list = value.as_list()) {
    for (const Value& each : *list) bytes += bytes_of(each);
  }
  if (const Value::Map* map = value.as_map()) {
    for (const auto& [name, each] : *map) bytes += kEntryBytes + name.size() + bytes_of(each);
  }
  return bytes;
}

class OwnObject final : public SequentialObject {
 public:
  OwnObject(std::shared_ptr<const OwnModel> model, const HistoryTable& history, const KeySlice& slice)
      : model_(std::move(model)), history_(history), key_(slice.key) {}

  [[nodiscard]] bool is_own_model() const override { return true; }
  [[nodiscard]] bool learns_from(const OperationRow& failed) const override {
    const auto error = history_.pool().as_string(history_.error(failed.complete));
    return error && std::ranges::count(model_->errors, *error) > 0;
  }

  Result<std::optional<ActionId>> translate(const OperationRow& operation, OpType outcome) override {
    ModelOperation asked{
        history_.f_text(operation.invoke), key_, value_at(operation.invoke), outcome, {}, {}, {}};
    const bool looks = outcome == OpType::kFail || std::ranges::count(model_->reads, asked.f) > 0;
    if (looks && outcome == OpType::kInfo) return std::optional<ActionId>();
    if (outcome == OpType::kOk) asked.result = value_at(operation.complete);
    if (outcome == OpType::kFail) asked.error = history_.op(operation.complete).error;
    if (model_->by_process) asked.process = history_.process(operation.invoke);
    const std::uint32_t question =
        identities_.number(Value::List{asked.f, asked.value, to_text(outcome), asked.result, asked.error,
                                       asked.process ? Value(asked.process->value()) : Value()});
    const auto fresh = static_cast<ActionId>(actions_.size());
    if (question == questions_.size()) questions_.push_back({std::move(asked), looks, fresh});
    // The search counts equal operations of unknown outcome. The others are left out one at a time.
    if (outcome == OpType::kInfo && questions_[question].first != fresh)
      return std::optional(questions_[question].first);
    actions_.push_back(question);
    return std::optional(fresh);
  }

  void limit(const Budget& budget) override { budget_ = budget; }
  [[nodiscard]] Status status() const override { return status_; }

  StateId initial() override {
    ++search_;
    return reach(number(model_->initial));
  }
  [[nodiscard]] bool looks(ActionId action) const override { return questions_[actions_[action]].looks; }
  std::optional<StateId> apply(ActionId action, StateId state) override {
    const Answer* answer = ask(action, state);
    return answer != nullptr && answer->legal ? std::optional(reach(answer->number)) : std::nullopt;
  }
  [[nodiscard]] std::uint64_t bytes() const override { return bytes_ + answers_.size() * kEntryBytes; }

  [[nodiscard]] std::optional<std::uint32_t> group(ActionId action) const override { return action; }
  [[nodiscard]] bool story_does_without(ActionId action) const override { return looks(action); }
  bool fits_a_reached_state(ActionId action) override {
    for (StateId state = 0; state < reached_in_.size(); ++state) {
      const Answer* answer = reached_in_[state] == search_ ? ask(action, state) : nullptr;
      if (answer != nullptr && answer->legal) return true;
    }
    return false;
  }
  [[nodiscard]] std::string state_text(StateId state) const override {
    return "the state is " + to_text(states_[state]);
  }
  [[nodiscard]] std::string refusal(ActionId action, StateId state) const override {
    const auto answer = answers_.find(place_of(action, state));
    if (answer == answers_.end()) return "the model was not asked";
    const std::string& reason = reasons_[answer->second.number];
    return reason.empty() ? "the model does not allow it in the state " + to_text(states_[state]) : reason;
  }

 private:
  struct Question {
    ModelOperation operation;
    bool looks = false;
    ActionId first = 0;
  };
  struct Answer {
    bool legal = false;
    std::uint32_t number = 0;  ///< of the next state, or else of the reason
  };

  [[nodiscard]] Value value_at(std::uint32_t position) const {
    return history_.pool().value(history_.value(position));
  }
  [[nodiscard]] std::uint64_t place_of(ActionId action, StateId state) const {
    return std::uint64_t{actions_[action]} << 32U | state;
  }
  StateId reach(StateId state) {
    reached_in_[state] = search_;
    return state;
  }
  StateId number(const Value& state) {
    const StateId found = states_.number(state);
    if (found < reached_in_.size()) return found;
    reached_in_.push_back(0);
    bytes_ += kEntryBytes + 2 * bytes_of(state);
    return found;
  }

  /// Null: the model has failed. What it had answered before stays, because the search relies on that.
  const Answer* ask(ActionId action, StateId state) {
    if (const auto known = answers_.find(place_of(action, state)); known != answers_.end())
      return &known->second;
    if (!status_.ok()) return nullptr;
    const Result<Answer> answer = ask_model(questions_[actions_[action]], state);
    if (answer.ok()) return &(answers_[place_of(action, state)] = *answer);
    status_ = answer.error();
    return nullptr;
  }

  Result<Answer> ask_model(const Question& question, StateId state) {
    // A slow model would hold up the search for long between two of its own looks at the time.
    if (budget_.stopped()) return Error{ErrorCode::kUnavailable, "the check was stopped"};
    // And large states would fill the memory.
    if (bytes_ > budget_.bytes_max)
      return Error{ErrorCode::kResourceExhausted, "the model's states used up the memory limit"};
    const Result<ModelAnswer> answer = model_->step(states_[state], question.operation);
    if (!answer.ok()) return answer.error();
    if (!answer->legal) {
      const std::size_t before = reasons_.size();
      const std::uint32_t reason = reasons_.number(terminal_text(answer->reason, kReasonBytesMax));
      if (reasons_.size() > before) bytes_ += kEntryBytes + 2 * reasons_[reason].size();
      return Answer{false, reason};
    }
    const StateId next = answer->state ? number(*answer->state) : state;
    if (next == state || !question.looks) return Answer{true, next};
    const ModelOperation& asked = question.operation;
    return invalid_argument(fmt::format(
        "the model changed the state from {} to {} for {}", to_text(states_[state]), to_text(states_[next]),
        asked.type == OpType::kFail
            ? fmt::format("a failed {}. An operation that failed must change nothing", terminal_text(asked.f))
            : fmt::format("{}, which it lists under reads", terminal_text(asked.f))));
  }

  const std::shared_ptr<const OwnModel> model_;
  const HistoryTable& history_;
  const Value key_;
  Budget budget_;
  Status status_;  ///< the first error; it stays

  Numbering<Value> identities_;  ///< of the questions
  std::vector<Question> questions_;
  std::vector<std::uint32_t> actions_;  ///< the question of each
  Numbering<Value> states_;
  Numbering<std::string> reasons_;
  std::unordered_map<std::uint64_t, Answer> answers_;
  std::uint32_t search_ = 0;               ///< counts the calls of initial()
  std::vector<std::uint32_t> reached_in_;  ///< by state: the latest search that came to it
  std::uint64_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<Checker> make_own_model_checker(OwnModel model) {
  ORDEAL_CHECK(model.step != nullptr);
  return make_linearizable_checker([shared = std::make_shared<const OwnModel>(std::move(model))](
                                       const HistoryTable& history, const KeySlice& slice) {
    return std::make_unique<OwnObject>(shared, history, slice);
  });
}

}  // namespace ordeal
