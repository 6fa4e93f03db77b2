#include "nemesis/agent/messages/conversations.h"

#include "common/check.h"
#include "common/unread_calls.h"

#include <algorithm>
#include <array>

namespace ordeal::agent {
namespace {

constexpr std::uint16_t kDnsPort = 53;
constexpr std::size_t kConnectionsMax = 65'536;
/// Of a connection, and of all datagrams. More are dropped.
constexpr std::size_t kHeldPacketsMax = 10'000;
constexpr Duration kForgetAfter = seconds(30);
/// Those of MySQL, PostgreSQL, Redis and MongoDB.
constexpr std::array<std::uint16_t, 4> kDatabasePorts = {3306, 5432, 6379, 27017};

}  // namespace

void Conversations::set_rules(std::map<std::string, MessageRule> rules, RemoteRuleSettings ports) {
  ports_ = std::move(ports);
  const bool are_same = std::ranges::equal(
      rules, rules_, [](const auto& one, const auto& other) { return one.first == other.first; });
  for (auto& [id, rule] : rules) {
    const auto old = rules_.find(id);
    if (old == rules_.end()) continue;
    const bool gains_reply = rule.delays_reply && !old->second.delays_reply;
    if (rule.call && rule.shape == MessageShape::kHold && gains_reply) pass_held_call(id);
    rule = old->second;
  }
  rules_ = std::move(rules);
  for (auto& [ends, connection] : connections_) {
    if (connection.stage != Stage::kPassing && !rules_.contains(connection.fault))
      end_stage(ends, connection);
  }
  for (const HeldDatagram& held : datagrams_) {
    if (!rules_.contains(held.fault)) actions_.accept(held.packet);
  }
  std::erase_if(datagrams_, [&](const HeldDatagram& held) { return !rules_.contains(held.fault); });
  // What is known of them may be from before a time in which their packets did not come here.
  if (!are_same)
    std::erase_if(connections_, [](const auto& each) { return each.second.stage == Stage::kPassing; });
}

void Conversations::pass_held_call(const std::string& fault) {
  for (auto& [ends, connection] : connections_) {
    if (connection.stage != Stage::kHolding || connection.fault != fault) continue;
    for (const QueuedPacket packet : std::exchange(connection.held, {})) actions_.accept(packet);
    connection.stage = Stage::kHoldingReply;
    rules_.at(fault).is_list_closed = true;
  }
}

void Conversations::end_repeat(const std::string& fault, const Ends& ends) {
  const auto found = connections_.find(ends);
  if (found != connections_.end() && found->second.stage == Stage::kHolding && found->second.fault == fault)
    end_stage(ends, found->second);
}

MonotonicTime Conversations::run_due(MonotonicTime now) {
  if (now < next_due_) return next_due_;
  next_due_ = now + kForgetAfter;
  const auto has_come = [&](const std::optional<MonotonicTime>& due) {
    if (due && *due > now) next_due_ = std::min(next_due_, *due);
    return due && *due <= now;
  };
  for (auto& [ends, connection] : connections_) {
    while (has_come(connection.due)) time_out(ends, connection, now);
  }
  std::erase_if(connections_, [&](const auto& each) {
    return (each.second.stage == Stage::kPassing || each.second.stage == Stage::kAnswered) &&
           now > each.second.seen + kForgetAfter;
  });
  for (const HeldDatagram& held : datagrams_) {
    if (has_come(held.due)) actions_.accept(held.packet);
  }
  std::erase_if(datagrams_, [&](const HeldDatagram& held) { return has_come(held.due); });
  return next_due_;
}

void Conversations::time_out(const Ends& ends, Connection& connection, MonotonicTime now) {
  if (connection.stage == Stage::kAwaitingQuiet) return close_server(ends, connection);
  if (connection.stage != Stage::kLosingReply || connection.is_reply_whole)
    return end_stage(ends, connection);
  actions_.forge({ends.second, ends.first, true, connection.reply_start, 0, Segment::kReset});
  connection.stage = Stage::kCallerReset;
  connection.due = now + kServerWorks;
}

/// To the server, an idle connection ends.
void Conversations::close_server(const Ends& ends, Connection& connection) {
  for (const QueuedPacket packet : std::exchange(connection.held, {})) actions_.drop(packet);
  connection.stage = Stage::kAwaitingClose;
  connection.due.reset();
  actions_.forge({ends.first, ends.second, true, connection.request_start, connection.reply_start,
                  Segment::kFin | Segment::kAck});
}

void Conversations::watch_server(const Ends& ends, Connection& connection, const Segment& segment) {
  const bool has_sent_more = is_before(connection.reply_start, segment.end());
  if (!has_sent_more && !segment.has(Segment::kFin | Segment::kReset)) return;
  MessageRule& rule = rules_.at(connection.fault);
  if (has_sent_more || connection.stage == Stage::kAwaitingQuiet) {
    connection.pipelines = true;
    --rule.chosen;
    return end_stage(ends, connection);
  }
  ++rule.struck;
  connection.stage = Stage::kAnswered;
  const std::string reply = error_reply(rule.status);
  actions_.forge({ends.second, ends.first, true, connection.reply_start, connection.request_end.value_or(0),
                  Segment::kAck | Segment::kPush | Segment::kFin, reply});
}

void Conversations::end_stage(const Ends& ends, Connection& connection) {
  const auto& [caller, server] = ends;
  const bool has_closed = connection.stage == Stage::kAwaitingClose;
  if (connection.stage == Stage::kLosingReply || connection.stage == Stage::kCallerReset || has_closed) {
    // Also the server is reset, or it would send the reply again.
    const std::uint32_t sent = has_closed ? connection.request_start + 1 : connection.request_end.value_or(0);
    actions_.forge({caller, server, true, sent, 0, Segment::kReset});
    actions_.forge({server, caller, true, connection.reply_start, 0, Segment::kReset});
  }
  for (const QueuedPacket packet : std::exchange(connection.held, {})) actions_.accept(packet);
  connection.stage = Stage::kPassing;
  connection.due.reset();
  connection.request = {};
}

void Conversations::take(QueuedPacket packet, std::string_view bytes, MonotonicTime now) {
  const std::optional<Segment> segment = read_segment(bytes);
  if (!segment) return actions_.accept(packet);
  if (!segment->is_tcp) return take_datagram(packet, *segment, now);
  const std::uint16_t port = packet.is_incoming ? segment->to.port : segment->from.port;
  const bool is_served = port < ports_.first_ephemeral_port || ports_.listening.contains(port);
  take_segment(packet, *segment, is_served == packet.is_incoming, now);
}

void Conversations::take_datagram(QueuedPacket packet, const Segment& datagram, MonotonicTime now) {
  const auto query =
      !packet.is_incoming && datagram.to.port == kDnsPort ? read_dns_query(datagram.data) : std::nullopt;
  for (auto& [id, rule] : rules_) {
    const bool is_reply = rule.of_clients != packet.is_incoming;
    const bool applies = rule.of_lookups
                             ? query && rule.applies_to(*query)
                             : rule.covers(packet.is_incoming ? datagram.from : datagram.to) &&
                                   rule.applies_to(std::nullopt) &&
                                   is_reply == (rule.shape == MessageShape::kLoseReply || rule.delays_reply);
    if (!applies || !rule.choose()) continue;
    ++rule.struck;
    if (rule.shape == MessageShape::kRepeat) {
      actions_.forge(datagram);
      break;
    }
    if (query && (rule.shape == MessageShape::kFail || rule.shape == MessageShape::kNotFound)) {
      const std::string reply = dns_error(*query, rule.shape == MessageShape::kNotFound);
      actions_.forge({datagram.to, datagram.from, false, 0, 0, 0, reply});
    }
    const bool is_delayed = rule.shape == MessageShape::kDelay;
    if ((!is_delayed && rule.shape != MessageShape::kHold) || datagrams_.size() == kHeldPacketsMax)
      return actions_.drop(packet);
    datagrams_.push_back({packet, id, is_delayed ? std::optional(now + rule.delay) : std::nullopt});
    if (is_delayed) next_due_ = std::min(next_due_, now + rule.delay);
    return;
  }
  actions_.accept(packet);
}

std::string_view Conversations::new_data(Connection& connection, const Segment& segment) {
  const std::uint32_t known = connection.request_end.value_or(segment.sequence);
  if (segment.data.empty() || !is_before(known, segment.end())) return {};
  connection.request_end = segment.end();
  std::string_view data =
      segment.data.substr(is_before(segment.sequence, known) ? known - segment.sequence : 0);
  const std::size_t first = connection.is_callers_turn ? whole_request_size(data) : 0;
  if ((first > 0 || !connection.is_callers_turn) && read_request_line(data.substr(first)))
    connection.pipelines = true;
  if (!connection.is_callers_turn) return data;
  data.remove_prefix(unanswered_size(data));
  // If the answer to a handshake were lost, no request would ever arrive.
  const std::size_t handshake = tls_handshake_size(data, connection.is_handshake_unfinished);
  if (handshake > data.size()) *connection.request_end += static_cast<std::uint32_t>(handshake - data.size());
  return data.substr(std::min(handshake, data.size()));
}

void Conversations::meet_calls(const Ends& ends, Connection& connection, const Segment& segment,
                               bool from_caller, bool is_incoming) {
  const auto applies = [&](const auto& each) {
    const MessageRule& rule = each.second;
    return rule.call && rule.of_clients == (from_caller == is_incoming) &&
           rule.covers(is_incoming ? segment.from : segment.to) && rule.applies_to(std::nullopt) &&
           rule.shape != MessageShape::kRepeat;
  };
  if (std::ranges::none_of(rules_, applies)) return;
  if (!connection.reader) connection.reader = std::make_unique<CallReader>();
  const SocketAddress& server = ends.second;
  if (!from_caller) {
    // Any other server may speak what it likes.
    const bool is_database =
        databases_.contains(server) || std::ranges::contains(kDatabasePorts, server.port);
    if (!connection.reader->take_reply(segment) || !is_database) return;
    for (auto& each : rules_) {
      // Ignored: it has passed already, so it cannot be chosen.
      if (applies(each)) static_cast<void>(each.second.choose({std::string(kUnreadableCall), true}));
    }
    return;
  }
  for (const StreamCall& call : connection.reader->take_request(segment)) {
    if (databases_.size() < kConnectionsMax) databases_.insert(server);
    for (const auto& each : rules_) {
      if (applies(each)) meet_call(each.first, connection, segment, call);
    }
  }
}

void Conversations::meet_call(const std::string& fault, Connection& connection, const Segment& segment,
                              const StreamCall& call) {
  MessageRule& rule = rules_.at(fault);
  const bool is_held = connection.stage == Stage::kHoldingReply ||
                       (connection.stage == Stage::kHolding && connection.holds_caller);
  if (is_held && connection.fault == fault) {
    ++rule.queued;
    return;
  }
  if (!rule.choose(call.statement) || connection.stage != Stage::kPassing) return;
  // If all of the call has overtaken this segment, a hold would stop an earlier call instead.
  if (rule.shape != MessageShape::kLoseReply && !is_before(call.start, segment.end())) return;
  strike(fault, connection, segment);
  if (connection.stage != Stage::kHolding) return;
  connection.holds_server = false;
  if (!is_before(segment.sequence, call.start)) return;
  // The earlier calls of a pipeline go ahead in a packet of their own.
  actions_.forge({segment.from, segment.to, true, segment.sequence, segment.acknowledged,
                  Segment::kAck | Segment::kPush, segment.data.substr(0, call.start - segment.sequence)});
}

void Conversations::meet_request(Connection& connection, const Segment& segment, std::string_view data,
                                 bool from_caller, bool is_incoming) {
  ORDEAL_CHECK(connection.stage == Stage::kPassing && connection.held.empty());
  const std::optional<RequestLine> line = from_caller ? read_request_line(data) : std::nullopt;
  connection.is_spared = from_caller;
  for (auto& [id, rule] : rules_) {
    if (rule.call || rule.of_clients != (from_caller == is_incoming) ||
        (rule.shape == MessageShape::kStatus && connection.pipelines) ||
        !rule.covers(is_incoming ? segment.from : segment.to) || !rule.applies_to(line) ||
        (rule.shape == MessageShape::kRepeat && !line) || (!from_caller && rule.shape != MessageShape::kHold))
      continue;
    connection.is_spared = false;
    if (rule.choose()) return strike(id, connection, segment);
  }
}

void Conversations::strike(const std::string& fault, Connection& connection, const Segment& segment) {
  MessageRule& rule = rules_.at(fault);
  connection.fault = fault;
  connection.stage = Stage::kAwaitingReply;
  if (rule.shape == MessageShape::kLoseReply || rule.shape == MessageShape::kRepeat || rule.delays_reply)
    return;
  if (rule.shape == MessageShape::kStatus) {
    connection.stage = Stage::kAwaitingQuiet;
    connection.due = connection.seen + kQuietFor;
    connection.request_start = segment.sequence;
    connection.reply_start = segment.acknowledged;
    if (connection.is_seen_whole) close_server({segment.from, segment.to}, connection);
    if (!connection.is_seen_whole || connection.has_server_data) return;
    connection.stage = Stage::kAnswered;  // It is the connection's first request.
    ++rule.struck;
    return;
  }
  ++rule.struck;
  connection.stage = Stage::kHolding;
  connection.holds_caller = true;
  connection.holds_server = rule.shape == MessageShape::kHold;
  if (rule.shape == MessageShape::kDelay) connection.due = connection.seen + rule.delay;
}

void Conversations::meet_reply(Connection& connection, const Segment& segment) {
  ORDEAL_CHECK(connection.stage == Stage::kAwaitingReply);
  MessageRule& rule = rules_.at(connection.fault);
  if (rule.shape == MessageShape::kRepeat) {
    connection.request.resize(whole_request_size(connection.request));
    if (connection.request.empty()) return end_stage({segment.to, segment.from}, connection);
    actions_.repeat(connection.fault, {segment.to, segment.from}, std::exchange(connection.request, {}));
  } else {
    ++rule.struck;
  }
  const bool loses = rule.shape == MessageShape::kLoseReply;
  connection.reply_start = segment.sequence;
  connection.is_reply_whole = is_reply_with_length(segment.data);
  connection.stage = loses ? Stage::kLosingReply : Stage::kHolding;
  connection.holds_caller = false;
  connection.holds_server = true;
  if (rule.delays_reply || (loses && !rule.is_silent))
    connection.due = connection.seen + (rule.delays_reply ? rule.delay : kResetAfter);
}

/// We are the server to the caller, and a closed socket to the server.
void Conversations::answer(const Connection& connection, const Segment& segment, bool from_caller) {
  if (segment.has(Segment::kReset) || (segment.data.empty() && !segment.has(Segment::kFin))) return;
  if (!from_caller)
    return actions_.forge({segment.to, segment.from, true, segment.acknowledged, 0, Segment::kReset});
  const std::string reply = error_reply(rules_.at(connection.fault).status);
  const std::uint32_t received = segment.end() + (segment.has(Segment::kFin) ? 1 : 0);
  Segment own{segment.to, segment.from,
              true,       connection.reply_start,
              received,   Segment::kAck | Segment::kPush | Segment::kFin,
              reply};
  if (is_before(own.end(), segment.acknowledged))
    own = {segment.to, segment.from, true, segment.acknowledged, received, Segment::kAck};
  actions_.forge(own);
}

void Conversations::take_segment(QueuedPacket packet, const Segment& segment, bool from_caller,
                                 MonotonicTime now) {
  const Ends ends = from_caller ? Ends(segment.from, segment.to) : Ends(segment.to, segment.from);
  if (connections_.size() >= kConnectionsMax && !connections_.contains(ends)) return actions_.accept(packet);
  Connection& connection = connections_[ends];
  if (from_caller && segment.has(Segment::kSyn)) {
    end_stage(ends, connection);
    connection = {};
    connection.is_seen_whole = true;
  }
  connection.seen = now;
  const bool is_reply = !from_caller && !segment.data.empty() && !is_interim_reply(segment.data);
  const std::string_view data = from_caller ? new_data(connection, segment) : std::string_view();
  meet_calls(ends, connection, segment, from_caller, packet.is_incoming);
  // A stream between peers may flow only towards its caller.
  if (connection.stage == Stage::kPassing &&
      (data.empty() ? is_reply && !connection.is_spared && connection.is_callers_turn
                    : connection.is_callers_turn))
    meet_request(connection, segment, data, from_caller, packet.is_incoming);
  if (is_reply || !data.empty()) connection.is_callers_turn = is_reply;
  if (connection.stage == Stage::kAwaitingReply) {
    if (rules_.at(connection.fault).shape == MessageShape::kRepeat &&
        connection.request.size() < kRepeatedBytesMax)
      connection.request += data;
    if (is_reply) meet_reply(connection, segment);
  }
  if (connection.due) next_due_ = std::min(next_due_, *connection.due);
  connection.has_server_data = connection.has_server_data || is_reply;
  if (!from_caller &&
      (connection.stage == Stage::kAwaitingQuiet || connection.stage == Stage::kAwaitingClose))
    watch_server(ends, connection, segment);
  give_verdict(packet, ends, connection, segment, from_caller);
}

void Conversations::give_verdict(QueuedPacket packet, const Ends& ends, Connection& connection,
                                 const Segment& segment, bool from_caller) {
  if (connection.stage == Stage::kAwaitingClose) return actions_.drop(packet);
  if (connection.stage == Stage::kAnswered) {
    actions_.drop(packet);
    return answer(connection, segment, from_caller);
  }
  if ((connection.stage == Stage::kAwaitingQuiet && from_caller) ||
      (connection.stage == Stage::kHoldingReply && !from_caller && !segment.data.empty()) ||
      (connection.stage == Stage::kHolding &&
       (from_caller ? connection.holds_caller : connection.holds_server)))
    return connection.held.size() < kHeldPacketsMax ? connection.held.push_back(packet)
                                                    : actions_.drop(packet);
  const bool ends_it = segment.has(Segment::kFin | Segment::kReset);
  if (connection.stage == Stage::kCallerReset && (!from_caller || ends_it)) return actions_.drop(packet);
  if (connection.stage == Stage::kLosingReply && !from_caller && (ends_it || !segment.data.empty()))
    return actions_.drop(packet);
  actions_.accept(packet);
  if (connection.stage == Stage::kLosingReply && ends_it && !connection.due) end_stage(ends, connection);
}

}  // namespace ordeal::agent
