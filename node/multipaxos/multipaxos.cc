#include "node/multipaxos/multipaxos.h"

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

namespace {

Status verify_voters(const MultiPaxosConfig& config) {
  if (config.self == kNoNode) return invalid_argument("self: node ids start at 1");
  std::vector<NodeId> voters = config.voters;
  std::sort(voters.begin(), voters.end());
  if (std::adjacent_find(voters.begin(), voters.end()) != voters.end())
    return invalid_argument("voters: a node is listed twice");
  if (voters.empty()) return {};
  if (const auto fault = find_fault({voters, {}})) return invalid_argument("voters: " + *fault);
  if (config.accept_quorum > voters.size())
    return invalid_argument("accept_quorum: must not exceed the number of voters");
  return {};
}

Status verify_times(const MultiPaxosConfig& config) {
  if (config.heartbeat <= Duration{}) return invalid_argument("heartbeat: must be positive");
  if (config.election_timeout < config.heartbeat * 2) {
    return invalid_argument(
        "election_timeout: must be at least two heartbeats, or every delay would start an election");
  }
  if (config.clock_drift_max < Duration{}) return invalid_argument("clock_drift_max: must not be negative");
  if (config.forward_timeout <= Duration{}) return invalid_argument("forward_timeout: must be positive");
  if (config.read_mode != ReadMode::kLease) return {};
  if (config.clock_drift_max >= config.election_timeout) {
    return invalid_argument(
        "clock_drift_max: must be less than election_timeout, or no lease would ever be valid");
  }
  if (config.duel)
    return invalid_argument(
        "duel: cannot be combined with lease reads, because duelling proposers ignore the leader");
  return {};
}

/// Why a node cannot run like this, or success.
Status verify(const MultiPaxosConfig& config) {
  if (const Status status = verify_voters(config); !status) return status;
  if (const Status status = verify_times(config); !status) return status;
  if (config.snapshot_keep >= config.snapshot_every)
    return invalid_argument("snapshot_keep: must be less than snapshot_every");
  if (config.window > Slots::kOpenMax / 2)
    return invalid_argument(fmt::format("window: must be at most {}", Slots::kOpenMax / 2));
  for (const auto& [name, limit] :
       {std::pair("window", config.window), std::pair("snapshot_every", config.snapshot_every),
        std::pair("snapshot_chunk_bytes", std::uint64_t{config.snapshot_chunk_bytes}),
        std::pair("append_bytes_max", config.append_bytes_max),
        std::pair("open_bytes_max", config.open_bytes_max),
        std::pair("apply_entries_max", config.apply_entries_max),
        std::pair("apply_bytes_max", config.apply_bytes_max)}) {
    if (limit == 0) return invalid_argument(fmt::format("{}: must be positive", name));
  }
  return {};
}

Result<Ballot> read_promise(const StoreView& store) {
  const Result<std::optional<Bytes>> record = store.get(Space::kLog, kPromiseKey);
  if (!record) return record.error();
  if (!record->has_value()) return Ballot{};
  const std::optional<Ballot> promised = decode_promise(**record);
  if (!promised)
    return Error{ErrorCode::kCorruption,
                 "the stored promise cannot be decoded. Check --protocol and --data. If both are right, "
                 "start the node with an empty data folder, and its peers repair it"};
  return *promised;
}

Result<Core::Recovered> recover(const MultiPaxosConfig& config, const StoreView& store, LogIndex applied,
                                Rng& rng) {
  const Result<Ballot> promised = read_promise(store);
  if (!promised) return promised.error();
  Result<std::optional<Slots>> slots = Slots::open(store, applied, config.cache_bytes_max);
  if (!slots) return slots.error();
  Result<Identity> identity = Identity::open(config.identity(), store, /*is_new=*/!slots->has_value(), rng);
  if (!identity) return identity.error();
  Batch first_writes;
  if (!slots->has_value()) {
    if (applied != LogIndex{} || !promised->none()) {
      return Error{ErrorCode::kCorruption,
                   "the store has a state or a promise but no log. It belongs to another protocol, or the "
                   "log was removed"};
    }
    const Members first = identity->has_cluster() ? normalized({config.voters, {}}) : Members();
    *slots = Slots::create(store, config.cache_bytes_max, LogIndex{}, first, first_writes);
  }
  return Core::Recovered{std::move(*identity), std::move(**slots), *promised, std::move(first_writes)};
}

}  // namespace

Result<std::unique_ptr<Protocol>> make_multipaxos(MultiPaxosConfig config, const StoreView& store,
                                                  LogIndex applied, Now now, Rng& rng) {
  if (const Status status = verify(config); !status) return status.error();
  const Result<PlantSet> plants = PlantSet::parse(config.plants);
  if (!plants) return plants.error();
  // PLANT P16: an empty node takes each start for the first one.
  if (plants->has(Bug::kP16)) config.peers.clear();
  Result<Core::Recovered> recovered = recover(config, store, applied, rng);
  if (!recovered) return recovered.error();
  return std::unique_ptr<Protocol>(
      std::make_unique<Core>(std::move(config), *plants, std::move(*recovered), now, rng));
}

Result<Refounding> refound(NodeId self, const StoreView& store, LogIndex applied, Rng& rng) {
  const Result<Ballot> promised = read_promise(store);
  if (!promised) return promised.error();
  Result<std::optional<Slots>> slots = Slots::open(store, applied, 0);
  if (!slots) return slots.error();
  Refounding result;
  if (*promised != Ballot{}) result.batch.put(Space::kLog, Bytes(kPromiseKey), encode_promise(*promised));
  Members alone{{self}, {}, Identity::found_alone(self, rng, result.batch)};
  if (!slots->has_value()) *slots = Slots::create(store, 0, applied, alone, result.batch);
  result.keeps_data = (*slots)->last() > LogIndex();
  (*slots)->impose(std::move(alone), result.batch);
  return result;
}

}  // namespace ordeal::multipaxos
