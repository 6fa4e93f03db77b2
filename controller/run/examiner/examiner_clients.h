#pragma once
// The examiner's own clients. Each keeps to one node, sends a request once, and has no client policies, so
// that an answer says something about that node. A node gets a further client while its others wait.

#include "common/op_errors.h"
#include "controller/run/client_pool.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace ordeal {

class ExaminerClients {
 public:
  enum class Purpose : std::uint8_t {
    kProbe,   ///< the workload's probe, which changes nothing that is checked, and is not in the history
    kDrawn,   ///< an operation like those of the load
    kFinal,   ///< a final read
    kDamage,  ///< a read through a damaged node, of which the workload knows nothing
    kUnread,  ///< the same, at the end of a round
  };
  struct Request {
    Op op;  ///< f, key, value and extra
    NodeId node;
    Purpose purpose = Purpose::kProbe;
    Duration timeout;
    std::size_t tag = 0;  ///< for whoever sends it
    // Set by `send`.
    MonotonicTime sent = {};
    bool is_recorded = false;
  };
  struct Reply {
    Request request;
    Op completion;
  };
  /// Appends an event of any request but a probe to the history.
  using Record = std::function<void(Op event, bool final)>;

  static constexpr std::uint32_t kPerNodeMax = 4;

  /// The pool must outlive this.
  ExaminerClients(ClientPool& pool, Record record) : pool_(pool), record_(std::move(record)) {}

  /// The process that will send the node's next request.
  [[nodiscard]] ProcessId next_process(NodeId node) { return pool_.process(free_slot(node)); }
  void send(Request request, Now now, RunOutput& output);
  /// Later requests are not in the history, because nobody reads what they change.
  void stop_recording() { records_ = false; }

  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return open_.contains(slot); }
  void ended(ClientPool::Ended ended);
  /// Those that came since the last call, in order.
  [[nodiscard]] std::vector<Reply> take_replies() { return std::exchange(replies_, {}); }
  /// Ends the open requests with an unknown outcome. Nothing can be sent afterwards.
  void abandon(RunOutput& output);

  [[nodiscard]] std::vector<Op> open_requests() const;
  [[nodiscard]] bool is_idle() const { return open_.empty(); }
  [[nodiscard]] std::uint32_t count_open(NodeId node, Duration timeout_min = {}) const;

 private:
  [[nodiscard]] ClientPool::Slot free_slot(NodeId node);
  void record(Op event, const Request& request);

  ClientPool& pool_;
  Record record_;
  bool records_ = true;
  std::map<NodeId, std::vector<ClientPool::Slot>> slots_;
  std::map<ClientPool::Slot, Request> open_;
  std::vector<Reply> replies_;
};

}  // namespace ordeal
