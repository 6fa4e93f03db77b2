#include "controller/env/wire/reach.h"

#include <fmt/format.h>

namespace ordeal::env {
namespace {

std::string difference(const Cut& pair, Families families, const Arrived& arrived, bool should_be_cut) {
  const std::string name = fmt::format("{}->{}", node_name(pair.from), node_name(pair.to));
  if (should_be_cut) {
    if (arrived == Arrived{}) return {};
    return fmt::format("{} should be cut, but {} datagrams arrived over IPv4 and {} over IPv6", name,
                       arrived.ipv4, arrived.ipv6);
  }
  const bool ipv4_missing = families.ipv4 && arrived.ipv4 == 0;
  const bool ipv6_missing = families.ipv6 && arrived.ipv6 == 0;
  if (!ipv4_missing && !ipv6_missing) return {};
  const char* family = !ipv4_missing ? "IPv6" : !ipv6_missing ? "IPv4" : "IPv4 or IPv6";
  return fmt::format("{} should be open, but nothing arrived over {}", name, family);
}

}  // namespace

std::map<Cut, Families> ordered_pairs(const std::vector<Endpoint>& endpoints) {
  std::map<Cut, Families> pairs;
  for (const Endpoint& from : endpoints) {
    for (const Endpoint& to : endpoints) {
      if (from.node != to.node) pairs[{from.node, to.node}] = common_families(from, to);
    }
  }
  return pairs;
}

std::vector<std::string> differences(const ReachMatrix& matrix, const ReachExpectation& expectation) {
  std::vector<std::string> sentences;
  for (const auto& [pair, families] : expectation.pairs) {
    if (expectation.unknown.contains(pair)) continue;
    const auto it = matrix.find(pair);
    if (it == matrix.end()) {
      sentences.push_back(fmt::format("{}->{} was not measured", node_name(pair.from), node_name(pair.to)));
      continue;
    }
    std::string sentence = difference(pair, families, it->second, expectation.cut.contains(pair));
    if (!sentence.empty()) sentences.push_back(std::move(sentence));
  }
  return sentences;
}

Value to_value(const ReachMatrix& matrix) {
  Value::List cut;
  for (const auto& [pair, arrived] : matrix) {
    if (arrived == Arrived{}) cut.emplace_back(Value::List{node_name(pair.from), node_name(pair.to)});
  }
  return Value::Map{{"pairs", static_cast<std::int64_t>(matrix.size())}, {"cut", std::move(cut)}};
}

}  // namespace ordeal::env
