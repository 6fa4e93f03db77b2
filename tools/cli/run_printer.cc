#include "tools/cli/run_printer.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/plan/protocol_rules.h"
#include "controller/report/digest.h"
#include "controller/report/known_text.h"
#include "controller/report/node_names.h"
#include "controller/report/sides.h"
#include "controller/results/verdict_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/store/copy_totals.h"
#include "controller/store/store.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/wording.h"
#include "os/clocks.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/rounds_text.h"
#include "tools/cli/terminal.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace ordeal::cli {
namespace {

std::string verdict_of(const TableRow& row) {
  return row.verdict.empty() ? fmt::format("no verdict (exit code {})", row.exit_code) : row.verdict;
}

bool is_worse(const TableRow& a, const TableRow& b) {
  return a.exit_code != b.exit_code && worst_exit(a.exit_code, b.exit_code) == a.exit_code;
}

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

void print_counts(const report::VerdictRecord& verdict) {
  const report::FaultCounts faults = report::all_faults(verdict);
  const std::string declined = faults.declined == 0 ? "" : fmt::format(" {} declined,", faults.declined);
  const std::string idle = faults.idle == 0 ? "" : fmt::format(" {} changed nothing,", faults.idle);
  fmt::print("{}", operations_text(report::all_operations(verdict)));
  fmt::print("faults: {} requested, {} took effect,{}{} {} healed; final heal {}\n", faults.asked,
             faults.took_effect(), idle, declined, faults.healed,
             verdict.healed ? "verified" : "NOT verified");
}

/// Of the load's requests that succeeded.
std::string latency_line(const HistoryTable& history) {
  const report::LatencyFigures latency = report::digest(history).latency;
  if (latency.count == 0) return "";
  return fmt::format("latency: p50 {}, p95 {}, p99 {}, longest {}\n", report::length_words(latency.p50),
                     report::length_words(latency.p95), report::length_words(latency.p99),
                     report::length_words(latency.longest));
}

void print_details(const campaign::RunResult& result) {
  for (const Finding& finding : result.verdict.findings) fmt::print("{}", report::finding_text(finding));
  print_counts(result.verdict);
  fmt::print("{}", report::with_node_names(
                       report::effects_text(report::faults_of(result.history), result.info.nodes),
                       result.info.node_names));
  fmt::print("{}", report::sides_text(report::count_sides(result.history, result.info.nodes)));
  if (result.driver) print_lateness(*result.driver);
}

}  // namespace

std::string run_table(std::vector<TableRow> rows) {
  if (rows.size() < 2) return "";
  std::stable_sort(rows.begin(), rows.end(),
                   [](const TableRow& a, const TableRow& b) { return is_worse(b, a); });
  std::map<std::string, int> counts;
  for (const TableRow& row : rows) ++counts[verdict_of(row)];
  std::string out = fmt::format("\n{} runs:", rows.size());
  for (const auto& [verdict, count] : counts) out += fmt::format(" {} {}", count, verdict);
  out += '\n';
  for (const TableRow& row : rows) {
    out += fmt::format("  seed {:<10} {:<8} {}\n", row.seed, verdict_of(row), row.report);
    if (!row.headline.empty()) out += fit_output(fmt::format("    {}\n", printable(row.headline)), 4);
  }
  return out + verdict_line(verdict_of(rows.back()), "worst verdict");
}

void RunPrinter::started(const report::RunInfo& info, const std::filesystem::path& directory) {
  fmt::print("{}", plan_line(plan_, info.seed, info.protocol));
  if (is_verbose())
    fmt::print(
        "machine: {} cores, {} GiB, {}, fdatasync {}/s\n", info.machine.cores,
        info.machine.memory_bytes >> 30, info.machine.kernel,
        info.machine.fdatasync_per_second ? fmt::format("{:.0f}", *info.machine.fdatasync_per_second) : "?");
  fmt::print("store: {}\n", terminal_text(directory.string(), 4096));
  std::fflush(stdout);
  // Races have hundreds of rounds.
  if (!is_verbose() && !plays_races(plan_)) rounds_.emplace(plan_, directory);
}

