#include "node/host/duties/memory_storage.h"
#include "node/host/open_storage.h"
#include "node/host/protocols.h"
#include "node/host/rocks_storage.h"
#include "node/protocols/catalog.h"

#include <algorithm>

namespace ordeal::host {
namespace {

constexpr std::uint64_t kMib = 1024UL * 1024;

std::string damage_advice(const NodeOptions& options, bool has_repair) {
  if (options.salvages) return "Continue from another copy, or restore a backup";
  if (has_backups(options)) {
    return "Keep the folder. To continue with what can still be read, run `ordeal-node continue " +
           options.data + "` with an empty folder as --data";
  }
  if (has_repair) return "Keep the folder, because no peer has a copy";
  return "Keep the folder, and leave the node down. Its protocol cannot repair it, and can lose acknowledged "
         "writes if it starts empty";
}

}  // namespace

Result<std::unique_ptr<Storage>> open_storage(const NodeOptions& options, std::optional<char> left_out) {
  if (options.storage == StorageKind::kMemory) return make_memory_storage(left_out);
  RocksOptions rocks;
  rocks.directory = options.data;
  rocks.identity = options.cluster + "/" + node_name(options.id);
  rocks.left_out = left_out;
  const bool has_repair = find_protocol(options.protocol)->powers.repairs;
  rocks.repairs = has_repair && options.peers.size() > 1 && options.command == NodeCommand::kServe;
  rocks.damage_advice = damage_advice(options, has_repair);
  rocks.salvages = options.salvages;
  std::vector<std::string> plants = options.plants;
  rocks.plants = StoragePlants::take_from(plants);
  rocks.reserve_bytes = options.disk_reserve_mib * kMib;
  // When writes are refused, what is in memory of the log and the state must still find room on the disk,
  // else the next start finds none.
  rocks.write_buffer_bytes = std::clamp(rocks.reserve_bytes / 4, kMib, 64 * kMib);
  return open_rocks_storage(std::move(rocks));
}

}  // namespace ordeal::host
