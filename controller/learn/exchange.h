#pragma once
// The student's processes in a scenario, and the network around them. Unlike the host of a Maelstrom run, it
// shows every message to its caller, who can also send in any name. It records all of this for the player.

#include "common/prng.h"
#include "controller/env/pipes/node_program.h"
#include "controller/learn/script.h"
#include "controller/player/player.h"

#include <filesystem>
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
  /// `members` are all nodes and peers. Each node gets a folder in `data`.
  Exchange(const std::vector<std::string>& members, std::vector<std::string> command,
           std::filesystem::path data, std::uint64_t seed);

  /// Kills the node first if it runs. Until `admit`, it gets only the messages of clients.
  void start(const std::string& name);
  void admit(const std::string& name) { nodes_.at(name).admitted = true; }
  /// Cuts these nodes off from the others, in place of the last partition.
  void partition(std::set<std::string> side);
  void send(const std::string& src, const std::string& dest, const Value& body);
  /// Moves messages for a few milliseconds at most.
  void advance();
  [[nodiscard]] Duration now() const;

  Packets packets;
  std::function<void(const Value& message)> on_printed;    ///< by one of the student's nodes
  std::function<void(const Value& message)> on_delivered;  ///< to a peer
  player::Recording recording;

 private:
  struct Node {
    std::unique_ptr<env::pipes::NodeProgram> program;
    bool admitted = false;
    std::string unsent;
    std::string output;  ///< the unfinished line
    std::string errors;  ///< the same
    std::string log_tail;
  };
  struct Flight {
    std::uint64_t id = 0;
    std::string from;
    std::string to;
    std::string line;
  };

  void launch(Flight flight);
  void deliver(const Flight& flight);
  void read_log(const std::string& name, Node& node);
  void read_output(const std::string& name, Node& node);
  void route(const std::string& name, const std::string& line);

  const std::set<std::string> members_;
  const std::vector<std::string> command_;
  const std::filesystem::path data_;
  const MonotonicTime zero_;
  Rng rng_;
  std::map<std::string, Node> nodes_;
  std::set<std::string> side_;
  std::multimap<Duration, Flight> flights_;  ///< by time of arrival
  std::uint64_t last_id_ = 0;
  std::size_t printed_bytes_ = 0;
  std::size_t logged_bytes_ = 0;
};

}  // namespace ordeal::learn::script
