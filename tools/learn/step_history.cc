#include "checkers/driver/load_history.h"
#include "common/history.h"
#include "tools/learn/own_history.h"
#include "tools/learn/sample.h"
#include "tools/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

namespace ordeal::learn {
namespace {

Result<History> supplied_history(const Work& work, const std::string& name) {
  const Result<LoadedHistory> loaded = load_history_file(work.lesson->folder / "start" / name, {});
  if (!loaded.ok()) return loaded.error();
  return loaded->history.to_history();
}

Result<History> written_history(const Work& work, const std::string& name) {
  const Result<std::string> text = read_work_file(work, name);
  if (!text.ok()) return text.error();
  const Result<LoadedHistory> loaded = load_history(*text, {.format = "", .memory_bytes = 64 << 20});
  if (!loaded.ok()) return invalid_argument(fmt::format("{}: {}", name, loaded.error().message));
  return loaded->history.to_history();
}

/// Gives each completion the outcome that the student chose for its error.
Result<History> labelled_history(const VerdictStep& step, const Work& work, const std::string& name) {
  Result<History> history = supplied_history(work, name);
  if (!history.ok()) return history;
  for (const auto& [error, key] : step.labels) {
    const Result<std::string> label = read_answer(work, key, {"ok", "fail", "info"});
    if (!label.ok()) return label.error();
    for (Op& op : *history) {
      if (op.error == error) op.type = parse_op_type(answer_words(*label).front()).value();
    }
  }
  if (const Status formed = check_well_formed(*history); !formed.ok()) return formed.error();
  return history;
}

/// A minimised history may turn an outcome into `info`, so only invocations and `ok` are compared.
std::optional<StepResult> find_foreign_event(const History& part, const History& whole,
                                             const std::string& name) {
  for (const Op& op : part) {
    const auto same = [&op](const Op& other) { return is_same_event(op, other); };
    if (op.type != OpType::kInfo && std::none_of(whole.begin(), whole.end(), same))
      return failed("foreign", fmt::format("Event {} of {} is not from your own run.", op.index, name));
  }
  return std::nullopt;
}

std::optional<StepResult> find_false_excerpt(const History& part, const History& whole,
                                             const ExpectedVerdict& expected) {
  if (auto foreign = find_foreign_event(part, whole, expected.history)) return foreign;
  const auto is = [&](const History& history, Verdict verdict) {
    const Result<Finding> finding = check_model(history, expected.model);
    return finding.ok() && finding->verdict == verdict;
  };
  if (!is(part, Verdict::kInvalid) || !is(with_sources(part, whole), Verdict::kValid)) return std::nullopt;
  return failed("bad-cut",
                fmt::format("{} is invalid only because of the lines that were cut. In your run, these "
                            "operations do not contradict each other.",
                            expected.history));
}

/// Models differ in which of the two values they believe.
std::optional<StepResult> find_half_edited_write(const History& history, const std::string& name) {
  for (const Operation& operation : pair_operations(history)) {
    const Op& asked = history[operation.invoke];
    const Op& answer = history[operation.complete.value_or(operation.invoke)];
    if (asked.f != "write" || answer.value.is_nil() || answer.value == asked.value) continue;
    return failed("unreadable",
                  fmt::format("In {}, a write of {} ends as a write of {}. Give both lines the same value.",
                              name, to_text(asked.value), to_text(answer.value)));
  }
  return std::nullopt;
}

std::optional<StepResult> find_wrong_shape(const VerdictStep& step, const Work& work, const History& history,
                                           const ExpectedVerdict& expected) {
  const std::string& name = expected.history;
  for (const std::string& other : step.differs_from) {
    const Result<History> given = supplied_history(work, other);
    if (!given.ok()) return cannot_run(given.error().message);
    if (is_renamed_copy(history, *given))
      return failed("copied",
                    fmt::format("{} is the same history as {}. Write one of your own.", name, other));
  }
  const std::size_t operations = pair_operations(history).size();
  if (operations < step.operations_min) {
    return failed("too-small", fmt::format("{} needs at least {} operations. It has {}.", name,
                                           step.operations_min, operations));
  }
  if (step.operations_max != 0 && operations > step.operations_max) {
    return failed("too-large", fmt::format("{} may have at most {} operations. It has {}.", name,
                                           step.operations_max, operations));
  }
  for (const Sample& sample : work.lesson->samples) {
    if (sample.name != step.part_of) continue;
    const Result<campaign::RunResult> run = run_sample(work, sample);
    if (!run.ok()) return cannot_run(run.error().message);
    return find_false_excerpt(history, run->history.to_history(), expected);
  }
  return step.labels.empty() ? find_half_edited_write(history, name) : std::nullopt;
}

/// Requires: `order` has each operation of the history once.
StepResult replay_order(const History& history, const std::vector<Operation>& order) {
  Value held;
  for (auto at = order.begin(); at != order.end(); ++at) {
    const Op& asked = history[at->invoke];
    for (auto later = at + 1; later != order.end(); ++later) {
      if (!later->complete || *later->complete > at->invoke) continue;
      return failed("real-time",
                    fmt::format("Your order has p{0} before p{1}, but p{1} had ended when p{0} began.",
                                asked.process.value(), history[later->invoke].process.value()));
    }
    if (asked.f != "read") {
      held = asked.value;
    } else if (at->complete && history[*at->complete].value != held) {
      return failed(
          "value",
          fmt::format("In your order the register holds {} when p{} reads, but that read returned {}.",
                      to_text(held), asked.process.value(), to_text(history[*at->complete].value)));
    }
  }
  return passed();
}

}  // namespace

Result<StepResult> run_step(const OrderStep& step, const StepContext& context) {
  const Result<History> history = supplied_history(context.work, step.history);
  if (!history.ok()) return cannot_run(history.error().message);
  const Result<std::string> answer = read_answer(context.work, step.answer);
  if (!answer.ok()) return answer.error();
  std::map<std::string, Operation> unplaced;
  for (const Operation& operation : pair_operations(*history))
    unplaced[std::to_string((*history)[operation.invoke].process.value())] = operation;
  const std::size_t count = unplaced.size();
  // Only the numbers matter, as in `p2 < p1` and `p2, then p1`.
  std::string numbers = *answer;
  std::ranges::replace_if(
      numbers, [](char c) { return c < '0' || c > '9'; }, ' ');
  const std::vector<std::string> words = answer_words(numbers);
  std::vector<Operation> order;
  for (const std::string& word : words) {
    if (auto found = unplaced.extract(word)) order.push_back(found.mapped());
  }
  if (words.size() != count || order.size() != count) {
    return failed("incomplete",
                  fmt::format("{} must name each of the {} processes in {} once, with spaces between them.",
                              step.answer, count, step.history));
  }
  return replay_order(*history, order);
}

Result<StepResult> run_step(const VerdictStep& step, const StepContext& context) {
  const bool labelled = !step.labels.empty();
  for (const ExpectedVerdict& expected : step.expect) {
    const Result<History> history = labelled ? labelled_history(step, context.work, expected.history)
                                             : written_history(context.work, expected.history);
    if (!history.ok()) return history.error();
    if (auto wrong = find_wrong_shape(step, context.work, *history, expected)) return *std::move(wrong);
    const Result<Finding> finding = check_with_repeated_values(*history, expected.model);
    if (!finding.ok()) return cannot_run(finding.error().message);
    const std::string verdict(to_text(finding->verdict));
    if (verdict == report::to_text(expected.verdict)) continue;
    std::string message =
        fmt::format("{}{} is {} under the model `{}`. It must be {}.", labelled ? "With your labels, " : "",
                    expected.history, verdict, expected.model, report::to_text(expected.verdict));
    if (finding->verdict != Verdict::kValid) message += "\nThe checker says: " + finding->why;
    return failed(verdict, message, expected.history + " " + expected.model);
  }
  return passed();
}

}  // namespace ordeal::learn
