#include "node/raft/configuration.h"

#include "node/node_list.h"

namespace ordeal::raft {

using namespace node_list;

bool Configuration::is_voter(NodeId node) const {
  return holds(voters, node) || holds(outgoing, node);
}

bool Configuration::is_voter(NodeId node, FolderId folder) const {
  return (holds(voters, node) && folder_of(folders, node) == folder) ||
         (holds(outgoing, node) && folder_of(outgoing_folders, node) == folder);
}

std::vector<NodeId> Configuration::members() const {
  std::vector<NodeId> all = voters;
  all.insert(all.end(), outgoing.begin(), outgoing.end());
  all.insert(all.end(), learners.begin(), learners.end());
  normalize(all);
  return all;
}

Configuration normalized(Configuration configuration) {
  normalize(configuration.voters);
  normalize(configuration.outgoing);
  normalize(configuration.learners);
  return configuration;
}

std::optional<std::string> find_fault(const Configuration& configuration) {
  if (configuration.voters.empty()) return "a cluster needs at least one voter";
  if (holds(configuration.voters, kNoNode) || holds(configuration.learners, kNoNode)) {
    return "node ids are counted from 1";
  }
  for (const NodeId node : configuration.learners) {
    if (holds(configuration.voters, node))
      return node_name(node) + " cannot be a voter and a learner at once";
  }
  return std::nullopt;
}

std::string to_text(const Configuration& configuration) {
  std::string text;
  append_names(text, "voters", configuration.voters);
  append_names(text, "outgoing", configuration.outgoing);
  append_names(text, "learners", configuration.learners);
  return text.empty() ? "nobody" : text;
}

void encode(Encoder& out, const Configuration& configuration) {
  encode_folders(out, configuration.folders);
  encode_nodes(out, configuration.voters);
  encode_folders(out, configuration.outgoing_folders);
  encode_nodes(out, configuration.outgoing);
  encode_nodes(out, configuration.learners);
}

Bytes encode(const Configuration& configuration) {
  Encoder out;
  encode(out, configuration);
  return std::move(out).take();
}

Configuration decode_configuration(Decoder& in) {
  Configuration configuration;
  configuration.folders = decode_folders(in);
  configuration.voters = decode_nodes(in);
  configuration.outgoing_folders = decode_folders(in);
  configuration.outgoing = decode_nodes(in);
  configuration.learners = decode_nodes(in);
  for (const NodeId node : configuration.learners) {
    if (holds(configuration.voters, node)) in.fail();
  }
  return configuration;
}

std::optional<Configuration> decode_configuration(std::string_view bytes) {
  Decoder in(bytes);
  Configuration configuration = decode_configuration(in);
  if (!in.finished()) return std::nullopt;
  return configuration;
}

}  // namespace ordeal::raft
