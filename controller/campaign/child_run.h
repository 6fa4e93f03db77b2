#pragma once
// Runs a real campaign in a child process. Entering namespaces binds a process for good, and it can start no
// other process once they have ended, so the caller must stay outside.

#include "controller/campaign/campaign.h"
#include "controller/campaign/child_channel.h"
#include "controller/campaign/private_run.h"

#include <sys/types.h>

#include <csignal>
#include <map>

namespace ordeal::campaign {

class MetricSampler;

/// The signal handlers of a parent, for as long as this lives. They ask each ChildRun to heal and end.
class ParentSignals {
 public:
  ParentSignals();
  ParentSignals(const ParentSignals&) = delete;
  ParentSignals& operator=(const ParentSignals&) = delete;
  ~ParentSignals();

  void reset_in_child() const;

 private:
  void handle(int signal, void (*handler)(int));

  std::map<int, struct sigaction> before_;
};

/// A run in a child process, as its parent sees it. If the run still goes on when this ends, as it does when
/// an observer has lost its terminal, it heals and gets its verdict first.
class ChildRun {
 public:
  /// Both must outlive this.
  ChildRun(Observer& observer, const env::SystemUnderTest& system) : guard_(observer, system) {}
  ChildRun(const ChildRun&) = delete;
  ChildRun& operator=(const ChildRun&) = delete;
  ~ChildRun();

  /// Requires: this process has no other thread.
  [[nodiscard]] Status start(const CampaignOptions& options, const ParentSignals& signals,
                             const MetricSampler* sampler);
  /// Passes the run's news on to the observer. Returns false once the process has ended.
  [[nodiscard]] bool follow();
  /// Asks the run to heal and end.
  void stop() const;
  /// For complete_from_store. Requires: the process has ended.
  [[nodiscard]] Result<RunResult> outcome() const;
  [[nodiscard]] std::uint64_t events() const { return channel_.events(); }

 private:
  ChildChannel channel_;
  WorkFolderGuard guard_;
  pid_t child_ = -1;  ///< negative: none runs
  int status_ = 0;    ///< of waitpid
};

/// With the reason that errno gives.
[[nodiscard]] Error cannot_start_process();

/// Requires: options.system is set, and this process has no other thread.
[[nodiscard]] Result<RunResult> run_in_child(const CampaignOptions& options, Observer& observer);

/// What that child does.
[[noreturn]] void be_child(const CampaignOptions& options, ChildChannel& channel,
                           const MetricSampler* sampler = nullptr);
/// Adds to the channel's outcome what the run has stored.
[[nodiscard]] Result<RunResult> complete_from_store(RunResult result, std::uint64_t events);

}  // namespace ordeal::campaign
