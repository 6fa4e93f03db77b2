#include "node/multipaxos/membership.h"

#include "common/check.h"
#include "node/node_list.h"

namespace ordeal::multipaxos {

using namespace node_list;

bool Members::is_voter(NodeId node) const {
  return holds(voters, node);
}

bool Members::is_member(NodeId node) const {
  return holds(voters, node) || holds(learners, node);
}

Members normalized(Members members) {
  normalize(members.voters);
  normalize(members.learners);
  return members;
}

std::optional<std::string> find_fault(const Members& members) {
  if (members.voters.empty()) return "a cluster needs at least one voter";
  if (members.voters.size() > 64) return "a cluster has at most 64 voters";
  if (holds(members.voters, kNoNode) || holds(members.learners, kNoNode)) {
    return "node ids are counted from 1";
  }
  for (const NodeId node : members.learners) {
    if (holds(members.voters, node)) return node_name(node) + " cannot be a voter and a learner at once";
  }
  return std::nullopt;
}

std::string to_text(const Members& members) {
  std::string text;
  append_names(text, "voters", members.voters);
  append_names(text, "learners", members.learners);
  return text.empty() ? "nobody" : text;
}

void encode(Encoder& out, const Era& era) {
  out.id(era.from);
  encode_folders(out, era.members.folders);
  encode_nodes(out, era.members.voters);
  encode_nodes(out, era.members.learners);
}

Bytes encode(const Era& era) {
  Encoder out;
  encode(out, era);
  return std::move(out).take();
}

Era decode_era(Decoder& in) {
  Era era;
  era.from = in.id<LogIndex>();
  era.members.folders = decode_folders(in);
  era.members.voters = decode_nodes(in);
  era.members.learners = decode_nodes(in);
  for (const NodeId node : era.members.learners) {
    if (holds(era.members.voters, node)) in.fail();
  }
  return era;
}

std::optional<Era> decode_era(std::string_view bytes) {
  Decoder in(bytes);
  Era era = decode_era(in);
  if (!in.finished()) return std::nullopt;
  return era;
}

const Era& Eras::era_at(LogIndex slot) const {
  ORDEAL_CHECK(!eras_.empty());
  auto era = eras_.rbegin();
  while (era->from > slot && std::next(era) != eras_.rend()) ++era;
  return *era;
}

std::vector<NodeId> Eras::members_since(LogIndex slot) const {
  std::vector<NodeId> all;
  for (const Era& era : eras_) {
    if (&era != &era_at(slot) && era.from <= slot) continue;
    all.insert(all.end(), era.members.voters.begin(), era.members.voters.end());
    all.insert(all.end(), era.members.learners.begin(), era.members.learners.end());
  }
  normalize(all);
  return all;
}

void Eras::add(Era era) {
  std::erase_if(eras_, [&](const Era& known) { return known.from >= era.from; });
  eras_.push_back(std::move(era));
}

std::vector<Era> Eras::since(LogIndex slot) const {
  std::vector<Era> later = {era_at(slot)};
  for (const Era& era : eras_) {
    if (era.from > slot) later.push_back(era);
  }
  return later;
}

}  // namespace ordeal::multipaxos