/// Prints the rounds of a further copy, and those of its notes that no other copy has had.
class RunPrinter::CopyPrinter final : public campaign::Observer {
 public:
  CopyPrinter(RunPrinter& run, std::uint32_t number) : run_(run), number_(number) {}

  void started(const report::RunInfo& /*info*/, const std::filesystem::path& directory) override {
    if (!is_verbose()) rounds_.emplace(run_.plan_, directory).set_copy(number_);
  }
  void progress(const RunProgress& progress) override {
    if (progress.faults_asked == 0) return;
    if (!std::exchange(has_played_, true)) run_.playing_.insert(number_);
    run_.print_rounds(rounds_, progress);
    run_.show(progress, number_);
  }
  void note(campaign::NoteKind kind, const std::string& said) override {
    // Until then it repeats the start of the first copy. What it leaves behind matters in any case.
    const bool is_news = has_played_ || kind == campaign::NoteKind::kCleanup;
    if (is_verbose() || (is_news && run_.said_.insert(said).second))
      run_.print_note(kind, fmt::format("copy {}: {}", number_, said));
  }
  void checking(std::uint64_t /*events*/) override { run_.playing_.erase(number_); }

 private:
  RunPrinter& run_;
  const std::uint32_t number_;
  std::optional<RoundLines> rounds_;
  bool has_played_ = false;
};

campaign::Observer& RunPrinter::further_copy(std::uint32_t number) {
  if (rounds_) rounds_->set_copy(1);
  return *copies_.emplace_back(std::make_unique<CopyPrinter>(*this, number));
}

void RunPrinter::progress(const RunProgress& progress) {
  print_rounds(rounds_, progress);
  show(progress, 1);
}

void RunPrinter::print_rounds(std::optional<RoundLines>& rounds, const RunProgress& progress) {
  for (const std::string& text : rounds ? rounds->take(progress) : std::vector<std::string>()) {
    line().note(text);
    said_at_ = line().age();
  }
}

void RunPrinter::show(const RunProgress& progress, std::uint32_t copy) {
  if (playing_.empty() || copy != *playing_.begin()) return;
  // The line's figures are those of one copy.
  if (std::exchange(shown_copy_, copy) != copy) shown_.reset();
  // An external system has leaders if its client ever names one.
  saw_leader_ = saw_leader_ || progress.leader != kNoNode;
  const Duration age = line().age();
  // A log gets the lines of the rounds. It needs another one only to show that a silent run is alive.
  constexpr Duration kSilenceMax = seconds(60);
  const bool is_log = !is_verbose() && !rewrites_lines(stderr);
  if (!line().is_due() || (is_log && age < said_at_ + kSilenceMax)) return;
  said_at_ = age;
  const double rate =
      shown_ ? static_cast<double>(progress.invoked - invoked_) / (age - *shown_).seconds() : 0.0;
  shown_ = age;
  invoked_ = progress.invoked;
  const std::string text = (copies_.empty() ? "" : fmt::format("copy {}: ", copy)) +
                           report::with_node_names(progress_text(progress, plan_.time_limit, rate,
                                                                 saw_leader_ || powers_of(plan_).leader),
                                                   plan_.system.node_names);
  line().show(is_log ? fit_line(text, kOutputColumnsMax) : text);
}

void RunPrinter::note(campaign::NoteKind kind, const std::string& said) {
  const bool is_new = said_.insert(said).second;
  if (copies_.empty()) return print_note(kind, said);
  if (is_new || is_verbose()) print_note(kind, "copy 1: " + said);
}

void RunPrinter::print_note(campaign::NoteKind kind, const std::string& said) {
  const std::string text = report::with_node_names(said, plan_.system.node_names);
  switch (kind) {
    case campaign::NoteKind::kSetup:
      if (line_) line_->erase();
      return print_line(text);
    case campaign::NoteKind::kRun:
    case campaign::NoteKind::kCommand:
      return line().note(text);
    case campaign::NoteKind::kStep:
      if (is_verbose()) line().note(text);
      return;
    case campaign::NoteKind::kCleanup:
      return line().note("note: " + text);
  }
}

