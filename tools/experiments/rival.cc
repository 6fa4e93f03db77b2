#include "tools/experiments/rival.h"

#include "common/yaml/fields.h"

namespace ordeal::experiments {
namespace {

constexpr const char* kDefaults = "{runs: {sim: 12, real: 6}, environments: [sim], controls: []}";

void put(Tree& map, const Tree& member) {
  std::erase_if(map.items, [&](const Tree& item) { return item.key == member.key; });
  map.items.push_back(member);
}

}  // namespace

Tree rival_of(const Tree& root) {
  const Tree& rival = root.at("rival");
  if (root.find("claim") == nullptr || rival.find("expect") == nullptr || rival.find("finding") == nullptr)
    yaml::fail(root.find("rival") != nullptr ? rival : root,
               "a rival needs a file with a 'claim', and its own 'expect' and 'finding' under 'rival'");
  Tree name = root.at("name");
  name.text += "-rival";
  // Its verdict is about another setting, so it neither confirms nor corrects an episode.
  Tree claim = root.at("claim");
  std::erase_if(claim.items, [](const Tree& item) { return item.key == "stance" || item.key == "changed"; });
  Tree derived = root;
  std::erase_if(derived.items, [](const Tree& item) { return item.key == "rival" || item.key == "setup"; });
  const Tree defaults = read_tree(kDefaults, rival.file.name()).value();
  for (const Tree& member : defaults.items) put(derived, member);
  for (const Tree& member : rival.items) {
    if (member.key == "with") continue;
    put(member.key == "expect" || member.key == "finding" ? claim : derived, member);
  }
  put(derived, name);
  put(derived, claim);
  return derived;
}

}  // namespace ordeal::experiments
