#include "controller/env/k8s/objects/bundle.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/access.h"
#include "controller/env/k8s/api/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::env::k8s {

namespace {

/// A pod gets files only, so a link to a folder beside it becomes a copy. Links in that copy are not followed
/// again, since they may form a cycle.
Status add_files(Orders& orders, const std::string& from, const std::string& to, bool follows_links) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(from, error), end; !error && it != end;
       it.increment(error)) {
    const std::string path = to / it->path().lexically_relative(from);
    std::error_code dangling;
    if (follows_links && it->is_symlink(dangling) && it->is_directory(dangling) &&
        std::filesystem::read_symlink(it->path(), dangling).is_relative()) {
      if (Status added = add_files(orders, it->path(), path, false); !added.ok()) return added;
    }
    if (!it->is_regular_file(dangling)) continue;
    auto content = read_bytes(it->path());
    if (!content.ok()) return content.error();
    orders.files[path] = *std::move(content);
  }
  if (error) return invalid_argument(fmt::format("cannot read {}: {}", from, error.message()));
  return {};
}

}  // namespace

Status add_folder(Orders& orders, const std::string& from, const std::string& to) {
  return add_files(orders, from, to, true);
}

void Bundle::add_orders(const std::string& key, const Orders& orders) {
  json::array copies;
  for (const auto& file : orders.files) {
    auto same = std::find_if(entries_.begin(), entries_.end(),
                             [&](const auto& entry) { return entry.second == file.second; });
    if (same == entries_.end())
      same = entries_.emplace(fmt::format("file-{}", entries_.size()), file.second).first;
    copies.push_back(
        json::object{{"from", fmt::format("{}/{}", kBundleFolder, same->first)}, {"to", file.first}});
  }
  add(key, json::serialize(json::object{{"command", json::value_from(orders.command)},
                                        {"environment", json::value_from(orders.environment)},
                                        {"folders", json::value_from(orders.folders)},
                                        {"copies", copies},
                                        {"wait_for", orders.wait_for}}));
}

Result<std::string> Bundle::data() const {
  constexpr std::size_t kKiB = 1024;
  json::object encoded;
  std::size_t size = 0;
  for (const auto& [key, content] : entries_) {
    encoded[key] = to_base64(content);
    size += content.size();
  }
  if (size <= kKiB * kKiB) return json::serialize(encoded);
  return invalid_argument(
      fmt::format("the system's folder and the nodes' commands total {} KiB, but the Secret that carries "
                  "them to the pods is limited to {} KiB. Put large files into the image",
                  size / kKiB, kKiB));
}

}  // namespace ordeal::env::k8s
