#pragma once
// The ids of data folders. A voter is a node's name together with the id of its folder, so a node that has
// lost its data cannot vote as the node that it was.

#include "common/codec.h"
#include "common/ids.h"

#include <map>

namespace ordeal {

/// Picked at random when a node first finds its folder empty. 0: the folder is older than these ids.
using FolderId = StrongInt<struct FolderIdTag>;
/// The id of the folder that founded, restored or continued the cluster. 0: the cluster is older than these
/// ids.
using ClusterId = StrongInt<struct ClusterIdTag>;

/// The folder of each voter. Those with the id 0 are left out, so that equal memberships compare equal.
using Folders = std::map<NodeId, FolderId>;

[[nodiscard]] inline FolderId folder_of(const Folders& folders, NodeId node) {
  const auto found = folders.find(node);
  return found == folders.end() ? FolderId() : found->second;
}
void set_folder(Folders& folders, NodeId node, FolderId folder);

/// Writes nothing if there are none, which is how earlier releases stored a membership. A list of nodes, or
/// the end of the input, must follow.
void encode_folders(Encoder& out, const Folders& folders);
[[nodiscard]] Folders decode_folders(Decoder& in);

}  // namespace ordeal
