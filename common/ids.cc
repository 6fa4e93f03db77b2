#include "common/ids.h"

#include "common/text_parts.h"

namespace ordeal {

std::string node_name(NodeId node) {
  return fmt::format("n{}", node);
}

NodeId parse_node_name(std::string_view text) {
  if (text.size() < 2 || text[0] != 'n' || text[1] == '0') return kNoNode;
  const std::optional<std::uint32_t> number = to_number<std::uint32_t>(text.substr(1));
  return number ? NodeId(*number) : kNoNode;
}

}  // namespace ordeal
