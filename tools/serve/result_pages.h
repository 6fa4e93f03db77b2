#pragma once
// The pages in a store that belong to no single run: those of experiments, searches and tours.

#include <filesystem>
#include <span>
#include <string>
#include <vector>

namespace ordeal::report {

struct ResultPage {
  std::string kind;  ///< "Experiment", "Search", "Tour" or "Claims"
  std::string name;
  std::string path;  ///< below the store's root
  std::filesystem::file_time_type written;
};

/// Newest first.
[[nodiscard]] std::vector<ResultPage> list_result_pages(const std::filesystem::path& root);

/// Whether Ordeal writes such a page at this path below a store's root.
[[nodiscard]] bool is_result_page(std::span<const std::string> path);

/// A search keeps its failed runs in a store of its own. This is how many leading parts of the path name that
/// store, or 0 if the path leads to no run in one.
[[nodiscard]] std::size_t kept_store_length(const std::filesystem::path& root,
                                            std::span<const std::string> path);

}  // namespace ordeal::report
