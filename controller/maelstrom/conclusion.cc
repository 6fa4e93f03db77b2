#include "controller/maelstrom/conclusion.h"

#include "checkers/detail_members.h"
#include "checkers/final_reads.h"
#include "checkers/formats/json_text.h"
#include "checkers/simple/finding_builder.h"
#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "controller/env/pipes/host.h"
#include "controller/maelstrom/results.h"
#include "controller/maelstrom/story.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/report/headline/headline.h"
#include "controller/report/headline/subject.h"
#include "controller/report/node_names.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"
#include "nemesis/faults/traits.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <utility>

namespace ordeal::maelstrom {
namespace {

Value validity(Verdict verdict) {
  return verdict == Verdict::kUnknown ? Value(":unknown") : Value(verdict == Verdict::kValid);
}

/// The line of a crashed node's log that most likely names the cause. Empty if the log is.
std::string cause_in(const std::filesystem::path& log) {
  constexpr std::uintmax_t kTailBytes = std::uintmax_t{1} << 20;
  constexpr std::size_t kTraceLinesMax = 30;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(log, error);
  std::ifstream file(log);
  if (!error && size > kTailBytes) file.seekg(static_cast<std::streamoff>(size - kTailBytes));
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) {
    if (!line.empty()) lines.push_back(std::move(line));
  }
  for (std::size_t back = 1; back <= lines.size(); ++back) {
    const std::string& line = lines[lines.size() - back];
    // Go prints the cause first, and then the stacks of all goroutines.
    if (line.starts_with("panic: ") || line.starts_with("fatal error: ")) return line;
    const auto has = [&](std::string_view word) { return line.find(word) != std::string::npos; };
    const bool of_trace = line.front() == ' ' || line.front() == '\t';
    if (back <= kTraceLinesMax && !of_trace &&
        (has("Error:") || has("Error)") || has("Exception") || has(" panicked at ")))
      return line;
  }
  return lines.empty() ? "" : lines.back();
}

/// The invocation that added the element of the first witness of a loss, which `ordeal check` tells too.
std::optional<std::size_t> lost_addition(const Finding& set) {
  const auto witness = std::ranges::find(set.witnesses, "lost", &Witness::anomaly);
  return witness == set.witnesses.end() ? std::nullopt : std::optional(witness->stuck.at(1).invoke);
}

struct Tally {
  std::int64_t ok = 0;
  std::int64_t fail = 0;
  std::int64_t info = 0;
  std::optional<OperationRow> first_miss;

  [[nodiscard]] std::int64_t count() const { return ok + fail + info; }
  void add(const OperationRow& operation, OpType outcome) {
    ++(outcome == OpType::kOk ? ok : outcome == OpType::kFail ? fail : info);
    if (outcome != OpType::kOk && !first_miss) first_miss = operation;
  }
  [[nodiscard]] Value::Map value() const {
    return {
        {"valid?", ok > 0}, {"count", count()}, {"ok-count", ok}, {"fail-count", fail}, {"info-count", info}};
  }
};

class Conclusion {
 public:
  Conclusion(const Plan& plan, const std::filesystem::path& run, report::ReportInput& input, Value network)
      : plan_(plan), run_(run), input_(input), history_(input.history), network_(std::move(network)) {}

