#pragma once
// The machine's file system, full on demand: a file then grows only into the space that it has allocated.

#include <rocksdb/file_system.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace ordeal::host {

class FillingDisk : public rocksdb::FileSystemWrapper {
 public:
  FillingDisk() : FileSystemWrapper(FileSystem::Default()) {}
  [[nodiscard]] const char* Name() const override { return "FillingDisk"; }

  void fill() { full_ = true; }
  void make_room() { full_ = false; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = target()->NewWritableFile(path, options, file, debug);
    if (status.ok()) *file = std::make_unique<File>(std::move(*file), full_);
    return status;
  }

 private:
  class File : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    File(std::unique_ptr<FSWritableFile> file, const std::atomic<bool>& full)
        : FSWritableFileOwnerWrapper(std::move(file)), full_(full) {}

    rocksdb::IOStatus Allocate(std::uint64_t offset, std::uint64_t size,
                               const rocksdb::IOOptions& /*options*/,
                               rocksdb::IODebugContext* /*debug*/) override {
      if (full_ && offset + size > allocated_) return rocksdb::IOStatus::NoSpace("the disk is full");
      allocated_ = std::max(allocated_, offset + size);
      return rocksdb::IOStatus::OK();
    }

    using FSWritableFileOwnerWrapper::Append;
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* debug) override {
      const rocksdb::IOStatus room = Allocate(GetFileSize(options, debug), data.size(), options, debug);
      return room.ok() ? target()->Append(data, options, debug) : room;
    }

   private:
    const std::atomic<bool>& full_;
    std::uint64_t allocated_ = 0;
  };

  std::atomic<bool> full_ = false;
};

}  // namespace ordeal::host
