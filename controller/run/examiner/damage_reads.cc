#include "controller/run/examiner/damage_reads.h"

#include "checkers/final_reads.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/examiner/read_back.h"
#include "nemesis/faults/disk.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// Below the time that the run loop gives to the heals at the end of the load.
constexpr Duration kSweepMax = seconds(30);
constexpr Duration kSweepAgainAfter = milliseconds(100);

bool can_read_any_key(const Plan& plan, const Workload& workload) {
  const auto damages = [](const ListedFault& fault) { return damages_files(fault.request); };
  if (std::ranges::none_of(listed_faults(plan), damages) || has_own_workload(plan) || uses_locks(plan))
    return false;
  return kind_of(workload.probe()) == "read";
}

void replace_probe_key(Value& value, const Value& key) {
  if (value == Value(kProbeKey)) {
    value = key;
  } else if (Value::List* list = value.as_list()) {
    for (Value& item : *list) replace_probe_key(item, key);
  }
}

}  // namespace

DamageReads::DamageReads(const ExaminerPart& part)
    : ExaminerPart(part), can_read_(can_read_any_key(plan_, workload_)) {}

void DamageReads::recorded(const Op& event) {
  if (!can_read_ || event.type != OpType::kInvoke) return;
  for (Value& key : keys_touched(event.key, event.value)) {
    if (keys_.size() < kKeysReadBackMax) keys_.insert(key);
    has_more_keys_ = has_more_keys_ || !keys_.contains(key);
  }
}

void DamageReads::begin(NodeId node, MonotonicTime now) {
  const NodeId asked = nodes_.at(node).is_entry ? node : nodes_.entries().front();
  sweeps_.insert_or_assign(node, Sweep{asked, {keys_.begin(), keys_.end()}, now, now, now});
}

void DamageReads::replied(const ExaminerClients::Reply& reply, MonotonicTime now) {
  const auto found = std::ranges::find_if(
      sweeps_, [&](const auto& each) { return each.second.open.contains(reply.request.tag); });
  if (found == sweeps_.end()) return;
  Sweep& sweep = found->second;
  auto key = sweep.open.extract(reply.request.tag);
  if (reply.completion.type == OpType::kOk) {
    sweep.answered = now;
    return;
  }
  sweep.keys.push_back(std::move(key.mapped()));
  sweep.rests_until = now + kSweepAgainAfter;
  sweep.error = reply.completion.error;
  sweep.redirects = is_redirect(reply.completion) && !nodes_.serves_as_follower(sweep.asked);
}

bool DamageReads::conclude(NodeId node, const Sweep& sweep, MonotonicTime now, bool hurried) {
  if (nodes_.at(node).has_stopped()) return true;  // It has met the damage.
  const std::size_t left = sweep.keys.size() + sweep.open.size();
  std::string why;
  if (!can_read_ || nodes_.stands_apart(node)) {
    why = "Ordeal cannot read this workload's keys there during the load";
  } else if (left == 0) {
    if (!has_more_keys_) return true;
    why = fmt::format("only the first {} keys are read", kKeysReadBackMax);
  } else if (hurried || sweep.redirects || now >= sweep.began + kSweepMax ||
             now >= sweep.answered + plan_.expect_recovery) {
    why = fmt::format("it did not answer the reads of {} keys{}", left,
                      sweep.error.empty() ? "" : fmt::format(" ({})", sweep.error));
  } else {
    return false;
  }
  tally_.leave_unchecked("damage-unread",
                         fmt::format("what {} holds with its flipped bits, because {}. With `lasting: true`, "
                                     "the final reads meet the damage",
                                     node_name(node), why));
  return true;
}

std::vector<NodeId> DamageReads::run_due(Now now, bool hurried, RunOutput& output) {
  std::vector<NodeId> over;
  for (auto& [node, sweep] : sweeps_) {
    if (conclude(node, sweep, now.monotonic, hurried)) {
      over.push_back(node);
      continue;
    }
    // A node that is starting gets one read at a time.
    const std::uint32_t open_max = sweep.answered > sweep.rests_until ? ExaminerClients::kPerNodeMax : 1;
    while (!sweep.keys.empty() && now.monotonic >= sweep.rests_until && sweep.open.size() < open_max) {
      const Value& key = sweep.open[++last_tag_] = std::move(sweep.keys.front());
      sweep.keys.pop_front();
      Op read = workload_.probe();
      replace_probe_key(read.key, key);
      replace_probe_key(read.value, key);
      clients_.send({std::move(read), sweep.asked, Purpose::kDamage, examiner_timeout(plan_), last_tag_}, now,
                    output);
    }
  }
  for (const NodeId node : over) sweeps_.erase(node);
  return over;
}

}  // namespace ordeal
