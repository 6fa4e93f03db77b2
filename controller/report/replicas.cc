#include "controller/report/replicas.h"

#include "controller/report/encode.h"
#include "controller/svg/svg.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace ordeal::report {
namespace {

constexpr std::int64_t kLagColumns = 500;  ///< of two pixels
constexpr std::size_t kLagLeft = 40;
constexpr std::size_t kReplicasListedMax = 9;  ///< more do not fit into a table
constexpr std::size_t kComparisonsMax = 30;
constexpr std::size_t kKeysComparedMax = 12;

using ReplicaPair = std::array<std::size_t, 2>;

std::string name_at(std::size_t index) {
  return node_name(NodeId(static_cast<std::uint32_t>(index + 1)));
}

/// The height of a replica's lane. Many replicas share the first screen.
std::size_t lag_lane(const ReplicaLog& log) {
  return std::clamp<std::size_t>(260 / std::max<std::size_t>(log.samples.size(), 1), 14, 44);
}

// --- How far each was behind ------------------------------------------------------------------------------

std::uint64_t updates_at(const ReplicaLog& log, std::size_t node, std::size_t origin, Duration at) {
  const ReplicaSample* sample = log.known(node, at);
  return sample == nullptr ? 0 : sample->updates[origin];
}

std::uint64_t lag_at(const ReplicaLog& log, std::size_t node, Duration at) {
  std::uint64_t lag = 0;
  for (std::size_t origin = 0; origin < log.samples.size(); ++origin) {
    const std::uint64_t made = updates_at(log, origin, origin, at);
    lag += made - std::min(made, updates_at(log, node, origin, at));
  }
  return lag;
}

/// Faults, moments of convergence and the axis.
std::string lag_background(const ReplicaLog& log, Duration end) {
  const std::size_t height = log.samples.size() * lag_lane(log);
  const auto x = [end](Duration at) { return kLagLeft + 2.0 * kLagColumns * at.seconds() / end.seconds(); };
  std::string svg;
  for (const Heal& heal : log.heals) {
    svg += svg::rect(x(heal.struck), 0, x(heal.healed) - x(heal.struck), height);
    const auto time = log.converged(heal);
    if (time && !(heal.last && log.dissenters()))
      svg += svg::path(fmt::format("M{:.1f} 0v{}", x(heal.healed + *time), height), {"converged"});
  }
  const Duration step = seconds(end.ms() / 10'000 + 1);
  for (Duration at; at <= end; at = at + step)
    svg += svg::text(x(at), height + 18, fmt::format("{:.0f} s", at.seconds()));
  return svg;
}

Html lag_figure(const ReplicaLog& log, Duration end) {
  std::vector<std::vector<std::uint64_t>> lags(log.samples.size());
  std::uint64_t most = 1;
  for (std::size_t node = 0; node < lags.size(); ++node) {
    for (std::int64_t column = 0; column <= kLagColumns; ++column)
      most = std::max(most, lags[node].emplace_back(lag_at(log, node, end / kLagColumns * column)));
  }
  std::string svg = lag_background(log, end);
  for (std::size_t node = 0; node < lags.size(); ++node) {
    const std::size_t base = (node + 1) * lag_lane(log);
    std::string steps = fmt::format("M{} {}", kLagLeft, base);
    for (const std::uint64_t lag : lags[node])
      steps += fmt::format("V{}h2", base - lag * (lag_lane(log) - 6) / most);
    svg += svg::text(16, base - 4, name_at(node)) + svg::path(fmt::format("{}V{}z", steps, base), {"lag"});
  }
  return markup(
      R"(<div class="scroll" tabindex="0" role="group" aria-label="Lag of each replica">{}</div>)"
      R"(<p class="caption">Each row shows how many updates a replica was missing. The full height is {}. )"
      R"(Shaded areas are faults. A dashed line marks when the replicas converged.</p>)",
      Html::trusted(svg::picture(1070, lags.size() * lag_lane(log) + 26,
                                 "Updates that each replica was missing over time", svg, {"lags"},
                                 /*scales=*/true)),
      count_words(most, "update", "updates"));
}

Html convergence_sentence(const ReplicaLog& log) {
  if (const auto pair = log.dissenters())
    return markup(R"(<p class="bad">{} and {} still differed at the end of the run.</p>)",
                  name_at(pair->first), name_at(pair->second));
  std::size_t converged = 0;
  Duration longest;
  for (const Heal& heal : log.heals) {
    const auto time = log.converged(heal);
    if (!time) continue;
    ++converged;
    longest = std::max(longest, *time);
  }
  if (converged == 0) return markup("<p>The replicas were not seen to converge after any heal.</p>");
  return markup("<p>The replicas converged after {} of {}, within {} ms.</p>", converged,
                count_words(log.heals.size(), "heal", "heals"), count_words(longest.ms()));
}

Html heals_table(const ReplicaLog& log) {
  Cells heads{"Healed", "Converged after"};
  const bool each_replica = log.samples.size() <= kReplicasListedMax;
  for (std::size_t node = 0; each_replica && node < log.samples.size(); ++node)
    heads.push_back(name_at(node));
  const auto words = [](std::optional<Duration> time) {
    return time ? markup("{} ms", count_words(time->ms())) : markup(R"(<span class="bad">not seen</span>)");
  };
  std::vector<Cells> rows;
  for (const Heal& heal : log.heals) {
    const auto time = log.converged(heal);
    Html all = words(time);
    if (time && heal.healed + *time > heal.calm_until)
      all += markup(" <small>(after the fault-free period ended)</small>");
    if (time && heal.last && log.dissenters()) all = markup(R"(<span class="bad">states differ</span>)");
    rows.push_back({moment_words(heal.healed) + (heal.last ? " (final)" : ""), all});
    if (!each_replica) continue;
    for (const auto& each : log.caught_up(heal)) rows.back().push_back(words(each));
  }
  return cards_table(
      "The time from each heal until the replicas had every earlier update. Nodes are polled every 150 ms, "
      "so these are upper bounds.",
      heads, rows);
}

// --- Two side by side -------------------------------------------------------------------------------------

struct Apart {
  ReplicaPair nodes{};
  Duration at;
  std::uint64_t updates = 0;  ///< that only one of the two has
};

Apart furthest_apart(const ReplicaLog& log, const Heal& heal) {
  constexpr std::int64_t kLooks = 20;
  Apart furthest;
  for (std::int64_t look = 1; look <= kLooks; ++look) {
    const Duration at = heal.struck + (heal.healed - heal.struck) / kLooks * look;
    for (std::size_t b = 1; b < log.samples.size(); ++b) {
      for (std::size_t a = 0; a < b; ++a) {
        Apart apart{{a, b}, at};
        for (std::size_t origin = 0; origin < log.samples.size(); ++origin) {
          const auto [less, more] =
              std::minmax({updates_at(log, a, origin, at), updates_at(log, b, origin, at)});
          apart.updates += more - less;
        }
        if (apart.updates > furthest.updates) furthest = apart;
      }
    }
  }
  return furthest;
}

struct LastRead {
  std::optional<Value> value;
  Duration at;
};

/// By key, what clients last read at each of the two within that time.
std::map<Value, std::array<LastRead, 2>> last_reads(const HistoryTable& history, ReplicaPair nodes,
                                                    Duration from, Duration to) {
  std::map<Value, std::array<LastRead, 2>> reads;
  for (std::size_t i = first_event_from(history, from); i < history.size() && history.time(i) <= to; ++i) {
    const Op op = history.op(i);
    const std::size_t side = op.node.value() == nodes[0] + 1 ? 0 : 1;
    if (op.type != OpType::kOk || op.node.value() != nodes[side] + 1) continue;
    if (op.f == "read") reads[op.key][side] = {op.value, op.time};
    if (op.f != "txn" || op.value.as_list() == nullptr) continue;
    for (const Value& step : *op.value.as_list()) {
      const Value::List* parts = step.as_list();
      if (parts != nullptr && parts->size() == 3 && parts->front() == Value("r"))
        reads[(*parts)[1]][side] = {parts->back(), op.time};
    }
  }
  return reads;
}

/// Of two sets only what the other lacks.
Html read_beside(const LastRead& read, const LastRead& other) {
  Value shown = *read.value;
  std::string rest;
  if (const Value::List* others = other.value->as_list(); others != nullptr && shown.as_list() != nullptr) {
    const std::set<Value> there(others->begin(), others->end());
    const auto common =
        std::erase_if(*shown.as_list(), [&](const Value& each) { return there.contains(each); });
    rest = fmt::format("and {} in common, ", count_words(common));
  }
  return markup("<code>{}</code> <small>{}at {}</small>", value_words(shown), rest, moment_words(read.at));
}

Html side_by_side(const ReplicaLog& log, const HistoryTable& history, const Apart& apart, Duration from) {
  std::vector<Cells> rows;
  for (std::size_t origin = 0; origin < log.samples.size(); ++origin) {
    const bool same = updates_at(log, apart.nodes[0], origin, apart.at) ==
                      updates_at(log, apart.nodes[1], origin, apart.at);
    if (same && log.samples.size() > kReplicasListedMax) continue;
    rows.push_back({"updates made by " + name_at(origin)});
    for (const std::size_t node : apart.nodes)
      rows.back().push_back(count_words(updates_at(log, node, origin, apart.at)));
  }
  rows.push_back({"state"});
  for (const std::size_t node : apart.nodes) {
    const ReplicaSample* sample = log.known(node, apart.at);
    rows.back().push_back(sample == nullptr
                              ? Html()
                              : markup("<code>{:016x}</code> <small>{} live entries, {} stored</small>",
                                       sample->digest, count_words(sample->live), count_words(sample->held)));
  }
  std::size_t keys = 0;
  for (const auto& [key, reads] : last_reads(history, apart.nodes, from, apart.at)) {
    if (!reads[0].value || !reads[1].value || *reads[0].value == *reads[1].value) continue;
    if (++keys > kKeysComparedMax) continue;
    rows.push_back({markup("<code>{}</code>", value_words(key)), read_beside(reads[0], reads[1]),
                    read_beside(reads[1], reads[0])});
  }
  return cards_table(fmt::format("The state of both replicas, and {} of {} whose last reads differed",
                                 std::min(keys, kKeysComparedMax), count_words(keys, "key", "keys")),
                     {"Item", name_at(apart.nodes[0]), name_at(apart.nodes[1])}, rows);
}

/// A difference that stayed comes first, then the widest.
Html comparisons(const ReplicaLog& log, const HistoryTable& history) {
  Html html;
  const auto add = [&](const Apart& apart, Duration from, std::string_view when) {
    html += markup("<details{}><summary>{} and {} {}</summary>{}</details>", html.empty() ? " open" : "",
                   name_at(apart.nodes[0]), name_at(apart.nodes[1]), when,
                   side_by_side(log, history, apart, from));
  };
  if (const auto pair = log.dissenters())
    add({{pair->first, pair->second}, last_time(history)},
        log.allowed ? log.heals.back().calm_until : Duration(), "when the run ended");
  std::vector<std::pair<Apart, Duration>> widest;
  for (const Heal& heal : log.heals) {
    const Apart apart = furthest_apart(log, heal);
    if (apart.updates > 0 && heal.struck < heal.healed) widest.emplace_back(apart, heal.struck);
  }
  std::stable_sort(widest.begin(), widest.end(),
                   [](const auto& a, const auto& b) { return a.first.updates > b.first.updates; });
  widest.resize(std::min(widest.size(), kComparisonsMax));
  for (const auto& [apart, from] : widest)
    add(apart, from,
        fmt::format("at {}, {} apart", moment_words(apart.at),
                    count_words(apart.updates, "update", "updates")));
  return html.empty() ? html : markup("<h3>The replicas that differed most</h3>{}", html);
}

}  // namespace

SectionContent replicas_section(const ReplicaLog* log, const HistoryTable& history) {
  if (log == nullptr || history.empty()) return {};
  return {"Convergence", convergence_sentence(*log) +
                             lag_figure(*log, std::max(last_time(history), seconds(1))) + heals_table(*log) +
                             comparisons(*log, history)};
}

}  // namespace ordeal::report
