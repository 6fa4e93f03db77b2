#pragma once
// Updates and records in words, for the player and the log of messages.

#include "node/crdt/record.h"

#include <string>

namespace ordeal::crdt {

/// "x=3 at 22:13:21.180", "add 17 to s", "delete x".
[[nodiscard]] std::string change_text(const Change& change);

}  // namespace ordeal::crdt
