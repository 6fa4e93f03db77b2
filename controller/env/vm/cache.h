#pragma once
// The folder in which kernels, images and snapshots are kept. An entry appears whole or not at all, so
// several runs can share the folder, and any of them can be killed.

#include "common/result.h"
#include "os/fd.h"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace ordeal::env::vm {

/// $XDG_CACHE_HOME/ordeal/vm, or else ~/.cache/ordeal/vm. It need not exist.
[[nodiscard]] std::filesystem::path cache_folder();

/// Nobody removes it while a copy of this lives.
struct CacheEntry {
  std::filesystem::path folder;
  std::shared_ptr<os::Fd> lock;
};

struct CacheKind {
  const char* name;
  std::size_t entries_max;  ///< beyond that, those go that were used longest ago
};

/// 16 hexadecimal digits of SHA-256.
[[nodiscard]] std::string short_hash(std::string_view bytes);
[[nodiscard]] Result<std::string> hash_file(const std::filesystem::path& file);

[[nodiscard]] std::optional<CacheEntry> find_entry(CacheKind kind, const std::string& key);
/// If there is none, `fill` gets an empty folder to make it in.
[[nodiscard]] Result<CacheEntry> find_or_make_entry(
    CacheKind kind, const std::string& key, const std::function<Status(const std::filesystem::path&)>& fill);

/// Runs one of the programs that make an entry, and gives its output. kUnsupported: it is missing, or failed.
[[nodiscard]] Result<std::string> run_tool(const std::vector<std::string>& command);

}  // namespace ordeal::env::vm