  Status write() {
    input_.info.node_names = maelstrom_node_names(plan_);
    for (const OperationRow& operation : history_.operations()) {
      total_.add(operation, outcome_of(history_, operation));
      by_f_[history_.f_text(operation.invoke)].add(operation, outcome_of(history_, operation));
    }
    gather_complaints();
    name_clients();
    Value::Map details = workload_details(plan_.workload.name, history_, input_.findings);
    Value::Map results = {{"workload", workload_results(details)}, {"stats", stats()}, {"net", net()}};
    Story story = network_.member("failure").is_nil() ? judge_load(results) : judge_failure();
    if (!complaints_.empty()) {
      const std::string all = fmt::format("{}", fmt::join(complaints_, "\n"));
      add(kProtocolFinding, plan_.maelstrom->workload.strict ? Verdict::kInvalid : Verdict::kValid,
          "protocol-error", all, Value::Map{{"complaints", counted_}});
      if (plan_.maelstrom->workload.strict && story.headline.text.empty() && count_invalid() == 1)
        story.headline = headline_of("protocol error", complaints_.front());
    }
    const double fraction = total_.count() == 0 ? 1 : per_operation(total_.ok);
    Verdict available =
        fraction >= plan_.maelstrom->workload.availability ? Verdict::kValid : Verdict::kInvalid;
    if (available == Verdict::kInvalid && history_.find_name(kFinalReadsInterrupted))
      available = Verdict::kUnknown;
    results["availability"] = Value::Map{{"valid?", validity(available)}, {"ok-fraction", fraction}};
    const report::RunVerdict verdict = verdict::decide(&plan_, history_, input_).verdict;
    results["valid?"] = validity(verdict == report::RunVerdict::kValid     ? Verdict::kValid
                                 : verdict == report::RunVerdict::kInvalid ? Verdict::kInvalid
                                                                           : Verdict::kUnknown);
    add(kResultsFinding, Verdict::kValid, "", figures(results), results);
    if (!story.headline.text.empty()) input_.headline = story.headline;
    input_.diagram = report::with_node_names(draw_messages(story, history_, plan_), input_.info.node_names);
    results["workload"].as_map()->merge(details);
    const Status written = os::replace_file(run_ / kResultsFile, print_results(results), os::Durable::kNo);
    return written.ok() ? os::replace_file(run_ / kDiagramFile, input_.diagram, os::Durable::kNo) : written;
  }

 private:
  void add(std::string_view name, Verdict verdict, std::string anomaly, std::string why, Value details = {}) {
    input_.findings.push_back(
        {std::string(name), verdict, std::move(why), {}, std::move(details), {}, std::move(anomaly)});
  }
  [[nodiscard]] verdict::MaelstromEvidence& evidence() const { return input_.real.value().maelstrom; }
  [[nodiscard]] Finding* find(std::string_view name) const {
    const auto found = std::ranges::find(input_.findings, name, &Finding::checker);
    return found == input_.findings.end() ? nullptr : &*found;
  }
  [[nodiscard]] std::ptrdiff_t count_invalid() const {
    return std::ranges::count(input_.findings, Verdict::kInvalid, &Finding::verdict);
  }
  [[nodiscard]] double per_operation(std::int64_t count) const {
    return static_cast<double>(count) / static_cast<double>(std::max<std::int64_t>(total_.count(), 1));
  }

  // --- Figures --------------------------------------------------------------------------------------------

  [[nodiscard]] Value stats() const {
    Value::Map by_f;
    bool all_succeeded = true;
    for (const auto& [f, tally] : by_f_) {
      by_f[f] = tally.value();
      all_succeeded = all_succeeded && (tally.ok > 0 || f == "crash");
    }
    Value::Map all = total_.value();
    all["valid?"] = all_succeeded;
    all["by-f"] = std::move(by_f);
    return all;
  }

  [[nodiscard]] Value net() const {
    const auto counts = [&](std::initializer_list<std::string_view> sides, bool per_op) {
      std::int64_t sent = 0;
      std::int64_t received = 0;
      for (const std::string_view side : sides) {
        sent += detail_number(network_.member(side), "sent");
        received += detail_number(network_.member(side), "received");
      }
      Value::Map out = {{"send-count", sent}, {"recv-count", received}, {"msg-count", sent}};
      if (per_op) out["msgs-per-op"] = per_operation(sent);
      return out;
    };
    return Value::Map{{"valid?", true},
                      {"all", counts({"clients", "servers"}, true)},
                      {"clients", counts({"clients"}, false)},
                      {"servers", counts({"servers"}, true)}};
  }

