// Registers with read and write quorums.

#include "node/protocols/rows.h"
#include "node/quorum/message.h"
#include "node/quorum/plants.h"
#include "node/quorum/quorum.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 5> kQuorumSettings = {{
    {"read-quorum", Kind::kCount, "0", "take the newest value of this many nodes, or of a majority if 0",
     "nodes", 0, 64},
    {"write-quorum", Kind::kCount, "0", "wait until this many nodes have stored a value, or a majority if 0",
     "nodes", 0, 64},
    {"stamps", Kind::kWord, "ask",
     "order writes by asking a read quorum (ask), or by the time of day (clock)", "ask, clock"},
    {"commit-wait", Kind::kDuration, "0ms",
     "with stamps from the clock, let no client hear of a write until it is this old"},
    {.name = "retry-every",
     .kind = Kind::kDuration,
     .usual = "100ms",
     .help = "send a message again after this long without an answer",
     .periodic = true},
}};

constexpr std::array<CoveragePoint, 3> kQuorumPoints = {{
    {"stamp-chosen", "write got its stamp"},
    {"copy-stored", "replica stored a newer copy"},
    {"read-repair", "read stored the value that it found"},
}};

quorum::Config quorum_config(const CoreConfig& core) {
  const SettingReader settings(kQuorumSettings, core.settings);
  const auto size = [&](std::string_view name) {
    return settings.count(name) == 0 ? core.voters.size() / 2 + 1 : settings.count(name);
  };
  return {.self = core.self,
          .nodes = core.voters,
          .read_quorum = size("read-quorum"),
          .write_quorum = size("write-quorum"),
          .clock_stamps = settings.text("stamps") == "clock",
          .commit_wait = settings.duration("commit-wait"),
          .retry_every = settings.duration("retry-every"),
          .request_timeout = core.request_timeout,
          .plants = core.plants};
}

std::optional<RefusedSetting> refuse_settings(const CoreConfig& core) {
  const quorum::Config config = quorum_config(core);
  for (const auto& [name, size] :
       {std::pair{"read-quorum", config.read_quorum}, {"write-quorum", config.write_quorum}}) {
    if (size <= core.voters.size()) continue;
    return RefusedSetting{
        name, fmt::format("is {}; allowed: 0 to {}, the number of nodes", size, core.voters.size())};
  }
  if (config.commit_wait >= config.request_timeout && config.commit_wait > Duration())
    return RefusedSetting{
        "commit-wait",
        fmt::format("is not below request-timeout {}, so no write would be answered. Raise request-timeout",
                    to_text(config.request_timeout))};
  if (config.clock_stamps || config.commit_wait == Duration()) return std::nullopt;
  return RefusedSetting{"commit-wait", "applies only to stamps from the clock. Set stamps to clock"};
}

Result<std::unique_ptr<Protocol>> make_core(const CoreConfig& core, const StoreView& store,
                                            LogIndex /*applied*/, Now /*now*/, Rng& rng) {
  if (const auto refused = refuse_settings(core); refused && !core.voters.empty())
    return invalid_argument(fmt::format("{}: {}", refused->name, refused->why));
  return quorum::make_quorum(quorum_config(core), store, rng);
}

Endurance endurance_of(const CoreConfig& core) {
  const quorum::Config config = quorum_config(core);
  return {.patience = config.retry_every * 5 + config.commit_wait,
          .clock_offset_max = config.clock_stamps ? std::optional(config.commit_wait) : std::nullopt,
          .nodes_needed = static_cast<std::uint32_t>(std::max(config.read_quorum, config.write_quorum)),
          .request_syncs = 4};
}

std::optional<MessageWords> read_message(std::string_view payload) {
  const auto message = quorum::decode_message(payload);
  if (!message) return std::nullopt;
  const std::string_view kind = to_text(message->kind);
  std::string text = fmt::format("operation {}", message->number);
  if (const quorum::Stamp& stamp = message->copy.stamp; stamp != quorum::Stamp())
    text += fmt::format(", stamp {} of {}", stamp.counter, node_name(stamp.writer));
  return MessageWords{kind, fmt::format("{} {}", kind, message->number), std::move(text)};
}

std::optional<std::string> waives_promise(const CoreConfig& core, std::string_view /*checker*/) {
  const quorum::Config config = quorum_config(core);
  if (config.read_quorum + config.write_quorum <= core.voters.size())
    return fmt::format("a read quorum of {} and a write quorum of {} need not overlap among {} nodes",
                       config.read_quorum, config.write_quorum, core.voters.size());
  return std::nullopt;
}

RandomSetup random_setup(Rng& rng, std::uint32_t nodes, std::string_view /*workload*/) {
  RandomSetup setup;
  setup.settings["retry-every"] = fmt::format("{}ms", rng.between(30, 200));
  // A node must sometimes give up before its client does, or nobody would hear what it says then.
  if (rng.chance(1, 3)) setup.settings["request-timeout"] = fmt::format("{}ms", rng.between(300, 1000));
  if (Rng clocks = rng.split("stamps"); clocks.chance(1, 5)) {
    setup.settings["stamps"] = "clock";
    setup.settings["commit-wait"] = fmt::format("{}ms", clocks.between(0, 100));
  }
  if (rng.chance(1, 2)) return setup;
  const std::int64_t read = rng.between(1, nodes);
  setup.settings["read-quorum"] = fmt::format("{}", read);
  setup.settings["write-quorum"] = fmt::format("{}", nodes + 1 - read);
  return setup;
}

}  // namespace

const ProtocolRow& quorum_row() {
  static const ProtocolRow row = {
      .name = "quorum",
      .text =
          "registers without a leader: each read and each write goes to a quorum (Attiya, Bar-Noy and Dolev, "
          "1995)",
      .promise =
          "each key is linearizable if the quorums overlap (with stamps from the clock, only while clocks "
          "differ by at most commit-wait); available while both "
          "quorums can be reached",
      .workload = "register",
      .model = "linearizable",
      .powers = {.majority = true, .sessions = false, .transactions = false, .versions = false},
      .settings = kQuorumSettings,
      .plants = quorum::plants(),
      .coverage = kQuorumPoints,
      .message_kinds = quorum::kKindNames,
      .make = make_core,
      .endurance = endurance_of,
      .read_message = read_message,
      .refuse_settings = refuse_settings,
      .waives_promise = waives_promise,
      .random_setup = random_setup,
  };
  return row;
}

}  // namespace ordeal
