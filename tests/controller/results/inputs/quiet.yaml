version: 1
name: quiet
nodes: 1
time_limit: 1s
load: {concurrency: 2, rate: 40}
expect: {operations: 1}
