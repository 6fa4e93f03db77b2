# Planned changes of the chart in ./lifecycle, in a copy and attached. See scenarios.sh for the helpers.
# shellcheck shell=bash disable=SC2154

lifecycle=(--system "$tests/lifecycle")
changes() {
  printf 'version: 1\ntime_limit: 5m\nload: {concurrency: 12, rate: 30}\nexpect: {operations: 10, recovery: 30s}\nfaults:\n  events:\n'
  local round=0 event
  for event in "$@"; do printf '    - {round: %s, at: 0s, for: 1s, %s}\n' $((++round)) "$event"; done
} > plan.yaml
rollout='fault: rollout, target: web'
evict='fault: evict, target: web-1'
scale='fault: scale, target: web, replicas: 3'
no_copy() {
  local left
  left=$(kubectl get namespace "$(sed -n 's/^note: the copy is in the namespace //p' said)" --ignore-not-found) && [[ ! $left ]]
}
install_release() {
  helm upgrade --install own "$tests/lifecycle/chart" --namespace "$namespace" --wait --no-hooks --reset-values "$@"
  eventually no_pod_stops
}
no_pod_stops() { [[ ! $(k get pods -o jsonpath='{..deletionTimestamp}') ]]; }
# accused TEXT FLAG...: a busy machine makes the run vacuous, and then it is repeated.
accused() { verdict_is 1 "${@:2}" && says "$1"; }
verdict_is() {
  for _ in 1 2 3; do
    run "$@" && return
    says '^vacuous.* stalled' || return
  done
  false
}

chart_rolled() {
  changes "$rollout"
  begin "${lifecycle[@]}" --plan plan.yaml --set pre_stop=3
  ends 0 || says '^vacuous.* stalled'
  all_verified 1
  says '1 of 1 planned change ended'
  grep -q '"sent_kept"' store/latest/history.jsonl
}

release_mistakes() {
  local fast=("${lifecycle[@]}" --plan plan.yaml)
  changes "$rollout"
  accused 'hint: .*missing .preStop' "${fast[@]}" --set pre_stop=0
  accused 'hint: .*readinessProbe. that passes before' "${fast[@]}" --set warm_up=3 --set readiness=/live
  changes "$evict"
  accused 'PodDisruptionBudget web needs all 2 pods' "${fast[@]}" --set budget=2
  changes 'fault: rollout, target: back'
  accused 'verdict: invalid' "${fast[@]}" --set backend=true --set backend_host=back-headless --set resolve_once=true
  changes 'fault: kill, target: machine'
  verdict_is 0 "${fast[@]}" --set placement=together
  says 'all 2 replicas of web ran in node'
}

release_without_plan() {
  verdict_is 0 "${lifecycle[@]}" --set on_term=exit
  says 'planned changes ended'
  accused 'missing .preStop' "${lifecycle[@]}" --set pre_stop=0
}

ended_by_kubelet() {
  changes 'fault: partition, target: web, to: back, reject: true'
  sed -i 's/for: 1s/for: 15s/' plan.yaml
  local cut=("${lifecycle[@]}" --plan plan.yaml --set backend=true)
  accused 'ended by its liveness probe' "${cut[@]}" --set liveness=/ready --set period=2
  accused 'ended by the memory limit of 96Mi' "${cut[@]}" --set leak=2000
}

upgrades() {
  changes 'fault: scale, target: web, replicas: 0'
  run 254 "${lifecycle[@]}" --plan plan.yaml
  says 'replicas is 0'
  changes 'fault: upgrade, set: {verison: 2}'
  verdict_is 0 "${lifecycle[@]}" --plan plan.yaml
  says 'the upgrade changed no workload'
  changes 'fault: upgrade, set: {version: 2}' "$scale" "$evict" 'fault: delete-pod, target: web-2' 'fault: kill, target: web-1'
  verdict_is 0 "${lifecycle[@]}" --plan plan.yaml
  all_verified 5
  changes "fault: upgrade, set: {version: 2, migration: 'wget -qO- http://web:8080/rename; sleep 2'}"
  accused 'hint: .*a hook that changes' "${lifecycle[@]}" --plan plan.yaml
  changes 'fault: upgrade, set: {version: 2, migration: exit 1}'
  accused 'the Job migrate-.* failed' "${lifecycle[@]}" --plan plan.yaml
  changes 'fault: upgrade, set: {version: 2, migration: exit 1, migrationRetries: 6}'
  accused 'the Job migrate-.* failed, and has not succeeded' "${lifecycle[@]}" --plan plan.yaml
}

# The requests during the change do not count, as they do not for a StatefulSet.
dead_service() {
  changes 'fault: upgrade, set: {version: 2, targetPort: 9090}'
  sed -i 's/recovery: 30s/recovery: 10s, lossless: false/' plan.yaml
  accused 'the Service web at .* served no new connection' "${lifecycle[@]}" --plan plan.yaml
  sed -i 's/targetPort: 9090/servicePort: 80/' plan.yaml
  verdict_is 0 "${lifecycle[@]}" --plan plan.yaml
  says 'withdrew the Service web'
}

