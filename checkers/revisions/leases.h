#pragma once
// The model of keys that have a lease each. A key never goes before its lease can have ended, and does not
// stay long after. docs/guides/revisions.md describes the operations.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

[[nodiscard]] std::unique_ptr<Checker> make_leases_checker();

}  // namespace ordeal
