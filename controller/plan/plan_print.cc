#include "controller/plan/limit_rules.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/plan/plan.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/sim_section.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/catalog.h"
#include "workloads/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {
namespace {

std::string list(const std::vector<std::string>& items) {
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string range(Duration low, Duration high) {
  return fmt::format("[{}, {}]", print_duration(low), print_duration(high));
}

/// ", KEY: TEXT" in a map on one line. Nothing if the text is empty.
std::string text_key(std::string_view key, const std::string& text) {
  return text.empty() ? "" : fmt::format(", {}: {}", key, quoted_yaml(text));
}

std::string texts_key(std::string_view key, std::vector<std::string> texts) {
  std::ranges::transform(texts, texts.begin(), quoted_yaml);
  return texts.empty() ? "" : fmt::format(", {}: {}", key, list(texts));
}

std::string next_release_keys(const NextRelease& next) {
  std::string text = text_key("chart", next.chart) + texts_key("manifests", next.manifests) +
                     texts_key("values", next.values);
  std::vector<std::string> settings;
  for (const auto& [name, value] : next.settings)
    settings.push_back(quoted_yaml(name) + ": " + quoted_yaml(value));
  return settings.empty() ? text : fmt::format("{}, set: {{{}}}", text, fmt::join(settings, ", "));
}

std::string fault_and_target(const FaultRequest& request) {
  std::string text = "fault: " + request.fault;
  if (!request.shape.empty()) text += ", shape: " + request.shape;
  text += text_key("target", request.target) + text_key("to", request.to);
  if (request.reject) text += ", reject: true";
  if (request.hosts) text += request.hosts->empty() ? ", hosts: []" : texts_key("hosts", *request.hosts);
  text += text_key("role", request.role) + texts_key("files", request.files);
  if (request.lasting) text += ", lasting: true";
  const MessageKeys& keys = request.messages;
  text += text_key("method", keys.method) + text_key("path", keys.path) + texts_key("names", keys.names);
  if (!keys.kinds.empty()) text += ", messages: " + list(keys.kinds);
  if (keys.silent) text += ", silent: true";
  if (keys.reply) text += ", reply: true";
  return text + next_release_keys(request.next);
}

std::string magnitudes(const FaultRequest& request) {
  std::string text;
  for (const Figure& figure : all_figures()) {
    const auto given = request.figures.find(figure.key);
    if (given == request.figures.end()) continue;
    text += fmt::format(", {}: {}", figure.key, print_figure(figure, given->second));
  }
  return text;
}

std::string event_line(const FaultEvent& event) {
  std::string line =
      fmt::format("    - {{{}at: {}", event.round > 0 ? fmt::format("round: {}, ", event.round) : "",
                  print_duration(event.at));
  if (event.trigger) {
    line += fmt::format(", when: {}", event.trigger->name());
    const FilePoint& point = event.trigger->point;
    if (!point.call.empty()) line += ", call: " + point.call;
    line += text_key("file", point.file) + text_key("follows", point.follows);
    const NetPoint& send = event.trigger->send;
    line += text_key("peer", send.peer) + text_key("begins", send.begins);
    if (send.unsynced) line += ", unsynced: true";
    if (event.trigger->within) line += ", within: " + print_duration(*event.trigger->within);
    if (event.trigger->skips) line += ", skip: true";
    if (event.races) line += ", race: true";
    line += text_key("node", event.trigger->node);
    line += fmt::format(", count: {}, after: {}", event.trigger->count, print_duration(event.trigger->after));
  }
  line += fmt::format(", for: {}, {}", print_duration(event.length), fault_and_target(event.request));
  if (event.every) line += ", every: " + print_duration(*event.every);
  if (event.rolling) line += ", rolling: " + print_duration(*event.rolling);
  return line + magnitudes(event.request) + "}\n";
}

/// A model may have options in JSON.
std::string model_text(const std::string& model) {
  return model.find(':') == std::string::npos ? model : quoted_yaml(model);
}

std::string workload_part(const Plan& plan) {
  const WorkloadKind* kind = has_own_workload(plan) ? nullptr : find_workload(plan.workload.name);
  return fmt::format("workload:\n  name: {}\n{}{}", plan.workload.name,
                     kind == nullptr ? "" : kind->print(plan.workload),
                     plan.model.empty() ? "" : fmt::format("model: {}\n", model_text(plan.model)));
}

std::string load_and_client_parts(const LoadPlan& load, const ClientPlan& client) {
  return fmt::format(
      "load:\n"
      "  mode: {}\n"
      "  concurrency: {}\n"
      "  rate: {}\n"
      "client:\n"
      "  operation_timeout: {}\n"
      "  attempt_timeout: {}\n"
      "  retry: {}\n"
      "  sticky: {}\n"
      "  tokens: {}\n",
      load.open ? "open" : "closed", load.concurrency, load.rate, print_duration(client.operation_timeout),
      print_duration(client.attempt_timeout), client.retry, client.sticky, client.tokens);
}

/// Only the keys that are used, because a policy is off unless its key is there.
std::string policy_part(const ClientPolicy& policy) {
  std::string out;
  if (policy.attempts) out += fmt::format("  attempts: {}\n", *policy.attempts);
  if (const auto& backoff = policy.backoff) {
    out +=
        fmt::format("  backoff: {{first: {}, most: {}, jitter: {}}}\n", print_duration(backoff->first),
                    print_duration(backoff->most), kJitterNames[static_cast<std::size_t>(backoff->jitter)]);
  }
  if (policy.budget) out += fmt::format("  budget: {}%\n", *policy.budget);
  if (const auto& breaker = policy.breaker) {
    out += fmt::format("  breaker: {{per: {}, failures: {}, of: {}, open: {}{}}}\n",
                       breaker->per_node ? "node" : "all", breaker->failures, breaker->of,
                       print_duration(breaker->open), breaker->reroute ? ", reroute: true" : "");
  }
  if (policy.open_max) out += fmt::format("  open_max: {}\n", *policy.open_max);
  if (policy.balance)
    out += fmt::format("  balance: {}\n", kBalanceNames[static_cast<std::size_t>(*policy.balance)]);
  if (policy.view)
    out += fmt::format("  view: {{groups: {}, age: {}}}\n", policy.view->groups,
                       print_duration(policy.view->age));
  std::vector<std::string> names(policy.nodes.size());
  std::transform(policy.nodes.begin(), policy.nodes.end(), names.begin(), node_name);
  if (!names.empty()) out += fmt::format("  nodes: \"{}\"\n", fmt::join(names, ","));
  if (!policy.sessions) out += "  sessions: false\n";
  return out;
}

std::string shapes_text(const RandomFaults& random) {
  if (random.other_shapes.empty()) return list(random.shapes);
  std::string text = "{partition: " + list(random.shapes);
  for (auto [kind, shapes] : random.other_shapes) {
    std::ranges::replace(shapes, std::string(), std::string(kPlainShape));
    text += fmt::format(", {}: {}", kind, list(shapes));
  }
  return text + "}";
}

/// Each key that could get another default is stated, so that the plan keeps its schedule.
std::string random_rounds_part(const Plan& plan, const RandomFaults& random) {
  std::string out;
  if (random.in_rounds || can_play_random_rounds(plan))
    out += fmt::format("    rounds: {}\n", random.in_rounds);
  if (random.follows_dependencies)
    out += fmt::format("    dependencies: true\n    outage: {}\n    overtime: {}\n",
                       print_duration(random.outage), random.overtime);
  return out;
}

std::string faults_part(const Plan& plan) {
  if (!has_faults(plan)) return "faults: {}\n";
  std::string out = plan.packets_by_tc ? "faults:\n  packets: tc\n" : "faults:\n";
  if (!plan.standing_faults.empty()) out += "  standing:\n";
  for (const FaultRequest& request : plan.standing_faults)
    out += fmt::format("    - {{{}{}}}\n", fault_and_target(request), magnitudes(request));
  if (plan.random_faults) {
    const RandomFaults& random = *plan.random_faults;
    out += fmt::format(
        "  random:\n"
        "    kinds: {}\n"
        "    shapes: {}\n"
        "    targets: {}\n"
        "    gap: {}\n"
        "    duration: {}\n",
        list(random.kinds), shapes_text(random), list(random.targets), range(random.gap_min, random.gap_max),
        range(random.duration_min, random.duration_max));
    if (random.overlap != 1) out += fmt::format("    overlap: {}\n", random.overlap);
    out += random_rounds_part(plan, random);
    if (!random.role.empty()) out += fmt::format("    role: {}\n", quoted_yaml(random.role));
    for (auto [key, names] : {std::pair("only", random.only), std::pair("skip", random.skip)}) {
      std::ranges::transform(names, names.begin(), quoted_yaml);
      if (!names.empty()) out += fmt::format("    {}: {}\n", key, list(names));
    }
  }
  if (plan.rounds_repeat != 1 && (!plan.fault_events.empty() || deals_rounds(plan)))
    out += fmt::format("  repeat: {}\n", plan.rounds_repeat);
  if (!plan.fault_events.empty()) out += "  events:\n";
  for (const FaultEvent& event : plan.fault_events) out += event_line(event);
  return out;
}

/// Nothing when the nodes are ours.
std::string system_part(const Plan& plan) {
  if (!system_kind(plan).has_folder) return {};
  const SystemPlan& system = plan.system;
  std::string out = fmt::format("system:\n  folder: {}\n", quoted_yaml(system.folder));
  if (!system.level.empty()) out += fmt::format("  {}: {}\n", kSystemPromise, model_text(system.level));
  for (const auto& [name, value] : system.options) out += fmt::format("  {}: {}\n", name, quoted_yaml(value));
  return out;
}

std::string lock_part(const LockPlan& lock) {
  return fmt::format("lock: {{ttl: {}, fencing: {}, work: {}, server_timeout: {}, retry_delay: {}}}\n",
                     print_duration(lock.ttl), kFencingNames[static_cast<std::size_t>(lock.fencing)],
                     print_duration(lock.work), print_duration(lock.server_timeout),
                     print_duration(lock.retry_delay));
}

std::string races_part(RacesPlan races) {
  for (std::vector<std::string>* names : {&races.only, &races.skip})
    std::ranges::transform(*names, names->begin(), quoted_yaml);
  return fmt::format("races: {{only: {}, skip: {}}}\n", list(races.only), list(races.skip));
}

std::string node_part(const Plan& plan) {
  if (plan.node_flags.empty()) return "node: {}\n";
  std::string out = "node:\n";
  for (const auto& [name, value] : plan.node_flags)
    out += fmt::format("  {}: {}\n", name, quoted_yaml(value));
  return out;
}

std::string sim_part(const SimPlan& sim, bool with_offset) {
  return fmt::format(
      "sim: {{delay: {}, delays: {}, slow: {}, slow_max: {}, loss: {}, duplicates: {}, overtaking: {}, "
      "bandwidth: {}, "
      "kept_by_cuts: {}, sync: {}, client_delay: {}, client_loss: {}{}}}\n",
      range(sim.delay_min, sim.delay_max), sim.exponential ? "exponential" : "uniform", sim.slow,
      print_duration(sim.slow_max), sim.loss, sim.duplicates, sim.overtaking, sim.bandwidth, sim.kept_by_cuts,
      range(sim.sync_min, sim.sync_max), range(sim.client_delay_min, sim.client_delay_max), sim.client_loss,
      with_offset ? ", clock_offset: " + print_duration(sim.clock_offset_max) : "");
}

}  // namespace

std::string print_sim_section(const SimPlan& sim) {
  return sim_part(sim, /*with_offset=*/true);
}

std::string print_plan(const Plan& plan) {
  std::string out =
      fmt::format("version: 1\nname: {}\nprotocol: {}\nnodes: {}\ntime_limit: {}\nstop_at_violation: {}\n",
                  quoted_yaml(plan.name), plan.protocol, plan.nodes, print_duration(plan.time_limit),
                  plan.stop_at_violation);
  if (plan.spares > 0) out += fmt::format("spares: {}\n", plan.spares);
  if (plan.seed) out += fmt::format("seed: {}\n", *plan.seed);
  for (std::size_t i = 0; i < plan.system.node_names.size(); ++i)
    out += fmt::format("# n{} is {}\n", i + 1, plan.system.node_names[i]);
  out += system_part(plan);
  out += plan.maelstrom ? print_maelstrom_section(plan) : workload_part(plan);
  out += load_and_client_parts(plan.load, plan.client);
  out += policy_part(plan.client.policy);
  if (uses_locks(plan)) out += lock_part(plan.lock);
  out += faults_part(plan);
  if (plan.races != RacesPlan()) out += races_part(plan.races);
  out += node_part(plan);
  // A plan for real machines need not speak of the simulator.
  if (plan.sim != SimPlan())
    out += sim_part(plan.sim, plan.sim.clock_offset_max != SimPlan().clock_offset_max);
  out += fmt::format("plants: {}\nexpect: {{operations: {}, faults: {}, recovery: {}{}{}{}{}{}{}}}\n",
                     list(plan.plants), plan.expect_operations, plan.expect_faults,
                     print_duration(plan.expect_recovery),
                     plan.expect_every_node ? fmt::format(", every_node: {}", *plan.expect_every_node) : "",
                     plan.expect_drain ? ", drain: true" : "",
                     plan.expect_served > 0 ? fmt::format(", served: {:g}%", plan.expect_served / 10.0) : "",
                     plan.expect_lossless ? fmt::format(", lossless: {}", *plan.expect_lossless) : "",
                     plan.expect_restarts.empty() ? "" : ", restarts: " + list(plan.expect_restarts),
                     print_limits(plan.expect_limits));
  return out;
}

}  // namespace ordeal
