#pragma once
// All that a run tells its pods, as the content of one Secret: the agents' token, files, and for each
// container what it is to run (node/supervisor/orders.h). So one pod template serves every plan and system.

#include "common/result.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

// Folders in a pod.
inline constexpr const char* kBundleFolder = "/ordeal/bundle";
inline constexpr const char* kSharedFolder = "/ordeal/shared";  ///< of its containers; in memory
inline constexpr const char* kCopiedPrograms = "/ordeal/bin";   ///< ours, in an image that is not

struct Orders {
  std::vector<std::string> command;
  std::vector<std::string> environment = {};
  std::vector<std::string> folders = {};
  std::map<std::string, std::string> files = {};  ///< path in the container -> content
  std::string wait_for = {};
};

/// Adds what is below a folder of this machine to the files. kInvalidArgument: it cannot be read.
[[nodiscard]] Status add_folder(Orders& orders, const std::string& from, const std::string& to);

class Bundle {
 public:
  void add(const std::string& key, std::string content) { entries_[key] = std::move(content); }
  /// A file that several containers get is kept once.
  void add_orders(const std::string& key, const Orders& orders);
  /// The `data` of a Secret, in JSON. kInvalidArgument: it is more than a Secret holds.
  [[nodiscard]] Result<std::string> data() const;

 private:
  std::map<std::string, std::string> entries_;
};

}  // namespace ordeal::env::k8s
