<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="1" failures="1" errors="0" time="1.639">
  <testsuite name="ordeal sim" tests="1" failures="1" errors="0" time="1.639">
    <testcase classname="ordeal.sim" name="pn-counter" time="1.639">
      <failure type="invalid" message="Maelstrom-counter violation at 10.00 s: n1 returned 0 in its final read at 10.000000s, but the acknowledged additions sum to 3 (impossible-sum).">maelstrom-counter: invalid - n1 returned 0 in its final read at 10.000000s, but the acknowledged additions sum to 3 (impossible-sum)
  this operation is impossible:
    [2] n1 returned 0 in its final read at 10.000000s, but the acknowledged additions sum to 3
second-opinion: invalid - the stricter model crdt-counter says invalid: p0 at 10.000000s read 0 in a final read, but the acknowledged and indeterminate updates allow only 3 (out-of-bounds)
  these operations contradict each other:
    [2] p0 at 10.000000s read 0 in a final read, but the acknowledged and indeterminate updates allow only 3
    [0] p1 at 0.000000s was the last update that the read had to include: +3
  the nodes did not converge: in the final reads of nil, n1 returned 0 and n2 returned 3 (diverged):
    [2] p0 at 10.000000s on n1 read
    [4] p1 at 10.000000s on n2 read a different value
seed: 1
</failure>
    </testcase>
  </testsuite>
</testsuites>
