<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="1" time="0.016">
  <testsuite name="ordeal check" tests="1" failures="0" errors="1" time="0.016">
    <testcase classname="ordeal.check" name="shards/run/2/latest" time="0.016">
      <error type="unknown" message="this run has a checker program, which was not run, because a store may come from someone else. If you trust the run&#39;s own copy, add --system shards/run/2/latest/system">invariant: unknown - this run has a checker program, which was not run, because a store may come from someone else. If you trust the run&#39;s own copy, add --system shards/run/2/latest/system
availability: valid - 26 of 40 operations were ok; the longest gap between successes was 0.448522s
</error>
    </testcase>
  </testsuite>
</testsuites>
