<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal run" tests="2" failures="2" errors="0" time="8.348">
  <testsuite name="ordeal run" tests="2" failures="2" errors="0" time="8.348">
    <testcase classname="ordeal.run" name="lost-seat" time="4.153">
      <failure type="invalid" message="Invariant violation of flight-1 at 2.17 s: passenger 0 lost a seat.">invariant: invalid - passenger 0 lost a seat
  key &quot;flight-1&quot;: these operations contradict each other:
    [0] process 0 invoked book of &quot;flight-1&quot; with 0 at 0.137656s, which ended as ok
    [99] process 1 invoked passengers of &quot;flight-1&quot; at 2.168095s, which ended as ok with [34 39 43]
availability: valid - 35 of 50 operations were ok; the longest gap between successes was 0.364859s
seed: 1
report: merged/lost-seat/20261226T180411Z/report.html
</failure>
    </testcase>
    <testcase classname="ordeal.run" name="lost-seat (2)" time="4.195">
      <failure type="invalid" message="Invariant violation of flight-1 at 2.18 s: passenger 4 lost a seat.">invariant: invalid - passenger 4 lost a seat
  key &quot;flight-1&quot;: these operations contradict each other:
    [8] process 0 invoked book of &quot;flight-1&quot; with 4 at 0.390770s, which ended as ok
    [79] process 0 invoked passengers of &quot;flight-1&quot; at 2.175857s, which ended as ok
availability: valid - 26 of 40 operations were ok; the longest gap between successes was 0.448522s
seed: 2
report: merged/lost-seat/20261226T180416Z/report.html
</failure>
    </testcase>
  </testsuite>
</testsuites>
