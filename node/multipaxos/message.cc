#include "node/multipaxos/message.h"

#include "common/fields.h"

#include <algorithm>
#include <array>
#include <functional>
#include <tuple>
#include <utility>

namespace ordeal::multipaxos {

namespace {

constexpr std::uint8_t kWireVersion = 1;
/// No cluster lives long enough to get there; beyond, rounds and indexes could overflow.
constexpr std::uint64_t kNumberMax = UINT64_MAX / 2;

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(Ballot& b) { return std::tie(b.round, b.node); }
  static auto of(Survey& m) { return std::tie(m.number, m.chosen); }
  static auto of(SurveyReply& m) { return std::tie(m.number, m.willing, m.chosen); }
  static auto of(Prepare& m) { return std::tie(m.from, m.transfer, m.known, m.known_to); }
  static auto of(Accepted& a) { return std::tie(a.index, a.ballot, a.kind, a.data); }
  static auto of(Promise& m) { return std::tie(m.from, m.first, m.chosen, m.next, m.slots, m.follows); }
  static auto of(Accept::Value& v) { return std::tie(v.kind, v.data); }
  static auto of(Accept& m) { return std::tie(m.chosen, m.first, m.values); }
  static auto of(AcceptReply& m) { return std::tie(m.first, m.last); }
  static auto of(Heartbeat& m) { return std::tie(m.chosen, m.chain, m.round, m.sent_at); }
  static auto of(HeartbeatReply& m) { return std::tie(m.round, m.sent_at, m.received, m.accepted, m.chosen); }
  static auto of(ChosenNotice& m) { return std::tie(m.chosen); }
  static auto of(LearnRequest& m) { return std::tie(m.from, m.snapshot, m.offset); }
  static auto of(Lesson& m) { return std::tie(m.chosen, m.slots); }
  static auto of(SnapshotPart& m) { return std::tie(m.id, m.start, m.offset, m.bytes, m.crc, m.last); }
  static auto of(Forward::Item& i) { return std::tie(i.id, i.read, i.command); }
  static auto of(Forward& m) { return std::tie(m.incarnation, m.number, m.items); }
  static auto of(ForwardReplies::Item& i) { return std::tie(i.id, i.refused, i.reply); }
  static auto of(ForwardReplies& m) { return std::tie(m.leader, m.items); }

  static void put(Encoder& out, NodeId node) { out.u32(node.value()); }
  static void get(Decoder& in, NodeId& node) { node = NodeId(in.u32()); }
  static void put(Encoder& out, const LogStart& start) { encode(out, start); }
  static void get(Decoder& in, LogStart& start) { start = decode_log_start(in); }

  static bool is_sound(LogIndex index) { return index.value() <= kNumberMax; }
  static bool is_sound(const Prepare& m) { return m.from > LogIndex(); }
  static bool is_sound(const Accepted& a) {
    return a.index > LogIndex() && !a.ballot.none() && multipaxos::is_sound(a.kind, a.data);
  }
  /// Indexes rise.
  static bool is_sound(const std::vector<Accepted>& slots) {
    return std::ranges::adjacent_find(slots, std::greater_equal(), &Accepted::index) == slots.end();
  }
  static bool is_sound(const Accept::Value& v) { return multipaxos::is_sound(v.kind, v.data); }
  static bool is_sound(const Accept& m) { return m.first > LogIndex() && !m.values.empty(); }
  static bool is_sound(const LearnRequest& m) { return m.from > LogIndex(); }
  /// Its slots are consecutive, and chosen.
  static bool is_sound(const Lesson& m) {
    return m.slots.empty() || (m.slots.back().index - m.slots.front().index == m.slots.size() - 1 &&
                               m.slots.back().index <= m.chosen);
  }
  static bool is_sound(const SnapshotPart& m) { return is_sound(m.start.index) && m.id != SnapshotId(); }
  static bool is_sound(const Forward::Item& i) { return !i.command.empty(); }
  static bool is_sound(const ForwardReplies::Item& i) { return i.refused <= RefusalCode::kTimeout; }
};

using Codec = FieldCodec<Layout>;

void put_envelope(Encoder& out, std::uint8_t kind, const Ballot& ballot) {
  out.u8(kWireVersion);
  out.u8(kind);
  encode(out, ballot);
}

}  // namespace

template <class Body>
Bytes encode(const Ballot& ballot, const Body& body) {
  Encoder out;
  put_envelope(out, kIndexIn<Body, MessageBody>, ballot);
  Codec::put(out, body);
  return std::move(out).take();
}
template Bytes encode(const Ballot& ballot, const Survey& body);
template Bytes encode(const Ballot& ballot, const SurveyReply& body);
template Bytes encode(const Ballot& ballot, const Prepare& body);
template Bytes encode(const Ballot& ballot, const Promise& body);
template Bytes encode(const Ballot& ballot, const Preempted& body);
template Bytes encode(const Ballot& ballot, const Accept& body);
template Bytes encode(const Ballot& ballot, const AcceptReply& body);
template Bytes encode(const Ballot& ballot, const Heartbeat& body);
template Bytes encode(const Ballot& ballot, const HeartbeatReply& body);
template Bytes encode(const Ballot& ballot, const ChosenNotice& body);
template Bytes encode(const Ballot& ballot, const LearnRequest& body);
template Bytes encode(const Ballot& ballot, const Lesson& body);
template Bytes encode(const Ballot& ballot, const SnapshotPart& body);
template Bytes encode(const Ballot& ballot, const TakeOver& body);
template Bytes encode(const Ballot& ballot, const Forward& body);
template Bytes encode(const Ballot& ballot, const ForwardReplies& body);

Bytes encode(const Message& message) {
  return std::visit([&](const auto& body) { return encode(message.ballot, body); }, message.body);
}

std::optional<Message> decode_message(std::string_view payload) {
  Decoder in(payload);
  if (in.u8() != kWireVersion) return std::nullopt;
  const std::size_t kind = in.u8();
  Message message;
  message.ballot = decode_ballot(in);
  Codec::get_alternative(in, kind, message.body);
  if (!in.finished() || message.ballot.round > kNumberMax) return std::nullopt;
  return message;
}

void AcceptWriter::add(const Entry& entry) {
  Codec::put(values_, entry.kind, entry.data);
  ++count_;
}

Bytes AcceptWriter::finish() && {
  Encoder out;
  put_envelope(out, kIndexIn<Accept, MessageBody>, ballot_);
  Codec::put(out, chosen_, first_, count_);
  out.raw(values_.data());
  return std::move(out).take();
}

std::span<const std::string_view> kind_names() {
  static constexpr std::array<std::string_view, std::variant_size_v<MessageBody>> kNames = {
      "survey",        "survey-reply", "prepare",         "promise",        "preempted",     "accept",
      "accept-reply",  "heartbeat",    "heartbeat-reply", "chosen-notice",  "learn-request", "lesson",
      "snapshot-part", "take-over",    "forward",         "forward-replies"};
  return kNames;
}

std::string_view kind_name(const MessageBody& body) {
  return kind_names()[body.index()];
}

}  // namespace ordeal::multipaxos
