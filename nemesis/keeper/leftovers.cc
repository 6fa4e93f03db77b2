#include "nemesis/keeper/leftovers.h"

#include "common/text_parts.h"
#include "nemesis/keeper/protocol.h"
#include "os/capture.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>

#include <sys/stat.h>
#include <unistd.h>

#include <sstream>
#include <utility>

namespace ordeal::keeper {
namespace {

constexpr std::string_view kChainPrefix = "ORDEAL_";

Result<std::string> run_filter_tool(const std::vector<std::string>& command, std::string_view input = {}) {
  const auto program = os::find_program(command[0]);
  if (!program) return Error{ErrorCode::kNotFound, command[0] + " is not installed"};
  auto ran = os::capture({.name = command[0], .program = *program, .command = command},
                         {.input = input, .errors_apart = true, .limit = seconds(10)});
  if (!ran.ok()) return ran.error();
  if (ran->status != 0)
    return Error{ErrorCode::kInternal, fmt::format("{} failed: {}", command[0], ran->errors)};
  return std::move(ran->output);
}

/// Sets `is_partial` if there is a table that the tool cannot read, which it says only in a comment.
Status remove_chains_with(const std::string& tool, bool& is_partial, Reporter& reporter) {
  const Result<std::string> listing = run_filter_tool({tool + "-save"});
  if (!listing.ok()) return listing.error();
  is_partial = is_partial || listing->find("' is incompatible") != std::string::npos;
  const ChainRemoval removal = plan_chain_removal(*listing);
  if (removal.chains.empty()) return {};
  const auto removed = run_filter_tool({tool + "-restore", "-w", "3", "--noflush"}, removal.transaction);
  if (!removed.ok()) return removed.error();
  for (const std::string& chain : removal.chains)
    reporter.say(kRemoved, fmt::format("the {} chain {}", tool, chain));
  return {};
}

/// kNotFound: `nft` is not installed, or the kernel has no nftables.
Status remove_with_nft(const std::optional<NftTables>& before, Reporter& reporter) {
  const Result<std::string> ruleset = run_filter_tool({"nft", "-a", "list", "ruleset"});
  if (!ruleset.ok()) {
    const bool is_in_kernel = ::access("/sys/module/nf_tables", F_OK) == 0 || list_nft_tables().has_value();
    return is_in_kernel ? ruleset.error() : Error{ErrorCode::kNotFound, ruleset.error().message};
  }
  const NftRemoval removal = plan_nft_removal(*ruleset, before);
  if (removal.script.empty()) return {};
  if (const auto removed = run_filter_tool({"nft", "-f", "-"}, removal.script); !removed.ok())
    return removed.error();
  for (const std::string& what : removal.removed) reporter.say(kRemoved, what);
  return {};
}

struct NftTable {
  std::string name;                      ///< with its family
  std::vector<std::string> chains = {};  ///< Ordeal's
  std::string unlinking = {};            ///< commands that remove the jumps to them
  bool is_empty = true;                  ///< it has at most chains without rules that accept everything
};

std::vector<NftTable> parse_ruleset(const std::string& ruleset) {
  std::vector<NftTable> tables;
  std::string chain;
  std::istringstream lines(ruleset);
  for (std::string line; std::getline(lines, line);) {
    const std::vector<std::string> words = split_at<std::string>(line, " \t");
    if (line.starts_with("table ") && words.size() > 2) {
      tables.push_back({fmt::format("{} {}", words[1], words[2])});
    } else if (tables.empty() || words.empty() || words[0] == "}" || words[0] == "#") {
      continue;
    } else if (line.starts_with("\tchain ") && words.size() > 1) {
      chain = words[1];
      if (chain.starts_with(kChainPrefix)) tables.back().chains.push_back(chain);
    } else if (words[0] != "type" || !line.ends_with("policy accept;")) {
      tables.back().is_empty = false;
      // The agent's jumps end in "jump ORDEAL_IN # handle 5".
      if (words.size() >= 5 && words.end()[-5] == "jump" && words.end()[-4].starts_with(kChainPrefix) &&
          !words.end()[-4].ends_with('"') && !chain.starts_with(kChainPrefix))
        tables.back().unlinking +=
            fmt::format("delete rule {} {} handle {}\n", tables.back().name, chain, words.back());
    }
  }
  return tables;
}

}  // namespace

std::optional<NftTables> list_nft_tables() {
  const Result<std::string> listing = run_filter_tool({"nft", "list", "tables"});
  if (!listing.ok()) return std::nullopt;
  NftTables names;
  for (const NftTable& table : parse_ruleset(*listing)) names.insert(table.name);
  return names;
}

NftRemoval plan_nft_removal(const std::string& ruleset, const std::optional<NftTables>& before) {
  const NftTables of_iptables = {"ip filter", "ip6 filter", "ip mangle", "ip6 mangle"};
  NftRemoval removal;
  for (const NftTable& table : parse_ruleset(ruleset)) {
    const bool is_shared = of_iptables.contains(table.name);
    if (table.name.starts_with(fmt::format("inet {}", kChainPrefix)) ||
        (is_shared && table.is_empty && before && !before->contains(table.name))) {
      removal.script += fmt::format("delete table {}\n", table.name);
      removal.removed.push_back("the nftables table " + table.name);
    } else if (is_shared) {
      removal.script += table.unlinking;
      for (const std::string& chain : table.chains) {
        removal.script += fmt::format("flush chain {0} {1}\ndelete chain {0} {1}\n", table.name, chain);
        removal.removed.push_back(fmt::format("the chain {} of the nftables table {}", chain, table.name));
      }
    }
  }
  return removal;
}

ChainRemoval plan_chain_removal(const std::string& listing) {
  ChainRemoval removal;
  std::string table;
  std::string unlinking;
  std::string deleting;
  std::istringstream lines(listing);
  for (std::string line; std::getline(lines, line);) {
    const std::vector<std::string> words = split_at<std::string>(line, " \t");
    if (line.starts_with('*')) table = line;
    if (line.starts_with(fmt::format(":{}", kChainPrefix))) {
      const std::string& chain = removal.chains.emplace_back(words[0].substr(1));
      unlinking += fmt::format("-F {}\n", chain);
      deleting += fmt::format("-X {}\n", chain);
    }
    // The agent's jumps have no matches.
    if (words.size() == 4 && words[0] == "-A" && !words[1].starts_with(kChainPrefix) && words[2] == "-j" &&
        words[3].starts_with(kChainPrefix))
      unlinking += fmt::format("-D {} -j {}\n", words[1], words[3]);
    if (line == "COMMIT" && !deleting.empty())
      removal.transaction +=
          fmt::format("{}\n{}{}COMMIT\n", table, std::exchange(unlinking, {}), std::exchange(deleting, {}));
  }
  return removal;
}

void remove_chains(const std::optional<NftTables>& before, Reporter& reporter) {
  const auto report = [&](const Status& removed) {
    // Without the tool, no agent can have written a chain with it.
    if (!removed && removed.error().code != ErrorCode::kNotFound)
      reporter.say(kProblem, "could not remove Ordeal's firewall chains: " + removed.error().message);
  };
  bool is_partial = false;
  report(remove_chains_with("iptables", is_partial, reporter));
  if (::access("/proc/net/if_inet6", F_OK) == 0)
    report(remove_chains_with("ip6tables", is_partial, reporter));
  const Status native = remove_with_nft(before, reporter);
  report(native);
  if (is_partial && !native && native.error().code == ErrorCode::kNotFound)
    reporter.say(
        kProblem,
        "could not look for Ordeal's chains in a table that iptables cannot read. Install the package "
        "nftables, and run `ordeal doctor --clean` again");
}

bool is_run_folder_name(const std::string& path) {
  constexpr std::size_t kDigits = 8;
  const std::string start = fmt::format("{}/ordeal-", kFoldersParent);
  return path.starts_with(start) && path.size() == start.size() + kDigits &&
         path.find_first_not_of("0123456789abcdef", start.size()) == std::string::npos;
}

std::vector<std::filesystem::path> find_run_folders() {
  std::vector<std::filesystem::path> found = os::list_folder(kFoldersParent);
  std::erase_if(found, [](const std::filesystem::path& path) {
    struct stat entry {};
    return !is_run_folder_name(path) || ::lstat(path.c_str(), &entry) != 0 || !S_ISDIR(entry.st_mode) ||
           entry.st_uid != 0;
  });
  return found;
}

bool remove_run_folder(const std::filesystem::path& folder, Reporter& reporter) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error) reporter.say(kProblem, fmt::format("could not remove {}: {}", folder.string(), error.message()));
  return !error;
}

}  // namespace ordeal::keeper
