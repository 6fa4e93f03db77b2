#pragma once
// Says from its content whether a file belongs to the database of its folder. OwnFiles asks this of files
// that have no mark. Private to host_rocksdb.

#include <rocksdb/env.h>

#include <string>
#include <string_view>
#include <utility>

namespace ordeal::host {

/// CURRENT, IDENTITY and DURABLE, which every database has.
[[nodiscard]] bool has_fixed_name(std::string_view name);

class RocksContents {
 public:
  /// `env` outlives this.
  RocksContents(rocksdb::Env& env, std::string folder) : env_(env), folder_(std::move(folder)) {}

  /// The name in the file CURRENT. Empty: it names no manifest.
  [[nodiscard]] std::string current_manifest();
  /// Whether the file is a table that records its own number, and the id of this database.
  [[nodiscard]] bool is_own_table(const std::string& name);
  /// Whether the file begins as a log file, a manifest or a file of options does, and is named as one.
  [[nodiscard]] bool has_format(const std::string& name);
  /// An error once a file could not be read. The answers may then be wrong.
  [[nodiscard]] const rocksdb::Status& status() const { return status_; }

 private:
  /// Empty if it is missing, or is not a plain file.
  [[nodiscard]] std::string first_block(const std::string& name);

  rocksdb::Env& env_;
  std::string folder_;
  rocksdb::Status status_;
};

}  // namespace ordeal::host