  [[nodiscard]] Value workload_results(const Value::Map& details) const {
    Verdict verdict = Verdict::kValid;
    for (const Finding& finding : input_.findings) {
      if (finding.checker != "availability") verdict = worst(verdict, finding.verdict);
    }
    Value::Map out = {{"valid?", validity(verdict)}};
    const Finding* set = find("set-full");
    if (set == nullptr) return out;
    for (const auto& [name, member] : details) {
      if (member.as_int() != nullptr) out[name] = member;
    }
    if (const Value::Map* quantiles = set->details.member("stable-latencies").as_map()) {
      Value::Map in_ms;
      for (const auto& [quantile, ns] : *quantiles) in_ms[quantile] = Duration(*ns.as_int()).ms();
      out["stable-latencies"] = std::move(in_ms);
    }
    return out;
  }

  [[nodiscard]] std::string figures(const Value& results) const {
    std::vector<std::string> kinds;
    kinds.reserve(by_f_.size());
    for (const auto& [f, tally] : by_f_)
      kinds.push_back(fmt::format("{} {} of {}", f, tally.ok, tally.count()));
    std::string out =
        fmt::format("operations: {} ({} ok, {} fail, {} info), ok-fraction {:g}", total_.count(), total_.ok,
                    total_.fail, total_.info, per_operation(total_.ok));
    if (kinds.size() > 1) out += fmt::format("\nok by kind: {}", fmt::join(kinds, ", "));
    const std::int64_t servers = detail_number(network_.member("servers"), "sent");
    out += fmt::format("\nmessages: {} between servers (msgs-per-op {:.2f}), {} with clients", servers,
                       per_operation(servers), detail_number(network_.member("clients"), "sent"));
    if (const Value& ms = results.member("workload").member("stable-latencies"); !ms.is_nil()) {
      out += fmt::format("\nstable-latencies: median {} ms, 95% {} ms, 99% {} ms, maximum {} ms",
                         detail_number(ms, "0.5"), detail_number(ms, "0.95"), detail_number(ms, "0.99"),
                         detail_number(ms, "1"));
    }
    for (const Value& fault : detail_list(network_, "faults")) {
      const std::int64_t count = detail_number(fault, "affected");
      const bool cuts = fault_traits(detail_text(fault, "kind")).cuts_links;
      out += fmt::format("\nthe {} at {:.2f} s {} {}", cuts ? "partition" : "packet fault",
                         Duration(detail_number(fault, "at_ns")).seconds(), cuts ? "stopped" : "affected",
                         count == 0
                             ? "no message"
                             : report::count_words(static_cast<std::uint64_t>(count), "message", "messages"));
    }
    if (plan_.maelstrom->latency > Duration())
      out += fmt::format("\nhost lateness: at most {} ms", Duration(detail_number(network_, "late_ns")).ms());
    return out;
  }

  // --- Findings -------------------------------------------------------------------------------------------

  void name_clients() {
    const auto rename = [&](std::string& text) {
      text = with_client_names(report::with_node_names(text, input_.info.node_names), plan_);
    };
    for (Finding& finding : input_.findings) {
      rename(finding.why);
      for (Witness& witness : finding.witnesses) {
        rename(witness.why);
        rename(witness.summary);
        rename(witness.state);
        for (auto* steps : {&witness.stuck, &witness.longest}) {
          for (WitnessStep& step : *steps) rename(step.text);
        }
      }
    }
  }

