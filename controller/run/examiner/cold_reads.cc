#include "controller/run/examiner/cold_reads.h"

#include "checkers/detail_members.h"
#include "common/op_errors.h"
#include "controller/plan/stand_ins.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr Duration kColdRest = milliseconds(200);
/// What the nodes have logged or asserted so far must arrive before the restarts, which excuse all that
/// follows.
constexpr Duration kLogsArriveWithin = milliseconds(400);

Value::List names_of(const std::vector<NodeId>& nodes) {
  Value::List names;
  for (const NodeId node : nodes) names.emplace_back(node_name(node));
  return names;
}

}  // namespace

bool is_cold_restart(const Op& event) {
  return event.process == kNemesisProcess && detail_text(event.value, "restart") == "read-cold";
}

Op old_writes_gone(const std::vector<NodeId>& restarted, const std::string& loss) {
  return make_op(kNemesisProcess, kOldWritesGone, {},
                 Value::Map{{"nodes", names_of(restarted)}, {"loss", loss}});
}

std::vector<NodeId> ColdReads::suspects() const {
  if (plan_.control) return plan_.control->restarts;
  const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
  if (std::ranges::any_of(nodes_.all(), is_excused)) return {};
  const std::map<NodeId, bool>& struck = faults_.struck();
  // Any node in front of a struck one may have a cache. Among peers, each is read by itself.
  const bool is_hidden = std::ranges::any_of(
      nodes_.all(), [&](const auto& each) { return !each.second.is_entry && struck.contains(each.first); });
  std::vector<NodeId> nodes;
  for (const auto& [node, shown] : nodes_.all()) {
    if (!is_stand_in(plan_, node) && (is_hidden || (struck.contains(node) && struck.at(node))))
      nodes.push_back(node);
  }
  std::stable_partition(nodes.begin(), nodes.end(), [&](NodeId node) { return nodes_.at(node).is_entry; });
  return nodes;
}

void ColdReads::begin(ColdSample sample, std::vector<NodeId> restarts, MonotonicTime now) {
  ORDEAL_CHECK(restarted_.empty());
  if (sample.reads.empty() || sample.nodes.empty()) return;
  sample_ = std::move(sample);
  restarts_ = std::move(restarts);
  if (!plan_.may_play_control && !plan_.control)
    return give_up("Ordeal restarts nodes for that only if it can run a control");
  restarts_expected_ = faults_.counts().restarts;
  answers_show_start_ = nodes_.entries_show_start(now);
  rests_until_ = now + kLogsArriveWithin;
  deadline_ = now + plan_.system.start_timeout + plan_.expect_recovery;
}

void ColdReads::give_up(std::string_view why) {
  const std::size_t read =
      restarted_.size() - (next_read_ < sample_.reads.size() && !restarted_.empty() ? 1 : 0);
  const std::vector<NodeId> left(restarts_.begin() + static_cast<std::ptrdiff_t>(read), restarts_.end());
  tally_.leave_unchecked("cold-reads", fmt::format("whether the memory of {} hides a loss, because {}. To "
                                                   "check it, end the plan with a shutdown there",
                                                   name_nodes(left), why));
  restarts_.clear();
}

void ColdReads::give_up_waiting(MonotonicTime now, RunOutput& output) {
  if (restarted_.empty()) return give_up("the reads before a restart took too long");
  // A node that exits when another one restarts says nothing about what that one has on its disk.
  if (faults_.count_crashed() == 0 || faults_.has_crashed(restarted_.back()))
    recorder_.append(make_op(kNemesisProcess, kNotBack, {}, Value::Map{{"nodes", names_of(restarted_)}}), now,
                     output);
  give_up("the system did not answer after a restart");
}

