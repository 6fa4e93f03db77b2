# The settings of service for rate limits and scaling, and a breaker that reroutes.
version: 1
name: every-service-key
protocol: service
nodes: 3
time_limit: 2s
load: {mode: open, concurrency: 4, rate: 100}
client:
  breaker: {per: node, failures: 5, of: 20, open: 2s, reroute: true}
node: {rate-limit: 50, scale-every: 500ms, scale-target: 60, start-delay: 100ms}
expect: {operations: 1}
