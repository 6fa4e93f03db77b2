<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal maelstrom" tests="1" failures="0" errors="0" time="1.218">
  <testsuite name="ordeal maelstrom" tests="1" failures="0" errors="0" time="1.218">
    <testcase classname="ordeal.maelstrom" name="echo" time="1.218">
      <system-out>echo: valid - 11 texts, all returned unchanged
results: valid - operations: 11 (11 ok, 0 fail, 0 info), ok-fraction 1
messages: 0 between servers (msgs-per-op 0.00), 24 with clients
seed: 1
report: store/echo/20261226T180836Z/report.html
</system-out>
    </testcase>
  </testsuite>
</testsuites>
