// How much load the harness itself can carry: the run loop and its driver as `ordeal run` has them, history
// written line by line, without faults. Against a client that answers by itself, a server that does nothing,
// and client programs; as fast as it goes, and then at half of that with an open loop, which shows how late
// operations start.

#include "bench/harness/idle_server.h"
#include "bench/harness/plain_curl.h"
#include "checkers/formats/jsonl.h"
#include "controller/env/driver/driver.h"
#include "controller/env/driver/http_contact.h"
#include "controller/env/faults/agent_injector.h"
#include "controller/run/parts.h"
#include "controller/systems/external/program_contact.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <vector>

namespace ordeal::bench {
namespace {

constexpr std::uint32_t kClients = 20;
constexpr unsigned kBreakOff = 3;  ///< interrupts after which driving ends at once

const char* const kProgram = R"(
import sys
for line in sys.stdin:
    id = line[6:line.index(",")]
    sys.stdout.write('{"id":' + id + ',"type":"ok","value":null}\n')
    sys.stdout.flush()
)";

/// One register a key, in memory; the answer comes with the next step.
class OwnAnswers : public Client {
 public:
  ClientOutput on(Now now, Rng&, const ClientInput& input) override {
    ClientOutput output;
    if (const auto* invoke = std::get_if<Invoke>(&input)) {
      op_ = invoke->op;
      output.timers.push_back({++timer_, now.monotonic});
      return output;
    }
    static std::map<Value, Value> registers;
    Value& held = registers[op_.key];
    ClientOutcome outcome;
    outcome.type = OpType::kOk;
    outcome.value = op_.value;
    if (op_.f == "read") {
      outcome.value = held;
    } else if (op_.f == "write") {
      held = op_.value;
    } else if (held == op_.value.as_list()->front()) {
      held = op_.value.as_list()->back();
    } else {
      outcome.type = OpType::kFail;
      outcome.error = "mismatch";
    }
    output.outcome = std::move(outcome);
    return output;
  }

 private:
  Op op_;
  TimerId timer_;
};

std::unique_ptr<Client> make_own_answers(ProcessId, const Plan&) {
  return std::make_unique<OwnAnswers>();
}

/// Nobody to strike and nobody to ask.
class NoContact : public env::Contact {
 public:
  env::Transport::Id start(Call, env::Transport::Callback) override { return 0; }
  void cancel(env::Transport::Id) override {}
  void move(const env::Endpoint&) override {}
  void run_due(MonotonicTime) override {}
  [[nodiscard]] std::optional<MonotonicTime> next_due() const override { return std::nullopt; }
};

class OneEndpoint : public env::Cluster {
 public:
  explicit OneEndpoint(std::uint16_t port) : endpoints_(1) {
    endpoints_[0].node = NodeId(1);
    endpoints_[0].ipv4 = "127.0.0.1";
    endpoints_[0].api_port = port;
  }
  [[nodiscard]] const std::vector<env::Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::vector<Death> deaths() override { return {}; }
  [[nodiscard]] std::vector<std::string> logs() const override { return {}; }
  std::vector<std::string> stop() override { return {}; }

 private:
  std::vector<env::Endpoint> endpoints_;
  std::string token_;
};

struct Target {
  std::string name;
  ClientFactory make_client = &ordeal::make_client;
  env::ContactFactory make_contact = {};
  std::uint16_t port = 0;
  bool writes_only = true;  ///< its answers to reads would contradict each other
};

struct Measured {
  double rate = 0;      ///< operations a second
  double per_core = 0;  ///< operations in a second of this process's time
  env::Lateness late;   ///< open loop only
};

double own_seconds() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto of = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  };
  return of(usage.ru_utime) + of(usage.ru_stime);
}

Plan plan_for(const Target& target, double length, std::uint32_t rate) {
  Plan plan = default_plan();
  plan.protocol = "single-copy";
  plan.nodes = 1;
  plan.random_faults.reset();
  plan.expect_faults = 0;
  plan.time_limit = Duration(static_cast<std::int64_t>(length * 1e9));
  plan.load.concurrency = kClients;
  plan.load.rate = rate;
  plan.load.open = rate > 0;
  plan.workload.operations_per_key = 10'000;
  if (target.make_contact) plan.system.folder = ".";
  if (target.writes_only) plan.workload.read_weight = plan.workload.cas_weight = 0;
  return plan;
}

