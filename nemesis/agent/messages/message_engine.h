#pragma once
// Runs Conversations on the kernel's packet queues, in a thread of its own. If the agent dies, the queues
// have no reader, and the rules let all packets pass.

#include "nemesis/agent/links/packet_queue.h"
#include "nemesis/agent/messages/conversations.h"

#include <list>
#include <memory>
#include <mutex>
#include <thread>

namespace ordeal::agent {

class MessageEngine : private PacketActions {
 public:
  [[nodiscard]] static Result<std::unique_ptr<MessageEngine>> start();
  MessageEngine(PacketQueue incoming, PacketQueue outgoing);
  ~MessageEngine() override;

  void set_rules(std::map<std::string, MessageRule> rules, RemoteRuleSettings ports);
  /// As the API shows them.
  [[nodiscard]] boost::json::object counters(const std::string& fault);

 private:
  /// The second copy of a request, on its way.
  struct Copy {
    std::string fault;
    Ends ends;  ///< of the first
    os::Fd socket;
    std::string unsent;
    MonotonicTime until;
  };

  void serve();
  /// False: it is done.
  [[nodiscard]] bool advance(Copy& copy);
  void accept(QueuedPacket packet) override { queue_of(packet).accept(packet.id); }
  void drop(QueuedPacket packet) override { queue_of(packet).drop(packet.id); }
  void forge(const Segment& segment) override;
  void repeat(const std::string& fault, const Ends& ends, std::string request) override;
  [[nodiscard]] PacketQueue& queue_of(QueuedPacket packet) {
    return packet.is_incoming ? incoming_ : outgoing_;
  }

  std::mutex mutex_;  ///< for all but the last two
  PacketQueue incoming_;
  PacketQueue outgoing_;
  Conversations conversations_;
  std::list<Copy> copies_;
  os::Fd stop_;
  std::thread thread_;
};

}  // namespace ordeal::agent
