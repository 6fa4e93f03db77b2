#pragma once
// The client of a system that is not ours: an operation becomes one line of JSON for a client program, and
// the line that comes back is its outcome. docs/formats/system.md has both. Who carries the lines adds the
// members `id` and `nodes`, checks the id, and says WireClosed when the program died, hung or made no sense.

#include "common/client.h"

#include <cstdint>
#include <optional>
#include <string>

namespace ordeal {

/// The method of a request that is a line for the program of this client, not HTTP.
inline constexpr const char* kProgramLine = "LINE";
/// The examiner's request for the command `check`. A program of Ordeal's own answers it, whichever client the
/// system has.
inline constexpr const char* kRunCheck = "run-check";
inline constexpr const char* kCheckProgram = "command-check";

struct ProgramClientOptions {
  std::string program;      ///< who carries the lines keeps a program for each name
  std::string workload;     ///< told with each line: `read` means another thing of a set than of a register
  std::uint32_t nodes = 1;  ///< n1 to n<nodes>
  NodeId home{1};           ///< the node that a sticky client asks
  bool sticky = true;       ///< false: a node at random for each operation
  Duration operation_timeout = seconds(5);
  std::string key_prefix = {};  ///< put before each key, where another run's data may still be there
  /// Repeats an operation that certainly had no effect, at most once for each node.
  bool retry = false;
  bool retry_elsewhere = true;            ///< false: at the same node, where sessions depend on it
  Duration attempt_timeout = seconds(1);  ///< of a read that may be repeated
  /// The workload is the system's own, so no operation's name implies anything about its value.
  bool verbatim = false;
};

/// An answer's `error`, shortened. One that is not a text becomes its JSON. Empty if there is none.
[[nodiscard]] std::string error_in_answer(const Value& answer);
/// The member of an answer, and of its completion until that is recorded, that has the real requests.
inline constexpr const char* kCallsMember = "calls";
/// A list of maps of texts: `command`, `request` and `reply`. It is shortened, and nil if there are none.
[[nodiscard]] Value calls_in_answer(const Value& answer);
/// Whether an answer says by its `value` or `error` that a conditional operation did not take effect.
[[nodiscard]] bool says_not_applied(const Value& answer);

class ProgramClient : public Client {
 public:
  ProgramClient(ProcessId process, ProgramClientOptions options);

  ClientOutput on(Now now, Rng& rng, const ClientInput& input) override;

 private:
  struct Operation {
    Op op;
    NodeId node;
    WireId line;
    TimerId deadline;
    MonotonicTime end;  ///< of all attempts
    std::uint32_t attempts_max = 1;
    std::uint32_t attempts = 0;
  };

  void invoke(Now now, Rng& rng, const Invoke& input, ClientOutput& output);
  void send(Now now, ClientOutput& output);
  [[nodiscard]] ClientOutcome answer(const WireReply& reply) const;
  [[nodiscard]] ClientOutcome without_answer(OpType type, std::string error) const;
  void end(Now now, ClientOutcome outcome, ClientOutput& output);
  [[nodiscard]] Value with_prefix(const Value& key) const;
  [[nodiscard]] Value without_prefix(Value key) const;

  ProcessId process_;
  ProgramClientOptions options_;
  WireId last_wire_;
  TimerId last_timer_;
  std::optional<Operation> open_;
};

}  // namespace ordeal
