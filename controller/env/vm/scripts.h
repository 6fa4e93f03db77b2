#pragma once
// The shell scripts of the guest.

#include <string_view>

namespace ordeal::env::vm {

/// The first process, until it becomes `ordeal`. The image is mapped as persistent memory, so the guest reads
/// only the pages that it touches. The disk is in memory too, and each request takes 200 virtual
/// microseconds.
inline constexpr std::string_view kBootScript = R"(#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mkdir -p /image /changes /new
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
until [ -e /dev/pmem0 ]; do sleep 0.01; done
mount -t erofs -o ro,dax=always /dev/pmem0 /image
mount -t tmpfs -o size=100% changes /changes
mkdir /changes/upper /changes/work
mount -t overlay -o lowerdir=/image,upperdir=/changes/upper,workdir=/changes/work root /new
cd /new
mkdir -p dev proc sys run root store tmp var/tmp /dev/pts /dev/shm
chmod 1777 tmp var/tmp
[ -e var/run ] || ln -s /run var/run
ln -s /proc/self/fd /dev/fd
ln -s fd/0 /dev/stdin
ln -s fd/1 /dev/stdout
ln -s fd/2 /dev/stderr
mount --move /dev dev
mount -t proc proc proc
mount -t sysfs sys sys
mount -t cgroup2 cgroup sys/fs/cgroup
mount -t debugfs debug sys/kernel/debug
mount -t devpts pts dev/pts
mount -t tmpfs shm dev/shm
chroot . /sbin/ldconfig -X
chroot . /opt/ordeal/tools/busybox --install -s /opt/ordeal/tools
chroot . /sbin/modprobe -a bridge veth loop nf_tables nft_compat nfnetlink_queue xt_NFQUEUE xt_comment \
  xt_tcpudp xt_time tcp_diag udp_diag ext4
chroot . /sbin/modprobe null_blk gb=64 memory_backed=1 discard=1 irqmode=2 completion_nsec=200000
id=6f726465-616c-4000-8000-000000000001
chroot . /sbin/mkfs.ext4 -q -N 65536 -J size=16 -U $id -O sparse_super2,^resize_inode \
  -E lazy_itable_init=0,lazy_journal_init=1,nodiscard,hash_seed=$id /dev/nullb0
mount -t ext4 -o discard dev/nullb0 store
hostname guest
ip link set lo up
export HOME=/root LANG=C.UTF-8 ORDEAL_GUEST=1
export PATH=/opt/ordeal/path:/usr/sbin:/usr/bin:/sbin:/bin:/opt/ordeal/bin:/opt/ordeal/tools
exec /bin/busybox switch_root /new /opt/ordeal/bin/ordeal guest
)";

/// Arguments: the node, the terminal, and its rows and columns. It starts with a real-time priority, so
/// nothing else runs before it is frozen. The node's agent goes on, because the node's file calls may wait
/// for it.
inline constexpr std::string_view kShellScriptText = R"script(#!/bin/bash
exec 0<>"$2" 1>&0 2>&0
stty rows "$3" cols "$4"
first=$(pgrep -o -f "/data/$1/") || { echo "$1 has no process"; exit 255; }
others=/sys/fs/cgroup/others
mkdir $others
echo 1 > $others/cgroup.freeze
for process in /proc/[0-9]*; do
  case ${process#/proc/} in 1 | $$) continue ;; esac
  [ ! -e "$process/exe" ] || [ "$process/ns/net" -ef "/proc/$first/ns/net" ] || echo "${process#/proc/}" > $others/cgroup.procs
done
RUN=$(readlink -f /store/latest)
export RUN NODE=$1 IP=10.118.0.${1#n} TERM=xterm
thaw() { echo 0 > /sys/fs/cgroup/others/cgroup.freeze; }
export -f thaw
start='cd "$RUN/data/$NODE"; [ ! -d system ] || cd system'
if [ -e /commands ]; then
  stty -opost
  set -- bash -c "$start; . /commands < /dev/null"
else
  printf '%s\n' "$start" 'PS1="$NODE \W# "' 'ps -o pid,stat,args -p "$(for p in /proc/[0-9]*; do' \
    '[ "$p/ns/net" -ef /proc/$$/ns/net ] && echo "${p#/proc/}"; done | xargs)" | ' \
    'grep -Ev "ordeal-(agent|supervisor)|bash -i"' > /root/.bashrc
  set -- bash -i
fi
exec chrt --other 0 nsenter --target "$first" --net --mount --pid "$@"
)script";

}  // namespace ordeal::env::vm
