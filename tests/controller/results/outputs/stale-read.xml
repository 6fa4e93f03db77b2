<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.015">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.015">
    <testcase classname="ordeal.check" name="../0.1/store/stale-read/latest" time="0.015">
      <failure type="invalid" message="Stale read of r6 at 1.96 s: n1, cut off from all other nodes since 0.60 s, still answered as leader that the key was empty. n3 had taken over.">linearizable: invalid - key &quot;r6&quot;: p0 read -&gt; nil (invoked at 1.960584s, ok at 1.961085s) cannot come next: it returned nil, but the register holds &quot;34-1&quot; since p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s); nil was only the initial value, and was overwritten by p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s)
  key &quot;r6&quot;: the longest legal order of operations ends with
    [4] p2 read -&gt; &quot;34-1&quot; (invoked at 1.870584s, ok at 1.871084s)
  then the register holds &quot;34-1&quot; since p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s), and this operation cannot come next:
    [6] p0 read -&gt; nil (invoked at 1.960584s, ok at 1.961085s) cannot come next: it returned nil, but the register holds &quot;34-1&quot; since p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s); nil was only the initial value, and was overwritten by p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s)
  related operations, for context:
    [2] p1 write &quot;34-1&quot; (invoked at 1.490584s, ok at 1.493121s) overwrote the initial value
availability: valid - 8 of 8 operations were ok; the longest gap between successes was 0.377963s
</failure>
    </testcase>
  </testsuite>
</testsuites>
