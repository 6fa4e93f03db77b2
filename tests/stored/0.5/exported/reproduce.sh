#!/usr/bin/env bash
# Usage: sudo bash reproduce.sh [--no-faults]
# Exit codes: 10 the bug showed, 0 it did not, 125 the script cannot tell.
source "$(dirname "$0")/script/cluster.sh" || exit 125
need ip python3
start_seconds=60
create_nodes n{1..1}

on_n1() { inside n1 env -C /mnt/data/n1/system "$@"; }
start_n1() {
  serve n1 '' "$@" python3 -BS /mnt/system/server.py 10.118.0.1 /mnt/data/n1/system forgetful 10.118.0.1 1
}
start_n1

start_load

# kill n1
at 1068 4075
fault kill_nodes $n1

at 1276 1284
fault restart $n1

finish
