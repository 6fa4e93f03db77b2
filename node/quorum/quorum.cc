#include "node/quorum/quorum.h"

#include "common/check.h"
#include "node/kv/codec.h"
#include "node/kv/state_view.h"
#include "node/quorum/message.h"
#include "node/quorum/plants.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

namespace ordeal::quorum {
namespace {

/// The time between two tries doubles this often, so that a cut-off node does not flood its links.
constexpr std::uint32_t kDoublingsMax = 2;
constexpr Duration kSeemsAliveFor = seconds(1);  // PLANT Q2
/// Forgetting that a value is settled only costs a read one repair.
constexpr std::size_t kSettledMax = 1 << 16;

class Quorum final : public Protocol, public kv::Viewable {
 public:
  Quorum(Config config, PlantSet planted, const StoreView& store, std::uint64_t life)
      : config_(std::move(config)), plants_(planted), store_(store), life_(life) {}

  Output step(Now now, Rng& /*rng*/, std::span<const Input> inputs) override {
    now_ = now;
    fresh_.clear();
    for (const Input& input : inputs) {
      if (const auto* request = std::get_if<ClientRequest>(&input)) begin(*request);
      if (const auto* done = std::get_if<StorageDone>(&input)) durable_ = done->ticket;
      if (const auto* peer = std::get_if<PeerMessage>(&input))
        hear(peer->from, decode_message(peer->payload));
    }
    out_.next_wake = now.monotonic + seconds(1);
    for (auto next = operations_.begin(); next != operations_.end();) on_time(next++);
    while (!to_self_.empty() && to_self_.front().first <= durable_) {
      Message message = std::move(to_self_.front().second);
      to_self_.pop_front();
      hear(config_.self, std::move(message));
    }
    for (const auto& [number, operation] : operations_)
      out_.next_wake = std::min({out_.next_wake, operation.send_at, operation.until});
    return std::exchange(out_, {});
  }

  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override {
    kv::StateView shown{.role = "replica"};
    shown.legend =
        "Each value has a stamp, and the higher stamp wins. The node that a client asks first queries a read "
        "quorum for the newest value. It then makes sure that a write quorum stores the result.";
    for (const auto& [number, operation] : operations_) {
      if (shown.facts.size() == kv::kViewedEntries) break;
      const bool queries = operation.phase == Kind::kQuery;
      shown.facts.emplace_back(fmt::format("{} {} (#{})", to_text(operation.phase), operation.key, number),
                               fmt::format("{} of {} answers", operation.answered.size(),
                                           queries ? config_.read_quorum : config_.write_quorum));
    }
    shown.facts.emplace_back("coordinates", std::to_string(operations_.size()));
    shown.values = kv::view_values(request, "k", [](std::string_view record) {
      const Copy copy = decode_copy(record).value_or(Copy());
      return fmt::format("{} (stamp {}.{})", copy.value, copy.stamp.counter, node_name(copy.stamp.writer));
    });
    return {shown};
  }

  [[nodiscard]] ProtocolStatus status() const override {
    ProtocolStatus status;
    status.serving = true;
    status.figures = {{"operations", last_number_}, {"read-repairs", repairs_}};
    status.plants = config_.plants;
    return status;
  }

 private:
  struct Operation {
    RequestId client;
    Bytes key;
    std::optional<Bytes> written;  ///< none: it is a read
    MonotonicTime until;

    Kind phase = Kind::kQuery;  ///< or kStore
    Copy newest = {};
    std::set<NodeId> answered = {};  ///< in this phase
    std::set<NodeId> holders = {};   ///< those that have answered the query with `newest`
    MonotonicTime send_at = {};
    std::uint32_t tries = 0;       ///< in this phase
    bool is_settled = false;       ///< a write quorum is known to have `newest`
    MonotonicTime answer_at = {};  ///< the end of the commit wait
    bool is_done = false;          ///< it waits for nothing else
  };
  using Open = std::map<std::uint64_t, Operation>::iterator;

  void hear(NodeId from, std::optional<Message> message) {
    if (!message) return out_.events.push_back({"message-dropped", "received a malformed message"});
    heard_at_[from] = now_.monotonic;
    if (message->kind == Kind::kQuery || message->kind == Kind::kStore)
      return serve(from, *std::move(message));
    if (message->kind == Kind::kSettled) return note_settled(message->key, message->copy.stamp);
    const auto open = operations_.find(message->number);
    if (message->life != life_ || open == operations_.end() || open->second.is_done) return;
    Operation& operation = open->second;
    if ((message->kind == Kind::kStored) != (operation.phase == Kind::kStore)) return;
    operation.answered.insert(from);
    if (operation.phase == Kind::kQuery && message->copy.stamp >= operation.newest.stamp) {
      if (message->copy.stamp > operation.newest.stamp) {
        operation.newest = message->copy;
        operation.holders.clear();
        operation.is_settled = false;
      }
      operation.holders.insert(from);
      operation.is_settled = operation.is_settled || message->kind == Kind::kFoundSettled;
    }
    advance(open);
  }

