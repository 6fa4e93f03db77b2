<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="1" errors="0" time="0.013">
  <testsuite name="ordeal check" tests="1" failures="1" errors="0" time="0.013">
    <testcase classname="ordeal.check" name="store/flood/latest" time="0.013">
      <failure type="invalid" message="Lost write at 1.42 s: the write of 2 was acknowledged by n0 at 0.50 s, during a fault (partition n1 | n0). It is missing from the read at 1.42 s and from all later reads.">set-full: invalid - p1 at 1.415224s did not read 2, which had been in the set for 0.916867s, and no later read returned it (lost)
  these operations contradict each other:
    [43] p1 at 1.415224s did not read 2, which had been in the set for 0.916867s, and no later read returned it
    [10] p0 at 0.497765s added it
    [42] p0 at 1.415224s was the last to read it
second-opinion: valid - the stricter model set-full says invalid: p1 at 1.415224s did not read 2, which had been in the set for 0.916867s, and no later read returned it (lost)
</failure>
    </testcase>
  </testsuite>
</testsuites>
