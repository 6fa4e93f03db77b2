#include "tools/learn/play.h"

#include "checkers/formats/json_text.h"
#include "common/duration.h"
#include "common/user_text.h"
#include "tools/learn/pattern.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

namespace ordeal::learn::script {
namespace {

constexpr Duration kInitTime = seconds(10);
constexpr Duration kAskAgain = milliseconds(100);

Value::Map body_of(const Value& message) {
  Value::Map body = *message.as_map();
  body.erase("src");
  body.erase("dest");
  return body;
}

std::string name_in(const Value& value) {
  return value.as_string() != nullptr ? *value.as_string() : print_json(value);
}

std::string describe_message(const Value& message) {
  return fmt::format("{} -> {} {}", name_in(*message.find("src")), name_in(*message.find("dest")),
                     terminal_text(print_json(body_of(message)), 400));
}

std::vector<std::string> members_of(const Scenario& scenario) {
  std::vector<std::string> members = scenario.nodes;
  members.insert(members.end(), scenario.peers.begin(), scenario.peers.end());
  std::ranges::sort(members);
  return members;
}

class Play {
 public:
  Play(const Scenario& scenario, Exchange& exchange, std::uint64_t seed)
      : scenario_(scenario), exchange_(exchange), known_{{kSeedVariable, static_cast<std::int64_t>(seed)}} {
    exchange_.on_printed = [this](const Value& message) { watch(message); };
    exchange_.on_delivered = [this](const Value& message) { answer(message); };
  }

  void run() {
    perform(Restart{Value::List(scenario_.nodes.begin(), scenario_.nodes.end())});
    for (const Action& action : scenario_.actions) {
      // Expectations in a row see the same messages, so the node may send those in any order.
      if (!std::holds_alternative<Expect>(action.verb)) printed_.clear();
      rule_ = action.rule;
      std::visit([this](const auto& verb) { this->perform(verb); }, action.verb);
      if (has_ended_) return;
    }
  }

 private:
  struct Ban {
    Never never;
    std::string rule;
    Bindings known;
    std::set<Bindings> cases;  ///< one for each way in which `after` has matched
  };

  void perform(const Send& send) {
    const Value request = fill_pattern(send.message, known_);
    const Duration begin = exchange_.now();
    for (;; perform(Wait{kAskAgain})) {
      const std::size_t earlier = printed_.size();
      const Value id = post(request);
      if (send.reply.is_nil()) return;
      const Value reply = await_reply(request, id, send.within, earlier);
      const Duration taken = exchange_.now() - begin;
      has_ended_ = !send.end_if.is_nil() && match_pattern(send.end_if, reply, known_);
      if (has_ended_) return;
      if (std::optional<Bindings> bound = match_pattern(send.reply, reply, known_)) {
        if (taken < send.lasting) continue;
        known_ = *std::move(bound);
        return;
      }
      const bool early = !send.retry.is_nil() && match_pattern(send.retry, reply, known_);
      if (early && taken < send.within) continue;
      // A stall can start an election, which changes what a peer is told. It never makes a client's answer
      // wrong.
      const bool timed = early || (exchange_.has_stalled() && !is_client_name(name_in(*request.find("src"))));
      miss("wrong-reply",
           fmt::format("Request:  {}\nReply:    {}\nExpected: {}{}", describe_message(request),
                       describe_message(reply), describe_pattern(fill_pattern(send.reply, known_)),
                       early ? " within " + print_duration(send.within) : ""),
           timed);
    }
  }

  void perform(const Expect& expect) {
    std::map<Bindings, std::uint32_t> counts;
    std::uint32_t most = 0;
    const auto completes = [&](const Value& message) {
      const std::optional<Bindings> bound = match_pattern(expect.pattern, message, known_);
      if (bound) most = std::max(most, ++counts[*bound]);
      if (bound && most == expect.count) known_ = *bound;
      return most == expect.count;
    };
    if (await(expect.within, completes)) return;
    has_ended_ = expect.or_end;
    if (has_ended_) return;
    miss("no-message", fmt::format("Expected within {}: {}\n{}", print_duration(expect.within),
                                   describe_pattern(fill_pattern(expect.pattern, known_)),
                                   most == 0 ? "No such message was sent."
                                             : fmt::format("Only {} of {} were sent.", most, expect.count)));
  }

  void perform(const Restart& restart) {
    const std::set<std::string> names = nodes_in(restart.nodes);
    const std::vector<std::string> members = members_of(scenario_);
    rule_ = "A node must reply to init with init_ok and in_reply_to, end the line, and flush its output.";
    std::map<std::string, Value::Map> messages;
    for (const std::string& name : names) messages[name] = exchange_.start(name);
    for (const std::string& name : names) {
      Send init;
      init.message = Value::Map{{"src", "c0"},
                                {"dest", name},
                                {"type", "init"},
                                {"node_id", name},
                                {"node_ids", Value::List(members.begin(), members.end())}};
      init.message.as_map()->merge(messages[name]);
      init.reply = Value::Map{{"type", "init_ok"}};
      init.within = kInitTime;
      perform(init);
      exchange_.admit(name);
    }
  }