  // --- The coordinator

  void begin(const ClientRequest& request) {
    const Result<kv::Command> command = kv::decode_command(request.command);
    const kv::Step* step = command.ok() && command->steps.size() == 1 ? &command->steps.front() : nullptr;
    // No node remembers sessions, so the retry of a write would take effect again.
    const bool is_write = step != nullptr && step->kind == kv::StepKind::kPut && !command->session;
    if (!is_write && (step == nullptr || step->kind != kv::StepKind::kGet))
      return out_.refusals.push_back({request.id, RefusalCode::kUnsupported, kNoNode, {}});
    Operation operation{request.id, step->key, std::nullopt, now_.monotonic + config_.request_timeout};
    operation.send_at = now_.monotonic;
    if (step->kind == kv::StepKind::kPut) operation.written = step->value;
    if (operation.written && config_.clock_stamps) begin_store(operation, time_of_day());
    operations_.emplace(++last_number_, std::move(operation));
  }

  [[nodiscard]] std::uint64_t time_of_day() const {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(now_.wall.ns(), 0));
  }

  /// A write gets a stamp with a higher counter than this.
  void begin_store(Operation& operation, std::uint64_t counter) {
    ORDEAL_CHECK(operation.phase == Kind::kQuery);
    operation.phase = Kind::kStore;
    operation.answered = std::move(operation.holders);
    operation.send_at = now_.monotonic;
    operation.tries = 0;
    // No client may hear of a value before its stamp is in the past on every clock. The copies are sent
    // meanwhile, so a read that finds one waits too.
    const Duration age(static_cast<std::int64_t>(time_of_day() - std::min(time_of_day(), counter)));
    if (age < config_.commit_wait) operation.answer_at = now_.monotonic + config_.commit_wait - age;
    if (!operation.written) return;
    // The counter tells the writes of one process apart, and the life those of two.
    // PLANT Q3: the life is left out.
    last_counter_ = std::max(last_counter_, counter) + 1;
    const Stamp stamp{last_counter_, config_.self, plants_.has(Bug::kQ3) ? 0 : life_};
    ORDEAL_CHECK(stamp > operation.newest.stamp);
    operation.newest = {stamp, *operation.written};
    operation.answered.clear();
    operation.is_settled = false;
    out_.events.push_back({"stamp-chosen", ""});
  }

  void advance(Open open) {
    Operation& operation = open->second;
    if (operation.phase == Kind::kQuery) {
      if (count_answers(operation) < config_.read_quorum) return;
      begin_store(operation, operation.newest.stamp.counter);
      const bool unwritten = operation.newest.stamp == Stamp();
      if (unwritten || operation.is_settled || operation.answered.size() >= config_.write_quorum)
        return answer(open);
      // A read stores its value too. Otherwise a later read could miss a write that this one has returned.
      send_requests(open);
      if (operation.written) return;
      ++repairs_;
      out_.events.push_back({"read-repair", "a read stores the value that it has found"});
      if (plants_.has(Bug::kQ1)) answer(open);  // PLANT Q1: it does not wait for that.
    } else if (count_answers(operation) >= config_.write_quorum) {
      tell_settled(operation);
      answer(open);
    }
  }

  /// A read quorum that is smaller than a write quorum cannot see for itself that no repair is needed.
  void tell_settled(const Operation& operation) {
    if (config_.read_quorum >= config_.write_quorum) return;
    for (const NodeId node : config_.nodes)
      send(node, {Kind::kSettled, life_, 0, operation.key, {operation.newest.stamp}}, Ticket());
  }

  [[nodiscard]] std::size_t count_answers(const Operation& operation) const {
    std::size_t count = operation.answered.size();
    if (!plants_.has(Bug::kQ2) || operation.tries < 2 || count == 0) return count;
    for (const auto& [node, at] :
         heard_at_) {  // PLANT Q2: when answers are late, a recent sign of life will do.
      if (!operation.answered.contains(node) && now_.monotonic < at + kSeemsAliveFor) ++count;
    }
    return count;
  }

  void answer(Open open) {
    Operation& operation = open->second;
    ORDEAL_CHECK(operation.phase == Kind::kStore);
    if (now_.monotonic < operation.answer_at) {
      operation.is_done = true;
      operation.send_at = operation.answer_at;
      return;
    }
    kv::StepResult result{true, {}, Version(operation.newest.stamp.counter)};
    if (!operation.written && operation.newest.stamp != Stamp()) result.value = operation.newest.value;
    kv::Reply reply;
    reply.results.push_back(std::move(result));
    out_.forwarded_replies.push_back({operation.client, kv::encode(reply)});
    operations_.erase(open);
  }

