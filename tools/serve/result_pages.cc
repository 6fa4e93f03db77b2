#include "tools/serve/result_pages.h"

#include "controller/store/store.h"
#include "tools/compare/page.h"

#include <algorithm>
#include <functional>

namespace ordeal::report {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExperiments = "experiments";
constexpr const char* kSearches = "search";
constexpr const char* kClaimsIndex = "index.html";
constexpr const char* kPublishedIndex = "published.html";

}  // namespace

std::vector<ResultPage> list_result_pages(const fs::path& root) {
  std::vector<ResultPage> pages;
  const auto add = [&](const char* kind, const std::string& name, const fs::path& path) {
    std::error_code error;
    if (fs::symlink_status(root / path, error).type() != fs::file_type::regular) return;
    pages.push_back({kind, name, path.generic_string(), fs::last_write_time(root / path, error)});
  };
  for (const auto& [kind, folder] : {std::pair{"Experiment", kExperiments}, {"Search", kSearches}}) {
    if (!is_plain_directory(root / folder)) continue;
    for (const std::string& name : subdirectories(root / folder)) {
      for (const std::string& hash : subdirectories(root / folder / name))
        add(kind, name, fs::path(folder) / name / hash / file_names::kReport);
    }
  }
  // A tour leaves its comparison in the folder of its last run.
  for (const std::string& name : subdirectories(root)) {
    for (const std::string& time : subdirectories(root / name))
      add("Tour", "comparison", fs::path(name) / time / compare::kComparisonFile);
  }
  add("Claims", "your results", fs::path(kExperiments) / kClaimsIndex);
  add("Claims", "the published results", fs::path(kExperiments) / kPublishedIndex);
  std::ranges::stable_sort(pages, std::greater<>(), &ResultPage::written);
  return pages;
}

bool is_result_page(std::span<const std::string> path) {
  if (path.size() == 2)
    return path[0] == kExperiments && (path[1] == kClaimsIndex || path[1] == kPublishedIndex);
  if (path.size() == 3)
    return path[0] == kExperiments && path[1] == "published" && path[2].ends_with(".html");
  return path.size() == 4 && (path[0] == kExperiments || path[0] == kSearches) &&
         path[3] == file_names::kReport;
}

std::size_t kept_store_length(const fs::path& root, std::span<const std::string> path) {
  constexpr std::size_t kLength = 4;  // search/NAME/HASH/kept
  if (path.size() < kLength + 2 || path[0] != kSearches || path[kLength - 1] != "kept") return 0;
  fs::path store = root;
  for (const std::string& part : path.first(kLength)) {
    store /= part;
    if (!is_plain_directory(store)) return 0;
  }
  return kLength;
}

}  // namespace ordeal::report
