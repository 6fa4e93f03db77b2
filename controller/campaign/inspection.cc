#include "controller/campaign/inspection.h"

#include "controller/campaign/finish.h"
#include "controller/env/namespaces.h"
#include "controller/plan/protocol_rules.h"
#include "controller/report/encode.h"
#include "controller/report/node_names.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <utility>

namespace ordeal::campaign {
namespace {

void tell_components(const Plan& plan, const env::Cluster& cluster, Observer& observer) {
  const std::vector<std::string>& names = plan.system.node_names;
  const std::vector<NodeId> entries = entry_nodes(plan);
  const auto port = plan.system.options.find("port");
  std::vector<std::string> labels;
  for (const env::Endpoint& endpoint : cluster.endpoints()) {
    const bool has_port = port != plan.system.options.end() && std::ranges::count(entries, endpoint.node) > 0;
    labels.push_back(fmt::format("{} at {}{}", report::with_node_names(node_name(endpoint.node), names),
                                 endpoint.host(), has_port ? ":" + port->second : ""));
  }
  const std::size_t width = std::ranges::max(labels, {}, &std::string::size).size();
  for (std::size_t i = 0; i < labels.size(); ++i)
    observer.note(NoteKind::kCommand,
                  fmt::format("  {:<{}}  {}", labels[i], width,
                              report::command_words(cluster.shell_command(cluster.endpoints()[i].node))));
}

}  // namespace

void offer_inspection(const Plan& plan, report::ReportInput evidence, env::Cluster& cluster,
                      Observer& observer, const std::function<void()>& keep_alive) {
  constexpr int kPollMs = 200;
  if (env::interrupts() > 0) return;
  verdict::Decision decision = decide_run(&plan, evidence);
  if (decision.verdict != report::RunVerdict::kInvalid)
    return observer.note(NoteKind::kSetup, "no round has failed, so there is nothing to inspect");
  const Result<RunResult> result = finish_run(std::move(evidence), std::move(decision), {.plan = &plan});
  if (result.ok()) observer.note(NoteKind::kSetup, result->verdict.headline.text);
  observer.note(NoteKind::kSetup,
                "The copy is still up, and no fault is active. To open a shell in a component:");
  tell_components(plan, cluster, observer);
  observer.note(NoteKind::kSetup, "Press Ctrl-C to remove the copy and get the verdict.");
  while (env::interrupts() == 0) {
    // Ignored: the user may stop or restart components now. The call keeps their logs coming.
    static_cast<void>(cluster.deaths());
    keep_alive();
    ::poll(nullptr, 0, kPollMs);
  }
}

}  // namespace ordeal::campaign
