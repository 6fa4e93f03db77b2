version: 1
name: snapshots-shorten-replay
claim:
  episodes: [S1.E16, S1b.E26]
  says: Rebuilding state from events takes much longer than loading a snapshot.
  context: S1.E16 explains how state is rebuilt from events, and presents snapshots as the way to bound that cost. S1b.E26 is an outline on event stores.
  theory: >-
    The time is the number of bytes divided by the bandwidth. The log of 750 writes is many times larger than the state, which
    has four keys.
  expect: supported
setup: >-
  One of three Raft nodes misses 5 s of writes. Just as it returns, another node dies, so no write succeeds until it has caught
  up over a link of 60 kB/s. It gets either every log entry that it missed, or a snapshot of the state.
plan:
  nodes: 3
  time_limit: 10s
  workload: {name: register, keys: 4, operations_per_key: 1000, mix: {write: 1}}
  # With TCP's headers the link carries about 200 writes a second. Above that, n3 lags even in the control.
  load: {concurrency: 4, rate: 150}
  client: {nodes: n1}
  node: {append-bytes-max: 4096}
  faults:
    standing:
      - {fault: transfer, target: n1}
      - {fault: packets, shape: throttle, target: "n1>n3", rate: 60000}
    events:
      - {at: 200ms, for: 5s, fault: kill, target: n3}
      - {at: 5200ms, for: 4800ms, fault: kill, target: n2}
checks:
  - {measure: outage, against: {node.snapshot-every: 100, node.snapshot-keep: 50}, least: 3,
     label: the outage with the log relative to a snapshot}
controls:
  - {measure: outage, with: {faults.events.0: ~}, most: 200ms, label: the outage when no node had to catch up}
