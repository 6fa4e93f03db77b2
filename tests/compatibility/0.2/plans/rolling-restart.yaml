# What an upgrade does: each node in turn is stopped cleanly, and the next one two seconds after it is back.
version: 1
name: rolling-restart
time_limit: 30s
faults:
  events:
    - {at: 2s, for: 500ms, fault: shutdown, target: all, rolling: 2s}
