<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="0" time="0.044">
  <testsuite name="ordeal check" tests="1" failures="0" errors="0" time="0.044">
    <testcase classname="ordeal.check" name="store/many-real/latest" time="0.044">
      <system-out>linearizable: valid - 224 operations on 3 keys: each key has an order that explains every response
availability: valid - 190 of 197 operations were ok; the longest gap between successes was 0.370920s
not checked: the time to recover from 21.1 s on, because a node with damaged files may refuse to serve
</system-out>
    </testcase>
  </testsuite>
</testsuites>
