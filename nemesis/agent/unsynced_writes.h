#pragma once
// What a loss of power takes from the node's disk: the ends of files that its program had not synced. The
// library inside the program notes what is safe while it is watched; afterwards the rest is cut off. What had
// been written before, and names of files, are kept.

#include "common/result.h"

#include <cstdint>
#include <string>

namespace ordeal::agent {

class UnsyncedWrites {
 public:
  /// `record`: of libordeal_shim.so; `folder`: of the node's data. `possible`: why not, if not.
  UnsyncedWrites(std::string record, std::string folder, Status possible)
      : record_(std::move(record)), folder_(std::move(folder)), possible_(std::move(possible)) {}

  [[nodiscard]] const Status& possible() const { return possible_; }
  /// From now on what the program appends can be lost, if the library is in it.
  void begin();
  /// Before the strike: if nothing has been watched yet, watches for a moment. kUnsupported: the library is
  /// not in the program.
  [[nodiscard]] Status watch() const;
  /// Requires: the program that was watched is dead. Gives how many bytes are gone.
  [[nodiscard]] Result<std::uint64_t> lose() const;

 private:
  std::string record_;
  std::string folder_;
  Status possible_;
  bool begun_ = false;
};

}  // namespace ordeal::agent
