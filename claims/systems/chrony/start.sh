#!/bin/sh
# start.sh DATA ADDRESS DIRECTIVE: starts chronyd so that it cannot set a clock.
# With -x it does not try. Without CAP_SYS_TIME the kernel would refuse, and --no-new-privs keeps it from gaining that.
set -eu
PATH=$PATH:/usr/local/sbin:/usr/sbin
cap_sys_time=25
permitted=$(sed -n 's/^CapPrm:[[:space:]]*//p' /proc/self/status)
if [ $((0x$permitted >> cap_sys_time & 1)) -ne 0 ]; then
  echo "chronyd was not started, because this user may set the clock. Set node.user to a user without CAP_SYS_TIME." >&2
  exit 1
fi
exec setpriv --no-new-privs chronyd -x -d -U -4 -u "$(id -un)" \
  "pidfile $1/chronyd.pid" "cmdport 0" "bindcmdaddress /" "bindaddress $2" "port 1123" allow "$3"
