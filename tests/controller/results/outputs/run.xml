<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal run" tests="1" failures="0" errors="0" time="4.084">
  <testsuite name="ordeal run" tests="1" failures="0" errors="0" time="4.084">
    <testcase classname="ordeal.run" name="requests" time="4.084">
      <system-out>availability: valid - 28 of 34 operations were ok; the longest gap between successes was 0.176290s
invariant: valid - GET / was sent to 2 nodes. Each untargeted node answered at least 50% of the requests, with no outage above 3s, during 1 of 1 faults (kill). 1 of 1 recoveries took less than 1m; the slowest took 0.3s (n1). Not checked: requests through a Service or load balancer (--set url); other paths, writes, and the consistency of data
seed: 1
report: store/requests/20261226T180828Z/report.html
</system-out>
    </testcase>
  </testsuite>
</testsuites>
