#include "node/host/protocols.h"

#include "node/host/duties/map_state.h"
#include "node/host/duties/storage_plants.h"
#include "node/host/duties/twins.h"
#include "node/host/peer_frame.h"
#include "node/kv/plants.h"
#include "node/protocols/catalog.h"
#include "node/protocols/setting_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace ordeal::host {
namespace {

static_assert(kMessageBytesMax * 4 <= kFramePayloadMax, "what does not fit a frame is never sent");

/// Of the machine that executes the log, whose planted bugs it takes out of `plants`. A core without a log
/// keeps the state itself.
kv::StateMachineOptions machine_options(const ProtocolRow& row, std::vector<std::string>& plants) {
  return row.powers.log ? kv::take_plants(plants) : kv::StateMachineOptions();
}

const ProtocolRow& row_of(const NodeOptions& options) {
  const ProtocolRow* row = find_protocol(options.protocol);
  ORDEAL_CHECK(row != nullptr);
  return *row;
}

CoreConfig core_config(const NodeOptions& options) {
  CoreConfig config;
  config.self = options.id;
  config.voters = options.voters;
  for (const auto& [node, address] : options.peers) config.peers.push_back(node);
  config.forward = options.on_follower == OnFollower::kForward;
  config.request_timeout = options.request_timeout;
  config.settings = options.core;
  config.plants = options.plants;
  if (row_of(options).powers.signs) config.signer = make_signer(options.keys);
  // Ignored: what is the storage's, or the state machine's, is carried out there.
  static_cast<void>(StoragePlants::take_from(config.plants));
  static_cast<void>(machine_options(row_of(options), config.plants));
  return config;
}

Status check_plants(const NodeOptions& options, const ProtocolRow& row) {
  std::vector<Plant> known(row.plants.begin(), row.plants.end());
  if (options.storage == StorageKind::kRocksdb)
    known.insert(known.end(), storage_plants().begin(), storage_plants().end());
  if (row.powers.log) known.insert(known.end(), kv::plants().begin(), kv::plants().end());
  for (const std::string& plant : options.plants) {
    const bool exists = std::ranges::count(known, plant, &Plant::id) > 0;
    if (exists) continue;
    std::string names;
    for (const Plant& candidate : known) names += (names.empty() ? "" : ", ") + std::string(candidate.id);
    return invalid_argument(
        fmt::format("--plant: {} is not a planted bug of {}; allowed: {}", plant, options.protocol, names));
  }
  return {};
}

Status check_settings(const NodeOptions& options, const ProtocolRow& row) {
  for (const auto& [name, value] : options.core) {
    const CoreSetting* setting = find_core_setting(row, name);
    if (setting == nullptr)
      return invalid_argument(fmt::format("--{} is not a setting of {}", name, options.protocol));
    // Another protocol may give the same name other values.
    if (const Status status = check_value(*setting, value); !status.ok())
      return invalid_argument(fmt::format("--{}: {}", name, status.error().message));
  }
  return {};
}

/// Whether the core takes these settings, asked before there is a data directory to spoil.
Status try_core(const NodeOptions& options, const ProtocolRow& row) {
  const MapState nothing;
  Rng rng(0);
  const auto core = make_core_or_twins(row, core_config(options), nothing, LogIndex(0), Now{}, rng);
  if (core.ok()) return {};
  return Error{core.error().code,
               fmt::format("{} cannot run with these settings: {}", options.protocol, core.error().message)};
}

}  // namespace

std::uint64_t fresh_seed() {
  std::random_device device;
  return static_cast<std::uint64_t>(device()) << 32 | device();
}

Status check_protocol(const NodeOptions& options) {
  const ProtocolRow* row = find_protocol(options.protocol);
  if (row == nullptr)
    return invalid_argument(
        fmt::format("--protocol: unknown protocol '{}'; allowed: {}", options.protocol, protocol_names()));
  if (Status status = check_plants(options, *row); !status.ok()) return status;
  if (Status status = check_settings(options, *row); !status.ok()) return status;
  if (row->powers.signs) {
    if (Status status = check_keys(options.keys, options.id, options.voters); !status.ok()) return status;
  }
  return try_core(options, *row);
}

Result<std::unique_ptr<Protocol>> make_protocol(const NodeOptions& options, const Storage& storage, Now now,
                                                Rng& rng) {
  CoreConfig config = core_config(options);
  config.damaged = storage.replaces_damaged();
  return make_core_or_twins(row_of(options), config, storage.view(), storage.applied_at_open(), now, rng);
}

bool has_backups(const NodeOptions& options) {
  return row_of(options).powers.log && row_of(options).refound != nullptr;
}

std::unique_ptr<StateMachine> make_state_machine(const NodeOptions& options) {
  std::vector<std::string> plants = options.plants;
  return kv::make_kv_state_machine(machine_options(row_of(options), plants));
}

std::optional<char> left_out_of_snapshots(const NodeOptions& options) {
  return ordeal::left_out_of_snapshots(row_of(options), options.plants);
}

}  // namespace ordeal::host
