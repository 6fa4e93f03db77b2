# shellcheck shell=bash
# The functions of reproduce.sh. They start nodes in network namespaces, and inject faults with stock tools.
# Sourcing this file moves the script into new network, mount, PID, IPC and UTS namespaces, which end with it.
set -eu
PATH=$PATH:/usr/sbin:/sbin

give_up() {
  trap - EXIT
  echo "RESULT: cannot tell, because $*."
  exit 125
}

[[ $* == '' || $* == --no-faults ]] || give_up "the only option is --no-faults"
# A container's shell may be the first process too, so the process ID alone proves nothing.
if [[ $$ != 1 || ${REPRODUCE_WORK:-} == '' ]]; then
  unshare=(unshare --net --mount --pid --ipc --uts --fork --kill-child --mount-proc)
  ((EUID == 0)) || unshare+=(--map-root-user)
  "${unshare[@]}" true || give_up "it cannot create namespaces. Run it with sudo"
  work=$(mktemp -d -p "${TMPDIR:-/var/tmp}" reproduce.XXXXXX) || give_up "it cannot create its folder. Set TMPDIR"
  REPRODUCE_WORK=$work exec "${unshare[@]}" bash "$0" "$@"
fi
trap 'give_up "this command failed: $BASH_COMMAND"' EXIT
trap 'give_up "it was interrupted"' INT TERM
cd "$(dirname "$0")"
unset TMPDIR
option=${1:-}
declare -A watchers throttles

need() {
  for program; do command -v "$program" > /dev/null || give_up "$program is not installed"; done
}

address_of() { echo "10.118.0.${1#n}"; }
mac_of() { printf '02:00:00:00:00:%02x' "${1#n}"; }

# create_nodes NODE...
create_nodes() {
  nodes=("$@")
  echo "The data and the logs stay in $REPRODUCE_WORK/mnt, which the nodes see as /mnt."
  mkdir -m 755 "$REPRODUCE_WORK/mnt"
  cp -r system script "$REPRODUCE_WORK/mnt"
  # Shared, so that a disk which is unmounted here also leaves the nodes' mount namespaces.
  mount --bind --make-shared "$REPRODUCE_WORK/mnt" /mnt
  mount -t tmpfs none /run
  # A killed database leaves its shared memory behind.
  [[ ! -d /dev/shm ]] || mount -t tmpfs none /dev/shm
  cd /mnt
  umask 022
  chmod -R a+rX system
  mkdir -m 777 system-shared
  touch exits leader
  ip link set lo up
  ip link add br0 up type bridge
  ip address add 10.118.0.254/24 dev br0
  for node; do
    declare -g "$node=$node"
    mkdir -p "data/$node/system" "/run/$node"
    mkdir -m 1777 "/run/$node"/{tmp,run,overlay}
    ip netns add "$node"
    ip link add "v$node" up master br0 type veth peer name eth0 address "$(mac_of "$node")" netns "$node"
    ip -n "$node" address add "$(address_of "$node")/24" dev eth0
    ip -n "$node" link set eth0 up
    ip -n "$node" link set lo up
    # The node can read the machine's /tmp, which may hold its programs, but its writes stay its own.
    mount -t overlay -o "lowerdir=/tmp,upperdir=/run/$node/tmp,workdir=/run/$node/overlay" none "/run/$node/tmp" ||
      echo "$node gets an empty /tmp."
  done
}

# Makes the machine's file systems read-only in this namespace. A command that was written for a container may
# change a path such as /var/lib, which need not be on the root file system.
protect_files() {
  need findmnt
  while read -r target; do
    printf -v target %b "$target"
    if [[ ! $target =~ ^/(dev|mnt|proc|run|sys)(/|$) ]] && mountpoint -q "$target"; then
      mount -o remount,bind,ro "$target" || give_up "it cannot make $target read-only"
    fi
  done < <(findmnt -rn -O rw -o TARGET)
}

# Gives each node an ext4 file system in a sparse file. The loop devices go away with the mounts.
create_disks() {
  need mkfs.ext4
  for node in "${nodes[@]}"; do
    truncate -s 4G "$node.disk"
    mkfs.ext4 -q -m 0 -E lazy_journal_init=1 "$node.disk"
    mount_disk "$node" || give_up "it cannot mount a loop device. Run it with sudo"
    mkdir "data/$node/system"
  done
}
mount_disk() { mount -o loop,noinit_itable,commit=3600 "$1.disk" "data/$1"; }
# Keeps a fault off the machine's own disk, also where `set -e` does not apply.
need_disk() { mountpoint -q "data/$1" || give_up "$1 has no disk of its own"; }

