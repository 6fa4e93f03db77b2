<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="3" failures="1" errors="1" time="0.010">
  <testsuite name="ordeal check" tests="3" failures="1" errors="1" time="0.010">
    <testcase classname="ordeal.check" name="course/01/a.jsonl" time="0.010">
      <system-out>linearizable: valid - 2 operations on 1 key: each key has an order that explains every response
</system-out>
    </testcase>
    <testcase classname="ordeal.check" name="course/01/b.jsonl" time="0.001">
      <failure type="invalid" message="Stale read or lost write: process 3 answered with the old value 1, although 2 had been written before.">linearizable: invalid - p3 read -&gt; 1 (invoked at operation 4, ok at operation 5) cannot come next: it returned 1, but the register holds 2 since p2 write 2 (invoked at operation 2, ok at operation 3); 1 was written by p1 write 1 (invoked at operation 0, ok at operation 1)
  the longest legal order of operations ends with
    [2] p2 write 2 (invoked at operation 2, ok at operation 3): the register holds 2
  then the register holds 2 since p2 write 2 (invoked at operation 2, ok at operation 3), and this operation cannot come next:
    [4] p3 read -&gt; 1 (invoked at operation 4, ok at operation 5) cannot come next: it returned 1, but the register holds 2 since p2 write 2 (invoked at operation 2, ok at operation 3); 1 was written by p1 write 1 (invoked at operation 0, ok at operation 1)
  related operations, for context:
    [0] p1 write 1 (invoked at operation 0, ok at operation 1) completed before p2 write 2 (invoked at operation 2, ok at operation 3) began
</failure>
    </testcase>
    <testcase classname="ordeal.check" name="ordeal check" time="0.000">
      <error type="error" message="missing.jsonl: No such file or directory">missing.jsonl: No such file or directory
</error>
    </testcase>
  </testsuite>
</testsuites>
