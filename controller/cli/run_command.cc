#include "controller/cli/run_command.h"

#include "controller/campaign/campaign.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/kubernetes.h"
#include "controller/cli/numbers.h"
#include "controller/cli/run_table.h"
#include "controller/env/places.h"
#include "controller/plan/plan_rules.h"
#include "node/host/duties/storage_plants.h"
#include "node/kv/plants.h"
#include "node/protocols/catalog.h"
#include "os/fd.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <functional>
#include <random>
#include <sstream>

namespace ordeal::cli {
namespace {

std::uint64_t draw_seed() {
  std::random_device device;
  return device() % 1'000'000'000;  // Short enough to be typed again.
}

/// kInvalidArgument: there is no such bug.
Status check_plants(const Plan& plan) {
  std::vector<std::string_view> known;
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  ORDEAL_CHECK(protocol != nullptr);  // check_plan
  for (const Plant& plant : protocol->plants) known.push_back(plant.id);
  for (const Plant& plant : host::storage_plants()) known.push_back(plant.id);
  if (protocol->powers.log) {
    for (const Plant& plant : kv::plants()) known.push_back(plant.id);
  }
  for (const std::string& plant : plan.plants) {
    if (std::find(known.begin(), known.end(), plant) != known.end()) continue;
    return Error{ErrorCode::kInvalidArgument, fmt::format("there is no planted bug '{}' in {}; allowed: {}",
                                                          plant, plan.protocol, fmt::join(known, ", "))};
  }
  return {};
}

/// The plan gets the system's number of nodes where nobody says another. kUnsupported: something is not
/// installed; says how to install it.
Result<SystemDescription> load_system_of(MadePlan& made, const RunCommandOptions& run, bool remote) {
  const PlanOptions& options = run.plan;
  Result<SystemDescription> system = env::load_system(made.plan);
  if (!system.ok()) return system;
  // Nodes that run already, or from an image, have what they need.
  const bool from_image = remote || (!system->image.empty() && run.environment != env::places().front().name);
  const std::vector<std::string> missing = run.attach.empty() && !from_image
                                               ? env::missing_needs(*system, made.plan.system)
                                               : std::vector<std::string>();
  if (!missing.empty()) return Error{ErrorCode::kUnsupported, fmt::format("{}", fmt::join(missing, "\n"))};
  if (!options.nodes && (made.given.empty() || !plan_says(made.given, "nodes")))
    made.plan.nodes = system->nodes;
  if (Status fits = check_plan(made.plan); !fits.ok()) return fits.error();
  // `latest` is another folder as soon as the run has begun.
  std::error_code error;
  const std::filesystem::path folder = std::filesystem::canonical(made.plan.system.folder, error);
  if (!error) made.plan.system.folder = folder.string();
  return system;
}

/// Where a run is to take place.
struct Where {
  env::Place place;
  std::string attach;              ///< what runs there already; empty: nothing
  std::vector<std::string> nodes;  ///< of that, in words
};

/// The plan gets as many nodes as run there.
Result<Where> find_where(RunCommandOptions& options) {
  const Result<env::Attachment> attachment = options.attach.empty()
                                                 ? env::Attachment{env::find_place(options.environment), ""}
                                                 : env::find_attachment(options.attach);
  if (!attachment.ok()) return attachment.error();
  env::Place place = *attachment->place;
  if (place.configure != nullptr) place.configure(place, options.kubernetes, attachment->what);
  if (Status fit = check_kubernetes_options(options, place.remote); !fit.ok()) return fit.error();
  if (options.attach.empty()) return Where{place, "", {}};
  const auto nodes = place.nodes_of(attachment->what);
  if (!nodes.ok()) return nodes.error();
  if (options.plan.nodes && *options.plan.nodes != nodes->size())
    return invalid_argument(
        fmt::format("--nodes is {}, but {} has {}, and all of them are tested; leave --nodes out",
                    *options.plan.nodes, options.attach, nodes->size()));
  options.plan.nodes = static_cast<std::uint32_t>(nodes->size());
  return Where{place, attachment->what, *nodes};
}

/// What is to be struck, and with what.
void print_place(const env::FaultSupport& support, const std::vector<std::string>& nodes) {
  for (std::size_t i = 0; i < nodes.size(); ++i) fmt::print("n{} is {}\n", i + 1, nodes[i]);
  for (const auto& [name, kind] : support.kinds)
    fmt::print("fault {:<10} {}{}{}\n", name, kind.available ? "yes" : "no", kind.detail.empty() ? "" : ": ",
               kind.detail);
  std::fflush(stdout);
}

/// kInvalidArgument: the plan has what this place cannot do. `nodes`: those that run there already.
Status check_place(const MadePlan& made, const RunCommandOptions& run, const env::Place& where,
                   const std::vector<std::string>& nodes) {
  const PlanOptions& options = run.plan;
  const Result<env::FaultSupport> support = where.ask_faults(os::program_folder());
  if (!support.ok()) return support.error();
  if (run.dry_run || !nodes.empty()) print_place(*support, nodes);
  const auto problem = support->find_problem(made.plan);
  if (!problem) return where.check_plan ? where.check_plan(made.plan) : Status();
  // What flags brought in has no line.
  const bool from_file = !made.given.empty() && !options.nemesis;
  const std::string place =
      from_file ? fmt::format("{}:{}", options.plan_file, line_in_plan(made.given, problem->path)) : "plan";
  return Error{ErrorCode::kInvalidArgument, fmt::format("{}: {} {}; run the plan with `ordeal sim --plan`",
                                                        place, problem->path, problem->message)};
}

/// Each asks the run to heal and to end.
constexpr std::array kEndSignals = {SIGINT, SIGTERM, SIGHUP};

volatile std::sig_atomic_t asked_to_end = 0;
volatile pid_t current_run = 0;

void pass_on(int signal) {
  asked_to_end = 1;
  if (current_run > 0) kill(current_run, signal);
}

/// Runs in a child process: entering namespaces binds a process for good, and it can start no other any more
/// when they have ended.
int in_child(const std::function<int()>& run) {
  for (const int signal : kEndSignals) std::signal(signal, pass_on);
  // Held back until there is somebody to pass them on to.
  sigset_t ends;
  sigset_t before;
  sigemptyset(&ends);
  for (const int signal : kEndSignals) sigaddset(&ends, signal);
  sigprocmask(SIG_BLOCK, &ends, &before);
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) {
    fmt::print(stderr, "ordeal run: cannot start a process: {}\n", std::strerror(errno));
    return kExitInternal;
  }
  if (child == 0) {
    setpgid(0, 0);  // A terminal's signals come through the parent alone, once.
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) _exit(kExitInternal);  // it had died before that line
    for (const int signal : kEndSignals) std::signal(signal, SIG_DFL);
    sigprocmask(SIG_SETMASK, &before, nullptr);
    const int code = run();
    std::fflush(nullptr);
    _exit(code);
  }
  current_run = child;
  sigprocmask(SIG_SETMASK, &before, nullptr);
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  current_run = 0;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kExitInternal;
}

