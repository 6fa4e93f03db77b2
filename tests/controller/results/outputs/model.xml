<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="2" failures="1" errors="0" time="0.169">
  <testsuite name="ordeal check" tests="2" failures="1" errors="0" time="0.169">
    <testcase classname="ordeal.check" name="inputs/valid.jsonl" time="0.096">
      <system-out>linearizable: valid - 3 operations on 1 key: each key has an order that explains every response
</system-out>
    </testcase>
    <testcase classname="ordeal.check" name="inputs/stale-read.jsonl" time="0.072">
      <failure type="invalid" message="Linearizability violation of x at 0.01 s: no legal order of the operations explains the result of read → 1 by process 1: the register holds 2.">linearizable: invalid - key &quot;x&quot;: p1 read -&gt; 1 (invoked at 0.005000s, ok at 0.006000s) cannot come next: the register holds 2
  key &quot;x&quot;: the longest legal order of operations ends with
    [0] p0 write 1 (invoked at 0.001000s, ok at 0.002000s): the state is 1
    [2] p0 write 2 (invoked at 0.003000s, ok at 0.004000s): the state is 2
  then the state is 2, and this operation cannot come next:
    [4] p1 read -&gt; 1 (invoked at 0.005000s, ok at 0.006000s) cannot come next: the register holds 2
</failure>
    </testcase>
  </testsuite>
</testsuites>
