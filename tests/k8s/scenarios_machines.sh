# Scenarios of ./campaigns for clusters as companies run them: machines that are far apart or dead, policies and quotas.
# shellcheck shell=bash disable=SC2154,SC2034

# measured_delay_is MILLISECONDS: the first delay that the last run measured is within 20 % of this.
measured_delay_is() {
  python3 - "$1" <<'PYTHON'
import json, re, sys
asked = int(sys.argv[1]) * 1000
ops = [json.loads(line) for line in open("store/latest/history.jsonl")]
seen = [int(late) for op in ops if op["process"] == "nemesis" and op["f"].startswith("start") and "delay" in json.dumps(op["value"])
        for late in re.findall(r'"late-us": (\d+)', json.dumps(op))]
print("measured delay in microseconds:", seen[0])
sys.exit(abs(seen[0] - asked) > asked / 5)
PYTHON
}
on_several_machines() { (($(k get pods --no-headers -o custom-columns=:spec.nodeName | sort -u | wc -l) > 1)); }

# plan_of_each FAULT...: one after the other.
plan_of_each() {
  local fault events=() at=2
  for fault in "$@"; do
    events+=("at: ${at}s, for: 3s, fault: $fault")
    ((at += 6))
  done
  plan "${at}s" "${events[@]}"
}

every_fault_started() {
  local faults=('partition, shape: isolate-one, target: n1' 'packets, shape: delay, target: all, delay: 50ms'
    'packets, shape: '{loss,duplicate,reorder,throttle,clog,corrupt}', target: n2'
    {kill,pause,shutdown,power,cpu}', target: n3' 'clock, shape: '{jump-forward,fast}', target: n1' 'disk, shape: '{slow,flip-bit}', target: n2'
    'gray, shape: '{slow-peers,one-way-loss,large-packets}', target: n1' 'members, shape: demote, target: n3' 'transfer, target: n2')
  plan_of_each "${faults[@]}"
  # So light a load may stay within its share of a processor, and send no large packet. All other faults must take effect.
  sed -i "s/^expect: {/&faults: $((${#faults[@]} - 2)), /" plan.yaml
  begin --env k8s --plan plan.yaml
  awaits 'load begins'
  on_several_machines
  ends 0
  local all=${#faults[@]} idle
  idle=$(tr ';' '\n' < said | grep -cE '^(not checked:)? the fault (cpu|gray large-packets) ' || true)
  says "faults: $all requested, $((all - idle)) took effect, ($idle changed nothing, )?$all healed; final heal verified"
  measured_delay_is 50
}

every_fault_attached() {
  start_etcd
  on_several_machines
  plan_of_each 'partition, shape: isolate-one, target: n1' 'packets, shape: delay, target: all, delay: 50ms' \
    'packets, shape: duplicate, target: n2' 'pause, target: n1' 'kill, target: n2' 'delete-pod, target: n3'
  run 0 "${etcd[@]}" --plan plan.yaml
  all_verified 6
  measured_delay_is 50
}

# forbid NAME EXPRESSION: a policy that refuses the pods of this namespace for which the expression is true.
forbid() {
  kubectl apply -f - <<YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: $namespace-$1}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/ephemeralcontainers]}]
  variables:
    - {name: containers, expression: "object.spec.containers + object.spec.?initContainers.orValue([])"}
    - {name: contexts, expression: "variables.containers.map(c, dyn(c)) + object.spec.?ephemeralContainers.orValue([]).map(c, dyn(c))"}
  validations: [{expression: "!variables.contexts.exists(c, has(c.securityContext) && $2)"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: $namespace-$1}
spec:
  policyName: $namespace-$1
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $namespace}}}
YAML
}
forbid_capability() {
  local name=${1,,}
  forbid "${name/_/-}" "has(c.securityContext.capabilities) && has(c.securityContext.capabilities.add) && '$1' in c.securityContext.capabilities.add"
  eventually refuses_pod "{\"capabilities\": {\"add\": [\"$1\"]}}"
}
refuses_pod() {
  ! k run probe --image "$image" --dry-run=server \
    --overrides "{\"spec\": {\"containers\": [{\"name\": \"probe\", \"image\": \"$image\", \"securityContext\": $1}]}}"
}

