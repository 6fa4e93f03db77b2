#!/bin/sh
# Writes HAProxy's configuration, and starts it. system.yaml describes the arguments.
set -eu
PATH=$PATH:/usr/local/sbin:/usr/sbin
file=$1 ip=$2 servers=$3 balance=$4 hash_type=$5 observe=$6 cells=$7 others_weight=$8
watch="observe $observe error-limit 3 on-error mark-down"
if [ "$observe" = no ]; then watch=; fi

cat >"$file" <<END
global
  nbthread 1
  maxconn 200
defaults
  mode http
  timeout connect 200ms
  timeout check 1s
  timeout client 10s
  timeout server 10s
  retries 0
  balance $balance
  hash-type $hash_type
  option httpchk GET /health
  default-server check inter 200ms fall 2 rise 5 $watch
frontend users
  bind $ip:8080
  use_backend cell%[req.hdr_val(tenant),mod($cells)]
END
number=0 weight=1
for host in $(echo "$servers" | tr , ' '); do
  if [ $((number * cells % 4)) -eq 0 ]; then echo "backend cell$((number * cells / 4))"; fi
  echo "  server n$((number + 2)) $host:8080 weight $weight"
  number=$((number + 1)) weight=$others_weight
done >>"$file"
exec haproxy -db -f "$file"