  void gather_complaints() {
    const auto add_complaint = [&](std::string text, std::int64_t count) {
      counted_.emplace_back(Value::Map{{"first", text}, {"count", count}});
      complaints_.push_back(count == 1 ? std::move(text) : fmt::format("{} ({} times)", text, count));
    };
    for (const Value& complaint : detail_list(network_, "complaints"))
      add_complaint(detail_text(complaint, "first"), detail_number(complaint, "count"));
    std::map<std::string, std::pair<std::string, std::int64_t>> malformed;  // by f: the first, and how many
    for (const OperationRow& operation : history_.operations()) {
      if (!operation.completed()) continue;
      const bool unusable = error_of(history_, operation).starts_with(kMalformedReply);
      const std::optional<Cell> irregular = history_.extra(operation.complete, kIrregularReply);
      if (!unusable && !irregular) continue;
      auto& seen = malformed[history_.f_text(operation.invoke)];
      if (++seen.second > 1) continue;
      seen.first = unusable ? explain_miss(history_, operation, plan_)
                            : fmt::format("{} sent a malformed reply at {:.2f} s: {}",
                                          input_.info.node_names[history_.node(operation.invoke).value() - 1],
                                          history_.time(operation.complete).seconds(),
                                          *history_.pool().value(*irregular).as_string());
    }
    for (const auto& [f, seen] : malformed) add_complaint(seen.first, seen.second);
  }

  /// Whether its node answered it with success. A kafka client rewinds without asking.
  [[nodiscard]] bool is_served(const OperationRow& operation) const {
    return outcome_of(history_, operation) == OpType::kOk &&
           !history_.extra(operation.invoke, "seek-to-beginning?");
  }

  /// A kill tests what a node knows after its restart, which only an answer can show.
  [[nodiscard]] bool leaves_restart_untested() const {
    std::map<NodeId, Duration> killed;  // for the first time
    for (const report::FaultRecord& fault : report::faults_of(history_)) {
      if (fault.traits().kind != FaultKind::kKill || !fault.began) continue;
      for (const NodeId node : fault.nodes) killed.emplace(node, fault.began->latest);
    }
    const auto is_after = [&](const OperationRow& operation) {
      const auto kill = killed.find(history_.node(operation.invoke));
      return kill != killed.end() && history_.time(operation.invoke) > kill->second && is_served(operation);
    };
    return !killed.empty() && std::ranges::none_of(history_.operations(), is_after);
  }

  /// A time-out is often caused by a message that the host had to drop.
  [[nodiscard]] std::string explain(const OperationRow& operation) const {
    std::string text = explain_miss(history_, operation, plan_);
    if (error_of(history_, operation) != "timeout") return text;
    for (const Value& complaint : detail_list(network_, "complaints")) {
      if (complaint.member("dropped") == Value(true)) return text + " " + detail_text(complaint, "first");
    }
    const std::string type = request_of(history_, operation);
    const auto answered = std::ranges::count_if(history_.operations(), [&](const OperationRow& other) {
      return history_.node(other.invoke) == history_.node(operation.invoke) && is_served(other) &&
             error_of(history_, other).empty() && request_of(history_, other) == type;
    });
    if (answered > 0)
      return text + fmt::format(" It answered {} of this type in time.",
                                report::count_words(static_cast<std::uint64_t>(answered), "other request",
                                                    "other requests"));
    if (input_.summary.progress.faults_asked > 0) return text;
    return text + " Check that the node handles this type, replies to it, and flushes standard output.";
  }

  Story judge_failure() {
    const Value& failure = network_.member("failure");
    // The checkers saw a run that was broken off, and the run loop was interrupted for it.
    input_.findings.clear();
    evidence().broke_off = true;
    const bool of_node = !failure.member("node").is_nil();
    std::string text = detail_text(failure, "text");
    if (detail_text(failure, "kind") == "crash") {
      const std::string cause =
          cause_in(run_ / env::pipes::kLogFolder / (detail_text(failure, "node") + ".log"));
      if (!cause.empty()) text += " Its log says: " + terminal_text(cause);
    }
    add(kNodesFinding, of_node ? Verdict::kInvalid : Verdict::kUnknown,
        anomaly_code(detail_text(failure, "kind")), text, failure);
    Story story = tell_end(run_);
    story.headline = headline_of(detail_text(failure, "kind"), text);
    return story;
  }

