#include "nemesis/agent/nft_filter.h"

#include "common/check.h"
#include "nemesis/agent/chain.h"
#include "nemesis/agent/command.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <sstream>
#include <vector>

namespace ordeal::agent {
namespace {

std::string nft_table(std::string_view chain, Family family) {
  return fmt::format("{}_{}", chain, to_text(family));
}

std::string next_word(std::istream& words) {
  std::string word;
  words >> word;
  return word;
}

std::string rest_of_line(std::istream& words) {
  std::string rest;
  std::getline(words >> std::ws, rest);
  return rest;
}

/// A table has the chain `rules`, and a chain INPUT or OUTPUT that jumps to it.
class NftTranslator {
 public:
  NftTranslator(Family family, WallTime now) : family_(family), now_(now) {}

  Status add_line(const std::string& line) {
    std::istringstream words(line);
    const std::string verb = next_word(words);
    if (verb == "*filter" || verb == "COMMIT") return {};
    const std::string chain = verb.starts_with(':') ? verb.substr(1) : next_word(words);
    std::string rest = rest_of_line(words);
    if (verb == "-I" && rest.starts_with("1 ")) rest.erase(0, 2);
    const bool is_jump = (chain == "INPUT" || chain == "OUTPUT") && rest.starts_with("-j ");
    const std::string table = nft_table(is_jump ? rest.substr(3) : chain, family_);
    if (is_jump) {
      set_jump(table, chain, verb != "-D");
    } else if (verb == "-A" || verb == "-I") {
      return add_rule(verb == "-A" ? "add" : "insert", table, rest);
    } else if (verb == "-X") {
      done_.script += fmt::format("delete table inet {}\n", table);
    } else {
      ORDEAL_CHECK(verb == "-F" || verb.starts_with(':'));
      done_.script +=
          fmt::format("add table inet {0}\nadd chain inet {0} rules\nflush chain inet {0} rules\n", table);
      done_.rules[table].clear();
    }
    return {};
  }

  NftTransaction finish() && { return std::move(done_); }

 private:
  [[nodiscard]] const char* by_family(const char* ipv4, const char* ipv6) const {
    return family_ == Family::kIpv4 ? ipv4 : ipv6;
  }

  /// Just before the machine's own filters, like a jump at the top of INPUT.
  void set_jump(const std::string& table, const std::string& from, bool wanted) {
    done_.script += fmt::format(
        "add chain inet {0} {1} {{ type filter hook {2} priority -1; }}\nflush chain inet {0} {1}\n", table,
        from, from == "INPUT" ? "input" : "output");
    if (wanted)
      done_.script += fmt::format("add rule inet {} {} meta nfproto {} jump rules\n", table, from,
                                  by_family("ipv4", "ipv6"));
  }

  Status add_rule(std::string_view how, const std::string& table, const std::string& arguments) {
    std::istringstream words(arguments);
    std::string rule;
    for (std::string option; words >> option;) {
      const std::optional<std::string> part = translate_option(table, option, words);
      if (!part)
        return Error{ErrorCode::kUnsupported, "this rule cannot be written with nftables: " + arguments};
      if (!part->empty()) rule += ' ' + *part;
    }
    // A comment has at most 128 bytes, which is too few for the arguments themselves.
    const std::string comment = fmt::format("{:x}", std::hash<std::string>()(arguments));
    done_.script += fmt::format("{} rule inet {} rules{} comment \"{}\"\n", how, table, rule, comment);
    done_.rules[table][comment] = arguments;
    return {};
  }

  std::optional<std::string> translate_option(const std::string& table, const std::string& option,
                                              std::istream& words) {
    std::string value = next_word(words);
    if (option == "-m" || option == "--comment") return "";
    if (option == "-i" || option == "-o") return fmt::format("{}ifname \"{}\"", option[1], value);
    if (option == "-s" || option == "-d")
      return fmt::format("{} {}addr {}", by_family("ip", "ip6"), option[1], value);
    if (option == "-p") {
      protocol_ = value == "ipv6-icmp" ? "58" : value;  // /etc/protocols may be missing
      return "meta l4proto " + protocol_;
    }
    if (option == "--sport" || option == "--dport") {
      std::ranges::replace(value, ':', '-');
      return fmt::format("{} {} {}", protocol_, option.substr(2), value);
    }
    if (option == "--icmpv6-type") return "icmpv6 type " + value;
    if (option == "--tcp-flags" && value == "RST" && next_word(words) == "NONE")
      return "tcp flags & rst == 0";
    if (const auto stop = option == "--datestop" ? parse_stop(value) : std::nullopt)
      return "meta nfproto @" + lease(table, *stop);
    if (option == "-j" && value == "DROP") return "counter drop";
    if (option == "-j" && value == "RETURN") return "counter return";
    if (option == "-j" && value == "REJECT") return "counter reject";
    if (option == "--reject-with" && value == "tcp-reset") return "with tcp reset";
    return std::nullopt;
  }

