// report_samples DIRECTORY [million]: writes reports of made-up runs, to look at them in a browser and for
// the pictures in docs; with "million" only that of a million operations, to measure with.

#include "checkers/linearizability/linearizable.h"
#include "checkers/simple/set_full.h"
#include "os/files.h"
#include "tests/controller/report/sample_rounds.h"
#include "tests/controller/report/transactions_sample.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace {

using ordeal::report::make_sample;
using ordeal::report::make_transactions_sample;
using ordeal::report::ReportInput;

/// The same run as a set of which one element is lost, with what the checker of sets says.
ReportInput make_set_sample() {
  ReportInput input = make_sample(
      {.seed = 5, .clients = 6, .length = ordeal::seconds(30), .think = ordeal::milliseconds(200)});
  ordeal::History history = input.history.to_history();
  std::vector<ordeal::Operation> operations = ordeal::pair_operations(history);
  std::stable_sort(operations.begin(), operations.end(), [&](const auto& a, const auto& b) {
    return history[*a.complete].version.value_or(0) < history[*b.complete].version.value_or(0);
  });
  ordeal::Value::List elements;
  for (const ordeal::Operation& operation : operations) {
    ordeal::Op& invoke = history[operation.invoke];
    ordeal::Op& complete = history[*operation.complete];
    const bool reads = invoke.f == "read";
    invoke.f = complete.f = reads ? "read" : "add";
    invoke.key = complete.key = ordeal::Value();
    invoke.value = reads ? ordeal::Value() : ordeal::Value(static_cast<std::int64_t>(operation.invoke));
    complete.value = reads ? ordeal::Value(elements) : invoke.value;
    if (!reads && complete.type == ordeal::OpType::kOk) elements.push_back(invoke.value);
    // The element is there for a while, and then it is not.
    if (elements.size() == 120) elements.erase(elements.begin() + 100);
  }
  input.history = history;
  input.info.workload = "set";
  input.findings = {ordeal::make_set_full_checker(ordeal::StaleReads::kAllowed)->check(input.history, {})};
  return input;
}

ReportInput make_rounds_sample() {
  ReportInput input = make_set_sample();
  input.rounds = ordeal::report::sample_rounds();
  input.round_logs[3] = {{ordeal::NodeId(1), "node-n1.log\n    17  connection to <db> lost"}};
  input.files = {"nodes/node-n1.log", "nodes/node-n2.log"};
  return input;
}

/// Judged by the real checker.
ReportInput judged(ReportInput input) {
  input.findings = {ordeal::make_linearizable_register_checker()->check(input.history, {})};
  return input;
}

bool write(const std::filesystem::path& path, const ReportInput& input) {
  const auto html = ordeal::report::render_report(input);
  const ordeal::Status status =
      html.ok() ? ordeal::os::replace_file(path, *html) : ordeal::Status(html.error());
  std::fprintf(stderr, "%s: %s\n", path.c_str(), status.ok() ? "written" : status.error().message.c_str());
  return status.ok();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) {
    std::fprintf(stderr, "usage: report_samples DIRECTORY [million]\n");
    return 254;
  }
  const std::filesystem::path directory = argv[1];
  if (argc > 2) {
    const ReportInput million = make_sample({.seed = 4,
                                             .clients = 64,
                                             .keys = 1000,
                                             .length = ordeal::seconds(100),
                                             .think = ordeal::milliseconds(4)});
    return write(directory / "million.html", million) ? 0 : 1;
  }
  ReportInput vacuous = make_sample({.clients = 3, .length = ordeal::seconds(8), .faults = false});
  vacuous.summary.vacuous = {
      {"too-few-faults", "0 faults were seen in force, the plan expects at least 1: see the faults below"},
      {"environment-failed", "the agent of n2 stopped answering after 3.2 s"}};
  ReportInput unknown = make_sample({.seed = 3});
  unknown.findings[0].verdict = ordeal::Verdict::kUnknown;
  unknown.findings[0].why =
      "Key r2: gave up after 2,000,000 states; raise --steps or lower concurrency_per_key.";
  const bool done = write(directory / "valid.html", judged(make_sample({}))) &
                    write(directory / "invalid.html", judged(make_sample({.seed = 2, .violation = true}))) &
                    write(directory / "transactions.html", make_transactions_sample({.seed = 2})) &
                    write(directory / "rounds.html", make_rounds_sample()) &
                    write(directory / "set.html", make_set_sample()) &
                    write(directory / "vacuous.html", vacuous) & write(directory / "unknown.html", unknown) &
                    write(directory / "large.html", make_sample({.seed = 4,
                                                                 .clients = 40,
                                                                 .length = ordeal::seconds(120),
                                                                 .think = ordeal::microseconds(2200)}));
  return done ? 0 : 1;
}
