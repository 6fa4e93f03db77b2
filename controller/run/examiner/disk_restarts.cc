#include "controller/run/examiner/disk_restarts.h"

#include "checkers/detail_members.h"
#include "checkers/micro_op.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/examiner/acknowledged_writes.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr std::size_t kOldKeysMax = 16;
constexpr std::size_t kOldReadTag = SIZE_MAX;

}  // namespace

void DiskRestarts::recorded(const Op& event) {
  if (event.type == OpType::kInvoke && event.f == "write" && event.value.is_nil()) {
    deleted_keys_.insert(event.key);
    old_keys_.erase(event.key);
    old_reads_.erase({event.key});
  }
  if (deleted_keys_.contains(event.key)) return;
  if (nodes_.had_faults() || event.type != OpType::kOk || old_keys_.size() >= kOldKeysMax ||
      kind_of(event) == "read")
    return;
  if (!event.key.is_nil() || event.value.as_list() == nullptr) {
    old_keys_.insert(event.key);
    return;
  }
  for (const Value& each : *event.value.as_list()) {
    if (const auto step = as_micro_op(each); step && step->f != "r") old_keys_.insert(*step->key);
  }
}

void DiskRestarts::replied(const ExaminerClients::Reply& reply, MonotonicTime now) {
  const Op& question = reply.request.op;
  const bool is_ok = reply.completion.type == OpType::kOk;
  if (reply.request.purpose == Purpose::kFinal && is_ok && kind_of(question) == "read") {
    const std::vector<Value> keys = keys_touched(question.key, question.value);
    if (old_keys_.contains(keys.front()) && !is_blank(reply.completion.value)) old_reads_[keys] = question;
    if (first_restart_ && old_reads_.contains(keys))
      blank_[{keys, reply.request.node}] = is_blank(reply.completion.value);
  }
  if (reply.request.tag != kOldReadTag) return;
  is_asking_ = false;
  if (is_ok && is_blank(reply.completion.value)) gone_ = keys_touched(question.key, question.value);
  if (is_ok) return unread_.pop_back();
  ++turn_;
  rests_until_ = now + milliseconds(100);
}

bool DiskRestarts::restart_next(MonotonicTime now, RunOutput& output) {
  const std::set<NodeId>& failed = faults_.failed_writers();
  const auto next = failed.upper_bound(restarted_.empty() ? kNoNode : restarted_.back());
  if (next == failed.end()) return false;
  const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
  const bool may_restart = std::ranges::none_of(nodes_.all(), is_excused) && !plan_.system.is_attached;
  if (may_restart && counts_marks(plan_)) return false;  // The final count has made these restarts.
  if (!may_restart || has_own_workload(plan_) || old_reads_.empty()) {
    tally_.leave_unchecked("durability", fmt::format("what {} has on its disk after the failed writes. To "
                                                     "check it, add a shutdown after the disk fault",
                                                     node_name(*next)));
    return false;
  }
  restarted_.push_back(*next);
  first_restart_ = first_restart_.value_or(now);
  faults_.restart({*next}, FaultRunner::Restart::kToReadDisk, now, output);
  turn_ = std::ranges::find(nodes_.entries(), *next) - nodes_.entries().begin();
  for (const auto& [keys, question] : old_reads_) unread_.push_back(question);
  return true;
}

void DiskRestarts::conclude(MonotonicTime now, RunOutput& output) {
  const auto blank = std::ranges::find_if(blank_, [](const auto& read) { return read.second; });
  has_lost_old_writes_ = !gone_.empty() || blank != blank_.end();
  if (!has_lost_old_writes_) return;
  Op line = old_writes_gone(restarted_, fmt::format("{} had lost the writes from before the first fault",
                                                    name_keys(gone_.empty() ? blank->first.first : gone_)));
  // A cache has hidden the loss at first, so the repeated reads are in the history.
  if (gone_.empty()) set_detail(line.value, "since", recorder_.since_start(first_restart_.value()).ns());
  recorder_.append(std::move(line), now, output);
}

bool DiskRestarts::run_due(Now now, bool nodes_are_back, RunOutput& output) {
  // The plan did not ask for this start, so it gets as much time as the first one.
  if (!faults_.quiet() || nodes_.starting_until(now.monotonic))
    deadline_ = now.monotonic + std::max(plan_.expect_recovery, plan_.system.start_timeout);
  if (!faults_.quiet() || is_asking_) return false;
  if (!gone_.empty()) return true;
  if (restarted_.empty() || (unread_.empty() && nodes_are_back)) return !restart_next(now.monotonic, output);
  // The final reads then name what does not answer.
  if (now.monotonic > deadline_ || faults_.count_crashed() > 0) return true;
  if (unread_.empty() || !nodes_are_back || now.monotonic < rests_until_) return false;
  const NodeId node = nodes_.entries()[turn_ % nodes_.entries().size()];
  is_asking_ = true;
  clients_.send({unread_.back(), node, Purpose::kProbe, examiner_timeout(plan_), kOldReadTag}, now, output);
  return false;
}

}  // namespace ordeal
