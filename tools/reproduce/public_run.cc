#include "tools/reproduce/public_run.h"

#include "checkers/detail_members.h"
#include "checkers/driver/models.h"
#include "common/op_errors.h"
#include "controller/report/headline/headline.h"
#include "controller/report/node_names.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

constexpr const char* kLeftOut = "(left out)";

/// "m17 is half done, and left invoices: 0, orders: 1". Empty if the finding has no such examples.
std::string wrong_writes_text(const Value& details) {
  std::vector<std::string> writes;
  for (const Value& example : detail_list(details, "examples")) {
    const Value::Map* counts = example.member("counts").as_map();
    if (counts == nullptr) continue;
    std::vector<std::string> places;
    for (const auto& [place, count] : *counts)
      places.push_back(
          fmt::format("{} in {}", to_text(count), place == kReadPlace ? "the output of `read`" : place));
    // The right one comes first, and is only for comparison.
    writes.insert(writes.begin(), fmt::format("the write {} is {}, with {}", detail_text(example, "mark"),
                                              detail_text(example, "state"), fmt::join(places, ", ")));
  }
  return fmt::to_string(fmt::join(writes, "; "));
}

class PublicRun {
 public:
  PublicRun(FailedRun& run, const std::set<Private>& with)
      : run_(run),
        has_replies_(with.contains(Private::kReplies)),
        has_logs_(with.contains(Private::kLogs)),
        has_rows_(with.contains(Private::kRows)),
        has_own_values_(has_own_workload(run.plan) && !uses_commands(run.plan)) {}

  Status reduce() && {
    if (!has_logs_) run_.info.crashes.clear();
    HistoryTable history;
    for (std::size_t i = 0; i < run_.history.size(); ++i) {
      Op op = run_.history.op(i);
      reduce_line(op);
      if (Status added = history.add(op); !added.ok()) return added;
    }
    if (Status formed = history.check_well_formed(); !formed.ok()) return formed;
    run_.history = std::move(history);
    reduce_verdict(run_.verdict);
    return {};
  }

 private:
  /// Whether a text may stay that could quote a reply or a log.
  [[nodiscard]] bool has_quotes() const { return has_replies_ && has_logs_; }

  /// Of one of Ordeal's own records: keeps the numbers, the nodes, and the texts of the listed members.
  void reduce_record(Value& value, std::string_view member = "") const {
    static const std::set<std::string_view> own = {"anomaly", "call",  "f",      "fault", "file",
                                                   "files",   "how",   "kind",   "mark",  "outcome",
                                                   "shape",   "state", "target", "to"};
    if (member == "rows" && value.as_map() != nullptr) {
      if (!has_rows_) value = Value::Map();
    } else if (const std::string* text = value.as_string()) {
      const bool is_allowed = own.contains(member) || parse_node_name(*text) != kNoNode || has_quotes() ||
                              (has_logs_ && member == "output") ||
                              (has_replies_ && (member == "told" || member == "reply"));
      if (!is_allowed && !text->empty()) value = kLeftOut;
    } else if (Value::List* list = value.as_list()) {
      for (Value& item : *list) reduce_record(item, member);
    } else if (Value::Map* map = value.as_map()) {
      for (auto& [name, item] : *map) reduce_record(item, name);
    }
  }

  /// Whether it has only numbers, and texts that Ordeal has sent. With `is_sent`, it learns those.
  bool has_only_sent_texts(const Value& value, bool is_sent) {
    const auto is_known = [&](const Value& part) { return has_only_sent_texts(part, is_sent); };
    if (const Value::List* list = value.as_list()) return std::ranges::all_of(*list, is_known);
    if (const Value::Map* map = value.as_map())
      return std::ranges::all_of(
          *map, [&](const auto& each) { return is_known(each.first) && is_known(each.second); });
    if (value.as_string() != nullptr && is_sent) sent_.insert(*value.as_string());
    return value.as_string() == nullptr || sent_.contains(*value.as_string());
  }