void RunPrinter::checking(std::uint64_t events) {
  playing_.erase(1);
  line_.reset();
  said_at_ = {};
  checking_since_ = os::monotonic_now();
  // Otherwise the verdict follows at once.
  constexpr std::uint64_t kManyEvents = 100'000;
  if (is_verbose() || events >= kManyEvents) fmt::print("checking {} events\n", events);
  std::fflush(stdout);
}

Duration RunPrinter::time_checking() const {
  return checking_since_ ? os::monotonic_now() - *checking_since_ : Duration();
}

ProgressLine& RunPrinter::line() {
  return line_ ? *line_ : line_.emplace(stderr, seconds(5), /*at_once=*/true);
}

TableRow record_run(const campaign::RunResult& result, std::optional<Duration> length) {
  const report::VerdictRecord& verdict = result.verdict;
  record_result(result_of(result.info, verdict, result.directory), length);
  return {result.info.seed, verdict.exit_code, std::string(report::to_text(verdict.verdict)),
          verdict.headline.text, result.directory / report::file_names::kReport};
}

void print_run_result(const campaign::RunResult& result) {
  const report::VerdictRecord& verdict = result.verdict;
  const std::string violation = violation_text(verdict, result.history, result.info);
  fmt::print("{}{}", violation.empty() ? "\n" : violation, rounds_text(result));
  fmt::print("{}", latency_line(result.history));
  if (is_verbose()) {
    print_details(result);
  } else {
    fmt::print("{}", checks_text(verdict));
    // They show that the run tested something, which a violation shows by itself.
    const bool has_races = std::ranges::count(verdict.findings, kRaces, &Finding::checker) > 0;
    if ((verdict.verdict != report::RunVerdict::kInvalid && !has_races) || !verdict.healed)
      print_counts(verdict);
  }
  for (const report::ComponentInfo& component : result.info.components) {
    if (component.restarts > 0)
      fmt::print("{} exited and was restarted by its policy {}\n", component.name,
                 plural(component.restarts, "time"));
  }
  for (const auto& [node, text] : verdict.log_lines)
    fmt::print("{}", fit_output(fmt::format("log of {}: {}\n",
                                            report::with_node_names(node_name(node), result.info.node_names),
                                            terminal_text(text, text.size()))));
  for (const std::string& gray : verdict.gray_failures)
    fmt::print("{}", fit_output(fmt::format("gray failure: {}\n", terminal_text(gray, 2000))));
  fmt::print("{}{}", reservations_text(verdict), verdict_line(report::to_text(verdict.verdict)));
  fmt::print("report: {}\n", (result.directory / report::file_names::kReport).string());
  std::fflush(stdout);
}

void add_metrics_options(CLI::App& command, MetricsOptions& options) {
  const auto check = [](const std::string& text) {
    const auto address = report::parse_metrics_address(text);
    return address.ok() ? std::string() : address.error().message;
  };
  CLI::Option* metrics =
      add_value(command, "--metrics", "[HOST:]PORT", options.address,
                "Export Prometheus metrics on this port, or on any free port if it is 0. HOST is an IP "
                "address of this machine, by default 127.0.0.1. See docs/guides/metrics.md.")
          ->check(CLI::Validator(check, ""));
  command
      .add_option("--metrics-wait", options.wait_seconds,
                  "After the last run, wait at most this long for a scrape of its verdict. Default: 70.")
      ->transform(seconds_from(0))
      ->needs(metrics);
}

Status start_metrics(MetricsExport& metrics, const MetricsOptions& options, const std::string& store) {
  const Result<std::string> url = metrics.start(options, store);
  if (!url.ok()) return url.error();
  if (!url->empty()) fmt::print("metrics: {}\n", *url);
  std::fflush(stdout);
  return {};
}

void finish_metrics(MetricsExport& metrics) {
  const auto tell = [](double seconds) {
    // Not fmt::print, which throws when the terminal has gone. The exit code is the verdict's all the same.
    std::fflush(stdout);
    std::fprintf(stderr, "waiting up to %g s for a scrape of the verdict. Press Ctrl-C to skip this\n",
                 seconds);
  };
  metrics.finish(tell, campaign::interrupted);
}

}  // namespace ordeal::cli
