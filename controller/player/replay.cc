#include "controller/player/replay.h"

#include "controller/clients/kv_vocabulary.h"
#include "controller/player/divergence.h"
#include "controller/player/lock_calls.h"
#include "controller/timeline/wording.h"
#include "node/kv/state_view.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace ordeal::player {
namespace {

constexpr std::size_t kKeysShown = 4;
constexpr std::size_t kFactBytesMax = 80;

template <class Items, class Print>
std::string json_list(const Items& items, const Print& print) {
  std::string out = "[";
  for (const auto& item : items) out.append(out.size() > 1 ? "," : "").append(print(item));
  return out + "]";
}

std::string pairs_json(const kv::StateView::Pairs& pairs) {
  return json_list(pairs, [](const auto& pair) {
    return fmt::format("[{},{}]", json_text(pair.first, kFactBytesMax),
                       json_text(pair.second, kFactBytesMax));
  });
}

std::string entry_json(const kv::StateView::Entry& entry) {
  return fmt::format("[{},{},{},{}]", entry.index, entry.term, json_text(entry.text, kFactBytesMax),
                     entry.committed);
}

/// A timer is recorded by its end in the world's time, so that it does not change as it runs.
std::string timer_json(const kv::StateView::Timer& timer, const sim::NodeClock& clock, MonotonicTime at) {
  const std::int64_t end =
      timer.left > Duration() ? clock.when(clock.read(at).monotonic + timer.left, at).ns() : 0;
  return fmt::format("[{},{},{},{}]", json_text(with_process_names(timer.name)), end, timer.length.ns(),
                     json_text(timer.note));
}

/// The token of a lock, or the timestamp of a value.
std::string remark_on(const ProtocolRow& protocol, Duration invoked, const Op& answer) {
  const Value extra = answer.extra;
  std::vector<std::string> parts;
  if (const auto token = report::integer_member(extra, "fence"))
    parts.push_back(fmt::format("token {}", *token));
  if (const auto validity = report::integer_member(extra, "validity"))
    parts.push_back("valid until " + report::moment_words(invoked + Duration(*validity)));
  if (protocol.timestamp_text != nullptr && answer.version.value_or(0) != 0)
    parts.push_back("timestamp " + protocol.timestamp_text(Version(answer.version.value_or(0))));
  return fmt::to_string(fmt::join(parts, ", "));
}

/// Where the reader is to look, beside the operations of the violation.
struct Focus {
  LogIndex entry;  ///< 0: the end of the log
  std::optional<Divergence> divergence;
};

void record_divergence(const Divergence& divergence, Duration at, Recording& recording) {
  constexpr std::ptrdiff_t kPartsMax = 4;
  for (const auto& [node, seen, only] : divergence.sides) {
    const kv::StateView::Pairs shown(only.begin(), only.begin() + std::min(kPartsMax, std::ssize(only)));
    recording.set(
        at, "difference", node_name(node),
        fmt::format(R"({{"time":{},"parts":{},"count":{}}})", seen.ns(), pairs_json(shown), only.size()));
  }
}

class Camera final : public sim::Spectator {
 public:
  Camera(const Plan& plan, const History& history, const Violation& violation, Focus focus, Duration end,
         Cues& cues, Recording& recording)
      : protocol_(*find_protocol(plan.protocol)),
        vocabulary_(find_kv_vocabulary(plan.workload.name)),
        has_twins_(plan.node_flags.contains("twins")),
        history_(history),
        focus_(std::move(focus)),
        end_(end),
        cues_(cues),
        recording_(recording),
        lock_calls_(recording),
        stale_(plan.nodes, true),
        lives_(plan.nodes, {true, false}) {
    for (const auto& [invoke, offending] : violation.operations) use_keys(history[invoke], Duration());
    if (focus_.divergence) {
      for (const Divergence::Side& side : focus_.divergence->sides) {
        for (const auto& [key, part] : side.only) use_key(key, Duration());
      }
    }
    pinned_ = !keys_.empty();
    if (focus_.entry != LogIndex()) recording_.set(Duration(), "focus", "", fmt::to_string(focus_.entry));
  }

  [[nodiscard]] bool diverged() const { return diverged_; }

