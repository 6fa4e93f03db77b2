#include "node/raft/message.h"

#include "common/fields.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

namespace ordeal::raft {

namespace {

constexpr std::uint8_t kWireVersion = 1;
/// No cluster lives long enough to get there; beyond, terms and indexes could overflow.
constexpr std::uint64_t kNumberMax = UINT64_MAX / 2;

/// The fields of each type, in the order of its binary form.
struct Layout {
  static auto of(PreVoteRequest& m) { return std::tie(m.candidate_term, m.last_index, m.last_term); }
  static auto of(PreVoteReply& m) { return std::tie(m.candidate_term, m.granted); }
  static auto of(VoteRequest& m) { return std::tie(m.last_index, m.last_term, m.transfer); }
  static auto of(VoteReply& m) { return std::tie(m.granted); }
  static auto of(Entry& e) { return std::tie(e.term, e.kind, e.data); }
  static auto of(Append& m) { return std::tie(m.prev_index, m.prev_term, m.commit, m.chain, m.entries); }
  static auto of(AppendReply& m) { return std::tie(m.accepted, m.prev_index, m.index, m.term); }
  static auto of(Heartbeat& m) { return std::tie(m.commit, m.round, m.sent_at); }
  static auto of(HeartbeatReply& m) { return std::tie(m.round, m.sent_at, m.verified); }
  static auto of(CommitNotice& m) { return std::tie(m.commit); }
  static auto of(SnapshotPart& m) { return std::tie(m.id, m.start, m.offset, m.bytes, m.crc, m.last); }
  static auto of(SnapshotReply& m) { return std::tie(m.id, m.done, m.offset, m.match); }
  static auto of(ReadIndexRequest& m) { return std::tie(m.number); }
  static auto of(ReadIndexReply& m) { return std::tie(m.number, m.confirmed, m.index); }
  static auto of(Forward::Item& i) { return std::tie(i.id, i.command); }
  static auto of(Forward& m) { return std::tie(m.incarnation, m.number, m.items); }
  static auto of(ForwardReplies::Item& i) { return std::tie(i.id, i.refused, i.reply); }
  static auto of(ForwardReplies& m) { return std::tie(m.leader, m.items); }

  static void put(Encoder& out, NodeId node) { out.u32(node.value()); }
  static void get(Decoder& in, NodeId& node) { node = NodeId(in.u32()); }
  static void put(Encoder& out, const LogStart& start) { encode(out, start); }
  static void get(Decoder& in, LogStart& start) { start = decode_log_start(in); }

  static bool is_sound(const Entry& e) {
    switch (e.kind) {
      case EntryKind::kNoOp:
        return e.data.empty();
      case EntryKind::kCommand:
        return !e.data.empty();
      case EntryKind::kConfiguration:
        return decode_configuration(std::string_view(e.data)).has_value();
    }
    return false;
  }
  static bool is_sound(const Append& m) {
    return m.prev_index.value() <= kNumberMax && std::ranges::is_sorted(m.entries, {}, &Entry::term) &&
           (m.entries.empty() || m.entries.front().term >= m.prev_term);
  }
  static bool is_sound(const LogStart& start) { return start.index.value() <= kNumberMax; }
  static bool is_sound(const Forward::Item& i) { return !i.command.empty(); }
  static bool is_sound(const ForwardReplies::Item& i) { return i.refused <= RefusalCode::kTimeout; }
};

using Codec = FieldCodec<Layout>;

void put_envelope(Encoder& out, std::uint8_t kind, Term term) {
  out.u8(kWireVersion);
  out.u8(kind);
  out.id(term);
}

}  // namespace

template <class Body>
Bytes encode(Term term, const Body& body) {
  Encoder out;
  put_envelope(out, kIndexIn<Body, MessageBody>, term);
  Codec::put(out, body);
  return std::move(out).take();
}
template Bytes encode(Term term, const PreVoteRequest& body);
template Bytes encode(Term term, const PreVoteReply& body);
template Bytes encode(Term term, const VoteRequest& body);
template Bytes encode(Term term, const VoteReply& body);
template Bytes encode(Term term, const Append& body);
template Bytes encode(Term term, const AppendReply& body);
template Bytes encode(Term term, const Heartbeat& body);
template Bytes encode(Term term, const HeartbeatReply& body);
template Bytes encode(Term term, const CommitNotice& body);
template Bytes encode(Term term, const SnapshotPart& body);
template Bytes encode(Term term, const SnapshotReply& body);
template Bytes encode(Term term, const TimeoutNow& body);
template Bytes encode(Term term, const ReadIndexRequest& body);
template Bytes encode(Term term, const ReadIndexReply& body);
template Bytes encode(Term term, const Forward& body);
template Bytes encode(Term term, const ForwardReplies& body);

Bytes encode(const Message& message) {
  return std::visit([&](const auto& body) { return encode(message.term, body); }, message.body);
}

std::optional<Message> decode_message(std::string_view payload) {
  Decoder in(payload);
  if (in.u8() != kWireVersion) return std::nullopt;
  const std::size_t kind = in.u8();
  Message message;
  message.term = in.id<Term>();
  Codec::get_alternative(in, kind, message.body);
  if (!in.finished() || message.term.value() > kNumberMax) return std::nullopt;
  if (auto* append = std::get_if<Append>(&message.body)) {
    LogIndex index = append->prev_index;
    for (Entry& entry : append->entries) entry.index = ++index;
  }
  return message;
}

void AppendWriter::add(const Entry& entry) {
  Codec::put(entries_, entry);
  ++count_;
}

Bytes AppendWriter::finish(Chain chain) && {
  Encoder out;
  put_envelope(out, kIndexIn<Append, MessageBody>, term_);
  Codec::put(out, prev_index_, prev_term_, commit_, chain, count_);
  out.raw(entries_.data());
  return std::move(out).take();
}

std::span<const std::string_view> kind_names() {
  static constexpr std::array<std::string_view, std::variant_size_v<MessageBody>> kNames = {
      "pre-vote-request", "pre-vote-reply", "vote-request",       "vote-reply",       "append",
      "append-reply",     "heartbeat",      "heartbeat-reply",    "commit-notice",    "snapshot-part",
      "snapshot-reply",   "timeout-now",    "read-index-request", "read-index-reply", "forward",
      "forward-replies"};
  return kNames;
}

std::string_view kind_name(const MessageBody& body) {
  return kind_names()[body.index()];
}

}  // namespace ordeal::raft