int refuse_run(const Error& error) {
  fmt::print(stderr, "ordeal run: {}\n", error.message);
  return error.code == ErrorCode::kUnsupported || error.code == ErrorCode::kInternal ? kExitInternal
                                                                                     : kExitArguments;
}

/// What the child that runs a campaign tells the parent of its end: one line each. In memory that both have,
/// so that neither waits for the other.
class Slate {
 public:
  Slate() : file_(memfd_create("ordeal-run", MFD_CLOEXEC)) {}

  void write(const report::VerdictRecord& verdict, const std::string& report) const {
    const std::string text =
        fmt::format("{}\n{}\n{}\n", report::to_text(verdict.verdict), report, verdict.headline.text);
    // What is lost here is lacking in a table; the store has all of it.
    [[maybe_unused]] const ssize_t written = ::write(file_.get(), text.data(), text.size());
  }
  [[nodiscard]] TableRow read(std::uint64_t seed, int exit_code) const {
    TableRow row;
    row.seed = seed;
    row.exit_code = exit_code;
    std::string text(kTextMax, '\0');
    const ssize_t got = pread(file_.get(), text.data(), text.size(), 0);
    std::istringstream lines(text.substr(0, static_cast<std::size_t>(std::max<ssize_t>(got, 0))));
    std::getline(lines, row.verdict);
    std::getline(lines, row.report);
    std::getline(lines, row.headline);
    return row;
  }

 private:
  static constexpr std::size_t kTextMax = 65536;
  os::Fd file_;
};

