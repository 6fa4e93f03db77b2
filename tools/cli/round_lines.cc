#include "tools/cli/round_lines.h"

#include "common/user_text.h"
#include "controller/campaign/run_so_far.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/round_rules.h"
#include "controller/report/node_names.h"
#include "controller/report/round_table.h"
#include "controller/timeline/wording.h"
#include "os/clocks.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

bool is_uneventful(const report::RoundResult& round) {
  return round.recovered_in && round.exits.empty() && !round.forced_stop &&
         report::unsettled_words(round).empty();
}

}  // namespace

std::string round_line(const report::RoundResult& round, std::optional<Duration> left) {
  const std::string recovery =
      round.recovered_in ? "recovered in " + report::round_cell(round, "recovered in") : "no recovery seen";
  std::string line = fmt::format("round {:<{}} {:<36} {:>4} served  {:<19}", report::round_label(round),
                                 round.copy == 0 ? 2 : 4, terminal_text(round.name),
                                 report::round_cell(round, "served"), recovery);
  const std::string exits =
      round.exits.empty() && !round.forced_stop ? "" : report::round_cell(round, "exits");
  for (const std::string& part :
       {left ? report::time_left_words(*left) + " left" : "", report::unsettled_words(round), exits}) {
    if (!part.empty()) line += fmt::format("  {:<10}", part);
  }
  return line.erase(line.find_last_not_of(' ') + 1);
}

std::vector<std::string> RoundLines::take(const RunProgress& progress) {
  // The history is read whole each time. A long one then gets at most a twentieth of one processor.
  constexpr std::int64_t kRestFactor = 20;
  // The examiner may still be waiting for a node during the final reads, which is part of the last recovery.
  const bool is_last = progress.phase == RunPhase::kDone;
  const MonotonicTime began = os::monotonic_now();
  if (is_done_ || (!is_last && (progress.faults_asked <= faults_read_ || began < rests_until_))) return {};
  faults_read_ = progress.faults_asked;
  Result<report::ReportInput> so_far = campaign::read_run_so_far(run_, plan_);
  rests_until_ = began + (os::monotonic_now() - began) * kRestFactor;
  is_done_ = is_last || (!so_far.ok() && so_far.error().code == ErrorCode::kResourceExhausted);
  if (!so_far.ok() && is_done_ && progress.faults_asked > 0)
    return {"note: the table will have the further rounds, because the history cannot be followed: " +
            so_far.error().message};
  std::vector<std::string> lines;
  // An application's whole plan has dozens of rounds, and the few that matter would scroll away.
  const bool is_brief =
      deals_rounds(plan_) && plan_.random_faults->overtime && plan_.random_faults->only.empty();
  // A change of members that is just beginning may turn out to belong to the round before.
  const auto held_back = [&]() -> std::size_t {
    return is_last ? 0 : changes_members(plan_) && !so_far->rounds[shown_].recovered_in ? 2 : 1;
  };
  for (; so_far.ok() && shown_ < so_far->rounds.size() && shown_ + held_back() < so_far->rounds.size();
       ++shown_) {
    report::RoundResult& round = so_far->rounds[shown_];
    round.copy = copy_;
    if (is_brief && is_uneventful(round)) continue;
    lines.push_back(report::with_node_names(round_line(round, progress.left), plan_.system.node_names));
  }
  return lines;
}

}  // namespace ordeal::cli
