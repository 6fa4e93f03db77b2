# A replica that lags, under an own workload whose checker judges the final state.
version: 1
name: late-replica
nodes: 2
node:
  processes:
    toy: [python3, -BS, "{{folder}}/replica.py", "{{host}}", "{{data}}", plain, "{{first}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads:
  notes: {generate: python3 -BS final_state.py generate, check: python3 -BS final_state.py check}
