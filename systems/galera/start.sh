#!/bin/sh
# start.sh DATA NAME: starts a Galera node as Debian's service does. The first start of n1 creates the cluster.
config="--defaults-file=$1/my.cnf"
if [ "$2" = n1 ] && [ ! -e "$1/db/grastate.dat" ] && [ ! -e "$1/created" ]; then
  touch "$1/created" && sync "$1"
  exec mariadbd "$config" --wsrep-new-cluster
fi
[ -e "$1/db/grastate.dat" ] || exec mariadbd "$config"
# After a crash, only InnoDB knows the last transaction that this node committed.
position=$(mariadbd "$config" --wsrep-recover 2>&1 | tee -a "$1/recovery.log" | sed -n 's/.*Recovered position: *//p')
exec mariadbd "$config" ${position:+"--wsrep-start-position=$position"}
