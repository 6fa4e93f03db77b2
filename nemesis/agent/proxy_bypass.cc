#include "nemesis/agent/proxy_bypass.h"

#include "nemesis/agent/iptables.h"
#include "nemesis/agent/remotes/remote_rules.h"

#include <fmt/format.h>

#include <string>

namespace ordeal::agent {
namespace {

constexpr const char* kBypassInChain = "ORDEAL_BYPASS_IN";
constexpr const char* kBypassOutChain = "ORDEAL_BYPASS_OUT";

ChainSet bypass_chains() {
  return {"raw", {{kBypassInChain, "PREROUTING"}, {kBypassOutChain, "OUTPUT"}}};
}

}  // namespace

Status bypass_proxy(const std::vector<Family>& families, std::string_view agent_port,
                    std::uint16_t probe_port) {
  ChainSet::Rules rules;
  for (const std::string& ports : ports_of_agents(agent_port, probe_port)) {
    rules[kBypassInChain].push_back(fmt::format("-p tcp --dport {} -j CT --notrack", ports));
    rules[kBypassOutChain].push_back(fmt::format("-p tcp --sport {} -j CT --notrack", ports));
  }
  for (const Family family : families) {
    if (const auto written = bypass_chains().write(family, rules); !written) return written.error();
  }
  return {};
}

Status end_proxy_bypass(const std::vector<Family>& families) {
  return bypass_chains().remove(families);
}

bool has_proxy_rules() {
  const Result<std::string> rules = save_table(Family::kIpv4, "nat");
  return rules && rules->contains(" -j REDIRECT");
}

}  // namespace ordeal::agent
