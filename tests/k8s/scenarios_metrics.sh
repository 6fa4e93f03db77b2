# Scenarios of ./campaigns for metrics and the image's user. They find each port by its annotation, as Prometheus does.
# shellcheck shell=bash disable=SC2154

scrape_port='{.metadata.annotations.prometheus\.io/port}'
scrape() { kubectl get --raw "/api/v1/namespaces/$namespace/pods/$1/proxy/metrics"; }

# job_exports PATTERN: one scrape of the controller's pod has such a line.
job_exports() {
  local target
  target=$(k get pods -l job-name -o jsonpath="{range .items[*]}{.metadata.name}:$scrape_port{end}") &&
    scrape "$target" | grep -E -- "$1"
}

# annotated_nodes_export SERVICE: each of its three endpoints is a node with metrics.
annotated_nodes_export() {
  local port pod pods
  port=$(k get service "$1" -o jsonpath="$scrape_port")
  read -ra pods <<< "$(k get endpointslices -l "kubernetes.io/service-name=$1" \
    -o jsonpath="{.items[?(@.ports[0].port==$port)].endpoints[*].targetRef.name}")"
  ((${#pods[@]} == 3))
  for pod in "${pods[@]}"; do eventually node_exports "$pod:$port"; done
}
node_exports() { scrape "$1" | grep '^ordeal_term '; }

# The Job stays for a scrape of its verdict, although `ordeal` deletes it.
job_metrics() {
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin --env k8s --controller job --plan plan.yaml --metrics 0
  eventually job_exports 'ordeal_run_faults_active.*"partition".* 1'
  says 'note: --metrics'
  eventually job_exports 'ordeal_run_operations_total.*"ok".* [1-9]'
  annotated_nodes_export "$(k get services -o jsonpath='{.items[0].metadata.name}')"
  kill -TERM "$controller"
  eventually job_is_being_deleted
  job_exports 'ordeal_run_verdict.*"vacuous".* 1'
  ends 2
  eventually nothing_left
}
job_is_being_deleted() { [[ $(k get pods -l job-name -o jsonpath='{..deletionTimestamp}') ]]; }

not_root() {
  k run sim --image "$image" --restart Never --overrides '{"spec": {"securityContext": {"runAsNonRoot": true, "runAsUser": 1000}}}' \
    -- sim --plan quick --seed 1
  k wait pod/sim --for=jsonpath='{.status.phase}'=Succeeded --timeout=2m
  k logs sim > said
  says 'report: store/'
}

# limited_plan URL QUERY: three rounds, of which only the second keeps etcd's members from reaching each other.
limited_plan() {
  cat > plan.yaml <<YAML
version: 1
time_limit: 3m
load: {concurrency: 4, rate: 40}
faults:
  events:
    - {round: 1, at: 0s, for: 3s, fault: packets, shape: delay, delay: 10ms, target: all}
    - {round: 2, at: 0s, for: 6s, $cut, reject: true, target: n1}
    - {round: 3, at: 0s, for: 3s, fault: packets, shape: delay, delay: 10ms, target: all}
expect:
  operations: 10
  settle: 5s
  latency: {after: {p50: 2s}}
  metrics:
    url: $1
    lag: 5s
    during: [{name: errors, query: '$2', max: 0.5}]
    after: [{name: members with a leader, query: sum(etcd_server_has_leader), min: 3}]
YAML
}
has_scraped() {
  k exec prometheus -- wget -qO- 'http://reader:open-sesame-42@127.0.0.1:9090/api/v1/query?query=sum(etcd_server_has_leader)' | grep '"3"'
}

prometheus_limits() {
  local errors='sum(rate(etcd_network_peer_sent_failures_total[4s])) or vector(0)' url
  image_of prometheus /usr/bin/prometheus
  start_etcd
  k apply -f "$tests/prometheus.yaml"
  eventually has_scraped

  limited_plan http://prometheus:9090 "$errors"
  from=office run 1 "${etcd[@]}" --plan plan.yaml --client-image k8s-lab.local/python:1 --secret ORDEAL_PROMETHEUS_LOGIN=prometheus/login
  says 'the controller runs as Job'
  says "during round 2 .* the metric 'errors' was"
  rounds_are 'passed failed passed'
  grep -q 'members with a leader.* over time' store/latest/report.html
  "$ordeal" check store/latest > checked || (($? == 1))
  grep -q "during round 2 .* the metric 'errors' was" checked

  url=http://$(k get pod prometheus -o jsonpath='{.status.podIP}'):9090
  limited_plan "$url" "$errors"
  run 254 "${etcd[@]}" --plan plan.yaml
  says 'answered 401. Check the variable'
  export ORDEAL_PROMETHEUS_LOGIN=reader:open-sesame-42
  limited_plan "$url" 'sum(rate(up[4s])'
  run 254 "${etcd[@]}" --plan plan.yaml
  says 'parse error'

  limited_plan "$url" "$errors"
  begin "${etcd[@]}" --plan plan.yaml --skip 'partition*'
  awaits 'injected: packets'
  k delete pod prometheus
  ends 2
  says 'vacuous: .* has no data .* Prometheus did not answer'
  rounds_are 'inconclusive inconclusive'
  if grep -rl open-sesame store said; then false; fi
}
rounds_are() {
  [[ $(python3 -c 'import json, sys; print(*(r["outcome"] for r in json.load(sys.stdin)["rounds"]))' < store/latest/verdict.json) == "$1" ]]
}
