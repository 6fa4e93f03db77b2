version: 1
name: bank
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: bank, accounts: 5, transfer_max: 20}
load: {concurrency: 4, rate: 100}
