<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="0" time="0.061">
  <testsuite name="ordeal check" tests="1" failures="0" errors="0" time="0.061">
    <testcase classname="ordeal.check" name="store/requests/latest" time="0.061">
      <system-out>invariant: valid - GET / was sent to 2 nodes. Each untargeted node answered at least 50% of the requests, with no outage above 3s, during 1 of 1 faults (kill). 1 of 1 recoveries took less than 1m; the slowest took 0.2s (n1). Not checked: requests through a Service or load balancer (--set url); other paths, writes, and the consistency of data
availability: valid - 29 of 34 operations were ok; the longest gap between successes was 0.167812s
</system-out>
    </testcase>
  </testsuite>
</testsuites>
