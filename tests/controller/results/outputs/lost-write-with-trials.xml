<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.018">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.018">
    <testcase classname="ordeal.check" name="searched/search/notebook/30cb7fe538b2/kept/latest" time="0.018">
      <failure type="invalid" message="Lost write of s3 at 6.53 s: the write of 4 was acknowledged by n1 at 0.53 s. It is missing from the read at 6.53 s and from all later reads. There were 2 faults before that read (power n1 and kill n1). In total, 50 writes were lost.">set-full-linearizable: invalid - key &quot;s3&quot;: p11 at 6.519135s did not read 4, which had been in the set for 5.985916s, and no later read returned it (lost)
  key &quot;s3&quot;: these operations contradict each other:
    [164] p11 at 6.519135s did not read 4, which had been in the set for 5.985916s, and no later read returned it
    [8] p0 at 0.523096s added it
    [91] p9 at 5.456061s was the last to read it
  key &quot;s3&quot;: p11 at 6.519135s did not read 6, which had been in the set for 5.821802s, and no later read returned it (lost):
    [164] p11 at 6.519135s did not read 6, which had been in the set for 5.821802s, and no later read returned it
    [12] p0 at 0.675564s added it
    [91] p9 at 5.456061s was the last to read it
  key &quot;s3&quot;: p11 at 6.519135s did not read 27, which had been in the set for 0.994623s, and no later read returned it (lost):
    [164] p11 at 6.519135s did not read 27, which had been in the set for 0.994623s, and no later read returned it
    [107] p9 at 5.514215s added it
  key &quot;s3&quot;: p11 at 6.519135s did not read 33, which had been in the set for 0.685431s, and no later read returned it (lost):
    [164] p11 at 6.519135s did not read 33, which had been in the set for 0.685431s, and no later read returned it
    [128] p10 at 5.809972s added it
  key &quot;s3&quot;: p11 at 6.519135s did not read 34, which had been in the set for 0.519997s, and no later read returned it (lost):
    [164] p11 at 6.519135s did not read 34, which had been in the set for 0.519997s, and no later read returned it
    [134] p9 at 5.985737s added it
  acknowledged writes that were lost: 50 of 54 (92.6%)
    n1 lacks 50 of 54 (92.6%): 3 in &quot;s1&quot;, 7 in &quot;s1&quot;, 8 in &quot;s1&quot;, 9 in &quot;s1&quot;, 21 in &quot;s1&quot; and 45 more
availability: valid - 105 of 134 operations were ok; the longest gap between successes was 3.733473s
</failure>
    </testcase>
  </testsuite>
</testsuites>
