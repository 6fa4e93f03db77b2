#pragma once
// Finds and removes what a run puts on a machine: the agent's chains, and the run's folder. Requires: this
// process holds the machine's lock, so no living run owns them.

#include "nemesis/keeper/reporter.h"

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::keeper {

struct ChainRemoval {
  std::vector<std::string> chains;
  std::string transaction;  ///< for `iptables-restore --noflush`; empty: there is nothing to remove
};
/// What removes Ordeal's chains and the jumps to them, and nothing else. `listing`: of iptables-save.
[[nodiscard]] ChainRemoval plan_chain_removal(const std::string& listing);

/// Each as "ip filter".
using NftTables = std::set<std::string>;
/// None: `nft` cannot tell.
[[nodiscard]] std::optional<NftTables> list_nft_tables();

struct NftRemoval {
  std::vector<std::string> removed;  ///< in words
  std::string script;                ///< for `nft -f`; empty: there is nothing to remove
};
/// What removes Ordeal's nftables tables, and its chains in tables that iptables cannot read. With `before`,
/// it also removes the empty tables that iptables has made since then. `ruleset`: of `nft -a list ruleset`.
[[nodiscard]] NftRemoval plan_nft_removal(const std::string& ruleset, const std::optional<NftTables>& before);

/// In both families, with iptables and with nft. It reports kRemoved, and kProblem for whatever it could not
/// remove or could not see.
void remove_chains(const std::optional<NftTables>& before, Reporter& reporter);

/// Whether this is "/var/tmp/ordeal-" and eight hexadecimal digits.
[[nodiscard]] bool is_run_folder_name(const std::string& path);
/// Those that belong to root. Any user can create a folder of such a name.
[[nodiscard]] std::vector<std::filesystem::path> find_run_folders();
/// False after it has reported kProblem.
bool remove_run_folder(const std::filesystem::path& folder, Reporter& reporter);

}  // namespace ordeal::keeper
