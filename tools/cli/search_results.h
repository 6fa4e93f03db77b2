#pragma once
// What `ordeal search` prints in the end, and how its shards become one search.

#include "tools/search/search.h"
#include "tools/shards/shard_set.h"

#include <string>

namespace ordeal::cli {

/// Prints and records it, and returns the exit code.
[[nodiscard]] int report_search(const search::Outcome& outcome);

/// What `ordeal merge` needs of a shard.
[[nodiscard]] shards::ShardRecord search_shard_record(const search::Setting& setting, shards::Shard shard);
[[nodiscard]] Status import_search_shards(const shards::ShardSet& set, search::Ledger& ledger);
/// Adds them to the whole search in `store`, and reports that.
[[nodiscard]] int merge_search_shards(const shards::ShardSet& set, const std::string& store);

}  // namespace ordeal::cli
