#include "nemesis/agent/messages/byte_stream.h"

namespace ordeal::agent {

void ByteStream::move_to(std::uint32_t sequence) {
  position_ += static_cast<std::int32_t>(sequence - next_.value_or(sequence));
  next_ = sequence;
}

void ByteStream::append(std::int64_t position, std::string_view data, std::string& bytes) {
  const auto known = static_cast<std::size_t>(position_ - position);
  if (known >= data.size()) return;
  bytes += data.substr(known);
  move_to(next_.value() + static_cast<std::uint32_t>(data.size() - known));
}

void ByteStream::take(std::uint32_t sequence, std::string_view data, std::string& bytes) {
  if (!next_) next_ = sequence;
  const std::int64_t position = position_ + static_cast<std::int32_t>(sequence - *next_);
  if (position <= position_) {
    append(position, data, bytes);
  } else if (bytes_ahead_ + data.size() <= kMessageBytesMax && ahead_[position].size() < data.size()) {
    bytes_ahead_ += data.size() - ahead_[position].size();
    ahead_[position] = data;
  }
  while (!ahead_.empty() && ahead_.begin()->first <= position_) {
    const auto first = ahead_.extract(ahead_.begin());
    bytes_ahead_ -= first.mapped().size();
    append(first.key(), first.mapped(), bytes);
  }
}

}  // namespace ordeal::agent
