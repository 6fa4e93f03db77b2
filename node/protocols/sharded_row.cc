// Transactions across shards, with two-phase commit or as sagas.

#include "node/protocols/rows.h"
#include "node/sharded/message.h"
#include "node/sharded/plants.h"
#include "node/sharded/sharded.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 4> kShardedSettings = {{
    {"commit", Kind::kWord, "two-phase", "commit a transaction with two-phase commit, or run it as a saga",
     "two-phase, saga"},
    {"shards", Kind::kWord, "all", "keep the keys on these nodes, such as n1,n2. The others only coordinate"},
    {"vote-timeout", Kind::kDuration, "500ms",
     "abort a transaction whose votes take longer, or a saga with a step that does"},
    {.name = "retry-every",
     .kind = Kind::kDuration,
     .usual = "100ms",
     .help = "send a message again after this long without an answer",
     .periodic = true},
}};

constexpr std::array<CoveragePoint, 9> kShardedPoints = {{
    {"prepared", "home voted yes"},
    {"commit-stored", "coordinator stored a commit"},
    {"commit-applied", "home applied a commit"},
    {"step-stored", "coordinator stored the next step of a saga"},
    {"step-applied", "home did or undid a step"},
    {"recovered-in-doubt", "home restarted while in doubt"},
    {"abort-presumed", "abort presumed for a home in doubt"},
    {"saga-undone", "saga undone"},
    {"step-after-undo", "step arrived after it was undone"},
}};

bool runs_sagas(const CoreConfig& core) {
  return SettingReader(kShardedSettings, core.settings).text("commit") == "saga";
}

Result<std::vector<NodeId>> shards_of(const CoreConfig& core) {
  const std::string_view text = SettingReader(kShardedSettings, core.settings).text("shards");
  return text == "all" ? core.voters : parse_members(text, core.voters);
}

Result<std::unique_ptr<Protocol>> make_core(const CoreConfig& core, const StoreView& store,
                                            LogIndex /*applied*/, Now /*now*/, Rng& rng) {
  if (std::ranges::count(core.voters, core.self) == 0)
    return invalid_argument("sharded has a fixed membership, and this node is not a member");
  auto shards = shards_of(core);
  if (!shards.ok()) return invalid_argument("shards: " + shards.error().message);
  const SettingReader settings(kShardedSettings, core.settings);
  return sharded::make_sharded(
      {.self = core.self,
       .shards = *std::move(shards),
       .commit = runs_sagas(core) ? sharded::Commit::kSaga : sharded::Commit::kTwoPhase,
       .vote_timeout = settings.duration("vote-timeout"),
       .retry_every = settings.duration("retry-every"),
       .plants = core.plants},
      store, rng);
}

Endurance endurance_of(const CoreConfig& core) {
  return {.patience = SettingReader(kShardedSettings, core.settings).duration("vote-timeout"),
          .request_syncs = runs_sagas(core) ? 5 : 3,
          .aborts_conflicts = true};
}

std::optional<MessageWords> read_message(std::string_view payload) {
  const auto message = sharded::decode_message(payload);
  if (!message) return std::nullopt;
  const std::string_view kind = to_text(message->kind);
  const std::string name = fmt::format("{}.{}", node_name(message->id.coordinator), message->id.number);
  return MessageWords{
      kind, fmt::format("{} {}", kind, name),
      fmt::format("transaction {}, part {}, {} bytes", name, message->part, message->body.size())};
}

std::optional<RefusedSetting> refuse_settings(const CoreConfig& core) {
  const auto shards = shards_of(core);
  if (shards.ok()) return std::nullopt;
  return RefusedSetting{"shards", shards.error().message};
}

std::optional<std::string> refuse_workload(const CoreConfig& core, std::string_view workload) {
  if (!runs_sagas(core) ||
      (workload != "list-append" && workload != "rw-register" && workload != "causal-session"))
    return std::nullopt;
  return "a saga can undo only additions. Use bank, or two-phase commit";
}

std::optional<std::string> waives_promise(const CoreConfig& core, std::string_view checker) {
  if (!runs_sagas(core) || checker != "bank") return std::nullopt;
  return "sagas are not isolated, so a read can see one halfway. Use --model bank-transfers to check what "
         "they guarantee";
}

RandomSetup random_setup(Rng& rng, std::uint32_t nodes, std::string_view workload) {
  RandomSetup setup;
  setup.settings["vote-timeout"] = fmt::format("{}ms", rng.between(200, 1000));
  setup.settings["retry-every"] = fmt::format("{}ms", rng.between(30, 200));
  if (nodes > 2 && rng.chance(1, 3)) setup.settings["shards"] = "n1,n2";
  if (workload == "bank" && rng.chance(1, 2)) {
    setup.settings["commit"] = "saga";
    setup.model = "bank-transfers";
  }
  return setup;
}

}  // namespace

const ProtocolRow& sharded_row() {
  static const ProtocolRow row = {
      .name = "sharded",
      .text =
          "transactions over keys on different nodes, with two-phase commit or as sagas, without replication",
      .promise =
          "strict serializability (with sagas, only that a transfer ends whole or undone); available while "
          "all "
          "nodes are up and connected",
      .workload = "bank",
      .model = "bank",
      .powers = {.sessions = false},
      .rate = 150,
      .settings = kShardedSettings,
      .plants = sharded::plants(),
      .coverage = kShardedPoints,
      .message_kinds = sharded::kKindNames,
      .make = make_core,
      .endurance = endurance_of,
      .read_message = read_message,
      .refuse_settings = refuse_settings,
      .refuse_workload = refuse_workload,
      .waives_promise = waives_promise,
      .random_setup = random_setup,
  };
  return row;
}

}  // namespace ordeal
