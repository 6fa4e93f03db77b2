// All that the rest of Ordeal knows of the replicated data types.

#include "node/crdt/crdt.h"
#include "node/crdt/invariants.h"
#include "node/crdt/message.h"
#include "node/crdt/plants.h"
#include "node/crdt/view.h"
#include "node/protocols/rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 8> kCrdtSettings = {{
    {"registers", Kind::kWord, "last-writer",
     "resolve concurrent writes by keeping the last one (last-writer) or all of them (siblings)",
     "last-writer, siblings"},
    {.name = "heartbeat",
     .kind = Kind::kDuration,
     .usual = "100ms",
     .help = "send the version vector to peers at this interval",
     .periodic = true},
    {"push-interval", Kind::kDuration, "10ms", "under load, send new updates in batches at this interval"},
    {"catch-up", Kind::kDuration, "300ms",
     "let a request wait this long for updates that its client saw on another node"},
    {"clock-ahead-max", Kind::kDuration, "10m",
     "delay an update whose timestamp is more than this far ahead of the local clock"},
    {"snapshot-keep", Kind::kCount, "10000", "retain this many updates of each node for peers that lag",
     "updates"},
    {"snapshot-chunk-bytes", Kind::kCount, "262144", "send the full state in chunks of this many bytes",
     "bytes", 1, kMessageBytesMax},
    {"append-bytes-max", Kind::kCount, "1048576",
     "limit the updates in one message to this many bytes (a single larger update is still sent)", "bytes", 1,
     kMessageBytesMax},
}};

crdt::CrdtConfig crdt_config(const CoreConfig& core) {
  const SettingReader settings(kCrdtSettings, core.settings);
  crdt::CrdtConfig config;
  config.self = core.self;
  config.nodes = core.voters;
  config.damaged = core.damaged;
  config.last_writer_wins = settings.text("registers") == "last-writer";
  config.heartbeat = settings.duration("heartbeat");
  config.push_interval = settings.duration("push-interval");
  config.catch_up = settings.duration("catch-up");
  config.clock_ahead_max = settings.duration("clock-ahead-max");
  config.keep = settings.count("snapshot-keep");
  config.chunk_bytes = static_cast<std::uint32_t>(settings.count("snapshot-chunk-bytes"));
  config.message_bytes_max = settings.count("append-bytes-max");
  config.plants = core.plants;
  return config;
}

Result<std::unique_ptr<Protocol>> make_crdt_core(const CoreConfig& core, const StoreView& store,
                                                 LogIndex /*applied*/, Now now, Rng& rng) {
  return crdt::make_crdt(crdt_config(core), store, now, rng);
}

/// Who lacks updates says so with two digests, and may get them at the third.
Endurance endurance_of_crdt(const CoreConfig& core) {
  return {.patience = std::max(crdt_config(core).heartbeat * 4, milliseconds(100))};
}

/// The label is the first change. The text has the first few, each with its update.
MessageWords read_updates(const crdt::Message& message, const crdt::Deltas& deltas) {
  constexpr std::size_t kChangesMax = 8;
  MessageWords words{.kind = crdt::kind_name(message),
                     .label = crdt::to_text(message),
                     .text = crdt::to_text(message),
                     .subject = MessageWords::Subject::kReplication};
  std::size_t count = 0;
  for (const crdt::Delta& delta : deltas.deltas) {
    for (const crdt::Change& change : delta.changes) {
      if (++count > kChangesMax) continue;
      const std::string text = crdt::change_text(change);
      if (count == 1) words.label = text;
      words.text +=
          deltas.deltas.size() == 1 ? "; " + text : fmt::format("; {}: {}", to_text(delta.dot), text);
    }
  }
  if (count > 1) words.label += fmt::format(" and {} more", count - 1);
  if (count > kChangesMax) words.text += fmt::format("; and {} more", count - kChangesMax);
  return words;
}

std::optional<MessageWords> read_crdt_message(std::string_view payload) {
  const auto message = crdt::decode_message(payload);
  if (!message) return std::nullopt;
  const std::string_view kind = crdt::kind_name(*message);
  using Subject = MessageWords::Subject;
  if (const auto* deltas = std::get_if<crdt::Deltas>(&*message)) return read_updates(*message, *deltas);
  return MessageWords{kind, std::string(kind), crdt::to_text(*message), std::nullopt,
                      kind == "digest" ? Subject::kSignOfLife : Subject::kOther};
}

constexpr std::array<CoveragePoint, 5> kCrdtCoverage = {{
    {"update-waited", "update arrived before its dependencies"},
    {"sent-again", "lost updates resent"},
    {"request-waited", "request waited for updates that its client saw elsewhere"},
    {"state-sent", "lagging node needed the full state"},
    {"state-merged", "two states merged"},
}};

RandomSetup random_crdt_setup(Rng& rng, std::uint32_t /*nodes*/, std::string_view workload) {
  RandomSetup setup;
  // The causal models take one value from a read.
  if (workload.starts_with("crdt-") && rng.chance(1, 2)) setup.settings["registers"] = "siblings";
  if (rng.chance(1, 2)) setup.settings["snapshot-keep"] = fmt::format("{}", rng.between(1, 20));
  if (rng.chance(1, 2)) setup.settings["push-interval"] = fmt::format("{}ms", rng.between(1, 50));
  if (rng.chance(1, 4)) setup.settings["catch-up"] = fmt::format("{}ms", rng.between(10, 300));
  if (rng.chance(1, 4)) setup.settings["clock-ahead-max"] = fmt::format("{}m", rng.between(10, 60));
  return setup;
}

}  // namespace

const ProtocolRow& crdt_row() {
  static const ProtocolRow row = {
      .name = "crdt",
      .text =
          "replicated data types: every node serves reads and writes locally, and the nodes merge their "
          "states later",
      .promise = "causal consistency and eventual convergence; every reachable node serves requests",
      .workload = "causal-register",
      .model = "causal-convergence",
      .powers = {.merges = true, .sessions = false, .repairs = true},
      .settings = kCrdtSettings,
      .plants = crdt::all_plants(),
      .coverage = kCrdtCoverage,
      .message_kinds = crdt::kind_names(),
      .make = make_crdt_core,
      .endurance = endurance_of_crdt,
      .make_invariants = make_invariants_of<crdt::ClusterInvariants>,
      .read_message = read_crdt_message,
      .timestamp_text = [](Version version) { return crdt::stamp_text(crdt::Stamp(version.value())); },
      .random_setup = random_crdt_setup,
  };
  return row;
}

}  // namespace ordeal
