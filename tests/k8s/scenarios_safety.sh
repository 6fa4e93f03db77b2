# Scenarios of ./campaigns: the label that forbids attaching, the confirmation, Events and NetworkPolicies.
# shellcheck shell=bash disable=SC2154

# Every object with its version. Events show the pods and Jobs that have come and gone.
namespace_state() {
  k get pods,statefulsets,services,secrets,configmaps,pvc,jobs,roles,rolebindings,serviceaccounts \
    -o jsonpath='{range .items[*]}{.kind}/{.metadata.name}@{.metadata.resourceVersion}{"\n"}{end}'
  k get events -o jsonpath='{range .items[*]}{.involvedObject.name} {.source.component}{"\n"}{end}' | grep -c ordeal || true
}
# leaves_untouched COMMAND...
leaves_untouched() {
  namespace_state > before
  "$@"
  namespace_state | diff before -
}
says_not() { ! grep -qE -- "$1" said || { echo "it says: $1" && false; }; }

# at_terminal TYPED CODE FLAG...: a run at a pseudo-terminal.
at_terminal() {
  local code=0
  SHELL=/bin/bash script --quiet --return /dev/null \
    --command "$(printf '%q ' "$ordeal" run --namespace "$namespace" --image "$image" --seed 1 "${@:3}")" <<< "$1" > said || code=$?
  ((code == $2)) || { echo "exit code $code, not $2" && false; }
}

# has_fault_events POD REASON...
has_fault_events() {
  local found
  found=$(k get events --field-selector "source=ordeal,involvedObject.name=$1" -o jsonpath='{.items[*].reason}')
  [[ $found == "${*:2}" ]] || { echo "the Events of $1 are: $found" && false; }
}

safeguards() {
  start_etcd
  plan 3s 'at: 1s, for: 1s, fault: pause, target: n2'
  k label "namespace/$namespace" ordeal.attach=forbidden
  leaves_untouched run 254 "${etcd[@]}" --plan plan.yaml --yes
  says "attaching is forbidden: namespace/$namespace "
  k label "namespace/$namespace" ordeal.attach-

  leaves_untouched at_terminal n 254 "${etcd[@]}" --plan plan.yaml
  says "^context: $(kubectl config current-context)"
  says '^cluster: .*https://'
  says "^namespace: $namespace"
  says '^planned faults: pause as scheduled'
  says 'not confirmed'
  at_terminal y 0 "${etcd[@]}" --plan plan.yaml
  says 'Go on\?'
  has_fault_events etcd-1 FaultInjected FaultHealed
  has_fault_events etcd-0
  k describe pod etcd-1 | grep 'injected pause n2'
}

# Pods that a selector finds have owners too. The Events of a deleted pod go on in its replacement.
labelled_owners() {
  local object flag pods
  start_web
  web_plan 4s 'at: 1s, for: 1s, fault: delete-pod, target: n1'
  mapfile -t pods < <(web_pods)
  for object in "namespace/$namespace" deployment/web "pod/${pods[-1]}"; do
    k label "$object" ordeal.attach=forbidden
    for flag in --yes --dry-run --controller=job; do
      leaves_untouched run 254 -l app=web "${http[@]}" $flag
      says "attaching is forbidden: $object "
    done
    k label "$object" ordeal.attach-
  done
  run 0 -l app=web "${http[@]}"
  has_fault_events "${pods[0]}" FaultInjected
  has_fault_events "$(web_pods | grep -vxFf <(printf '%s\n' "${pods[@]}"))" FaultHealed
}

# A series asks once, a Job never, and the label stops a series between two runs.
confirmed_series() {
  start_etcd
  plan 3s "at: 1s, for: 1s, $cut, target: n1"
  at_terminal y 0 "${etcd[@]}" --plan plan.yaml --test-count 2 --controller job --client-image k8s-lab.local/python:1
  [[ $(grep -c 'Go on?' said) == 1 && $(grep -c '^namespace: ' said) == 1 ]]
  has_fault_events etcd-2 FaultInjected FaultHealed FaultInjected FaultHealed
  at_terminal n 0 "${etcd[@]}" --plan plan.yaml --yes
  says_not 'Go on\?'
  plan 10s "at: 1s, for: 1s, $cut, target: n1"
  begin "${etcd[@]}" --plan plan.yaml --test-count 2 --controller job --client-image k8s-lab.local/python:1
  awaits 'injected: partition'
  k label "namespace/$namespace" ordeal.attach=forbidden
  ends 254
  says "attaching is forbidden: namespace/$namespace"
  [[ $(grep -c 'injected: partition' said) == 1 ]]
}

refuses_agent() {
  local agent='{"spec": {"ephemeralContainers": [{"name": "ordeal-agent-0", "image": "none"}]}}'
  [[ $(k patch pod etcd-0 --subresource=ephemeralcontainers --dry-run=server -p "$agent" 2>&1) == *'attaching is forbidden by the label'* ]]
}

# A Role must let the label be read. Without the optional permissions, a run says what it cannot do.
narrow_role() {
  start_etcd
  k create serviceaccount guest
  k apply -f - << 'YAML'
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: guest}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [list]}
  - {apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [patch]}
