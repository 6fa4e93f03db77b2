#pragma once
// The run loop: a pure state machine that turns a plan into operations, faults and a history. Its driver (the
// real one in controller/env, the virtual one in sim) tells it what happened and does what it asks; nothing
// here waits.
//
// Phases: wait for a leader and a first answered operation, then inject standing faults; load with faults;
// heal everything; final reads; done.

#include "checkers/checker.h"
#include "checkers/linearizability/live_registers.h"
#include "common/client.h"
#include "common/environment.h"
#include "common/history.h"
#include "common/node_event.h"
#include "common/prng.h"
#include "common/time.h"
#include "controller/plan/components.h"
#include "controller/run/round_span.h"
#include "controller/run/vacuous_reason.h"
#include "workloads/workload.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace ordeal {

/// A request on the wire, named across all clients of the run.
using CallId = StrongInt<struct CallIdTag>;

// --- What the driver tells ---

struct CallReply {
  CallId call;
  int status = 0;
  Bytes body;
};
struct CallClosed {
  CallId call;
  bool sent = false;  ///< false only when surely not one byte of the request left
  std::string reason;
};
/// The operator wants the run to end now: heal, final reads, then finish.
struct Interrupt {};
/// Something went wrong around the cluster that no plan asks for: an agent no longer answers, a fault let go
/// before its time. The run goes on, and is vacuous.
struct Trouble {
  NodeId node;
  std::string what;
};
/// The process of a node has ended. When no fault of the run did it, the history says so: `crash` is the
/// system's fault and makes the run invalid, `killed` is somebody else's and makes it vacuous.
struct NodeDeath {
  NodeId node;
  std::string how;          ///< "signal 11", "exit code 3"
  std::string words;        ///< the last that it said
  bool outside = false;     ///< it was told to end, by a signal that no program sends itself
  bool bad_access = false;  ///< SIGSEGV or SIGBUS, by which no program ends on purpose
  /// Not empty: the platform ended the container, and starts it again. kLivenessCause or kMemoryCause.
  std::string cause = {};
  Duration lead = {};             ///< what ended it may have happened this much earlier
  bool looks_orderly = false;     ///< exit code 0, with which it would also answer another program's SIGTERM
  bool has_synced_again = false;  ///< its agent saw it go on working with its disk after the last disk fault
  std::string side_effect = {};   ///< not empty: how Ordeal's own listener may have caused it
};
/// What the platform and the agents say of an application. It answers a CheckupRequest.
struct Checkup {
  Roles running;                            ///< without the jobs that have finished
  Dependencies connections;                 ///< if they were asked for
  std::map<NodeId, std::int64_t> restarts;  ///< by the restart policy, so far
  /// If asked for: what each health check says that passed at the start. Empty text: it passes.
  std::map<NodeId, std::string> health;
  Duration health_age;  ///< by how much those results may be out of date
};
/// For this long, far more processes wanted to run on the controller's machine than it has processors.
struct MachineBusy {
  Duration length;
};
/// Where the nodes run: for `machine` and for `zone`, the nodes by its name. Sent when it changes.
struct Placement {
  std::map<std::string, Roles> places;

  friend bool operator==(const Placement&, const Placement&) = default;
};
/// Time has passed.
struct Wake {};
using RunInput = std::variant<Wake, CallReply, CallClosed, EnvironmentResult, NodeObservation, NodeEvent,
                              Trouble, NodeDeath, Checkup, MachineBusy, Placement, Interrupt>;

// --- What the driver does ---

struct Call {
  CallId call;
  NodeId endpoint;
  std::string method;
  std::string target;
  Bytes body;
  bool of_examiner = false;  ///< it is meant for this very node, so no Service may send it to another
  std::string address = {};  ///< set by the driver if it goes elsewhere than to the node's own address
  ProcessId process = {};    ///< whose client sends it
};
struct CheckupRequest {
  bool connections = false;
  bool health = false;
};
/// How those notes begin that a driver picks out.
inline constexpr const char* kNoteInjected = "injected: ";
inline constexpr const char* kNoteHealed = "healed: ";
inline constexpr const char* kNoteSkipped = "skipped: ";
inline constexpr const char* kNoteNeverCame = "never came: ";
inline constexpr const char* kNoteLoadEnded = "load ended; healing";

