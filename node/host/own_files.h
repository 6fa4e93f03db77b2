#pragma once
// Tells the node's files from a user's. RocksDB goes by names alone: it replays a 270107.log, deletes a
// 000123.sst and overwrites a CURRENT. This file system therefore marks each file durably before it makes it,
// and lists, deletes and overwrites only marked files. Private to host_rocksdb.
//
//   FOLDER/ordeal-files/NAME.own   an empty file, which says that FOLDER/NAME is the node's

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace ordeal::host {

class OwnFiles : public rocksdb::FileSystemWrapper {
 public:
  explicit OwnFiles(const std::shared_ptr<FileSystem>& target);
  [[nodiscard]] const char* Name() const override { return "OwnFiles"; }

  /// Marks the file or folder that the caller is about to make. A user's NAME becomes NAME.kept-N.
  [[nodiscard]] rocksdb::Status claim(const std::string& path);
  /// For a database that is only read: lists the files that LockFile would mark, too.
  [[nodiscard]] rocksdb::Status adopt_in_memory(const std::string& folder);
  /// Removes the marks that a crash has left without a file. Requires: the folder is locked.
  [[nodiscard]] rocksdb::Status drop_unused_marks(const std::string& folder);

  /// Also marks the files beside the lock whose content shows that they belong to the database.
  rocksdb::IOStatus LockFile(const std::string& path, const rocksdb::IOOptions& options,
                             rocksdb::FileLock** lock, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus GetChildren(const std::string& folder, const rocksdb::IOOptions& options,
                                std::vector<std::string>* names, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options, rocksdb::IODebugContext* debug) override;
  /// Leaves a user's file in place, and succeeds.
  rocksdb::IOStatus DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;
  /// A folder that still has a user's files becomes the user's. Requires: it has none of the node's.
  rocksdb::IOStatus DeleteDir(const std::string& folder, const rocksdb::IOOptions& options,
                              rocksdb::IODebugContext* debug) override;

 private:
  struct Listing {
    std::vector<std::string> marked;
    std::vector<std::string> unmarked;
    std::vector<std::string> missing;  ///< these have a mark and no file
    bool has_marks_folder = false;
  };

  [[nodiscard]] rocksdb::Status list(const std::string& folder, Listing& listing);
  [[nodiscard]] rocksdb::Status recognize(const std::string& folder, const Listing& listing,
                                          std::vector<std::string>& names);
  [[nodiscard]] rocksdb::Status adopt(const std::string& folder);
  [[nodiscard]] rocksdb::Status mark(const std::string& path);
  void unmark(const std::string& path);
  [[nodiscard]] rocksdb::Status keep_under_another_name(const std::string& path);
  [[nodiscard]] rocksdb::Status sync(const std::string& folder);

  std::unique_ptr<rocksdb::Env> all_;  ///< sees every file
  std::vector<std::string> adopted_in_memory_;
  std::mutex mutex_;  ///< held while a new mark has no file yet
};

}  // namespace ordeal::host
