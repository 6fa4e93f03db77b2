#include "node/redlock/plants.h"

#include <array>

namespace ordeal::redlock {
namespace {

constexpr std::array<Plant, 11> kPlants = {{
    {"L1", "redlock", "the time that acquiring took is not subtracted from the validity",
     "a client paused while it acquires", "lock-overlap", "node-redlock 369"},
    {"L2", "redlock", "release deletes the lock whoever owns it", "clients that compete", "lock-overlap",
     "text"},
    {"L3", "redlock", "a majority of the servers that answered is enough", "a client that reaches a minority",
     "lock-overlap", "text"},
    {"L4", "redlock", "a server forgets its locks when it restarts, and grants at once",
     "kill of a server that granted", "lock-overlap", "text"},
    {"L5", "redlock", "locks expire by the wall clock, whatever expiry-clock says",
     "a clock that jumps forward", "lock-overlap", "expiry of keys in Redis"},
    {"L6", "redlock", "an extension that failed is reported as a success", "a holder paused past its lease",
     "lock-overlap", "RedLock.net 93"},
    {"L7", "redlock", "an extension recreates an expired lock, and one server's consent is enough",
     "a holder paused past its lease", "lock-fencing", "derived from redsync 149"},
    {"L8", "redlock", "the fencing token is not written back to the servers", "different majorities in turn",
     "lock-fencing", "text"},
    {"L9", "redlock", "the token is checked in one request and the value written in the next",
     "a holder paused between the two", "lock-harm", "text"},
    {"L10", "redlock", "a waiting client counts the grants of its earlier tries, which may have expired",
     "a wait longer than the ttl", "lock-overlap", "after etcd 3.4.3 (Jepsen)"},
    {"L11", "redlock", "a failed try is released only at the servers that said yes", "lost replies",
     "availability", "text"},
}};

}  // namespace

std::span<const Plant> plants() {
  return kPlants;
}

}  // namespace ordeal::redlock
