#include "nemesis/agent/messages/call_reader.h"

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal::agent {
namespace {

/// MySQL comes late, because a few bytes of the others can pass for one of its packets.
constexpr std::array kDecoderMakers = {
    make_postgres_decoder,         make_mongo_decoder, make_redis_decoder, make_mysql_decoder,
    make_compressed_mysql_decoder, make_tls_decoder};
/// A segment overtakes no more bytes than this at the start of a stream.
constexpr std::size_t kRewindBytesMax = 1 << 20;

}  // namespace

std::uint32_t CallReader::sequence_at(std::size_t at) const {
  return requests_.next().value() - static_cast<std::uint32_t>(bytes_.size() - at);
}

void CallReader::start_decoders(std::size_t at) {
  candidates_.resize(kDecoderMakers.size());
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    if (!candidates_[i].decoder) candidates_[i] = {kDecoderMakers.at(i)(), at};
  }
}

void CallReader::rewind(std::uint32_t sequence) {
  const std::uint32_t start = sequence_at(0);
  requests_.move_to(sequence);
  const std::string later = std::exchange(bytes_, {});
  requests_.take(start, later, bytes_);
  candidates_.clear();
}

void CallReader::trim() {
  std::size_t unneeded = bytes_.size();
  for (const Candidate& candidate : candidates_) {
    if (candidate.decoder) unneeded = std::min(unneeded, candidate.at);
  }
  bytes_.erase(0, unneeded);
  for (Candidate& candidate : candidates_) {
    if (candidate.decoder) candidate.at -= unneeded;
  }
}

void CallReader::advance(Candidate& candidate, std::vector<StreamCall>& calls) const {
  while (candidate.decoder && candidate.at < bytes_.size()) {
    const std::string_view rest = std::string_view(bytes_).substr(candidate.at);
    Decoded decoded = candidate.decoder->decode(rest);
    if (decoded.kind == Decoded::Kind::kIncomplete && rest.size() <= kMessageBytesMax) return;
    if (decoded.kind != Decoded::Kind::kMessage) {
      candidate = {};
      return;
    }
    if (decoded.call)
      calls.push_back(
          {*std::move(decoded.call), sequence_at(candidate.at) - static_cast<std::uint32_t>(decoded.lead)});
    candidate.at += decoded.size;
    candidate.has_read = true;
  }
}

std::vector<StreamCall> CallReader::take_request(const Segment& segment) {
  if (segment.has(Segment::kSyn)) {
    requests_.move_to(segment.sequence + 1);
    is_start_known_ = true;
  }
  if (segment.data.empty()) return {};
  if (!is_start_known_ && requests_.next() && is_before(segment.sequence, sequence_at(0)))
    rewind(segment.sequence);
  if (candidates_.empty()) start_decoders(0);
  requests_.take(segment.sequence + (segment.has(Segment::kSyn) ? 1 : 0), segment.data, bytes_);
  std::vector<StreamCall> calls;
  for (Candidate& candidate : candidates_) {
    advance(candidate, calls);
    if (calls.empty()) continue;
    for (Candidate& other : candidates_) {
      if (&other != &candidate) other = {};
    }
    is_identified_ = true;
    break;
  }
  is_start_known_ = is_start_known_ || is_identified_ || bytes_.size() > kRewindBytesMax;
  if (is_start_known_) trim();
  return calls;
}

bool CallReader::take_reply(const Segment& segment) {
  std::string reply;
  if (!segment.data.empty()) replies_.take(segment.sequence, segment.data, reply);
  if (reply.empty()) return false;
  is_start_known_ = true;
  // The server has bytes that did not come here. A FIN has a number too.
  const bool has_missed = requests_.next() && is_before(*requests_.next() + 1, segment.acknowledged);
  if (has_missed || !requests_.next()) requests_.move_to(segment.acknowledged);
  // A server does not answer half a message. But it may answer an earlier one of a pipeline.
  for (Candidate& candidate : candidates_) {
    if (has_missed || (!candidate.has_read && candidate.at < bytes_.size())) candidate = {};
  }
  const bool is_unread =
      has_missed || (!candidates_.empty() && std::ranges::none_of(candidates_, [](const Candidate& each) {
        return each.decoder != nullptr;
      }));
  if (is_unread) is_identified_ = false;
  if (!is_identified_) start_decoders(bytes_.size());
  trim();
  for (const Candidate& candidate : candidates_) {
    if (candidate.decoder) candidate.decoder->take_reply(reply);
  }
  return is_unread;
}

}  // namespace ordeal::agent
