#include "controller/run/fault_runner.h"

#include "nemesis/faults/catalog.h"
#include "nemesis/faults/command.h"
#include "nemesis/faults/describe.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr Duration kChooseAgain = milliseconds(100);
constexpr Duration kRemoveAgain = seconds(1);
constexpr int kRemovalsMax = 3;
constexpr Duration kHealAgain = seconds(1);
constexpr int kHealsMax = 4;
/// Go prints the stack of every goroutine first, and the JVM a long report.
constexpr Duration kTimeToDie = seconds(5);

EnvironmentResult no_answer(EnvironmentRequestId request) {
  EnvironmentResult result;
  result.id = request;
  result.reason =
      fmt::format("the environment did not answer within {}", to_text(FaultRunner::kRequestTimeout));
  return result;
}

std::string verb(std::string_view what, const DueFault& due) {
  return fmt::format("{}-{}", what, due.request.fault);
}

Value::Map request_value(const DueFault& due) {
  Value::Map value;
  if (!due.request.shape.empty()) value.emplace("shape", due.request.shape);
  if (!due.request.target.empty()) value.emplace("target", due.request.target);
  if (!due.request.role.empty()) value.emplace("role", due.request.role);
  if (!due.request.to.empty()) value.emplace("to", due.request.to);
  if (due.trigger) value.emplace("when", due.when);
  if (!due.call.is_nil()) value.emplace("file_call", due.call);
  if (due.event != 0) value.emplace("event", static_cast<std::int64_t>(due.event - 1));
  return value;
}

/// The nodes whose files the fault damages until its heal.
std::vector<NodeId> nodes_flipped(const FaultSpec& spec) {
  const DiskFault* damage = as_damage(spec);
  return damage != nullptr && !damage->lasting ? damage->nodes : std::vector<NodeId>();
}

/// The nodes that the fault may leave unable to start if its steps break off, for example with wiped data.
std::vector<NodeId> nodes_in_steps(const FaultSpec& spec) {
  return traits_of(spec).layer == FaultLayer::kCommands ? nodes_down(spec) : std::vector<NodeId>();
}

/// What the node's agent has counted under this name by the time of the heal.
Value total_at_heal(const EnvironmentResult& heal, NodeId node, const char* counter) {
  return heal.measured.member("totals").member(node_name(node)).member(counter);
}

}  // namespace

void FaultRunner::enqueue(DueFault due, MonotonicTime now) {
  std::string& target = due.request.target;
  const bool needs_leader = target == "leader" || target == "follower";
  if (due.random && needs_leader && may_lack_leader_ &&
      find_fault(due.request.fault, due.request.shape) != nullptr)
    target = "one";
  const bool has_companion = due.random && !companions_.empty() && !is_member_change(due.request);
  Waiting waiting{std::move(due), now, now + kChooseGiveUp};
  has_companion ? accompany(std::move(waiting), now) : waiting_.push_back(std::move(waiting));
}

void FaultRunner::stand(FaultRequest request, MonotonicTime now) {
  ORDEAL_CHECK(!schedule_);
  const Duration length = fault_traits(request.fault).lasts ? kLongerThanAnyLoad : Duration();
  waiting_.push_back({DueFault{std::move(request), length}, now, now + kChooseGiveUp});
}

bool FaultRunner::settled() const {
  return waiting_.empty() && std::all_of(active_.begin(), active_.end(), [](const auto& fault) {
           return fault.second.stage == Stage::kInForce;
         });
}

void FaultRunner::run_due(MonotonicTime now, const ClusterView& cluster, RunOutput& output) {
  for (const EnvironmentResult& of_clients : clients_.take_results(now)) result(of_clients, now, output);
  leader_ = cluster.leader;
  pass_deadlines(now, output);
  follow_change(now, output);
  for (EnvironmentRequest& request : clients_.take_requests())
    output.environment.push_back(std::move(request));
  if (stopped_) return;
  may_lack_leader_ = may_lack_leader_ && cluster.leader == kNoNode;
  if (schedule_) {
    for (DueFault& due : schedule_->take(now - schedule_start_)) enqueue(std::move(due), now);
  }
  try_waiting(now, cluster, output);
  if (schedule_) tell_armed(now, output);
}

