# Every setting of tendermint and of twins.
version: 1
name: every-tendermint-key
protocol: tendermint
nodes: 4
time_limit: 2s
load: {concurrency: 3, rate: 20}
node: {round-timeout: 100ms, twins: n4, twin-sides: "n1,n2|n3", twin-period: 200ms}
expect: {operations: 1}