  Story judge_load(const Value::Map& results) {
    std::vector<std::string>& never = evidence().never_ok;
    for (const auto& [f, tally] : by_f_) {
      // A few compare-and-sets may all be refused by chance.
      const bool by_chance = tally.info == 0 && tally.count() < 10 && plan_.workload.name == "lin-kv" &&
                             error_of(history_, tally.first_miss.value_or(OperationRow())) != "timeout";
      if (tally.ok > 0 || f == "crash" || by_chance) continue;
      never.push_back(fmt::format("No {} succeeded. {}", f, explain(*tally.first_miss)));
    }
    if (const auto poll = first_poll_if_no_commit_succeeded())
      never.push_back("No commit_offsets succeeded. " + explain(*poll));
    evidence().restart_untested = leaves_restart_untested();
    explain_missing_final_reads();
    Story story = tell_violation();
    judge_marks(results, story);
    return story;
  }

  /// A poll stays ok when its commit fails, so the counts by operation do not show this.
  [[nodiscard]] std::optional<OperationRow> first_poll_if_no_commit_succeeded() const {
    std::optional<OperationRow> first;
    for (const OperationRow& poll : history_.operations()) {
      if (history_.f_text(poll.invoke) != "poll" || outcome_of(history_, poll) != OpType::kOk) continue;
      const Value steps = result_of(history_, poll);
      if (steps.as_list()->front().as_list()->back().as_map()->empty()) continue;  // nothing to commit
      if (error_of(history_, poll).empty()) return std::nullopt;
      if (!first) first = poll;
    }
    return first;
  }

  /// Gives the reason to a checker that has no final read to judge.
  void explain_missing_final_reads() {
    const auto finding = std::ranges::find_if(
        input_.findings, [](const Finding& each) { return each.details.find(kNoFinalRead) != nullptr; });
    if (finding == input_.findings.end()) return;
    for (const OperationRow& read : history_.operations()) {
      if (!history_.extra(read.invoke, "final")) continue;
      finding->why += ". " + explain(read);
      return;
    }
  }

  Story tell_violation() {
    Finding* opinion = find(kSecondOpinion);
    const auto worst_finding = std::ranges::find(input_.findings, Verdict::kInvalid, &Finding::verdict);
    const Finding* invalid = worst_finding == input_.findings.end() ? nullptr : &*worst_finding;
    const Finding* set = find("set-full");
    const bool doubted = opinion != nullptr && !opinion->details.member("violated").is_nil() &&
                         (invalid == nullptr || invalid == opinion);
    std::optional<Story> story;
    if (set != nullptr && (doubted || detail_number(set->details, "lost") > 0))
      story = tell_missing_element(run_, history_, plan_, lost_addition(*set));
    if (story) story->headline.checker = doubted ? opinion->checker : set->checker;
    if (story && doubted) opinion->why = story->headline.text;
    const bool unanswered =
        invalid != nullptr && (invalid->checker == "availability" ||
                               (invalid->checker == "echo" && anomaly_of(*invalid) != "changed"));
    if (!story && unanswered && total_.first_miss) {
      const OperationRow& miss = *total_.first_miss;
      story = tell_operations(run_, history_, plan_, {miss});
      const bool of_echo = invalid->checker == "echo";
      story->headline = headline_of(
          of_echo ? "failed echo" : "unavailable",
          fmt::format("{} of {} requests did not succeed{}. {}", total_.count() - total_.ok, total_.count(),
                      of_echo ? "" : ", which is more than --availability allows", explain(miss)));
      story->headline.checker = invalid->checker;
      report::record_operations(history_, miss.invoke, {}, story->headline);
    }
    if (!story && invalid != nullptr) story = tell_by_witness(*worst_finding);
    // A second opinion that adds nothing is left out.
    const bool only_doubt =
        opinion != nullptr && std::ranges::all_of(input_.findings, [&](const Finding& each) {
          return &each == opinion || each.verdict == Verdict::kValid;
        });
    const bool kept = doubted || (only_doubt && opinion->verdict == Verdict::kUnknown);
    if (only_doubt && !kept)
      std::ranges::copy(opinion->unchecked, std::back_inserter(input_.summary.unchecked));
    std::erase_if(input_.findings,
                  [&](const Finding& finding) { return finding.checker == kSecondOpinion && !kept; });
    return story ? *std::move(story) : tell_beginning(run_, history_);
  }