  void perform(const Never& never) {
    bans_.push_front({never, rule_, known_, {}});
    if (never.after.is_nil()) bans_.front().cases.insert(known_);
  }
  void perform(const Answer& rule) { answers_.emplace_front(rule, known_); }
  void perform(const Partition& partition) { exchange_.partition(nodes_in(partition.side)); }
  void perform(const Packets& packets) { exchange_.packets = packets; }
  void perform(const Repeat& repeat) {
    exchange_.repeat(
        [&](const Value& message) { return match_pattern(repeat.pattern, message, known_).has_value(); });
  }
  void perform(const Wait& wait) {
    for (const Duration end = exchange_.now() + wait.time; exchange_.now() < end;) exchange_.advance(end);
  }

  [[noreturn]] void miss(const char* problem, std::string text, bool timed = true) const {
    throw Failure{problem, std::move(text), rule_, timed};
  }

  [[nodiscard]] std::string node_in(const Value& value) const {
    std::string name = name_in(fill_pattern(value, known_));
    if (std::ranges::count(scenario_.nodes, name) > 0) return name;
    throw Failure{"", fmt::format("The script uses {} as a node. Correct lesson.yaml.", terminal_text(name))};
  }

  [[nodiscard]] std::set<std::string> nodes_in(const Value& list) const {
    std::set<std::string> names;
    for (const Value& item : *list.as_list()) names.insert(node_in(item));
    return names;
  }

  /// Returns its msg_id.
  Value post(const Value& message) {
    Value::Map body = body_of(message);
    ++last_id_;
    if (!body.contains("in_reply_to")) body.emplace("msg_id", last_id_);
    exchange_.send(name_in(*message.find("src")), node_in(*message.find("dest")), body);
    return body.emplace("msg_id", last_id_).first->second;
  }

  std::optional<Value> await(Duration within, const std::function<bool(const Value&)>& is_wanted,
                             std::size_t next = 0) {
    const Duration deadline = exchange_.now() + within;
    for (;; exchange_.advance(deadline + milliseconds(1))) {
      for (; next < printed_.size(); ++next) {
        if (is_wanted(printed_[next])) return printed_[next];
      }
      if (exchange_.now() > deadline) return std::nullopt;
    }
  }

  Value await_reply(const Value& request, const Value& id, Duration within, std::size_t earlier) {
    const Value pattern = Value::Map{{"dest", *request.find("src")}, {"in_reply_to", id}};
    const auto is_reply = [&](const Value& message) {
      return match_pattern(pattern, message, {}).has_value();
    };
    if (std::optional<Value> reply = await(within, is_reply, earlier)) return *std::move(reply);
    miss("no-reply",
         fmt::format("No reply within {} to: {}", print_duration(within), describe_message(request)));
  }

  void watch(const Value& message) {
    printed_.push_back(message);
    for (Ban& ban : bans_) {
      for (const Bindings& known : ban.cases) {
        if (match_pattern(ban.never.pattern, message, known))
          throw Failure{"forbidden", "Your node sent: " + describe_message(message), ban.rule};
      }
      if (auto bound = match_pattern(ban.never.after, message, ban.known))
        ban.cases.insert(*std::move(bound));
    }
  }

  void answer(const Value& request) {
    for (const auto& [rule, known] : answers_) {
      const std::optional<Bindings> bound = match_pattern(rule.pattern, request, known);
      if (!bound) continue;
      if (rule.body.is_nil()) return;
      Value::Map body = body_of(fill_pattern(rule.body, *bound));
      if (const Value* id = request.find("msg_id")) body["in_reply_to"] = *id;
      return exchange_.send(name_in(*request.find("dest")), name_in(*request.find("src")), body);
    }
  }

  const Scenario& scenario_;
  Exchange& exchange_;
  Bindings known_;
  std::string rule_;            ///< of the current action
  std::vector<Value> printed_;  ///< since the start of the last action that is not an Expect
  std::int64_t last_id_ = 0;
  bool has_ended_ = false;
  // The latest comes first.
  std::deque<Ban> bans_;
  std::deque<std::pair<Answer, Bindings>> answers_;
};

}  // namespace

Played play_scenario(const Scenario& scenario, const ticks::Program& program, Time time, std::uint64_t seed) {
  const auto exchange =
      (time == Time::kReal ? make_real_exchange : make_virtual_exchange)(members_of(scenario), program, seed);
  player::Recording& recording = exchange->recording;
  for (const std::string& peer : scenario.peers) recording.logged({}, peer, "(played by the script)");
  try {
    Play(scenario, *exchange, seed).run();
    return {};
  } catch (const Failure& caught) {
    Failure failure = caught;
    failure.timed = failure.timed && time == Time::kReal;
    const bool can_repeat = !failure.problem.empty() && failure.problem != "hang";
    if (const auto violation = can_repeat ? exchange->find_nondeterminism() : std::nullopt)
      failure = {violation->kind, violation->text,
                 "In virtual time, a node must depend on nothing but its inputs."};
    recording.violated(exchange->now());
    const std::string& violation = failure.rule.empty() ? failure.text : failure.rule;
    return {failure, player::render_player(recording, {.name = scenario.name, .violation = violation})};
  }
}

}  // namespace ordeal::learn::script
