#include "tools/cli/commands.h"

#include "common/byte_text.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/maelstrom_flags.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/pipes/host.h"
#include "controller/env/pipes/pipes.h"
#include "controller/env/places.h"
#include "controller/maelstrom/conclusion.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/report/node_names.h"
#include "controller/results/verdict_text.h"
#include "controller/store/store.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/run_printer.h"
#include "tools/cli/terminal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>

namespace ordeal::cli {
namespace maelstrom_cli {
namespace {

struct Options {
  campaign::MaelstromFlags flags;
  std::string plan_file;
  std::optional<std::uint64_t> seed;
  std::uint32_t test_count = 1;
  std::string store = "store";
  MetricsOptions metrics;
  std::vector<std::string> argv;
};

// --- Printing ---------------------------------------------------------------------------------------------

class Printer final : public campaign::Observer {
 public:
  explicit Printer(const Plan& plan) : plan_(plan), names_(maelstrom_node_names(plan)) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override {
    std::error_code ignored;  // Ignored: an earlier run made the link, or the name is taken.
    std::filesystem::create_symlink(report::file_names::kLatest, directory / "../../current", ignored);
    print_line(fmt::format("Running {} on {} {} of {} for {:g} s, with seed {}.", plan_.workload.name,
                           plan_.nodes, plan_.nodes == 1 ? "node" : "nodes", info.protocol,
                           plan_.time_limit.seconds(), info.seed));
  }

  void progress(const RunProgress& progress) override {
    constexpr Duration kEvery = seconds(5);
    if (progress.phase == RunPhase::kLoad && progress.elapsed >= shown_ + kEvery) {
      shown_ += kEvery;
      print_line(fmt::format("{:g} s: {} ok, {} fail, {} info", shown_.seconds(), progress.ok, progress.fail,
                             progress.info));
    }
    const Duration wait = system_kind(plan_).wait_before_final_reads(plan_);
    if (progress.phase == RunPhase::kHealing && wait > Duration() && !std::exchange(told_of_wait_, true))
      print_line(fmt::format("Waiting {:g} s before the final reads.", wait.seconds()));
  }

  /// Of the run loop's own notes, only those about faults mean something here.
  void note(campaign::NoteKind kind, const std::string& text) override {
    if (text.ends_with(env::pipes::kEndsEarly)) told_of_wait_ = true;
    if (kind != campaign::NoteKind::kRun && kind != campaign::NoteKind::kStep) return print_line(text);
    if (text.starts_with(env::pipes::kLogPrefix))
      return print_line(text.substr(env::pipes::kLogPrefix.size()));
    for (const auto& [prefix, words] : kShown) {
      if (text.starts_with(prefix))
        print_line(std::string(words) + report::with_node_names(text.substr(prefix.size()), names_));
    }
  }

 private:
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 2> kShown = {
      {{kNoteInjected, "Injected: "}, {kNoteHealed, "Healed: "}}};