/// `rate` 0: a closed loop, as fast as it goes.
Measured measure(const Target& target, double length, std::uint32_t rate) {
  const Plan plan = plan_for(target, length, rate);
  auto workload = make_workload(plan);
  const MonotonicTime start = os::monotonic_now();
  RunLoop loop(plan, 1, *std::move(workload), target.make_client, start);
  OneEndpoint cluster(target.port);
  std::ofstream history(std::filesystem::temp_directory_path() / "ordeal-bench-harness.jsonl");
  unsigned interrupts = 0;
  std::uint64_t done = 0;
  std::optional<std::pair<MonotonicTime, double>> began;
  Measured measured;
  env::DriverHooks hooks;
  hooks.on_history = [&](std::span<const Op> operations) {
    if (!began) began = {os::monotonic_now(), own_seconds()};
    std::string lines;
    for (const Op& op : operations) {
      lines += print_jsonl(op);
      lines += '\n';
      if (op.type == OpType::kOk || op.type == OpType::kFail) ++done;
    }
    history << lines << std::flush;
  };
  hooks.on_observation = [](const NodeObservation&) {};
  hooks.on_progress = [&](const RunProgress&) {};
  hooks.on_note = [&](const std::string& note) {
    if (note != kNoteLoadEnded || !began) return;
    const auto finished = static_cast<double>(done);
    measured.rate = finished / (os::monotonic_now() - began->first).seconds();
    measured.per_core = finished / (own_seconds() - began->second);
    interrupts = kBreakOff;
  };
  hooks.interrupted = [&] { return interrupts; };
  hooks.make_contact = target.make_contact ? target.make_contact : env::http_contact(cluster.endpoints());
  hooks.make_injector =
      env::agent_injector(cluster, target.make_contact ? env::NodeApi::kNone : env::NodeApi::kOurs);
  measured.late = env::drive(loop, cluster, hooks).invoke;
  return measured;
}

void show(const Target& target, double length) {
  const Measured fast = measure(target, length, 0);
  const auto half = static_cast<std::uint32_t>(std::max(1.0, fast.rate / 2));
  const Measured calm = measure(target, length, half);
  fmt::print(
      "{:<32} {:>8.0f}/s, {:>8.0f}/s of its own core; at {:>6}/s starts are late by p50 {:.3f} ms, p99 "
      "{:.3f} ms\n",
      target.name, fast.rate, fast.per_core, half, calm.late.p50.seconds() * 1e3,
      calm.late.p99.seconds() * 1e3);
  std::fflush(stdout);
}

env::ContactFactory python_programs(const std::string& folder) {
  std::ofstream(folder + "/client.py") << kProgram;
  env::ClientPrograms::Options options;
  options.command = {"python3", "client.py"};
  options.folder = folder;
  options.logs = folder + "/logs";
  options.nodes = {{"n1", "127.0.0.1"}};
  return [options](env::Transport& transport, env::Contact::Events events) -> std::unique_ptr<env::Contact> {
    auto contact = std::make_unique<env::ProgramContact>(options, transport, std::move(events));
    contact->start_clients(kClients, transport);  // as `ordeal run` does
    return contact;
  };
}

int run(double length) {
  const IdleServer server;
  std::signal(SIGPIPE, SIG_IGN);
  std::string folder = (std::filesystem::temp_directory_path() / "ordeal-bench-XXXXXX").string();
  if (mkdtemp(folder.data()) == nullptr) return 1;
  Target own{
      .name = "a client that answers by itself", .make_client = &make_own_answers, .writes_only = false};
  own.make_contact = [](env::Transport&, const env::Contact::Events&) {
    return std::make_unique<NoContact>();
  };
  show(own, length);
  show({.name = "HTTP, a server that does nothing", .port = server.port()}, length);
  fmt::print("{:<32} {:>8.0f}/s\n", "the same, a bare libcurl loop",
             plain_curl_rate(server.port(), kClients, length));
  show({.name = fmt::format("{} client programs in Python", kClients),
        .make_client = &make_program_client,
        .make_contact = python_programs(folder)},
       length);
  std::filesystem::remove_all(folder);
  std::filesystem::remove(std::filesystem::temp_directory_path() / "ordeal-bench-harness.jsonl");
  return 0;
}

}  // namespace
}  // namespace ordeal::bench

int main(int argc, char** argv) {
  CLI::App app("Load that the harness can carry", "bench-harness");
  double length = 5;
  app.add_option("--seconds", length, "length of each measurement")->check(CLI::Range(1.0, 600.0));
  CLI11_PARSE(app, argc, argv);
  return ordeal::bench::run(length);
}
