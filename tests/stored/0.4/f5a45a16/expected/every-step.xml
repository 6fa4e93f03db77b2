<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal sim" tests="1" failures="0" errors="0" time="1.674">
  <testsuite name="ordeal sim" tests="1" failures="0" errors="0" time="1.674">
    <testcase classname="ordeal.sim" name="pn-counter" time="1.674">
      <system-out>maelstrom-counter: valid - 2 final reads, each a possible sum
second-opinion: valid - the stricter model crdt-counter says valid: 2 reads were within bounds, and the final reads show no divergence
seed: 9
</system-out>
    </testcase>
  </testsuite>
</testsuites>
