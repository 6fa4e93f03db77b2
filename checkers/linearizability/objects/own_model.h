#pragma once
// A sequential specification that the user supplies (docs/formats/model.md). The search asks it whether an
// operation is legal in a state, and which state follows. Each question is asked once for a key.

#include "checkers/checker.h"
#include "common/result.h"
#include "common/value.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

struct ModelOperation {
  std::string f;
  Value key;
  Value value;                       ///< of the invocation
  OpType type = OpType::kOk;         ///< kInfo: the question is what it does if it takes effect
  Value result;                      ///< of kOk: the value of the completion
  std::string error;                 ///< of kFail: one of OwnModel::errors
  std::optional<ProcessId> process;  ///< set if OwnModel::by_process is
};

struct ModelAnswer {
  bool legal = false;
  std::optional<Value> state;  ///< after a legal operation; none: it is unchanged
  std::string reason;          ///< why it is not legal: "it returned 3, but the top is 2"
};

struct OwnModel {
  Value initial;                    ///< of every key
  std::vector<std::string> reads;   ///< the operations that never change the state
  std::vector<std::string> errors;  ///< a failure with one of these shows something of the state
  bool by_process = false;          ///< it matters which process invoked an operation
  /// Equal questions must have equal answers, and equal states must be equal values. It is called from
  /// several threads, one for each key. An error makes the verdict unknown, with its message.
  std::function<Result<ModelAnswer>(const Value& state, const ModelOperation& operation)> step;
};

/// Named "linearizable". Requires: model.step is set.
[[nodiscard]] std::unique_ptr<Checker> make_own_model_checker(OwnModel model);

}  // namespace ordeal
