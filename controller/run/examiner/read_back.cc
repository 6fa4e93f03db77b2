#include "controller/run/examiner/read_back.h"

#include "checkers/consistency/consistency.h"
#include "checkers/final_reads.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kReadAgainAfter = milliseconds(100);
/// From this many reads on, a node that answers gets several at a time.
constexpr std::size_t kBacklogMin = 256;

ReplicaRules examiner_rules(const Plan& plan, const Workload& workload) {
  ReplicaRules rules = replica_rules(plan, workload);
  // A level allows a replica to lag forever, so its checker accuses none.
  rules.compares = rules.compares || (rules.waits && find_level_traits(plan.system.level));
  rules.waits = rules.waits || workload.hides_values();
  return rules;
}

std::string last_error_text(const std::string& error) {
  return error.empty() ? "" : ". The last error was: " + error;
}

}  // namespace

ReadBack::ReadBack(const ExaminerPart& part, Rng rng)
    : ExaminerPart(part), rng_(rng), rules_(examiner_rules(plan_, workload_)) {
  if (model_allows_loss(plan_, workload_)) {
    writes_.emplace(plan_);
  } else if (rules_.waits && system_kind(plan_).has_client_programs && workload_.judges_each_key()) {
    checker_ = std::move(make_checkers(workload_, plan_).back());
  }
}

void ReadBack::recorded(const Op& event) {
  if (writes_) writes_->add(event);
  // The run's own checker reports a history that is too large.
  if (checker_ && !histories_[event.key].add(event).ok()) checker_.reset();
}

void ReadBack::begin(MonotonicTime now, bool recovered, bool waits_for_nodes) {
  waits_for_nodes_ = waits_for_nodes;
  recovered_ = recovered;
  // A run that cannot be valid gives the replicas their time, and no more.
  patience_ =
      plan_.expect_recovery + (waits_for_nodes ? kFinalReadsTimeout : Duration()) + examiner_timeout(plan_);
  deadline_ = now + (recovered ? patience_ : kBeyondRecovery);
}

void ReadBack::repeat(MonotonicTime now) {
  began_ = now;
  deadline_ = now + patience_;
  unanswered_ = reads_.size();
  for (auto& [node, reader] : readers_) {
    reader.queue.clear();
    reader.replied = reader.answered = false;
  }
  for (std::size_t i = 0; i < reads_.size(); ++i) {
    reads_[i].answered = reads_[i].disputed = false;
    for (auto& [node, answer] : reads_[i].at) {
      answer = {};
      answer.pending = true;
      readers_.at(node).queue.push_back(i);
    }
  }
}

void ReadBack::list_reads(MonotonicTime now) {
  listed_ = true;
  began_ = now;
  if (const std::uint64_t left_out = workload_.read_back_all(kKeysReadBackMax); left_out > 0) {
    tally_.leave_unchecked("keys-beyond-limit",
                           fmt::format("the final state of {} older keys, because the final "
                                       "reads are limited to {} keys",
                                       left_out, kKeysReadBackMax));
  }
  // A client program may read more strictly then, and checkers of convergence compare the marked reads.
  const bool marks = system_kind(plan_).has_client_programs || powers_of(plan_).merges ||
                     workload_.allows_stale_reads() || (writes_ && plan_.system.promises_other());
  std::set<std::pair<std::vector<Value>, Value>> seen;
  while (std::optional<Op> op = workload_.next_final(rng_, ProcessId(0))) {
    // A transaction is known by its keys, in any order. Reads of one key may ask for different parts of it.
    const Value part = op->key.is_nil() ? Value() : Value(Value::List{op->f, op->value});
    if (!has_own_workload(plan_) && !seen.emplace(keys_touched(op->key, op->value), part).second) continue;
    if (marks) op->extra["final"] = true;
    Read& read = reads_.emplace_back(Read{*std::move(op), {}});
    for (const NodeId node : nodes_.entries()) {
      if (nodes_.stands_apart(node)) continue;
      read.at[node].pending = true;
      readers_[node].queue.push_back(reads_.size() - 1);
    }
  }
  unanswered_ = reads_.size();
  std::vector<NodeId> apart;
  for (const NodeId node : nodes_.entries()) {
    if (nodes_.stands_apart(node)) apart.push_back(node);
    if (nodes_.stands_apart(node) || only_probes()) readers_[node].stands_apart = true;
  }
  if (only_probes()) {
    if (recovered_) tally_.waive_final_reads();
    if (plays_races(plan_) || counts_marks(plan_)) return;
    return tally_.leave_unchecked("no-final-reads",
                                  "the final state of each node, because this workload has no final reads");
  }
  if (apart.empty()) return;
  tally_.leave_unchecked(
      "nodes-unread",
      fmt::format("{}, because the nodes are independent and no client of the load asked there. "
                  "Raise --concurrency to {}",
                  name_nodes(apart), plan_.nodes));
}