int isolated(const CampaignOptions& campaign) {
  const Result<int> code = campaign.place->enter([&] { return run_campaign(campaign); });
  return code.ok() ? *code : refuse_run(code.error());
}

}  // namespace

void add_run_options(CLI::App& command, RunCommandOptions& options) {
  add_plan_options(command, options.plan);
  std::vector<std::string> names;
  std::string where = "where:";
  for (const env::Place& place : env::places()) {
    names.emplace_back(place.name);
    where += fmt::format(" {} ({})", place.name, place.text);
  }
  command.add_option("--env", options.environment, where)->check(CLI::IsMember(names));
  std::string attached = "test a cluster that runs already, with --system:";
  for (const env::Place& place : env::attachments())
    attached += fmt::format(" {}{}{};", place.name, place.separator, place.text);
  attached.pop_back();
  command.add_option("--attach", options.attach, attached)->check(not_empty());
  command.add_flag("--dry-run", options.dry_run,
                   "say which faults can be had there, check the plan, and start nothing");
  command.add_option("--store", options.store, "folder that keeps the runs")->check(not_empty());
  command.add_option("--test-count", options.test_count, "how many runs, each with the next seed")
      ->check(whole_number(1, 10'000));
  command.add_option("--check-seconds", options.check_seconds, "seconds for the checkers of a run")
      ->check(seconds_from(0, true));
  add_kubernetes_options(command, options.kubernetes);
}

int run_command(const RunCommandOptions& given) {
  RunCommandOptions options = given;
  const Result<Where> where = find_where(options);
  if (!where.ok()) return refuse_run(where.error());
  Result<MadePlan> made = make_plan(options.plan);
  if (!made.ok()) return refuse_run(made.error());
  if (Status status = check_plants(made->plan); !status.ok()) return refuse_run(status.error());
  std::optional<SystemDescription> system;
  if (!made->plan.system.folder.empty()) {
    Result<SystemDescription> loaded = load_system_of(*made, options, where->place.remote);
    if (!loaded.ok()) return refuse_run(loaded.error());
    system = *std::move(loaded);
  }
  if (!options.attach.empty() && !system)
    return refuse_run(
        {ErrorCode::kInvalidArgument,
         "--attach needs --system FOLDER, whose client program speaks to the nodes that run there"});
  if (Status status = check_place(*made, options, where->place, where->nodes); !status.ok())
    return refuse_run(status.error());
  if (where->place.remote) {
    const Result<std::optional<int>> code = hand_to_job(options, made->plan, where->attach);
    if (!code.ok()) return refuse_run(code.error());
    if (*code) return **code;
  }
  if (options.dry_run) return kExitValid;
  if (made->plan.sim != SimPlan())
    fmt::print(
        "note: the plan's section sim is for the simulator; here network and disks are the machine's\n");
  CampaignOptions campaign;
  campaign.plan = made->plan;
  campaign.plan_given = made->given;
  campaign.system = std::move(system);
  campaign.place = &where->place;
  campaign.attach = where->attach;
  campaign.store = options.store;
  // Here, where the path means what it means to the caller: in namespaces of its own a program in a chroot
  // sees its path from the machine's root.
  campaign.programs = os::program_folder();
  campaign.check_seconds = options.check_seconds;
  campaign.argv = options.argv;
  const std::uint64_t first = campaign.plan.seed ? *campaign.plan.seed : draw_seed();
  int worst = kExitValid;
  std::vector<TableRow> rows;
  for (std::uint32_t run = 0; run < options.test_count; ++run) {
    campaign.seed = first + run;
    campaign.plan.seed = campaign.seed;
    if (asked_to_end != 0) {
      fmt::print("{}", run_table(std::move(rows)));
      fmt::print(stderr, "ordeal run: interrupted after {} of {} runs\n", run, options.test_count);
      return worst_exit(worst, kExitUnknown);
    }
    if (options.test_count > 1) fmt::print("run {} of {}\n", run + 1, options.test_count);
    std::fflush(stdout);
    const Slate slate;
    campaign.on_verdict = [&](const report::VerdictRecord& verdict, const std::string& report) {
      slate.write(verdict, report);
    };
    const int code = in_child([&] { return isolated(campaign); });
    rows.push_back(slate.read(campaign.seed, code));
    worst = worst_exit(worst, code);
  }
  fmt::print("{}", run_table(std::move(rows)));
  return worst;
}

}  // namespace ordeal::cli