YAML
  k create rolebinding guest --role=guest --serviceaccount="$namespace:guest"
  cp "$KUBECONFIG" guest.conf
  kubectl --kubeconfig guest.conf config set-credentials guest --token="$(k create token guest)"
  kubectl --kubeconfig guest.conf config set-context --current --user=guest
  local guest=("${etcd[@]}" --kubeconfig guest.conf)
  each_fault
  leaves_untouched run 254 "${guest[@]}" --plan plan.yaml
  says 'may not get namespaces'
  k create role namespace --verb=get --resource=namespaces --resource-name="$namespace"
  k create rolebinding namespace --role=namespace --serviceaccount="$namespace:guest"
  run 0 "${guest[@]}" --plan plan.yaml
  says 'NetworkPolicies were not checked'
  [[ $(grep -c 'permission to create events' said) == 1 ]]

  # With the policy, the API server refuses an agent too, whoever asks for it.
  k label "namespace/$namespace" ordeal.attach=forbidden
  kubectl apply -f "$tests/../../k8s/forbid-attach.yaml"
  eventually refuses_agent
  k debug etcd-0 --image=k8s-lab.local/python:1 --profile=general -- python3 -V
  kubectl delete -f "$tests/../../k8s/forbid-attach.yaml"
  run 254 "${guest[@]}"
  says "attaching is forbidden: namespace/$namespace"
}

# The Secrets of a chart reach neither the output nor what is uploaded, and its lookups stay in the cluster.
chart_secrets() {
  printf 'version: 1\ntime_limit: 4s\nload: {concurrency: 2, rate: 5}\nexpect: {operations: 3}\n' > plan.yaml
  for where in here job; do
    verdict_is 0 --system "$tests/talker" --plan plan.yaml --controller $where --client-image k8s-lab.local/python:1
    grep -qF 'got *** *** ***' store/latest/nodes/node-talker-1.log
    grep -q '^inside 10' store/latest/nodes/node-talker-1.log
    grep -q '^outside refused' store/latest/nodes/node-talker-1.log
    if grep -r --exclude-dir=.private quince said store; then false; fi
    [[ $(stat -c %a store/latest/.private) == 700 ]]
  done
  sed -i 's/4s/4m/' plan.yaml
  begin --system "$tests/talker" --plan plan.yaml --controller here
  awaits 'load begins'
  eventually grep -q '^got ' store/latest/.work/nodes/node-talker-1.log
  kill -KILL "$controller"
  eventually test ! -e store/latest/.work
  grep -qF 'got *** *** ***' store/latest/nodes/node-talker-1.log
  eventually no_copy
}

apply_proposed_policies() { sed -n '/^---$/,/^\.\.\.$/p' said | kubectl apply -f -; }
# agent_port_rule -I|-D: the lab does not enforce policies, so its machines' firewalls stand in for one.
agent_port_rule() {
  local n
  for ((n = 1; n <= nodes; n++)); do inside "node$n" iptables "$1" FORWARD -p tcp --dport 61700 -j DROP; done
}

network_policies() {
  local job=(--controller job --client-image k8s-lab.local/python:1)
  start_etcd
  k apply -f - <<< '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "deny-all"},
    "spec": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}}'
  run 0 "${etcd[@]}" --dry-run "${job[@]}"
  says 'NetworkPolicies in namespace .* \(deny-all\) block'
  says 'controller to agents \(TCP 61700\)'
  says 'agent to agent \(UDP 61701\)'
  says 'clients to nodes'
  apply_proposed_policies
  run 0 "${etcd[@]}" --dry-run "${job[@]}"
  says_not NetworkPolicies
  run 0 --env k8s --dry-run
  says 'nodes to DNS'
  apply_proposed_policies
  run 0 --env k8s --dry-run
  says_not NetworkPolicies

  plan 3s "at: 1s, for: 1s, $cut, target: n1"
  agent_port_rule -I
  begin "${etcd[@]}" --plan plan.yaml --controller here
  ends 255 || { agent_port_rule -D && false; }
  agent_port_rule -D
  says "\"cidr\":\"$machine_net.254/32\""
  says 'did not become healthy'
  no_agent_runs
  apply_proposed_policies
  run 0 "${etcd[@]}" --plan plan.yaml --controller here
  says_not NetworkPolicies
}

started_events() {
  each_fault
  at_terminal n 0 --env k8s --plan plan.yaml
  says "^namespace: $namespace"
  says_not 'Go on\?'
  local pod
  pod=$(k get events --field-selector source=ordeal -o jsonpath='{.items[0].involvedObject.name}')
  has_fault_events "$pod" FaultInjected FaultHealed
  has_fault_events "${pod%0}2" FaultInjected FaultHealed FaultInjected FaultHealed
}

twelve_secrets() {
  ORDEAL=$ordeal UPLOAD_IMAGE=k8s-lab.local/python:1 \
    UPLOAD_FLAGS="--env k8s --namespace $namespace --image $image --controller here" \
    python3 -B "$tests/../controller/systems/upload_test.py" -k test_its_owner_repeats
}
