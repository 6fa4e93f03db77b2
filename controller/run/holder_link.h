#pragma once
// The run loop's end of a lock client that is a process of its own, a *holder*
// (controller/systems/holder_process.h). Each question is a line of JSON and gets one answer:
//
//   {"process", "seed", "f", "key", "value"}   begin an operation
//   {}                                         go on from the stage
//
//   {"stage"}                                  the holder waits there, so that a fault can catch it
//   {"type", "value", "error", "extra"}        the outcome
//
// No instant crosses the link. The run loop stamps an invocation before the holder hears of it and a
// completion after the holder gave it, so the history stays on one true clock, and a hold in it is never
// longer than it was.

#include "common/client.h"
#include "common/result.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal {

/// Its requests go to the endpoint `holder`.
[[nodiscard]] std::unique_ptr<Client> make_holder_link(NodeId holder);

// The holder's end.

struct HolderQuestion {
  std::optional<Op> invoke;  ///< none: go on
  std::uint64_t seed = 0;    ///< of what the operation draws
};
[[nodiscard]] Result<HolderQuestion> parse_holder_question(std::string_view line);
[[nodiscard]] std::string holder_answer(HolderStage stage);
[[nodiscard]] std::string holder_answer(const ClientOutcome& outcome);

}  // namespace ordeal