without_ptrace() {
  forbid_capability SYS_PTRACE
  each_fault
  run 0 --env k8s --plan plan.yaml
  says 'refuses SYS_PTRACE'
  all_verified 3
  start_etcd
  leaves_untouched run 254 "${etcd[@]}" --plan plan.yaml
  says 'refuses an agent with SYS_PTRACE'
  forbid_capability NET_RAW
  plan 4s 'at: 1s, for: 1s, fault: packets, shape: duplicate, target: n1'
  run 254 "${etcd[@]}" --plan plan.yaml --dry-run
  says 'refuses NET_RAW'
  run 0 "${etcd[@]}" --nemesis partition,packets --time-limit 30s
  says 'verdict: valid'
}

small_volumes() {
  k apply -f - <<< '{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Gi}}]}}'
  eventually run 254 --env k8s --dry-run
  says 'Fit --storage-size'
  plan 3s "at: 1s, for: 1s, $cut, target: n1"
  run 0 --env k8s --plan plan.yaml --storage-size 500Mi
  k delete limitrange small
  k create quota volumes --hard requests.storage=2Gi
  eventually k get quota volumes -o jsonpath='{.status.used.requests\.storage}' --allow-missing-template-keys=false
  eventually run 254 --env k8s --nodes 3 --storage-size 1Gi --dry-run
  says 'Lower --storage-size'
}

manifests_under_quota() {
  k create quota requests --hard requests.cpu=4,requests.memory=4Gi
  eventually k get quota requests -o jsonpath='{.status.used.requests\.cpu}' --allow-missing-template-keys=false
  k create --dry-run=server -k "$tests/../../k8s/browse"
  k apply -k "$tests/../../k8s/base"
  eventually job_address
}

has_shard_pod() { k get pods -l job-name -o name | grep .; }
# As OpenShift does. It also chooses a user, without which these pods are admitted but cannot start.
parallel_without_fixed_user() {
  forbid user 'has(c.securityContext.runAsUser)'
  eventually refuses_pod '{"runAsUser": 1}'
  spread sim --seeds 1..4 --env k8s --parallel 2
  eventually has_shard_pod
  kill -INT "$controller"
  ends 2
}

# One machine gets the image late.
parallel_failed_pull() {
  local image=k8s-lab.local/ordeal:$namespace
  "$ordeal" image --tag "$image" --output late.tar
  put_image node1 late.tar
  search 60
  spread "${search[@]}" --parallel 4 --requests cpu=100m
  awaits 'machine node2 could not pull'
  put_image node2 late.tar
  ends 1
  same_as_one_process
}

parallel_dead_machine() {
  search 60
  spread "${search[@]}" --parallel 4 --requests cpu=100m
  awaits 'started Job'
  kill -STOP "$controller"
  eventually runs_a_pod node2 || { kill -CONT "$controller" && false; }
  power_off node2
  kill -CONT "$controller"
  ends 1
  says 'is on machine node2, which does not answer'
  same_as_one_process
  "$tests/lab/up"
}
runs_a_pod() { k get pods --field-selector "spec.nodeName=$1,status.phase=Running" -o name | grep .; }

parallel_four_configmaps() {
  k create quota maps --hard configmaps=4
  eventually k get quota maps -o jsonpath='{.status.used.configmaps}' --allow-missing-template-keys=false
  search 60
  spread "${search[@]}" --parallel 6 --requests cpu=100m
  ends 1
  same_as_one_process
}

# Its Role may not patch or watch ConfigMaps.
parallel_narrow_role() {
  as_guest 'jobs create,get,delete' 'secrets create,patch,delete' 'pods list,watch' 'pods/log get' \
    'serviceaccounts,roles,rolebindings create' 'configmaps create,get'
  search 60
  KUBECONFIG=guest.conf spread "${search[@]}" --parallel 2 --requests cpu=100m
  ends 1
  same_as_one_process
}

# Each node of the built-in store loses its pod and its volume in turn, under load and partitions.
deleted_volumes() {
  local set pod
  plan 200s "at: 3s, every: 10s, for: 3s, $cut, target: leader"
  sed -i 's/^nodes: 3/nodes: 5/' plan.yaml
  begin --env k8s --plan plan.yaml
  awaits 'load begins'
  set=$(k get statefulsets -o jsonpath='{.items[0].metadata.name}')
  for pod in "$set"-{0..4}; do
    k delete pvc "data-$pod" --wait=false
    k delete pod "$pod"
    eventually is_repaired "$pod"
  done
  ends 0
}
is_repaired() { k logs "$1" --all-containers | grep 'recovered: n. is repaired'; }
