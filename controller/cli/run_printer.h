#pragma once
// What `ordeal run` shows in the terminal while a run goes on, and at its end.

#include "controller/campaign/observer.h"
#include "controller/campaign/result.h"
#include "controller/cli/progress_line.h"
#include "controller/plan/plan.h"

#include <optional>

namespace ordeal::cli {

class RunPrinter final : public campaign::Observer {
 public:
  /// `plan` must outlive this.
  explicit RunPrinter(const Plan& plan) : plan_(plan) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override;
  void progress(const RunProgress& progress) override;
  void note(campaign::NoteKind kind, const std::string& text) override;
  void checking(std::uint64_t events) override;

 private:
  ProgressLine& line();

  const Plan& plan_;
  std::optional<ProgressLine> line_;  ///< while the cluster runs
};

void print_run_result(const campaign::RunResult& result);

}  // namespace ordeal::cli