# inside NODE COMMAND...
inside() {
  # shellcheck disable=SC2016  # The inner shell expands them.
  ip netns exec "$1" sh -c 'mount --bind "/run/$0/tmp" /tmp && mount -n --bind "/run/$0/run" /run && exec "$@"' "$@"
}

# write_file NODE PATH MODE TEXT
write_file() {
  printf %s "$4" > /mnt/text
  "on_$1" install -D -m "$3" /mnt/text "$2"
}

# retry COMMAND...: a start-up command may have to wait for another node.
retry() {
  local end=$((SECONDS + ${start_seconds:?}))
  until "$@" >> steps.log 2>&1; do
    ((SECONDS < end)) || give_up "a start-up command kept failing: $(tail -n 1 steps.log)"
    sleep 1
  done
}

# serve NODE CODES COMMAND...: restarts the process after these exit codes, and records an exit that no fault excuses.
serve() {
  (
    while true; do
      "on_$1" "${@:3}" && code=0 || code=$?
      [[ " $2 " == *" $code "* && ! -e /run/$1/stopped ]] || break
      sleep 0.2
    done
    [[ -e /run/$1/stopped || -e /run/$1/may-exit ]] || echo "$1 $code" >> exits
  ) >> "$1.log" 2>&1 &
  watchers[$1]+=" $!"
}

# Returns once the system is set up.
start_load() {
  mkfifo to-load from-load
  python3 -B script/load.py < to-load 3> from-load &
  load=$!
  exec 4> to-load 5< from-load
  read -ru 5 || finish
  for node in "${nodes[@]}"; do [[ ! -e $node.disk ]] || sync -f "data/$node"; done
}

# at TIME HOLD: waits until the load has reached TIME, in milliseconds of the run. The load does not pass HOLD
# before the next `at`. So operations and faults keep their order on a slower machine.
at() {
  (echo "$1 $2" >&4) || finish
  read -ru 5 || finish
}

fault() {
  [[ $option != --no-faults ]] || return 0
  echo "fault: $*"
  "$@"
}

# The load prints the result. Any other exit code than its three is an error of its own.
finish() {
  (echo end >&4) 2> /dev/null || true
  wait "$load" && code=0 || code=$?
  [[ $code =~ ^(0|10|125)$ ]] || give_up "the load failed"
  trap - EXIT
  exit "$code"
}

# leader_was NODE: if another node leads now, the variables of the two change places.
leader_was() {
  local leader
  leader=$(< leader)
  for node in "${nodes[@]}"; do
    if [[ ${!node} == "$leader" ]]; then
      declare -g "$node=${!1}" "$1=$leader"
      return
    fi
  done
}

# signal NAME NODE...: a process may have ended meanwhile.
signal() {
  # shellcheck disable=SC2046  # One word for each process.
  kill "-$1" $(for node in "${@:2}"; do ip netns pids "$node"; done) 2> /dev/null || true
}

# has_process running|ended NODE
has_process() {
  for watcher in ${watchers[$2]}; do
    if [[ -e /proc/$watcher ]]; then state=running; else state=ended; fi
    [[ $state != "$1" ]] || return 0
  done
  return 1
}

# kill_nodes NODE...: they are stopped first, so that none sees another die.
kill_nodes() {
  for node; do : > "/run/$node/stopped"; done
  signal STOP "$@"
  for node; do
    while has_process running "$node" || [[ $(ip netns pids "$node") ]]; do signal KILL "$node"; done
  done
}

# shut_down NODE SIGNAL SECONDS
shut_down() {
  : > "/run/$1/stopped"
  for watcher in ${watchers[$1]}; do pkill "-$2" -P "$watcher" || true; done
  local end=$((SECONDS + $3))
  while has_process running "$1" && ((SECONDS <= end)); do sleep 0.05; done
  kill_nodes "$1"
}

# restart NODE [WRAPPER...]
restart() {
  kill_nodes "$1"
  rm "/run/$1/stopped"
  watchers[$1]=
  "start_$1" "${@:2}"
}

# A node may exit while its disk fails. It then starts again at the heal.
allow_exit() { : > "/run/$1/may-exit"; }
revive() {
  rm -f "/run/$1/may-exit"
  if [[ ! -e /run/$1/stopped ]] && has_process ended "$1"; then restart "$1"; fi
}

