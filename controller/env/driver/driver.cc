#include "controller/env/driver/driver.h"

#include "controller/env/driver/file_call_watch.h"
#include "controller/env/driver/listener_effects.h"
#include "controller/env/driver/run_queue.h"
#include "controller/env/wire/line_channel.h"
#include "controller/env/wire/transport.h"
#include "os/clocks.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

namespace ordeal::env {
namespace {

constexpr Duration kProgressInterval = milliseconds(200);
/// A signal that comes just before the wait does not end it: this is how late it may be noticed.
constexpr Duration kWaitMax = milliseconds(100);
constexpr unsigned kInterruptsToBreakOff = 3;

class Driver {
 public:
  Driver(Cluster& cluster, const DriverHooks& hooks);

  RunReport run(RunLoop& loop);

 private:
  void step(const RunInput& input);
  void send(Call call);
  Async<Nothing> check_up(CheckupRequest request);
  void end_calls(const std::vector<CallId>& calls);
  void tell_file_calls(const RunOutput& output);
  void note_lateness(const RunOutput& output);
  void look_around();
  void tell_deaths();
  void tell_counts();
  /// The second interrupt skips the final reads: what a dead client fails to do would be blamed on the
  /// system.
  void end_without_clients() { inbox_.insert(inbox_.end(), 2, Interrupt{}); }
  [[nodiscard]] MonotonicTime next_event() const;

