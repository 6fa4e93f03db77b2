#pragma once
// The student's processes in a scenario, and the network around them. Unlike the host of a Maelstrom run, it
// shows every message to its caller, who can also send in any name. It records all of this for the player.
// The nodes run in real time or in virtual time.

#include "common/prng.h"
#include "controller/player/player.h"
#include "tools/learn/script.h"
#include "tools/ticks/node.h"

#include <functional>
#include <map>
#include <memory>
#include <set>

namespace ordeal::learn::script {

/// Thrown to end a scenario. `play_scenario` catches it.
struct Failure {
  std::string problem;  ///< as in StepResult; empty: the machine or the lesson is at fault
  std::string text;
  std::string rule = {};
  bool timed = false;  ///< a correct node could do the same on a machine that stalls
};

class Exchange {
 public:
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;
  virtual ~Exchange() = default;

  /// Kills the node first if it runs. Returns the members that its `init` needs besides the usual ones. Until
  /// `admit`, it gets only the messages of clients.
  [[nodiscard]] Value::Map start(const std::string& name);
  void admit(const std::string& name) { admitted_.at(name) = true; }
  /// Cuts these nodes off from the others, in place of the last partition.
  void partition(std::set<std::string> side);
  void send(const std::string& src, const std::string& dest, const Value& body);
  /// Sends these messages of the student's nodes to other nodes again.
  void repeat(const std::function<bool(const Value& message)>& is_wanted);
  /// Lets a little happen. It may return before `until`, or a few milliseconds after.
  virtual void advance(Duration until) = 0;
  [[nodiscard]] virtual Duration now() const = 0;
  /// Whether this process or a node has been seen to stand still for long enough to set off a timer.
  [[nodiscard]] virtual bool has_stalled() const { return false; }
  /// Why the nodes would not do the same again, if that can be known.
  [[nodiscard]] virtual std::optional<ticks::Violation> find_nondeterminism() const { return std::nullopt; }

  Packets packets;
  std::function<void(const Value& message)> on_printed;    ///< by one of the student's nodes
  std::function<void(const Value& message)> on_delivered;  ///< to a peer
  player::Recording recording;

 protected:
  struct Flight {
    std::uint64_t id = 0;
    std::string from;
    std::string to;
    std::string line;
  };

  /// `members` are all nodes and peers.
  Exchange(const std::vector<std::string>& members, std::uint64_t seed);

  [[nodiscard]] virtual Value::Map restart(const std::string& name) = 0;
  /// The message has reached one of the student's nodes.
  virtual void hand_over(const Flight& flight) = 0;

  void deliver_due();
  [[nodiscard]] std::optional<Duration> next_arrival() const;
  /// Throws if the nodes have printed too much.
  void count_output(std::size_t bytes);
  void route(const std::string& name, const std::string& line);

 private:
  void launch(Flight flight);
  void deliver(const Flight& flight);

  const std::set<std::string> members_;
  Rng rng_;
  std::map<std::string, bool> admitted_;  ///< by node of the student's
  std::set<std::string> side_;
  std::multimap<Duration, Flight> flights_;  ///< by time of arrival
  std::vector<Flight> between_nodes_;        ///< all that the student's nodes have sent
  std::uint64_t last_id_ = 0;
  std::size_t printed_bytes_ = 0;
};

// The program must outlive the result. Requires: its scratch folder is empty or absent.

[[nodiscard]] std::unique_ptr<Exchange> make_real_exchange(const std::vector<std::string>& members,
                                                           const ticks::Program& program, std::uint64_t seed);
[[nodiscard]] std::unique_ptr<Exchange> make_virtual_exchange(const std::vector<std::string>& members,
                                                              const ticks::Program& program,
                                                              std::uint64_t seed);

}  // namespace ordeal::learn::script
