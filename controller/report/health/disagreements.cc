#include "controller/report/health/disagreements.h"

#include "controller/store/health_log.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ordeal::report {
namespace {

/// Less may fall between two health checks.
constexpr Duration kJudgedLengthMin = seconds(1);

Duration time_within(const HealthSpan& span, const Disagreement& window) {
  return std::max(std::min(span.to, window.to) - std::max(span.state.at, window.from), Duration());
}

bool always_healthy(const std::vector<HealthSpan>& health, const Disagreement& window) {
  return std::ranges::none_of(health, [&](const HealthSpan& span) {
    return !span.state.healthy && time_within(span, window) > Duration();
  });
}

/// Empty: these clients did not suffer.
std::string suffering_words(const ClientView& clients, const Disagreement& window, NodeId node) {
  const ClientExperience met = clients.during(window.from, window.to, node);
  const std::string whose = node == kNoNode ? "all requests" : "the requests to " + node_name(node);
  std::vector<std::string> parts;
  if (met.slow)
    parts.push_back(fmt::format("the p99 of {} rose from {} to {}", whose, length_words(*clients.calm_p99()),
                                length_words(met.p99)));
  if (met.failing)
    parts.push_back(
        fmt::format("{} % of {} failed", met.failed * 100 / met.requests, met.slow ? "them" : whose));
  return fmt::format("{}", fmt::join(parts, " and "));
}

/// What the peers said for a tenth of the time at least. Empty: the system does not tell.
std::string peers_words(const std::vector<HealthSpan>& health, const Disagreement& window) {
  std::map<std::pair<NodeId, PeerView>, Duration> lengths;
  for (const HealthSpan& span : health) {
    if (span.state.peers != PeerView::kUnknown)
      lengths[{span.state.node, span.state.peers}] += time_within(span, window);
  }
  if (lengths.empty()) return "";
  std::vector<std::string> parts;
  for (const auto& [said, length] : lengths) {
    if (said.second != PeerView::kFine && length * 10 >= window.to - window.from)
      parts.push_back(fmt::format("{} {}", node_name(said.first), peer_view_name(said.second)));
  }
  return parts.empty() ? " Peers noticed nothing." : fmt::format(" Peers saw {}.", fmt::join(parts, ", "));
}

}  // namespace

std::vector<Disagreement> find_disagreements(const std::vector<HealthSpan>& health, const ClientView& clients,
                                             const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  std::vector<Disagreement> found;
  if (health.empty()) return found;
  for (const FaultRecord& fault : faults) {
    if (!fault.began || !fault.stop_asked) continue;
    Disagreement window{fault.began->latest, *fault.stop_asked, true, ""};
    if (!found.empty()) window.from = std::max(window.from, found.back().to);
    if (window.to - window.from < kJudgedLengthMin || !always_healthy(health, window)) continue;
    std::string suffering = suffering_words(clients, window, kNoNode);
    for (std::uint32_t node = 1; suffering.empty() && node <= nodes; ++node)
      suffering = suffering_words(clients, window, NodeId(node));
    std::vector<std::string> causes;
    for (const FaultRecord& other : faults) {
      if (!other.began || other.from() >= window.to || other.to(window.to) <= window.from) continue;
      // A health check that misses one of these was only too slow to time out.
      if (other.shape_traits().takes_node_down()) suffering.clear();
      if (!other.traits().can_be_gray) window.gray = false;
      causes.push_back(other.kind + " " + describe_targets(other, nodes));
    }
    if (suffering.empty()) continue;
    window.text = fmt::format("From {:.1f} s to {:.1f} s ({}) every health check passed, but {}.{}",
                              window.from.seconds(), window.to.seconds(), fmt::join(causes, "; "), suffering,
                              peers_words(health, window));
    found.push_back(std::move(window));
  }
  return found;
}

std::vector<std::string> gray_failures(const RunInfo& info, const HistoryTable& history) {
  std::vector<std::string> texts;
  if (info.health.empty() || history.empty() || history.time(0) < Duration() ||
      !history.check_well_formed().ok())
    return texts;
  const Digest summary = digest(history);
  const std::vector<FaultRecord> faults = faults_of(history);
  for (Disagreement& found : find_disagreements(health_spans(info.health, summary.end),
                                                ClientView(history, summary, faults), faults, info.nodes)) {
    if (found.gray) texts.push_back(std::move(found.text));
  }
  return texts;
}

}  // namespace ordeal::report