  const Plan& plan_;
  const std::vector<std::string> names_;
  Duration shown_;
  bool told_of_wait_ = false;
};

std::string log_text(const Finding& failure) {
  constexpr int kLinesMax = 15;
  const Value* node = failure.details.find("node");
  if (node == nullptr) return failure.why + "\n";
  std::string log = *failure.details.find("log")->as_string();
  while (log.ends_with('\n')) log.pop_back();
  if (log.empty()) return fmt::format("{} wrote nothing to standard error.\n", *node->as_string());
  std::size_t start = log.size();
  for (int lines = 0; lines < kLinesMax && start != std::string::npos && start > 0; ++lines)
    start = log.rfind('\n', start - 1);
  std::string out = fmt::format("The standard error of {} ends with:\n    ", *node->as_string());
  for (const char c : log.substr(start == std::string::npos ? 0 : start + 1))
    out += c == '\n' ? "\n    " : std::string(1, c);
  return out + "\n";
}

/// Leaves out the complaints that `shown` has already.
std::string complaints_text(const Finding& finding, const std::string& shown) {
  std::string out;
  for (const Value& complaint : *finding.details.find("complaints")->as_list()) {
    const std::string& text = *complaint.find("first")->as_string();
    const std::int64_t count = *complaint.find("count")->as_int();
    if (shown.find(text) != std::string::npos) continue;
    out += fmt::format("{}protocol error: {}{}\n", finding.verdict == Verdict::kValid ? "warning: " : "",
                       text, count == 1 ? "" : fmt::format(" ({} times)", count));
  }
  return out;
}

std::string text_of(const Finding& finding, const std::string& shown) {
  const bool valid = finding.verdict == Verdict::kValid;
  if (finding.checker == maelstrom::kNodesFinding) return log_text(finding);
  if (finding.checker == maelstrom::kResultsFinding) return finding.why + "\n";
  if (finding.checker == maelstrom::kProtocolFinding) return complaints_text(finding, shown);
  if (finding.checker == kSecondOpinion && valid)
    return fmt::format("warning: Maelstrom's checker accepts this run, but --strict would not: {}\n",
                       finding.why);
  if (finding.checker == kSecondOpinion && shown.find(finding.why) != std::string::npos)
    return finding.checker + ": invalid\n";
  // The headline has told these, and the report has all their witnesses.
  constexpr std::array<std::string_view, 5> kTold = {"set-full", "echo", "unique-ids", "maelstrom-counter",
                                                     "availability"};
  const bool told = std::ranges::find(kTold, finding.checker) != kTold.end();
  if (finding.verdict == Verdict::kInvalid && told) return finding.checker + ": invalid\n";
  Finding brief = finding;
  brief.witnesses.resize(std::min<std::size_t>(brief.witnesses.size(), 1));
  return report::finding_text(brief);
}

void print_result(const campaign::RunResult& result) {
  const report::VerdictRecord& verdict = result.verdict;
  std::string out = verdict.headline.text.empty() ? "\n" : headline_text(verdict.headline);
  for (const std::string& reason : texts_of(verdict.vacuous)) out += fmt::format("vacuous: {}\n", reason);
  for (const Finding& finding : verdict.findings) out += text_of(finding, out);
  out += report::unchecked_text(verdict.unchecked);
  out += fmt::format("logs: {}\nreport: {}\n", (result.directory / env::pipes::kLogFolder).string(),
                     (result.directory / report::file_names::kReport).string());
  out = printable(out) + verdict_line(report::to_text(verdict.verdict));
  // Scripts that grade Maelstrom's output look for these words.
  if (verdict.verdict == report::RunVerdict::kValid) out += "Everything looks good!\n";
  if (verdict.verdict == report::RunVerdict::kInvalid) out += "Analysis invalid!\n";
  fmt::print("{}", out);
  std::fflush(stdout);
}

// --- Running ----------------------------------------------------------------------------------------------

Result<campaign::MaelstromTest> read_test(const Options& options, std::string& text) {
  campaign::MaelstromFlags flags = options.flags;
  const auto bin = flags.values.extract("bin");
  if (!flags.values.empty() || !flags.nodes.empty() || !flags.args.empty())
    return invalid_argument("--plan describes the whole test. Only --bin and --seed can change it");
  Result<campaign::MadePlan> made = campaign::make_plan({.plan_file = options.plan_file});
  if (!made.ok()) return invalid_argument(made.error().message);
  text = made->given;
  if (!made->plan.maelstrom)
    return invalid_argument("the plan has no section maelstrom. Run it with `ordeal run --plan`");
  if (!bin.empty()) made->plan.maelstrom->bin = bin.mapped();
  return campaign::MaelstromTest{std::move(made->plan), {}};
}

/// `number` counts the runs of this command from 0.
Result<campaign::RunResult> run_once(const Options& options, std::uint64_t drawn_seed, std::uint32_t number,
                                     MetricsExport& metrics) {
  campaign::CampaignOptions run;
  const std::uint64_t seed = options.seed.value_or(drawn_seed) + number;
  Result<campaign::MaelstromTest> test = options.plan_file.empty()
                                             ? campaign::make_maelstrom_test(options.flags, seed)
                                             : read_test(options, run.plan_given);
  if (!test.ok()) return test.error();
  run.plan = test->plan;
  const bool plan_has_seed = !options.seed && !options.plan_file.empty() && run.plan.seed;
  run.plan.seed = plan_has_seed ? run.seed() + number : seed;
  run.place = env::find_place(env::pipes::kPlaceName);
  run.store = options.store;
  run.argv = options.argv;
  if (Status prepared = campaign::prepare_campaign(run); !prepared.ok()) return prepared.error();
  if (options.test_count > 1)
    fmt::print("{}Test {} of {}\n", number > 0 ? "\n" : "", number + 1, options.test_count);
  for (const std::string& note : test->notes) fmt::print("{}\n", note);
  Printer printer(run.plan);
  ExportingObserver observer(printer, metrics);
  return campaign::run_campaign(run, observer);
}

int run_tests(const Options& options) {
  MetricsExport metrics;
  if (const Status started = start_metrics(metrics, options.metrics, options.store); !started.ok())
    return exit_with("maelstrom", started, Stage::kRun);
  campaign::end_at_next_chance();
  const std::uint64_t drawn_seed = campaign::draw_seed();
  int worst = kExitValid;
  std::vector<TableRow> rows;
  while (rows.size() < options.test_count) {
    const Result<campaign::RunResult> result =
        campaign::interrupted()
            ? Result<campaign::RunResult>(Error{ErrorCode::kUnavailable, "interrupted"})
            : run_once(options, drawn_seed, static_cast<std::uint32_t>(rows.size()), metrics);
    if (!result.ok()) {
      worst = worst_exit(worst, exit_with("maelstrom", result.error(), Stage::kRun));
      break;
    }
    rows.push_back(record_run(*result));
    print_result(*result);
    worst = worst_exit(worst, rows.back().exit_code);
  }
  fmt::print("{}", run_table(std::move(rows)));
  finish_metrics(metrics);
  return worst;
}

// --- Flags ------------------------------------------------------------------------------------------------

struct Flag {
  const char* names;  ///< the last is the long one
  const char* type;   ///< null: a switch
  const char* help;
};

constexpr std::array<Flag, 28> kFlags = {{
    {"--bin", "FILE", "Run this program as each node. Required without --plan"},
    {"-w,--workload", "NAME",
     "Run broadcast, echo, g-counter, g-set, kafka, lin-kv (default), pn-counter, txn-list-append, "
     "txn-rw-register or unique-ids"},
    {"--challenge", "NAME",
     "Set the flags and pass marks of a Gossip Glomers challenge: 1, 2, 3a to 3e, 4, 5a to 5c, 6a to 6c"},
    {"--node-count", "N", "Run N nodes, named from n0. Default: five nodes, n1 to n5"},
    {"--nodes", "NAMES", "Name the nodes, separated by commas"},
    {"--nodes-file", "FILE", "Read the nodes' names from FILE"},
    {"--time-limit", "SECONDS", "Send requests for this long. Default: 60"},
    {"--rate", "N", "Send N requests per second across all clients. 0 sends none. Default: 5"},
    {"--concurrency", "N", "Use N clients. A value such as 2n means two for each node. Default: 1n"},
    {"--latency", "MS",
     "Delay messages between nodes and services by MS milliseconds on average. Default: 0"},
    {"--latency-dist", "NAME", "Make the latency constant (default), uniform or exponential"},
    {"--nemesis", "FAULTS",
     "Inject these comma-separated faults: partition, one-way, kill, pause, loss, duplicate, reorder, delay. "
     "Default: none"},
    {"--nemesis-interval", "SECONDS", "Inject or heal a fault this often on average. Default: 10"},
    {"--topology", "NAME",
     "Offer broadcast nodes a grid (default), line, total, tree, tree2, tree3 or tree4"},
    {"--availability", "FRACTION", "Require this fraction of the requests to succeed: 0 to 1, or total"},
    {"--consistency-models", "NAMES",
     "Check transactions against these models. Default: strict-serializable"},
    {"--key-count", "N", "Use N keys at a time in transactions and kafka. Default: 10"},
    {"--max-txn-length", "N", "Put up to N steps into a transaction. Default: 4"},
    {"--max-writes-per-key", "N", "Replace a key after N writes. Default: 16"},
    {"--strict", nullptr, "Fail also on protocol errors, and on violations that Maelstrom's checkers miss"},
    {"--max-msgs-per-op", "N", "Require fewer than N messages between servers per operation"},
    {"--max-median-latency", "MS", "Require a median stable latency below MS milliseconds"},
    {"--max-latency", "MS", "Require a maximum stable latency below MS milliseconds"},
    {"--init-timeout", "SECONDS", "Wait this long for init_ok, at most 20 seconds. Default: 10"},
    {"--final-wait", "SECONDS", "Wait this long before the final reads. Default: 10"},
    {"--log-stderr", nullptr, "Show the nodes' standard error"},
    {"--log-net-send", nullptr, "Show each message when it is sent"},
    {"--log-net-recv", nullptr, "Show each message when it is received"},
}};

void add_flags(CLI::App& command, Options& options) {
  for (const Flag& flag : kFlags) {
    const std::string names = flag.names;
    const auto set = [&options, name = names.substr(names.find("--") + 2)](const std::string& value) {
      options.flags.values[name] = value;
    };
    if (flag.type == nullptr) {
      command.add_flag_callback(
          names, [set] { set("true"); }, flag.help);
    } else {
      command.add_option_function<std::string>(names, set, flag.help)->type_name(flag.type)->take_last();
    }
  }
  add_value(command, "-n,--node", "NAME", options.flags.nodes, "Add a node of this name")
      ->allow_extra_args(false);
  add_number(command, "--test-count", {1, 10'000}, options.test_count,
             "Run N tests, with consecutive seeds. Default: 1");
  add_number(command, "--seed", {0}, options.seed,
             "Seed the operations and faults, to repeat an earlier test. Default: a random seed");
  add_value(command, "--plan", "FILE", options.plan_file, "Run a plan, such as plan.yaml of an earlier test");
  add_value(command, "--store", "FOLDER", options.store, "Keep the runs in this folder. Default: store");
  add_metrics_options(command, options.metrics);
  command.add_option("args", options.flags.args,
                     "Pass these arguments to the node. Put -- before any that starts with a hyphen");
  // Jepsen's flags for real machines. Maelstrom accepts them and does nothing with them.
  for (const char* name : {"--username", "--password", "--ssh-private-key"})
    command.add_option(name)->expected(1)->group("");
  for (const char* name : {"--no-ssh", "--strict-host-key-checking", "--leave-db-running", "--logging-json"})
    command.add_flag(name)->group("");
}

}  // namespace
}  // namespace maelstrom_cli

std::vector<std::string> words_after_program(const std::vector<std::string>& argv) {
  std::vector<std::string> words = argv;
  if (words.empty()) return words;
  words.front() = std::filesystem::path(words.front()).filename();
  if (words.front() != "maelstrom") words.erase(words.begin());
  if (words.size() > 1 && words[0] == "maelstrom" && words[1] == "serve") words.erase(words.begin());
  return words;
}

void add_maelstrom_command(CLI::App& app, const std::vector<std::string>& argv,
                           std::function<int()>& chosen) {
  CLI::App* group =
      app.add_subcommand("maelstrom", "Test a node that was written for Maelstrom or Gossip Glomers.");
  group->require_subcommand(1);
  CLI::App* command =
      group->add_subcommand("test", "Run a workload against the node, with Maelstrom's flags.");
  const auto options = std::make_shared<maelstrom_cli::Options>();
  options->argv = argv;
  maelstrom_cli::add_flags(*command, *options);
  command->callback(
      [options, &chosen] { chosen = [options] { return maelstrom_cli::run_tests(*options); }; });
}

}  // namespace ordeal::cli
