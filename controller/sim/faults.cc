// The environment port in virtual time: faults, their probes, and the final heal.

#include "common/match.h"
#include "controller/sim/world.h"
#include "nemesis/faults/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace ordeal::sim {
namespace {

constexpr Duration kVerbMin = milliseconds(1);
constexpr Duration kVerbMax = milliseconds(20);
/// For so long the cluster is asked until a leader agrees, as on real nodes.
constexpr Duration kAgreeLimit = seconds(6);
constexpr const char* kGivenUp = "taken away before a leader agreed";

/// Settings::read refuses plans with these.
template <class Fault>
concept NotSimulated =
    OneOf<Fault, CpuFault, MemoryFault, RequestFault, CommandFault, RemoteFault, ChangeFault>;

/// A link that is only as good as a PacketFault leaves it.
Weather worsened(Weather weather, const PacketFault& fault) {
  weather.delay_min = weather.delay_min + fault.delay;
  weather.delay_max = weather.delay_max + fault.delay + fault.jitter;
  weather.loss = std::min(
      1000U, weather.loss + static_cast<std::uint32_t>(std::lround((fault.loss + fault.corrupt) * 10)));
  weather.duplicates =
      std::min(1000U, weather.duplicates + static_cast<std::uint32_t>(std::lround(fault.duplicates * 10)));
  weather.overtaking = weather.overtaking || fault.overtaking;
  const std::uint64_t narrow = fault.bytes_per_second;
  if (fault.size_max > 0 && (weather.size_max == 0 || fault.size_max < weather.size_max))
    weather.size_max = fault.size_max;
  if (narrow > 0 && (weather.bytes_per_second == 0 || narrow < weather.bytes_per_second))
    weather.bytes_per_second = narrow;
  return weather;
}

/// Those of this kind that strike the node.
template <class Fault>
std::vector<const Fault*> faults_at(const std::map<FaultId, FaultSpec>& faults, NodeId node) {
  std::vector<const Fault*> found;
  for (const auto& [id, spec] : faults) {
    const auto* fault = std::get_if<Fault>(&spec);
    if (fault != nullptr && std::ranges::count(fault->nodes, node) > 0) found.push_back(fault);
  }
  return found;
}

}  // namespace

void World::environment(EnvironmentRequest request) {
  EnvironmentResult result;
  result.id = request.id;
  result.earliest = now_;
  result.outcome = EnvironmentOutcome::kVerified;
  bool seen = true;
  bool waits = false;
  match(
      request.verb,
      [&](ApplyFault& apply) {
        if (!faults_.contains(apply.fault) && comes_too_soon(apply.spec)) {
          result.outcome = EnvironmentOutcome::kDeclined;
          result.reason = "the voters that still have their data might not form a quorum";
          return;
        }
        if (!faults_.emplace(apply.fault, apply.spec).second) return;  // idempotent
        if (is_asked_of_cluster(apply.spec)) {
          waiting_.emplace(apply.fault, Waiting{result, now_ + kAgreeLimit});
          queue_.push(now_, AskCluster{apply.fault});
          waits = true;
          return;
        }
        put_in_force(apply.spec);
        seen = in_force(apply.spec);
      },
      [&](const RemoveFault& remove) {
        const auto fault = faults_.find(remove.fault);
        if (fault == faults_.end()) return;
        const FaultSpec spec = std::move(fault->second);
        faults_.erase(fault);
        settle(remove.fault, EnvironmentOutcome::kDeclined, kGivenUp);
        take_away(spec);
      },
      [&](const ProbeFault& probe) {
        const auto fault = faults_.find(probe.fault);
        seen = fault != faults_.end() && !waiting_.contains(probe.fault) && in_force(fault->second);
      },
      [&](const HealAll&) { heal_everything(); }, [&](const MemberStep&) { seen = false; });
  if (waits) return;
  if (!seen) {
    result.outcome = EnvironmentOutcome::kUnverified;
    result.reason = "the simulated cluster does not show it";
  }
  answer(std::move(result));
}

void World::answer(EnvironmentResult result) {
  const MonotonicTime at = now_ + between(kVerbMin, kVerbMax);
  result.latest = at;
  queue_.push(at, std::move(result));
}

