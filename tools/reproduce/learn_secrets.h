#pragma once
// Finds the values that an export must mask. A password in a private file may also be in a public one, in a
// request or in a log, so to leave that file out is not enough.

#include "tools/reproduce/private_files.h"
#include "tools/reproduce/redactor.h"

namespace ordeal::reproduce {

/// Returns a redactor that knows the secrets of the run. `calls` are the requests that the client has
/// reported, and `plan_text` is the plan as the export has it. It removes the files of secret options from
/// `files`.
[[nodiscard]] Redactor learn_secrets(const FailedRun& run, const std::map<std::int64_t, Value>& calls,
                                     const std::string& plan_text, PrivateFiles& files);

}  // namespace ordeal::reproduce
