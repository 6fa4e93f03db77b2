// All that the rest of Ordeal knows of Multi-Paxos.

#include "node/multipaxos/invariants.h"
#include "node/multipaxos/message.h"
#include "node/multipaxos/multipaxos.h"
#include "node/multipaxos/plants.h"
#include "node/multipaxos/quorum.h"
#include "node/protocols/rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;
using Subject = MessageWords::Subject;

constexpr std::array<CoreSetting, 12> kMultiPaxosSettings = {{
    {"read-mode", Kind::kWord, "read-index",
     "make reads linearizable by this method: read-index, lease or log", "read-index, lease, log"},
    {"snapshot-every", Kind::kCount, "10000", "take a snapshot after this many slots", "entries"},
    {"snapshot-keep", Kind::kCount, "1000", "keep this many applied slots in the log after a snapshot",
     "entries"},
    {"snapshot-chunk-bytes", Kind::kCount, "262144", "send snapshots in chunks of this many bytes", "bytes",
     1, kMessageBytesMax},
    {"append-bytes-max", Kind::kCount, "1048576",
     "limit the commands in one message to this many bytes (a single larger command is still sent)", "bytes",
     1, kMessageBytesMax},
    {"election-timeout", Kind::kDuration, "1000ms", "try to become the leader after this long without one"},
    {.name = "heartbeat",
     .kind = Kind::kDuration,
     .usual = "100ms",
     .help = "send the leader's heartbeats at this interval",
     .periodic = true},
    {"clock-drift-max", Kind::kDuration, "100ms",
     "assume for leases that clocks drift apart by at most this much in one election timeout"},
    {"window", Kind::kCount, "256",
     "allow this many open slots, and delay membership changes by as many (must be the same on all nodes)",
     "slots", 1, 32'768},
    {"accept-quorum", Kind::kCount, "0",
     "choose a value once this many acceptors accept it, or a majority if 0 (must be the same on all nodes)",
     "nodes", 0, 64},
    {"duel", Kind::kSwitch, "false",
     "for teaching: make two proposers pre-empt each other, so that nothing is ever chosen"},
    {"open-bytes-max", Kind::kCount, "67108864",
     "refuse new commands while this many bytes of commands are not yet chosen", "bytes", 1},
}};

multipaxos::ReadMode read_mode_of(std::string_view word) {
  if (word == "lease") return multipaxos::ReadMode::kLease;
  return word == "log" ? multipaxos::ReadMode::kLog : multipaxos::ReadMode::kConfirm;
}

multipaxos::MultiPaxosConfig multipaxos_config(const CoreConfig& core) {
  const SettingReader settings(kMultiPaxosSettings, core.settings);
  auto config = log_replica_config<multipaxos::MultiPaxosConfig>(core, settings);
  config.read_mode = read_mode_of(settings.text("read-mode"));
  config.window = settings.count("window");
  config.accept_quorum = static_cast<std::uint32_t>(settings.count("accept-quorum"));
  config.duel = settings.on("duel");
  config.open_bytes_max = settings.count("open-bytes-max");
  return config;
}

Result<std::unique_ptr<Protocol>> make_multipaxos_core(const CoreConfig& core, const StoreView& store,
                                                       LogIndex applied, Now now, Rng& rng) {
  return multipaxos::make_multipaxos(multipaxos_config(core), store, applied, now, rng);
}

Endurance endurance_of_multipaxos(const CoreConfig& core) {
  const multipaxos::MultiPaxosConfig config = multipaxos_config(core);
  Endurance endurance;
  endurance.patience = config.election_timeout;
  if (config.read_mode == multipaxos::ReadMode::kLease) endurance.clock_drift_max = config.clock_drift_max;
  if (const std::size_t voters = core.voters.size(); config.accept_quorum != 0) {
    const multipaxos::QuorumRule rule{.accept = config.accept_quorum};
    endurance.nodes_needed = static_cast<std::uint32_t>(
        std::max(multipaxos::accept_quorum(voters, rule), multipaxos::promise_quorum(voters, rule)));
  }
  return endurance;
}

Subject subject_of_multipaxos(std::string_view kind) {
  if (kind == "heartbeat" || kind == "heartbeat-reply" || kind == "chosen-notice")
    return Subject::kSignOfLife;
  constexpr std::array<std::string_view, 7> kElection = {
      "survey", "survey-reply", "prepare", "promise", "preempted", "take-over", "snapshot-part"};
  if (std::find(kElection.begin(), kElection.end(), kind) != kElection.end()) return Subject::kElection;
  return kind == "accept" || kind == "accept-reply" ? Subject::kReplication : Subject::kOther;
}

std::string label_of_slots(std::string_view kind, LogIndex first, LogIndex last) {
  return first == last ? fmt::format("{} {}", kind, first) : fmt::format("{} {}..{}", kind, first, last);
}

std::string label_of_multipaxos(const multipaxos::Message& message) {
  const std::string_view kind = multipaxos::kind_name(message.body);
  if (const auto* accept = std::get_if<multipaxos::Accept>(&message.body))
    return label_of_slots(kind, accept->first, accept->first + (accept->values.size() - 1));
  if (const auto* reply = std::get_if<multipaxos::AcceptReply>(&message.body))
    return label_of_slots(kind, reply->first, reply->last);
  if (const auto* reply = std::get_if<multipaxos::SurveyReply>(&message.body))
    return fmt::format("{} {}", kind, reply->willing ? "yes" : "no");
  const bool with_ballot = kind == "prepare" || kind == "promise" || kind == "preempted";
  return with_ballot ? fmt::format("{} {}", kind, multipaxos::to_text(message.ballot)) : std::string(kind);
}

std::optional<MessageWords> read_multipaxos_message(std::string_view payload) {
  const auto message = multipaxos::decode_message(payload);
  if (!message) return std::nullopt;
  const std::string_view kind = multipaxos::kind_name(message->body);
  return MessageWords{kind, label_of_multipaxos(*message), multipaxos::to_text(message->body),
                      Term{message->ballot.round}, subject_of_multipaxos(kind)};
}

constexpr std::array<CoveragePoint, 4> kMultiPaxosCoverage = {{
    {"value-adopted", "new leader re-proposed an earlier leader's value"},
    {"gap-filled", "gap before a re-proposed value filled with a no-op"},
    {"behind-at-election", "new leader had to learn chosen values first"},
    {"preempted", "proposer pre-empted by a higher ballot"},
}};

RandomSetup random_multipaxos_setup(Rng& rng, std::uint32_t nodes, std::string_view /*workload*/) {
  RandomSetup setup;
  if (rng.chance(1, 8)) setup.settings["accept-quorum"] = fmt::format("{}", rng.between(1, nodes));
  if (rng.chance(1, 8)) setup.settings["open-bytes-max"] = fmt::format("{}", rng.between(500, 5000));
  return setup;
}

}  // namespace

const ProtocolRow& multipaxos_row() {
  static const ProtocolRow row = {
      .name = "multipaxos",
      .text =
          "Multi-Paxos: a leader with promises from a majority proposes values for the slots of a log "
          "(Lamport, 2001)",
      .promise =
          "linearizability (with read-mode lease, only while clock drift is bounded); available while a "
          "majority is connected",
      .workload = "register",
      .model = "linearizable",
      .powers =
          {.leader = true, .log = true, .transfer = true, .members = true, .majority = true, .repairs = true},
      .settings = kMultiPaxosSettings,
      .plants = multipaxos::all_plants(),
      .coverage = kMultiPaxosCoverage,
      .message_kinds = multipaxos::kind_names(),
      .make = make_multipaxos_core,
      .endurance = endurance_of_multipaxos,
      .make_invariants = make_invariants_of<multipaxos::ClusterInvariants>,
      .read_message = read_multipaxos_message,
      .random_setup = random_multipaxos_setup,
      .refound = multipaxos::refound,
  };
  return row;
}

}  // namespace ordeal
