#include "tools/serve/run_metrics.h"

#include "checkers/formats/jsonl.h"
#include "common/byte_text.h"
#include "controller/store/live.h"
#include "controller/timeline/faults.h"
#include "os/fd.h"
#include "os/files.h"
#include "tools/serve/browse.h"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace ordeal::report {
namespace {

constexpr std::array<std::string_view, 9> kMeteredPhases = {"starting",   "load",        "healing",
                                                            "converging", "final reads", "stopping",
                                                            "checking",   "done",        "interrupted"};
constexpr std::array kMeteredOutcomes = {OpType::kOk, OpType::kFail, OpType::kInfo};
constexpr std::array kLatencyBounds = {0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,
                                       0.1,     0.25,   0.5,   1.0,    2.5,   5.0,  10.0,  30.0};
constexpr std::uint64_t kMeterChunkBytes = 1 << 20;
/// A system's own workload may invent names without end. Those after this many are counted as "other".
constexpr std::size_t kMeteredFunctionsMax = 32;

/// A run replaces files in its directory until it ends.
bool changed_lately(const std::filesystem::path& run, WallTime now) {
  struct stat status {};
  if (::lstat(run.c_str(), &status) != 0) return false;
  return now - WallTime(static_cast<std::int64_t>(status.st_mtim.tv_sec) * 1'000'000'000) < kRunExportedFor;
}

std::vector<RunEntry> chosen_runs(const Store& store, const RunChoice& choice, WallTime now) {
  std::vector<RunEntry> runs;
  if (!choice) {
    // Ignored: the store's own metrics, which come first, report the error.
    if (Result<std::vector<RunEntry>> all = store.list(now); all.ok()) runs = std::move(all).value();
    return runs;
  }
  for (const std::string& id : choice()) {
    if (Result<RunEntry> run = store.find(id, now); run.ok()) runs.push_back(std::move(run).value());
  }
  return runs;
}

/// The text format wants all series of a name together.
void merge_families(std::vector<prometheus::MetricFamily>& all, std::vector<prometheus::MetricFamily> more) {
  for (prometheus::MetricFamily& family : more) {
    const auto same = std::ranges::find(all, family.name, &prometheus::MetricFamily::name);
    if (same == all.end()) {
      all.push_back(std::move(family));
    } else {
      same->metric.insert(same->metric.end(), family.metric.begin(), family.metric.end());
    }
  }
}

}  // namespace

/// The metrics of one run, taken from its directory in the store. The run itself does no work for them, and
/// the counts agree with the history because they are read from it.
class RunMeter {
 public:
  RunMeter(const std::string& id, const RunInfo& info, std::filesystem::path directory)
      : directory_(std::move(directory)), run_{{"run", printable(id)}} {
    gauges("ordeal_run_info", "Always 1. The labels describe the run.")
        .Add({{"environment", printable(info.environment)},
              {"system", printable(info.protocol)},
              {"workload", printable(info.workload)},
              {"seed", std::to_string(info.seed)}})
        .Set(1);
  }

  /// Reads on in the history, at most `budget` bytes, and subtracts what it has read. `going`: the run's
  /// controller is alive.
  void update(const RunEntry& entry, bool going, std::uint64_t& budget) {
    const std::uint64_t unread = read_history(budget);
    unread_.Set(static_cast<double>(unread));
    open_.Set(static_cast<double>(invoked_.size()));
    complete_ = !going && unread == 0;
    if (std::exchange(nemesis_shown_, nemesis_.size()) != nemesis_.size() || !going) show_faults(going);
    const std::string_view now = phase_of(entry, going);
    for (const std::string_view phase : kMeteredPhases)
      phases_.Add({{"phase", std::string(phase)}}).Set(phase == now ? 1 : 0);
    for (const RunVerdict verdict :
         {RunVerdict::kValid, RunVerdict::kVacuous, RunVerdict::kUnknown, RunVerdict::kInvalid}) {
      const bool given = entry.verdict && entry.verdict->verdict == verdict;
      verdicts_.Add({{"verdict", std::string(to_text(verdict))}}).Set(given ? 1 : 0);
    }
  }

  /// Only reads on, so that the next update has less to do.
  void read_ahead(std::uint64_t& budget) {
    if (!complete_) read_history(budget);
  }

  /// Whether the last update saw the run's end and reached the end of its history.
  [[nodiscard]] bool complete() const { return complete_; }
  [[nodiscard]] std::vector<prometheus::MetricFamily> collect() const { return registry_.Collect(); }

