#include "node/redlock/plants.h"

#include <array>

namespace ordeal::redlock {
namespace {

constexpr std::array<Plant, 11> kPlants = {{
    {"L1", "redlock", "the client does not subtract the time spent acquiring a lock from its validity",
     "a client paused while it acquires", "lock-overlap", "node-redlock 369"},
    {"L2", "redlock", "a release deletes the lock even if another client owns it", "competing clients",
     "lock-overlap", "textbook mistake"},
    {"L3", "redlock", "the client needs only a majority of the servers that answered",
     "a client that can reach only a minority", "lock-overlap", "textbook mistake"},
    {"L4", "redlock", "a server forgets its locks when it restarts, and grants new ones at once",
     "a kill of a server that granted the lock", "lock-overlap", "textbook mistake"},
    {"L5", "redlock", "locks expire by the wall clock, regardless of expiry-clock",
     "a clock that jumps forward", "lock-overlap", "expiry of keys in Redis"},
    {"L6", "redlock", "an extension that failed is reported as a success", "a holder paused past its lease",
     "lock-overlap", "RedLock.net 93"},
    {"L7", "redlock", "an extension recreates an expired lock, and needs only one server to succeed",
     "a holder paused past its lease", "lock-fencing", "derived from redsync 149"},
    {"L8", "redlock", "the fencing token is not written back to the servers",
     "successive holders that use different majorities", "lock-fencing", "textbook mistake"},
    {"L9", "redlock", "the token is checked in one request and the value written in the next",
     "a holder paused between the two requests", "lock-harm", "textbook mistake"},
    {"L10", "redlock", "a waiting client counts the grants of its earlier attempts, which may have expired",
     "a wait longer than the ttl", "lock-overlap", "after etcd 3.4.3 (Jepsen)"},
    {"L11", "redlock", "a failed attempt is released only at the servers whose grant arrived", "lost replies",
     "availability", "textbook mistake"},
}};

}  // namespace

std::span<const Plant> plants() {
  return kPlants;
}

}  // namespace ordeal::redlock
