#include "nemesis/agent/packet_filter.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::agent {
namespace {

bool has_source(const ChainState& state, const std::string& fault, const std::string& address) {
  return std::any_of(state.rules.begin(), state.rules.end(), [&](const CountedRule& counted) {
    return counted.rule.fault == fault && counted.rule.source == address && counted.rule.probe_port == 0;
  });
}

}  // namespace

Result<ChainState> read_chain(Family family) {
  const auto listing = partition_chains().read(family);
  if (!listing) return listing.error();
  return chain_state(*listing);
}

Status PacketFilter::write(const std::vector<DropRule>& drops, Now now) {
  for (const Family family : families_) {
    const std::vector<ChainRule> rules = rules_of(family, drops, now);
    if (Status written = write_family(family, rules); !written) return written;
  }
  written_for_ = peers_;
  const auto is_over = [&](const auto& counts) {
    return std::ranges::none_of(drops, [&](const DropRule& drop) {
      return drop.fault == counts.first.first && drop.from == counts.first.second;
    });
  };
  std::erase_if(counted_before_.dropped, is_over);
  std::erase_if(counted_before_.dropped_of_system, is_over);
  return {};
}

Status PacketFilter::write_family(Family family, const std::vector<ChainRule>& rules) {
  const auto before = partition_chains().write(family, partition_rules(family, rules));
  if (!before) return before.error();
  // Packets between this reading and the transaction are not counted: a few microseconds of each renewal.
  add_counts(counted_before_, family, chain_state(*before));
  if (rules.empty()) return {};
  const auto after = read_chain(family);
  if (!after) return after.error();
  return check_written(family, *after, rules);
}

std::vector<ChainRule> PacketFilter::rules_of(Family family, const std::vector<DropRule>& drops,
                                              Now now) const {
  std::vector<ChainRule> rules;
  for (const DropRule& drop : drops) {
    const auto stop = kernel_expiry_ ? std::optional(stop_second(drop.deadline, now)) : std::nullopt;
    for (const std::string& address : peers_.at(drop.from).of(family)) {
      if (probe_port_ != 0) rules.push_back({address, drop.fault, stop, probe_port_});
      rules.push_back({address, drop.fault, stop});
    }
  }
  return rules;
}

Result<FilterObservation> PacketFilter::observe() const {
  FilterObservation observed = counted_before_;
  for (const Family family : families_) {
    auto state = read_chain(family);
    if (!state) return state.error();
    add_counts(observed, family, *state);
    observed.chains.emplace(family, std::move(*state));
  }
  return observed;
}

Status PacketFilter::check(const FilterObservation& observed, const std::string& fault,
                           const std::vector<DropRule>& drops) const {
  for (const auto& [family, state] : observed.chains) {
    for (const DropRule& drop : drops) {
      if (drop.fault != fault) continue;
      for (const std::string& address : peers_.at(drop.from).of(family)) {
        if (!has_source(state, fault, address))
          return Error{ErrorCode::kInternal,
                       fmt::format("the rule that drops packets from {} is gone", address)};
        if (state.jumps == 0)
          return Error{ErrorCode::kInternal,
                       fmt::format("INPUT no longer jumps to {} ({})", kChainName, to_text(family))};
      }
    }
  }
  return {};
}

void PacketFilter::add_counts(FilterObservation& counts, Family family, const ChainState& state) const {
  for (const CountedRule& counted : state.rules) {
    const NodeId peer = owner_of(family, counted.rule.source);
    if (peer == kNoNode) continue;
    counts.dropped[{counted.rule.fault, peer}][family] += counted.packets;
    if (counted.rule.probe_port == 0)
      counts.dropped_of_system[{counted.rule.fault, peer}][family] += counted.packets;
  }
}

NodeId PacketFilter::owner_of(Family family, const std::string& address) const {
  for (const auto& [node, addresses] : written_for_) {
    if (std::ranges::count(addresses.of(family), address) > 0) return node;
  }
  return kNoNode;
}

}  // namespace ordeal::agent
