version: 1
name: choice
seed: {{seed}}

# Yours to change.
workload: {name: register}

# The lesson's.
nodes: 3
time_limit: 2s
load: {concurrency: 4, rate: 100}
plants: [K1]
expect: {operations: 50}