struct RunOutput {
  /// To be appended and flushed, in order, before anything else in this output is done.
  std::vector<Op> history;
  std::vector<Call> calls;  ///< to be sent now: the invocation's time stamp is this step's `now`
  std::vector<CallId> cancels;
  std::vector<EnvironmentRequest> environment;
  std::optional<CheckupRequest> checkup;  ///< never while another one is open
  std::vector<std::size_t> released;  ///< holds of file calls (NodeEvent) that no fault waits for any more
  std::optional<std::vector<ArmedCall>> armed;  ///< the calls to hold from now on, if they have changed
  std::vector<std::string> steps;               ///< what every run does, for a verbose log: faults, leaders
  std::vector<std::string> notes;               ///< what else the user should know
  MonotonicTime next_wake;                      ///< step again at this time at the latest
  bool finished = false;
  bool ends_idle_programs = false;  ///< so that their connections close (crowded_nodes.h)
  /// The load began or ended with this step. The driver reads the nodes' counters then (counts.h).
  bool load_began = false;
  bool load_ended = false;
};

enum class RunPhase : std::uint8_t { kStarting, kLoad, kHealing, kConverging, kFinalReads, kDone };
[[nodiscard]] std::string_view to_text(RunPhase phase);

/// For the live line and for reports.
struct RunProgress {
  RunPhase phase = RunPhase::kStarting;
  Duration elapsed;                  ///< since the start of the load
  Duration in_phase;                 ///< since this phase began
  std::optional<Duration> gives_up;  ///< when `in_phase` is this, the phase ends, whatever is still missing
  std::uint64_t invoked = 0;
  std::uint64_t ok = 0;
  std::uint64_t fail = 0;
  std::uint64_t info = 0;
  std::uint64_t open = 0;
  NodeId leader;
  Term term;
  std::vector<std::string> faults_in_force;  ///< "partition n1|n2,n3"
  std::uint64_t faults_asked = 0;
  std::uint64_t faults_verified = 0;       ///< in force by probe
  std::uint64_t faults_healed = 0;         ///< gone by probe
  std::optional<LiveViolation> violation;  ///< the first, where the workload can be watched
  std::uint64_t mismatch = 0;              ///< the part of `fail` whose comparison found another value
  std::optional<Duration> left = {};       ///< of the load, as an estimate. None in any other phase
};

/// When a phase began and ended, on the history's clock.
struct PhaseTime {
  RunPhase phase = RunPhase::kStarting;
  Duration from;
  Duration to;
};

struct LoadCounts;
struct ReplicaLog;

/// What is judged about the run itself, beside the history.
struct RunSummary {
  RunProgress progress;
  bool healed = false;                 ///< the final heal was verified
  bool stopped_at_violation = false;   ///< the load ended before its time, as the plan asked
  std::vector<VacuousReason> vacuous;  ///< reasons why the run proves nothing; empty: it counts
  /// Which replica had what, and when. Null unless the nodes merge their states.
  std::shared_ptr<const ReplicaLog> replicas = {};
  std::vector<PhaseTime> phases = {};     ///< in order and without gaps; the last ends with the latest step
  std::vector<Unchecked> unchecked = {};  ///< what the run left out, although it may count
  std::vector<RoundSpan> rounds = {};     ///< those that began
  /// Null: the load never began, the run has not ended, or `vacuous` has what these show.
  std::shared_ptr<const LoadCounts> counts = {};
  Checkup application = {};  ///< all that was learned of it. The restarts count from the start of the load
};

using ClientFactory = std::unique_ptr<Client> (*)(ProcessId process, const Plan& plan);

/// Where the clients of the load run, which decides how their faults are carried out.
enum class ClientHosting : std::uint8_t {
  kSimulated,
  kInController,  ///< beside real nodes; the history marks their faults as emulated
  kOwnPlaces,     ///< client i is a process at the endpoint `plan.nodes + 1 + i` (holder_link.h)
};

class RunLoop {
 public:
  /// `seed` is the run's; the plan's own is not looked at. History times count from `start`.
  RunLoop(Plan plan, std::uint64_t seed, std::unique_ptr<Workload> workload, ClientFactory make_client,
          MonotonicTime start, ClientHosting hosting = ClientHosting::kSimulated);
  RunLoop(const RunLoop&) = delete;
  RunLoop& operator=(const RunLoop&) = delete;
  ~RunLoop();

  RunOutput step(Now now, const RunInput& input);

  [[nodiscard]] RunProgress progress() const;
  [[nodiscard]] RunSummary summary() const;
  [[nodiscard]] const Workload& workload() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal
