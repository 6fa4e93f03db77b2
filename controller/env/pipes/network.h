#pragma once
// The network of the environment `pipes`: a queue of messages, ordered by their time of arrival. It applies
// latency and faults, counts, and keeps the journal (docs/formats/messages.md). It does no I/O, and its times
// count from the start of the history.

#include "common/environment.h"
#include "common/prng.h"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::pipes {

inline constexpr std::array<std::string_view, 4> kServiceNames = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

/// The nodes come first, so NodeId n has the address n - 1. The services follow, and then the clients.
using Address = std::uint32_t;

struct Message {
  Address from = 0;  ///< who really sent it, whatever its `src` says
  Address to = 0;
  std::string kind;  ///< its body's type
  std::string json;  ///< compact, without the member `id` and the line feed
  std::optional<std::int64_t> in_reply_to = {};
  std::uint64_t id = 0;
  Duration due = {};
};

class Network {
 public:
  struct Latency {
    Duration mean;
    std::string distribution;  ///< constant, uniform or exponential
  };

  /// The journal ends with a line `cut` once it has `journal_bytes_max` bytes.
  Network(const std::vector<std::string>& nodes, Latency latency, std::uint64_t seed,
          std::uint64_t journal_bytes_max);

  /// Returns the same address for the same name.
  Address add_client(const std::string& name);
  [[nodiscard]] std::optional<Address> find(std::string_view name) const;
  [[nodiscard]] const std::string& name(Address address) const { return names_[address]; }
  [[nodiscard]] bool is_node(Address address) const { return address < nodes_; }
  [[nodiscard]] bool is_client(Address address) const { return address >= nodes_ + kServiceNames.size(); }

  /// Sets the message's `id` and `due`. Requires: times never go back.
  void send(Duration now, Message message);
  [[nodiscard]] std::optional<Duration> next_due() const;
  /// The next message that is due and that no partition stops. The caller owes `arrived` or `lost`.
  [[nodiscard]] std::optional<Message> take_due(Duration now);
  void arrived(Duration now, const Message& message);
  void lost(Duration now, const Message& message, std::string_view reason);

  /// Takes partitions and packet faults, which affect only messages between two nodes, and ignores the rest.
  void add_fault(Duration now, FaultId id, const FaultSpec& spec);
  void remove_fault(FaultId id) { active_.erase(id); }

  /// The memory that the messages under way take.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  [[nodiscard]] static std::uint64_t bytes_of(const Message& message);
  /// Whole lines that nobody has stored yet. The caller clears it.
  [[nodiscard]] std::string& journal() { return journal_; }
  /// The members `clients`, `servers`, `faults` and `late_ns` of network.json.
  [[nodiscard]] Value::Map summary() const;

 private:
  struct LinkFault {
    std::vector<bool> links;  ///< by link()
    bool cuts = false;
    PacketFault packets;
    std::size_t record = 0;  ///< in records_
  };
  struct FaultRecord {
    std::string_view kind;
    Duration at;
    std::int64_t affected = 0;
  };
  struct Counts {
    std::int64_t sent = 0;
    std::int64_t received = 0;
  };

  [[nodiscard]] std::size_t link(Address from, Address to) const { return std::size_t{from} * nodes_ + to; }
  [[nodiscard]] bool affects(const LinkFault& fault, const Message& message) const;
  [[nodiscard]] Counts& counts_of(const Message& message);
  [[nodiscard]] Duration draw_latency();
  /// Returns how many copies travel on.
  int impair(Message& message);
  void enqueue(Message message);
  /// False: the journal is full. Otherwise the caller ends the line.
  bool begin_line(Duration now, std::string_view what, const Message& message);
  void end_line(std::string_view member, std::string_view json);

  const std::uint32_t nodes_;
  const Latency latency_;
  Rng rng_;
  std::vector<std::string> names_;
  std::map<std::string, Address, std::less<>> addresses_;
  std::vector<Message> queue_;  ///< a heap
  std::uint64_t last_id_ = 0;
  std::uint64_t bytes_ = 0;
  std::map<FaultId, LinkFault> active_;
  std::vector<FaultRecord> records_;
  std::vector<Duration> last_delayed_;  ///< by link(): the latest arrival under a delay that keeps the order
  Counts clients_;
  Counts servers_;
  Duration late_;  ///< the most that a message was taken after it was due
  std::string journal_;
  std::size_t line_start_ = 0;
  std::int64_t journal_room_;  ///< bytes; negative once the journal is cut
};

}  // namespace ordeal::env::pipes