void FaultRunner::result(const EnvironmentResult& result, MonotonicTime now, RunOutput& output) {
  note_downtimes(result);
  if (members_.take(result, now)) return;
  if (heal_open_ && heal_request_ == result.id) {
    healed(result, now, output);
    return;
  }
  if (const auto before = may_come_back_.find(result.id); before != may_come_back_.end()) {
    came_back(before->second.first, before->second.second, result, now, output);
    return;
  }
  for (auto& [id, fault] : active_) {
    if (fault.request != result.id) continue;
    if (fault.stage == Stage::kApplying) {
      if (traits_of(fault.spec).layer == FaultLayer::kCommands)
        may_come_back_.try_emplace(result.id, id, fault);
      applied(id, fault, result, now, output);
    } else if (fault.stage == Stage::kRemoving) {
      removed(id, fault, result, now, output);
    }
    return;
  }
}

/// The longest ones come with an answer that is too late to count, so the next record carries them.
void FaultRunner::note_downtimes(const EnvironmentResult& result) {
  for (const Downtime& down : result.downtimes) {
    downtimes_.emplace_back(Value::Map{{"node", node_name(down.node)},
                                       {"from", recorder_.since_start(down.from).ns()},
                                       {"due", recorder_.since_start(down.due).ns()},
                                       {"to", recorder_.since_start(down.to).ns()}});
  }
}

void FaultRunner::stop(MonotonicTime now, RunOutput& output) {
  if (schedule_ && !stopped_) miss_triggers(output);
  stopped_ = true;
  clients_.stop_waiting(now);
  for (const Waiting& waiting : std::exchange(waiting_, {})) {
    if (!waiting.due.random)
      record_skipped(waiting.due, "the load ended before the fault could be injected" + waiting.obstacle, now,
                     output);
  }
  for (auto& [id, fault] : active_) {
    if (fault.stage != Stage::kInForce) continue;
    fault.deadline = now;
    if (!awaits_reads(fault)) remove(id, fault, now, output);
  }
}

void FaultRunner::heal_all(MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(heals_ == 0);
  ask_for_heal(now, output);
}

std::optional<MonotonicTime> FaultRunner::next_due() const {
  std::optional<MonotonicTime> soonest = clients_.next_due();
  const auto consider = [&](MonotonicTime at) { soonest = soonest ? std::min(*soonest, at) : at; };
  if (schedule_ && !stopped_) {
    if (const auto next = schedule_->next()) consider(schedule_start_ + *next);
  }
  for (const Waiting& waiting : waiting_) consider(waiting.again);
  for (const auto& [id, fault] : active_) {
    if (!awaits_reads(fault)) consider(fault.deadline);
  }
  if (heal_deadline_) consider(*heal_deadline_);
  if (const auto next = members_.next_due()) consider(*next);
  return soonest;
}

std::vector<std::string> FaultRunner::in_force() const {
  std::vector<std::string> texts;
  for (const auto& [id, fault] : active_) {
    if (fault.verified) texts.push_back(fault.text);
  }
  return texts;
}

