#pragma once
// The JSON of POST /v1/txn (docs/formats/node-api.md): what to send, and what an answer means for the outcome
// of the operation. The error table of that page is in kv_wire.cc, row by row.

#include "common/kv_api.h"
#include "common/time.h"
#include "common/value.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// The body of a request. `timeout` tells the node how long the client will wait for the answer.
[[nodiscard]] Bytes encode_transaction(const kv::Command& command, std::optional<Duration> timeout = {});

enum class KvAnswerKind : std::uint8_t {
  kDone,        ///< committed
  kNotMatched,  ///< a step was not ok, such as a cas that did not match: nothing took effect
  kDefinite,    ///< refused: nothing happened and nothing will
  kIndefinite,  ///< it may have happened or happen yet; also every answer that is not in the table or not
                ///< readable
};

/// What a step answers (kv::StepResult).
struct KvFound {
  Value value;
  std::uint64_t version = 0;
};

struct KvAnswer {
  KvAnswerKind kind = KvAnswerKind::kIndefinite;
  std::vector<KvFound> found;  ///< of each step, or up to the one that was not ok; of the first two kinds
  std::string error;           ///< the code of the table, or what is wrong with the answer
  NodeId leader;               ///< whom a refusal names as leader; kNoNode when none
  bool try_elsewhere = false;  ///< another node, or this one later, may well do it
  std::string token = {};      ///< for the next command; empty: the protocol gives none
};

/// `steps` are those that were sent.
[[nodiscard]] KvAnswer decode_answer(const std::vector<kv::Step>& steps, int status, std::string_view body);

}  // namespace ordeal