  void on_time(Open open) {
    const Operation& operation = open->second;
    if (now_.monotonic >= operation.until) {
      // Some replicas may have the write, and a later read may spread it. PLANT Q4: that is overlooked.
      const bool unknown = operation.phase == Kind::kStore && operation.tries > 0 && !plants_.has(Bug::kQ4);
      out_.refusals.push_back(
          {operation.client, unknown ? RefusalCode::kTimeout : RefusalCode::kAborted, kNoNode, {}});
      operations_.erase(open);
    } else if (now_.monotonic >= operation.send_at) {
      if (operation.is_done) return answer(open);
      send_requests(open);
      advance(open);
    }
  }

  void send_requests(Open open) {
    Operation& operation = open->second;
    operation.send_at =
        now_.monotonic + config_.retry_every * (1 << std::min(operation.tries++, kDoublingsMax));
    Message request{operation.phase, life_, open->first, operation.key};
    if (operation.phase == Kind::kStore) request.copy = operation.newest;
    for (const NodeId node : config_.nodes) {
      if (!operation.answered.contains(node)) send(node, request, Ticket());
    }
  }

  // --- A replica

  void serve(NodeId from, Message request) {
    const Bytes key = 'k' + request.key;
    Result<Copy> held = read(key);
    if (!held.ok()) return out_.events.push_back({"storage-error", held.error().message});
    if (request.kind == Kind::kQuery) {
      const auto settled = settled_.find(request.key);
      const bool is_settled = settled != settled_.end() && settled->second == held->stamp;
      return send(from,
                  {is_settled ? Kind::kFoundSettled : Kind::kFound,
                   request.life,
                   request.number,
                   {},
                   *std::move(held)},
                  written_);
    }
    if (request.copy.stamp > held->stamp) {
      Batch batch;
      batch.put(Space::kState, key, encode_copy(request.copy));
      out_.writes.push_back({++written_, std::move(batch)});
      fresh_[key] = std::move(request.copy);
      out_.events.push_back({"copy-stored", ""});
    }
    send(from, {Kind::kStored, request.life, request.number}, written_);
  }

  void note_settled(const Bytes& key, const Stamp& stamp) {
    if (settled_.size() >= kSettledMax) settled_.clear();
    Stamp& newest = settled_[key];
    newest = std::max(newest, stamp);
  }

  [[nodiscard]] Result<Copy> read(const Bytes& key) const {
    if (const auto fresh = fresh_.find(key); fresh != fresh_.end()) return fresh->second;
    const auto stored = store_.get(Space::kState, key);
    if (!stored.ok()) return stored.error();
    std::optional<Copy> copy = stored->has_value() ? decode_copy(**stored) : Copy();
    if (!copy) return Error{ErrorCode::kCorruption, "the stored copy of a key cannot be decoded"};
    return *std::move(copy);
  }

  void send(NodeId to, Message message, Ticket after) {
    if (to != config_.self) return out_.sends.push_back({to, encode(message), after});
    const auto place = std::ranges::upper_bound(to_self_, after, {}, &std::pair<Ticket, Message>::first);
    to_self_.emplace(place, after, std::move(message));
  }

  const Config config_;
  const PlantSet plants_;
  const StoreView& store_;
  const std::uint64_t life_;

  std::map<std::uint64_t, Operation> operations_;  ///< by number
  std::uint64_t last_number_ = 0;
  std::uint64_t last_counter_ = 0;
  std::uint64_t repairs_ = 0;
  std::map<NodeId, MonotonicTime> heard_at_;

  std::map<Bytes, Stamp> settled_;
  std::map<Bytes, Copy> fresh_;  ///< written in this step, so the store does not show them yet
  Ticket written_;
  Ticket durable_;
  std::deque<std::pair<Ticket, Message>> to_self_;  ///< in the order of the writes that they wait for

  Now now_;
  Output out_;
};

}  // namespace

Result<std::unique_ptr<Protocol>> make_quorum(Config config, const StoreView& store, Rng& rng) {
  if (std::ranges::count(config.nodes, config.self) == 0)
    return invalid_argument("quorum has a fixed membership, and this node is not a member");
  if (config.retry_every <= Duration()) return invalid_argument("retry_every: must be greater than zero");
  const auto planted = PlantSet::parse(config.plants);
  if (!planted.ok()) return planted.error();
  return std::unique_ptr<Protocol>(std::make_unique<Quorum>(std::move(config), *planted, store, rng.next()));
}

}  // namespace ordeal::quorum