void FaultRunner::try_waiting(MonotonicTime now, const ClusterView& cluster, RunOutput& output) {
  if (waiting_.empty()) return;
  std::vector<Waiting> still;
  for (Waiting& waiting : waiting_) {
    if (waiting.again > now) {
      still.push_back(std::move(waiting));
      continue;
    }
    if (targets_clients(waiting.due.request.target)) {
      apply_to_clients(waiting.due, cluster, now, output);
      continue;
    }
    Value::Map marks;
    const bool is_change = is_member_change(waiting.due.request);
    if (is_change && members_.is_busy()) waiting.give_up = now + kChooseGiveUp;
    Result<FaultSpec> spec =
        is_change ? choose_member_change(waiting.due, cluster) : choose(waiting.due, cluster, now, marks);
    if (spec.ok()) {
      apply(waiting.due, std::move(spec).value(), now, output, std::move(marks));
    } else if (now >= waiting.give_up || spec.error().code != ErrorCode::kUnavailable) {
      record_skipped(waiting.due, spec.error().message, now, output);
    } else {
      if (waiting.obstacle.empty() && !waiting.due.random)
        output.notes.push_back(fmt::format("waiting up to {} to inject {}: {}", to_text(kChooseGiveUp),
                                           waiting.due.request.fault, spec.error().message));
      waiting.again = now + kChooseAgain;
      waiting.obstacle = ": " + spec.error().message;
      still.push_back(std::move(waiting));
    }
  }
  waiting_ = std::move(still);
}

Result<FaultSpec> FaultRunner::choose(const DueFault& due, ClusterView cluster, MonotonicTime now,
                                      Value::Map& marks) {
  // A node that has started is up, though the removal of its kill is not over yet.
  cluster.down =
      down(due.trigger == NodeEventKind::kNodeStarted || due.hold != 0, !damages_files(due.request));
  cluster.down.insert(cluster.down.end(), crashed_.begin(), crashed_.end());
  show_members(cluster);
  const bool has_place = names_place(due.request.target);
  if (has_place) {
    const Result<std::string> place = choose_place(due.request, cluster, now);
    if (!place.ok()) return place.error();
    marks.emplace("place", *place);
  }
  Result<FaultRequest> request =
      due.request.role.empty() || has_place
          ? due.request
          : aim_at_role(due.request, system_.roles.at(due.request.role), cluster, rng_, due.prefers_leader);
  if (request.ok() && due.event != 0) request = with_named_node(*std::move(request), cluster);
  if (!request.ok()) return request.error();
  const bool is_own = request->shape.empty() && std::ranges::count(system_.own_faults, request->fault) > 0;
  const Fault* policy = is_own ? nullptr : find_fault(request->fault, request->shape);
  Result<FaultSpec> spec = policy != nullptr ? policy->choose(*request, cluster, rng_)
                                             : choose_command_fault(*request, cluster, rng_);
  if (!spec.ok()) return spec;
  if (const NodeId node = parse_node_name(request->target); due.event != 0 && node != kNoNode)
    schedule_->set_that_node(that_node_ = node);
  if (auto* command = std::get_if<CommandFault>(&*spec)) {
    command->stops = std::ranges::count(system_.stopping_faults, request->fault) > 0;
    if (command->stops && std::ranges::count(system_.permanent_faults, request->fault) > 0)
      marks.emplace("upgrade", true);
  }
  if (auto* kill = std::get_if<KillFault>(&*spec); kill != nullptr && kill->clean) set_grace(*kill);
  if (auto* change = std::get_if<ChangeFault>(&*spec)) widen_to_components(*change);
  return spec;
}

