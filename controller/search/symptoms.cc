#include "controller/search/symptoms.h"

#include "checkers/simple/fault_times.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/stall_times.h"
#include "controller/report/faults.h"
#include "controller/report/headline/headline.h"
#include "controller/report/node_names.h"
#include "controller/run/health_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace ordeal::search {
namespace {

using Kind = Symptom::Kind;

/// A program may take so long from a failed call to its exit.
constexpr Duration kTimeToStop = seconds(5);

/// As the C library and the usual runtimes word the errors that a disk fault returns.
bool names_disk_error(std::string line) {
  for (char& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return std::ranges::any_of(std::array{"input/output error", "i/o error", "no space left", "enospc"},
                             [&](const char* words) { return line.find(words) != std::string::npos; });
}

class SymptomFinder {
 public:
  SymptomFinder(const campaign::RunResult& result, const Record& record, Duration load_start,
                const std::vector<campaign::LogLine>& lines)
      : result_(result),
        record_(record),
        load_start_(load_start),
        lines_(lines),
        faults_(report::faults_of(result.history)) {}

  std::vector<Symptom> find() && {
    for (const report::FaultRecord& fault : faults_) {
      if (fault.exited.as_map() == nullptr) continue;
      for (const auto& [node, said] : *fault.exited.as_map()) {
        const std::string words = said.as_string() != nullptr ? *said.as_string() : "";
        if (names_disk_error(words))
          add({Kind::kStop, fault.shape, "", fault.asked - load_start_, {}, parse_node_name(node), words});
      }
    }
    if (result_.verdict.verdict != report::RunVerdict::kInvalid) return std::move(symptoms_);
    const std::vector<NodeEnd> ends = crashes(result_.history);
    for (const NodeEnd& end : ends) add_crash(end);
    const std::vector<Finding>& findings = result_.verdict.findings;
    const auto is_invalid = [](const Finding& each) { return each.verdict == Verdict::kInvalid; };
    for (const Finding& finding : findings) {
      // The monitor of the load sees what a checker then tells better. A node that has crashed does not
      // serve.
      const bool is_told = finding.checker == "live"
                               ? std::ranges::count_if(findings, is_invalid) > (ends.empty() ? 1 : 2)
                               : is_of_service(finding) && !ends.empty();
      if (!is_invalid(finding) || is_told) continue;
      add_finding(finding);
      // A headline tells of one witness, and the others may show other anomalies.
      Finding single = finding;
      for (std::size_t i = 0; i < finding.witnesses.size() && !is_of_service(finding); ++i) {
        single.witnesses = {finding.witnesses[i]};
        add_finding(single);
      }
    }
    return std::move(symptoms_);
  }

 private:
  static bool is_of_service(const Finding& finding) {
    return finding.checker == "availability" || finding.checker == "health";
  }

  void add(Symptom symptom) {
    const auto is_same = [&](const Symptom& each) {
      return each.kind == symptom.kind && are_like_names(each.name, symptom.name) &&
             each.words == symptom.words;
    };
    if (std::ranges::any_of(symptoms_, is_same)) return;
    symptom.says = report::with_node_names(symptom.says, result_.info.node_names);
    symptoms_.push_back(std::move(symptom));
  }

  void add_crash(const NodeEnd& end) {
    const Duration at = result_.history.time(end.position);
    Symptom crash{
        Kind::kCrash,     "crash", fmt::format("{} exited unexpectedly with {}.", end.node, end.how),
        at - load_start_, {},      parse_node_name(end.node),
        end.words};
    // A container's last words are not told apart from its other output.
    for (const OddLine& line : record_.odd_lines) {
      if (line.quote.node == crash.node && crash.words.empty()) crash.words = line.quote.text;
    }
    const auto latest = std::find_if(faults_.rbegin(), faults_.rend(), [&](const report::FaultRecord& fault) {
      return fault.asked <= at && fault.shape_traits().may_restart_node() &&
             std::ranges::count(fault.nodes, crash.node) > 0;
    });
    // A node that stops in good order says more after it has named the error.
    const auto told = std::ranges::find_if(lines_, [&](const campaign::LogLine& line) {
      return line.quote.node == crash.node && line.is_late && names_disk_error(line.quote.text);
    });
    const std::string reason = names_disk_error(crash.words) ? crash.words
                               : told != lines_.end()        ? told->quote.text
                                                             : "";
    // Once it has been restarted, the failed call is no reason any more.
    const auto has_exited_since = [&](std::size_t line) {
      return line < end.position && result_.history.time(line) >= latest->asked &&
             detail_text(result_.history.op(line).value, "node") == end.node;
    };
    if (!reason.empty() && latest != faults_.rend() && latest->traits().kind == FaultKind::kDisk &&
        at < latest->to(at) + kTimeToStop &&
        std::ranges::none_of(nemesis_lines(result_.history, kNodeExited), has_exited_since)) {
      crash.kind = Kind::kStop;
      crash.name = latest->shape;
      crash.words = reason;
    }
    add(std::move(crash));
  }

  void add_finding(const Finding& finding) {
    const HistoryTable& history = result_.history;
    const report::Headline headline =
        report::make_headline(history, {finding}, result_.info.leaders, result_.info.nodes);
    Symptom symptom{is_of_service(finding)                                         ? Kind::kOutage
                    : finding.checker == "logs" || finding.checker == "assertions" ? Kind::kLogLine
                                                                                   : Kind::kAnswer,
                    headline.kind.empty() ? "violation" : headline.kind,
                    headline.text,
                    headline.time ? *headline.time - load_start_ : record_.load,
                    {},
                    headline.node};
    for (const std::size_t position : headline.operations) {
      if (position < history.size() && symptom.kind == Kind::kAnswer)
        symptom.since = std::min(symptom.since.value_or(symptom.at), history.time(position) - load_start_);
    }
    // This model lets an element be missing from any read but the last, so a later fault may have lost it.
    if (finding.checker == "set-full" && std::ranges::count(finding.witnesses, "lost", &Witness::anomaly) > 0)
      symptom.at = std::max(symptom.at, record_.load);
    // Where the checker does not say which operation was first, any trial may be to blame.
    if (symptom.kind != Kind::kOutage && headline.operations.size() < 2 && symptom.at >= record_.load)
      symptom.since = symptom.since.value_or(Duration());
    add(std::move(symptom));
  }

  const campaign::RunResult& result_;
  const Record& record_;
  const Duration load_start_;
  const std::vector<campaign::LogLine>& lines_;
  const std::vector<report::FaultRecord> faults_;
  std::vector<Symptom> symptoms_;
};

}  // namespace

std::vector<Symptom> find_symptoms(const campaign::RunResult& result, const Record& record,
                                   Duration load_start, const std::vector<campaign::LogLine>& lines) {
  return SymptomFinder(result, record, load_start, lines).find();
}

}  // namespace ordeal::search
