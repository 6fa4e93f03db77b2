#include "tools/experiments/measure.h"

#include "checkers/final_reads.h"
#include "common/duration.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <numeric>
#include <set>

namespace ordeal::experiments {
namespace {

using Request = RunMeter::Request;

constexpr double kNeverServed = std::numeric_limits<double>::infinity();
/// Poisson arrivals leave a gap of 12 mean gaps once in 160,000 times. A longer one is a backlog.
constexpr std::int64_t kBacklogGaps = 12;
constexpr std::int64_t kBacklogMax = 2'000'000;

template <class Item, class Wanted>
bool passes(const std::vector<Item>& filter, const Wanted& item) {
  return filter.empty() || std::find(filter.begin(), filter.end(), item) != filter.end();
}

bool selected(const Request& request, const Measure& measure) {
  return passes(measure.f, request.f) && passes(measure.nodes, request.node);
}

/// `summarize` gets the requests that were due in the window, of which there is at least one.
template <class Summarize>
Result<double> of_due(const RunMeter& run, const Measure& measure, Summarize summarize) {
  const Duration end = run.window_end(measure);
  std::vector<Request> due;
  for (const Request& request : run.requests()) {
    if (selected(request, measure) && request.due >= measure.from && request.due < end)
      due.push_back(request);
  }
  if (due.empty()) return invalid_argument("no such operation was due in the window");
  return summarize(due);
}

/// The share of the load that is meant for each node. Clients count equally, however often they get to send.
std::map<NodeId, double> load_by_node(const RunMeter& run, const Measure& measure) {
  std::map<std::int64_t, double> sent;
  for (const Request& request : run.requests()) sent[request.client] += passes(measure.f, request.f) ? 1 : 0;
  std::map<NodeId, double> load;
  for (const Request& request : run.requests()) {
    if (selected(request, measure)) load[request.node] += 1 / sent[request.client];
  }
  return load;
}

/// Whether the failures up to `last` are too many in a row to be chance. The operations around them tell how
/// often a failure follows a success, because that changes when a fault begins.
bool is_outage(const std::vector<Request>& sent, std::size_t last) {
  constexpr std::size_t kNeighbours = 30;
  constexpr double kChanceMax = 0.02;
  std::size_t first = last;
  while (first > 0 && !sent[first - 1].served) --first;
  double after_served = 1;
  double failed = 0;
  for (std::size_t i = first - std::min(first, kNeighbours) + 1;
       i < std::min(sent.size(), last + kNeighbours); ++i) {
    if (!sent[i - 1].served || i == first) continue;
    ++after_served;
    failed += sent[i].served ? 0 : 1;
  }
  double chance = 1;
  for (std::size_t i = first; i < last; ++i) chance *= failed / after_served;
  return chance < kChanceMax;
}

/// Of one node's operations in order, the share of the window in which it served them. None: it had none.
std::optional<double> served_share_of_time(const std::vector<Request>& sent, Duration from, Duration end) {
  if (std::ranges::none_of(sent, [&](const Request& request) { return request.ended >= from; }))
    return std::nullopt;
  Duration served;
  for (std::size_t i = 0; i < sent.size(); ++i) {
    const bool is_last = i + 1 == sent.size();
    // Failures make the gap after them long, so only the operation after a gap is a fair sample for it.
    if (!sent[is_last ? i : i + 1].served) continue;
    // An outage ended at an unknown time in this gap.
    const bool ends_outage = !sent[i].served && is_outage(sent, i);
    const Duration until = is_last ? end : sent[i + 1].due;
    const Duration since = ends_outage ? sent[i].due + (until - sent[i].due) / 2 : sent[i].due;
    served += std::max(until, from) - std::max(since, from);
  }
  return served.seconds() / (end - std::max(sent.front().due, from)).seconds();
}

/// A client of a closed loop sends nothing while it waits, and others take over its rate. Counting operations
/// would favour the clients and the times that are served. So they count as samples of their node's state.
Result<double> closed_loop_share(const RunMeter& run, const Measure& measure, bool served) {
  const Duration end = run.window_end(measure);
  double part = 0;
  double all = 0;
  for (const auto& [node, load] : load_by_node(run, measure)) {
    std::vector<Request> sent;
    for (const Request& request : run.requests()) {
      if (request.node == node && selected(request, measure) && request.due < end) sent.push_back(request);
    }
    const std::optional<double> share = served_share_of_time(sent, measure.from, end);
    if (!share) continue;
    part += load * (served ? *share : 1 - *share);
    all += load;
  }
  if (all == 0) return invalid_argument("no such operation was due in the window");
  return part / all;
}

template <bool Served>
Result<double> take_share(const RunMeter& run, const Measure& measure) {
  if (!run.plan().load.open) return closed_loop_share(run, measure, Served);
  return of_due(run, measure, [](const std::vector<Request>& due) {
    return static_cast<double>(std::ranges::count(due, Served, &Request::served)) /
           static_cast<double>(due.size());
  });
}

double quantile_of(std::vector<double> values, double percent) {
  // In millionths, so that the rank is exact.
  const auto share = static_cast<std::size_t>(std::llround(percent * 10'000));
  std::sort(values.begin(), values.end());
  return values[(values.size() * share + 999'999) / 1'000'000 - 1];
}

/// With `Percent` 0, the measure names its percentile.
template <int Percent>
Result<double> take_quantile(const RunMeter& run, const Measure& measure) {
  return of_due(run, measure, [&](const std::vector<Request>& due) {
    std::vector<double> latencies;
    latencies.reserve(due.size());
    for (const Request& request : due)
      latencies.push_back(request.served ? (request.ended - request.due).seconds() : kNeverServed);
    return quantile_of(std::move(latencies), Percent == 0 ? measure.percentile : Percent);
  });
}

Result<double> take_mean(const RunMeter& run, const Measure& measure) {
  return of_due(run, measure, [](const std::vector<Request>& due) {
    double sum = 0;
    double served = 0;
    for (const Request& request : due) {
      if (!request.served) continue;
      sum += (request.ended - request.due).seconds();
      ++served;
    }
    return served > 0 ? sum / served : kNeverServed;
  });
}

Result<double> take_attempts(const RunMeter& run, const Measure& measure) {
  return of_due(run, measure, [](const std::vector<Request>& due) -> Result<double> {
    double sum = 0;
    double started = 0;
    for (const Request& request : due) {
      if (!request.attempts) continue;
      sum += static_cast<double>(*request.attempts);
      ++started;
    }
    if (started == 0) return invalid_argument("no operation that was due in the window started");
    return sum / started;
  });
}

/// The times of the answers in the window, in order. Silence counts as zero only if such an operation was
/// asked for at all, so that a misspelt filter cannot pass for an outage.
Result<std::vector<Duration>> answers_in(const RunMeter& run, const Measure& measure) {
  const Duration end = run.window_end(measure);
  std::vector<Duration> times;
  bool asked = false;
  for (const Request& request : run.requests()) {
    if (!selected(request, measure)) continue;
    asked = true;
    if (request.served && request.ended >= measure.from && request.ended < end)
      times.push_back(request.ended);
  }
  if (!asked) return invalid_argument("the load had no such operation");
  std::sort(times.begin(), times.end());
  return times;
}

Result<double> take_goodput(const RunMeter& run, const Measure& measure) {
  const Result<std::vector<Duration>> times = answers_in(run, measure);
  if (!times.ok()) return times.error();
  return static_cast<double>(times->size()) / (run.window_end(measure) - measure.from).seconds();
}

Result<double> take_outage(const RunMeter& run, const Measure& measure) {
  const Result<std::vector<Duration>> times = answers_in(run, measure);
  if (!times.ok()) return times.error();
  Duration last = measure.from;
  Duration longest;
  for (const Duration time : *times) {
    longest = std::max(longest, time - last);
    last = time;
  }
  return std::max(longest, run.window_end(measure) - last).seconds();
}

Result<double> take_open(const RunMeter& run, const Measure& measure) {
  if (const auto asked = answers_in(run, measure); !asked.ok()) return asked.error();
  const Duration end = run.window_end(measure);
  double sum = 0;
  for (const Request& request : run.requests()) {
    const Duration overlap = std::min(request.ended, end) - std::max(request.due, measure.from);
    if (selected(request, measure) && overlap > Duration()) sum += overlap.seconds();
  }
  return sum / (end - measure.from).seconds();
}

Result<double> take_invalid(const RunMeter& run, const Measure& measure) {
  std::vector<std::string> names;
  std::optional<Verdict> worst;
  for (const Finding& finding : run.verdict().findings) {
    names.push_back(finding.checker);
    if (measure.checker.empty() || finding.checker == measure.checker)
      worst = std::max(worst.value_or(finding.verdict), finding.verdict);
  }
  if (!worst) return invalid_argument(fmt::format("the run's checkers were: {}", fmt::join(names, ", ")));
  if (*worst == Verdict::kUnknown) return invalid_argument("a checker could not decide");
  return *worst == Verdict::kInvalid ? 1.0 : 0.0;
}

Result<double> take_elections(const RunMeter& run, const Measure& measure) {
  if (run.info().leaders.empty()) return invalid_argument("no node reported that it was the leader");
  const std::vector<report::LeaderInterval>& leaders = run.info().leaders;
  const bool has_terms =
      std::ranges::any_of(leaders, [&](const auto& led) { return led.term != leaders.front().term; });
  std::set<std::pair<NodeId, Term>> seen;  // A leader that was not heard for a while has several intervals.
  const report::LeaderInterval* previous = nullptr;
  double elections = 0;
  for (const report::LeaderInterval& leader : leaders) {
    const Duration at = leader.from - run.load_start();
    const bool took_back =
        previous != nullptr && previous->node != leader.node && previous->to <= leader.from;
    const bool is_new =
        has_terms ? seen.emplace(leader.node, leader.term).second : !leader.resumed || took_back;
    previous = &leader;
    if (is_new && at >= measure.from && at < run.window_end(measure) && passes(measure.nodes, leader.node))
      ++elections;
  }
  return elections;
}

Result<double> take_gray(const RunMeter& run, const Measure& /*measure*/) {
  if (run.info().health.empty()) return invalid_argument("the nodes' health was not watched");
  return static_cast<double>(run.verdict().gray_failures.size());
}

Result<double> take_count(const RunMeter& run, const Measure& measure) {
  const std::string counter(measure.counter.empty() ? measure.kind->name : measure.counter);
  double sum = 0;
  for (std::uint32_t number = 1; number <= run.plan().nodes; ++number) {
    if (!passes(measure.nodes, NodeId(number))) continue;
    const std::string node = node_name(NodeId(number));
    const auto counts = run.info().counts.find(node);
    if (counts == run.info().counts.end() || !counts->second.contains(counter))
      return invalid_argument(fmt::format("{} did not report '{}' for the whole load", node, counter));
    sum += static_cast<double>(counts->second.at(counter));
  }
  return sum;
}

Result<double> take_own(const RunMeter& run, const Measure& measure) {
  std::vector<double> values;
  for (const NodeSample& sample : run.samples()) {
    const Duration at = sample.time - run.load_start();
    if (sample.name == measure.counter && passes(measure.nodes, sample.node) && at >= measure.from &&
        at < run.window_end(measure))
      values.push_back(sample.value);
  }
  if (values.empty()) return invalid_argument("no node reported it in the window");
  if (std::ranges::min(values) < 0) return invalid_argument("a negative value was reported");
  if (measure.percentile > 0) return quantile_of(std::move(values), measure.percentile);
  if (measure.statistic == "min") return std::ranges::min(values);
  if (measure.statistic == "max") return std::ranges::max(values);
  if (measure.statistic == "last") return values.back();
  const double sum = std::accumulate(values.begin(), values.end(), 0.0);
  return measure.statistic == "sum" ? sum : sum / static_cast<double>(values.size());
}

constexpr std::array<MeasureKind, 17> kMeasureKinds = {{
    {"served", "share of operations served", Unit::kShare, Source::kOperations, take_share<true>},
    {"unserved", "share of operations not served", Unit::kShare, Source::kOperations, take_share<false>},
    {"goodput", "goodput", Unit::kRate, Source::kOperations, take_goodput},
    {"outage", "longest outage", Unit::kTime, Source::kOperations, take_outage},
    {"p50", "median latency", Unit::kTime, Source::kOperations, take_quantile<50>},
    {"p99", "99th percentile latency", Unit::kTime, Source::kOperations, take_quantile<99>},
    {"mean", "mean latency", Unit::kTime, Source::kOperations, take_mean},
    {"attempts", "attempts per operation", Unit::kNumber, Source::kOperations, take_attempts},
    {"open", "mean number of open operations", Unit::kNumber, Source::kOperations, take_open},
    {"invalid", "a violation", Unit::kFlag, Source::kVerdict, take_invalid},
    {"elections", "number of elections", Unit::kNumber, Source::kLeaders, take_elections},
    {"gray", "number of gray failures", Unit::kNumber, Source::kHealth, take_gray},
    {"messages", "number of messages between nodes", Unit::kNumber, Source::kCounts, take_count},
    {"bytes", "number of bytes between nodes", Unit::kNumber, Source::kCounts, take_count},
    {"syncs", "number of disk syncs", Unit::kNumber, Source::kCounts, take_count},
    {"count", "count", Unit::kNumber, Source::kCounts, take_count},
    {"own", "value", Unit::kNumber, Source::kSamples, take_own},
}};

std::string why_no_such_checker(const std::string& name, const Plan& plan) {
  // Only the program knows its checks, and a run lists them if the name is wrong.
  if (plan.maelstrom) return {};
  // A system may bring a checker program, and is not loaded yet.
  if (system_kind(plan).has_folder &&
      (name == "invariant" || name == "logs" || (has_own_workload(plan) && name == "availability")))
    return {};
  if (has_own_workload(plan))
    return fmt::format("the plan has no checker '{}'. Its checkers are: invariant, availability", name);
  const auto workload = make_workload(plan);
  if (!workload.ok()) return workload.error().message;
  std::vector<std::string> names;
  for (const auto& checker : make_checkers(**workload, plan)) names.emplace_back(checker->name());
  names.emplace_back(verdict::make_recovery_checker(plan)->name());
  if (system_kind(plan).powers(plan).merges) names.emplace_back("replicas");
  if (passes(names, name)) return {};
  return fmt::format("the plan has no checker '{}'. Its checkers are: {}", name, fmt::join(names, ", "));
}

}  // namespace

std::span<const MeasureKind> measure_kinds() {
  return kMeasureKinds;
}

bool is_percentile_name(std::string_view name) {
  return name.starts_with('p') && name.find_first_of("0123456789") == 1;
}

Result<Measure> with_statistic(Measure measure, const std::string& name) {
  if (is_percentile_name(name)) {
    Result<Measure> parsed = percentile_measure(name);
    if (!parsed.ok()) return parsed;
    measure.percentile = parsed->percentile;
    return measure;
  }
  measure.statistic = name.empty() ? "mean" : name;
  if (passes(std::vector<std::string>{"mean", "min", "max", "sum", "last"}, measure.statistic))
    return measure;
  return invalid_argument("write mean, min, max, sum, last, or a percentile such as p95");
}

Result<Measure> percentile_measure(std::string_view name) {
  static constexpr MeasureKind kPercentile = {"p", "latency", Unit::kTime, Source::kOperations,
                                              take_quantile<0>};
  Measure measure{&kPercentile};
  const char* const end = name.data() + name.size();
  if (std::from_chars(name.data() + 1, end, measure.percentile).ptr != end || measure.percentile < 1 ||
      measure.percentile > 100)
    return invalid_argument("write a percentile from p1 to p100, such as p95 or p99.9");
  return measure;
}

std::string Measure::key() const {
  std::string text(kind->name);
  if (percentile > 0) text += fmt::format("{}", percentile);
  if (!statistic.empty()) text += " of=" + statistic;
  if (!counter.empty()) text += " counter=" + counter;
  if (!checker.empty()) text += " checker=" + checker;
  if (!f.empty()) text += fmt::format(" f={}", fmt::join(f, ","));
  for (std::size_t i = 0; i < nodes.size(); ++i) text += (i == 0 ? " node=" : ",") + node_name(nodes[i]);
  if (from != Duration()) text += " from=" + print_duration(from);
  if (to) text += " to=" + print_duration(*to);
  return text;
}

std::string why_unmeasurable(const Measure& measure, const Plan& plan, bool simulated) {
  const SystemKind& system = system_kind(plan);
  const Source source = measure.kind->source;
  if (measure.from >= plan.time_limit || measure.to.value_or(plan.time_limit) > plan.time_limit)
    return fmt::format("the window reaches beyond the load, which lasts {}", print_duration(plan.time_limit));
  for (const NodeId node : measure.nodes) {
    if (node.value() > plan.nodes) return fmt::format("the plan has no node {}", node_name(node));
  }
  if (source == Source::kHealth && simulated)
    return "the simulator has no health checks, so it cannot measure gray failures. Write 'environments: "
           "[real]'";
  if (source == Source::kCounts && system.has_client_programs)
    return fmt::format("only built-in protocols can be measured by '{}'", measure.kind->name);
  if (source == Source::kSamples && !plan.maelstrom && !(system.has_folder && has_own_workload(plan)))
    return "only your own nodes report measures, and so do the answers in a system's own workload. Name the "
           "nodes' program in the plan's section maelstrom, or that workload in workload.name";
  if (source == Source::kLeaders && plan.maelstrom)
    return "Ordeal does not know which of your nodes leads. Let them report elections as a measure of their "
           "own";
  if (source == Source::kLeaders && !system.protocol(plan).powers.leader)
    return fmt::format("the protocol {} has no leader, so it has no elections", plan.protocol);
  return measure.checker.empty() ? std::string() : why_no_such_checker(measure.checker, plan);
}

RunMeter::RunMeter(const Plan& plan, const report::RunInfo& info, const report::VerdictRecord& verdict,
                   const HistoryTable& history, std::span<const NodeSample> samples)
    : plan_(plan), info_(info), verdict_(verdict), samples_(samples) {
  const report::PhaseSpan* load = report::load_phase(info);
  if (load == nullptr) {
    problem_ = "the load never began";
    return;
  }
  start_ = load->from;
  length_ = std::min(load->to - load->from, plan.time_limit);
  for (const OperationRow& row : history.operations()) {
    const Op invoke = history.op(row.invoke);
    if (report::is_final_read(info, invoke.time) || is_marked_examiner(history, row.invoke)) continue;
    Request request{invoke.intended.value_or(invoke.time) - start_,
                    length_,
                    history.f_text(row.invoke),
                    invoke.node,
                    false,
                    1,
                    invoke.process.value() % clients_max(plan)};
    if (row.completed()) {
      const Op complete = history.op(row.complete);
      request.ended = complete.time - start_;
      request.served = complete.type == OpType::kOk || complete.error == "mismatch";
      request.attempts = complete.attempt.value_or(1);
    }
    requests_.push_back(request);
  }
  if (plan.load.open && !requests_.empty()) add_unstarted_arrivals();
}

// Arrivals start in order, so those that were still waiting when the load ended are the latest ones. The
// history does not have them. Leaving them out would make a collapse look like a quiet time.
void RunMeter::add_unstarted_arrivals() {
  const Duration gap = seconds(1) / plan_.load.rate;
  Duration last;
  for (const Request& request : requests_) last = std::max(last, request.due);
  if (length_ - last < gap * kBacklogGaps) return;
  if (length_ - last > gap * kBacklogMax) {
    problem_ = "millions of arrivals never started. Lower load.rate";
    return;
  }
  // They get the operations and nodes of those that started, in turn, so that filters keep their shares.
  std::size_t model = 0;
  for (Duration due = last + gap; due < length_; due += gap, ++model)
    requests_.push_back({due, length_, requests_[model].f, requests_[model].node, false, std::nullopt});
}

Duration RunMeter::window_end(const Measure& measure) const {
  return std::min(measure.to.value_or(length_), length_);
}

Result<double> RunMeter::take(const Measure& measure) const {
  if (!problem_.empty()) return invalid_argument(problem_);
  if (window_end(measure) <= measure.from) return invalid_argument("the load ended before the window began");
  // One name that matches nothing would be hidden by the others.
  for (const std::string& f : measure.f) {
    if (std::ranges::find(requests_, std::string_view(f), &Request::f) == requests_.end())
      return invalid_argument(fmt::format("the load had no operation '{}'", f));
  }
  for (const NodeId node : measure.nodes) {
    if (measure.kind->source == Source::kOperations &&
        std::ranges::find(requests_, node, &Request::node) == requests_.end())
      return invalid_argument(
          fmt::format("the load sent nothing to {}. Raise load.concurrency", node_name(node)));
  }
  return measure.kind->take(*this, measure);
}

std::vector<double> RunMeter::goodput_over_time(std::size_t parts) const {
  std::vector<double> rates(parts);
  const double part_seconds = plan_.time_limit.seconds() / static_cast<double>(parts);
  for (const Request& request : requests_) {
    const auto part = static_cast<std::size_t>(std::max(0.0, request.ended.seconds() / part_seconds));
    if (request.served && part < parts) ++rates[part];
  }
  for (double& rate : rates) rate /= part_seconds;
  return rates;
}

}  // namespace ordeal::experiments
