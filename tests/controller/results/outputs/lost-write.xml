<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.032">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.032">
    <testcase classname="ordeal.check" name="searched/search/notebook/30cb7fe538b2/kept/latest" time="0.032">
      <failure type="invalid" message="Lost write of s3 at 2.90 s: the write of 3 was acknowledged by n1 at 0.54 s, 2.09 s before a fault (kill n1). It is missing from the read at 2.90 s and from all later reads. In total, 17 writes were lost.">set-full-linearizable: invalid - key &quot;s3&quot;: p3 at 2.897405s did not read 3, which had been in the set for 2.361016s, and no later read returned it (lost)
  key &quot;s3&quot;: these operations contradict each other:
    [96] p3 at 2.897405s did not read 3, which had been in the set for 2.361016s, and no later read returned it
    [6] p1 at 0.523853s added it
    [72] p1 at 2.494228s was the last to read it
  key &quot;s3&quot;: p3 at 2.897405s did not read 8, which had been in the set for 1.821368s, and no later read returned it (lost):
    [96] p3 at 2.897405s did not read 8, which had been in the set for 1.821368s, and no later read returned it
    [28] p1 at 1.054275s added it
    [72] p1 at 2.494228s was the last to read it
  key &quot;s3&quot;: p3 at 2.897405s did not read 10, which had been in the set for 1.552403s, and no later read returned it (lost):
    [96] p3 at 2.897405s did not read 10, which had been in the set for 1.552403s, and no later read returned it
    [34] p0 at 1.334331s added it
    [72] p1 at 2.494228s was the last to read it
  key &quot;s3&quot;: p3 at 2.897405s did not read 11, which had been in the set for 1.304761s, and no later read returned it (lost):
    [96] p3 at 2.897405s did not read 11, which had been in the set for 1.304761s, and no later read returned it
    [42] p0 at 1.582918s added it
    [72] p1 at 2.494228s was the last to read it
  key &quot;s2&quot;: p3 at 2.948236s did not read 2, which had been in the set for 2.539396s, and no later read returned it (lost):
    [98] p3 at 2.948236s did not read 2, which had been in the set for 2.539396s, and no later read returned it
    [2] p1 at 0.396078s added it
    [74] p0 at 2.582244s was the last to read it
  acknowledged writes that were lost: 17 of 28 (60.7%)
    n1 lacks 17 of 28 (60.7%): 9 in &quot;s1&quot;, 13 in &quot;s1&quot;, 2 in &quot;s2&quot;, 4 in &quot;s2&quot;, 5 in &quot;s2&quot; and 12 more
availability: valid - 56 of 64 operations were ok; the longest gap between successes was 0.310361s
not checked: durability, because a kill keeps unsynced writes. The fault power drops them
</failure>
    </testcase>
  </testsuite>
</testsuites>
