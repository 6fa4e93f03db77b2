# The scenarios of ./campaigns for Deployments, label selectors, several containers and deleted pods.
# shellcheck shell=bash disable=SC2034,SC2154

http=(--system http --set path=/group --plan plan.yaml)
start_web() {
  k apply -f "${1:-$tests/web.yaml}"
  k rollout status deployment/web --timeout=180s
}
# web_plan LENGTH EVENT...: as `plan`, for as many nodes as there are.
web_plan() { plan "$@" && sed -i /^nodes:/d plan.yaml; }
web_pods() { k get pods -l app=web --no-headers -o custom-columns=:metadata.name; }
is_gone() { ! k get pod "$1"; }

# From here, and then from a Job. The clients have to find the pod that replaces the deleted one.
deployment_by_label() {
  local from first
  start_web
  web_plan 10s 'at: 1s, for: 1s, fault: delete-pod, target: n1'
  for from in '' office; do
    first=$(web_pods | sed -n 1p)
    run 0 -l app=web "${http[@]}"
    says "n1 is $first "
    says 'n1 is back at .*\(was '
    says 'n1 was down for'
    says '1 of 1 recoveries'
    all_verified 1
    eventually is_gone "$first"
  done
  says 'the controller runs as Job'
  no_agent_runs
}

target_refusals() {
  web_plan 4s 'at: 1s, for: 1s, fault: delete-pod, target: n1'
  run 254 --attach deploy/web "${http[@]}"
  says 'has no Deployment web'
  run 254 --env k8s --plan plan.yaml
  says 'works only on attached pods'
  start_web
  run 254 -l app=other "${http[@]}"
  says 'no pod in namespace .* matches'
  run 254 -l 'app in web' "${http[@]}"
  says 'unable to parse'
  run 254 --attach deployment.apps/web:app,cache "${http[@]}"
  says "has no container 'cache'"
  k label deployment web ordeal.attach=forbidden
  run 254 -l app=web "${http[@]}"
  says 'attaching is forbidden: deployment/web'
  k label deployment web ordeal.attach-
  k run app --image k8s-lab.local/pod:1 --labels app=web
  k wait --for=condition=Ready pod/app --timeout=180s
  run 254 -l app=web "${http[@]}"
  says 'app has no controller'
  run 0 --attach deploy/web "${http[@]}" --dry-run
  [[ ! $(k get pods -o jsonpath='{..ephemeralContainers}') ]]
}

# The pause outlasts a lease. The clients ask the container that is named second.
several_containers() {
  local pod address port
  start_web
  pod=$(web_pods | sed -n 1p)
  address=$(k get pod "$pod" -o jsonpath='{.status.podIP}')
  web_plan 30s 'at: 1s, for: 1s, fault: kill, target: n1' 'at: 10s, for: 18s, fault: pause, target: n1'
  begin --attach deploy/web:side,app "${http[@]}"
  awaits 'injected: pause'
  [[ $(k get pod "$pod" -o jsonpath='{.status.containerStatuses[*].restartCount}') == '1 1' ]]
  for port in 8080 8081; do
    if curl -s -m 6 "http://$address:$port/group"; then false; fi
  done
  ends 0
  all_verified 2
  for port in 8080 8081; do curl -sf -m 6 "http://$address:$port/group"; done
  no_agent_runs
}

duplicates() {
  start_etcd
  plan 5s 'at: 1s, for: 3s, fault: packets, shape: duplicate, target: n1'
  run 0 --attach sts/etcd --system etcd --plan plan.yaml
  all_verified 1
  says 'affected [1-9][0-9,]* of the system'
}

# An emptyDir keeps Ordeal from replacing the pod, so the kubelet delays the second restart by 10 s.
slow_restart() {
  sed -e 's/replicas: 2/replicas: 1/' -e 's/^      containers:/      volumes: [{name: data, emptyDir: {}}]\n&/' \
    "$tests/web.yaml" > web.yaml
  start_web web.yaml
  web_plan 25s 'at: 1s, for: 3s, fault: kill, target: n1' 'at: 9s, for: 1s, fault: kill, target: n1'
  run 0 --attach deploy/web "${http[@]}" --set availability=no --set recovery=5s
  all_verified 2
  says 'n1 was down for [1-9][0-9]\.[0-9] s, and the orchestrator started it .* after the heal'
  says 'leaves out .* of waiting for the orchestrator'
}

# The replacement cannot be scheduled until the run has stopped waiting for the first heal.
late_replacement() {
  trap 'kubectl uncordon node1 node2; jobs -p | xargs -r kill || true' EXIT
  start_web
  web_plan 5s 'at: 1s, for: 1s, fault: delete-pod, target: n1'
  kubectl cordon node1 node2
  begin --attach deploy/web "${http[@]}"
  awaits 'could not verify the heal'
  kubectl uncordon node1 node2
  ends 0
  says 'n1 was down for ([4-9][0-9]|1[0-9][0-9])\.[0-9] s'
  [[ $(< said) != *'healed: delete-pod'*'n1 is back'* ]]
}

# All pods at once, a pod that has been killed before, and a pod of a StatefulSet during a partition.
replaced_in_turn() {
  start_web
  web_plan 24s 'at: 1s, for: 1s, fault: delete-pod, target: all' 'at: 10s, for: 1s, fault: kill, target: n2' \
    'at: 17s, for: 1s, fault: kill, target: n2'
  run 0 --attach deploy/web "${http[@]}"
  all_verified 3
  says 'pods replaced after a kill: web-'
  start_etcd
  plan 20s "at: 1s, for: 16s, $cut, target: n1" 'at: 3s, for: 1s, fault: delete-pod, target: n1'
  run 0 --attach sts/etcd --system etcd --plan plan.yaml
  all_verified 2
}
