#pragma once
// A lab's script as data. In each scenario, Ordeal plays the clients and some of the nodes, and the student's
// program plays the other nodes. A message is one map: its body, with `src` and `dest` added.

#include "common/time.h"
#include "common/value.h"
#include "common/yaml/document.h"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace ordeal::learn::script {

inline constexpr const char* kSeedVariable = "$seed";
/// Far more than any timer of a lab, so that a busy machine fails nobody.
inline constexpr Duration kPatience = seconds(5);

struct Send {
  Value message;
  Value reply;       ///< a pattern; nil: do not wait for one
  Value retry;       ///< a reply like this is not wrong yet, so ask again
  Value end_if;      ///< a reply like this shows that the rest of the scenario does not apply
  Duration lasting;  ///< keep asking for this long
  Duration within = kPatience;
};

struct Expect {
  Value pattern;
  std::uint32_t count = 1;
  Duration within = kPatience;
  bool or_end = false;  ///< without these messages, the rest of the scenario does not apply
};

/// Holds to the end of the scenario.
struct Never {
  Value pattern;
  Value after;  ///< nil: from now on
};

/// Tells the peers how to reply from now on. The latest that matches applies.
struct Answer {
  Value pattern;
  Value body;  ///< nil: no reply
};

struct Restart {
  Value nodes;
};

struct Partition {
  Value side;
};

/// What happens to messages between nodes.
struct Packets {
  std::uint32_t loss = 0;       ///< percent
  std::uint32_t duplicate = 0;  ///< percent
  Duration delay;
  Duration jitter;
};

/// Sends the matching messages between nodes once more, as a network may.
struct Repeat {
  Value pattern;
};

struct Wait {
  Duration time;
};

struct Action {
  std::variant<Send, Expect, Never, Answer, Restart, Partition, Packets, Repeat, Wait> verb;
  std::string rule;  ///< the sentence that a student sees if it fails
};

struct Scenario {
  std::string name;
  std::vector<std::string> nodes = {"n1"};  ///< the student's
  std::vector<std::string> peers;           ///< Ordeal's
  std::vector<Action> actions;
};

[[nodiscard]] bool is_client_name(const std::string& name);

/// Throws as the readers of common/yaml/fields.h do.
[[nodiscard]] Scenario read_scenario(const YamlNode& node, const std::string& path);

}  // namespace ordeal::learn::script
