#include "controller/cli/run_printer.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/cli/verdict_text.h"
#include "controller/report/fault_effects.h"
#include "controller/report/sides.h"
#include "controller/store/store.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::cli {
namespace {

/// How late this program was itself: what is late here is late in every latency that the report shows.
void print_lateness(const env::RunReport& driven) {
  const auto text = [](const env::Lateness& late) {
    return fmt::format("p50 {:.1f}, p99 {:.1f}, max {:.1f} ms", late.p50.seconds() * 1e3,
                       late.p99.seconds() * 1e3, late.max.seconds() * 1e3);
  };
  if (driven.wake.count > 0) fmt::print("controller's scheduling delay: {}\n", text(driven.wake));
  if (driven.invoke.count > 0)
    fmt::print("delay of invocations after their planned start: {}\n", text(driven.invoke));
}

}  // namespace

void RunPrinter::started(const report::RunInfo& info, const std::filesystem::path& directory) {
  fmt::print("seed {}  plan {}  {} nodes {}  {} {}, {} clients, {}  {:.0f}s\n", info.seed, plan_.name,
             plan_.nodes, terminal_text(info.protocol), plan_.workload.name,
             plan_.load.open ? "open loop" : "closed loop", plan_.load.concurrency,
             plan_.load.rate == 0 ? std::string("no rate limit") : fmt::format("{}/s", plan_.load.rate),
             plan_.time_limit.seconds());
  fmt::print(
      "machine: {} cores, {} GiB, {}, fdatasync {}/s\n", info.machine.cores, info.machine.memory_bytes >> 30,
      info.machine.kernel,
      info.machine.fdatasync_per_second ? fmt::format("{:.0f}", *info.machine.fdatasync_per_second) : "?");
  if (!plan_.plants.empty()) fmt::print("PLANTED BUGS ARE ON: {}\n", fmt::join(plan_.plants, ", "));
  fmt::print("store: {}\n", terminal_text(directory.string(), 4096));
  std::fflush(stdout);
}

void RunPrinter::progress(const RunProgress& progress) {
  line().show(progress, os::monotonic_now());
}

void RunPrinter::note(campaign::NoteKind kind, const std::string& text) {
  switch (kind) {
    case campaign::NoteKind::kSetup:
      fmt::print("{}\n", printable(text));
      std::fflush(stdout);
      return;
    case campaign::NoteKind::kRun:
      return line().note(text);
    case campaign::NoteKind::kCleanup:
      return line().note("note: " + text);
  }
}

void RunPrinter::checking(std::uint64_t events) {
  line_.reset();
  fmt::print("checking {} events\n", events);
  std::fflush(stdout);
}

ProgressLine& RunPrinter::line() {
  return line_ ? *line_ : line_.emplace(stderr, plan_.time_limit);
}

void print_run_result(const campaign::RunResult& result) {
  const report::VerdictRecord& verdict = result.verdict;
  fmt::print("{}", headline_text(verdict.headline));
  for (const Finding& finding : verdict.findings) fmt::print("{}", finding_text(finding));
  const auto& operations = verdict.operations;
  fmt::print("operations: {} ({} ok, {} fail, {} info)\n", operations.invoked, operations.ok, operations.fail,
             operations.info + operations.open);
  const report::FaultCounts& faults = verdict.faults;
  const std::string declined =
      faults.declined == 0 ? "" : fmt::format(" {} declined by the cluster,", faults.declined);
  fmt::print("faults: {} requested, {} took effect,{} {} healed; final heal {}\n", faults.asked,
             faults.verified, declined, faults.healed, verdict.healed ? "verified" : "NOT verified");
  fmt::print("{}", report::effects_text(report::faults_of(result.history), result.info.nodes));
  fmt::print("{}", report::sides_text(report::count_sides(result.history, result.info.nodes)));
  if (result.driver) print_lateness(*result.driver);
  for (const std::string& gray : verdict.gray_failures)
    fmt::print("gray failure: {}\n", terminal_text(gray, 2000));
  for (const std::string& reason : texts_of(verdict.vacuous))
    fmt::print("vacuous: {}\n", terminal_text(reason, 2000));
  fmt::print("verdict: {}\n", report::to_text(verdict.verdict));
  fmt::print("report: {}\n", (result.directory / report::file_names::kReport).string());
  std::fflush(stdout);
}

}  // namespace ordeal::cli
