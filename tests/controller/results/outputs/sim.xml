<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="1" failures="0" errors="0" time="0.074">
  <testsuite name="ordeal sim" tests="1" failures="0" errors="0" time="0.074">
    <testcase classname="ordeal.sim" name="quiet" time="0.074">
      <system-out>linearizable: valid - 84 operations on 8 keys: each key has an order that explains every response
availability: valid - 84 of 84 operations were ok; the longest gap between successes was 0.049331s
seed: 1
report: store/quiet/20261226T180833Z/report.html
</system-out>
    </testcase>
  </testsuite>
</testsuites>
