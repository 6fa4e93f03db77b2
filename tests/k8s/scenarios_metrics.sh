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
