#include "controller/run/holder_link.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "workloads/workload.h"

#include <utility>

namespace ordeal {
namespace {

class HolderLink : public Client {
 public:
  explicit HolderLink(NodeId holder) : holder_(holder) {}

  ClientOutput on(Now now, Rng& rng, const ClientInput& input) override {
    if (const auto* invoke = std::get_if<Invoke>(&input)) return begin(invoke->op, rng);
    if (const auto* reply = std::get_if<WireReply>(&input)) return hear(reply->body, now);
    if (const auto* closed = std::get_if<WireClosed>(&input))
      return give_up(closed->sent || begun_ ? OpType::kInfo : OpType::kFail, closed->reason);
    return ask({});
  }

 private:
  ClientOutput begin(const Op& op, Rng& rng) {
    argument_ = op.value;
    begun_ = false;
    return ask({{"process", op.process.value()},
                {"seed", static_cast<std::int64_t>(rng.next())},
                {"f", op.f},
                {"key", op.key},
                {"value", op.value}});
  }

  ClientOutput ask(Value::Map question) {
    ClientOutput output;
    output.sends.push_back({++last_wire_, holder_, "", "", print_json(std::move(question))});
    return output;
  }

  ClientOutput hear(const Bytes& line, Now now) {
    const Result<Value> parsed = parse_json(line);
    const Value answer = parsed.ok() ? *parsed : Value();
    ClientOutput output;
    if (const Value& stage = answer.member("stage"); stage.as_int() != nullptr) {
      begun_ = true;
      output.stage = static_cast<HolderStage>(*stage.as_int());
      output.timers.push_back({++last_timer_, now.monotonic});
      return output;
    }
    const auto type = parse_op_type(detail_text(answer, "type"));
    if (!type || type == OpType::kInvoke) return give_up(OpType::kInfo, "the holder's answer makes no sense");
    ClientOutcome& outcome = output.outcome.emplace();
    outcome.type = *type;
    outcome.value = answer.member("value");
    outcome.error = detail_text(answer, "error");
    if (const Value& extra = answer.member("extra"); extra.as_map() != nullptr)
      outcome.extra = *extra.as_map();
    return output;
  }

  [[nodiscard]] ClientOutput give_up(OpType type, std::string why) const {
    ClientOutput output;
    ClientOutcome& outcome = output.outcome.emplace();
    outcome.type = type;
    outcome.value = argument_;
    outcome.error = std::move(why);
    return output;
  }

  const NodeId holder_;
  WireId last_wire_;
  TimerId last_timer_;
  Value argument_;      ///< of the open operation
  bool begun_ = false;  ///< the holder is known to have started on it
};

}  // namespace

std::unique_ptr<Client> make_holder_link(NodeId holder) {
  return std::make_unique<HolderLink>(holder);
}

Result<HolderQuestion> parse_holder_question(std::string_view line) {
  const Result<Value> question = parse_json(line);
  if (!question.ok()) return question.error();
  if (*question == Value(Value::Map())) return HolderQuestion();
  const Value& process = question->member("process");
  const Value& seed = question->member("seed");
  if (process.as_int() == nullptr || *process.as_int() < 0 || seed.as_int() == nullptr)
    return invalid_argument("an operation needs a process and a seed");
  Op op = make_op(ProcessId(*process.as_int()), detail_text(*question, "f"), question->member("key"),
                  question->member("value"));
  return HolderQuestion{std::move(op), static_cast<std::uint64_t>(*seed.as_int())};
}

std::string holder_answer(HolderStage stage) {
  return print_json(Value::Map{{"stage", static_cast<int>(stage)}});
}

std::string holder_answer(const ClientOutcome& outcome) {
  return print_json(Value::Map{{"type", to_text(outcome.type)},
                               {"value", outcome.value},
                               {"error", outcome.error},
                               {"extra", outcome.extra}});
}

}  // namespace ordeal
