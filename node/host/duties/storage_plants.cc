#include "node/host/duties/storage_plants.h"

#include <array>

namespace ordeal::host {
namespace {

constexpr std::array<Plant, 4> kPlants = {{
    {"S1", "storage", "a failed sync is retried, and the retry counts as a success",
     "an I/O error on one sync, then a power loss (kill -9 is not enough)", "lost acknowledged writes",
     "PostgreSQL before 11.2 (fsyncgate)"},
    {"S2", "storage", "recovery truncates the log at the first damaged record, even in the middle of the log",
     "a flipped bit in the middle of one node's log file, a restart of that node, and the loss of another",
     "lost acknowledged writes, leader completeness", "LogCabin (protocol-aware recovery, FAST 2018)"},
    {"S3", "storage", "files are created and renamed without syncing their directory",
     "a power loss (kill -9 is not enough)", "election safety, lost acknowledged writes", "textbook mistake"},
    {"S4", "storage", "the applied index is written in a later batch than the state that it describes",
     "kill -9 between the two batches", "commands applied twice", "textbook mistake"},
}};

}  // namespace

std::span<const Plant> storage_plants() {
  return kPlants;
}

StoragePlants StoragePlants::take_from(std::vector<std::string>& ids) {
  StoragePlants set;
  for (std::size_t i = 0; i < kPlants.size(); ++i) {
    if (std::erase(ids, kPlants[i].id) > 0) set.add(static_cast<StorageBug>(i));
  }
  return set;
}

}  // namespace ordeal::host
