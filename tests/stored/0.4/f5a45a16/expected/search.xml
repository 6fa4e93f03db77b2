<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal search" tests="3" failures="3" errors="0" time="0.431">
  <testsuite name="ordeal search" tests="3" failures="3" errors="0" time="0.431">
    <testcase classname="ordeal.search" name="power at sync log" time="0.431">
      <failure type="invalid" message="Killing a node just before it syncs log, and then killing that node just before it writes log (after a start), and then cutting the power of that node just before it syncs log (after a start), may lead to a lost write.">1. Killing a node just before it syncs log, and then killing that node just before it writes log (after a start), and then cutting the power of that node just before it syncs log (after a start), may lead to a lost write.
   Lost write of s4 at 11.82 s: 93 was last read on n1 at 10.37 s. It is missing from the read at 11.82 s and from all later reads. There were 15 faults before that read (10 kill and 5 power).
   repeated, but not confirmed yet
   ordeal run --plan searched/search/notebook/30cb7fe538b2/problems/1.yaml
   Also: Cutting the power of a node, and then killing that node just before it writes log (after it creates log), may lead to a lost write.
     repeated, but not confirmed yet
     ordeal run --plan searched/search/notebook/30cb7fe538b2/problems/1-2.yaml
   The page lists 1 further failure of this kind that no plan has repeated.
report: searched/search/notebook/30cb7fe538b2/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="crash: &quot;server: json.decoder.#: Expecting &#39;,&#39; delimiter: line # column # (char #)&quot;" time="0.000">
      <failure type="invalid" message="Failing the syncs of all nodes, and meanwhile cutting the power of a node, may lead to a crash.">2. Failing the syncs of all nodes, and meanwhile cutting the power of a node, may lead to a crash.
   n1 exited unexpectedly with exit code 1.
   log of n1: json.decoder.JSONDecodeError: Expecting &#39;,&#39; delimiter: line 1 column 12 (char 11)
   not repeated yet
   ordeal run --plan searched/search/notebook/30cb7fe538b2/problems/2.yaml
report: searched/search/notebook/30cb7fe538b2/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="notebook" time="0.000">
      <failure type="invalid" message="2 problems in 3 min. 19 runs, 36 trials, 5 of 8 points tried (62 %). At this rate, the rest would take about 102 s.">report: searched/search/notebook/30cb7fe538b2/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
