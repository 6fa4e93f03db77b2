#pragma once
// What a lock client asks of one server and what it hears, in two forms: steps for ordeal-node
// (docs/formats/node-api.md) and lines for a client program (docs/formats/system.md).

#include "common/kv_api.h"
#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::lock {

enum class Verb : std::uint8_t {
  // Of a lock server; `value` is the owner.
  kAcquire,  ///< answers the lock's counter
  kExtend,
  kRelease,
  kAdvance,  ///< the counter becomes at least `token`
  // Of the resource. Without a token it checks nothing.
  kRead,   ///< only with a token above all before it; a refusal answers the highest
  kWrite,  ///< only with the token of the last read
  // Of a lease record in a replicated store, if it is `expected`; a refusal answers what it is.
  kSwap,
  kErase,
};

/// "acquire", "extend", ...
[[nodiscard]] std::string_view to_text(Verb verb);

struct Request {
  Verb verb = Verb::kRead;
  Bytes key;
  Bytes value = {};
  std::int64_t token = 0;  ///< 0: none
  Duration ttl = {};
  std::optional<Bytes> expected = {};
};

struct Vote {
  enum class Kind : std::uint8_t {
    kYes,
    kNo,       ///< the server looked, and the condition did not hold
    kRefused,  ///< nothing happened, for another reason
    kUnknown,  ///< it may have happened, or happen yet
  };

  Kind kind = Kind::kUnknown;
  NodeId node = {};
  std::optional<Bytes> value = {};
  std::uint64_t version = 0;  ///< of a replicated store: the log index of the change
  std::string error = {};     ///< of the last two kinds
  NodeId leader = {};         ///< whom a refusal names

  [[nodiscard]] bool yes() const { return kind == Kind::kYes; }
  [[nodiscard]] bool answered() const { return yes() || kind == Kind::kNo; }
  /// `value` as a counter or token; 0 when it is none.
  [[nodiscard]] std::int64_t number() const;
};

[[nodiscard]] std::vector<kv::Step> to_steps(const Request& request);
[[nodiscard]] Vote read_node_answer(const std::vector<kv::Step>& steps, int status, std::string_view body);

[[nodiscard]] Bytes to_line(const Request& request, NodeId node, Duration timeout);
[[nodiscard]] Vote read_program_answer(std::string_view line);

}  // namespace ordeal::lock