void FaultRunner::apply(const DueFault& due, FaultSpec spec, MonotonicTime now, RunOutput& output,
                        Value::Map marks) {
  const FaultId id = ++last_fault_;
  if (const auto* transfer = std::get_if<TransferFault>(&spec)) last_transfer_ = transfer->target;
  // A process that is paused, or is stopping by itself, may still run out of memory.
  if (const auto* kill = std::get_if<KillFault>(&spec);
      traits_of(spec).kills() && (kill == nullptr || !kill->clean)) {
    for (const NodeId node : nodes_down(spec)) dying_until_.erase(node);
  }
  if (const auto* memory = std::get_if<MemoryFault>(&spec)) {
    for (const NodeId node : memory->nodes) dying_until_[node] = std::nullopt;
  }
  if (traits_of(spec).fate == NodeFate::kStopped) {
    for (const NodeId node : nodes_down(spec)) untold_ends_.insert(node);
  }
  Value described = to_value(spec);
  Active fault;
  fault.due = due;
  fault.spec = spec;
  fault.value = *described.as_map();
  fault.value.merge(marks);
  if (due.event != 0 && that_node_ != kNoNode) fault.value.emplace("that_node", node_name(that_node_));
  fault.text = describe(spec);
  if (const Value* peer = due.call.find("peer")) fault.text += " at a send to " + *peer->as_string();
  if (const Value* file = due.call.find("file"))
    fault.text += fmt::format(" at {} {}", *due.call.find("call")->as_string(), *file->as_string());
  if (is_member_change(due.request)) {
    fault.due.length = Duration();
    members_.begin_change(std::get<MembersFault>(spec), leader_, now);
  } else {
    fault.request = ask(ApplyFault{id, std::move(spec)}, output);
  }
  await(std::move(fault), now, output);
}

void FaultRunner::apply_to_clients(const DueFault& due, const ClusterView& cluster, MonotonicTime now,
                                   RunOutput& output) {
  const auto wanted = make_client_fault(due.request, static_cast<std::uint32_t>(cluster.nodes.size()));
  ORDEAL_CHECK(wanted.ok());  // The plan was checked.
  Active fault;
  fault.due = due;
  fault.value.emplace("kind", due.request.fault);
  fault.text = fmt::format("{} {}", due.request.fault, due.request.target);
  fault.request = ++last_request_;
  clients_.apply(fault.request, ++last_fault_, *wanted, now);
  await(std::move(fault), now, output);
}

void FaultRunner::await(Active fault, MonotonicTime now, RunOutput& output) {
  fault.value.merge(request_value(fault.due));
  if (!schedule_) fault.value.emplace("standing", true);
  fault.value.emplace("fault", static_cast<std::int64_t>(last_fault_.value()));
  record(verb("start", fault.due), OpType::kInvoke, fault.value, "", now, output);
  fault.deadline = now + patience_with(fault);
  ++counts_.asked;
  active_.emplace(last_fault_, std::move(fault));
}

void FaultRunner::remove(FaultId id, Active& fault, MonotonicTime now, RunOutput& output) {
  fault.stage = Stage::kRemoving;
  ++fault.removals;
  for (const NodeId node : nodes_down(fault.spec)) {
    if (traits_of(fault.spec).fate == NodeFate::kStopped) shaken_.erase(node);
  }
  for (const NodeId node : traits_of(fault.spec).kills() ? nodes_down(fault.spec) : std::vector<NodeId>())
    dying_until_.erase(node);
  if (const DiskFault* damage = as_damage(fault.spec); damage != nullptr && damage->lasting) {
    for (const NodeId node : damage->nodes) ++damaged_[node];
  }
  record(verb("stop", fault.due), OpType::kInvoke, fault.value, "", now, output);
  if (targets_clients(fault.due.request.target)) {
    fault.request = ++last_request_;
    clients_.remove(fault.request, id, now);
  } else if (is_member_change(fault.due.request)) {
    fault.deadline = now;
    return;
  } else {
    fault.request = ask(RemoveFault{id}, output);
  }
  fault.deadline = now + patience_with(fault);
}