void ReadBack::replied(const ExaminerClients::Reply& reply, MonotonicTime now) {
  if (reply.request.purpose == Purpose::kProbe) return probed(reply, now);
  if (reply.request.purpose != Purpose::kFinal) return;
  const NodeId asked = reply.request.node;
  Read& read = reads_[reply.request.tag];
  Reader& reader = readers_.at(asked);
  --reader.open;
  reader.replied = true;
  reader.redirects = is_redirect(reply.completion);
  read.at.at(asked).pending = false;
  workload_.completed_final(reply.request.op, reply.completion);
  reply.completion.type == OpType::kOk ? take_answer(reply, now) : take_refusal(reply, now);
  for (auto& [node, answer] : read.at) {
    if (answer.pending || !is_wanted(read, answer)) continue;
    answer.pending = true;
    readers_.at(node).queue.push_back(reply.request.tag);
  }
}

void ReadBack::probed(const ExaminerClients::Reply& reply, MonotonicTime now) {
  const auto found = readers_.find(reply.request.node);
  if (found == readers_.end() || !std::exchange(found->second.probing, false)) return;
  Reader& reader = found->second;
  if (is_answer(reply.completion) && !reader.stands_apart) return;
  reader.replied = true;
  reader.redirects = is_redirect(reply.completion);
  reader.rests_until = now + kReadAgainAfter;
  for (const std::size_t index : reader.queue) {
    reads_[index].at.at(found->first).declined =
        reader.answered && (reader.redirects || nodes_.is_passive(found->first));
    if (reads_[index].error.empty()) reads_[index].error = reply.completion.error;
  }
}

void ReadBack::take_answer(const ExaminerClients::Reply& reply, MonotonicTime now) {
  const Op& completion = reply.completion;
  Read& read = reads_[reply.request.tag];
  Answer& answer = read.at.at(reply.request.node);
  if (!answer.given || (answer.last && !answer.again)) deadline_ = std::max(deadline_, now + patience_);
  if (!std::exchange(read.answered, true)) --unanswered_;
  readers_.at(reply.request.node).answered = answer.given = true;
  readers_.at(reply.request.node).refusals_in_a_row = 0;
  answered_.insert(completion.node);
  answer.again = workload_.asks_again(completion);
  answer.behind =
      (rules_.waits && workload_.is_behind(completion)) || (writes_ && writes_->missing_from(completion));
  if (rules_.compares) answer.state = comparable_state(completion.value);
  read.disputed = is_disputed(read);
  const bool is_repeated =
      answer.again && std::exchange(answer.previous, completion.value) == completion.value;
  if (is_repeated) answer.not_before = now + kReadAgainAfter;
  // Ever less often, so that replicas that never converge do not fill the history.
  if (!answer.again)
    answer.not_before =
        std::min(now + std::max(kReadAgainAfter, (now - began_) / 4), began_ + plan_.expect_recovery);
}

void ReadBack::take_refusal(const ExaminerClients::Reply& reply, MonotonicTime now) {
  const NodeId node = reply.request.node;
  Read& read = reads_[reply.request.tag];
  Answer& answer = read.at.at(node);
  Reader& reader = readers_.at(node);
  if (read.error.empty() || !reader.redirects) read.error = reply.completion.error;
  answer.last = false;
  answer.declined = reader.answered && (reader.redirects || nodes_.is_passive(node));
  answer.not_before = now + kReadAgainAfter;
  // A node that answers now and then gets no rest, or its reads would take minutes.
  constexpr std::uint32_t kRestAfterRefusals = 32;
  if (++reader.refusals_in_a_row > kRestAfterRefusals || !reader.answered)
    reader.rests_until = now + kReadAgainAfter;
}

