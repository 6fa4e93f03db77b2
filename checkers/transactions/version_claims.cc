#include "checkers/transactions/version_claims.h"

#include <fmt/format.h>

#include <map>
#include <utility>

namespace ordeal {
namespace {

class ClaimReader {
 public:
  ClaimReader(const TransactionTable& table, const ReadsFrom& reads) : table_(table) {
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      for (std::uint32_t i = table_.access_begin(t); reads.present[t] && i < table_.access_begin(t + 1);
           ++i) {
        const Access access = table_.access(i);
        if (!access.write) continue;
        const auto [place, fresh] = sources_.try_emplace({access.key, access.value}, Source{t, nullptr});
        if (!fresh) place->second.written_again = true;
        Last& last = last_[access.key];
        if (last.source != nullptr && last.writer == t) last.source->overwritten = true;
        place->second.overwritten = false;
        last = {.writer = t, .source = &place->second};
      }
    }
  }

  ClaimedOrder run(std::span<const VersionClaim> claims, ClaimsOf which) && {
    std::map<std::pair<KeyIndex, std::uint64_t>, TransactionIndex> by_version;
    std::map<std::pair<KeyIndex, std::uint64_t>, TransactionIndex> ordered;
    for (const VersionClaim& claim : claims) {
      const auto source = sources_.find({claim.key, claim.value});
      if (source == sources_.end()) continue;  // the initial value, or one that a faulty read made up
      auto& [writer, first, written_again, overwritten] = source->second;
      const auto [place, fresh] = by_version.try_emplace({claim.key, claim.version}, writer);
      if (!fresh && place->second != writer) one_for_two(claim, place->second, writer);
      if (which == ClaimsOf::kEveryWrite || !overwritten)
        ordered.try_emplace({claim.key, claim.version}, writer);
      if (first == nullptr) first = &claim;
      if (!written_again && !claim.renewed && first->version != claim.version)
        two_for_one(*first, claim, writer);
    }
    const std::pair<const std::pair<KeyIndex, std::uint64_t>, TransactionIndex>* before = nullptr;
    for (const auto& entry : ordered) {
      const KeyIndex key = entry.first.first;
      if (before != nullptr && before->first.first == key && before->second != entry.second)
        out_.versions.push_back({before->second, entry.second, Dependency::kWw, key});
      before = &entry;
    }
    return std::move(out_);
  }

 private:
  /// Who wrote a value, and the first claim of its version.
  struct Source {
    TransactionIndex writer = 0;
    const VersionClaim* first = nullptr;
    bool written_again = false;
    bool overwritten = false;  ///< by its own writer
  };
  /// The last write of a key so far.
  struct Last {
    TransactionIndex writer = 0;
    Source* source = nullptr;
  };

  void two_for_one(const VersionClaim& one, const VersionClaim& other, TransactionIndex writer) {
    out_.conflicts.push_back(
        {.name = "incompatible-order",
         .text = fmt::format(
             "{} wrote {} to {} once, but the server reports it as both version {} and version {}",
             table_.name(writer), to_text(table_.value_name(one.value)), to_text(table_.key_name(one.key)),
             one.version, other.version),
         .transactions = {writer},
         .steps = {},
         .edges = {},
         .key = one.key});
  }

  void one_for_two(const VersionClaim& claim, TransactionIndex one, TransactionIndex other) {
    out_.conflicts.push_back(
        {.name = "incompatible-order",
         .text = fmt::format("{} and {} both wrote version {} of {}", table_.name(one), table_.name(other),
                             claim.version, to_text(table_.key_name(claim.key))),
         .transactions = {one, other},
         .steps = {},
         .edges = {{one, other, Dependency::kWw, claim.key}, {other, one, Dependency::kWw, claim.key}},
         .key = {}});
  }

  const TransactionTable& table_;
  std::map<std::pair<KeyIndex, ValueCode>, Source> sources_;
  std::map<KeyIndex, Last> last_;
  ClaimedOrder out_;
};

}  // namespace

ClaimedOrder order_by_versions(const TransactionTable& table, const ReadsFrom& reads,
                               std::span<const VersionClaim> claims, ClaimsOf which) {
  if (claims.empty()) return {};
  return ClaimReader(table, reads).run(claims, which);
}

ForcedBy forced_by_versions(std::span<const DependencyEdge> versions, ForcedBy read) {
  std::map<std::pair<TransactionIndex, TransactionIndex>, KeyIndex> keys;
  for (const DependencyEdge& edge : versions) keys.try_emplace({edge.from, edge.to}, edge.key);
  return [keys = std::move(keys), read = std::move(read)](TransactionIndex before, TransactionIndex after) {
    const auto claimed = keys.find({before, after});
    if (claimed == keys.end()) return read(before, after);
    return OrderStep{.relation = Relation::kOverwrites, .key = claimed->second};
  };
}

}  // namespace ordeal
