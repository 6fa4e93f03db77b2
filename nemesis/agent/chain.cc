#include "nemesis/agent/chain.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>

namespace ordeal::agent {
namespace {

constexpr std::string_view kTimeForm = "%Y-%m-%dT%H:%M:%S";

std::string rule_text(const ChainRule& rule) {
  const std::string probes =
      rule.probe_port != 0 ? fmt::format(" -p udp -m udp --dport {}", rule.probe_port) : "";
  return fmt::format("-s {}{}{} -m comment --comment {}{} -j DROP", rule.source, probes,
                     expiry_match(rule.stop), kCommentPrefix, rule.fault);
}

// Types 135 and 136, neighbour solicitation and advertisement (RFC 4861). No fault's id has a colon.
constexpr std::array<std::string_view, 2> kNeighbourTypes = {"135", "136"};
constexpr std::string_view kNeighbourComment = "ordeal::neighbours";

std::size_t exemptions_of(Family family) {
  return family == Family::kIpv4 ? 0 : kNeighbourTypes.size();
}

/// Splits at spaces; a word may be in double quotes, with backslash escapes.
std::vector<std::string> words_of(std::string_view line) {
  std::vector<std::string> words;
  std::size_t i = 0;
  while (i < line.size()) {
    if (line[i] == ' ') {
      ++i;
      continue;
    }
    std::string word;
    bool quoted = false;
    for (; i < line.size() && (quoted || line[i] != ' '); ++i) {
      if (line[i] == '"') {
        quoted = !quoted;
      } else {
        if (quoted && line[i] == '\\' && i + 1 < line.size()) ++i;
        word += line[i];
      }
    }
    words.push_back(std::move(word));
  }
  return words;
}

/// Without the prefix length of a single address; a longer list of addresses stays as it is, and so matches
/// nothing.
std::string single_address(const std::string& source) {
  for (const std::string_view whole : {"/32", "/128"}) {
    if (source.size() > whole.size() && source.ends_with(whole))
      return source.substr(0, source.size() - whole.size());
  }
  return source;
}

/// The words after `-A ORDEAL_IN`. None: not a rule that this program writes.
std::optional<ChainRule> parse_rule(const std::vector<std::string>& words) {
  ChainRule rule;
  bool drops = false;
  bool udp = false;
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    const std::string& option = words[i];
    const std::string& argument = words[i + 1];
    if (option == "-s") {
      rule.source = single_address(argument);
    } else if (option == "--datestop") {
      rule.stop = parse_stop(argument);
      if (!rule.stop) return std::nullopt;
    } else if (option == "--comment" && argument.starts_with(kCommentPrefix)) {
      rule.fault = argument.substr(kCommentPrefix.size());
    } else if (option == "--dport") {
      std::from_chars(argument.data(), argument.data() + argument.size(), rule.probe_port);
    } else if (option == "-p") {
      udp = argument == "udp" || argument == "17";  // by number where /etc/protocols is missing
      if (!udp) return std::nullopt;
    } else if (option == "-j") {
      drops = argument == "DROP";
    } else if (option != "-m" || (argument != "time" && argument != "comment" && argument != "udp")) {
      return std::nullopt;
    }
  }
  const bool complete = drops && udp == (rule.probe_port != 0) && !rule.source.empty() &&
                        !rule.fault.empty() && words.size() % 2 == 0;
  return complete ? std::optional(rule) : std::nullopt;
}

/// As iptables-save prints what partition_rules() has written.
bool is_exemption(const std::vector<std::string>& words) {
  const auto holds = [&](std::vector<std::string> expected) {
    return std::search(words.begin(), words.end(), expected.begin(), expected.end()) != words.end();
  };
  return holds({"-p", "ipv6-icmp"}) && words.front() == "-p" && words.back() == "RETURN" &&
         holds({"--comment", std::string(kNeighbourComment)});
}

}  // namespace

std::int64_t stop_second(std::int64_t deadline_wall_ns) {
  // xt_time compares whole seconds and matches while now <= stop, that is until stop + 1.
  return (deadline_wall_ns + 999'999'999) / 1'000'000'000 - 1;
}

std::int64_t stop_second(MonotonicTime deadline, Now now) {
  return stop_second((now.wall + (deadline - now.monotonic)).ns());
}

std::string expiry_match(std::optional<std::int64_t> stop) {
  return stop ? fmt::format(" -m time --datestop {:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(*stop)) : "";
}

std::optional<std::int64_t> parse_stop(const std::string& text) {
  std::tm parts{};
  const char* end = strptime(text.c_str(), kTimeForm.data(), &parts);
  if (end == nullptr || *end != '\0') return std::nullopt;
  return timegm(&parts);
}

ChainSet partition_chains() {
  return {"filter", {{kChainName, "INPUT", Chain::Jump::kKeptFirst}, {kTrialChainName, ""}}};
}

ChainSet::Rules partition_rules(Family family, const std::vector<ChainRule>& rules) {
  if (rules.empty()) return {};
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < exemptions_of(family); ++i)
    texts.push_back(fmt::format("-p ipv6-icmp -m icmp6 --icmpv6-type {} -m comment --comment {} -j RETURN",
                                kNeighbourTypes[i], kNeighbourComment));
  for (const ChainRule& rule : rules) texts.push_back(rule_text(rule));
  return {{kChainName, texts}};
}

ChainState chain_state(const ChainSet::Listing& listing) {
  ChainState state{listing.at(kChainName), 0, {}, {}};
  for (const auto& [text, packets] : state.listed) {
    const std::vector<std::string> words = words_of(text);
    if (state.rules.empty() && is_exemption(words))
      ++state.exemptions;
    else if (const auto rule = parse_rule(words))
      state.rules.push_back({*rule, packets});
    else
      state.strange.push_back(text);
  }
  return state;
}

Status check_written(Family family, const ChainState& state, const std::vector<ChainRule>& rules) {
  const auto differs = [](std::string what) { return Status(Error{ErrorCode::kInternal, std::move(what)}); };
  if (!state.present) return differs(fmt::format("the chain {} is missing after it was written", kChainName));
  if (state.jumps != 1 || !state.jump_first)
    return differs(fmt::format(
        "INPUT has {} jumps to {}, and {} of them in first position. Expected exactly one, in first position",
        state.jumps, kChainName, state.jump_first ? 1 : 0));
  if (!state.strange.empty())
    return differs("Ordeal's chain contains a rule that Ordeal did not write: " + state.strange.front());
  const bool equal = std::equal(state.rules.begin(), state.rules.end(), rules.begin(), rules.end(),
                                [](const CountedRule& a, const ChainRule& b) { return a.rule == b; });
  if (!equal || state.exemptions != exemptions_of(family))
    return differs(fmt::format("the chain {} holds {} rules that differ from the {} written", kChainName,
                               state.rules.size(), rules.size()));
  return {};
}

}  // namespace ordeal::agent
