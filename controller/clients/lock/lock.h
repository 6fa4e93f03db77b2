#pragma once
// The one lock API, with two algorithms behind it: Redlock on independent servers (redlock.cc), and a lease
// in a replicated store (lease.cc). A client holds at most one lock at a time.

#include "common/result.h"
#include "controller/clients/lock/rounds.h"

#include <functional>
#include <memory>

namespace ordeal::lock {

struct Hold {
  Bytes key;
  Bytes owner;                ///< what the servers know this hold by
  std::int64_t token = 0;     ///< for fencing; 0: none
  MonotonicTime valid_until;  ///< on the client's clock
};

class Lock {
 public:
  /// The error's message is a word for the history: "locked", "expired", "timeout".
  using Held = std::function<void(Result<Hold>)>;

  Lock() = default;
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;
  virtual ~Lock() = default;

  /// One try. The caller waits before the next.
  virtual void try_acquire(const Bytes& key, Held next) = 0;
  /// For another ttl, with the same token. After a failure the hold lasts as long as it did before.
  virtual void extend(const Hold& hold, Held next) = 0;
  /// What does not reach a server expires there.
  virtual void release(const Hold& hold, Rounds::Counted next) = 0;
  /// The resource has seen this token, so the next one has to be higher: the servers may have forgotten.
  virtual void outbid(std::int64_t /*token*/) {}
};

[[nodiscard]] inline Error not_held(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why)};
}

/// Both arguments must outlive the lock.
[[nodiscard]] std::unique_ptr<Lock> make_redlock(const ClientOptions& options, Rounds& rounds);
[[nodiscard]] std::unique_ptr<Lock> make_lease(const ClientOptions& options, Rounds& rounds);

}  // namespace ordeal::lock
