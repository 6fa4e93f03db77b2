<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.124">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.124">
    <testcase classname="ordeal.check" name="shards/run/1/latest" time="0.124">
      <failure type="invalid" message="Invariant violation of flight-1 at 2.17 s: passenger 0 lost a seat. There were 2 earlier faults (read-only n1 and kill n1).">invariant: invalid - passenger 0 lost a seat
  key &quot;flight-1&quot;: these operations contradict each other:
    [0] process 0 invoked book of &quot;flight-1&quot; with 0 at 0.137656s, which ended as ok
    [99] process 1 invoked passengers of &quot;flight-1&quot; at 2.168095s, which ended as ok with [34 39 43]
availability: valid - 35 of 50 operations were ok; the longest gap between successes was 0.364859s
</failure>
    </testcase>
  </testsuite>
</testsuites>
