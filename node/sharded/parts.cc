#include "node/sharded/parts.h"

#include "common/prng.h"
#include "node/kv/codec.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace ordeal::sharded {

NodeId home_of(std::string_view key, std::span<const NodeId> shards) {
  return shards[stable_hash(key) % shards.size()];
}

Parts::Parts(const kv::Command& command, std::span<const NodeId> shards, Split split) {
  std::vector<std::size_t> order(command.steps.size());
  std::iota(order.begin(), order.end(), 0);
  if (split == Split::kByStep)
    std::stable_partition(order.begin(), order.end(),
                          [&](std::size_t step) { return command.steps[step].expected.has_value(); });
  std::vector<kv::Command> commands;
  part_of_step_.resize(order.size());
  for (const std::size_t index : order) {
    const kv::Step& step = command.steps[index];
    const NodeId home = home_of(step.key, shards);
    const auto found = split == Split::kByHome ? std::ranges::find(parts_, home, &Part::home) : parts_.end();
    const auto part = static_cast<std::size_t>(found - parts_.begin());
    if (part == parts_.size()) {
      parts_.push_back({home, {}});
      commands.emplace_back();
    }
    commands[part].steps.push_back(step);
    part_of_step_[index] = part;
  }
  for (std::size_t part = 0; part < parts_.size(); ++part) parts_[part].command = kv::encode(commands[part]);
  replies_.resize(parts_.size());
}

Parts::Parts(std::vector<Part> parts) : parts_(std::move(parts)), replies_(parts_.size()) {}

bool Parts::has_all_replies() const {
  return std::ranges::count(replies_, Bytes()) == 0;
}

kv::Reply Parts::join() const {
  std::vector<kv::Reply> replies;
  for (const Bytes& bytes : replies_) {
    Result<kv::Reply> reply = kv::decode_reply(bytes);
    replies.push_back(reply.ok() ? *std::move(reply) : kv::Reply());
  }
  std::vector<std::size_t> used(replies.size());
  kv::Reply joined;
  for (const std::size_t part : part_of_step_) {
    kv::Reply& reply = replies[part];
    if (!has_reply(part)) reply.results.push_back({true, {}, {}});
    if (used[part] == reply.results.size()) {
      // The home has refused its part, or the results are too large to send. Nothing may take effect then.
      joined.code = reply.code == kv::ReplyCode::kInvalid ? reply.code : kv::ReplyCode::kAborted;
      joined.results.clear();
      break;
    }
    joined.results.push_back(std::move(reply.results[used[part]++]));
    if (joined.results.back().ok) continue;
    joined.code = kv::ReplyCode::kAborted;
    break;
  }
  return joined;
}

}  // namespace ordeal::sharded
