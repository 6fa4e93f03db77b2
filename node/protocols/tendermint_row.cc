// Byzantine consensus.

#include "node/protocols/rows.h"
#include "node/tendermint/invariants.h"
#include "node/tendermint/message.h"
#include "node/tendermint/plants.h"
#include "node/tendermint/tendermint.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal {
namespace {

using Subject = MessageWords::Subject;

constexpr std::array<CoreSetting, 1> kTendermintSettings = {{
    {.name = "round-timeout",
     .kind = CoreSetting::Kind::kDuration,
     .usual = "200ms",
     .help = "wait this long in each step of the first round, and half as much longer in each later round",
     .periodic = true},
}};

constexpr std::array<CoveragePoint, 9> kTendermintPoints = {{
    {"proposed", "block proposed"},
    {"prevoted", "prevote cast"},
    {"locked", "block locked"},
    {"decided", "block decided"},
    {"round-started", "height needed another round"},
    {"block-reproposed", "block of an earlier round proposed again"},
    {"lock-released", "lock released by a newer quorum"},
    {"equivocation", "two proposals seen for one round"},
    {"caught-up", "node caught up from decided blocks"},
}};

constexpr std::array<std::string_view, 9> kTendermintMessages = {
    "requests", "proposal", "prevote", "precommit", "votes", "probe", "holdings", "catch-up", "decisions"};

Duration round_timeout(const CoreConfig& core) {
  return SettingReader(kTendermintSettings, core.settings).duration("round-timeout");
}

Result<std::unique_ptr<Protocol>> make_core(const CoreConfig& core, const StoreView& store, LogIndex applied,
                                            Now now, Rng& rng) {
  return tendermint::make_tendermint(
      {.self = core.self,
       .nodes = core.voters,
       .signer = core.signer ? core.signer : tendermint::make_keyed_hash_signer(core.self),
       .round_timeout = round_timeout(core),
       .request_timeout = core.request_timeout,
       .plants = core.plants},
      store, applied, now, rng);
}

Endurance endurance_of(const CoreConfig& core) {
  const auto nodes = static_cast<std::uint32_t>(std::max<std::size_t>(core.voters.size(), 1));
  // If a quorum needs a locked node, only that node may be able to propose its block. A round has three
  // timeouts, and they grow. The faults may have used up one turn of each node.
  Duration all_turns;
  for (std::uint32_t round = nodes; round < 2 * nodes; ++round)
    all_turns += round_timeout(core) * (3 * (2 + round)) / 2;
  // A request waits for the open height, and then for its own.
  return {.patience = round_timeout(core) * 5,
          .nodes_needed = 2 * nodes / 3 + 1,
          .twins_max = (nodes - 1) / 3,
          .request_messages = 7,
          .request_syncs = 10,
          .all_turns = all_turns};
}

struct TendermintInvariants : tendermint::ClusterInvariants {
  static void stopped(NodeId /*node*/) {}  // It was shown only votes that are durable.
};

using tendermint::block_name;

MessageWords words_of(const tendermint::Requests& message) {
  return {"requests", "requests", fmt::format("{} from clients", message.requests.size())};
}

MessageWords words_of(const tendermint::Proposal& proposal) {
  const std::string name = block_name(tendermint::make_keyed_hash_signer(kNoNode)->hash(proposal.block));
  std::string text = fmt::format("height {}, round {}, block {}", proposal.height, proposal.round, name);
  if (proposal.valid_round != tendermint::kNoRound) text += fmt::format(" of round {}", proposal.valid_round);
  return {"proposal",         fmt::format("proposal {}.{} {}", proposal.height, proposal.round, name),
          std::move(text),    std::nullopt,
          Subject::kElection, fmt::format("{}.{}", proposal.height, proposal.round)};
}

MessageWords words_of(const tendermint::Votes& message) {
  MessageWords words{"votes", fmt::format("{} votes", message.votes.size()), "", std::nullopt,
                     Subject::kOther};
  for (const tendermint::Vote& vote : message.votes) {
    const std::string_view kind = vote.step == tendermint::Step::kPrevote ? "prevote" : "precommit";
    const std::string label =
        fmt::format("{} {}.{} {}", kind, vote.height, vote.round, block_name(vote.block));
    words.text += fmt::format("{}{} by {}", words.text.empty() ? "" : ", ", label, node_name(vote.voter));
    if (message.votes.size() == 1)
      return {kind,
              label,
              words.text,
              std::nullopt,
              Subject::kReplication,
              fmt::format("{} {}.{} {}", kind, vote.height, vote.round, vote.voter)};
  }
  return words;
}

MessageWords words_of(const tendermint::CatchUp& message) {
  return {"catch-up", fmt::format("catch-up {}", message.height),
          fmt::format("from height {}", message.height), std::nullopt, Subject::kSignOfLife};
}

MessageWords words_of(const tendermint::Decisions& message) {
  const std::size_t count = message.decisions.size();
  const tendermint::Height first = count == 0 ? tendermint::Height() : message.decisions.front().height;
  return {"decisions", fmt::format("decisions {}", first), fmt::format("{} from height {}", count, first),
          std::nullopt, Subject::kElection};
}

MessageWords words_of(const tendermint::Probe& probe) {
  return {"probe", fmt::format("probe {}.{}", probe.height, probe.round),
          fmt::format("number {}, height {}, round {}", probe.number, probe.height, probe.round),
          std::nullopt, Subject::kSignOfLife};
}

MessageWords words_of(const tendermint::Holdings& held) {
  return {"holdings", fmt::format("holdings {}", held.height),
          fmt::format("for probe {}: {} messages, at height {}", held.probe, held.fingerprints.size(),
                      held.height),
          std::nullopt, Subject::kSignOfLife};
}

std::optional<MessageWords> read_message(std::string_view payload) {
  const auto message = tendermint::decode_message(payload);
  if (!message) return std::nullopt;
  return std::visit([](const auto& body) { return words_of(body); }, *message);
}

RandomSetup random_setup(Rng& rng, std::uint32_t /*nodes*/, std::string_view /*workload*/) {
  RandomSetup setup;
  setup.settings["round-timeout"] = fmt::format("{}ms", rng.between(50, 300));
  return setup;
}

}  // namespace

const ProtocolRow& tendermint_row() {
  static const ProtocolRow row = {
      .name = "tendermint",
      .text =
          "Tendermint: Byzantine consensus on a log, with signed votes (Buchman, Kwon and Milosevic, 2018)",
      .promise =
          "linearizability while fewer than a third of the nodes lie; available while more than two thirds "
          "are "
          "honest and connected",
      .workload = "register",
      .model = "linearizable",
      .powers = {.log = true, .signs = true},
      .settings = kTendermintSettings,
      .plants = tendermint::plants(),
      .coverage = kTendermintPoints,
      .message_kinds = kTendermintMessages,
      .make = make_core,
      .endurance = endurance_of,
      .make_invariants = make_invariants_of<TendermintInvariants>,
      .read_message = read_message,
      .random_setup = random_setup,
  };
  return row;
}

}  // namespace ordeal
