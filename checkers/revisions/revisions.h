#pragma once
// The model of a store that gives each change a revision, with ranges, transactions, compaction and watches.
// The key of an operation names a bucket, and each bucket is checked by itself. docs/guides/revisions.md
// describes the operations.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

[[nodiscard]] std::unique_ptr<Checker> make_revisions_checker();

}  // namespace ordeal