  /// Equal values get equal numbers, so that a picture still shows what was repeated.
  void reduce_value(Value& value, bool is_sent) {
    if (value.is_nil() || (!has_own_values_ && has_only_sent_texts(value, is_sent))) return;
    value = fmt::format("(value {})",
                        withheld_.try_emplace(to_full_text(value), withheld_.size() + 1).first->second);
  }

  void reduce_line(Op& op) {
    static const std::set<std::string_view> codes = {"",        "fenced",      "mismatch",    "not_leader",
                                                     "timeout", "unsupported", kErrorRunEnded};
    const bool is_nemesis = op.process == kNemesisProcess;
    if (is_nemesis) reduce_record(op.value);
    if (is_nemesis ? has_quotes() : has_replies_) return;
    if (!codes.contains(op.error)) op.error = is_redirect(op) ? "not_leader" : kLeftOut;
    std::erase_if(op.extra, [](const auto& member) { return member.second != Value(true); });
    if (is_nemesis) return;
    reduce_value(op.key, op.type == OpType::kInvoke);
    reduce_value(op.value, op.type == OpType::kInvoke);
  }

  /// The built-in models of data quote only keys and values.
  [[nodiscard]] bool keeps_sentences(const std::string& checker) const {
    const bool is_model = checker == "linearizable" || checker == "live" ||
                          std::ranges::count(list_models(), checker, &ModelInfo::name) > 0;
    return has_quotes() || (has_logs_ && (checker == "logs" || checker == "assertions")) ||
           (is_model && checker != "availability" && checker != kFootprintsChecker && withheld_.empty());
  }

  void reduce_finding(Finding& finding) const {
    finding.unchecked.clear();  // The verdict has them too.
    if (keeps_sentences(finding.checker) && finding.checker != kFootprintsChecker) return;
    // The details of a user's checker or assertion may have any member.
    if (finding.checker != kFootprintsChecker && finding.checker != "availability") finding.details = {};
    reduce_record(finding.details);
    if (has_quotes()) return;
    const std::string writes = wrong_writes_text(finding.details);
    finding.why = "the checker's own words are left out, because they may quote replies or logs";
    for (Witness& witness : finding.witnesses) {
      witness.why =
          writes.empty() ? fmt::format("the check {} reported {}", finding.checker, witness.anomaly) : writes;
      witness.state.clear();
      witness.key = {};
      for (WitnessStep& step : witness.longest) step.text.clear();
      for (WitnessStep& step : witness.stuck) step.text.clear();
      for (WitnessEdge& edge : witness.edges) edge.key = {};
    }
  }

  void reduce_verdict(report::VerdictRecord& verdict) const {
    for (Finding& finding : verdict.findings) reduce_finding(finding);
    if (!has_logs_) verdict.log_lines.clear();
    // The export has only the history of the copy that failed, so nothing of the others is reduced.
    verdict.copies.clear();
    if (has_quotes()) return;
    for (VacuousReason& reason : verdict.vacuous) reason.text = reason.code;
    for (Unchecked& entry : verdict.unchecked) entry.text = entry.code;
    for (report::RoundResult& round : verdict.rounds) round.why.clear();
    if (keeps_sentences(verdict.headline.checker)) return;
    const report::Headline told =
        report::make_headline(run_.history, verdict.findings, run_.info.leaders, run_.info.nodes);
    verdict.headline.text = report::with_node_names(told.text, run_.info.node_names);
    verdict.headline.key = told.key;
  }

  FailedRun& run_;
  const bool has_replies_;
  const bool has_logs_;
  const bool has_rows_;
  const bool has_own_values_;  ///< the user's program made the operations
  std::set<std::string> sent_;
  std::map<std::string, std::size_t> withheld_;
};

}  // namespace

Status keep_public(FailedRun& run, const std::set<Private>& with) {
  return PublicRun(run, with).reduce();
}

}  // namespace ordeal::reproduce
