#include "node/service/service.h"

#include "common/check.h"
#include "common/codec.h"
#include "node/kv/codec.h"
#include "node/kv/request_notes.h"
#include "node/kv/state_machine.h"
#include "node/kv/state_view.h"
#include "node/service/cache.h"
#include "node/service/message.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace ordeal::service {
namespace {

constexpr std::string_view kWritesKey = "count";  // commands that changed the state: the versions of values
constexpr Duration kIdleWake = seconds(1);

/// A real host wakes the core a little late. If the next service time began only then, each delay would lower
/// the capacity. So it begins when the worker was due to be free, but at most this long ago: a paused node
/// must not get work done during the pause.
constexpr Duration kLatenessMax = milliseconds(5);

/// A request of a client, or a call of another node.
struct Request {
  enum class Phase : std::uint8_t { kWorking, kCalling, kJoined };

  RequestId client;  ///< of a client's request
  NodeId caller;     ///< kNoNode for a client's request
  Call call;         ///< of a client's request, only the command is set
  MonotonicTime arrived;
  std::optional<MonotonicTime> deadline;  ///< only with drop-expired

  // From the time that it has a worker.
  Phase phase = Phase::kWorking;
  MonotonicTime due;                  ///< of its timer; a joined request has none
  std::vector<Dependency> awaited;    ///< calls without a response
  bool failed = false;                ///< a required call has failed
  Bytes reply;                        ///< from the upstream node
  std::optional<Bytes> fetched_key;   ///< registered with the cache
  std::vector<Bytes> written_keys;    ///< registered with the cache
  std::vector<std::uint64_t> joined;  ///< requests that share this one's fetch
};

struct Counters {
  std::uint64_t requests = 0;
  std::uint64_t completed = 0;
  std::uint64_t dropped = 0;
  std::uint64_t calls = 0;
  std::uint64_t failed_calls = 0;
  std::uint64_t cache_hits = 0;
  std::uint64_t limited = 0;
};

class Service : public Protocol, public kv::Viewable {
 public:
  Service(Config config, const StoreView& store, std::uint64_t life, LogIndex writes)
      : config_(std::move(config)),
        upstream_(upstream_of(config_.dependencies)),
        store_(store),
        life_(life),
        writes_(writes),
        cache_(config_.cache_ttl),
        scaler_(config_.scaling, config_.workers),
        limit_(config_.rate_limit) {}

  Output step(Now clocks, Rng& rng, std::span<const Input> inputs) override {
    const MonotonicTime now = clocks.monotonic;
    Output out;
    scaler_.advance(now, active_.size());
    for (const Input& input : inputs) {
      if (const auto* request = std::get_if<ClientRequest>(&input)) take(*request, now, out);
      if (const auto* message = std::get_if<PeerMessage>(&input)) hear(*message, now, out);
    }
    do {
      // The store shows a batch only when the step is over, so a write ends the work of this step.
      while (!timers_.empty() && timers_.begin()->first <= now && out.writes.empty()) {
        const auto [due, number] = *timers_.begin();
        timers_.erase(timers_.begin());
        on_timer(number, now, out);
        start_waiting(std::max(due, now - kLatenessMax), now, rng, out);
      }
    } while (start_waiting(now, now, rng, out) > 0);
    out.next_wake = timers_.empty() ? now + kIdleWake : std::max(now, timers_.begin()->first);
    out.next_wake = std::min(out.next_wake, scaler_.next_change().value_or(out.next_wake));
    return out;
  }

  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override {
    kv::StateView shown{.role = "service", .values = kv::view_values(request)};
    shown.legend = "A request waits in the queue for a worker, and keeps it while it calls other nodes.";
    shown.facts = {
        {"queue", std::to_string(queue_.size())},
        {"busy workers", std::to_string(active_.size()) + " of " + std::to_string(scaler_.workers())},
        {"completed", std::to_string(counters_.completed)},
        {"dropped", std::to_string(counters_.dropped)},
        {"cache hits", std::to_string(counters_.cache_hits)}};
    return {shown};
  }

  [[nodiscard]] ProtocolStatus status() const override {
    ProtocolStatus status;
    status.serving = true;
    status.figures = {{"requests", counters_.requests},         {"completed", counters_.completed},
                      {"dropped", counters_.dropped},           {"calls", counters_.calls},
                      {"failed-calls", counters_.failed_calls}, {"cache-hits", counters_.cache_hits},
                      {"limited", counters_.limited},           {"worker-seconds", scaler_.worker_seconds()}};
    return status;
  }

 private:
  void take(const ClientRequest& input, MonotonicTime now, Output& out) {
    Request request;
    request.client = input.id;
    request.call.command = input.command;
    enqueue(std::move(request), kv::timeout_of(input.command), now, out);
  }

