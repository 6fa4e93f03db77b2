#include "checkers/lost_writes.h"

#include "checkers/detail_members.h"
#include "common/json_fields.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr std::string_view kLostWritesMember = "lost-writes";
constexpr std::size_t kMissingNamedMax = 5;

}  // namespace

static void json_fields(JsonFields& json, ReplicaLoss& replica) {
  json.field("node", replica.node);
  json.field("acknowledged", replica.acknowledged);
  json.field("missing", replica.missing);
  json.field("examples", replica.examples);
}

static void json_fields(JsonFields& json, LostWrites& counts) {
  json.field("acknowledged", counts.acknowledged);
  json.field("lost", counts.lost);
  json.field("replicas", counts.replicas);
}

void ReplicaLoss::add_missing(const Value& key, const Value& element) {
  ++missing;
  if (examples.size() < kMissingNamedMax)
    examples.push_back(to_text(element) + (key.is_nil() ? "" : " in " + to_text(key)));
}

std::vector<ReplicaLoss> name_replicas(std::map<NodeId, ReplicaLoss> by_node) {
  by_node.erase(kNoNode);
  std::vector<ReplicaLoss> replicas;
  for (auto& [node, replica] : by_node) {
    replica.node = node_name(node);
    replicas.push_back(std::move(replica));
  }
  return replicas;
}

std::optional<LostWrites> lost_writes(const Finding& finding) {
  if (finding.details.find(kLostWritesMember) == nullptr) return std::nullopt;
  return JsonFields::member<LostWrites>(*finding.details.as_map(), kLostWritesMember);
}

void set_lost_writes(const LostWrites& counts, Finding& finding) {
  const auto lacks_some = [](const ReplicaLoss& replica) { return replica.missing > 0; };
  if (counts.lost == 0 && std::ranges::none_of(counts.replicas, lacks_some)) return;
  set_detail(finding.details, kLostWritesMember, JsonFields::write(counts));
}

}  // namespace ordeal
