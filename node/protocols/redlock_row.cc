// All that the rest of Ordeal knows of Redlock's servers.

#include "node/protocols/rows.h"
#include "node/redlock/plants.h"
#include "node/redlock/server.h"

#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 3> kRedlockSettings = {{
    {"durability", Kind::kWord, "sync",
     "sync a lock to disk before granting it (sync), write it without a sync (no-sync), or keep it in memory "
     "(none)",
     "sync, no-sync, none"},
    {"expiry-clock", Kind::kWord, "monotonic", "expire locks by this clock: monotonic, or wall as in Redis",
     "monotonic, wall"},
    {"restart-delay", Kind::kDuration, "0s", "grant no lock for this long after a start"},
}};

constexpr std::array<CoveragePoint, 2> kRedlockCoverage = {{
    {"lock-expired", "lock expired before it was released"},
    {"write-refused", "fencing token rejected by a copy of the resource"},
}};

redlock::ServerConfig redlock_config(const CoreConfig& core) {
  const SettingReader settings(kRedlockSettings, core.settings);
  redlock::ServerConfig config;
  if (settings.text("durability") == "no-sync") config.durability = redlock::Durability::kNoSync;
  if (settings.text("durability") == "none") config.durability = redlock::Durability::kNone;
  config.wall_clock = settings.text("expiry-clock") == "wall";
  config.restart_delay = settings.duration("restart-delay");
  config.plants = core.plants;
  config.identity = {.self = core.self, .voters = core.peers, .peers = core.peers, .damaged = core.damaged};
  return config;
}

Result<std::unique_ptr<Protocol>> make_redlock_core(const CoreConfig& core, const StoreView& store,
                                                    LogIndex /*applied*/, Now now, Rng& rng) {
  return redlock::make_server(redlock_config(core), store, now, rng);
}

Endurance endurance_of_redlock(const CoreConfig& core) {
  const redlock::ServerConfig config = redlock_config(core);
  return {.patience = milliseconds(500),
          .keeps_locks = config.durability == redlock::Durability::kSync,
          .restart_delay = config.restart_delay,
          .wall_clock = config.wall_clock};
}

/// The servers have no messages of their own.
std::optional<MessageWords> read_redlock_message(std::string_view /*payload*/) {
  return std::nullopt;
}

}  // namespace

const ProtocolRow& redlock_row() {
  static const ProtocolRow row = {
      .name = "redlock",
      .text = "independent lock servers: a client holds a lock while a majority has granted it",
      .promise =
          "mutual exclusion while clock drift is bounded and servers keep their locks; with fencing, no lost "
          "updates",
      .workload = "lock",
      .model = "lock-harm",
      .powers = {.majority = true, .sessions = false, .locks = true},
      .settings = kRedlockSettings,
      .plants = redlock::plants(),
      .coverage = kRedlockCoverage,
      .make = make_redlock_core,
      .endurance = endurance_of_redlock,
      .read_message = read_redlock_message,
      .refound = redlock::refound,
  };
  return row;
}

}  // namespace ordeal
