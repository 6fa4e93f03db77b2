#include "nemesis/faults/messages.h"

#include "common/user_text.h"
#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

bool has_only(std::string_view text, char first, char last) {
  return std::ranges::all_of(text, [&](char c) { return c >= first && c <= last; });
}

}  // namespace

std::vector<Figure> Messages::figures() const {
  // A share of 0 shows that the mechanism alone changes nothing.
  std::vector<Figure> figures = {{kShareKey, false, shapes(), 0, 1000},
                                 {"calls", false, shapes(), 1, UINT32_MAX},
                                 {"delay", true, {"delay"}, microseconds(1).ns(), seconds(60).ns()}};
  if (kind_ == FaultKind::kRequest) figures.push_back({"status", false, {"status"}, 400, 599});
  return figures;
}

Status Messages::check(const FaultRequest& request, std::uint32_t nodes) const {
  if (kind_ == FaultKind::kRequest && request.to == kToPeers && nodes == 1)
    return invalid_argument("to is peers, but there is only one node");
  return check_node_fault(request, nodes, shapes());
}

Result<FaultSpec> Messages::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  Result<RemoteFault> remote = choose_remote_fault(request, cluster, shapes(), rng);
  if (!remote.ok()) return remote.error();
  MessageFault fault{kind_ == FaultKind::kDns, request.shape, request.messages};
  fault.share = percent_or(request.figures, 100);
  fault.calls_max =
      static_cast<std::uint64_t>(figure_or(request.figures, "calls", request.shape == "hold" ? 1 : 0));
  fault.seed = static_cast<std::uint32_t>(rng.next());
  if (request.shape == "delay") fault.delay = figure_or(request.figures, "delay", seconds(2));
  if (request.shape == "status")
    fault.status = static_cast<std::uint32_t>(figure_or(request.figures, "status", 503));
  if (request.to.empty()) remote->to = fault.of_lookups ? kToResolver : "clients";
  remote->messages = std::move(fault);
  return FaultSpec(*std::move(remote));
}

Status check_message_keys(const FaultRequest& request) {
  const MessageKeys& keys = request.messages;
  const FaultKind kind = fault_traits(request.fault).kind;
  const bool is_request = kind == FaultKind::kRequest;
  if (!is_request && (!keys.method.empty() || !keys.path.empty()))
    return invalid_argument("only the fault request takes `method` and `path`");
  if (kind != FaultKind::kDns && !keys.names.empty()) return invalid_argument("only dns takes `names`");
  const bool takes_kinds =
      kind == FaultKind::kPackets && request.to.empty() &&
      (request.shape == "loss" || request.shape == "clog" || request.shape == "duplicate");
  if (!keys.kinds.empty() && !takes_kinds)
    return invalid_argument("only packets loss, clog and duplicate between nodes take `messages`");
  if (keys.silent && !(is_request && request.shape == "lose-reply"))
    return invalid_argument("only request lose-reply takes `silent`");
  if (keys.reply && !(is_request && request.shape == "delay"))
    return invalid_argument("only request delay takes `reply`");
  if (!has_only(keys.method, 'A', 'Z'))
    return invalid_argument(fmt::format("method is '{}'. Write one method in capitals, such as POST",
                                        terminal_text(keys.method)));
  if (!keys.path.empty() && (keys.path.find_first_of("/*") != 0 || keys.path.find('?') != std::string::npos ||
                             !has_only(keys.path, '!', '~')))
    return invalid_argument(
        fmt::format("path is '{}'. Write it as it is sent, without a host or a query, as in /orders/*",
                    terminal_text(keys.path)));
  for (const std::string& name : keys.names) {
    if (name.empty() || name.find_first_of(":/,") != std::string::npos || !has_only(name, '!', '~'))
      return invalid_argument(fmt::format(
          "names has '{}'. Write a list of host names, as in [db, \"*.example.com\"]", terminal_text(name)));
  }
  return {};
}

}  // namespace ordeal