  /// The name of a set that matches until the end of that second. Each renewal uses the same names again.
  std::string lease(const std::string& table, std::int64_t stop) {
    std::map<std::int64_t, std::string>& sets = leases_[table];
    const auto [set, is_new] = sets.try_emplace(stop, fmt::format("lease{}", sets.size()));
    if (!is_new) return set->second;
    const std::string path = fmt::format("inet {} {}", table, set->second);
    done_.script += fmt::format("add set {0} {{ type nf_proto; flags timeout; }}\nflush set {0}\n", path);
    // A timeout of 0 would never end.
    if (const std::int64_t left_ms = (WallTime(seconds(stop + 1).ns()) - now_).ms(); left_ms > 0)
      done_.script += fmt::format("add element {} {{ {} timeout {}s{}ms }}\n", path,
                                  by_family("ipv4", "ipv6"), left_ms / 1000, left_ms % 1000);
    return set->second;
  }

  Family family_;
  WallTime now_;
  std::string protocol_;                                               ///< of the current rule
  std::map<std::string, std::map<std::int64_t, std::string>> leases_;  ///< by table and last second
  NftTransaction done_;
};

/// The names that Ordeal's chains have for iptables. kChainName is first, where its reader expects its jump.
Result<std::vector<std::string>> list_nft_chains(Family family) {
  const auto listing = run_command({"nft", "list", "tables", "inet"});
  if (!listing) return listing.error();
  const std::string suffix = nft_table("", family);
  std::vector<std::string> chains;
  std::istringstream words(listing->out);
  for (std::string word; words >> word;) {
    if (word.starts_with("ORDEAL_") && word.ends_with(suffix))
      chains.push_back(word.substr(0, word.size() - suffix.size()));
  }
  std::stable_partition(chains.begin(), chains.end(),
                        [](const std::string& chain) { return chain == kChainName; });
  return chains;
}

}  // namespace

Result<NftTransaction> translate_to_nft(Family family, const std::string& transaction, WallTime now) {
  NftTranslator translator(family, now);
  std::istringstream lines(transaction);
  for (std::string line; std::getline(lines, line);) {
    if (Status added = translator.add_line(line); !added) return added.error();
  }
  return std::move(translator).finish();
}

Status NftFilter::restore(Family family, const std::string& transaction) {
  auto translated = translate_to_nft(family, transaction, os::now().wall);
  if (!translated) return translated.error();
  if (const auto ran = run_command({"nft", "-f", "-"}, translated->script); !ran) return ran.error();
  for (auto& [table, rules] : translated->rules) written_[table] = std::move(rules);
  return {};
}

Result<std::string> NftFilter::save(Family family) const {
  const auto chains = list_nft_chains(family);
  if (!chains) return chains.error();
  std::string text = "*filter\n";
  for (const std::string& chain : *chains) {
    const std::string table = nft_table(chain, family);
    const auto listing = run_command({"nft", "list", "table", "inet", table});
    if (!listing) return listing.error();
    text += fmt::format(":{} - [0:0]\n", chain);
    std::string inside;  // the chain of the table that the line belongs to
    std::istringstream lines(listing->out);
    for (std::string line; std::getline(lines >> std::ws, line);) {
      if (line.starts_with("chain ") || line == "}") {
        inside = line == "}" ? "" : line.substr(6, line.rfind(' ') - 6);
      } else if (inside == "rules") {
        const std::size_t count = line.find("counter packets ");
        text += fmt::format("[{}:0] -A {} {}\n",
                            count == std::string::npos ? 0 : std::strtoull(&line[count + 16], nullptr, 10),
                            chain, saved_rule(table, line));
      } else if (line.ends_with("jump rules")) {
        text += fmt::format("[0:0] -A {} -j {}\n", inside, chain);
      }
    }
  }
  return text + "COMMIT\n";
}

std::string NftFilter::saved_rule(const std::string& table, const std::string& listed) const {
  const auto rules = written_.find(table);
  if (rules == written_.end() || !listed.ends_with('"')) return listed;
  const std::string unclosed = listed.substr(0, listed.size() - 1);
  const auto rule = rules->second.find(unclosed.substr(unclosed.rfind('"') + 1));
  return rule == rules->second.end() ? listed : rule->second;
}

}  // namespace ordeal::agent
