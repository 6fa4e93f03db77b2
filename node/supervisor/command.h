#pragma once
// Runs one command of a system in a container of a copy. `docker exec` and `kubectl exec` leave a command
// running when their client is killed, and need a shell to set its variables.

namespace ordeal::supervisor {

/// Standard input has NAME=VALUE entries that each end with a NUL, and then an empty one. They do not replace
/// the container's variables, except for MARK. The command and all that it has started are killed when the
/// input ends, or after `seconds`. Returns its exit code as a shell would.
[[nodiscard]] int run_command(unsigned seconds, char** command);

}  // namespace ordeal::supervisor
