<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.014">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.014">
    <testcase classname="ordeal.check" name="shards/sim/1/latest" time="0.014">
      <failure type="invalid" message="Dirty read of r6 at 2.32 s: n2 answered with &quot;1-5&quot;, although the write of that value had failed. The leader was n2.">linearizable: invalid - key &quot;r6&quot;: p3 read -&gt; &quot;1-5&quot; (invoked at 2.318859s, ok at 2.319613s) cannot be right: it returned &quot;1-5&quot;, but only a failed operation ever wrote &quot;1-5&quot;
  key &quot;r6&quot;: these operations contradict each other:
    [12] p3 read -&gt; &quot;1-5&quot; (invoked at 2.318859s, ok at 2.319613s) cannot be right: it returned &quot;1-5&quot;, but only a failed operation ever wrote &quot;1-5&quot;
    [3] p1 cas [&quot;19-6&quot; &quot;1-5&quot;] (invoked at 1.341714s, failed at 1.430110s) failed, so it did not happen
availability: valid - 6 of 7 operations were ok; the longest gap between successes was 0.889584s
</failure>
    </testcase>
  </testsuite>
</testsuites>
