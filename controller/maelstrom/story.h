#pragma once
// Explains a run of Maelstrom nodes: a headline, and the few messages of messages.jsonl that show it.
// story.cc chooses them, and diagram.cc draws them.

#include "checkers/checker.h"
#include "controller/plan/plan.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::maelstrom {

/// A line of the journal.
struct Moment {
  std::uint64_t line = 0;
  Duration time;
};

/// A message and what became of it.
struct Flight {
  std::string from;
  std::string to;
  std::string text;  ///< its type and the rest of its body, cut short
  Moment sent;
  std::optional<Moment> ended = {};  ///< none: it was still under way
  std::string lost = {};             ///< the reason; empty unless it was lost
  bool offending = false;
};

struct Story {
  report::Headline headline;  ///< without text: the report's usual one will do
  std::string caption;        ///< says which messages these are
  std::vector<Flight> flights;
};

/// "Kind: text", on one line.
[[nodiscard]] report::Headline headline_of(const std::string& kind, const std::string& text);

/// Why the operation, or the commit of a poll, did not succeed. Empty if both did.
[[nodiscard]] std::string error_of(const HistoryTable& history, const OperationRow& operation);
/// The type of the last request that the operation made.
[[nodiscard]] std::string request_of(const HistoryTable& history, const OperationRow& operation);
/// `error_of` as a sentence that names the node.
[[nodiscard]] std::string explain_miss(const HistoryTable& history, const OperationRow& operation,
                                       const Plan& plan);

/// Replaces the checkers' "p3" and "process 3" with the names that the nodes know: "c5 on n1".
[[nodiscard]] std::string with_client_names(std::string_view text, const Plan& plan);

// `run` is the run's directory. Without a readable journal, a story has no messages.

/// The first messages of the load.
[[nodiscard]] Story tell_beginning(const std::filesystem::path& run, const HistoryTable& history);
/// The last messages of the run.
[[nodiscard]] Story tell_end(const std::filesystem::path& run);
/// The requests and replies of these operations, and what the nodes sent meanwhile.
[[nodiscard]] Story tell_operations(const std::filesystem::path& run, const HistoryTable& history,
                                    const Plan& plan, const std::vector<OperationRow>& operations);
/// The same for the operations of the finding's first witness.
[[nodiscard]] Story tell_finding(const std::filesystem::path& run, const HistoryTable& history,
                                 const Plan& plan, const Finding& finding);
/// Follows an acknowledged element that a final read lacks. None if there is no such element. It prefers
/// the one whose addition was invoked at the position `wanted`.
[[nodiscard]] std::optional<Story> tell_missing_element(const std::filesystem::path& run,
                                                        const HistoryTable& history, const Plan& plan,
                                                        std::optional<std::size_t> wanted);

/// A Lamport diagram in SVG, with the history's faults between the messages.
[[nodiscard]] std::string draw_messages(const Story& story, const HistoryTable& history, const Plan& plan);

}  // namespace ordeal::maelstrom
