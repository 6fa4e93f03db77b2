#pragma once
// Moves a Job's store, of any size, through the log of one of its containers (folder_lines.h). The receiver
// asks for some megabytes at a time, and asks again for what the log's rotation or a broken connection has
// lost. A request is a ConfigMap, NAME-store-1 and so on, because the API server cannot reach the pods in
// many clusters. A store that nobody asks for never enters the log.

#include "controller/env/k8s/folder_lines.h"
#include "controller/env/k8s/manifests.h"
#include "controller/env/k8s/pods.h"

#include <string>

namespace ordeal::env::k8s {

/// In the pod. The store is packed at the first request.
class StoreSender {
 public:
  /// `api` must outlive this.
  StoreSender(Api& api, std::string job, std::string store, OnFolderLine on_line);

  /// Answers the next request, if it has been made.
  void answer();
  [[nodiscard]] bool was_asked() const { return answered_ > 0; }

 private:
  [[nodiscard]] Status print_from(std::uint64_t first);

  Api& api_;
  std::string job_;
  std::string store_;
  OnFolderLine on_line_;
  std::uint64_t answered_ = 0;
  std::optional<PackedFolder> packed_;
};

/// The complete store of the sender in that container. It gives up when several requests in a row have
/// brought nothing.
/// `sender`: the name that its StoreSender has in place of the Job's, in a Job with several pods.
[[nodiscard]] Result<FolderReceiver> receive_store(Api& api, const Owner& job, const Pod& pod,
                                                   const std::string& container,
                                                   const std::string& sender = {});

}  // namespace ordeal::env::k8s