bool ReadBack::is_disputed(const Read& read) const {
  const Answer* first = nullptr;
  for (const auto& [node, answer] : read.at) {
    if (!answer.given) continue;
    if (first == nullptr) first = &answer;
    if (answer.behind || answer.state != first->state) return true;
  }
  const auto history = histories_.find(read.question.key);
  return checker_ && history != histories_.end() &&
         checker_->check(history->second, Budget()).verdict == Verdict::kInvalid;
}

bool ReadBack::is_wanted(const Read& read, const Answer& answer) {
  if (answer.declined) return !read.answered;
  return !answer.given || answer.again || (read.disputed && !answer.last);
}

bool ReadBack::run_due(Now now, bool changes_open, RunOutput& output) {
  // A queue answers "empty" also while the node that holds its values is starting.
  const auto needs_no_start = [&] {
    return !workload_.hides_values() && listed_ && unanswered_ == 0 &&
           (nodes_.entries_show_start(now.monotonic) || nodes_.has_loss_apart_from_start(now.monotonic));
  };
  if (recovered_ && nodes_.starting_until(now.monotonic) && !needs_no_start()) {
    began_ = now.monotonic;
    deadline_ = began_ + patience_;
  }
  if (now.monotonic >= deadline_) return true;
  if (!listed_) {
    // An open change could take effect between two reads that are compared.
    if (changes_open &&
        (rules_.compares || final_reads_wait_for_changes(plan_, workload_) || has_own_workload(plan_)))
      return false;
    list_reads(now.monotonic);
  }
  overdue_ = now.monotonic >= began_ + plan_.expect_recovery;
  for (auto& [node, reader] : readers_) {
    while (!reader.queue.empty() &&
           !is_wanted(reads_[reader.queue.front()], reads_[reader.queue.front()].at.at(node))) {
      reads_[reader.queue.front()].at.at(node).pending = false;
      reader.queue.pop_front();
    }
  }
  const auto is_node_done = [&](const auto& each) { return is_done(each.first); };
  if (unanswered_ == 0 && std::ranges::all_of(nodes_.all(), is_node_done))
    return !changes_open &&
           std::ranges::all_of(readers_, [](const auto& each) { return each.second.open == 0; });
  for (auto& [node, reader] : readers_) send_due(node, reader, now, output);
  return false;
}

bool ReadBack::needs_probe(const Op& question, NodeId node) const {
  return !nodes_.at(node).takes_changes && nodes_.can_ask_one_node() && !has_own_workload(plan_) &&
         kind_of(question) != "read";
}

void ReadBack::probe(NodeId node, Reader& reader, Now now, RunOutput& output) {
  if (now.monotonic < reader.rests_until || std::exchange(reader.probing, true)) return;
  clients_.send({workload_.probe(), node, Purpose::kProbe, examiner_timeout(plan_)}, now, output);
}

void ReadBack::send_due(NodeId node, Reader& reader, Now now, RunOutput& output) {
  if (reader.stands_apart && !is_done(node)) return probe(node, reader, now, output);
  const std::uint32_t open_max =
      reader.answered && reader.queue.size() >= kBacklogMin ? ExaminerClients::kPerNodeMax : 1;
  while (!reader.queue.empty() && reader.open < open_max && now.monotonic >= reader.rests_until) {
    const std::size_t index = reader.queue.front();
    Answer& answer = reads_[index].at.at(node);
    if (now.monotonic < answer.not_before || !is_wanted(reads_[index], answer)) return;
    if (needs_probe(reads_[index].question, node)) return probe(node, reader, now, output);
    reader.queue.pop_front();
    ++reader.open;
    answer.last = overdue_;
    Op question = reads_[index].question;
    if (overdue_ && question.extra.contains("final")) question.extra[kOverdueMark] = true;
    clients_.send({std::move(question), node, Purpose::kFinal, examiner_timeout(plan_), index}, now, output);
  }
}

