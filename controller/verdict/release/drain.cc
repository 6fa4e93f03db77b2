// The checker of `expect.drain`: a clean stop must finish the requests that the node has accepted.
//
// A client cannot see when a node accepts a request. One counts as accepted if it had been open for a margin
// when the stop was asked for. It is cut off if its outcome is unknown, as after a reset or a timeout. One
// that failed may never have reached the node, so it leaves the verdict unknown. Requests that overlap
// another fault say nothing.

#include "checkers/detail_members.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/judging.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/verdict/rules.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>

namespace ordeal::verdict {
namespace {

constexpr std::string_view kDrainChecker = "drain";
/// For the client program to connect and to send, also on a busy machine.
constexpr Duration kAcceptedAfter = milliseconds(50);

/// The requests that the nodes of `stop` had accepted, and that no other fault disturbed.
std::vector<OperationRow> accepted_at(const HistoryTable& history, const FaultTime& stop,
                                      const std::vector<FaultTime>& faults) {
  const std::vector<std::string> nodes = detail_texts(history.op(stop.line).value, "nodes");
  std::vector<OperationRow> accepted;
  for (const OperationRow& row : history.operations()) {
    if (history.process(row.invoke) == kNemesisProcess || !row.completed() || row.complete < stop.start ||
        history.time(row.invoke) + kAcceptedAfter > history.time(stop.start))
      continue;
    const Op end = history.op(row.complete);
    const NodeId asked = end.node == kNoNode ? history.node(row.invoke) : end.node;
    const auto disturbs = [&](const FaultTime& other) {
      return other.start != stop.start && other.start < row.complete &&
             other.end.value_or(row.complete) > row.invoke;
    };
    const bool is_ours = end.error.starts_with(kErrorClientProgram) || end.error.starts_with(kErrorRunEnded);
    if (std::ranges::count(nodes, node_name(asked)) > 0 && !is_ours && std::ranges::none_of(faults, disturbs))
      accepted.push_back(row);
  }
  return accepted;
}

Witness cut_off_witness(const HistoryTable& history, const FaultTime& stop,
                        const std::vector<OperationRow>& cut) {
  constexpr std::size_t kShownMax = 5;
  Witness witness;
  for (const OperationRow& row : cut) {
    if (witness.stuck.size() == kShownMax) break;
    witness.stuck.push_back({row.invoke, row.complete,
                             fmt::format("it had been open for {} ms, and ended with: {}",
                                         (history.time(stop.start) - history.time(row.invoke)).ms(),
                                         history.op(row.complete).error)});
  }
  witness.why = fmt::format("the clean stop of {} at {:.1f}s cut off {} that it had accepted",
                            fmt::join(detail_texts(history.op(stop.line).value, "nodes"), ", "),
                            history.time(stop.start).seconds(), plural(cut.size(), "request"));
  witness.anomaly = "not-drained";
  return witness;
}

Finding check_drain(const HistoryTable& history, const Budget& /*budget*/) {
  Finding finding;
  finding.checker = kDrainChecker;
  const std::vector<FaultTime> faults = fault_times(history);
  std::size_t finished = 0;
  std::size_t refused = 0;
  for (const FaultTime& stop : faults) {
    if (fault_traits(stop.kind).kind != FaultKind::kShutdown) continue;
    std::vector<OperationRow> cut = accepted_at(history, stop, faults);
    finished +=
        std::erase_if(cut, [&](const OperationRow& row) { return is_answer(history.op(row.complete)); });
    refused += std::erase_if(
        cut, [&](const OperationRow& row) { return history.type(row.complete) == OpType::kFail; });
    if (!cut.empty() && finding.witnesses.empty())
      finding.witnesses.push_back(cut_off_witness(history, stop, cut));
  }
  if (!finding.witnesses.empty()) {
    finding.verdict = Verdict::kInvalid;
    finding.why = finding.witnesses.front().why;
  } else if (refused > 0) {
    finding.why = fmt::format(
        "expect.drain is undecided, because {} failed that had been open at a clean stop. "
        "The node may have aborted them, or never accepted them",
        plural(refused, "request"));
  } else if (finished > 0) {
    finding.verdict = Verdict::kValid;
    finding.why =
        fmt::format("the clean stops finished all {} that had been accepted", plural(finished, "request"));
  } else {
    finding.why = fmt::format(
        "expect.drain was not checked, because no fault shutdown met a request that had been open for {}. "
        "Add such faults, raise the rate, or send slower requests",
        to_text(kAcceptedAfter));
  }
  return finding;
}

}  // namespace

std::unique_ptr<Checker> make_drain_checker() {
  return make_checker(kDrainChecker, check_drain);
}

}  // namespace ordeal::verdict