void World::put_in_force(const FaultSpec& spec) {
  match(
      spec,
      [&](const PartitionFault& fault) {
        for (const Cut& link : fault.cuts) network_.cut(link);
      },
      [&](const KillFault& fault) {
        for (const NodeId node : fault.nodes) stop_node(node, /*power=*/false);
      },
      [&](const PowerFault& fault) {
        for (const NodeId node : fault.nodes) stop_node(node, /*power=*/true);
      },
      [&](const PauseFault& fault) {
        for (const NodeId node : fault.nodes) {
          marks_.paused(node, place(node).leader);
          this->node(node).pause();
        }
      },
      [&](const ClockFault& fault) {
        for (const NodeId node : fault.nodes) {
          this->node(node).clock().jump_wall(fault.wall_jump);
          refresh_clock(node);
          if (!settings_.bears_clock_rate(clock_rate(node)))
            go_beyond(
                fmt::format("the clock of {} drifts by {:.0f} % while it may hold a lease, "
                            "and leases assume little drift",
                            node_name(node), static_cast<double>(clock_rate(node)) / 1e4));
        }
      },
      [&](const PacketFault& fault) {
        if (!fault.message_kinds.empty()) return void(++message_faults_);
        refresh_links(fault.links);
        if (!fault.clogged) return;
        for (const Cut& link : fault.links) network_.clog(link);
      },
      [&](const DiskFault& fault) {
        for (const NodeId node : fault.nodes) {
          refresh_disk(node);
          if (fault.unreadable) this->node(node).storage().damage();
        }
        if (fault.damages_files()) take_data(fault);
      },
      [](const NotSimulated auto&) {}, [](const OneOf<TransferFault, MembersFault> auto&) {});
}

void World::take_away(const FaultSpec& spec) {
  const auto restart = [&](NodeId node) {
    if (!this->node(node).running()) start_node(node);
  };
  match(
      spec,
      [&](const PartitionFault& fault) {
        for (const Cut& link : fault.cuts) uncut(link);
      },
      [&](const OneOf<KillFault, PowerFault> auto& fault) {
        for (const NodeId node : fault.nodes) restart(node);
      },
      [&](const PauseFault& fault) {
        for (const NodeId node : fault.nodes) {
          marks_.resumed(node);
          this->node(node).resume(now_);
        }
      },
      [&](const ClockFault& fault) {
        for (const NodeId node : fault.nodes) {
          this->node(node).clock().jump_wall(Duration(-fault.wall_jump.ns()));
          refresh_clock(node);
        }
      },
      [&](const PacketFault& fault) {
        if (!fault.message_kinds.empty()) {
          --message_faults_;
          return release_held();
        }
        refresh_links(fault.links);
        for (const Cut& link : fault.links) {
          if (fault.clogged && network_.unclog(link)) release(link);
        }
      },
      [&](const DiskFault& fault) {
        for (const NodeId node : fault.nodes) {
          refresh_disk(node);
          if (!is_unreadable(node)) this->node(node).storage().mend();
          if (!held_down(node)) restart(node);  // It may have ended by itself.
        }
      },
      [](const NotSimulated auto&) {}, [](const TransferFault&) {},
      [&](const MembersFault&) { ask_for_members(); });
}

/// The probes: what the world shows, not what was asked of it.
bool World::in_force(const FaultSpec& spec) const {
  const auto all = [](const auto& items, auto test) { return std::all_of(items.begin(), items.end(), test); };
  const auto down = [&](NodeId id) { return !place(id).node->running(); };
  return match(
      spec,
      [&](const PartitionFault& fault) {
        return all(fault.cuts, [&](const Cut& link) { return !network_.open(link); });
      },
      [&](const OneOf<KillFault, PowerFault> auto& fault) { return all(fault.nodes, down); },
      [&](const PauseFault& fault) {
        return all(fault.nodes, [&](NodeId id) { return place(id).node->paused() || down(id); });
      },
      [&](const ClockFault& fault) { return all(fault.nodes, [&](NodeId id) { return shows(id, fault); }); },
      [&](const PacketFault& fault) {
        if (!fault.message_kinds.empty()) return message_faults_ > 0;
        return all(fault.links, [&](const Cut& link) {
          if (fault.clogged) return !network_.open(link);
          return network_.weather(link) != network_.usual_weather();
        });
      },
      [&](const DiskFault& fault) {
        return all(fault.nodes, [&](NodeId id) {
          // Nothing has been written yet, or what was damaged is written again.
          if (fault.unreadable && !place(id).node->storage().damaged()) return false;
          return place(id).node->disk_health() == disk_health(id);
        });
      },
      [](const NotSimulated auto&) { return false; },
      // What no leader has agreed to yet waits, and is not asked about here.
      [](const OneOf<TransferFault, MembersFault> auto&) { return true; });
}

