<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.041">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.041">
    <testcase classname="ordeal.check" name="store/many-simulated/latest" time="0.041">
      <failure type="invalid" message="Stale read of r1 at 11.09 s: n1, cut off from all other nodes since 8.71 s, answered with the old value &quot;1-16&quot;. The leader was n3.">linearizable: invalid - key &quot;r1&quot;: p3 read -&gt; &quot;1-16&quot; (invoked at 11.091291s, ok at 11.091819s) cannot come next: it returned &quot;1-16&quot;, but the register holds &quot;4-1&quot; since p4 cas [&quot;1-16&quot; &quot;4-1&quot;] (invoked at 10.351805s, ok at 10.353581s), or a later value; &quot;1-16&quot; was written by p1 cas [&quot;2-13&quot; &quot;1-16&quot;] (invoked at 8.623296s, ok at 8.625076s) (1 more key is invalid); but the plan exceeds the system&#39;s guarantees: with read-mode local, a node answers from its own state, which may lag behind
  key &quot;r1&quot;: the longest legal order of operations ends with
    [222] p4 cas [&quot;1-16&quot; &quot;4-1&quot;] (invoked at 10.351805s, ok at 10.353581s): the register holds &quot;4-1&quot;
  then the register holds &quot;4-1&quot; since p4 cas [&quot;1-16&quot; &quot;4-1&quot;] (invoked at 10.351805s, ok at 10.353581s), or a later value, and this operation cannot come next:
    [240] p3 read -&gt; &quot;1-16&quot; (invoked at 11.091291s, ok at 11.091819s) cannot come next: it returned &quot;1-16&quot;, but the register holds &quot;4-1&quot; since p4 cas [&quot;1-16&quot; &quot;4-1&quot;] (invoked at 10.351805s, ok at 10.353581s), or a later value; &quot;1-16&quot; was written by p1 cas [&quot;2-13&quot; &quot;1-16&quot;] (invoked at 8.623296s, ok at 8.625076s)
  related operations, for context:
    [190] p1 cas [&quot;2-13&quot; &quot;1-16&quot;] (invoked at 8.623296s, ok at 8.625076s) completed before p4 cas [&quot;1-16&quot; &quot;4-1&quot;] (invoked at 10.351805s, ok at 10.353581s) began
  key &quot;r3&quot;: the longest legal order of operations ends with
    [230] p5 read -&gt; &quot;5-1&quot; (invoked at 10.455928s, ok at 10.456080s)
  then the register holds &quot;5-1&quot; since p5 cas [nil &quot;5-1&quot;] (invoked at 9.851170s, ok at 9.852503s), or a later value, and this operation cannot come next:
    [246] p3 read -&gt; nil (invoked at 11.389844s, ok at 11.390153s) cannot come next: it returned nil, but the register holds &quot;5-1&quot; since p5 cas [nil &quot;5-1&quot;] (invoked at 9.851170s, ok at 9.852503s), or a later value; nil was only the initial value, and was overwritten by p5 cas [nil &quot;5-1&quot;] (invoked at 9.851170s, ok at 9.852503s)
  related operations, for context:
    [214] p5 cas [nil &quot;5-1&quot;] (invoked at 9.851170s, ok at 9.852503s) overwrote the initial value
availability: valid - 121 of 139 operations were ok; the longest gap between successes was 0.527212s
not checked: the simulator&#39;s invariants, which a stored history does not show
</failure>
    </testcase>
  </testsuite>
</testsuites>
