<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal search" tests="2" failures="2" errors="0" time="0.481">
  <testsuite name="ordeal search" tests="2" failures="2" errors="0" time="0.481">
    <testcase classname="ordeal.search" name="kill at write log" time="0.481">
      <failure type="invalid" message="Killing a node just before it writes log, after it creates log, leads to: lost write.">1. Killing a node just before it writes log, after it creates log, leads to: lost write.
   Lost write of s3 at 2.90 s: the write of 3 was acknowledged by n1 at 0.54 s, 2.09 s before a fault (kill n1). It is missing from the read at 2.90 s and from all later reads. In total, 17 writes were lost.
   not confirmed yet, failed in 4 of 4 runs so far
   ordeal run --plan searched/search/notebook/30cb7fe538b2/problems/1.yaml
report: searched/search/notebook/30cb7fe538b2/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="notebook" time="0.000">
      <failure type="invalid" message="1 problem in 3 min. 12 runs (1 proved nothing), 9 of 15 crash points tried.">report: searched/search/notebook/30cb7fe538b2/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
