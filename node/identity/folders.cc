#include "node/identity/folders.h"

namespace ordeal {
namespace {

/// No list of nodes begins with this count.
constexpr std::uint32_t kFoldersFollow = UINT32_MAX;

}  // namespace

void set_folder(Folders& folders, NodeId node, FolderId folder) {
  if (folder == FolderId()) {
    folders.erase(node);
  } else {
    folders[node] = folder;
  }
}

void encode_folders(Encoder& out, const Folders& folders) {
  if (folders.empty()) return;
  out.u32(kFoldersFollow);
  out.u32(static_cast<std::uint32_t>(folders.size()));
  for (const auto& [node, folder] : folders) {
    out.u32(node.value());
    out.id(folder);
  }
}

Folders decode_folders(Decoder& in) {
  Folders folders;
  if (Decoder ahead = in; ahead.u32() != kFoldersFollow) return folders;
  in.u32();
  for (std::uint32_t left = in.count(4 + 8); left > 0; --left) {
    const NodeId node(in.u32());
    const auto folder = in.id<FolderId>();
    if (node == kNoNode || folder == FolderId() || !folders.emplace(node, folder).second) in.fail();
  }
  if (folders.empty()) in.fail();
  return folders;
}

}  // namespace ordeal