  RunLoop* loop_ = nullptr;
  Cluster& cluster_;
  const DriverHooks& hooks_;
  Transport transport_;
  std::deque<RunInput> inbox_;             ///< what came, in order, not yet told
  std::map<NodeId, LineChannel> clients_;  ///< at places of their own
  std::map<CallId, Transport::Id> calls_;  ///< that are open
  MonotonicTime start_;
  MonotonicTime next_wake_;
  MonotonicTime next_look_;
  unsigned interrupts_ = 0;  ///< told already
  Placement placement_;      ///< told already
  bool finished_ = false;
  RunReport report_;
  LatenessHistogram wake_lateness_;
  LatenessHistogram invoke_lateness_;
  std::unique_ptr<Contact> contact_;
  std::unique_ptr<FaultInjector> injector_;
  std::optional<FileCallWatch> file_calls_;
  std::unique_ptr<CounterReader> at_load_start_;
  std::unique_ptr<CounterReader> at_load_end_;
  Flows checkups_;
  RunQueue run_queue_{start_};
};

Driver::Driver(Cluster& cluster, const DriverHooks& hooks)
    : cluster_(cluster), hooks_(hooks), start_(os::monotonic_now()), next_wake_(start_), next_look_(start_) {
  const auto tell = [this](auto input) { inbox_.emplace_back(std::move(input)); };
  const auto moved = [this](const Endpoint& endpoint) {
    if (contact_) contact_->move(endpoint);  // Null while it is being made, which waits on the transport.
  };
  injector_ = hooks_.make_injector(transport_, {tell, tell, moved, hooks.on_note});
  for (const Cluster::PlacedClient& client : cluster.clients())
    clients_.try_emplace(client.endpoint.node, client.channel, transport_);
  if (hooks.watches_calls) file_calls_.emplace(hooks.lists_sends, hooks.mask_path, cluster, transport_, tell);
  const auto observed = [this](NodeObservation observation) {
    if (file_calls_) file_calls_->observe(observation);
    hooks_.on_observation(observation);
    inbox_.emplace_back(std::move(observation));
  };
  const auto broken = [this](std::string why) {
    inbox_.emplace_back(Trouble{NodeId(1), std::move(why)});
    end_without_clients();
  };
  contact_ = hooks_.make_contact(transport_, {observed, broken, hooks_.on_note, tell});
}

RunReport Driver::run(RunLoop& loop) {
  loop_ = &loop;
  next_wake_ = os::monotonic_now();  // The contact took a while, which was nobody's lateness.
  while (!finished_ && hooks_.interrupted() < kInterruptsToBreakOff) {
    const MonotonicTime at = os::monotonic_now();
    if (at >= next_look_) look_around();
    contact_->run_due(at);
    injector_->run_due(at);
    while (!inbox_.empty() && !finished_) {
      const RunInput input = std::move(inbox_.front());
      inbox_.pop_front();
      // A death that a fault caused must be told while the fault is still known, or it looks like a crash.
      if (std::holds_alternative<EnvironmentResult>(input)) tell_deaths();
      if (!finished_) step(input);
    }
    if (finished_) break;
    if (file_calls_) file_calls_->run_due(os::monotonic_now());
    if (const MonotonicTime late = os::monotonic_now(); late >= next_wake_) {
      wake_lateness_.add(late - next_wake_);
      step(Wake{});
    } else {
      transport_.wait(next_event());
    }
  }
  tell_counts();
  hooks_.on_progress(loop_->progress());
  report_.finished = finished_;
  report_.length = os::monotonic_now() - start_;
  report_.wake = wake_lateness_.summary();
  report_.invoke = invoke_lateness_.summary();
  return report_;
}

void Driver::step(const RunInput& input) {
  RunOutput output = loop_->step(os::now(), input);
  ++report_.steps;
  if (!output.history.empty()) hooks_.on_history(output.history);
  tell_file_calls(output);
  if (hooks_.before_load && output.load_began) {
    if (const Status done = hooks_.before_load(); !done.ok())
      inbox_.emplace_back(Trouble{NodeId(1), done.error().message});
  }
  if (hooks_.on_counts && output.load_began) at_load_start_ = contact_->read_counters();
  if (hooks_.on_counts && output.load_ended) at_load_end_ = contact_->read_counters();
  end_calls(output.cancels);
  if (output.ends_idle_programs) contact_->end_idle_programs();
  for (Call& call : output.calls) send(std::move(call));
  for (EnvironmentRequest& request : output.environment) injector_->request(std::move(request));
  if (output.checkup) checkups_.start(check_up(*output.checkup));
  for (const std::string& note : output.notes) hooks_.on_note(note);
  for (const std::string& step : output.steps) (hooks_.on_step ? hooks_.on_step : hooks_.on_note)(step);
  note_lateness(output);
  next_wake_ = output.next_wake;
  finished_ = output.finished;
}

void Driver::send(Call call) {
  const CallId id = call.call;
  ++report_.calls;
  const auto done = [this, id](HttpAnswer answer) {
    calls_.erase(id);
    if (answer.answered) {
      inbox_.emplace_back(CallReply{id, answer.status, std::move(answer.body)});
    } else {
      inbox_.emplace_back(CallClosed{id, answer.sent, std::move(answer.reason)});
    }
  };
  if (const auto client = clients_.find(call.endpoint); client != clients_.end())
    return client->second.ask(std::move(call.body), done);
  if (!call.of_examiner) {
    Result<std::string> address = cluster_.route(call.endpoint);
    if (!address.ok()) return void(inbox_.emplace_back(CallClosed{id, false, address.error().message}));
    call.address = *std::move(address);
  }
  calls_[id] = contact_->start(std::move(call), done);
}

Async<Nothing> Driver::check_up(CheckupRequest request) {
  Checkup checkup = co_await hooks_.check_up(cluster_, transport_, request);
  inbox_.emplace_back(std::move(checkup));
  co_return Nothing();
}

void Driver::end_calls(const std::vector<CallId>& calls) {
  for (const CallId id : calls) {
    const auto it = calls_.find(id);
    if (it == calls_.end()) continue;  // its answer is in the inbox, and will be ignored
    contact_->cancel(it->second);
    calls_.erase(it);
  }
}

void Driver::tell_file_calls(const RunOutput& output) {
  if (!file_calls_) return;
  if (output.load_began) file_calls_->load_began(os::monotonic_now());
  for (const std::size_t hold : output.released) file_calls_->release(hold);
  if (output.armed) file_calls_->arm(*output.armed);
  if (output.load_ended) file_calls_->load_ended();
}

void Driver::note_lateness(const RunOutput& output) {
  for (const Op& op : output.history) {
    if (op.type == OpType::kInvoke && op.intended) invoke_lateness_.add(op.time - *op.intended);
  }
}

/// What nobody sends us: signals, programs that died, the time to show progress.
void Driver::look_around() {
  next_look_ = os::monotonic_now() + kProgressInterval;
  for (; interrupts_ < hooks_.interrupted(); ++interrupts_) inbox_.emplace_back(Interrupt{});
  if (const auto busy = run_queue_.run_due(os::monotonic_now())) inbox_.emplace_back(MachineBusy{*busy});
  if (Placement now = cluster_.placement(); now != placement_)
    inbox_.emplace_back(placement_ = std::move(now));
  tell_deaths();
  hooks_.on_progress(loop_->progress());
}

void Driver::tell_deaths() {
  for (Cluster::Death& death : cluster_.deaths()) {
    if (finished_) return;
    if (hooks_.may_listen && death.replica && !death.replica->outside && death.replica->cause.empty())
      add_listener_evidence(cluster_, *death.replica);
    step(death.replica ? RunInput(*std::move(death.replica))
                       : RunInput(Trouble{death.node, std::move(death.reason)}));
    if (clients_.contains(death.node)) end_without_clients();
  }
}

void Driver::tell_counts() {
  if (!at_load_start_ || !at_load_end_) return;
  while (finished_ && !at_load_end_->done()) transport_.wait(os::monotonic_now() + kWaitMax);
  hooks_.on_counts(counts_between(at_load_start_->readings(), at_load_end_->readings()));
}

MonotonicTime Driver::next_event() const {
  if (!inbox_.empty()) return os::monotonic_now();
  MonotonicTime next = std::min({next_wake_, next_look_, os::monotonic_now() + kWaitMax});
  if (const auto due = contact_->next_due()) next = std::min(next, *due);
  if (const auto due = injector_->next_due()) next = std::min(next, *due);
  if (const auto due = file_calls_ ? file_calls_->next_due() : std::nullopt) next = std::min(next, *due);
  return next;
}

}  // namespace

RunReport drive(RunLoop& loop, Cluster& cluster, const DriverHooks& hooks) {
  return drive([&]() -> RunLoop& { return loop; }, cluster, hooks);
}

RunReport drive(const std::function<RunLoop&()>& loop, Cluster& cluster, const DriverHooks& hooks) {
  ORDEAL_CHECK(hooks.on_history != nullptr);
  ORDEAL_CHECK(hooks.on_progress != nullptr);
  ORDEAL_CHECK(hooks.on_note != nullptr);
  ORDEAL_CHECK(hooks.on_observation != nullptr);
  ORDEAL_CHECK(hooks.interrupted != nullptr);
  ORDEAL_CHECK(hooks.make_contact != nullptr);
  ORDEAL_CHECK(hooks.make_injector != nullptr);
  Driver driver(cluster, hooks);
  return driver.run(loop());
}

void LatenessHistogram::add(Duration value) {
  std::int64_t unit = 1;
  while (value.ns() / unit >= 1000) unit *= 10;
  ++counts_[nanoseconds(value.ns() / unit * unit)];
  ++total_.count;
  total_.max = std::max(total_.max, value);
}

Lateness LatenessHistogram::summary() const {
  Lateness lateness = total_;
  std::uint64_t below = 0;
  for (const auto& [value, count] : counts_) {
    if (below <= (total_.count - 1) * 50 / 100) lateness.p50 = value;
    if (below <= (total_.count - 1) * 99 / 100) lateness.p99 = value;
    below += count;
  }
  return lateness;
}

}  // namespace ordeal::env
