# All nodes lose power at once, and Garage loses its last writes, although metadata_fsync and data_fsync are on.
# Source: ordeal search
# Version: Garage 2.2.0, from conda-forge
# Shows: lost
# Cure: none known
version: 1
name: garage-power-loss
system: {folder: garage, engine: sqlite}
time_limit: 14s
load: {concurrency: 6, rate: 100}
faults:
  events:
    - {at: 2s, for: 1s, fault: power, target: all}
    - {at: 8s, for: 1s, fault: power, target: all}
expect: {recovery: 60s}
