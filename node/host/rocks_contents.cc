#include "node/host/rocks_contents.h"

#include "common/codec.h"

#include <fmt/format.h>
#include <rocksdb/options.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/table_properties.h>

#include <bit>
#include <charconv>
#include <cstdint>
#include <optional>

namespace ordeal::host {
namespace {

// Log files and manifests are blocks of records: u32 masked crc32c of type and data, u16 length, u8 type,
// data. No record crosses a block.
constexpr std::size_t kLogBlockBytes = 32UL * 1024;
constexpr std::size_t kRecordHeaderBytes = 7;
constexpr std::uint32_t kChecksumMask = 0xa282ead8;

/// The number in a name that is `before`, a number as RocksDB writes it, and `after`.
std::optional<std::uint64_t> number_in(std::string_view name, std::string_view before,
                                       std::string_view after) {
  if (!name.starts_with(before)) return std::nullopt;
  std::uint64_t number = 0;
  std::from_chars(name.data() + before.size(), name.data() + name.size(), number);
  return name == fmt::format("{}{:06}{}", before, number, after) ? std::optional(number) : std::nullopt;
}

bool begins_with_record(std::string_view block) {
  if (block.size() < kRecordHeaderBytes) return false;
  Decoder in(block);
  const std::uint32_t checksum = in.u32();
  std::size_t length = in.u8();
  length += std::size_t{in.u8()} << 8;
  return kRecordHeaderBytes + length <= block.size() &&
         checksum == std::rotr(crc32c(block.substr(kRecordHeaderBytes - 1, length + 1)), 15) + kChecksumMask;
}

}  // namespace

bool has_fixed_name(std::string_view name) {
  return name == "CURRENT" || name == "IDENTITY" || name == "DURABLE";
}

std::string RocksContents::first_block(const std::string& name) {
  const std::string path = folder_ + "/" + name;
  std::uint64_t size = 0;
  bool is_folder = false;
  // The size comes first, because opening a pipe would block.
  rocksdb::Status status = env_.FileExists(path);
  if (status.IsNotFound()) return {};
  if (status.ok()) status = env_.GetFileSize(path, &size);
  if (status.ok() && size > 0) status = env_.IsDirectory(path, &is_folder);
  if (status.IsPathNotFound() || (status.ok() && (size == 0 || is_folder))) return {};
  std::unique_ptr<rocksdb::SequentialFile> file;
  std::string buffer(kLogBlockBytes, '\0');
  rocksdb::Slice block;
  if (status.ok()) status = env_.NewSequentialFile(path, &file, {});
  if (status.ok()) status = file->Read(buffer.size(), &block, buffer.data());
  if (!status.ok()) status_ = status;
  return block.ToString();
}

std::string RocksContents::current_manifest() {
  std::string name = first_block("CURRENT");
  if (!number_in(name, "MANIFEST-", "\n")) return {};
  name.pop_back();
  return name;
}

bool RocksContents::is_own_table(const std::string& name) {
  const auto number = number_in(name, "", ".sst");
  // RocksDB finds a live table by its name. A wrong "no" therefore loses nothing, and is not an error.
  RocksContents probe(env_, folder_);
  if (!number || probe.first_block(name).empty()) return false;
  rocksdb::Options options;
  options.env = &env_;
  rocksdb::SstFileReader table(options);
  if (!table.Open(folder_ + "/" + name).ok()) return false;
  const auto properties = table.GetTableProperties();
  return properties->orig_file_number == *number && first_block("IDENTITY") == properties->db_id;
}

bool RocksContents::has_format(const std::string& name) {
  if (number_in(name, "OPTIONS-", ""))
    return first_block(name).starts_with("# This is a RocksDB option file");
  return (number_in(name, "", ".log") || number_in(name, "MANIFEST-", "")) &&
         begins_with_record(first_block(name));
}

}  // namespace ordeal::host
