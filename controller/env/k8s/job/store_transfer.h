#pragma once
// Moves a Job's store, of any size, through the log of one of its containers (folder_lines.h). The receiver
// asks for some megabytes at a time, and asks again for what the log's rotation or a broken connection has
// lost. A request is a letter (mailbox.h) with the number of the first piece and the receiver's public
// key. Each piece is encrypted for that key, so a log collector learns nothing of the store.

#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/job/folder_lines.h"
#include "controller/env/k8s/job/mailbox.h"

#include <string>

namespace ordeal::env::k8s {

/// In the pod. The store is packed at the first request.
class StoreSender {
 public:
  StoreSender(std::string store, OnFolderLine on_line);

  void answer(const Letter& request);

 private:
  [[nodiscard]] Status print_from(std::uint64_t first, const std::string& key);

  std::string store_;
  OnFolderLine on_line_;
  std::optional<PackedFolder> packed_;
};

/// The complete store of the sender in that container. It gives up when several requests in a row have
/// brought nothing.
/// `sender`: the name under which it gets its letters.
[[nodiscard]] Result<FolderReceiver> receive_store(Api& api, Outbox& outbox, const Pod& pod,
                                                   const std::string& container, const std::string& sender);

}  // namespace ordeal::env::k8s
