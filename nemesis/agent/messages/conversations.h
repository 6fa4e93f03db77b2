#pragma once
// Decides the fate of each packet that a fault on messages may concern. It is not a proxy: it lets packets
// pass, holds or drops them, and forges a few. So it reaches connections that were open before, and changes
// nothing in those that it does not strike. Pure.
//
// A request is what the caller sends first, or after data of the server. Its reply is the server's next data.
// A fault that chooses a call to a database does not go by that, but by the calls that CallReader finds.

#include "nemesis/agent/messages/call_reader.h"
#include "nemesis/agent/messages/message_rule.h"
#include "nemesis/agent/remotes/remote_rules.h"

#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::agent {

struct QueuedPacket {
  bool is_incoming = false;
  std::uint32_t id = 0;
};

/// The caller and the server.
using Ends = std::pair<SocketAddress, SocketAddress>;

class PacketActions {
 public:
  PacketActions() = default;
  PacketActions(const PacketActions&) = delete;
  PacketActions& operator=(const PacketActions&) = delete;
  virtual ~PacketActions() = default;

  virtual void accept(QueuedPacket packet) = 0;
  virtual void drop(QueuedPacket packet) = 0;
  virtual void forge(const Segment& segment) = 0;
  /// Sends the request on a connection of its own, and counts it in `struck` of that fault once it is sent.
  /// Call `end_repeat` when it is answered or has failed.
  virtual void repeat(const std::string& fault, const Ends& ends, std::string request) = 0;
};

class Conversations {
 public:
  /// A reset waits so long, because what TLS or HTTP/2 sends first may come before the request has arrived.
  static constexpr Duration kResetAfter = milliseconds(50);
  /// The server is reset this much later than its caller, because its first data may be only a control frame.
  static constexpr Duration kServerWorks = seconds(1);
  /// How long a server must be quiet before it is asked to close a connection whose beginning was not seen.
  static constexpr Duration kQuietFor = milliseconds(200);

  explicit Conversations(PacketActions& actions) : actions_(actions) {}

  /// By the ids of the faults. Those that stay keep their counts. What the others held is let go.
  /// If the hold of a call gains `reply`, the call passes, and its reply is held instead. `ports` tells who
  /// has called whom.
  void set_rules(std::map<std::string, MessageRule> rules, RemoteRuleSettings ports = {});
  /// Lets the first reply go. Before, the copy could be served after its caller has gone on.
  void end_repeat(const std::string& fault, const Ends& ends);
  [[nodiscard]] std::map<std::string, MessageRule>& rules() { return rules_; }

  /// Each packet gets exactly one verdict, now or later.
  void take(QueuedPacket packet, std::string_view bytes, MonotonicTime now);
  /// Gives when to call it again.
  [[nodiscard]] MonotonicTime run_due(MonotonicTime now);

 private:
  enum class Stage : std::uint8_t {
    kPassing,
    kAwaitingReply,  ///< to a request that was chosen
    kLosingReply,    ///< nothing of the server reaches the caller any more
    kHolding,
    // TCP sends nothing new after a timeout, so the calls behind a held one show only once the server has
    // acknowledged it. In this stage it has, but its reply is held. So no new call can be a reaction to that.
    kHoldingReply,
    kCallerReset,  ///< after a lost reply. The server does not know yet.
    // Our own reply must not be taken for that to an earlier request. So it waits until the server has closed
    // the connection without any more data.
    kAwaitingQuiet,
    kAwaitingClose,
    kAnswered,  ///< we have answered in the server's place
  };
  struct Connection {
    Stage stage = Stage::kPassing;
    std::string fault = {};  ///< unless it is passing
    MonotonicTime seen = {};
    std::optional<MonotonicTime> due = {};          ///< the end of the stage
    bool is_callers_turn = true;                    ///< its next new data is a request
    bool is_spared = false;                         ///< the last request was one that no fault applies to
    std::optional<std::uint32_t> request_end = {};  ///< of what the caller has sent
    std::uint32_t reply_start = 0;                  ///< of the lost reply or of our own
    std::uint32_t request_start = 0;                ///< of the request that we answer
    bool is_seen_whole = false;                     ///< since its SYN
    bool has_server_data = false;
    bool is_reply_whole = false;  ///< the lost one, so the server's work is done
    bool is_handshake_unfinished = false;
    bool pipelines = false;  ///< then our own reply could be taken for that to an earlier request
    bool holds_caller = false;
    bool holds_server = false;
    std::vector<QueuedPacket> held = {};
    std::string request = {};                 ///< to be repeated
    std::unique_ptr<CallReader> reader = {};  ///< null: no fault on calls covers it
  };
  struct HeldDatagram {
    QueuedPacket packet;
    std::string fault;
    std::optional<MonotonicTime> due;
  };

  void take_datagram(QueuedPacket packet, const Segment& datagram, MonotonicTime now);
  void take_segment(QueuedPacket packet, const Segment& segment, bool from_caller, MonotonicTime now);
  /// Gives what the caller sends for the first time.
  static std::string_view new_data(Connection& connection, const Segment& segment);
  /// Lists the calls that this segment completes, and holds it if one of them is chosen.
  void meet_calls(const Ends& ends, Connection& connection, const Segment& segment, bool from_caller,
                  bool is_incoming);
  void meet_call(const std::string& fault, Connection& connection, const Segment& segment,
                 const StreamCall& call);
  /// Moves the connections that this fault holds on to kHoldingReply.
  void pass_held_call(const std::string& fault);
  /// Begins the stage that the fault's shape has for a chosen request.
  void strike(const std::string& fault, Connection& connection, const Segment& segment);
  void meet_request(Connection& connection, const Segment& segment, std::string_view data, bool from_caller,
                    bool is_incoming);
  void meet_reply(Connection& connection, const Segment& segment);
  void answer(const Connection& connection, const Segment& segment, bool from_caller);
  void close_server(const Ends& ends, Connection& connection);
  /// Moves on from kAwaitingQuiet or kAwaitingClose.
  void watch_server(const Ends& ends, Connection& connection, const Segment& segment);
  void give_verdict(QueuedPacket packet, const Ends& ends, Connection& connection, const Segment& segment,
                    bool from_caller);
  void time_out(const Ends& ends, Connection& connection, MonotonicTime now);
  void end_stage(const Ends& ends, Connection& connection);

  PacketActions& actions_;
  std::map<std::string, MessageRule> rules_;
  RemoteRuleSettings ports_;
  std::map<Ends, Connection> connections_;
  std::set<SocketAddress> databases_;  ///< the servers to which a call was read. It only grows
  std::list<HeldDatagram> datagrams_;
  MonotonicTime next_due_;
};

}  // namespace ordeal::agent