void FaultRunner::applied(FaultId id, Active& fault, const EnvironmentResult& result, MonotonicTime now,
                          RunOutput& output) {
  record_result(verb("start", fault.due), fault.value, result, now, output);
  if (fault.due.hold != 0) output.released.push_back(fault.due.hold);
  const bool took_steps =
      result.outcome == EnvironmentOutcome::kVerified || result.measured.find("restarted") != nullptr;
  if (took_steps && fault.value.contains("upgrade")) {
    last_upgrade_ = fault.text;
    ++upgrades_;
  }
  const bool is_unknown =
      is_member_change(fault.due.request) && result.outcome == EnvironmentOutcome::kDeclined;
  if (result.outcome != EnvironmentOutcome::kVerified && !is_unknown)
    miss(fault.due, fault.text, result.reason);
  if (result.outcome == EnvironmentOutcome::kUnsupported) {
    end(id, now);  // nothing was done
    return;
  }
  if (result.outcome != EnvironmentOutcome::kVerified) {
    const bool declined = result.outcome == EnvironmentOutcome::kDeclined;
    if (declined) ++counts_.skipped;
    if (is_unknown) ++counts_.unknown;
    for (const NodeId node : declined || took_steps ? std::vector<NodeId>() : nodes_in_steps(fault.spec))
      ++damaged_[node];
    const char* outcome = is_unknown ? "unknown outcome" : declined ? "declined" : "not verified";
    output.notes.push_back(fmt::format("{}: {}: {}", outcome, fault.text, result.reason));
    if (result.stays_active && !stopped_) {
      fault.stage = Stage::kInForce;
      fault.deadline = now + fault.due.length;
      return;
    }
    remove(id, fault, now, output);  // What was declined may have begun.
    return;
  }
  ++counts_.verified;
  fault.verified = true;
  if (fault.due.change_after) enqueue_companion(now + *fault.due.change_after);
  if (fault.value.contains("restart")) {
    ++counts_.restarts;
  } else {
    output.steps.push_back(kNoteInjected + fault.text);
    note_struck(fault.spec);
  }
  for (const NodeId node : nodes_flipped(fault.spec)) {
    flipped_.push_back(node);
    unread_.insert(node);
  }
  fault.stage = Stage::kInForce;
  fault.deadline = stopped_ ? now : now + fault.due.length;
  if (stopped_ && !awaits_reads(fault)) remove(id, fault, now, output);
}

void FaultRunner::removed(FaultId id, Active& fault, const EnvironmentResult& result, MonotonicTime now,
                          RunOutput& output) {
  record_result(verb("stop", fault.due), fault.value, result, now, output);
  const DiskFault* damage = as_damage(fault.spec);
  // A fault that starts its node means it to serve.
  const bool is_permanent = std::ranges::count(system_.permanent_faults, fault.due.request.fault) > 0 &&
                            !fault.value.contains("upgrade");
  for (const NodeId node : fault.verified ? nodes_concerned(fault.spec) : std::vector<NodeId>()) {
    if (total_at_heal(result, node, "obeyed") == Value(0))
      output.notes.push_back(node_name(node) + " did not stop within its grace period, and was killed");
    if (const Value bytes = total_at_heal(result, node, "dropped_bytes");
        !bytes.is_nil() && bytes != Value(0))
      output.notes.push_back(
          fmt::format("{} lost {} bytes whose sync had failed", node_name(node), to_text(bytes)));
    const bool is_damaged = damage != nullptr && damage->lasting;
    // A node that runs with a new file has nothing left to refuse.
    if (is_damaged && total_at_heal(result, node, "still_flipped") == Value(0) && !crashed_.contains(node)) {
      if (--damaged_.at(node) == 0) damaged_.erase(node);
    } else if (is_damaged || is_permanent) {
      changed_for_good_.push_back(node);
    }
  }
  // A node that does not come back from a cold restart accuses nobody.
  if (result.outcome == EnvironmentOutcome::kVerified || has_restarted_cold_) {
    if (fault.verified) ++counts_.healed;
    if (!fault.value.contains("restart") && !is_member_change(fault.due.request))
      output.steps.push_back(kNoteHealed + fault.text);
    // A rolling event ends at a node that does not come back: going on would take down two at once.
    const auto has_crashed = [this](NodeId node) { return crashed_.contains(node); };
    if (fault.due.then && std::ranges::none_of(nodes_down(fault.spec), has_crashed))
      schedule_->follow(*fault.due.then, now - schedule_start_);
    follow_disk_heal(fault, now, output);
    end(id, now);
    return;
  }
  output.notes.push_back(fmt::format("could not verify the heal of {}: {}", fault.text, result.reason));
  for (const NodeId node : nodes_in_steps(fault.spec)) ++damaged_[node];
  if (fault.removals >= kRemovalsMax) {
    for (const NodeId node : nodes_down(fault.spec)) left_down_.insert(node);
    end(id, now);  // left to the final heal
    return;
  }
  fault.stage = Stage::kRemoveAgain;
  fault.deadline = now + kRemoveAgain;
}

