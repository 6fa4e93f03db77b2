#pragma once
// Reports of etcd's robustness tests: a folder with client-N/operations.json and client-N/watch.json, JSON
// objects one after the other, of which etcd_record.h reads each. They become operations of the model
// `revisions` (docs/guides/revisions.md), in one bucket without a name.
//
// Calls and returns are in the order of their times, at equal times calls first: such operations are
// concurrent. Each watch is a process of its own, with one poll for each response. A put with a lease comes
// with an `expire` of its key. Grants and revocations of leases are left out with a note.

#include "checkers/formats/named_bytes.h"
#include "checkers/formats/parsed_history.h"
#include "common/result.h"

#include <span>

namespace ordeal {

/// Files of other names are left out with a note, unless there is only one file. The error names the file,
/// the line and what was expected.
[[nodiscard]] Result<ParsedHistory> parse_etcd(std::span<const NamedBytes> files);

/// Whether a folder's file belongs to such a report.
[[nodiscard]] bool is_etcd_file(std::string_view name);

}  // namespace ordeal