# Neither a pod of a rollout nor a hook gets out, and the user's own release notices nothing.
release_isolated() {
  install_release
  local port=$((20000 + RANDOM % 9999)) before
  state() { k get deployments,pods -o jsonpath='{..uid} {..generation} {..containerID}'; }
  before=$(state)
  busybox nc -ll -p $port -e sh -c 'echo >> calls' &
  local calling=("${lifecycle[@]}" --plan plan.yaml --set "calls=$machine_net.254 $port")
  changes "$rollout" 'fault: upgrade, set: {version: 2}'
  verdict_is 0 "${calling[@]}"
  [[ ! -e calls ]]
  cp -r "$tests/lifecycle" open
  echo "allow: ['$machine_net.254:$port']" >> open/system.yaml
  calling[1]=open
  run 0 "${calling[@]}"
  # Two pods each of the installation, the rollout and the upgrade, and the hook.
  [[ $(wc -l < calls) == 7 ]]
  begin "${lifecycle[@]}" --plan plan.yaml
  awaits 'injected: rollout'
  kill -KILL "$controller"
  eventually no_copy
  [[ $(state) == "$before" ]]
}

as_restricted_admin() {
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
  k create serviceaccount owner
  k create rolebinding owner --clusterrole=admin --serviceaccount="$namespace:owner"
  cp "$KUBECONFIG" owner.conf
  kubectl --kubeconfig owner.conf config set-credentials owner --token="$(k create token owner)"
  kubectl --kubeconfig owner.conf config set-context --current --user=owner
}
has_replicas() { [[ $(k get deployment web -o jsonpath='{.spec.replicas}{.metadata.annotations.ordeal\.scaled}') == "$1" ]]; }

release_attached() {
  as_restricted_admin
  local own=("${lifecycle[@]}" --attach deployment/web --kubeconfig owner.conf --plan plan.yaml)
  install_release
  changes "$rollout" "$evict" "$scale"
  verdict_is 0 "${own[@]}"
  says '3 of 3 planned changes ended, and the 3 that had to lose no request lost none'
  grep -q '"sent_kept"' store/latest/history.jsonl
  eventually nothing_left
  changes "$evict"
  image='' verdict_is 0 "${own[@]}"
  says 'not checked: requests through the Service itself .* Add --image'
  has_replicas 2
  changes "$scale"
  begin "${own[@]}"
  awaits 'injected: scale'
  kill -KILL "$controller"
  eventually has_replicas 2
  eventually nothing_left
  install_release --set preStop=0
  for event in "$rollout" "$evict" "$scale"; do
    changes "$event"
    accused 'missing .preStop' "${own[@]}"
  done
  install_release --set minAvailable=2
  changes "$evict"
  accused 'PodDisruptionBudget web needs all 2 pods' "${own[@]}"
}

# A custom resource, as an operator has one to own its pods.
create_store() {
  kubectl apply -f - << 'YAML'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: stores.lab.example}
spec:
  group: lab.example
  scope: Namespaced
  names: {kind: Store, plural: stores}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
YAML
  kubectl wait crd/stores.lab.example --for=condition=Established
  printf 'apiVersion: lab.example/v1\nkind: Store\nmetadata: {name: db}\n' | k create -f -
}
owner_of_store() {
  k get store db -o jsonpath='{"{"}"apiVersion": "lab.example/v1", "kind": "Store", "name": "db", "controller": true, "uid": "{.metadata.uid}"{"}"}'
}

# The shape that an operator gives a database: pods that a custom resource owns.
operator_pods() {
  create_store
  as_restricted_admin
  local n
  for n in 1 2; do
    cat << YAML
---
apiVersion: v1
kind: Pod
metadata:
  name: db-$n
  labels: {store: db}
  ownerReferences: [$(owner_of_store)]
spec:
  terminationGracePeriodSeconds: 2
  containers:
    - name: db
      image: k8s-lab.local/python:1
      command: [python3, -m, http.server, "8080", -d, /tmp]
      readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
      securityContext: {runAsNonRoot: true, runAsUser: 1001, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]},
                        seccompProfile: {type: RuntimeDefault}}
YAML
  done > pods.yaml
  k create -f pods.yaml
  k wait pods --all --for=condition=Ready --timeout=3m
  while sleep 2; do k create -f pods.yaml > /dev/null 2>&1 || true; done &
  changes 'fault: evict, target: n1' 'fault: delete-pod, target: n2'
  local own=(--system http --set port=8080 -l store=db --kubeconfig owner.conf --plan plan.yaml)
  # The role admin does not cover a custom resource, whose label may forbid attaching.
  run 254 "${own[@]}"
  says 'you may not read store/db'
  k create role store --verb=get --resource=stores.lab.example
  k create rolebinding store --role=store --serviceaccount="$namespace:owner"
  eventually k auth can-i get stores.lab.example --as "system:serviceaccount:$namespace:owner"
  verdict_is 0 "${own[@]}"
  all_verified 2
}
