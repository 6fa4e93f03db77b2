version: 1
name: echo
nodes: 1
time_limit: 1s
load: {concurrency: 1, rate: 10}
maelstrom: {bin: maelstrom/echo.py, workload: echo}