// Faults overlap. What a link, a clock or a disk is like is worked out from all that are in force, so that
// the end of one does not end another.

void World::refresh_links(const std::vector<Cut>& links) {
  for (const Cut& link : links) {
    Weather weather = network_.usual_weather();
    for (const auto& [id, spec] : faults_) {
      const auto* fault = std::get_if<PacketFault>(&spec);
      if (fault != nullptr && fault->message_kinds.empty() && std::ranges::count(fault->links, link) > 0)
        weather = worsened(weather, *fault);
    }
    network_.set_weather(link, weather);
  }
}

/// Whether both clocks, read twice, show it. The rate has to be wrong the way the fault makes it, for another
/// may have undone it. A jump has happened, also when another one has led back since: the wall clock is where
/// all jumps together have put it.
bool World::shows(NodeId node, const ClockFault& asked) const {
  Duration jumps;
  for (const ClockFault* fault : faults_at<ClockFault>(faults_, node)) jumps += fault->wall_jump;
  const NodeClock& clock = place(node).node->clock();
  const Now here = clock.read(now_);
  const Now later = clock.read(now_ + seconds(1));
  const std::int64_t gained = ((later.monotonic - here.monotonic) - seconds(1)).ns();
  const bool rate = asked.rate_ppm == 0 || (gained != 0 && (gained > 0) == (asked.rate_ppm > 0));
  return rate && (here.wall - kWallZero) - (here.monotonic - MonotonicTime()) == jumps;
}

std::int64_t World::clock_rate(NodeId node) const {
  std::int64_t ppm = 0;
  for (const ClockFault* fault : faults_at<ClockFault>(faults_, node)) ppm += fault->rate_ppm;
  return std::max<std::int64_t>(ppm, -1'000'000);
}

void World::refresh_clock(NodeId node) {
  Node& at = this->node(node);
  at.clock().set_rate(now_, clock_rate(node));
  if (at.running()) at.wake(now_);  // Its deadlines are at other moments now.
}

DiskHealth World::disk_health(NodeId node) const {
  DiskHealth health = settings_.disk();
  for (const DiskFault* fault : faults_at<DiskFault>(faults_, node)) {
    health.full = health.full || fault->full;
    health.failing = health.failing || fault->failing_sync;
    health.lies = health.lies || fault->lies;
    health.sync_max = health.sync_max + fault->delay;
  }
  return health;
}

/// Killed or without power by a fault in force.
bool World::held_down(NodeId node) const {
  return std::any_of(faults_.begin(), faults_.end(), [&](const auto& fault) {
    return traits_of(fault.second).fate == NodeFate::kStopped &&
           std::ranges::count(nodes_down(fault.second), node) > 0;
  });
}

void World::refresh_disk(NodeId node) {
  this->node(node).storage().health() = disk_health(node);
}

bool World::is_unreadable(NodeId node) const {
  return std::ranges::any_of(faults_at<DiskFault>(faults_, node), &DiskFault::unreadable);
}

void World::uncut(Cut link) {
  if (network_.uncut(link)) release(link);
}

void World::release(Cut link) {
  // In the order in which it was sent.
  std::vector<PeerArrival> waiting;
  for (PeerArrival& kept : kept_) {
    if (kept.link == link) waiting.push_back(std::move(kept));
  }
  std::erase_if(kept_, [&](const PeerArrival& kept) { return kept.link == link; });
  std::ranges::sort(waiting, {}, &PeerArrival::message);
  for (PeerArrival& kept : waiting) transmit(std::move(kept));
}

