#include "node/single_copy/single_copy.h"

#include "common/fields.h"
#include "node/kv/codec.h"
#include "node/kv/request_notes.h"
#include "node/kv/state_machine.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <utility>

namespace ordeal::single_copy {
namespace {

constexpr std::array<Plant, 1> kPlants = {{
    {"E1", "single-copy", "a node acknowledges a write before it is durable", "power loss", "linearizability",
     "textbook mistake"},
}};
constexpr std::string_view kCountKey = "count";  // commands that changed the state: the versions of values
constexpr Duration kIdle = seconds(1);

enum class Tag : std::uint8_t { kAsk = 1, kTell = 2 };
/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(Ask& a) { return std::tie(a.life, a.number, a.floor, a.command); }
  static auto of(Tell& t) { return std::tie(t.life, t.number, t.reply); }
};
using Codec = FieldCodec<Layout>;

class SingleCopy : public Protocol {
 public:
  SingleCopy(Config config, const StoreView& store, std::uint64_t life, LogIndex count)
      : config_(std::move(config)), store_(store), life_(life), count_(count) {}

  Output step(Now now, Rng& /*rng*/, std::span<const Input> inputs) override {
    Output out;
    for (const Input& input : inputs) {
      if (const auto* request = std::get_if<ClientRequest>(&input)) take(*request, now, out);
      if (const auto* message = std::get_if<PeerMessage>(&input)) hear(*message, out);
    }
    while (!asked_.empty() && asked_.begin()->second.until <= now.monotonic) {
      out.refusals.push_back({asked_.begin()->second.id, RefusalCode::kTimeout, kNoNode, {}});
      asked_.erase(asked_.begin());
    }
    // The store shows a batch when the step is over, so the next write waits for the next step.
    for (; !tasks_.empty() && out.writes.empty(); tasks_.pop_front()) {
      if (const Status done = carry_out(tasks_.front(), out); !done.ok())
        out.events.push_back({"storage-error", done.error().message});
    }
    out.next_wake = asked_.empty() ? now.monotonic + kIdle : asked_.begin()->second.until;
    if (!tasks_.empty()) out.next_wake = now.monotonic;
    return out;
  }

  [[nodiscard]] ProtocolStatus status() const override {
    ProtocolStatus status;
    status.serving = true;
    status.figures = {{"commands", count_.value()}, {"passed-on", asked_.size()}};
    return status;
  }

 private:
  /// A request that another node is asked to carry out.
  struct Asked {
    RequestId id;
    MonotonicTime until;
  };
  /// One to carry out here: a client's of this node has an id, another node's what it asked.
  struct Task {
    NodeId from;
    RequestId id;
    Ask ask;
  };

  /// kNoNode: the command has keys of several nodes.
  [[nodiscard]] NodeId home_of(std::string_view encoded) const {
    const auto command = kv::decode_command(encoded);
    NodeId home;
    for (const kv::Step& step : command.ok() ? command->steps : std::vector<kv::Step>()) {
      const NodeId here = config_.nodes[stable_hash(step.key) % config_.nodes.size()];
      if (home != kNoNode && home != here) return kNoNode;
      home = here;
    }
    return home;
  }

  void take(const ClientRequest& request, Now now, Output& out) {
    const NodeId home = home_of(request.command);
    if (home == config_.self) {
      tasks_.push_back({home, request.id, {0, 0, 0, request.command}});
    } else if (home == kNoNode || !config_.forward) {
      const RefusalCode code = home == kNoNode ? RefusalCode::kUnsupported : RefusalCode::kNotLeader;
      out.refusals.push_back({request.id, code, home, {}});
    } else {
      asked_.emplace(++last_asked_, Asked{request.id, now.monotonic + config_.timeout});
      const Ask ask{life_, last_asked_, asked_.begin()->first, request.command};
      out.sends.push_back({home, Codec::encode(Tag::kAsk, ask), {}});
    }
  }