# cut_power NODE...: the ioctl is FS_IOC_SHUTDOWN without a flush.
cut_power() {
  signal STOP "$@"
  for node; do
    ip link set "v$node" nomaster
    need_disk "$node"
    python3 -Sc 'import fcntl, os, struct, sys
fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))' "data/$node"
  done
  kill_nodes "$@"
}
restore_power() {
  retry umount "data/$1"
  mount_disk "$1"
  ip link set "v$1" master br0
}

# Both commands end with ENOSPC. The second takes the blocks that the first has left.
fill_disk() {
  need_disk "$1"
  allow_exit "$1"
  fallocate -l 4G "data/$1/filler" 2> /dev/null || true
  cat /dev/zero >> "data/$1/filler" 2> /dev/null || true
}
free_disk() {
  rm -f "data/$1/filler"
  revive "$1"
}

# choose_calls NODE INJECTION [PATTERN...]: sets `tracer` to the strace that affects those files.
choose_calls() {
  local data=/mnt/data/$1/system
  tracer=(strace -f -qq -I 2 -o /dev/null -e "trace=${2%%:*}" -e "inject=$2")
  for pattern in "${@:3}"; do
    tracer+=(-P "$data/$pattern")
    while read -r file; do tracer+=(-P "$file"); done < <(find "$data" -path "$data/$pattern" -o -path "$data/$pattern/*")
  done
  [[ $2 == *:delay_enter=* ]] || allow_exit "$1"
}
tracers_of() {
  for pid in $(ip netns pids "$1"); do grep -soP '^TracerPid:\s+\K[1-9]\d*' "/proc/$pid/status" || true; done
}
# These two take the arguments of choose_calls.
trace() {
  choose_calls "$@"
  "${tracer[@]}" -p "$(ip netns pids "$1")" &
  until [[ $(tracers_of "$1") ]] || has_process ended "$1"; do
    [[ -e /proc/$! ]] || give_up "strace could not attach to $1"
  done
}
restart_traced() {
  choose_calls "$@"
  restart "$1" "${tracer[@]}" -D
  # Under strace, the start takes longer than it did in the run.
  sleep 1
}
untrace() {
  for pid in $(tracers_of "$1" | sort -u); do kill "$pid" 2> /dev/null || true; done
  revive "$1"
}
await_exit() {
  local end=$((SECONDS + 10))
  until has_process ended "$1" || ((SECONDS > end)); do sleep 0.02; done
  has_process ended "$1" || echo "$1 did not make that call, and is killed now."
  kill_nodes "$1"
}

# filter -A|-D FROM TO RULE...
filter() { ip netns exec "$3" iptables "$1" INPUT -s "$(address_of "$2")" "${@:4}"; }

# clog FROM TO: the kernel holds the packets for a neighbour until it knows its address.
# An ARP request from that neighbour would tell it, so the other direction gets a fixed entry.
clog() {
  [[ $(ip -n "$2" neighbour show "$(address_of "$1")") == *INCOMPLETE* ]] || unclog "$2" "$1"
  ip -n "$1" ntable change name arp_cache dev eth0 queue 10000
  ip -n "$1" neighbour replace "$(address_of "$2")" dev eth0 nud incomplete
}
unclog() { ip -n "$1" neighbour replace "$(address_of "$2")" dev eth0 lladdr "$(mac_of "$2")"; }

# shape FROM TO QDISC...: puts the link's packets into a queue of their own.
shape() {
  local class=1:${2#n}
  [[ $(tc -n "$1" qdisc show dev eth0) == *htb* ]] || tc -n "$1" qdisc add dev eth0 root handle 1: htb
  tc -n "$1" class replace dev eth0 parent 1: classid "$class" htb rate 10gbit quantum 1514
  tc -n "$1" filter add dev eth0 parent 1: prio 1 protocol ip u32 match ip dst "$(address_of "$2")" flowid "$class"
  tc -n "$1" qdisc replace dev eth0 parent "$class" "${@:3}" || give_up "this kernel lacks the queue $3"
}

# throttle NODE PERCENT: the node runs for that part of every 100 ms.
throttle() {
  while true; do
    signal STOP "$1"
    sleep "$((100 - $2))e-3"
    signal CONT "$1"
    sleep "$2e-3"
  done &
  throttles[$1]=$!
}
unthrottle() {
  kill "${throttles[$1]}"
  wait "${throttles[$1]}" || true
  signal CONT "$1"
}
