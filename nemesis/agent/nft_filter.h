#pragma once
// Stands in for iptables' table `filter` on a machine where that cannot serve: the kernel lacks the `time`
// match, or the table has rules that only `nft` can read. It takes the input of iptables-restore and gives
// the output of iptables-save, so the mechanisms need not know of it.
//
// Each chain becomes an nftables table of its own, such as `inet ORDEAL_IN_ipv4`, and no other table is
// touched. A rule expires because it looks its packets up in a set whose only element has a timeout.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/peers.h"

#include <map>
#include <string>

namespace ordeal::agent {

struct NftTransaction {
  std::string script;  ///< for `nft -f`
  /// For each table that it rewrites: the arguments of its rules for iptables, by their comments in nftables.
  std::map<std::string, std::map<std::string, std::string>> rules;
};

/// kUnsupported: a rule has a match or a target that is not translated, such as `string` or NFQUEUE.
/// Requires: the transaction declares each chain to which it adds a rule.
[[nodiscard]] Result<NftTransaction> translate_to_nft(Family family, const std::string& transaction,
                                                      WallTime now);

class NftFilter {
 public:
  /// As `iptables-restore --noflush`.
  [[nodiscard]] Status restore(Family family, const std::string& transaction);
  /// As `iptables-save -c -t filter`, for Ordeal's chains. The kernel says which rules exist, and what they
  /// have counted. One that this object has not written is given in the words of `nft`.
  [[nodiscard]] Result<std::string> save(Family family) const;

 private:
  [[nodiscard]] std::string saved_rule(const std::string& table, const std::string& listed) const;

  decltype(NftTransaction::rules) written_;
};

}  // namespace ordeal::agent
