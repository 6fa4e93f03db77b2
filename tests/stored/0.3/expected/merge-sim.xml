<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="3" failures="3" errors="0" time="0.085">
  <testsuite name="ordeal sim" tests="3" failures="3" errors="0" time="0.085">
    <testcase classname="ordeal.sim" name="seed 1" time="0.013">
      <failure type="invalid" message="linearizable: key &quot;r6&quot;: p3 read -&gt; &quot;1-5&quot; (invoked at 2.318859s, ok at 2.319613s) cannot be right: it returned &quot;1-5&quot;, but only a failed operation ever wrote &quot;1-5&quot;">seed: 1
</failure>
    </testcase>
    <testcase classname="ordeal.sim" name="seed 4" time="0.000">
      <failure type="invalid" message="linearizable: key &quot;r6&quot;: p1 read -&gt; &quot;1-5&quot; (invoked at 2.412276s, ok at 2.413211s) cannot be right: it returned &quot;1-5&quot;, but only a failed operation ever wrote &quot;1-5&quot;">seed: 4
</failure>
    </testcase>
    <testcase classname="ordeal.sim" name="seeds 1..4" time="0.071">
      <failure type="invalid" message="4 seeds ran: 2 failed, 0 unknown, 0 vacuous">coverage, as the number of seeds that reached each situation:
reached             2  50.0%  another leader elected
NEVER REACHED       0   0.0%  vote split between two candidates of a term
reached             4 100.0%  leader stepped down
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
reached             4 100.0%  entry committed before any follower knew
NEVER REACHED       0   0.0%  commit index forgotten in a crash
NEVER REACHED       0   0.0%  vote granted while another leader was active
NEVER REACHED       0   0.0%  write acknowledged after a retry
NEVER REACHED       0   0.0%  write with unknown outcome observed later

8 s virtual in 0.1 s (115x), 2337 events (32014/s)
virtual seconds: min 1, p10 1, median 2, p90 2, max 2
operations ok: min 5, p10 5, median 5, p90 6, max 6
faults that took effect: min 1, p10 1, median 1, p90 1, max 1
checked for liveness: 4
repeated with the same trace hash: 0

ran 4 seeds: 2 failed, 0 unknown
  history linearizable: 2 seeds
seed: 1
report: merged/R19/20261226T180824Z/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