 private:
  struct Series {
    prometheus::Counter* count = nullptr;
    prometheus::Histogram* latency = nullptr;
  };
  using ByOutcome = std::map<OpType, Series>;
  struct Invocation {
    const ByOutcome* series = nullptr;
    Duration due;
  };

  prometheus::Family<prometheus::Gauge>& gauges(const std::string& name, const std::string& help) {
    return prometheus::BuildGauge().Name(name).Help(help).Labels(run_).Register(registry_);
  }
  prometheus::Family<prometheus::Counter>& counters(const std::string& name, const std::string& help) {
    return prometheus::BuildCounter().Name(name).Help(help).Labels(run_).Register(registry_);
  }

  [[nodiscard]] std::string_view phase_of(const RunEntry& entry, bool going) const {
    if (entry.verdict) return "done";
    if (!going) return "interrupted";
    const Result<std::string> text = os::read_file(directory_ / file_names::kLive);
    const Result<LiveRecord> live = text.ok() ? parse_live(*text) : Result<LiveRecord>(text.error());
    // live.json exists from the first event of the history until the cluster is down.
    if (!live.ok()) return offset_ == 0 ? "starting" : "checking";
    return live->progress.phase == RunPhase::kDone ? "stopping" : to_text(live->progress.phase);
  }

  /// Returns the number of bytes that are left for the next time.
  std::uint64_t read_history(std::uint64_t& budget) {
    const std::unique_ptr<OpenFile> file = open_below(directory_, {file_names::kHistory});
    if (file == nullptr) return 0;
    const os::Fd descriptor(file->release());
    std::string chunk;
    while (offset_ < file->bytes() && budget > 0) {
      chunk.resize(std::min({kMeterChunkBytes, file->bytes() - offset_, budget}));
      const ssize_t got = ::pread(descriptor.get(), chunk.data(), chunk.size(), static_cast<off_t>(offset_));
      if (got <= 0) break;
      chunk.resize(static_cast<std::size_t>(got));
      offset_ += chunk.size();
      budget -= chunk.size();
      take_lines(chunk);
    }
    return file->bytes() - std::min(file->bytes(), offset_);
  }

  void take_lines(std::string_view bytes) {
    for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
      line_ += bytes.substr(0, end);
      // Ignored: a damaged line is for the checkers to report.
      if (const Result<Op> op = parse_jsonl_op(line_); op.ok()) take(*op);
      line_.clear();
      bytes.remove_prefix(end + 1);
    }
    if (line_.size() < kJsonlLineSizeMax) line_ += bytes;
  }

  void take(const Op& op) {
    if (op.process == kNemesisProcess) {
      // Ignored: as above.
      static_cast<void>(nemesis_.add(op).ok());
    } else if (op.type == OpType::kInvoke) {
      // As in the report, the time that an open-loop operation waited for a client counts.
      invoked_[op.process] = {&series_of(op.f), op.intended.value_or(op.time)};
    } else if (const auto open = invoked_.extract(op.process)) {
      const Series& series = open.mapped().series->at(op.type);
      series.count->Increment();
      series.latency->Observe((op.time - open.mapped().due).seconds());
    }
  }

  /// All outcomes start at zero together, or rate() would miss the first failure.
  const ByOutcome& series_of(const std::string& f) {
    const bool has_room = functions_.contains(f) || functions_.size() < kMeteredFunctionsMax;
    const auto [found, fresh] = functions_.try_emplace(has_room ? f : "other");
    if (!fresh) return found->second;
    const prometheus::Histogram::BucketBoundaries bounds(kLatencyBounds.begin(), kLatencyBounds.end());
    for (const OpType outcome : kMeteredOutcomes) {
      const std::map<std::string, std::string> labels = {{"f", printable(found->first)},
                                                         {"outcome", std::string(to_text(outcome))}};
      found->second[outcome] = {&operations_.Add(labels), &latencies_.Add(labels, bounds)};
    }
    return found->second;
  }

  /// The faults of a controller that has ended expire by themselves.
  void show_faults(bool going) {
    std::map<std::string, std::pair<double, double>> kinds;
    for (const FaultRecord& fault : faults_of(nemesis_)) {
      auto& [injected, active] = kinds[printable(fault.kind)];
      if (fault.began) ++injected;
      if (fault.began && !fault.ended && going) ++active;
    }
    for (const auto& [kind, counts] : kinds) {
      prometheus::Counter& injected = injected_.Add({{"kind", kind}});
      injected.Increment(counts.first - injected.Value());
      active_.Add({{"kind", kind}}).Set(counts.second);
    }
  }

