#pragma once
// Copies a database of SQLite while its application writes, and takes no lock. The files are read again and
// again, and only the blocks that have changed are sent. Once a whole pass has met no change, all blocks were
// as sent at the moment before that pass. The log may grow meanwhile, because its frames have checksums.

#include <string>

namespace ordeal::supervisor {

/// Prints records: a line `PART OFFSET SIZE`, and that many bytes. PART is db, db-wal or db-journal. With the
/// size 0, that file ends at the offset. Returns what went wrong, or nothing.
[[nodiscard]] std::string print_snapshot(const std::string& database);

}  // namespace ordeal::supervisor