bool ReadBack::must_read(NodeId node) const {
  const Reader& reader = readers_.at(node);
  if (nodes_.at(node).absence == EntryNodes::Absence::kMayStayAway && overdue_) return false;
  if (reader.answered) return true;
  if (!waits_for_nodes_ || nodes_.is_passive(node) || (reader.redirects && overdue_)) return false;
  // Replicas may agree only because the one that has the latest write was not asked.
  return nodes_.serves_as_follower(node) || (workload_.compares_final_reads() && nodes_.at(node).served);
}

bool ReadBack::is_done(NodeId node) const {
  const EntryNodes::Node& shown = nodes_.at(node);
  if (const auto reader = readers_.find(node); reader != readers_.end()) {
    if (must_read(node) && (!reader->second.queue.empty() || reader->second.open > 0)) return false;
    if (waits_for_nodes_ && !reader->second.replied) return false;
  }
  // A node that was never alive has had its time before the load.
  return !waits_for_nodes_ || nodes_.is_alive(node) || !nodes_.must_be_alive(node) || !shown.was_alive ||
         (shown.absence == EntryNodes::Absence::kMayStayAway && overdue_);
}

void ReadBack::conclude() {
  if (unanswered_ == reads_.size() && !only_probes() && !tally_.recovered())
    return;  // The tally has a reason for that.
  name_unread_keys();
  if (waits_for_nodes_) name_unread_nodes();
  if (waits_for_nodes_) name_replicas_left_out();
  if (waits_for_nodes_ && find_level_traits(plan_.system.level)) name_disputed_keys();
}

/// Convergence is a claim about all replicas, and those that were read say nothing about the others.
void ReadBack::name_replicas_left_out() {
  if (!promises_convergence(plan_) && !plan_.workload.name.starts_with("crdt-")) return;
  std::vector<NodeId> left_out;
  for (const auto& [node, shown] : nodes_.all()) {
    if (!shown.is_entry && !nodes_.is_passive(node) && !nodes_.is_excused(node) && !answered_.contains(node))
      left_out.push_back(node);
  }
  if (left_out.empty() || plan_.system.independent_nodes) return;
  tally_.blame("replicas-left-out",
               fmt::format("client.nodes leaves out {}, so the run cannot show that all replicas converge. "
                           "Name every replica there. For nodes that take no requests, {}",
                           name_nodes(left_out), passive_advice(left_out)));
}

void ReadBack::name_disputed_keys() {
  std::vector<Value> keys;
  std::vector<std::string> sides;  // of the first such key
  bool among_active = false;
  const auto is_passive = [&](NodeId node) { return nodes_.is_passive(node); };
  for (const Read& read : reads_) {
    std::map<Value, std::vector<NodeId>> camps;
    for (const auto& [node, answer] : read.at) {
      if (answer.given) camps[answer.state].push_back(node);
    }
    if (camps.size() < 2) continue;
    const auto is_active = [&](const auto& camp) { return !std::ranges::all_of(camp.second, is_passive); };
    among_active = among_active || std::ranges::count_if(camps, is_active) > 1;
    if (keys.empty()) {
      for (const auto& [state, nodes] : camps) sides.push_back(name_nodes(nodes));
    }
    const std::vector<Value> names = keys_touched(read.question.key, read.question.value);
    keys.insert(keys.end(), names.begin(), names.end());
  }
  if (sides.empty()) return;
  std::ranges::sort(sides);
  const std::string what = fmt::format("the replicas still differed on {} after {} ({})", name_keys(keys),
                                       to_text(plan_.expect_recovery), fmt::join(sides, " against "));
  const std::string& level = plan_.system.level;
  if (!find_level_traits(level)->orders_all_writes || !among_active) {
    tally_.leave_unchecked("replicas-differ",
                           fmt::format("convergence, which the system does not promise: {}", what));
    return;
  }
  tally_.blame(
      "replicas-differ",
      fmt::format("{}. The model {} allows stale reads, so a replica that has stopped following would "
                  "pass. If it is only slow, raise expect.recovery. If that is normal, add "
                  "`passive_nodes: true` to system.yaml",
                  what, level));
}

