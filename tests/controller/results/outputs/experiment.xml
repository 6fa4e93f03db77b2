<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal experiment" tests="1" failures="0" errors="0" time="0.023">
  <testsuite name="ordeal experiment" tests="1" failures="0" errors="0" time="0.023">
    <testcase classname="ordeal.experiment" name="far-node" time="0.023">
      <system-out>Yes: write latency was within bounds in 6 of 6 runs. A yes needs at most 20 ms in every run.
report: store/experiments/far-node/ae8b12ef443f/report.html
</system-out>
    </testcase>
  </testsuite>
</testsuites>
