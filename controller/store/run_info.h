#pragma once
// What is known of a run besides its history: who ran what, where, when (run.json), and how it was judged
// (verdict.json). Plain data, shared by the store, the report and the browser; the form on disk is
// docs/formats/store.md.

#include "checkers/checker.h"
#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "controller/plan/known_symptom.h"
#include "controller/run/round_span.h"
#include "controller/run/vacuous_reason.h"
#include "controller/store/crash_name.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {
class JsonFields;
void json_fields(JsonFields& json, KnownSymptom& known);
}  // namespace ordeal

namespace ordeal::report {

/// The format of run.json, verdict.json and live.json.
inline constexpr std::int64_t kFormatVersion = 1;

struct MachineInfo {
  std::uint32_t cores = 0;
  std::uint64_t memory_bytes = 0;
  std::string kernel;  ///< system, release and architecture
  std::string distribution;
  std::optional<double> fdatasync_per_second;  ///< of the file system under the nodes; absent: not measured
};

/// A phase of the run, from start to end on the history's clock.
struct PhaseSpan {
  std::string name;
  Duration from;
  Duration to;
};

/// A time during which a node said of itself that it led.
struct LeaderInterval {
  NodeId node;
  Term term;
  Duration from;
  Duration to;
  bool resumed = false;  ///< it said the same before, and only could not be asked in between

  friend bool operator==(const LeaderInterval&, const LeaderInterval&) = default;
};

/// The worst that any peer says of a node.
enum class PeerView : std::uint8_t { kUnknown, kFine, kLagging, kDisconnected };

/// How a node looked from this moment until its next change.
struct HealthChange {
  NodeId node;
  Duration at;
  bool healthy = false;  ///< by its health check
  PeerView peers = PeerView::kUnknown;

  friend bool operator==(const HealthChange&, const HealthChange&) = default;
};

/// A part of an application.
struct ComponentInfo {
  std::string name;
  std::vector<NodeId> nodes;
  bool is_entry = false;
  std::vector<std::string> connects_to = {};  ///< components, as the agents saw before or after the load
  std::int64_t restarts = 0;                  ///< by the platform's restart policy
};

struct RunInfo {
  std::string name;  ///< the plan's, as given: any bytes
  std::uint64_t seed = 0;
  WallTime started;
  std::optional<WallTime> ended;     ///< absent while it runs and when the controller was killed
  std::vector<std::string> command;  ///< argv as typed
  std::vector<std::string> repeat;   ///< argv that runs the same plan with the same seed again
  std::string environment;           ///< local, docker, k8s, sim
  std::string protocol;
  std::string workload;
  std::uint32_t nodes = 0;
  std::vector<std::string> plants;              ///< planted bugs that were on
  std::map<std::string, std::string> versions;  ///< ordeal, git, compiler, rocksdb, ...
  MachineInfo machine;
  std::vector<PhaseSpan> phases;
  std::vector<LeaderInterval> leaders;
  std::vector<HealthChange> health = {};  ///< by time; empty: nobody watched
  /// Node name -> counter name -> its change during the load. A counter that could not be read is absent.
  std::map<std::string, std::map<std::string, std::int64_t>> counts = {};
  /// What n1, n2 and so on of the history call themselves. Empty: the same.
  std::vector<std::string> node_names = {};
  /// The stored history has masks in place of secrets in keys or values. The run's checkers saw the
  /// originals.
  bool history_masked = false;
  std::vector<ComponentInfo> components = {};  ///< empty: the system is not an application
  std::vector<RoundSpan> rounds = {};          ///< those that began
  std::string system_folder = {};              ///< of which the run has a copy; empty: none, or not recorded
  /// argv that replays the run until just before its violation. Empty: it has none, or cannot be replayed.
  std::vector<std::string> inspect = {};
  std::vector<KnownSymptom> known = {};  ///< as system.yaml listed them
  /// The crashes that left a stack trace, by their position in the history as a decimal number.
  std::map<std::string, CrashName> crashes = {};