void FaultRunner::came_back(FaultId id, Active fault, const EnvironmentResult& result, MonotonicTime now,
                            RunOutput& output) {
  if (active_.contains(id) || result.measured.as_map() == nullptr) return;
  std::vector<NodeId>& nodes = std::get<CommandFault>(fault.spec).nodes;
  std::erase_if(nodes, [&](NodeId node) { return result.measured.find(node_name(node)) == nullptr; });
  const Value described = to_value(fault.spec);
  for (const auto& [name, member] : *described.as_map()) fault.value[name] = member;
  fault.value.emplace("came_back", true);
  fault.text = describe(fault.spec);
  fault.verified = true;
  // The schedule has moved on already.
  fault.due.random = false;
  fault.due.then.reset();
  // Once the final heal has begun, nobody may be left to call `run_due` for another try.
  fault.removals = heals_ > 0 ? kRemovalsMax - 1 : 0;
  ++counts_.asked;
  ++counts_.verified;
  ++counts_.came_back;
  record(verb("start", fault.due), OpType::kInvoke, fault.value, "", now, output);
  record_result(verb("start", fault.due), fault.value, result, now, output);
  output.notes.push_back("came back after its heal: " + fault.text);
  remove(id, active_.emplace(id, std::move(fault)).first->second, now, output);
}

void FaultRunner::end(FaultId id, MonotonicTime now) {
  const auto it = active_.find(id);
  ORDEAL_CHECK(it != active_.end());
  if (const auto* memory = std::get_if<MemoryFault>(&it->second.spec)) {
    for (const NodeId node : memory->nodes) {
      if (dying_until_.contains(node)) dying_until_[node] = now + kTimeToDie;
    }
  }
  release(it->second.spec, now);
  last_end_ = now;
  if (it->second.due.random && !it->second.due.is_companion) schedule_->random_ended(now - schedule_start_);
  active_.erase(it);
}

void FaultRunner::pass_deadlines(MonotonicTime now, RunOutput& output) {
  if (heal_deadline_ && *heal_deadline_ <= now) {
    if (heal_open_) {
      healed(no_answer(heal_request_), now, output);
    } else {
      ask_for_heal(now, output);
    }
  }
  std::vector<FaultId> passed;
  for (const auto& [id, fault] : active_) {
    if (fault.deadline <= now && !awaits_reads(fault)) passed.push_back(id);
  }
  for (const FaultId id : passed) {
    Active& fault = active_.at(id);
    switch (fault.stage) {
      case Stage::kApplying:
        applied(id, fault, no_answer(fault.request), now, output);
        break;
      case Stage::kRemoving:
        // A change of members has nothing to heal.
        removed(id, fault,
                is_member_change(fault.due.request)
                    ? EnvironmentResult{{}, EnvironmentOutcome::kVerified, "", now, now, Value()}
                    : no_answer(fault.request),
                now, output);
        break;
      case Stage::kInForce:
      case Stage::kRemoveAgain:
        remove(id, fault, now, output);
        break;
    }
  }
}

void FaultRunner::ask_for_heal(MonotonicTime now, RunOutput& output) {
  ++heals_;
  record("heal", OpType::kInvoke, {}, "", now, output);
  heal_request_ = ask(HealAll{}, output);
  heal_open_ = true;
  heal_deadline_ = now + kRequestTimeout;
}

