#pragma once
// The client of everything that takes locks (docs/guides/locks.md). It has the operations of the workload
// `lock` (workloads/lock.h), or those of a register, each of which is: lock, read, write if need be, unlock.

#include "common/client.h"
#include "controller/clients/lock/options.h"

#include <memory>

namespace ordeal::lock {

[[nodiscard]] std::unique_ptr<Client> make_client(ClientOptions options);

}  // namespace ordeal::lock