  const std::filesystem::path directory_;
  const std::map<std::string, std::string> run_;  ///< the label that every series has
  prometheus::Registry registry_;
  prometheus::Family<prometheus::Gauge>& phases_ =
      gauges("ordeal_run_phase", "1 for the run's current phase.");
  prometheus::Family<prometheus::Gauge>& verdicts_ =
      gauges("ordeal_run_verdict", "1 for the run's verdict. All are 0 until it has one.");
  prometheus::Family<prometheus::Counter>& operations_ =
      counters("ordeal_run_operations_total", "Client operations that have completed.");
  prometheus::Gauge& open_ =
      gauges("ordeal_run_operations_open", "Client operations that await an answer.").Add({});
  prometheus::Family<prometheus::Histogram>& latencies_ =
      prometheus::BuildHistogram()
          .Name("ordeal_run_operation_seconds")
          .Help("Time from the planned start of a client operation to its completion.")
          .Labels(run_)
          .Register(registry_);
  prometheus::Family<prometheus::Counter>& injected_ =
      counters("ordeal_run_faults_total", "Faults that took effect.");
  prometheus::Family<prometheus::Gauge>& active_ =
      gauges("ordeal_run_faults_active", "Faults that took effect and are not healed yet.");
  prometheus::Gauge& unread_ =
      gauges("ordeal_run_history_unread_bytes", "Bytes of the history that are not counted yet.").Add({});

  std::uint64_t offset_ = 0;  ///< in the history; only grows
  std::string line_;          ///< the beginning of a line
  HistoryTable nemesis_;
  std::size_t nemesis_shown_ = 0;  ///< its size at the last update
  std::map<std::string, ByOutcome> functions_;
  std::map<ProcessId, Invocation> invoked_;
  bool complete_ = false;
};

struct RunMetrics::Exported {
  RunEntry entry;
  bool going = false;
};

RunMetrics::RunMetrics(Store store, RunChoice choice, std::uint64_t read_bytes_max)
    : store_(std::move(store)), choice_(std::move(choice)), read_bytes_max_(read_bytes_max) {}

RunMetrics::~RunMetrics() = default;

std::vector<RunMetrics::Exported> RunMetrics::exported(WallTime now) const {
  std::vector<Exported> runs;
  std::size_t ended = 0;
  for (RunEntry& entry : chosen_runs(store_, choice_, now)) {
    // A run takes its lock before it writes run.json, and looking at the lock earlier could make that fail.
    if (!entry.info) continue;
    const std::filesystem::path path = store_.path_of(entry);
    bool going = false;
    if (!entry.verdict) {
      const RunLock::Holder holder = RunLock::look(path);
      going = holder == RunLock::Holder::kLives ||
              (holder == RunLock::Holder::kUnknown && entry.state == RunState::kRunning);
    }
    if (!going && (!changed_lately(path, now) || ++ended > kEndedRunsExportedMax)) continue;
    // It may have written its verdict and let go of the lock since the entry was read.
    if (!going && !entry.verdict) {
      if (Result<RunEntry> again = store_.find(entry.id, now); again.ok()) entry.verdict = again->verdict;
    }
    runs.push_back({std::move(entry), going});
  }
  return runs;
}

std::string RunMetrics::text(WallTime now) {
  std::map<std::string, std::unique_ptr<RunMeter>> kept;
  std::vector<prometheus::MetricFamily> families;
  std::uint64_t budget = read_bytes_max_;
  for (const Exported& run : exported(now)) {
    const RunEntry& entry = run.entry;
    std::unique_ptr<RunMeter> meter = std::move(meters_[entry.id]);
    if (!meter) meter = std::make_unique<RunMeter>(entry.id, *entry.info, store_.path_of(entry));
    meter->update(entry, run.going, budget);
    merge_families(families, meter->collect());
    kept[entry.id] = std::move(meter);
  }
  meters_ = std::move(kept);
  return prometheus::TextSerializer().Serialize(families);
}

std::string RunMetrics::scrape(WallTime now) {
  std::string scraped = text(now);
  ever_scraped_ = true;
  delivered_.clear();
  for (const auto& [id, meter] : meters_) {
    if (meter->complete()) delivered_.insert(id);
  }
  return scraped;
}

bool RunMetrics::read_ahead() {
  std::uint64_t budget = read_bytes_max_;
  for (const auto& [id, meter] : meters_) meter->read_ahead(budget);
  return budget == 0;
}

bool RunMetrics::delivered(WallTime now) const {
  const std::vector<Exported> runs = exported(now);
  return std::ranges::all_of(runs, [&](const Exported& run) { return delivered_.contains(run.entry.id); });
}

}  // namespace ordeal::report
