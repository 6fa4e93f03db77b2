<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal search" tests="3" failures="3" errors="0" time="0.449">
  <testsuite name="ordeal search" tests="3" failures="3" errors="0" time="0.449">
    <testcase classname="ordeal.search" name="crash: &quot;server: json.decoder.#: Expecting &#39;,&#39; delimiter: line # column # (char #)&quot;" time="0.449">
      <failure type="invalid" message="Filling the disk of a node leads to a crash.">1. Filling the disk of a node leads to a crash.
   n1 exited unexpectedly with exit code 1.
   log of n1: json.decoder.JSONDecodeError: Expecting &#39;,&#39; delimiter: line 1 column 12 (char 11)
   confirmed: fails in 2 of 2 further runs, and in 0 of 1 without its last fault
   ordeal run --plan searched/search/notebook/668e6891606a/problems/1.yaml
report: searched/search/notebook/668e6891606a/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="crash: &quot;server: json.decoder.JSONDecodeError: Expecting &#39;,&#39; delimiter: line # column # (char #)&quot;" time="0.000">
      <failure type="invalid" message="A short write on a node, and then cutting the power of all nodes, may lead to a crash.">2. A short write on a node, and then cutting the power of all nodes, may lead to a crash.
   n1 exited unexpectedly with exit code 1.
   log of n1: json.decoder.JSONDecodeError: Expecting &#39;,&#39; delimiter: line 1 column 12 (char 11)
   not repeated yet
   ordeal run --plan searched/search/notebook/668e6891606a/problems/2.yaml
report: searched/search/notebook/668e6891606a/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.search" name="notebook" time="0.000">
      <failure type="invalid" message="2 problems in 87 s. 10 runs, 11 trials, 0 of 9 points tried (0 %).">report: searched/search/notebook/668e6891606a/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
