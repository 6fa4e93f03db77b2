<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="2" failures="2" errors="0" time="0.079">
  <testsuite name="ordeal sim" tests="2" failures="2" errors="0" time="0.079">
    <testcase classname="ordeal.sim" name="seed 1" time="0.011">
      <failure type="invalid" message="linearizable: key &quot;r6&quot;: p3 read -&gt; &quot;1-5&quot; (invoked at 2.318859s, ok at 2.319613s) cannot be right: it returned &quot;1-5&quot;, but only a failed operation ever wrote &quot;1-5&quot;">seed: 1
</failure>
    </testcase>
    <testcase classname="ordeal.sim" name="seeds 1..20" time="0.068">
      <failure type="invalid" message="1 seeds ran: 1 failed, 0 unknown, 0 vacuous">coverage, as the number of seeds that reached each situation:
NEVER REACHED       0   0.0%  another leader elected
NEVER REACHED       0   0.0%  vote split between two candidates of a term
reached             1 100.0%  leader stepped down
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
reached             1 100.0%  entry committed before any follower knew
NEVER REACHED       0   0.0%  commit index forgotten in a crash
NEVER REACHED       0   0.0%  vote granted while another leader was active
NEVER REACHED       0   0.0%  write acknowledged after a retry
NEVER REACHED       0   0.0%  write with unknown outcome observed later

2 s virtual in 0.0 s (545x), 585 events (137372/s)
virtual seconds: min 2, p10 2, median 2, p90 2, max 2
operations ok: min 6, p10 6, median 6, p90 6, max 6
faults that took effect: min 1, p10 1, median 1, p90 1, max 1
checked for liveness: 1
repeated with the same trace hash: 0

ran 1 seed: 1 failed, 0 unknown
  history linearizable: 1 seed
seed: 1
report: store/R19/20261226T180834Z/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