  void hear(const PeerMessage& message, MonotonicTime now, Output& out) {
    std::optional<Message> decoded = decode_message(message.payload);
    if (!decoded) {
      out.events.push_back({"message-dropped", "a message could not be decoded"});
    } else if (auto* call = std::get_if<Call>(&*decoded)) {
      const Duration timeout = call->timeout;
      Request request;
      request.caller = message.from;
      request.call = std::move(*call);
      enqueue(std::move(request), timeout, now, out);
    } else {
      on_response(message.from, std::get<Response>(*decoded), now);
    }
  }

  void enqueue(Request request, std::optional<Duration> timeout, MonotonicTime now, Output& out) {
    ++counters_.requests;
    if (request.caller == kNoNode && !limit_.admits(now)) {
      ++counters_.limited;
      return refuse(request, RefusalCode::kOverloaded, out);
    }
    if (queue_.size() >= kQueueMax) return drop(request, out);
    request.arrived = now;
    if (config_.drop_expired && timeout) request.deadline = now + *timeout;
    queue_.push_back(std::move(request));
  }

  /// Gives waiting requests to the free workers. Returns how many it started.
  std::size_t start_waiting(MonotonicTime free_since, MonotonicTime now, Rng& rng, Output& out) {
    std::size_t started = 0;
    for (; !queue_.empty() && active_.size() < scaler_.workers(); queue_.pop_front()) {
      Request& request = queue_.front();
      if (request.deadline && *request.deadline <= now) {
        drop(request, out);
        continue;
      }
      const Duration mean = config_.service_time;
      const Duration length = config_.law == Law::kFixed ? mean : Duration(rng.exponential(mean.ns()));
      request.due = std::max(free_since, request.arrived) + length;
      timers_.emplace(request.due, ++last_number_);
      active_.emplace(last_number_, std::move(request));
      ++started;
    }
    return started;
  }

  void on_timer(std::uint64_t number, MonotonicTime now, Output& out) {
    Request& request = active_.at(number);
    if (request.phase == Request::Phase::kWorking && !config_.dependencies.empty()) {
      if (!served_by_cache(number, request, now, out)) send_calls(number, request, now, out);
      return;
    }
    counters_.failed_calls += request.awaited.size();
    const bool ok = !request.failed && upstream_of(request.awaited) == kNoNode;
    if (request.fetched_key)
      cache_.end_fetch(*request.fetched_key, number, ok ? &request.reply : nullptr, now);
    for (const Bytes& key : request.written_keys) cache_.end_write(key);
    if (!ok) {
      refuse(request, RefusalCode::kTimeout, out);
    } else if (upstream_ != kNoNode || request.call.command.empty()) {
      answer(request, request.reply, {}, out);
    } else if (const Status done = execute(request, out); !done.ok()) {
      out.events.push_back({"storage-error", done.error().message});
    }
    for (const std::uint64_t other : request.joined) {
      if (ok) answer(active_.at(other), request.reply, {}, out);
      if (!ok) refuse(active_.at(other), RefusalCode::kTimeout, out);
      active_.erase(other);
    }
    active_.erase(number);
  }

  /// Whether the request needs no calls of its own. If it was answered, it is gone.
  bool served_by_cache(std::uint64_t number, Request& request, MonotonicTime now, Output& out) {
    if (upstream_ == kNoNode || (config_.cache_ttl == Duration() && !config_.single_flight)) return false;
    const Result<kv::Command> command = kv::decode_command(request.call.command);
    if (!command.ok()) return false;  // A call without a command has no key.
    for (const kv::Step& step : command->steps) {
      if (step.kind == kv::StepKind::kGet) continue;
      cache_.begin_write(step.key);
      request.written_keys.push_back(step.key);
    }
    if (!command->read_only() || command->steps.size() != 1) return false;
    const Bytes& key = command->steps.front().key;
    if (const Bytes* reply = cache_.find(key, now)) {
      ++counters_.cache_hits;
      answer(request, *reply, {}, out);
      active_.erase(number);
      return true;
    }
    if (const auto fetch = cache_.open_fetch(key); fetch && config_.single_flight) {
      request.phase = Request::Phase::kJoined;
      active_.at(*fetch).joined.push_back(number);
      return true;
    }
    cache_.begin_fetch(key, number);
    request.fetched_key = key;
    return false;
  }

