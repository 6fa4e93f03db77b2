<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal claims" tests="1" failures="0" errors="0" time="0.025">
  <testsuite name="ordeal claims" tests="1" failures="0" errors="0" time="0.025">
    <testcase classname="ordeal.claims" name="far-node" time="0.025">
      <system-out>True: write latency was within bounds in 6 of 6 runs. The claim needs at most 20 ms in every run.
report: store/experiments/far-node/ae8b12ef443f/report.html
</system-out>
    </testcase>
  </testsuite>
</testsuites>
