// What the player shows of a node.

#include "node/tendermint/core.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::tendermint {

std::string block_name(const BlockId& id) {
  return id.empty() ? "nil" : fmt::format("{:04x}", stable_hash(id) % 0x10000);
}

std::vector<kv::StateView> Core::view(const kv::ViewRequest& request) const {
  const auto name_of = [](Step step) {
    return std::array{"propose", "prevote", "precommit"}[static_cast<std::size_t>(step)];
  };
  kv::StateView shown{.role = began_ && proposer(height(), round_) == self() ? "proposer" : "validator",
                      .values = kv::view_values(request)};
  shown.legend =
      "Each height decides one block, and each round has one proposer. A node locks on a block when more "
      "than two thirds of the nodes prevote for it. It decides the block when as many precommit it.";
  shown.facts = {{"height", fmt::to_string(height())},
                 {"round", fmt::to_string(began_ ? round_ : Round())},
                 {"step", began_ ? name_of(step_) : "idle"},
                 {"locked on", block_name(locked_.block)}};
  constexpr std::uint64_t kBlocksShown = 3;
  const Result<Decisions> latest =
      ledger_.read(Height(std::max(height().value(), kBlocksShown + 1) - kBlocksShown));
  for (const Decision& decision : latest.ok() ? latest->decisions : std::vector<Decision>())
    shown.facts.emplace_back(fmt::format("block {} is", decision.height),
                             block_name(config_.signer->hash(decision.block)));
  const auto rounds = logs_.find(height());
  if (rounds == logs_.end() || !rounds->second.contains(round_)) return {shown};
  std::map<std::pair<Step, BlockId>, std::string> voters;
  for (const Vote& vote : rounds->second.at(round_).votes)
    voters[{vote.step, vote.block}] += " " + node_name(vote.voter);
  for (const auto& [vote, names] : voters) {
    shown.facts.emplace_back(fmt::format("{}s for {}", name_of(vote.first), block_name(vote.second)),
                             names.substr(1));
  }
  return {shown};
}

}  // namespace ordeal::tendermint
