# The scenarios of ./campaigns for faults towards a dependency and towards the clients.
# shellcheck shell=bash disable=SC2034,SC2154

front=(--attach deployment/front --system http --set availability=no --plan plan.yaml)
start_front() {
  "$tests/lab/pod-image" k8s-lab.local/redis:1 redis.tar /usr/bin/redis-server
  load_image redis.tar
  rm redis.tar
  k create configmap front --from-file="$tests/front.py"
  k apply -f "$tests/front.yaml"
  k rollout status deployment/front --timeout=180s
}
never_restarted() { [[ $(k get pods -l app=front -o jsonpath='{..containerStatuses[*].restartCount}') == '0 0' ]]; }

# The service keeps answering its clients, with 503, and recovers at the heal.
cut_from_redis() {
  local from
  start_front
  web_plan 5s 'at: 1s, for: 1s, fault: partition, to: service/memcached'
  run 254 "${front[@]}"
  says 'has no Service memcached'

  web_plan 15s 'at: 4s, for: 5s, fault: partition, target: all, to: service/redis'
  run 0 "${front[@]}"
  says 'planned faults: partition to service/redis'
  says 'service/redis: dropped [1-9]'
  says '2 of 2 recoveries'
  grep -q 'HTTP status 503' store/latest/history.jsonl
  grep -q '| service/redis' store/latest/report.html
  [[ ! ${REPORT_COPY:-} ]] || cp store/latest/report.html "$REPORT_COPY"

  # From a Job. The cluster's whole network and the clients' address must leave the kubelet's probes alone.
  from=office
  web_plan 24s 'at: 1s, for: 2s, fault: partition, target: n1, to: "redis:6379", reject: true' \
    'at: 5s, for: 2s, fault: packets, shape: delay, delay: 100ms, target: n2, to: "service/redis:6379"' \
    'at: 9s, for: 5s, fault: partition, target: n1, to: 10.0.0.0/8' \
    'at: 16s, for: 5s, fault: partition, target: n2, to: clients'
  run 0 "${front[@]}"
  all_verified 4
  says 'redis:6379 with reject: rejected [1-9]'
  never_restarted

  # The pods use the cluster IP, so the headless Service matters only once they use its name.
  from=''
  web_plan 5s 'at: 1s, for: 2s, fault: packets, shape: loss, target: all, to: service/redis-pods'
  run 2 "${front[@]}"
  says "changed none of the system's packets"
  k set env deployment/front REDIS=redis-pods
  k rollout status deployment/front --timeout=180s
  eventually never_restarted
  run 0 "${front[@]}"
  says 'service/redis-pods.*: affected [1-9]'

  # A controller on a node has the address of that node's kubelet.
  web_plan 3s 'at: 1s, for: 1s, fault: partition, target: all, to: clients'
  from=$(k get pods -l app=front -o jsonpath='{.items[0].spec.nodeName}')
  run 2 "${front[@]}" --controller here
  says 'so do its health probes'
  no_agent_runs
}

# A sidecar proxy takes all TCP by NAT rules. Each fault must reach the service, and none may cut off an agent.
behind_sidecar() {
  start_front
  k create configmap mesh --from-file="$tests/mesh"
  k patch deployment front --patch-file "$tests/mesh/sidecar.yaml"
  k rollout status deployment/front --timeout=180s
  eventually no_pod_stops
  local fault error
  while IFS='|' read -r fault error; do
    web_plan 5s "at: 1s, for: 3s, fault: $fault, target: all"
    verdict_is 0 "${front[@]}"
    all_verified 1
    grep -qE "\"error\":\"($error)" store/latest/history.jsonl
  done << 'FAULTS'
partition, to: service/redis|HTTP status 503
partition, to: service/redis, reject: true|HTTP status 503
packets, shape: delay, delay: 2s, to: service/redis|HTTP status 503
dns, shape: fail|HTTP status 503
partition, to: clients|timeout
packets, shape: loss, share: 100%, to: clients|timeout
request, shape: status, status: 502, to: clients|HTTP status 502
request, shape: lose-reply, to: clients|Failure when receiving
FAULTS
  web_plan 5s 'at: 1s, for: 2s, fault: request, shape: lose-reply, target: all, to: service/redis'
  run 2 "${front[@]}"
  says 'a sidecar proxy takes this pod.s outgoing connections'

  # Here Redis is a node too, so these are faults between nodes.
  k label pods --all tier=all
  mkdir both
  printf 'version: 1\nname: both\nentry: [front]\noptions: {port: 8080}\n' > both/system.yaml
  for fault in 'partition, shape: isolate-one' 'packets, shape: loss, share: 100%'; do
    web_plan 5s "at: 1s, for: 2s, fault: $fault, target: redis"
    verdict_is 0 --system both -l tier=all --plan plan.yaml
    all_verified 1
    grep -q 'HTTP status 503' store/latest/history.jsonl
  done
}