void ColdReads::take(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
  if (!std::exchange(is_set_up_, true)) return;
  const std::optional<std::string> loss = reply.completion.type == OpType::kOk
                                              ? sample_.reads.at(next_read_).loss(reply.completion.value)
                                              : std::nullopt;
  if (loss && loss->empty()) {
    ++next_read_;
    return;
  }
  if (loss && restarted_.empty()) {
    // The restart is not to blame for what is missing before it, as on a page of the latest writes.
    sample_.reads.erase(sample_.reads.begin() + static_cast<std::ptrdiff_t>(next_read_));
    return;
  }
  rests_until_ = now + kColdRest;
  is_set_up_ = !sample_.set_up;
  if (is_redirect(reply.completion)) {
    // A former standby may lead now.
    sample_.nodes = nodes_.entries();
    ++turn_;
  }
  if (!loss) return;
  if (!lacking_until_) {
    // A node may answer before it has loaded its files, or before its peers have refilled it.
    const bool has_started = answers_show_start_ && faults_.struck().contains(restarted_.back());
    lacking_until_ =
        now + plan_.expect_recovery +
        (plan_.system.declares_start_timeout && !has_started ? plan_.system.start_timeout : Duration());
    deadline_ = std::max(deadline_, *lacking_until_ + examiner_timeout(plan_));
  }
  if (reply.request.sent < *lacking_until_) return;
  recorder_.append(old_writes_gone(restarted_, *loss), now, output);
  restarts_.clear();
}

void ColdReads::ask(Now now, RunOutput& output) {
  const NodeId node = sample_.nodes[turn_ % sample_.nodes.size()];
  own_.send({is_set_up_ ? sample_.reads.at(next_read_).question : sample_.set_up.value(), node,
             Purpose::kProbe, examiner_timeout(plan_)},
            now, output);
}

void ColdReads::restart_next(MonotonicTime now, RunOutput& output) {
  if (sample_.reads.empty()) return give_up("no read stayed the same without a restart");
  if (restarted_.size() == restarts_.size()) {
    // A cache may hide the loss for a while, and the run would then be accused of what its control has too.
    if (plan_.control && !std::exchange(has_waited_, true)) {
      rests_until_ = now + plan_.expect_recovery;
      deadline_ = rests_until_ + plan_.expect_recovery;
      next_read_ = 0;
      return;
    }
    recorder_.append(make_op(kNemesisProcess, kColdRead, {}), now, output);
    return restarts_.clear();
  }
  next_read_ = 0;
  is_set_up_ = !sample_.set_up;
  lacking_until_.reset();
  ++restarts_expected_;
  // A slow start must not hide a loss, so a restart that has begun is read to its end.
  deadline_ = now + plan_.system.start_timeout + plan_.expect_recovery;
  if (plan_.control && plan_.control->empties) {
    restarted_ = restarts_;
    return faults_.restart_emptied(restarted_, now, output);
  }
  const NodeId node = restarted_.emplace_back(restarts_[restarted_.size()]);
  if (const auto own = std::ranges::find(sample_.nodes, node); own != sample_.nodes.end())
    turn_ = static_cast<std::size_t>(own - sample_.nodes.begin());
  faults_.restart({node}, FaultRunner::Restart::kToReadCold, now, output);
}

bool ColdReads::run_due(Now now, RunOutput& output) {
  for (const ExaminerClients::Reply& reply : own_.take_replies()) {
    if (!restarts_.empty()) take(reply, now.monotonic, output);
  }
  if (faults_.is_restarting()) return false;
  // After an interrupt, nobody waits for these reads.
  if (!tally_.blames().empty()) restarts_.clear();
  if (restarts_.empty()) return true;
  if (faults_.counts().restarts != restarts_expected_) {
    give_up("it could not be restarted");
  } else if (next_read_ == sample_.reads.size()) {
    restart_next(now.monotonic, output);
  } else if (now.monotonic > deadline_ || faults_.count_crashed() > 0) {
    give_up_waiting(now.monotonic, output);
  } else if (own_.is_idle() && now.monotonic >= rests_until_) {
    ask(now, output);
  }
  return restarts_.empty();
}

}  // namespace ordeal
