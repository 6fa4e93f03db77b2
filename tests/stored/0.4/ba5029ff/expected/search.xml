<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal search" tests="2" failures="2" errors="0" time="0.981">
  <testsuite name="ordeal search" tests="2" failures="2" errors="0" time="0.981">
    <testcase classname="ordeal.search" name="kill at write log" time="0.981">
      <failure type="invalid" message="Killing a node just before it writes log (after it creates log) leads to a lost write.">1. Killing a node just before it writes log (after it creates log) leads to a lost write.
   Lost write of s4 at 2.35 s: the write of 1 was acknowledged by n1 at 0.39 s, 1.59 s before a fault (kill n1). It is missing from the read at 2.35 s and from all later reads. In total, 17 writes were lost.
   confirmed: fails in 2 of 2 further runs, and in 0 of 1 without its last fault
   ordeal run --plan searched/search/notebook/668e6891606a/problems/1.yaml
report: searched/search/notebook/668e6891606a/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="notebook" time="0.000">
      <failure type="invalid" message="1 problem in 107 s. 10 runs, 43 trials, 4 of 8 points tried (50 %). At this rate, the rest would take about 107 s.">report: searched/search/notebook/668e6891606a/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