  /// Falls back on the report's usual headline, and follows the witness that this is about.
  Story tell_by_witness(Finding& finding) const {
    // Here keys are numbers, as values are.
    report::Headline usual = report::make_headline(history_, {finding}, {}, plan_.nodes, "key ");
    usual.text = with_client_names(usual.text, plan_);
    if (usual.witness.value_or(0) > 0) {
      std::swap(finding.witnesses.front(), finding.witnesses[*std::exchange(usual.witness, 0)]);
      if (!finding.witnesses.front().why.empty()) finding.why = finding.witnesses.front().why;
    }
    Story story = tell_finding(run_, history_, plan_, finding);
    if (story.headline.text.empty()) {
      story.headline = std::move(usual);
    } else {
      report::record_subject(history_, {&finding, &finding.witnesses.front()}, story.headline);
    }
    return story;
  }

  void judge_marks(const Value& results, Story& story) {
    const MaelstromPlan& options = *plan_.maelstrom;
    const Value& latencies = results.member("workload").member("stable-latencies");
    const std::int64_t late_ms = Duration(detail_number(network_, "late_ns")).ms();
    Verdict verdict = Verdict::kValid;
    std::vector<std::string> parts;
    const auto judge = [&](std::string_view name, double figure, std::int64_t mark, std::string_view unit) {
      if (mark == 0) return;
      const double excess = figure - static_cast<double>(mark);
      // An element passes several nodes, and the host may have been late more than once on its way.
      const bool excused = !unit.empty() && excess < static_cast<double>(2 * late_ms);
      if (excess >= 0) verdict = worst(verdict, excused ? Verdict::kUnknown : Verdict::kInvalid);
      parts.push_back(fmt::format("{} {:.{}f}{} is {}below {}{}", name, figure, unit.empty() ? 2 : 0, unit,
                                  excess < 0 ? "" : "not ", mark, unit));
    };
    judge("msgs-per-op", per_operation(detail_number(network_.member("servers"), "sent")),
          options.max_msgs_per_op, "");
    if (!latencies.is_nil()) {
      judge("median latency", static_cast<double>(detail_number(latencies, "0.5")),
            options.max_median_latency.ms(), " ms");
      judge("maximum latency", static_cast<double>(detail_number(latencies, "1")), options.max_latency.ms(),
            " ms");
    }
    if (parts.empty()) return;
    std::string why = fmt::format("{}", fmt::join(parts, ", "));
    if (verdict == Verdict::kUnknown)
      why +=
          fmt::format(". The host itself was up to {} ms late, so run it again on an idle machine", late_ms);
    if (verdict == Verdict::kInvalid && count_invalid() == 0)
      story.headline = headline_of("missed mark", why + ".");
    add(kMarksFinding, verdict, "missed-mark", std::move(why));
  }

  const Plan& plan_;
  const std::filesystem::path& run_;
  report::ReportInput& input_;
  const HistoryTable& history_;
  const Value network_;
  Tally total_;
  std::map<std::string, Tally> by_f_;
  std::vector<std::string> complaints_;
  Value::List counted_;  ///< the same, as data
};

}  // namespace

Status conclude(const Plan& plan, const std::filesystem::path& run, report::ReportInput& input) {
  const Result<std::string> text = os::read_file(run / env::pipes::kNetworkFile);
  if (!text.ok()) return text.error();
  Result<Value> network = parse_json(*text);
  if (!network.ok()) return network.error();
  return Conclusion(plan, run, input, *std::move(network)).write();
}

}  // namespace ordeal::maelstrom