  void send_calls(std::uint64_t number, Request& request, MonotonicTime now, Output& out) {
    request.phase = Request::Phase::kCalling;
    request.awaited = config_.dependencies;
    request.due = now + config_.call_timeout;
    if (request.deadline) request.due = std::clamp(*request.deadline, now, request.due);
    timers_.emplace(request.due, number);
    const kv::RequestStamp own{config_.self, life_, number, active_.begin()->first};
    Call call{life_, number, request.due - now, request.caller == kNoNode ? own : request.call.origin, {}};
    for (const Dependency& dependency : config_.dependencies) {
      call.command = dependency.node == upstream_ ? request.call.command : Bytes();
      out.sends.push_back({dependency.node, encode(call), {}});
      ++counters_.calls;
    }
  }

  void on_response(NodeId from, Response& response, MonotonicTime now) {
    const auto found = active_.find(response.number);
    if (response.life != life_ || found == active_.end()) return;  // The request is over.
    Request& request = found->second;
    const auto call = std::ranges::find(request.awaited, from, &Dependency::node);
    if (call == request.awaited.end()) return;  // The response is a duplicate.
    if (!response.ok) ++counters_.failed_calls;
    if (!response.ok && !call->optional) request.failed = true;
    if (from == upstream_) request.reply = std::move(response.reply);
    request.awaited.erase(call);
    if (!request.failed && !request.awaited.empty()) return;
    // Its timer finishes the request, because that is where writes are limited to one a step.
    timers_.erase({request.due, response.number});
    request.due = now;
    timers_.emplace(now, response.number);
  }

  /// Runs the command on this node's store. A read also waits for the disk, since it may have seen a write
  /// that is not durable yet.
  [[nodiscard]] Status execute(const Request& request, Output& out) {
    const Bytes& encoded = request.call.command;
    if (const auto command = kv::decode_command(encoded); command.ok() && command->read_only()) {
      const Result<Bytes> reply = machine_->answer(store_, writes_, encoded);
      if (!reply.ok()) return reply.error();
      answer(request, *reply, last_ticket_, out);
      return {};
    }
    Batch batch;
    if (request.caller != kNoNode) {
      const Result<bool> first = kv::note_request(store_, request.call.origin, batch);
      if (!first.ok()) return first.error();
      if (!*first) {
        out.events.push_back({"request-repeated", "a write arrived twice, or after its caller gave up"});
        return {};
      }
    }
    auto applied = machine_->apply(store_, ++writes_, encoded);
    if (!applied.ok()) return applied.error();
    std::move(applied->batch.changes.begin(), applied->batch.changes.end(),
              std::back_inserter(batch.changes));
    batch.put(Space::kLog, Bytes(kWritesKey), big_endian_key(writes_.value()));
    out.writes.push_back({++last_ticket_, std::move(batch)});
    answer(request, applied->reply, last_ticket_, out);
    return {};
  }

  void answer(const Request& request, const Bytes& reply, Ticket after, Output& out) {
    ++counters_.completed;
    if (request.caller == kNoNode) {
      out.forwarded_replies.push_back({request.client, reply, after});
    } else {
      const Response response{request.call.life, request.call.number, true, reply};
      out.sends.push_back({request.caller, encode(response), after});
    }
  }

  void drop(const Request& request, Output& out) {
    ++counters_.dropped;
    refuse(request, RefusalCode::kOverloaded, out);
  }

  static void refuse(const Request& request, RefusalCode code, Output& out) {
    if (request.caller == kNoNode) {
      out.refusals.push_back({request.client, code, kNoNode, {}});
    } else {
      const Response response{request.call.life, request.call.number, false, {}};
      out.sends.push_back({request.caller, encode(response), {}});
    }
  }

  const Config config_;
  const NodeId upstream_;
  const StoreView& store_;
  const std::uint64_t life_;
  const std::unique_ptr<StateMachine> machine_ = kv::make_kv_state_machine();
  LogIndex writes_;
  Ticket last_ticket_;
  std::uint64_t last_number_ = 0;
  std::deque<Request> queue_;
  std::map<std::uint64_t, Request> active_;  ///< by number; each holds a worker
  std::set<std::pair<MonotonicTime, std::uint64_t>> timers_;
  Cache cache_;
  Autoscaler scaler_;
  RateLimit limit_;
  Counters counters_;
};

}  // namespace

Result<std::unique_ptr<Protocol>> make_service(Config config, const StoreView& store, Rng& rng) {
  ORDEAL_CHECK(config.workers > 0);
  const auto stored = store.get(Space::kLog, kWritesKey);
  if (!stored.ok()) return stored.error();
  const LogIndex writes(stored->has_value() ? parse_big_endian_key(**stored) : 0);
  return std::unique_ptr<Protocol>(std::make_unique<Service>(std::move(config), store, rng.next(), writes));
}

}  // namespace ordeal::service
