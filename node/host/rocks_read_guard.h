#pragma once
// Makes a failed read final. RocksDB 7.8 can swallow a read error in an iterator: a scan then returns older
// values, and a compaction writes a table without the newer ones. Private to host_rocksdb.

#include <rocksdb/file_system.h>

#include <atomic>
#include <memory>

namespace ordeal::host {

/// A file system that appends, renames and deletes nothing after a read has failed. The files then stay as
/// they were, and the next start reads them again.
class ReadGuard : public rocksdb::FileSystemWrapper {
 public:
  explicit ReadGuard(const std::shared_ptr<FileSystem>& target) : FileSystemWrapper(target) {}
  [[nodiscard]] const char* Name() const override { return "ReadGuard"; }

  /// An error once any read has failed. Whatever RocksDB answered since then may be wrong.
  [[nodiscard]] rocksdb::IOStatus status() const;

  /// Notes what RocksDB has answered to a read, or met in the background.
  void note(const rocksdb::Status& status);
  /// Whether the files are wrong, although every read has worked.
  [[nodiscard]] bool has_proved_damage() const { return damaged_ && !failed_; }

  rocksdb::IOStatus NewSequentialFile(const std::string& path, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                      rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options, rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;

 private:
  std::atomic<bool> failed_ = false;
  std::atomic<bool> damaged_ = false;
};

}  // namespace ordeal::host
