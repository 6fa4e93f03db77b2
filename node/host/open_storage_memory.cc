#include "node/host/duties/memory_storage.h"
#include "node/host/open_storage.h"

namespace ordeal::host {

Result<std::unique_ptr<Storage>> open_storage(const NodeOptions& options, std::optional<char> left_out) {
  if (options.storage == StorageKind::kMemory) return make_memory_storage(left_out);
  return invalid_argument("--storage rocksdb: this program was built without RocksDB. Use --storage memory");
}

}  // namespace ordeal::host
