#pragma once
// The clients of a run in virtual time, and its history. Their messages are never lost or late. They wait for
// a reply to the end of the run, so a node that has no idle client gets a new one.

#include "common/client.h"
#include "common/history.h"
#include "tools/ticks/node.h"
#include "tools/ticks/schedule.h"
#include "workloads/workload.h"

#include <deque>
#include <map>
#include <memory>

namespace ordeal::ticks {

class Clients {
 public:
  struct Operation {
    ProcessId process;
    std::size_t invoke = 0;               ///< in the history
    std::optional<std::size_t> complete;  ///< the same
    std::string request;                  ///< the body of its last message
    bool is_retried = false;
    bool is_refused = false;  ///< a node has said that it will never take effect
  };
  struct Request {
    std::string node;
    std::string line;
  };

  /// `own` is null unless the workload is the user's own.
  Clients(const Setup& setup, std::uint64_t seed, std::shared_ptr<env::PrintedOperations> own);

  /// The client that would take the next operation for this node.
  [[nodiscard]] ProcessId idle_client(NodeId node) const;
  /// Requires: there is a workload.
  void invoke(Duration now, NodeId node, Op op, bool is_final = false);
  /// Sends the operation's request once more. False if it has none, or was refused.
  bool retry(std::size_t operation, const std::string& node);
  /// For a message whose `dest` is a client's name.
  [[nodiscard]] std::optional<Violation> receive(Duration now, const std::string& from,
                                                 const Printed& message);
  /// Only the final reads have timeouts.
  [[nodiscard]] std::optional<Duration> next_timeout() const;
  void time_out(Duration now);

  [[nodiscard]] static std::string name_of(ProcessId process);
  [[nodiscard]] bool is_open(std::size_t operation) const { return !operations[operation].complete; }
  [[nodiscard]] bool has_run_out() const { return own_operations && own_operations->ran_out; }

  std::unique_ptr<Workload> workload;  ///< null: the run has none
  std::shared_ptr<const env::PrintedOperations> own_operations;
  Rng rng;  ///< for the workload
  History history;
  std::vector<Operation> operations;
  std::deque<Request> requests;  ///< that no node has got yet

 private:
  struct Slot {
    std::unique_ptr<Client> client;
    NodeId home;
    std::optional<std::size_t> operation;  ///< the open one, or one whose outcome is unknown
    bool is_final = false;
    std::int64_t last_id = 0;
    WireId wire;
    std::optional<TimerRequest> timer;
  };

  void step(Duration now, Slot& slot, const ClientInput& input);
  void record(Duration now, Op op);

  const Setup& setup_;
  std::map<std::string, Slot> slots_;  ///< by name
};

/// For a line of the history, if the reply of `node` that it records breaks the protocol.
[[nodiscard]] std::optional<Violation> check_reply(const std::string& node, const Op& op);
/// For a message to a client that lacks `in_reply_to`.
[[nodiscard]] Violation answers_nothing(const std::string& from, const std::string& to,
                                        const std::string& line);

}  // namespace ordeal::ticks
