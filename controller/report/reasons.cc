#include "controller/report/reasons.h"

#include "controller/report/encode.h"
#include "controller/run/commands/same_error.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::report {
namespace {

constexpr std::string_view kDigits = "0123456789";

/// "connect to 10.118.0.5 port 8000" names the node, where it is known.
void name_node(std::string& text, NodeId node) {
  constexpr std::string_view kBefore = "onnect to ";
  constexpr std::string_view kPort = " port ";
  const std::size_t at = text.find(kBefore);
  if (node == kNoNode || at == std::string::npos) return;
  const std::size_t address = at + kBefore.size();
  const std::size_t port = text.find(kPort, address);
  if (port == std::string::npos || text.find(' ', address) != port) return;
  const std::size_t end = std::min(text.find_first_not_of(kDigits, port + kPort.size()), text.size());
  text.replace(address, end - address, node_name(node));
}

struct Group {
  std::string reason;  ///< of the first operation
  std::uint64_t count = 0;
  Duration first;
  Duration last;
  std::map<NodeId, std::uint64_t> nodes;
};

/// The key is the outcome, and the pattern of the error.
using Groups = std::map<std::pair<std::string, std::string>, Group>;

Groups group(const ReportFacts& facts) {
  constexpr const char* kNoAnswer = "no answer before the end of the history";
  Groups groups;
  for (const DigestOperation& operation : facts.digest.operations) {
    if (operation.outcome == Outcome::kOk) continue;
    const Op op = facts.input.history.op(operation.complete.value_or(operation.invoke));
    std::string pattern = operation.complete ? error_pattern(op.error) : kNoAnswer;
    Group& into = groups[{operation.outcome == Outcome::kFail ? "fail" : "info", std::move(pattern)}];
    if (into.count++ == 0) {
      into.reason = operation.complete ? reason_words(op) : kNoAnswer;
      into.first = op.time;
    }
    into.last = op.time;
    if (op.node != kNoNode) ++into.nodes[op.node];
  }
  return groups;
}

std::string nodes_words(const Group& group) {
  std::vector<std::pair<NodeId, std::uint64_t>> nodes(group.nodes.begin(), group.nodes.end());
  std::ranges::stable_sort(nodes, std::greater(), [](const auto& node) { return node.second; });
  constexpr std::size_t kNodesMax = 9;
  const std::size_t more = nodes.size() - std::min(nodes.size(), kNodesMax);
  nodes.resize(nodes.size() - more);
  std::string text;
  for (const auto& [node, count] : nodes)
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", node_name(node), count_words(count));
  return more == 0 ? text : fmt::format("{} and {} more", text, more);
}

}  // namespace

std::string reason_words(const Op& complete) {
  constexpr std::size_t kCharactersMax = 160;
  std::string text = printable(complete.error);
  name_node(text, complete.node);
  return clip(text, kCharactersMax);
}

Html reasons_table(const ReportFacts& facts) {
  constexpr std::size_t kGroupsMax = 40;
  const Groups groups = group(facts);
  if (groups.empty()) return markup("<p>Every operation succeeded.</p>");
  std::vector<std::pair<std::pair<std::string, std::string>, Group>> sorted(groups.begin(), groups.end());
  std::ranges::stable_sort(sorted, std::greater(), [](const auto& each) { return each.second.count; });
  std::vector<Cells> rows;
  for (std::size_t i = 0; i < std::min(kGroupsMax, sorted.size()); ++i) {
    const auto& [name, group] = sorted[i];
    rows.push_back({name.first, group.reason.empty() ? "(none given)" : group.reason, nodes_words(group),
                    count_words(group.count), moment_words(group.first), moment_words(group.last)});
  }
  Html html = cards_table("Operations that did not succeed, by reason",
                          {"Outcome", "Reason", "Nodes", "Count", "First", "Last"}, rows);
  html += markup(
      "<p>Errors that differ only in an address, an id or a time share a row, which shows the first.</p>");
  if (sorted.size() > kGroupsMax)
    html += markup("<p>{} more reasons are not listed.</p>", sorted.size() - kGroupsMax);
  return html;
}

}  // namespace ordeal::report
