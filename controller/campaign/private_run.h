#pragma once
// Keeps a system's secrets and private files out of the store and the output of a real run.

#include "controller/campaign/observer.h"
#include "controller/systems/system_under_test.h"
#include "controller/verdict/decide.h"

#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace ordeal::campaign {

/// Whether logs and data stay in the work folder while the run lasts. Any program may log a credential.
[[nodiscard]] bool hides_logs(const env::SystemUnderTest& system);

/// Paths in the work folder also become those that the files have in the store afterwards.
[[nodiscard]] std::string masked(const std::string& message, const env::Secrets& secrets);
[[nodiscard]] Plan masked(Plan plan, const env::Secrets& secrets);
/// Also hides the short credentials among the plan's options.
[[nodiscard]] std::vector<std::string> masked_command(std::vector<std::string> arguments, const Plan& plan,
                                                      const env::Secrets& secrets);
[[nodiscard]] Finding masked(Finding finding, const env::Secrets& secrets);
[[nodiscard]] RunProgress masked(RunProgress progress, const env::Secrets& secrets);
[[nodiscard]] verdict::Decision masked(verdict::Decision decision, const env::Secrets& secrets);

/// Masks a history for the store, and keeps the originals in memory. Checkers must judge what happened.
class HistoryMasks {
 public:
  /// The next events of the history.
  [[nodiscard]] std::vector<Op> mask(std::span<const Op> events, const env::Secrets& secrets);
  /// Whether any event was changed.
  [[nodiscard]] bool any() const { return !originals_.empty(); }
  /// Whether more than errors were changed.
  [[nodiscard]] bool hides_data() const { return hides_data_; }
  [[nodiscard]] Result<HistoryTable> unmask(const HistoryTable& stored) const;

 private:
  std::map<std::size_t, Op> originals_;  ///< by position
  std::size_t events_ = 0;
  bool hides_data_ = false;
};

/// Passes everything on to another observer, which must outlive it.
class ForwardingObserver : public Observer {
 public:
  explicit ForwardingObserver(Observer& next) : next_(next) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override {
    next_.started(info, directory);
  }
  void progress(const RunProgress& progress) override { next_.progress(progress); }
  void note(NoteKind kind, const std::string& text) override { next_.note(kind, text); }
  void checking(std::uint64_t events) override { next_.checking(events); }
  Observer& further_copy(std::uint32_t number) override { return next_.further_copy(number); }

 private:
  Observer& next_;
};

class MaskingObserver final : public ForwardingObserver {
 public:
  MaskingObserver(Observer& next, const env::Secrets& secrets)
      : ForwardingObserver(next), secrets_(secrets) {}

  void note(NoteKind kind, const std::string& text) override {
    ForwardingObserver::note(kind, masked(text, secrets_));
  }

 private:
  const env::Secrets& secrets_;
};

/// For the parent of a run. Closes the run's work folder if the run could not: when this object ends, or from
/// a process of its own when the parent is killed. Requires: no other thread.
class WorkFolderGuard final : public ForwardingObserver {
 public:
  WorkFolderGuard(Observer& next, const env::SystemUnderTest& system);
  ~WorkFolderGuard() override;

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override;

 private:
  struct Watch;

  const env::SystemUnderTest& system_;
  std::unique_ptr<Watch> watch_;
};

}  // namespace ordeal::campaign
