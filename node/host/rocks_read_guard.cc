#include "node/host/rocks_read_guard.h"

#include <cerrno>
#include <system_error>
#include <utility>

namespace ordeal::host {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

IOStatus noted(IOStatus status, std::atomic<bool>& failed) {
  if (!status.ok()) failed = true;
  return status;
}

class GuardedSequentialFile : public rocksdb::FSSequentialFileOwnerWrapper {
 public:
  GuardedSequentialFile(std::unique_ptr<FSSequentialFile> file, std::atomic<bool>& failed)
      : FSSequentialFileOwnerWrapper(std::move(file)), failed_(failed) {}

  IOStatus Read(std::size_t size, const IOOptions& options, Slice* result, char* scratch,
                IODebugContext* debug) override {
    return noted(target()->Read(size, options, result, scratch, debug), failed_);
  }

 private:
  std::atomic<bool>& failed_;
};

/// MultiRead and ReadAsync serve MultiGet and asynchronous scans, which the storage does not use.
class GuardedRandomAccessFile : public rocksdb::FSRandomAccessFileOwnerWrapper {
 public:
  GuardedRandomAccessFile(std::unique_ptr<FSRandomAccessFile> file, std::atomic<bool>& failed)
      : FSRandomAccessFileOwnerWrapper(std::move(file)), failed_(failed) {}

  IOStatus Read(std::uint64_t offset, std::size_t size, const IOOptions& options, Slice* result,
                char* scratch, IODebugContext* debug) const override {
    return noted(target()->Read(offset, size, options, result, scratch, debug), failed_);
  }

 private:
  std::atomic<bool>& failed_;
};

class GuardedWritableFile : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  GuardedWritableFile(std::unique_ptr<FSWritableFile> file, const ReadGuard& guard)
      : FSWritableFileOwnerWrapper(std::move(file)), guard_(guard) {}

  // The overload with a checksum is only used with checksum handoff, which is off.
  using FSWritableFileOwnerWrapper::Append;
  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* debug) override {
    if (IOStatus status = guard_.status(); !status.ok()) return status;
    return target()->Append(data, options, debug);
  }

 private:
  const ReadGuard& guard_;
};

}  // namespace

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): the returned status owns its message
IOStatus ReadGuard::status() const {
  return failed_ ? IOStatus::IOError("a disk read failed. Check the disk, and start the node again")
                 : IOStatus::OK();
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

void ReadGuard::note(const rocksdb::Status& status) {
  if (status.ok() || status.IsNotFound()) return;
  // RocksDB also says "corruption" of a table that it could not open, for whatever reason. Of those reasons,
  // only a missing file is damage.
  const std::string text = status.ToString();
  const bool is_missing = text.find(std::generic_category().message(ENOENT)) != std::string::npos;
  const bool is_wrong = status.IsCorruption() && text.find("IO error") == std::string::npos;
  if (is_wrong || is_missing) damaged_ = true;
}

IOStatus ReadGuard::NewSequentialFile(const std::string& path, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                      IODebugContext* debug) {
  IOStatus opened = target()->NewSequentialFile(path, options, file, debug);
  if (opened.ok()) *file = std::make_unique<GuardedSequentialFile>(std::move(*file), failed_);
  return opened;
}

IOStatus ReadGuard::NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        IODebugContext* debug) {
  IOStatus opened = target()->NewRandomAccessFile(path, options, file, debug);
  if (opened.ok()) *file = std::make_unique<GuardedRandomAccessFile>(std::move(*file), failed_);
  return opened;
}

IOStatus ReadGuard::NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* debug) {
  IOStatus opened = failed_ ? status() : target()->NewWritableFile(path, options, file, debug);
  if (opened.ok()) *file = std::make_unique<GuardedWritableFile>(std::move(*file), *this);
  return opened;
}

IOStatus ReadGuard::RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                               IODebugContext* debug) {
  return failed_ ? status() : target()->RenameFile(from, to, options, debug);
}

IOStatus ReadGuard::DeleteFile(const std::string& path, const IOOptions& options, IODebugContext* debug) {
  return failed_ ? status() : target()->DeleteFile(path, options, debug);
}

}  // namespace ordeal::host
