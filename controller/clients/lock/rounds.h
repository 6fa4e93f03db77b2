#pragma once
// How a lock client talks and waits. A round sends one request to the servers in parallel and collects their
// votes; a replicated store counts as one server. The algorithms above name what is to happen next, so they
// read in the order in which they run, and the whole stays a pure state machine. One round or wait at a time.

#include "common/client.h"
#include "controller/clients/lock/options.h"
#include "controller/clients/lock/wire.h"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace ordeal::lock {

/// One for each server that was asked, also for those that did not answer.
struct Votes {
  std::vector<Vote> all;
  std::size_t quorum = 1;

  [[nodiscard]] std::size_t count(Vote::Kind kind) const;
  [[nodiscard]] bool won() const { return count(Vote::Kind::kYes) >= quorum; }
  /// The nodes that said yes.
  [[nodiscard]] std::vector<NodeId> consenting() const;
  /// Why the round was not won: `if_no` when a server said no, else the error of one that failed.
  [[nodiscard]] std::string why_lost(std::string_view if_no) const;
};

class Rounds {
 public:
  using Next = std::function<void()>;
  using Counted = std::function<void(const Votes&)>;

  /// `options` must outlive this.
  explicit Rounds(const ClientOptions& options) : options_(options), contact_(options.home) {}

  /// Starts a step of the client. The references are used until the next call.
  void begin_step(MonotonicTime now, Rng& rng, ClientOutput& output);
  /// A reply, a closed connection or a timer; those of earlier rounds are ignored.
  void take(const ClientInput& input);

  void ask(Request request, Counted next);
  /// Of these servers alone. The quorum is still that of all.
  void ask(Request request, const std::vector<NodeId>& nodes, Counted next);
  void wait(Duration length, Next next);
  /// For a random part of the retry delay, so that clients who split the votes do not meet again.
  void back_off(Next next);
  /// Yields, so that a fault can strike here.
  void reach(HolderStage stage, Next next);

  [[nodiscard]] MonotonicTime now() const { return now_; }

 private:
  void send(NodeId node);
  void count(WireId id, Vote vote);
  void end_round();

  const ClientOptions& options_;
  MonotonicTime now_;
  Rng* rng_ = nullptr;
  ClientOutput* output_ = nullptr;

  NodeId contact_;  ///< of a replicated store: the node to ask
  WireId last_wire_;
  TimerId last_timer_;  ///< the only one that counts
  Next after_timer_;

  // The open round.
  Request request_;
  kv::Command command_;  ///< the same for our own nodes,
  Bytes body_;           ///< and as JSON
  std::map<WireId, NodeId> flights_;
  Votes votes_;
  bool decided_ = false;
  Counted after_round_;
};

}  // namespace ordeal::lock
