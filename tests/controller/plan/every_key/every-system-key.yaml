version: 1
system: pantry
time_limit: 60s
workload: {name: register, value_size: 64}
faults:
  random: {kinds: [kill, pause], rounds: true}
expect: {served: 95%}