void FaultRunner::healed(const EnvironmentResult& result, MonotonicTime now, RunOutput& output) {
  record_result("heal", {}, result, now, output);
  heal_open_ = false;
  heal_deadline_.reset();
  const bool verified = result.outcome == EnvironmentOutcome::kVerified;
  heal_problem_ = verified || result.reason.empty() ? "" : ": " + result.reason;
  if (verified) left_down_.clear();
  if (!verified) output.notes.push_back("heal not verified: " + result.reason);
  if (verified || heals_ == kHealsMax) {
    heal_verified_ = verified;
  } else {
    heal_deadline_ = now + kHealAgain;
  }
}

/// What a plan asked for and nobody could do belongs in the history too.
void FaultRunner::record_skipped(const DueFault& due, std::string_view reason, MonotonicTime now,
                                 RunOutput& output) {
  record(verb("start", due), OpType::kInvoke, request_value(due), "", now, output);
  Value::Map skipped = request_value(due);
  skipped.emplace("skipped", true);
  record(verb("start", due), OpType::kInfo, std::move(skipped), fmt::format("not asked for: {}", reason), now,
         output);
  ++counts_.asked;
  ++counts_.skipped;
  if (due.hold != 0) output.released.push_back(due.hold);
  output.notes.push_back(kNoteSkipped +
                         fmt::format("{} {}: {}", due.request.fault, due.request.target, reason));
  miss(due, fmt::format("{} {}", due.request.fault, due.request.target), reason);
  if (due.then) schedule_->follow(*due.then, now - schedule_start_);
  if (due.random && !due.is_companion) schedule_->random_ended(now - schedule_start_);
}

void FaultRunner::miss(const DueFault& due, std::string_view what, std::string_view reason) {
  if (!due.random) missed_.push_back(fmt::format("{}: {}", what, reason));
}

void FaultRunner::record(std::string f, OpType type, Value::Map value, std::string error, MonotonicTime now,
                         RunOutput& output) {
  Op op;
  op.process = kNemesisProcess;
  op.type = type;
  op.f = std::move(f);
  if (!value.empty()) op.value = std::move(value);
  op.error = std::move(error);
  recorder_.append(std::move(op), now, output);
}

void FaultRunner::record_result(const std::string& f, const Value::Map& value,
                                const EnvironmentResult& result, MonotonicTime now, RunOutput& output) {
  Value::Map full = value;
  if (!result.measured.is_nil()) full.emplace("measured", result.measured);
  if (!downtimes_.empty()) full.emplace("down", std::exchange(downtimes_, {}));
  if (result.outcome == EnvironmentOutcome::kDeclined) full.emplace("declined", true);
  if (result.outcome == EnvironmentOutcome::kUnsupported) full.emplace("unsupported", true);
  if (result.outcome != EnvironmentOutcome::kVerified) {
    record(f, OpType::kInfo, std::move(full), result.reason.empty() ? "not verified" : result.reason, now,
           output);
    return;
  }
  full.emplace("earliest", recorder_.since_start(result.earliest).ns());
  full.emplace("latest", recorder_.since_start(result.latest).ns());
  record(f, OpType::kOk, std::move(full), "", now, output);
}

EnvironmentRequestId FaultRunner::ask(decltype(EnvironmentRequest::verb) verb, RunOutput& output) {
  const EnvironmentRequestId id = ++last_request_;
  output.environment.push_back({id, std::move(verb)});
  return id;
}

bool FaultRunner::awaits_reads(const Active& fault) const {
  return fault.stage == Stage::kInForce && !unread_.empty() &&
         std::ranges::any_of(nodes_flipped(fault.spec), [&](NodeId node) { return unread_.contains(node); });
}

bool FaultRunner::will_repair(NodeId node) const {
  return std::ranges::any_of(active_, [node](const auto& fault) {
    return fault.second.removals == 0 && std::ranges::count(nodes_flipped(fault.second.spec), node) > 0;
  });
}

}  // namespace ordeal
