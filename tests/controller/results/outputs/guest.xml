<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="2" failures="2" errors="0" time="0.025">
  <testsuite name="ordeal check" tests="2" failures="2" errors="0" time="0.025">
    <testcase classname="ordeal.check" name="store/guest/latest" time="0.025">
      <failure type="invalid" message="Lost write of s4 at 1.72 s: the write of 7 was acknowledged by n1 at 0.34 s, 1.03 s before a fault (kill n1). It is missing from the read at 1.72 s and from all later reads. In total, 22 writes were lost.">set-full-linearizable: invalid - key &quot;s4&quot;: p0 at 1.719 s did not read 7, which had been in the set for 1.377 s, and no later read returned it (lost)
  key &quot;s4&quot;: these operations contradict each other:
    [144] p0 at 1.719 s did not read 7, which had been in the set for 1.377 s, and no later read returned it
    [30] p2 at 0.340 s added it
    [120] p0 at 1.278 s was the last to read it
  key &quot;s4&quot;: p0 at 1.719 s did not read 15, which had been in the set for 1.268 s, and no later read returned it (lost):
    [144] p0 at 1.719 s did not read 15, which had been in the set for 1.268 s, and no later read returned it
    [84] p0 at 0.449 s added it
    [120] p0 at 1.278 s was the last to read it
  key &quot;s2&quot;: p1 at 1.881 s did not read 4, which had been in the set for 1.548 s, and no later read returned it (lost):
    [150] p1 at 1.881 s did not read 4, which had been in the set for 1.548 s, and no later read returned it
    [14] p2 at 0.332 s added it
    [106] p1 at 0.939 s was the last to read it
  key &quot;s2&quot;: p1 at 1.881 s did not read 6, which had been in the set for 1.541 s, and no later read returned it (lost):
    [150] p1 at 1.881 s did not read 6, which had been in the set for 1.541 s, and no later read returned it
    [26] p2 at 0.338 s added it
    [106] p1 at 0.939 s was the last to read it
  key &quot;s2&quot;: p1 at 1.881 s did not read 10, which had been in the set for 1.522 s, and no later read returned it (lost):
    [150] p1 at 1.881 s did not read 10, which had been in the set for 1.522 s, and no later read returned it
    [66] p2 at 0.358 s added it
    [106] p1 at 0.939 s was the last to read it
  acknowledged writes that were lost: 22 of 30 (73.3%)
    n1 lacks 22 of 30 (73.3%): 1 in &quot;s1&quot;, 2 in &quot;s1&quot;, 3 in &quot;s1&quot;, 5 in &quot;s1&quot;, 12 in &quot;s1&quot; and 17 more
availability: valid - 81% of the load&#39;s operations were ok; the longest gap between successes was 0.365 s
not checked: durability, because a kill keeps unsynced writes. The fault power drops them
</failure>
    </testcase>
    <testcase classname="ordeal.check.rounds" name="store/guest/latest: round 1, kill n1" time="0.000">
      <failure type="failed" message="the data or an answer was wrong (lost)">round: 1
fault: kill n1
served: 0%
recovered in: 0.1 s
data: lost write: 22
exits: -
result: failed
</failure>
    </testcase>
  </testsuite>
</testsuites>
