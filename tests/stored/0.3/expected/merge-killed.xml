<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="2" failures="0" errors="2" time="0.011">
  <testsuite name="ordeal sim" tests="2" failures="0" errors="2" time="0.011">
    <testcase classname="ordeal.sim" name="seeds 1..100000" time="0.011">
      <error type="unknown" message="7 seeds ran: 0 failed, 0 unknown, 0 vacuous">coverage, as the number of seeds that reached each situation:
NEVER REACHED       0   0.0%  another leader elected
NEVER REACHED       0   0.0%  vote split between two candidates of a term
NEVER REACHED       0   0.0%  leader stepped down
NEVER REACHED       0   0.0%  leader crashed
NEVER REACHED       0   0.0%  a majority down at once
NEVER REACHED       0   0.0%  leader replaced while paused
NEVER REACHED       0   0.0%  power loss dropped unsynced writes
NEVER REACHED       0   0.0%  divergent tail of a log truncated
NEVER REACHED       0   0.0%  snapshot installed
NEVER REACHED       0   0.0%  snapshot installed while the leader changed
NEVER REACHED       0   0.0%  membership changed
NEVER REACHED       0   0.0%  leader elected during a membership change
NEVER REACHED       0   0.0%  leadership transferred
NEVER REACHED       0   0.0%  leadership transfer abandoned
NEVER REACHED       0   0.0%  node stopped by a disk error
NEVER REACHED       0   0.0%  entry committed before it was durable on the leader
reached             7 100.0%  entry committed before any follower knew
NEVER REACHED       0   0.0%  commit index forgotten in a crash
NEVER REACHED       0   0.0%  vote granted while another leader was active
NEVER REACHED       0   0.0%  write acknowledged after a retry
NEVER REACHED       0   0.0%  write with unknown outcome observed later

19 s virtual in 0.0 s (18553x), 3842 events (3842000/s)
virtual seconds: min 2, p10 2, median 2, p90 3, max 3
operations ok: min 73, p10 73, median 81, p90 84, max 84
faults that took effect: min 0, p10 0, median 0, p90 0, max 0
checked for liveness: 7
repeated with the same trace hash: 0

ran 7 seeds: 0 failed, 0 unknown
</error>
    </testcase>
    <testcase classname="ordeal.sim" name="ordeal sim" time="0.000">
      <error type="error" message="shard 1/2 in shards/killed was killed or is still running. Run it again">shard 1/2 in shards/killed was killed or is still running. Run it again
1 of 2 shards is missing: 2. Give the stores of all shards
</error>
    </testcase>
  </testsuite>
</testsuites>
