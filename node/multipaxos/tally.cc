#include "node/multipaxos/tally.h"

#include <algorithm>
#include <bit>

namespace ordeal::multipaxos {

std::uint64_t Tally::known_bit(NodeId node) const {
  const auto seat = std::find(seats_.begin(), seats_.end(), node);
  return seat == seats_.end() ? 0 : std::uint64_t{1} << (seat - seats_.begin());
}

std::uint64_t Tally::bit(NodeId node) {
  const std::uint64_t known = known_bit(node);
  if (known != 0 || seats_.size() == 64) return known;
  seats_.push_back(node);
  return known_bit(node);
}

std::size_t Tally::count(std::uint64_t answers, const Members& members) const {
  std::uint64_t voters = 0;
  for (const NodeId voter : members.voters) {
    if (identity_->counts(members.folders, voter)) voters |= known_bit(voter);
  }
  return static_cast<std::size_t>(std::popcount(answers & voters));
}

bool Tally::leads(const Members& members, QuorumRule rule) const {
  return count(promises_, members) >= promise_quorum(members.voters.size(), rule);
}

void Tally::proposed(LogIndex last) {
  while (first_ + open_.size() <= last) open_.push_back(0);
}

void Tally::accepted(NodeId node, LogIndex first, LogIndex last) {
  if (open_.empty()) return;
  first = std::max(first, first_);
  last = std::min(last, first_ + (open_.size() - 1));
  const std::uint64_t voice = bit(node);
  for (; first <= last; ++first) open_[first - first_] |= voice;
}

bool Tally::oldest_is_chosen(const Members& members, QuorumRule rule) const {
  return !open_.empty() && count(open_.front(), members) >= accept_quorum(members.voters.size(), rule);
}

void Tally::close(LogIndex chosen) {
  while (!open_.empty() && first_ <= chosen) {
    open_.pop_front();
    ++first_;
  }
  if (open_.empty()) first_ = std::max(first_, chosen + 1);
}

void Tally::forget(NodeId node) {
  const std::uint64_t others = ~known_bit(node);
  promises_ &= others;
  for (std::uint64_t& acceptances : open_) acceptances &= others;
}

}  // namespace ordeal::multipaxos