void ReadBack::name_unread_keys() {
  std::vector<Value> unread;
  std::string error;
  for (const Read& read : reads_) {
    if (read.answered) continue;
    const Op& op = read.question;
    std::vector<Value> names = keys_touched(op.key, op.value);
    if (has_own_workload(plan_)) {
      std::string name = op.f;
      for (const Value* argument : {&op.key, &op.value})
        name += argument->is_nil() ? "" : " " + to_text(*argument);
      names = {Value(std::move(name))};
    }
    unread.insert(unread.end(), names.begin(), names.end());
    if (error.empty()) error = read.error;
  }
  if (unread.empty()) return;
  tally_.blame("keys-unread", fmt::format("no final read of {} succeeded, so the data may be lost{}",
                                          name_keys(unread), last_error_text(error)));
}

std::optional<std::string> ReadBack::why_unexamined(NodeId node) const {
  const EntryNodes::Node& shown = nodes_.at(node);
  if (nodes_.is_passive(node) || shown.absence == EntryNodes::Absence::kMayStayAway) return std::nullopt;
  if (nodes_.must_be_alive(node) && !nodes_.is_alive(node)) {
    std::vector<NodeId> never_alive;
    for (const auto& [other, its] : nodes_.all()) {
      if (nodes_.must_be_alive(other) && !its.was_alive) never_alive.push_back(other);
    }
    const bool can_declare = !shown.was_alive && system_kind(plan_).has_folder;
    return fmt::format("{} served no request, reported no role and did not answer not_leader {}{}{}",
                       node_name(node), shown.was_alive ? "at the end of the run" : "during the whole run",
                       last_error_text(shown.error),
                       can_declare ? ". If that is normal, " + passive_advice(never_alive) : "");
  }
  if (!readers_.contains(node) || readers_.at(node).stands_apart) return std::nullopt;
  const auto missed = std::ranges::count_if(reads_, [&](const Read& read) {
    return read.answered && !read.at.at(node).given && !read.at.at(node).declined;
  });
  if (missed == 0 || !must_read(node)) return std::nullopt;
  return fmt::format("{} did not answer {} of the {} final reads{}", node_name(node), missed, reads_.size(),
                     last_error_text(shown.error));
}

/// Completes "the data on n2, because". None: it was read, or the verdict has another line about it.
std::optional<std::string> ReadBack::why_unread(NodeId node) const {
  const EntryNodes::Node& shown = nodes_.at(node);
  if (shown.has_stopped() || only_probes()) return std::nullopt;
  if (!readers_.contains(node))
    return answered_.contains(node) ? std::nullopt : std::optional("only entry nodes are read");
  const auto is_missed = [&](const Read& read) {
    return !read.at.at(node).given && !read.at.at(node).declined;
  };
  if (readers_.at(node).stands_apart) return std::nullopt;
  if (readers_.at(node).answered && !answered_.contains(node)) return "the client program asked other nodes";
  if (readers_.at(node).answered && std::ranges::none_of(reads_, is_missed)) return std::nullopt;
  return "final reads there ended with the error " + (shown.error.empty() ? "timeout" : shown.error);
}

void ReadBack::name_unread_nodes() {
  std::vector<NodeId> unexamined;
  std::string first_reason;
  std::map<std::string, std::vector<NodeId>> unread;  // by the cause
  for (const auto& [node, shown] : nodes_.all()) {
    if (const std::optional<std::string> reason = why_unexamined(node)) {
      if (unexamined.empty()) first_reason = *reason;
      unexamined.push_back(node);
    } else if (const std::optional<std::string> cause = why_unread(node)) {
      unread[*cause].push_back(node);
    }
  }
  if (!unexamined.empty())
    tally_.blame("nodes-unexamined",
                 fmt::format("{} could not be examined: {}", name_nodes(unexamined), first_reason));
  if (!nodes_.can_ask_one_node()) {
    return tally_.leave_unchecked(
        "nodes-unread", "the data on each single node, because a lock client chooses its nodes itself");
  }
  for (const auto& [cause, nodes] : unread)
    tally_.leave_unchecked("nodes-unread",
                           fmt::format("the data on {}, because {}", name_nodes(nodes), cause));
}

}  // namespace ordeal
