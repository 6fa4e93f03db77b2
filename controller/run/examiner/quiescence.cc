#include "controller/run/examiner/quiescence.h"

#include "controller/plan/system_kind.h"
#include "controller/run/final_answers.h"

namespace ordeal {
namespace {

constexpr std::size_t kSweepTag = SIZE_MAX - 1;
constexpr Duration kSweepGap = milliseconds(300);

}  // namespace

void Quiescence::ask_all(Now now, RunOutput& output) {
  ++sweeps_;
  for (const NodeId node : nodes_.entries()) {
    if (!nodes_.at(node).served || !nodes_.at(node).answers) continue;
    ++open_;
    clients_.send({workload_.probe(), node, Purpose::kProbe, examiner_timeout(plan_), kSweepTag}, now,
                  output);
    if (plan_.system.independent_nodes) return;  // They need not agree.
  }
}

void Quiescence::replied(const ExaminerClients::Reply& reply) {
  if (reply.request.tag != kSweepTag) return;
  --open_;
  if (reply.completion.type == OpType::kOk) answers_.insert(comparable_state(reply.completion.value));
}

bool Quiescence::run_starting(Now now, RunOutput& output) {
  if (is_comparable_ || !has_own_workload(plan_) || !workload_.needs_final_reads()) return true;
  if (open_ > 0) return false;
  if (sweeps_ < 2) {
    ask_all(now, output);
    return false;
  }
  is_comparable_ = std::exchange(answers_, {}).size() == 1;
  sweeps_ = 0;
  return true;
}

bool Quiescence::run_due(Now now, RunOutput& output) {
  if (is_comparable_ != true) return true;
  if (!deadline_) deadline_ = now.monotonic + plan_.expect_recovery;
  if (open_ > 0) return false;
  if (answers_.size() > 1) {
    answers_.clear();
    sweeps_ = 0;
  }
  if (sweeps_ == 2 || now.monotonic > *deadline_) return true;
  if (now.monotonic < rests_until_) return false;
  rests_until_ = now.monotonic + kSweepGap;
  ask_all(now, output);
  return false;
}

}  // namespace ordeal