  [[nodiscard]] bool is_simulated() const { return environment == "sim"; }
};

/// Null if the load never began. The operations of the load are those invoked at or before its `to`.
[[nodiscard]] const PhaseSpan* load_phase(const RunInfo& info);
/// Whether a client operation with this invocation time is a final read.
[[nodiscard]] bool is_final_read(const RunInfo& info, Duration invoked);

/// How the run as a whole ended. Later ones outrank earlier ones.
enum class RunVerdict : std::uint8_t { kValid, kVacuous, kUnknown, kInvalid };

/// "valid", "vacuous", "unknown", "invalid".
[[nodiscard]] std::string_view to_text(RunVerdict verdict);
/// 0 valid, 1 invalid, 2 unknown or vacuous.
[[nodiscard]] int exit_code(RunVerdict verdict);

/// Client operations by outcome. `open` never completed: nobody knows, as for info.
struct OutcomeCounts {
  std::uint64_t invoked = 0;
  std::uint64_t ok = 0;
  std::uint64_t fail = 0;
  std::uint64_t info = 0;
  std::uint64_t open = 0;
  std::uint64_t mismatch = 0;  ///< the part of `fail` whose comparison found another value

  friend bool operator==(const OutcomeCounts&, const OutcomeCounts&) = default;
};
[[nodiscard]] OutcomeCounts count_outcomes(const HistoryTable& history);

struct FaultCounts {
  std::uint64_t asked = 0;
  std::uint64_t verified = 0;  ///< in force by probe
  std::uint64_t healed = 0;    ///< gone by probe
  std::uint64_t declined = 0;  ///< asked of the cluster itself, which did not do it, as it may
  std::uint64_t idle = 0;      ///< of the verified ones: the system never met them

  [[nodiscard]] std::uint64_t took_effect() const { return verified - std::min(idle, verified); }

  friend bool operator==(const FaultCounts&, const FaultCounts&) = default;
};

/// The first sentence of a result that is invalid, and what it is made of.
struct Headline {
  std::string text;                 ///< a sentence, without line feeds; empty: nothing was violated
  std::string kind;                 ///< "stale read", "lost update", ...
  Value key;                        ///< nil: of none in particular
  std::optional<Duration> time;     ///< of the answer that showed it
  NodeId node;                      ///< that gave this answer; kNoNode when not known
  NodeId leader;                    ///< the newest that called itself so then; the same
  std::vector<std::string> faults;  ///< in force then: "partition n1 | n2 n3"
  /// The checker of the finding that it tells. Empty in a verdict that an earlier release stored.
  std::string checker = {};
  /// A position in that finding's witnesses. None: it has no witness, or `operations` are not those of one.
  std::optional<std::size_t> witness = {};
  /// Up to five client operations that tell the violation, as the ascending positions of their invocations.
  /// Empty if none does, as for a crash or a broken invariant of the simulator.
  std::vector<std::size_t> operations = {};
  std::optional<std::size_t> offending = {};  ///< the member of `operations` whose answer is wrong

  friend bool operator==(const Headline&, const Headline&) = default;
};

/// Something that a checker found wrong, and that does not count against the system.
struct Excused {
  std::string anomaly;
  std::string what;
  std::string why;  ///< completes "because ..."