  void sent(MonotonicTime at, Cut link, std::uint64_t message, const Bytes& payload) override {
    const MessageWords words =
        read_payload(protocol_, payload).value_or(MessageWords{"malformed", "malformed", ""});
    const std::string term = words.term ? fmt::format(" (term {})", *words.term) : "";
    const std::string_view first = has_twins_ && !words.slot.empty()
                                       ? first_labels_.try_emplace(words.slot, words.label).first->second
                                       : words.label;
    recording_.sent(Duration(at.ns()), message, node_name(link.from), node_name(link.to),
                    {.label = words.label,
                     .text = fmt::format("{}{}: {}", words.kind, term, words.text),
                     .heartbeat = words.subject == MessageWords::Subject::kSignOfLife,
                     .contradicts = first == words.label ? "" : first});
  }
  void arrived(MonotonicTime at, Cut /*link*/, std::uint64_t message) override {
    recording_.arrived(Duration(at.ns()), message);
  }
  void lost(MonotonicTime at, Cut /*link*/, std::uint64_t message, std::string_view why) override {
    recording_.lost(Duration(at.ns()), message, why);
  }
  void call_sent(MonotonicTime at, const Call& call) override {
    if (protocol_.powers.locks) lock_calls_.sent(Duration(at.ns()), call);
  }
  void call_arrived(MonotonicTime at, CallId call) override { lock_calls_.arrived(Duration(at.ns()), call); }
  void reply_sent(MonotonicTime at, const CallReply& reply) override {
    lock_calls_.answered(Duration(at.ns()), reply);
  }
  void reply_arrived(MonotonicTime at, CallId call) override {
    lock_calls_.answer_arrived(Duration(at.ns()), call);
  }
  void call_lost(MonotonicTime at, CallId call, std::string_view why) override {
    lock_calls_.lost(Duration(at.ns()), call, why);
  }
  void stepped(MonotonicTime /*at*/, NodeId node, const Standing& /*standing*/) override {
    stale_[node.value() - 1] = true;
  }
  void happened(MonotonicTime at, NodeId node, const Event& event) override {
    if (event.name != "plant-active") recording_.noted(Duration(at.ns()), node_name(node), event.text);
  }
  void operation(MonotonicTime /*at*/, const Op& op) override {
    const Op* known = lines_ < history_.size() ? &history_[lines_++] : nullptr;
    diverged_ = diverged_ || known == nullptr || known->time != op.time || known->value != op.value;
    cues_.play_until(op.time);
    if (op.process == kNemesisProcess) {
      stale_.assign(stale_.size(), true);
    } else if (op.type == OpType::kInvoke && !pinned_) {
      use_keys(op, op.time);
    }
  }

  bool settled(const sim::World& world) override {
    const Duration at(world.now().ns());
    std::vector<Cut> cuts;
    for (std::uint32_t n = 1; n <= stale_.size(); ++n) {
      const sim::Node& node = world.inspect(NodeId(n));
      follow_life(at, NodeId(n), node);
      // Views are slow, so none is made long before the window.
      if (stale_[n - 1] && node.running() && at + seconds(1) >= recording_.window().from) {
        look_at(world.now(), node_name(NodeId(n)), node);
        stale_[n - 1] = false;
      }
      for (std::uint32_t to = 1; to <= stale_.size(); ++to) {
        if (!world.network().open({NodeId(n), NodeId(to)})) cuts.push_back({NodeId(n), NodeId(to)});
      }
    }
    if (cuts != cuts_) {
      Recording::Links links;
      for (const Cut& link : cuts) links.emplace_back(node_name(link.from), node_name(link.to));
      recording_.cut(at, links);
      cuts_ = std::move(cuts);
    }
    if (world.broken() && focus_.divergence) record_divergence(*focus_.divergence, at, recording_);
    return !recording_.full() && !diverged_ && at < end_;
  }

 private:
  void use_keys(const Op& op, Duration at) {
    const std::string* name = op.key.as_string();
    if (protocol_.powers.locks && name != nullptr) {
      // The keys of the resource that the lock guards.
      for (const char* prefix : {"data/", "fence/"}) use_key(prefix + *name, at);
    } else {
      for (const kv::Step& step : vocabulary_.steps(op)) use_key(step.key, at);
    }
  }

  /// A key keeps its place while clients use it, so that the reader can follow its value.
  void use_key(const Bytes& key, Duration at) {
    if (!keys_.contains(key)) {
      const auto idlest = std::ranges::min_element(keys_, {}, [](const auto& each) { return each.second; });
      if (keys_.size() == kKeysShown && at - idlest->second < seconds(1)) return;
      if (keys_.size() == kKeysShown) keys_.erase(idlest);
      stale_.assign(stale_.size(), true);
    }
    keys_[key] = at;
  }

  void follow_life(Duration at, NodeId id, const sim::Node& node) {
    const std::pair life(node.running(), node.paused());
    if (std::exchange(lives_[id.value() - 1], life) == life) return;
    if (!node.running()) return recording_.stopped(at, node_name(id));
    if (node.paused()) return recording_.paused(at, node_name(id));
    recording_.started(at, node_name(id));
  }

  void look_at(MonotonicTime at, const std::string& name, const sim::Node& node) {
    using View = kv::StateView;
    std::vector<Bytes> keys;
    keys.reserve(keys_.size());
    for (const auto& [key, used] : keys_) keys.push_back(key);
    const Now now = node.clock().read(at);
    std::vector<View> views = kv::view_of(node.protocol(), {now, node.storage().view(), keys, focus_.entry});
    const Duration time(at.ns());
    if (protocol_.timestamp_text != nullptr)
      views.front().facts.emplace_back(
          "clock offset", fmt::format("{:+.3f} s", (now.wall - sim::kWallZero - time).seconds()));
    const auto set = [&](std::string_view what, const auto& print) {
      recording_.set(time, what, name, json_list(views, print), "[[]]");
    };
    if (std::exchange(legend_, views.front().legend).empty())
      recording_.set(time, "legend", "", json_text(legend_, legend_.size()));
    recording_.set(time, "clock", name, fmt::to_string((now.wall - sim::kWallZero).ns() - now.monotonic.ns()),
                   "0");
    set("role", [](const View& view) { return json_text(view.role); });
    set("facts", [](const View& view) { return pairs_json(view.facts); });
    set("entries", [](const View& view) { return json_list(view.log, entry_json); });
    set("values", [](const View& view) { return pairs_json(view.values); });
    set("timers", [&](const View& view) {
      return json_list(view.timers,
                       [&](const View::Timer& timer) { return timer_json(timer, node.clock(), at); });
    });
  }

  const ProtocolRow& protocol_;
  const KvVocabulary& vocabulary_;
  const bool has_twins_;
  const History& history_;
  const Focus focus_;
  const Duration end_;
  Cues& cues_;
  Recording& recording_;
  LockCalls lock_calls_;
  std::vector<bool> stale_;                   ///< by node: it may differ from its last view
  std::vector<std::pair<bool, bool>> lives_;  ///< by node: running, paused
  std::vector<Cut> cuts_;
  std::map<Bytes, Duration> keys_;                   ///< whose values are shown, and when each was last used
  bool pinned_ = false;                              ///< they are those of the violation
  std::map<std::string, std::string> first_labels_;  ///< by MessageWords::slot
  std::string_view legend_;
  std::size_t lines_ = 0;  ///< of the history so far
  bool diverged_ = false;
};

}  // namespace

Result<Recording> replay(const Plan& plan, sim::SimOptions how, const sim::SimResult& known,
                         const HistoryTable& history, const report::VerdictRecord& verdict,
                         std::optional<Duration> from) {
  constexpr std::int64_t kLeadEvents = 80'000;  // more than fill a window
  Violation violation = find_violation(history, verdict);
  Duration end = known.length;
  if (known.broken_at) {
    // The run then ends by itself, perhaps in the liveness phase that follows the history.
    violation = {Duration(known.broken_at->ns())};
    end = Duration(INT64_MAX);
  }
  Window window = choose_window(history, violation, from);
  const std::int64_t pace_ns =
      std::max(known.length, window.focus).ns() / static_cast<std::int64_t>(known.events + 1);
  window.from = std::max(window.from, window.focus - Duration(pace_ns * kLeadEvents));

  Cast cast{.nodes = {}, .client = process_name};
  cast.remark = [&](Duration invoked, const Op& answer) {
    return remark_on(*find_protocol(plan.protocol), invoked, answer);
  };
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) cast.nodes.push_back(node_name(NodeId(n)));
  Recording recording(cast.nodes, window);
  Cues cues(history, violation, cast, recording);
  Camera camera(plan, known.history, violation, {known.broken_entry, find_divergence(plan, how, known)}, end,
                cues, recording);
  how.spectator = &camera;
  how.checker_steps_max = 1;
  if (const auto again = sim::simulate(plan, known.seed, how); !again.ok()) return again.error();
  if (camera.diverged())
    return Error{ErrorCode::kInternal, fmt::format("seed {} behaved differently in its replay", known.seed)};
  return recording;
}

}  // namespace ordeal::player
