#pragma once
// Moves a damaged database aside, within its data folder, because that folder may be a mount point. Each
// step can be repeated after a crash. It sees only the node's own files and folders. Private to host_rocksdb.
//
//   damaged.moving/   exists from the verdict until every file has left the data folder
//   damaged/          the first damaged copy since the node was last whole; later ones are discarded
//   damaged.old/      that copy, once the node is repaired

#include "common/result.h"
#include "node/host/own_files.h"

#include <rocksdb/env.h>

#include <string>

namespace ordeal::host {

class DamagedFiles {
 public:
  /// `env` works through `own`. Both outlive this.
  DamagedFiles(rocksdb::Env& env, OwnFiles& own, std::string directory)
      : env_(env), own_(own), directory_(std::move(directory)) {}

  /// Notes durably that the database must not be opened again.
  [[nodiscard]] Status condemn();
  /// Moves a condemned database aside. Requires: it is not open.
  [[nodiscard]] Status move_aside();
  /// Whether the node has moved a database aside, and is not repaired yet.
  [[nodiscard]] Result<bool> exist();
  /// The node is repaired. Its copy takes the place of the one from the repair before.
  [[nodiscard]] Status retire();

 private:
  [[nodiscard]] Result<bool> has(const std::string& folder);
  [[nodiscard]] Status move_files();
  [[nodiscard]] Status remove(const std::string& folder);
  [[nodiscard]] std::string path(const std::string& name) const { return directory_ + "/" + name; }

  rocksdb::Env& env_;
  OwnFiles& own_;
  std::string directory_;
};

}  // namespace ordeal::host