World::MessageFate World::fate_by_kind(Cut link, std::string_view payload) {
  if (settings_.is_twin(link.from) && settings_.is_twin(link.to)) payload.remove_prefix(1);
  const auto happens = [&](double percent) {
    return percent > 0 && rng_.chance(static_cast<std::uint64_t>(std::lround(percent * 10)), 1000);
  };
  std::optional<MessageWords> words;
  MessageFate fate = MessageFate::kPasses;
  for (const auto& [id, spec] : faults_) {
    const auto* fault = std::get_if<PacketFault>(&spec);
    if (fault == nullptr || fault->message_kinds.empty() || std::ranges::count(fault->links, link) == 0)
      continue;
    if (!words) words = read_payload(settings_.protocol(), payload);
    if (!words || std::ranges::count(fault->message_kinds, words->kind) == 0) continue;
    if (happens(fault->loss)) return MessageFate::kLost;
    if (fault->clogged) fate = MessageFate::kHeld;
    if (fate == MessageFate::kPasses && happens(fault->duplicates)) fate = MessageFate::kRepeated;
  }
  return fate;
}

/// They also reach a receiver that has restarted since, as from the queue of a sender that reconnects.
void World::release_held() {
  for (PeerArrival& held : std::exchange(held_, {})) {
    if (fate_by_kind(held.link, held.payload) == MessageFate::kPasses) {
      transmit({held.link, node(held.link.to).life(), held.message, std::move(held.payload)});
    } else {
      held_.push_back(std::move(held));
    }
  }
}

// --- What the cluster is asked for

void World::on(const AskCluster& event) {
  const auto fault = faults_.find(event.fault);
  if (fault == faults_.end()) return;
  const auto waiting = waiting_.find(event.fault);
  // Who was handed leadership once is not handed it again.
  if (std::holds_alternative<TransferFault>(fault->second) && waiting == waiting_.end()) return;
  const bool agreed = match(
      fault->second, [&](const TransferFault& transfer) { return ask_for_transfer(transfer.target); },
      [&](const MembersFault&) { return ask_for_members(); },
      [](const NotAskedOfCluster auto&) { return false; });
  if (waiting != waiting_.end()) {
    if (agreed) {
      settle(event.fault, EnvironmentOutcome::kVerified, "");
    } else if (now_ >= waiting->second.deadline) {
      return settle(event.fault, EnvironmentOutcome::kDeclined, "no leader agreed");
    }
  }
  queue_.push(now_ + between(milliseconds(20), settings_.election_timeout()), AskCluster{event.fault});
}

void World::on(const AskForMembers& /*event*/) {
  ask_for_members();
}

void World::settle(FaultId fault, EnvironmentOutcome outcome, std::string reason) {
  auto waiting = waiting_.extract(fault);
  if (waiting.empty()) return;
  EnvironmentResult result = std::move(waiting.mapped().result);
  result.outcome = outcome;
  result.reason = std::move(reason);
  answer(std::move(result));
}

bool World::ask_for_transfer(NodeId target) {
  // Each is asked: those that do not lead refuse. Who leads already has what is asked for.
  bool agreed = leads(target);
  for (Place& at : places_) agreed = at.node->transfer(now_, target) || agreed;
  return agreed;
}

bool World::leads(NodeId node) const {
  const Place& here = place(node);
  return here.leader && here.node->running() &&
         std::none_of(places_.begin(), places_.end(), [&](const Place& at) {
           return at.leader && at.node->running() && at.term > here.term;
         });
}

bool World::wants_members() const {
  return std::any_of(faults_.begin(), faults_.end(),
                     [](const auto& fault) { return std::holds_alternative<MembersFault>(fault.second); });
}

/// Those that all members faults in force leave; without any: everybody.
bool World::ask_for_members() {
  std::vector<MembersFault> wanted;
  for (const auto& [id, spec] : faults_) {
    const auto* fault = std::get_if<MembersFault>(&spec);
    if (fault != nullptr) wanted.push_back(*fault);
  }
  const Membership members = combine_members(settings_.nodes(), wanted);
  // A careful operator waits for the repair, or it could never finish.
  if (!has_intact_quorum(members.voters, {})) return false;
  voter_sets_.insert(members.voters);
  bool agreed = false;
  for (Place& at : places_) agreed = at.node->change_members(now_, members) || agreed;
  return agreed;
}

void World::heal_everything() {
  auto faults = std::exchange(faults_, {});
  for (Place& at : places_) at.node->storage().mend();  // Before any of them starts again.
  clients_lose_ = false;
  for (const auto& [id, spec] : faults) {
    settle(id, EnvironmentOutcome::kDeclined, kGivenUp);
    take_away(spec);
  }
  for (const NodeId id : settings_.nodes()) {
    if (!node(id).running()) start_node(id);
  }
}

}  // namespace ordeal::sim
