#pragma once
// A plan as the simulated machines take it: the flags that ordeal-node would get become a core's
// configuration, the section `sim` becomes network and disks.

#include "common/prng.h"
#include "common/result.h"
#include "controller/plan/plan.h"
#include "controller/sim/network.h"
#include "controller/sim/storage.h"
#include "node/kv/state_machine.h"
#include "node/protocol.h"
#include "node/protocols/catalog.h"
#include "node/store.h"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::sim {

/// What a node's empty disk stands for.
enum class EmptyDisk : std::uint8_t {
  kVouched,  ///< a first start, and the node need not ask its peers
  kUnknown,  ///< a first start or a loss
  kDamaged,  ///< the node has moved damaged data aside
};

class Settings {
 public:
  /// kInvalidArgument: a flag's value, a plant or a combination that the node would refuse too.
  [[nodiscard]] static Result<Settings> read(const Plan& plan);

  [[nodiscard]] Result<std::unique_ptr<Protocol>> make_protocol(NodeId self, EmptyDisk empty,
                                                                const StoreView& store, LogIndex applied,
                                                                Now now, Rng& rng) const;
  /// As in host::MapSnapshots.
  [[nodiscard]] std::optional<char> left_out_of_snapshots() const {
    return ordeal::left_out_of_snapshots(*protocol_, core_.plants);
  }
  [[nodiscard]] const ProtocolRow& protocol() const { return *protocol_; }

  /// Of what executes the log.
  [[nodiscard]] const kv::StateMachineOptions& machine() const { return machine_; }

  [[nodiscard]] const Weather& weather() const { return weather_; }
  [[nodiscard]] const DiskHealth& disk() const { return disk_; }
  [[nodiscard]] Duration request_timeout() const { return core_.request_timeout; }
  /// Or what a protocol without elections has instead: Endurance::patience.
  [[nodiscard]] Duration election_timeout() const { return endurance_.patience; }
  /// Whether nodes pass requests on.
  [[nodiscard]] bool forwards() const { return core_.forward; }
  /// Whether a node that is heard but deaf leaves the others in peace.
  [[nodiscard]] bool bears_deaf_nodes() const { return endurance_.deaf_nodes; }
  [[nodiscard]] const Endurance& endurance() const { return endurance_; }
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return core_.voters; }
  /// How many of these voters make every quorum.
  [[nodiscard]] std::size_t quorum_of(const std::vector<NodeId>& voters) const;
  /// Whether a fault of the plan takes a node's data.
  [[nodiscard]] bool loses_data() const { return loses_data_; }
  [[nodiscard]] bool is_twin(NodeId node) const { return std::ranges::find(twins_, node) != twins_.end(); }
  /// Why the protocol guarantees nothing. None: it tolerates the twins.
  [[nodiscard]] const std::optional<std::string>& too_many_twins() const { return too_many_twins_; }
  /// How long a request may take if each message takes this long.
  [[nodiscard]] Duration request_length(Duration message) const {
    return message * endurance_.request_messages + disk_.sync_max * endurance_.request_syncs;
  }
  /// Nobody makes progress when an election, with its messages and the syncs of candidate and voter, takes
  /// as long as an election timeout; and nobody is answered when a request that a follower passes on, which
  /// takes as many, is given up before.
  [[nodiscard]] bool can_be_live() const {
    return request_length(weather_.delay_max) < std::min(endurance_.patience, core_.request_timeout);
  }
  /// Whether answers stay right on a node whose clock is wrong by so many millionths.
  [[nodiscard]] bool bears_clock_rate(std::int64_t ppm) const {
    return !endurance_.clock_drift_max ||
           std::abs(ppm) * (endurance_.patience.ns() / 1'000'000) < endurance_.clock_drift_max->ns();
  }

 private:
  Settings() = default;

  const ProtocolRow* protocol_ = nullptr;
  CoreConfig core_;  ///< but for `self`
  kv::StateMachineOptions machine_;
  Endurance endurance_;
  Weather weather_;
  DiskHealth disk_;
  bool loses_data_ = false;
  std::vector<NodeId> twins_;
  std::optional<std::string> too_many_twins_;
};

/// Its random faults leave out the shapes that only real nodes can get.
[[nodiscard]] Plan with_simulated_shapes(Plan plan);

}  // namespace ordeal::sim
