#pragma once
// The kernel's side of the packet engine: packets that a rule sends to an NFQUEUE, what becomes of each, and
// a raw socket for second copies. Speaks the kernel's netlink protocol itself: the usual library for it is
// under the GPL.

#include "common/result.h"
#include "os/fd.h"

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace ordeal::agent {

/// Of the rules too. Nobody else in the node's network namespace should use it.
inline constexpr std::uint16_t kQueueNumber = 7118;
/// Those of messages/. The one before them must have no reader.
inline constexpr std::uint16_t kIncomingMessagesQueue = kQueueNumber + 2;
inline constexpr std::uint16_t kOutgoingMessagesQueue = kQueueNumber + 3;
/// Second copies carry it, so that they do not come to the queue again.
inline constexpr std::uint32_t kCopyMark = 0x4f52;

class PacketQueue {
 public:
  /// `id` names the packet until a verdict is given. The bytes last as long as the call.
  using Arrived = std::function<void(std::uint32_t id, std::span<const std::uint8_t> packet)>;

  /// kUnsupported: the kernel has no such queues. kUnavailable: another process has this one.
  [[nodiscard]] static Result<PacketQueue> open(std::uint16_t number = kQueueNumber);

  [[nodiscard]] int descriptor() const { return socket_.get(); }
  /// Gives what has come, at most `most` messages of the kernel.
  void take(int most, const Arrived& arrived);
  /// Whether whole packets are wanted, or only as much as shows where they come from.
  void want_payload(bool whole);

  /// With these bytes in place of its own, unless there are none.
  void accept(std::uint32_t id, std::span<const std::uint8_t> changed = {});
  void drop(std::uint32_t id);

  /// So that inject() can be used. kUnsupported: no raw sockets here.
  [[nodiscard]] Status allow_copies();
  /// Hands the packet to this machine once more, as if it had come again.
  void inject(std::span<const std::uint8_t> packet);

 private:
  PacketQueue(os::Fd socket, std::uint16_t number);

  os::Fd socket_;
  std::uint16_t number_;
  bool whole_ = false;
  os::Fd raw_ipv4_;
  os::Fd raw_ipv6_;
  std::vector<std::uint8_t> buffer_;
};

}  // namespace ordeal::agent
