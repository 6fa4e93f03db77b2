version: 1
system: ..
time_limit: 60s
faults:
  random: {kinds: [rollout, evict, scale], dependencies: true, rounds: true}
  packets: tc
