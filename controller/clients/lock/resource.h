#pragma once
// What a lock protects: a value with a copy on each server, stored as "VERSION:VALUE". A read takes the
// highest version of a majority, and a write goes to a majority.
//
// With fencing the read presents the token too. If only writes did, this would lose an update:
//   1. A (token 1) reads x and stalls. B (token 2) reads x.
//   2. A writes, and 1 is the highest token written so far. B writes over it.
// A copy accepts a read only with a token above all before it, and a write only with the token of its last
// read. That is safe even if the lock service gives out a token twice.

#include "controller/clients/lock/lock.h"

#include <functional>
#include <optional>
#include <string>

namespace ordeal::lock {

struct Content {
  std::optional<Bytes> value;  ///< none: never written
  std::int64_t version = 0;
  bool settled = false;  ///< a majority has it; else a later read may miss it
};

class Resource {
 public:
  using Read = std::function<void(Result<Content>)>;
  /// Ok, fail or info, and why it is not ok.
  using Written = std::function<void(OpType, std::string)>;

  /// All three must outlive this.
  Resource(const ClientOptions& options, Rounds& rounds, Lock& lock)
      : options_(options), rounds_(rounds), lock_(lock) {}

  /// `token` 0: without fencing. At most once for each token.
  void read(const Bytes& key, std::int64_t token, Read next);
  /// Fails with "expired" when the hold is over. A hold with a token uses that instead of `version`.
  /// Requires: the hold has read.
  void write(const Hold& hold, const Bytes& value, std::int64_t version, Written next);

 private:
  void send_write(Request request, Written next);

  const ClientOptions& options_;
  Rounds& rounds_;
  Lock& lock_;
};

}  // namespace ordeal::lock
