<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="0" time="0.070">
  <testsuite name="ordeal check" tests="1" failures="0" errors="0" time="0.070">
    <testcase classname="ordeal.check" name="store/healthy/latest" time="0.070">
      <system-out>invariant: valid - GET /live was sent to 1 node. Each untargeted node answered at least 95% of the requests, with no outage above 3s, during 0 of 2 faults (dns, request). 2 of 2 recoveries took less than 5s; the slowest took 0.2s (web-1)
availability: valid - 70 of 70 operations were ok; the longest gap between successes was 0.248957s
not checked: the data on mailer-1 and worker-1, because only entry nodes are read
not checked: mailer, web, which met no fault
not checked: availability during the other faults, which left no node untouched and asked
not checked: requests through a Service or load balancer (--set url)
not checked: other paths, writes, and the consistency of data
</system-out>
    </testcase>
  </testsuite>
</testsuites>
