<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.018">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.018">
    <testcase classname="ordeal.check" name="../0.2/store/lock/latest" time="0.018">
      <failure type="invalid" message="Lost update of l1 at 2.38 s: process 1 read under the lock, was paused for 2.01 s and wrote 1.27 s after its lease had expired. This overwrote an update of process 0. The resource does not check fencing tokens.">lock-harm: invalid - p0 at 1.126289s read &quot;0-1&quot; on &quot;l1&quot; and wrote &quot;0-3&quot;, but another update read the same value, so one of them is lost (harm); but the plan exceeds the system&#39;s guarantees: the resource checks no fencing token, and an expiring lock alone cannot stop a late write
  key &quot;l1&quot;: these operations contradict each other:
    [10] p1 at 0.362516s read it and wrote &quot;1-2&quot;
    [13] p0 at 1.126289s read &quot;0-1&quot; on &quot;l1&quot; and wrote &quot;0-3&quot;, but another update read the same value, so one of them is lost
lock-overlap: valid - 14 lock acquisitions; no violation of overlap
availability: valid - 39 of 39 operations were ok; the longest gap between successes was 0.809413s
</failure>
    </testcase>
  </testsuite>
</testsuites>
