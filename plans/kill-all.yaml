# Kills all nodes at once under load, twenty times. Every acknowledged write must survive each restart. This tests crash
# recovery but not durability, because the page cache survives a kill.
version: 1
name: kill-all
time_limit: 125s
load: {concurrency: 20, rate: 300}
client: {operation_timeout: 1s, attempt_timeout: 400ms}
faults:
  events:
    - {at: 3s, for: 500ms, fault: kill, target: all}
    - {at: 9s, for: 500ms, fault: kill, target: all}
    - {at: 15s, for: 500ms, fault: kill, target: all}
    - {at: 21s, for: 500ms, fault: kill, target: all}
    - {at: 27s, for: 500ms, fault: kill, target: all}
    - {at: 33s, for: 500ms, fault: kill, target: all}
    - {at: 39s, for: 500ms, fault: kill, target: all}
    - {at: 45s, for: 500ms, fault: kill, target: all}
    - {at: 51s, for: 500ms, fault: kill, target: all}
    - {at: 57s, for: 500ms, fault: kill, target: all}
    - {at: 63s, for: 500ms, fault: kill, target: all}
    - {at: 69s, for: 500ms, fault: kill, target: all}
    - {at: 75s, for: 500ms, fault: kill, target: all}
    - {at: 81s, for: 500ms, fault: kill, target: all}
    - {at: 87s, for: 500ms, fault: kill, target: all}
    - {at: 93s, for: 500ms, fault: kill, target: all}
    - {at: 99s, for: 500ms, fault: kill, target: all}
    - {at: 105s, for: 500ms, fault: kill, target: all}
    - {at: 111s, for: 500ms, fault: kill, target: all}
    - {at: 117s, for: 500ms, fault: kill, target: all}
expect: {operations: 2000, faults: 20}
