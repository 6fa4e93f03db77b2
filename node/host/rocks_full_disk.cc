#include "node/host/rocks_full_disk.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdint>
#include <cstdio>
#include <string>
#include <utility>

namespace ordeal::host {
namespace {

/// Small appends share one system call.
constexpr std::uint64_t kAllocationMin = 256UL * 1024;

class AllocatedWal : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  AllocatedWal(std::unique_ptr<FSWritableFile> file, WaitForRoom wait)
      : FSWritableFileOwnerWrapper(std::move(file)), wait_(std::move(wait)) {}

  // The overload with a checksum is only used with checksum handoff, which is off.
  using FSWritableFileOwnerWrapper::Append;
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* debug) override {
    while (size_ + data.size() > allocated_) {
      const std::uint64_t length = std::max<std::uint64_t>(data.size(), kAllocationMin);
      rocksdb::IOStatus status = target()->Allocate(size_, length, options, debug);
      // Other errors are left to the write: not every file system can allocate ahead.
      if (!status.IsNoSpace()) {
        allocated_ = size_ + length;
      } else if (!wait_()) {
        return status;
      }
    }
    size_ += data.size();
    return target()->Append(data, options, debug);
  }

 private:
  WaitForRoom wait_;
  std::uint64_t size_ = 0;
  std::uint64_t allocated_ = 0;
};

class AllocatingFileSystem : public rocksdb::FileSystemWrapper {
 public:
  AllocatingFileSystem(const std::shared_ptr<FileSystem>& target, WaitForRoom wait)
      : FileSystemWrapper(target), wait_(std::move(wait)) {}
  [[nodiscard]] const char* Name() const override { return "AllocatingFileSystem"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = target()->NewWritableFile(path, options, file, debug);
    if (status.ok() && path.ends_with(".log"))
      *file = std::make_unique<AllocatedWal>(std::move(*file), wait_);
    return status;
  }

 private:
  WaitForRoom wait_;
};

class InfoLog : public rocksdb::Logger {
 public:
  InfoLog() : Logger(rocksdb::InfoLogLevel::WARN_LEVEL) {}

  /// The header repeats the file OPTIONS in hundreds of lines.
  void LogHeader(const char* /*format*/, va_list /*arguments*/) override {}

  using Logger::Logv;
  [[gnu::format(printf, 2, 0)]] void Logv(const char* format, va_list arguments) override {
    std::array<char, 1024> line{};
    if (std::vsnprintf(line.data(), line.size(), format, arguments) > 0)
      spdlog::warn("RocksDB: {}", line.data());
  }
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> with_allocated_wal(
    const std::shared_ptr<rocksdb::FileSystem>& file_system, WaitForRoom wait) {
  return std::make_shared<AllocatingFileSystem>(file_system, std::move(wait));
}

std::shared_ptr<rocksdb::Logger> make_info_log() {
  return std::make_shared<InfoLog>();
}

}  // namespace ordeal::host
