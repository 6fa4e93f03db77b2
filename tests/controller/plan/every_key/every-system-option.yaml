# Every key of a plan for an external system. The folder is relative to this file.
version: 1
name: every-system-option
system: {folder: ../../../stored/0.2/ledger, numbers: text, greeting: hello, promises: linearizable}
time_limit: 3s
