#pragma once
// Histories from short scripts. A line is `PROCESS F ARGUMENT -> RESULT`, with values in JSON without blanks.
// The result `?` is an unknown outcome, and `!` a failure. A line may begin with `@MS`, its time. Each
// operation ends before the next begins. A line of the nemesis is `nemesis F`.

#include "checkers/checker.h"
#include "checkers/formats/json_text.h"

#include <sstream>

namespace ordeal::testing {

inline History history_of_script(const std::string& script) {
  History history;
  std::int64_t ms = 0;
  const auto add = [&](Op op) {
    op.index = std::ssize(history);
    op.time = milliseconds(++ms);
    history.push_back(std::move(op));
  };
  std::istringstream words(script);
  for (std::string who; words >> who;) {
    Op op;
    if (who.starts_with('@')) {
      ms = std::stoll(who.substr(1));
    } else if (who == "nemesis") {
      words >> op.f;
      op.process = kNemesisProcess;
      op.type = OpType::kInfo;
      add(op);
      add(op);
    } else {
      std::string argument;
      std::string result;
      words >> op.f >> argument >> result >> result;
      op.process = ProcessId(std::stoll(who));
      op.value = *parse_json(argument);
      add(op);
      op.type = result == "?" ? OpType::kInfo : result == "!" ? OpType::kFail : OpType::kOk;
      if (op.type == OpType::kOk) op.value = *parse_json(result);
      add(op);
    }
  }
  return history;
}

inline Finding check_script(const Checker& checker, const std::string& script) {
  return checker.check(history_of_script(script), {});
}

}  // namespace ordeal::testing
