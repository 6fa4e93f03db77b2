#pragma once
// What `ordeal run` shows in the terminal while a run goes on, and at its end, and what `--metrics` exports.

#include "controller/campaign/observer.h"
#include "controller/campaign/private_run.h"
#include "controller/campaign/result.h"
#include "controller/plan/plan.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/round_lines.h"
#include "tools/serve/metrics_export.h"

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::cli {

struct TableRow {
  std::uint64_t seed = 0;
  int exit_code = 0;
  std::string verdict;   ///< valid, invalid, ...; empty: the run ended without one
  std::string headline;  ///< empty: nothing was violated
  std::string report;    ///< path
};

/// What several runs came to: a row for each, the worst last. Empty for fewer than two rows.
[[nodiscard]] std::string run_table(std::vector<TableRow> rows);

class RunPrinter final : public campaign::Observer {
 public:
  /// `plan` must outlive this.
  explicit RunPrinter(const Plan& plan) : plan_(plan) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override;
  void progress(const RunProgress& progress) override;
  void note(campaign::NoteKind kind, const std::string& said) override;
  void checking(std::uint64_t events) override;
  Observer& further_copy(std::uint32_t number) override;

  /// Since the checkers began.
  [[nodiscard]] Duration time_checking() const;

 private:
  class CopyPrinter;

  ProgressLine& line();
  void print_rounds(std::optional<RoundLines>& rounds, const RunProgress& progress);
  void show(const RunProgress& progress, std::uint32_t copy);
  void print_note(campaign::NoteKind kind, const std::string& said);

  const Plan& plan_;
  std::optional<ProgressLine> line_;  ///< while the cluster runs
  std::optional<Duration> shown_;     ///< the line's age when it was last shown
  std::uint64_t invoked_ = 0;         ///< by then
  std::optional<MonotonicTime> checking_since_;
  std::optional<RoundLines> rounds_;  ///< once the run has a folder
  Duration said_at_;                  ///< the line's age when something was last printed
  bool saw_leader_ = false;
  std::vector<std::unique_ptr<Observer>> copies_;  ///< the further ones
  std::set<std::uint32_t> playing_ = {1};          ///< The line shows the first of these copies.
  std::uint32_t shown_copy_ = 1;
  std::set<std::string> said_;  ///< the notes of all copies
};

/// For --json and --junit. `length` as for record_result.
[[nodiscard]] TableRow record_run(const campaign::RunResult& result, std::optional<Duration> length = {});
void print_run_result(const campaign::RunResult& result);

using report::MetricsExport;
using report::MetricsOptions;

void add_metrics_options(CLI::App& command, MetricsOptions& options);
[[nodiscard]] Status start_metrics(MetricsExport& metrics, const MetricsOptions& options,
                                   const std::string& store);
void finish_metrics(MetricsExport& metrics);

/// Adds the run that it observes to the export.
class ExportingObserver final : public campaign::ForwardingObserver {
 public:
  ExportingObserver(campaign::Observer& next, MetricsExport& metrics)
      : ForwardingObserver(next), metrics_(metrics) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override {
    metrics_.add(directory);
    ForwardingObserver::started(info, directory);
  }

 private:
  MetricsExport& metrics_;
};

}  // namespace ordeal::cli
