// All that the rest of Ordeal knows of Raft.

#include "node/protocols/rows.h"
#include "node/raft/invariants.h"
#include "node/raft/message.h"
#include "node/raft/plants.h"
#include "node/raft/raft.h"

#include <fmt/format.h>

#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;
using Subject = MessageWords::Subject;

constexpr std::array<CoreSetting, 11> kRaftSettings = {{
    {"read-mode", Kind::kWord, "read-index",
     "make reads linearizable by read-index, lease or log, or answer them from any node's own state (local)",
     "read-index, lease, log, local"},
    {"snapshot-every", Kind::kCount, "10000", "take a snapshot after this many entries", "entries"},
    {"snapshot-keep", Kind::kCount, "1000", "keep this many applied entries in the log after a snapshot",
     "entries"},
    {"snapshot-chunk-bytes", Kind::kCount, "262144", "send snapshots in chunks of this many bytes", "bytes",
     1, kMessageBytesMax},
    {"append-bytes-max", Kind::kCount, "1048576",
     "limit the entries in one message to this many bytes (a single larger entry is still sent)", "bytes", 1,
     kMessageBytesMax},
    {"inflight-messages-max", Kind::kCount, "256",
     "allow this many unacknowledged append messages to each peer", "messages", 1},
    {"election-timeout", Kind::kDuration, "1000ms", "start an election after this long without a leader"},
    {.name = "heartbeat",
     .kind = Kind::kDuration,
     .usual = "100ms",
     .help = "send the leader's heartbeats at this interval",
     .periodic = true},
    {"pre-vote", Kind::kSwitch, "true", "run a pre-vote before each election"},
    {"check-quorum", Kind::kSwitch, "true", "make a leader step down when it does not hear from a majority"},
    {"clock-drift-max", Kind::kDuration, "100ms",
     "assume for leases that clocks drift apart by at most this much in one election timeout"},
}};

raft::ReadMode read_mode_of(std::string_view word) {
  if (word == "lease") return raft::ReadMode::kLease;
  if (word == "local") return raft::ReadMode::kLocal;
  return word == "log" ? raft::ReadMode::kLog : raft::ReadMode::kReadIndex;
}

raft::RaftConfig raft_config(const CoreConfig& core) {
  const SettingReader settings(kRaftSettings, core.settings);
  auto config = log_replica_config<raft::RaftConfig>(core, settings);
  config.pre_vote = settings.on("pre-vote");
  config.check_quorum = settings.on("check-quorum");
  config.read_mode = read_mode_of(settings.text("read-mode"));
  config.inflight_messages_max = settings.count("inflight-messages-max");
  return config;
}

Result<std::unique_ptr<Protocol>> make_core(const CoreConfig& core, const StoreView& store, LogIndex applied,
                                            Now now, Rng& rng) {
  return raft::make_raft(raft_config(core), store, applied, now, rng);
}

Endurance endurance_of(const CoreConfig& core) {
  const raft::RaftConfig config = raft_config(core);
  Endurance endurance;
  endurance.patience = config.election_timeout;
  // As a leader it steps down, as a follower it does not stand in ever higher terms.
  endurance.deaf_nodes = config.check_quorum && config.pre_vote;
  if (config.read_mode == raft::ReadMode::kLease) endurance.clock_drift_max = config.clock_drift_max;
  return endurance;
}

std::optional<std::string> waives_promise(const CoreConfig& core, std::string_view /*checker*/) {
  if (raft_config(core).read_mode != raft::ReadMode::kLocal) return std::nullopt;
  return "with read-mode local, a node answers from its own state, which may lag behind";
}

bool has_part(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

Subject subject_of(std::string_view kind) {
  // What only says that the leader is alive, or repeats the commit index, would hide everything else.
  if (kind == "heartbeat" || kind == "heartbeat-reply" || kind == "commit-notice")
    return Subject::kSignOfLife;
  if (has_part(kind, "vote") || has_part(kind, "snapshot") || kind == "timeout-now")
    return Subject::kElection;
  return has_part(kind, "append") ? Subject::kReplication : Subject::kOther;
}

std::string label_of(const raft::Message& message) {
  const std::string_view kind = raft::kind_name(message.body);
  if (const auto* append = std::get_if<raft::Append>(&message.body)) {
    if (append->entries.empty()) return fmt::format("{}, empty", kind);
    const LogIndex first = append->entries.front().index;
    const LogIndex last = append->entries.back().index;
    return first == last ? fmt::format("{} {}", kind, first) : fmt::format("{} {}..{}", kind, first, last);
  }
  if (const auto* reply = std::get_if<raft::AppendReply>(&message.body))
    return reply->accepted ? fmt::format("{} {}", kind, reply->index) : fmt::format("{} refused", kind);
  if (const auto* vote = std::get_if<raft::VoteReply>(&message.body))
    return fmt::format("{} {}", kind, vote->granted ? "granted" : "refused");
  if (const auto* vote = std::get_if<raft::PreVoteReply>(&message.body))
    return fmt::format("{} {}", kind, vote->granted ? "granted" : "refused");
  if (std::holds_alternative<raft::VoteRequest>(message.body))
    return fmt::format("{}, term {}", kind, message.term);
  return std::string(kind);
}

std::optional<MessageWords> read_raft_message(std::string_view payload) {
  const auto message = raft::decode_message(payload);
  if (!message) return std::nullopt;
  const std::string_view kind = raft::kind_name(message->body);
  return MessageWords{kind, label_of(*message), raft::to_text(message->body), message->term,
                      subject_of(kind)};
}

}  // namespace

const ProtocolRow& raft_row() {
  static const ProtocolRow row = {
      .name = "raft",
      .text = "Raft: a leader elected by a majority replicates a log (Ongaro and Ousterhout, 2014)",
      .promise =
          "linearizability (with read-mode lease, only while clock drift is bounded); available while a "
          "majority is connected",
      .workload = "register",
      .model = "linearizable",
      .powers =
          {.leader = true, .log = true, .transfer = true, .members = true, .majority = true, .repairs = true},
      .settings = kRaftSettings,
      .plants = raft::all_plants(),
      .plant_without_sessions = "R18",
      .message_kinds = raft::kind_names(),
      .make = make_core,
      .endurance = endurance_of,
      .make_invariants = make_invariants_of<raft::ClusterInvariants>,
      .read_message = read_raft_message,
      .waives_promise = waives_promise,
      .refound = raft::refound,
  };
  return row;
}

}  // namespace ordeal
