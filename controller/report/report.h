#pragma once
// The report of a run: one self-contained HTML file, made from plain data by a pure function. It opens
// without network, and every text that comes from the run is escaped; should an escape ever be missed, the
// page's content security policy names the hashes of our own scripts and nothing else runs.

#include "controller/report/html.h"
#include "controller/report/node_logs.h"
#include "controller/verdict/decide.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

struct ReportInput : verdict::Evidence {
  std::string plan_text;  ///< the plan as executed (print_plan); empty: there is none
  HistoryTable history;
  std::optional<Headline> headline;  ///< when it is known already; else it is made of the rest
  /// The plan asked for more than the system promises to survive; a finding says what.
  bool beyond_promise = false;
  bool timed = true;      ///< false: times only keep the events in order, and nothing is said of lengths
  std::string time_note;  ///< what a reader has to know of the times; empty: they count from the run's start
  std::string diagram;    ///< an SVG of the messages between nodes, from the simulator; empty: none
  std::vector<std::string> files;  ///< beside the report, relative: "nodes/n1/node.log"; shown as links
  /// The settings that the plan gave the system. Never a secret.
  std::map<std::string, std::string> options = {};
  /// What each of info.plants does, by its ID. One that is missing here is only named.
  std::map<std::string, std::string> plant_texts = {};
  std::vector<LogQuote> log_lines = {};  ///< shown if the run is invalid
  std::vector<RoundResult> rounds = {};
  /// By the number of a round: what each node logged around its fault.
  std::map<std::uint32_t, std::vector<LogQuote>> round_logs = {};
  NodeLogs logs = {};
  std::optional<RunVerdict> without_known = {};  ///< as in VerdictRecord
  std::vector<Excused> excused = {};
  std::optional<VerdictRecord> joined = {};  ///< the verdict for all copies, if several shared the rounds
};

/// What a page holds of single operations, so that a browser opens it at once; figures, lines and tables
/// count every one. The page says when this is less than the history.
struct ReportLimits {
  std::size_t operations_max = 2'000'000;
  std::size_t bytes_max = 24 * 1024 * 1024;  ///< of the packed operations
};

/// kInvalidArgument when the history is not well-formed, with the rule it breaks, or begins before 0.
[[nodiscard]] Result<std::string> render_report(const ReportInput& input, const ReportLimits& limits = {});

/// The report so far of a run that goes on: its rounds and charts, without a verdict. The page updates
/// itself. `top` stands in place of the verdict. Errors as of render_report.
[[nodiscard]] Result<std::string> render_report_so_far(const ReportInput& input, const Html& top);

/// The verdict of the same input, for verdict.json and the exit code.
[[nodiscard]] VerdictRecord make_verdict(const ReportInput& input);

}  // namespace ordeal::report
