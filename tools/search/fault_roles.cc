#include "tools/search/fault_roles.h"

#include "common/message_fault.h"
#include "tools/search/trial.h"

#include <algorithm>
#include <array>

namespace ordeal::search {
namespace {

constexpr const char* kSilence = "silence";
constexpr const char* kRestart = "restart";
constexpr const char* kRestartOfAll = "restart of all";
constexpr const char* kLostReply = "lost reply";
constexpr const char* kLateMessage = "late message";

struct Role {
  double weight;
  std::string_view effect;  ///< empty: like no other
  std::string_view words;   ///< empty: its label stands in
};

/// For the shapes that kShapes does not list.
Role role_of_kind(FaultKind kind) {
  switch (kind) {
    case FaultKind::kPartition:
      return {0.3, kSilence, ""};
    case FaultKind::kPause:
      return {2, kSilence, "pausing {}"};
    case FaultKind::kPackets:
    case FaultKind::kGray:
    case FaultKind::kCpu:
      return {0.1, kSilence, ""};
    case FaultKind::kKill:
      return {2, kRestart, "killing {}"};
    case FaultKind::kPower:
      return {1.5, kRestart, "cutting the power of {}"};
    case FaultKind::kShutdown:
      return {0.5, kRestart, "shutting {} down"};
    case FaultKind::kClock:
      return {0.15, "", "skewing the clock of {}"};
    case FaultKind::kMembers:
      return {1.5, "change of members", ""};
    case FaultKind::kMemory:
    case FaultKind::kDns:
      return {0.1, "", ""};
    case FaultKind::kDisk:
    case FaultKind::kTransfer:
    case FaultKind::kDeletePod:
    case FaultKind::kRequest:
    case FaultKind::kRollout:
    case FaultKind::kEvict:
    case FaultKind::kScale:
    case FaultKind::kUpgrade:
    case FaultKind::kUnknown:
      break;
  }
  return {1, "", ""};
}

struct ShapeRole {
  FaultKind kind;
  std::string_view shape;
  Role role;
};

constexpr std::array<ShapeRole, 21> kShapes = {{
    {FaultKind::kPartition, "isolate-one", {2.5, kSilence, "isolating {}"}},
    {FaultKind::kPartition, "one-way", {1, kSilence, "cutting the links of {} in one direction"}},
    {FaultKind::kPartition, "inbound", {0.5, kSilence, "dropping the packets to {}"}},
    {FaultKind::kPartition, "outbound", {0.5, kSilence, "dropping the packets from {}"}},
    {FaultKind::kPartition, "", {1.5, kSilence, "cutting {} off"}},
    {FaultKind::kPackets, "delay", {0.7, kSilence, "delaying the packets of {}"}},
    {FaultKind::kPackets, "clog", {0.7, kSilence, "holding the packets of {}"}},
    {FaultKind::kPackets, "loss", {0.3, kSilence, "losing some packets of {}"}},
    {FaultKind::kPower, "torn", {0.7, kRestart, "a torn power loss of {}"}},
    {FaultKind::kClock, "jump-forward", {1.3, "clock ahead", "moving the clock of {} forward"}},
    {FaultKind::kClock, "jump-back", {1.3, "clock behind", "moving the clock of {} back"}},
    {FaultKind::kClock, "freeze", {0.5, "clock behind", "freezing the clock of {}"}},
    {FaultKind::kDisk, "slow", {0.7, kSilence, "slowing the disk of {}"}},
    {FaultKind::kDisk, "full", {0.7, "", "filling the disk of {}"}},
    {FaultKind::kDisk, "sync-error", {1.3, "disk error", "failing the syncs of {}"}},
    {FaultKind::kDisk, "error", {0.5, "disk error", "an I/O error on {}"}},
    {FaultKind::kDisk, "short-write", {0.5, "", "a short write on {}"}},
    {FaultKind::kDisk, "read-error", {0.1, "", "a read error on {}"}},
    {FaultKind::kRequest, "lose-reply", {1.5, kLostReply, "losing replies between {}"}},
    {FaultKind::kRequest, "delay", {0.8, kLateMessage, "delaying messages between {}"}},
    {FaultKind::kRequest, "hold", {1, kLateMessage, "holding a connection between {}"}},
}};

Role role_of(const FaultRequest& request) {
  const FaultKind kind = fault_traits(request.fault).kind;
  const auto* const found = std::ranges::find_if(
      kShapes, [&](const ShapeRole& each) { return each.kind == kind && each.shape == request.shape; });
  return found == kShapes.end() ? role_of_kind(kind) : found->role;
}

}  // namespace

Part part_of(const FaultRequest& request) {
  const FaultTraits& fault = fault_traits(request.fault);
  const FaultEffect effect = fault.shape(request.shape).effect;
  if (effect == FaultEffect::kStops) return Part::kCrash;
  return effect == FaultEffect::kPauses || fault.cuts_links ? Part::kSilence : Part::kCondition;
}

bool has_one_node(const FaultRequest& request) {
  return request.target == "leader" || request.target == "follower" || request.target == "one" ||
         request.target == kThatNode;
}

double weight_of(const FaultRequest& request) {
  return role_of(request).weight;
}

bool shapes_traffic(const FaultRequest& request) {
  const FaultKind kind = fault_traits(request.fault).kind;
  return kind == FaultKind::kPackets || kind == FaultKind::kGray;
}

std::set<std::string> effects_of(const FaultRequest& request) {
  const Role role = role_of(request);
  if (role.effect.empty()) return {label_of(request)};
  std::set<std::string> effects{std::string(role.effect) +
                                (request.to.empty() ? "" : " to " + far_end_of(request))};
  if (fault_traits(request.fault).loses_unsynced) effects.insert("loss of unsynced writes");
  if (role.effect == kRestart && request.target == "all" && request.role.empty())
    effects.insert(kRestartOfAll);
  return effects;
}

std::string family_of(const std::string& effect) {
  for (const char* interruption : {kSilence, kRestart, kLostReply, kLateMessage}) {
    if (effect.starts_with(interruption)) return "interruption";
  }
  return effect.substr(0, effect.find(' '));
}

std::string words_of(const FaultRequest& request) {
  const std::string words(role_of(request).words);
  if (words.empty()) return "the fault " + label_of(request) + (request.target.empty() ? "" : " on {}");
  const FaultTraits& fault = fault_traits(request.fault);
  const std::string far_end = request.to.empty() || request.to == "clients" ? "the clients"
                              : request.to == kToPeers ? has_one_node(request) ? "its peers" : "their peers"
                                                       : request.to;
  if (fault.kind == FaultKind::kRequest) return words + " and " + far_end;
  return request.to.empty() ? words : words + " from " + far_end;
}

std::string noun_of(const FaultRequest& request) {
  const std::string_view effect = role_of(request).effect;
  if (effect == kLostReply) return "reply loss";
  if (effect == kLateMessage) return kLateMessage;
  if (request.is(FaultKind::kPower)) return "power loss";
  if (request.is(FaultKind::kPackets)) return "packet fault";
  return part_of(request) == Part::kCondition ? request.fault + " fault" : request.fault;
}

}  // namespace ordeal::search
