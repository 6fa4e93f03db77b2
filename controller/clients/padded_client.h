#pragma once
// Makes a register's values as long as `workload.value_size`, so that the system's records span sectors. The
// history keeps the short values. A value that comes back with other padding stays as it is, so the checker
// sees a value that nobody wrote.

#include "common/client.h"

#include <cstddef>
#include <memory>

namespace ordeal {

/// A number becomes a text with leading zeros, which most clients already read as that number. A text gets
/// leading dots. Requires: each value is shorter than `size`.
[[nodiscard]] std::unique_ptr<Client> with_padding(std::unique_ptr<Client> client, std::size_t size);

}  // namespace ordeal
