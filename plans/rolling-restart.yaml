# A rolling restart, as in an upgrade. Each node in turn is stopped cleanly, two seconds after the previous one is back.
version: 1
name: rolling-restart
time_limit: 30s
faults:
  events:
    - {at: 2s, for: 500ms, fault: shutdown, target: all, rolling: 2s}