  void hear(const PeerMessage& message, Output& out) {
    auto decoded = decode_message(message.payload);
    if (!decoded) {
      out.events.push_back({"message-dropped", "received a malformed message"});
    } else if (auto* ask = std::get_if<Ask>(&*decoded)) {
      tasks_.push_back({message.from, {}, std::move(*ask)});
    } else if (auto& tell = std::get<Tell>(*decoded); tell.life == life_) {
      const auto asked = asked_.find(tell.number);
      if (asked == asked_.end()) return;  // answered before, or given up
      out.forwarded_replies.push_back({asked->second.id, std::move(tell.reply)});
      asked_.erase(asked);
    }
  }

  [[nodiscard]] Status carry_out(const Task& task, Output& out) {
    const auto command = kv::decode_command(task.ask.command);
    Bytes reply;
    if (command.ok() && command->read_only()) {
      auto answer = kv_->answer(store_, count_, task.ask.command);
      if (!answer.ok()) return answer.error();
      reply = *std::move(answer);
    } else {
      Batch batch;
      if (task.from != config_.self) {
        const auto first =
            kv::note_request(store_, {task.from, task.ask.life, task.ask.number, task.ask.floor}, batch);
        if (!first.ok()) return first.error();
        if (!*first)
          return out.events.push_back({"request-repeated", "received a duplicate request"}), Status();
      }
      auto applied = kv_->apply(store_, ++count_, task.ask.command);
      if (!applied.ok()) return applied.error();
      reply = std::move(applied->reply);
      std::move(applied->batch.changes.begin(), applied->batch.changes.end(),
                std::back_inserter(batch.changes));
      batch.put(Space::kLog, Bytes(kCountKey), big_endian_key(count_.value()));
      out.writes.push_back({++written_, std::move(batch)});
    }
    // Also a read waits: it may have seen what is not on the disk yet.
    const Ticket after = config_.plants.empty() ? written_ : Ticket();  // PLANT E1
    if (task.from == config_.self) {
      out.forwarded_replies.push_back({task.id, std::move(reply), after});
    } else {
      out.sends.push_back({task.from,
                           Codec::encode(Tag::kTell, Tell{task.ask.life, task.ask.number, std::move(reply)}),
                           after});
    }
    return {};
  }

  const Config config_;
  const StoreView& store_;
  const std::uint64_t life_;
  const std::unique_ptr<StateMachine> kv_ = kv::make_kv_state_machine();
  LogIndex count_;
  Ticket written_;
  std::uint64_t last_asked_ = 0;
  std::map<std::uint64_t, Asked> asked_;  ///< by number; the first one's time is up first
  std::deque<Task> tasks_;
};

}  // namespace

std::optional<Message> decode_message(std::string_view payload) {
  if (payload.starts_with(static_cast<char>(Tag::kAsk))) return Codec::decode<Ask>(payload.substr(1));
  if (payload.starts_with(static_cast<char>(Tag::kTell))) return Codec::decode<Tell>(payload.substr(1));
  return std::nullopt;
}

Result<std::unique_ptr<Protocol>> make_single_copy(Config config, const StoreView& store, Rng& rng) {
  if (std::find(config.nodes.begin(), config.nodes.end(), config.self) == config.nodes.end())
    return invalid_argument("single-copy has a fixed membership, and this node is not a member");
  for (const std::string& plant : config.plants) {
    if (plant != kPlants[0].id)
      return invalid_argument(
          fmt::format("single-copy has no planted bug {}; allowed: {}", plant, kPlants[0].id));
  }
  const auto count = store.get(Space::kLog, kCountKey);
  if (!count.ok()) return count.error();
  const LogIndex written(count->has_value() ? parse_big_endian_key(**count) : 0);
  return std::unique_ptr<Protocol>(
      std::make_unique<SingleCopy>(std::move(config), store, rng.next(), written));
}

std::span<const Plant> plants() {
  return kPlants;
}

}  // namespace ordeal::single_copy
