#pragma once
// Bounds the size of a reply. One small command can read a large value many times.
//
// The limit never changes what a command writes, because every release must apply a log entry alike. It only
// removes the results. A command has at least one step, so a reply without results is one that was too large.

#include "common/kv_api.h"

#include <cstddef>
#include <utility>
#include <variant>
#include <vector>

namespace ordeal::kv {

/// Bytes of all values in a reply. A forwarded reply must fit into one peer frame of 16 MiB.
inline constexpr std::size_t kAnswerSizeMax = 15 * kValueSizeMax;

/// Collects the results of one command.
class AnswerLimit {
 public:
  void add(StepResult result, Reply& reply) {
    if (const auto* plain = std::get_if<Bytes>(&result.value)) size_ += plain->size();
    if (const auto* list = std::get_if<std::vector<Bytes>>(&result.value)) {
      for (const Bytes& item : *list) size_ += item.size() + 4;  // Each element is encoded with its length.
    }
    if (size_ <= kAnswerSizeMax) return reply.results.push_back(std::move(result));
    reply.results.clear();
  }

  /// Reports a read without results as aborted, so that the client gets a definite error.
  void finish(const Command& command, Reply& reply) const {
    if (size_ > kAnswerSizeMax && command.read_only()) reply.code = ReplyCode::kAborted;
  }

 private:
  std::size_t size_ = 0;
};

}  // namespace ordeal::kv
