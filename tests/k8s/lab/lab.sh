# What the lab's scripts share: names, addresses, and how to do something to a machine.
# Source it in a command of `with` to strike machines by hand; README.md shows how.
# shellcheck shell=bash disable=SC2034

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
lab=${K8S_LAB:-}          # all that this lab writes; set by `with`
group=${lab##*/}          # its control group
nodes=${K8S_LAB_NODES:-2} # 1 to 9
version=${K8S_LAB_VERSION:-1.34}
latency_ms=${K8S_LAB_LATENCY_MS:-0} # one way, between two machines
tools=${K8S_LAB_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/ordeal/k8s-lab-$version}
helm=${XDG_CACHE_HOME:-$HOME/.cache}/ordeal/kubernetes-helm

# These addresses exist only in the lab's network namespaces.
machine_net=10.231.0 # .1 control plane, .1N node N, .99 the office, .254 the command of `with`
pod_net=10.232       # .N.0/24 the pods of node N
service_net=10.233   # .0.0/16
pod_image=k8s-lab.local/pod:1

skip() {
  echo "skipped: $*" >&2
  exit 77
}

# pid_of MACHINE: its first process. Fails when the machine does not run.
pid_of() {
  local pid
  pid=$(cat "$lab/$1/pid" 2> /dev/null) && grep -qazF "$lab/$1" "/proc/$pid/cmdline" 2> /dev/null && echo "$pid"
}

# inside MACHINE COMMAND...: runs a command there, in all of the machine's namespaces.
inside() {
  local pid
  pid=$(pid_of "$1") || { echo "machine $1 does not run" >&2; return 1; }
  nsenter --target "$pid" --mount --net --pid --ipc --uts --time --wdns=/ -- "${@:2}"
}

# power_off MACHINE: `up` starts it again, with its disks.
power_off() {
  local pid
  pid=$(pid_of "$1") && kill -KILL "$pid" || return 1
  while [[ -e /proc/$pid ]]; do sleep 0.1; done
}

# load_image FILE.tar: puts it on every node.
load_image() {
  local n
  for ((n = 1; n <= nodes; n++)); do put_image "node$n" "$1"; done
}
put_image() { inside "$1" ctr --namespace k8s.io images import - < "$2" > /dev/null; }

# Control groups: one tree per controller (cgroup v1), or one tree for all (v2).
group_trees=(/sys/fs/cgroup/*/)
[[ ! -e /sys/fs/cgroup/cgroup.controllers ]] || group_trees=(/sys/fs/cgroup/)

# remove_groups GROUP: with those below it. Their last processes may need a moment to end.
remove_groups() {
  local tree
  for tree in "${group_trees[@]}"; do
    for _ in {1..50}; do
      [[ -e $tree${1:?} ]] || break
      find "$tree$1" -depth -type d -exec rmdir {} + 2> /dev/null || sleep 0.1
    done
  done
}
