#include "checkers/formats/event_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <utility>

#include "checkers/completion.h"
#include "checkers/formats/jepsen_op.h"

namespace ordeal {
namespace {

using Positions = std::vector<std::size_t>;

/// An answer is no earlier than its question. A question that is earlier than the answer before it is of
/// another client with the same number.
Status follow_processes(History& history) {
  std::map<ProcessId, Duration> last;
  for (Op& op : history) {
    if (op.process == kUnknownProcess || op.process == kNemesisProcess) continue;
    const auto [at, first] = last.try_emplace(op.process, op.time);
    if (op.type == OpType::kInvoke && op.time < at->second) {
      return invalid_argument(
          fmt::format("the timestamps are out of order, and process {0} invokes an operation at {1} ns that "
                      "is listed after its completion at {2} ns. If the file joins the logs of several "
                      "clients, give each client its own process. Otherwise give every operation an index",
                      op.process, op.time.ns(), at->second.ns()));
    }
    at->second = op.time = std::max(op.time, at->second);
  }
  return {};
}

/// Events of one time, in the order of the file: questions first, so that nothing is over before them. Only a
/// question behind an answer of its own process has to wait, and if there are two of them, each may have been
/// first.
Status order_moment(const History& history, std::span<std::size_t> events) {
  std::map<ProcessId, Positions> waiting;  // by process, from its first answer on
  Positions first;
  for (const std::size_t event : events) {
    const Op& op = history[event];
    const bool known = op.process != kUnknownProcess && op.process != kNemesisProcess;
    const bool waits = known && waiting.contains(op.process);
    if (op.type == OpType::kInvoke && !waits) {
      first.push_back(event);
    } else {
      waiting[op.process].push_back(event);
    }
  }
  Positions last;
  std::optional<ProcessId> goes_on;
  for (const auto& [process, answers] : waiting) {
    const bool behind = process != kUnknownProcess && process != kNemesisProcess && answers.size() > 1;
    if (behind && goes_on) {
      return invalid_argument(
          fmt::format("the timestamps are out of order, and sorting by them is ambiguous: processes {} and "
                      "{} both complete one operation and invoke another at {} ns. Use finer timestamps, "
                      "or give every operation an index",
                      *goes_on, process, history[answers.front()].time.ns()));
    }
    if (behind) goes_on = process;
    Positions& to = behind ? first : last;
    to.insert(to.end(), answers.begin(), answers.end());
  }
  std::ranges::copy(last, std::ranges::copy(first, events.begin()).out);
  return {};
}

/// The open question that an answer is to.
Result<std::size_t> find_question(const History& history, const Positions& open, std::size_t answer) {
  const Op& said = history[answer];
  std::optional<std::size_t> found;
  for (const std::size_t question : open) {
    const Op& asked = history[question];
    const bool fits = asked.f == said.f && asked.key == said.key &&
                      (asked.value.is_nil() || said.value.is_nil() || is_answer_to(asked.value, said.value));
    if (!fits) continue;
    if (found) {
      return invalid_argument(
          fmt::format("operation {}: it could complete operation {} or {}, because no operation has a "
                      "process. Give every operation a process",
                      answer, *found, question));
    }
    found = question;
  }
  if (!found)
    return invalid_argument(fmt::format("operation {}: this completion has no matching invocation", answer));
  return *found;
}

}  // namespace

Status order_by_time(History& history) {
  if (Status followed = follow_processes(history); !followed.ok()) return followed;
  Positions order(history.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return history[i].time; });
  for (std::size_t begin = 0, end = 0; begin < order.size(); begin = end) {
    const Duration time = history[order[begin]].time;
    while (end < order.size() && history[order[end]].time == time) ++end;
    if (end - begin == 1) continue;
    const std::span<std::size_t> moment(order.data() + begin, end - begin);
    if (Status ordered = order_moment(history, moment); !ordered.ok()) return ordered;
  }
  History sorted;
  sorted.reserve(history.size());
  for (const std::size_t from : order) {
    if (from != sorted.size())
      history[from].extra.try_emplace("source-index", static_cast<std::int64_t>(from));
    sorted.push_back(std::move(history[from]));
  }
  history = std::move(sorted);
  return {};
}

Status give_processes(History& history) {
  std::int64_t next = 0;
  Positions open;
  const bool asked = std::ranges::any_of(
      history, [](const Op& op) { return op.process == kUnknownProcess && op.type == OpType::kInvoke; });
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op& op = history[i];
    if (op.process != kUnknownProcess) continue;
    if (op.type == OpType::kInvoke || !asked) {
      op.process = ProcessId(next++);
      if (asked) open.push_back(i);
      continue;
    }
    const Result<std::size_t> question = find_question(history, open, i);
    if (!question.ok()) return question.error();
    op.process = history[*question].process;
    std::erase(open, *question);
  }
  return {};
}

}  // namespace ordeal
