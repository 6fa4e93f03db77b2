#include "node/supervisor/snapshot.h"

#include <array>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <vector>

namespace ordeal::supervisor {
namespace {

constexpr std::size_t kSnapshotBlockBytes = 65536;
/// It has the salts, which change whenever the log starts again.
constexpr std::size_t kLogHeaderBytes = 32;
constexpr std::chrono::seconds kSnapshotTimeMax(20);

struct SnapshotPart {
  std::string suffix;
  std::vector<std::size_t> hashes = {};  ///< of the blocks, as they were sent
  std::string header = {};
};

/// True: something has changed since the last pass.
bool send_changes(const std::string& database, SnapshotPart& part) {
  std::ifstream file(database + part.suffix, std::ios::binary);
  std::vector<std::size_t> hashes;
  std::string header;
  std::string buffer(kSnapshotBlockBytes, '\0');
  std::size_t offset = 0;
  do {
    file.read(buffer.data(), static_cast<std::streamsize>(buffer.size()));
    const std::string_view block(buffer.data(), static_cast<std::size_t>(file.gcount()));
    if (offset == 0) header = block.substr(0, kLogHeaderBytes);
    const std::size_t index = hashes.size();
    hashes.push_back(std::hash<std::string_view>()(block));
    if (!block.empty() && (index >= part.hashes.size() || part.hashes[index] != hashes[index])) {
      std::printf("db%s %zu %zu\n", part.suffix.c_str(), offset, block.size());
      std::fwrite(block.data(), 1, block.size(), stdout);
    }
    offset += block.size();
  } while (file);
  if (hashes != part.hashes) std::printf("db%s %zu 0\n", part.suffix.c_str(), offset);
  const bool has_changed =
      part.hashes.empty() || (part.suffix == "-wal" ? header != part.header : hashes != part.hashes);
  part.hashes = std::move(hashes);
  part.header = std::move(header);
  return has_changed;
}

}  // namespace

std::string print_snapshot(const std::string& database) {
  std::array parts = {SnapshotPart{""}, SnapshotPart{"-journal"}, SnapshotPart{"-wal"}};
  const auto end = std::chrono::steady_clock::now() + kSnapshotTimeMax;
  for (int pass = 0; pass < 3 || std::chrono::steady_clock::now() < end; ++pass) {
    if (!std::ifstream(database)) return "cannot read " + database;
    bool has_changed = false;
    for (SnapshotPart& part : parts) has_changed = send_changes(database, part) || has_changed;
    if (!has_changed) return std::fflush(stdout) == 0 ? "" : "cannot print the copy";
  }
  return "the file kept changing while it was copied";
}

}  // namespace ordeal::supervisor
