#pragma once
// The host of Maelstrom nodes: it runs their programs, initialises them, and carries messages between nodes,
// services and clients. It never waits for a node and bounds everything that a node can make it keep. host.cc
// has the nodes' lives, and routing.cc the way of a message.
//
// In the run's directory it writes node-logs/, messages.jsonl and network.json (docs/formats/store.md).

#include "controller/env/pipes/network.h"
#include "controller/env/pipes/node_program.h"
#include "controller/env/pipes/services.h"
#include "controller/env/wire/transport.h"
#include "controller/plan/plan.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::pipes {

inline constexpr const char* kNetworkFile = "network.json";
inline constexpr const char* kLogFolder = "node-logs";
inline constexpr const char* kLogTimesFile = "log-times.jsonl";
/// Starts each line of Host::on_log.
inline constexpr std::string_view kLogPrefix = "log: ";

class Host {
 public:
  /// Requires: `plan.maelstrom` is set, and its `bin` is an absolute path.
  Host(const Plan& plan, std::filesystem::path run, const std::filesystem::path& data);

  /// Opens the files and starts the programs.
  [[nodiscard]] Status start();
  /// The history's times count from `zero`. The next `run_due` sends `init`.
  void begin(MonotonicTime zero);
  /// Kills the nodes and writes network.json. The second call does nothing.
  [[nodiscard]] Status stop();

  /// Readable when `poll` has work.
  [[nodiscard]] int descriptor() const { return epoll_.get(); }
  void poll();
  void run_due();
  [[nodiscard]] MonotonicTime next_due() const;

  /// Sends a request, to which it adds `msg_id`. The callback gets the whole reply, from `poll` or `run_due`.
  /// Requires: `body` is a JSON object with at least one member, and the client has no open request.
  Transport::Id ask(const std::string& client, NodeId node, std::string_view body,
                    Transport::Callback callback);
  void cancel(Transport::Id id);
  /// Forgets every callback, before their owner goes away.
  void detach();

  void add_fault(FaultId id, const FaultSpec& spec);
  void remove_fault(FaultId id);
  void remove_all_faults();
  /// Every node is down, stopped or initialised, as the faults demand.
  [[nodiscard]] bool settled() const;
  /// The run cannot go on, and the nodes have been killed. network.json says why.
  [[nodiscard]] bool failed() const { return !failure_.is_nil(); }

  /// Gets the lines of the plan's `log_` options, safe for a terminal.
  std::function<void(const std::string&)> on_log;

 private:
  static constexpr std::uint64_t kMiB = std::uint64_t{1} << 20;

  enum class Stage : std::uint8_t { kDown, kInit, kLastChance, kTopology, kReady };
  enum Stream : std::uint8_t { kInput, kOutput, kErrors, kStreams };

  struct Node {
    Address address = 0;
    Address client = 0;                    ///< that sends it `init` and `topology`
    std::unique_ptr<NodeProgram> program;  ///< null while it is killed
    Stage stage = Stage::kDown;
    Duration deadline;  ///< of a stage in which an answer is awaited
    bool paused = false;
    bool holding = false;       ///< messages of nodes and clients wait in `held` until it is initialised
    std::vector<Message> held;  ///< counted in backlog_, as `unsent` is
    std::string unsent;         ///< for its standard input, from `written` on
    std::size_t written = 0;
    bool blocked = false;  ///< its input pipe is full, and epoll watches it
    std::string partial;   ///< of its standard output: a line that has not ended
    Duration last_output;
    std::uint64_t printed = 0;  ///< bytes of standard output
    os::Fd log;
    std::uint64_t logged = 0;  ///< bytes
    std::string log_tail;
  };
  struct Requests {
    std::int64_t last_id = 0;
    Address node = 0;              ///< that got the last request
    Transport::Callback callback;  ///< null: no request is open
  };
  struct Complaint {
    std::int64_t count = 0;
    std::string first;
    bool dropped = true;  ///< the message was not delivered
  };

  // host.cc
  [[nodiscard]] Duration now() const;
  [[nodiscard]] const std::string& name(const Node& node) const { return network_.name(node.address); }
  Status spawn(Node& node);
  void watch(const Node& node, Stream stream, int operation);
  void send_init(Node& node);
  void initialised(Node& node, const HttpAnswer& answer);
  bool is_answer_ok(const Node& node, const std::string& request, const HttpAnswer& answer);
  void take_down(Node& node);
  void follow_faults();
  void inspect(Node& node);
  void give_up_on(Node& node);
  void check_memory();
  /// `node` is null if no node is to blame.
  void fail(const Node* node, std::string_view kind, const std::string& text);
  void read_errors(Node& node);
  void log(const std::string& line);
  void store_journal();

  // routing.cc
  void read_output(Node& node);
  void route(const Node& node, std::string_view line);
  void deliver_due();
  void deliver(Message message);
  void hand_over(Node& node, const Message& message);
  void release(Node& node);
  void serve(const Message& message);
  void answer_client(const Message& message);
  void write_input(Node& node);
  void send(Message message);
  void complain(Address sender, const std::string& what, std::string_view line, bool dropped = true);

  const Plan plan_;
  const MaelstromPlan& options_;
  const std::filesystem::path run_;
  const std::filesystem::path data_;
  Network network_;
  Services services_;
  std::vector<Node> nodes_;
  os::Fd epoll_;
  os::Fd journal_;
  Status stored_;  ///< the first error in writing the journal
  std::vector<char> buffer_;
  MonotonicTime zero_;
  Duration now_;  ///< read on entering a public function
  Duration next_inspection_;
  std::map<FaultId, FaultSpec> faults_;
  std::map<Address, Requests> clients_;
  std::vector<Transport::Callback> refused_;  ///< requests to nodes that are down
  std::vector<Address> cut_off_;              ///< clients whose node was killed while their request was open
  std::uint64_t backlog_ = 0;                 ///< bytes that have arrived and wait for a node
  std::uint64_t replied_ = 0;                 ///< bytes that clients got, and the history holds
  std::uint64_t log_lines_ = 0;
  std::string log_times_;  ///< the content of kLogTimesFile
  std::map<std::string, Complaint> complaints_;
  Value failure_;  ///< set once
  bool stopped_ = false;
};

}  // namespace ordeal::env::pipes
