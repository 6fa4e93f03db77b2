#include "controller/serve/run_metrics.h"

#include "controller/serve/run_meter.h"

#include <prometheus/text_serializer.h>

#include <sys/stat.h>

#include <algorithm>
#include <utility>

namespace ordeal::report {
namespace {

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