  friend bool operator==(const Excused&, const Excused&) = default;
};
void json_fields(JsonFields& json, Excused& excused);

/// A line of a node's log.
struct LogQuote {
  NodeId node;
  std::string text;
};
void json_fields(JsonFields& json, LogQuote& quote);

/// Later ones are worse.
enum class RoundOutcome : std::uint8_t { kPassed, kInconclusive, kFailed };
/// "passed", "inconclusive", "failed".
[[nodiscard]] std::string_view round_outcome_name(RoundOutcome outcome);

/// Anomalies of one kind that belong to a round.
struct RoundAnomaly {
  std::string code;  ///< as in Witness
  std::uint64_t count = 0;
  bool exact = true;    ///< false: `count` is a lower bound
  bool of_data = true;  ///< false: an outage, a crash or a log line
  /// The numbers of the rounds that they may come from. If the two differ, each of those rounds has this
  /// entry.
  std::uint32_t first_round = 0;
  std::uint32_t last_round = 0;
  std::string known = {};  ///< the reason for which `known` accepts them. Empty: it does not
};

/// How often a node exited by itself in a round.
struct RoundExit {
  std::string node;  ///< its name for people
  std::string fate;  ///< "crashed", "restarted" by its restart policy, or "excused" by the fault
  std::uint64_t count = 0;
};

/// One fault, or several that overlap, and what followed until the next one.
struct RoundResult {
  std::uint32_t number = 0;  ///< from 1
  std::string fault;         ///< "kill db-1"
  RoundOutcome outcome = RoundOutcome::kPassed;
  std::string why;  ///< it did not pass
  Duration began;   ///< on the history's clock
  Duration healed;
  Duration ended;
  std::uint64_t requests = 0;            ///< of the load while the fault was active
  std::uint64_t served = 0;              ///< of those
  std::optional<Duration> recovered_in;  ///< from the heal. None: it was not seen
  bool never_recovered = false;          ///< and that although it had all of expect.recovery
  bool data_checked = false;  ///< false: `anomalies` may lack some of the data, or no checker looks at data
  std::vector<RoundAnomaly> anomalies;
  std::vector<RoundExit> exits;
  std::string name = {};  ///< "kill db", with any seed. Empty in a verdict that an earlier release stored
  /// From 0 to 1: what users who arrive at a steady pace would have got while the fault was active.
  std::optional<double> served_share = {};
  bool forced_stop = false;  ///< a node did not stop within its grace period, and was killed
  std::uint32_t copy = 0;    ///< that played it, from 1. 0: the run had one copy
};

/// Another copy of an application that has played some rounds of the run. Its folder is copies/NUMBER.
struct CopyResult {
  std::uint32_t number = 0;
  RunVerdict verdict = RunVerdict::kUnknown;
  std::string headline;
  std::string kind;  ///< as in Headline
  OutcomeCounts operations;
  FaultCounts faults;
  std::vector<RoundResult> rounds;  ///< Their times are on the clock of its own history.
};

/// verdict.json.
struct VerdictRecord {
  RunVerdict verdict = RunVerdict::kUnknown;
  int exit_code = 2;
  Headline headline;
  std::vector<VacuousReason> vacuous;
  OutcomeCounts operations;
  FaultCounts faults;
  bool healed = false;  ///< the final heal was verified
  Duration length;      ///< time of the history's last line
  std::vector<Finding> findings;
  std::vector<std::string> gray_failures = {};  ///< a sentence each; they do not change the verdict
  std::vector<Unchecked> unchecked = {};        ///< of the run and of all its findings
  std::vector<LogQuote> log_lines = {};         ///< of an invalid run: those that may tell its cause
  std::vector<RoundResult> rounds = {};         ///< in order of time. Only runs on real nodes have them
  /// If the run had a known symptom: its verdict without those, which sets the exit code.
  std::optional<RunVerdict> without_known = {};
  std::vector<Excused> excused = {};
  /// If several copies shared the rounds: the one whose history, findings, counts and `rounds` these are. The
  /// verdict, its reasons and `unchecked` speak for all.
  std::uint32_t copy = 0;
  std::vector<CopyResult> copies = {};  ///< the others
};

/// Those of all copies, by copy and then by time.
[[nodiscard]] std::vector<RoundResult> all_rounds(const VerdictRecord& record);
/// "3", or "2.3" for the third round of the second copy.
[[nodiscard]] std::string round_label(const RoundResult& round);

/// What a headline is about. Each is null if the headline names none.
struct Subject {
  const Finding* finding = nullptr;
  const Witness* witness = nullptr;
};
/// Points into `record`.
[[nodiscard]] Subject subject_of(const VerdictRecord& record);

/// The run's own entries, then those of the findings, each once.
[[nodiscard]] std::vector<Unchecked> gather_unchecked(const std::vector<Unchecked>& of_run,
                                                      const std::vector<Finding>& findings);

/// "2026-11-25T06:22:55Z".
[[nodiscard]] std::string to_iso_text(WallTime time);
/// The inverse of to_iso_text.
[[nodiscard]] std::optional<WallTime> parse_iso_text(std::string_view text);

}  // namespace ordeal::report
