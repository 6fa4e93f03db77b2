#include "nemesis/agent/iptables.h"

#include "common/text_parts.h"
#include "nemesis/agent/command.h"
#include "nemesis/agent/nft_filter.h"
#include "nemesis/agent/ssh_rules.h"

#include <fmt/format.h>

namespace ordeal::agent {
namespace {

std::string program(Family family, std::string_view what) {
  return fmt::format("{}tables-{}", family == Family::kIpv4 ? "ip" : "ip6", what);
}

std::optional<NftFilter>& nft_filter_of_process() {
  static std::optional<NftFilter> filter;
  return filter;
}

Status restore_chain(Family family, const std::string& text) {
  const std::string transaction = with_ssh_rules(text, protected_ssh_ports());
  if (auto& nft = nft_filter_of_process(); nft && text.starts_with("*filter\n"))
    return nft->restore(family, transaction);
  const auto restored = run_command({program(family, "restore"), "-w", "3", "--noflush"}, transaction);
  return restored ? Status() : Status(restored.error());
}

ListedChain find_chain(const Chain& chain, const std::vector<std::string_view>& lines) {
  ListedChain found;
  bool hook_seen = false;
  for (const std::string_view line : lines) {
    if (line.starts_with(fmt::format(":{} ", chain.name))) found.present = true;
    // A rule is "[packets:bytes] -A CHAIN TEXT".
    const std::vector<std::string_view> words = split_at(line, " ");
    if (words.size() < 3 || words[1] != "-A") continue;
    const std::string text(words.size() > 3 ? words[3].begin() : line.end(), line.end());
    if (words[2] == chain.hook) {
      const bool is_jump = text == "-j " + chain.name;
      if (is_jump) ++found.jumps;
      if (!std::exchange(hook_seen, true)) found.jump_first = is_jump;
    }
    if (words[2] != chain.name) continue;
    if (words.back() == "RETURN" && text.find(kSshComment) != std::string::npos)
      ++found.ssh_rules;
    else
      found.listed.push_back(
          {text, to_number<std::uint64_t>(line.substr(1, line.find(':') - 1)).value_or(0)});
  }
  return found;
}

std::string jump_changes(const Chain& chain, const ListedChain& before, bool is_wanted) {
  const bool is_in_place = before.jumps == 1 && (before.jump_first || chain.jump != Chain::Jump::kKeptFirst);
  if (chain.hook.empty() || (is_wanted && is_in_place)) return "";
  std::string text;
  for (std::size_t i = 0; i < before.jumps; ++i) text += fmt::format("-D {} -j {}\n", chain.hook, chain.name);
  if (!is_wanted) return text;
  if (chain.jump == Chain::Jump::kLast) return text + fmt::format("-A {} -j {}\n", chain.hook, chain.name);
  return text + fmt::format("-I {} 1 -j {}\n", chain.hook, chain.name);
}

}  // namespace

void use_nft_filter(bool is_used) {
  nft_filter_of_process() = is_used ? std::optional(NftFilter()) : std::nullopt;
}

Result<std::string> save_table(Family family, const std::string& table) {
  if (const auto& nft = nft_filter_of_process(); nft && table == "filter") return nft->save(family);
  auto listing = run_command({program(family, "save"), "-c", "-t", table});
  if (!listing) return listing.error();
  return std::move(listing->out);
}

Result<ChainSet::Listing> ChainSet::parse(std::string_view saved) const {
  const std::vector<std::string_view> lines = split_at(saved, "\n");
  const auto begin = std::find(lines.begin(), lines.end(), "*" + table);
  const auto end = std::find(begin, lines.end(), "COMMIT");
  // A table that nobody has used yet is not printed at all.
  if (begin != lines.end() && end == lines.end())
    return Error{
        ErrorCode::kInternal,
        fmt::format("the state of the {} table is unknown, because its listing ends before COMMIT", table)};
  Listing listing;
  for (const Chain& chain : chains) listing[chain.name] = find_chain(chain, {begin, end});
  return listing;
}

std::string ChainSet::transaction(const Listing& before, const Rules& rules) const {
  std::string declarations;
  std::string changes;
  for (const Chain& chain : chains) {
    const ListedChain& listed = before.at(chain.name);
    const auto wanted = rules.find(chain.name);
    changes += jump_changes(chain, listed, wanted != rules.end());
    if (wanted != rules.end()) {
      declarations += fmt::format(":{} - [0:0]\n", chain.name);
      for (const std::string& rule : wanted->second) changes += fmt::format("-A {} {}\n", chain.name, rule);
    } else if (listed.present) {
      changes += fmt::format("-F {0}\n-X {0}\n", chain.name);
    }
  }
  if (declarations.empty() && changes.empty()) return "";
  return fmt::format("*{}\n{}{}COMMIT\n", table, declarations, changes);
}

Result<ChainSet::Listing> ChainSet::read(Family family) const {
  const auto saved = save_table(family, table);
  if (!saved) return saved.error();
  return parse(*saved);
}

Result<ChainSet::Listing> ChainSet::write(Family family, const Rules& rules) const {
  auto before = read(family);
  if (!before) return before;
  const std::string text = transaction(*before, rules);
  if (text.empty()) return before;
  if (Status restored = restore_chain(family, text); !restored) return restored.error();
  if (!rules.empty()) return before;
  auto after = read(family);
  if (!after) return after;
  for (const auto& [name, chain] : *after) {
    if (chain.present || chain.jumps > 0)
      return Error{ErrorCode::kInternal, fmt::format("the chain {} still exists after it was removed", name)};
  }
  return before;
}

Status ChainSet::remove(const std::vector<Family>& families) const {
  Status all;
  for (const Family family : families) {
    if (const auto removed = write(family, {}); !removed && all) all = removed.error();
  }
  return all;
}

Status try_rules(Family family, const std::vector<std::string>& rules, ListedChain* seen) {
  const ChainSet trial{"filter", {{kTrialChainName, ""}}};
  Status tried =
      restore_chain(family, trial.transaction({{kTrialChainName, {}}}, {{kTrialChainName, rules}}));
  if (tried && seen != nullptr) {
    if (const auto listing = trial.read(family))
      *seen = listing->at(kTrialChainName);
    else
      tried = listing.error();
  }
  // By its name, because a listing that fails or lacks the chain must not leave it behind.
  const Status removed =
      restore_chain(family, fmt::format("*filter\n:{0} - [0:0]\n-X {0}\nCOMMIT\n", kTrialChainName));
  return tried ? removed : tried;
}

}  // namespace ordeal::agent
