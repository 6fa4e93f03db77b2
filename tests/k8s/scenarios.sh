# The scenarios of ./campaigns. Each has a namespace and a folder of its own, and fails with its first command that does.
# What `ordeal` prints goes to the file `said`.
# shellcheck shell=bash disable=SC2154

k() { kubectl --namespace "$namespace" "$@"; }
says() { grep -qE -- "$1" said || { echo "it does not say: $1" && false; }; }

eventually() {
  local end=$((SECONDS + 180))
  until "$@" > /dev/null 2>&1; do
    ((SECONDS < end)) || { echo "never: $*" && return 1; }
    sleep 0.3
  done
}

# begin FLAG...: starts a run, on the machine that $from names, if any. ends CODE: waits for it.
begin() {
  : > said
  ${from:+nsenter --net --target "$(pid_of "$from")"} \
    "$ordeal" run --verbose --namespace "$namespace" ${image:+--image "$image"} --seed 1 "$@" >> said 2>&1 &
  controller=$!
}
ends() {
  local code=0
  wait "$controller" || code=$?
  ((code == $1)) || { echo "exit code $code, not $1" && false; }
}
run() { begin "${@:2}" && ends "$1"; }
# awaits TEXT: until the run has said it, or has ended.
awaits() {
  while ! grep -qE -- "$1" said && kill -0 "$controller"; do sleep 0.1; done
  says "$1"
}

# plan LENGTH EVENT...: writes plan.yaml.
plan() {
  printf 'version: 1\nname: test\nnodes: 3\ntime_limit: %s\nload: {concurrency: 4, rate: 60}\nexpect: {operations: 10}\n' "$1"
  printf 'faults:\n  events:\n'
  printf '    - {%s}\n' "${@:2}"
} > plan.yaml
cut='fault: partition, shape: isolate-one'
each_fault() {
  plan 10s "at: 1s, for: 2s, $cut, target: n1" 'at: 4s, for: 1s, fault: pause, target: n2' 'at: 6s, for: 1s, fault: kill, target: n3'
}
all_verified() { says "faults: $1 requested, $1 took effect, $1 healed; final heal verified"; }

nothing_left() {
  local left
  left=$(k get pods,statefulsets,services,secrets,pvc,jobs,roles,rolebindings,serviceaccounts -o name) && [[ $left != */ordeal* ]]
}
first_pod() { k get statefulsets -o jsonpath='{.items[0].metadata.name}-0'; }
no_agent_runs() { [[ ! $(k get pods -o jsonpath='{..ephemeralContainerStatuses[*].state.running}') ]]; }

etcd=(--attach statefulset/etcd --system etcd)
start_etcd() {
  k apply -f "$tests/etcd.yaml"
  k rollout status statefulset/etcd --timeout=180s
}

# A pod that is deleted during a partition comes back into it. The partition lasts until we end the run, however slow
# the machine is; hence exit code 2.
started() {
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin --env k8s --plan plan.yaml
  awaits 'injected: partition'
  k delete pod "$(first_pod)" --wait=false
  awaits 'n1 is back at'
  eventually drops_packets "$(first_pod)"
  kill -TERM "$controller"
  ends 2
  eventually nothing_left
  all_verified 1
  [[ $(grep -c '^vacuous' said) == 1 ]]
  says 'vacuous: interrupted'
  grep -q '"returned"' store/latest/history.jsonl
  [[ -s store/latest/nodes/node-n1.log ]]
}
drops_packets() {
  k exec "$1" -c agent -- iptables-save -c | grep -E '^\[[1-9].*-j DROP' &&
    kubectl get --raw "/api/v1/namespaces/$namespace/pods/$1:61700/proxy/metrics"
}

attached_by_job() {
  local from=office
  start_etcd
  each_fault
  # The machines' clocks differ.
  echo '    - {at: 3s, for: 1s, fault: packets, shape: delay, target: all}' >> plan.yaml
  run 0 "${etcd[@]}" --plan plan.yaml --client-image k8s-lab.local/python:1
  says 'the controller runs as Job'
  all_verified 4
  says 'stay listed in etcd-0, etcd-1, etcd-2'
  [[ -s store/latest/report.html && -s store/latest/history.jsonl ]]
  no_agent_runs
  eventually nothing_left
}

applied() {
  local folder
  cp -r "$tests/../../k8s" .
  for folder in k8s/overlays/* k8s/browse; do k create --dry-run=server -k "$folder"; done
  each_fault
  cat > kustomization.yaml <<YAML
resources: [k8s/base]
images: [{name: ordeal, newName: "${image%:*}", newTag: "${image##*:}"}]
configMapGenerator: [{name: plan, files: [plan.yaml]}]
patches:
  - target: {kind: Job}
    patch: |
      - {op: add, path: /spec/template/spec/volumes/-, value: {name: plan, configMap: {name: plan}}}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: plan, mountPath: /plan}}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --plan=/plan/plan.yaml}
YAML
  k apply -k .
  k wait job/ordeal --for=jsonpath='{.status.ready}'=1 --timeout=3m
  eventually job_exports 'ordeal_run_phase.*"load".* 1'
  [[ ! $lab || $(store_status files) == 403 ]]
  annotated_nodes_export ordeal
  k logs --follow job/ordeal > said
  says 'verdict: valid'
  all_verified 3
  [[ ! $(k get pods -l app.kubernetes.io/component=node -o name) ]]
  job_exports 'ordeal_run_verdict.*"valid".* 1'
  k wait job/ordeal --for=condition=Complete --timeout=3m
}

refusals() {
  run 254 "${etcd[@]}"
  says 'has no StatefulSet etcd'
  run 254 --env k8s --statefulset ../x
  says 'is not a valid Kubernetes name'
  image=k8s-lab.local/none:1 run 254 --env k8s
  says 'Check that the cluster can pull the image'
  start_etcd
  run 254 --env k8s --statefulset etcd
  says 'use --attach statefulset/etcd'
  run 254 "${etcd[@]}" --nodes 2
  says 'Remove --nodes'
  plan 2m 'at: 1s, for: 1m, fault: pause, target: one'
  run 254 "${etcd[@]}" --plan plan.yaml
  says 'restarts etcd-0 when it does not respond for about 51.000s'

  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=baseline
  run 254 "${etcd[@]}"
  says 'does not allow containers with NET_ADMIN \(Pod Security: baseline\)'
  run 254 --env k8s
  says 'Pod Security: baseline'
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce-
  run 0 "${etcd[@]}" --dry-run
  kubectl config view --raw --flatten | sed 's/^    server:/    tls-server-name: kubernetes.default.svc\n&/' > named.conf
  run 0 "${etcd[@]}" --dry-run --kubeconfig named.conf
  sed -i 's/kubernetes.default.svc/another/' named.conf
  run 255 "${etcd[@]}" --dry-run --kubeconfig named.conf
  says certificate
  [[ ! $(k get pods -o jsonpath='{..ephemeralContainers}') ]]
  nothing_left

  # The Role that is printed is enough for a campaign.
  k create serviceaccount guest
  cp "$KUBECONFIG" guest.conf
  kubectl --kubeconfig guest.conf config set-credentials guest --token="$(k create token guest)"
  kubectl --kubeconfig guest.conf config set-context --current --user=guest
  KUBECONFIG=guest.conf run 254 "${etcd[@]}"
  says 'may not .*patch pods/ephemeralcontainers'
  tail -n +2 said | kubectl apply -f -
  each_fault
  KUBECONFIG=guest.conf run 0 "${etcd[@]}" --plan plan.yaml
}

# The second kill of a node meets the kubelet's back-off.
attached() {
  start_etcd
  plan 4s 'at: 1s, for: 1s, fault: kill, target: n2'
  run 0 "${etcd[@]}" --plan plan.yaml --test-count 2
  says 'pods replaced after a kill: etcd-1'
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin "${etcd[@]}" --plan plan.yaml
  awaits 'injected: partition'
  k delete pod etcd-0 --wait=false
  awaits 'n1 is back at .*\(was '
  kill -TERM "$controller"
  ends 2
  all_verified 1
  [[ $(grep -c 'partition is active' store/latest/nodes/agent-n1.log) == 2 ]]
}

stale_read() {
  start_etcd
  run 1 "${etcd[@]}" --set reads=serializable --nemesis partition --concurrency 9 --rate 100 --stop-at-violation
  says '[Ss]tale read'
}

power_failure() {
  plan 50s "at: 1s, for: 1s, $cut, target: n1"
  begin --env k8s --plan plan.yaml --workload set
  awaits 'healed: partition'
  power_off "$(k get pods --no-headers -o custom-columns=:spec.nodeName | sort | uniq -u)" # the one with a minority
  "$tests/lab/up"
  ends 0
  says 'is back at'
  says 'none lost'
}

# No system serves without its machines, and none is to blame for that.
blackout() {
  plan 60s "at: 1s, for: 1s, $cut, target: n1"
  begin --env k8s --plan plan.yaml --workload set
  awaits 'healed: partition'
  power_off node1
  power_off node2
  awaits '^load [2-5][0-9]s'
  "$tests/lab/up"
  ends 2
  says 'left no majority'
  says 'none lost'
}

crash() {
  local machine
  plan 8s "at: 1s, for: 1s, $cut, target: n1"
  begin --env k8s --plan plan.yaml
  awaits 'healed: partition'
  machine=$(k get pod "$(first_pod)" -o jsonpath='{.spec.nodeName}')
  inside "$machine" kill -ABRT "$(inside "$machine" pgrep --newest --full -- '--id n1 ')"
  ends 1
  says 'n1 crashed with signal 6'
}

controller_killed() {
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  kill_in_partition --env k8s
  eventually nothing_left
  echo "started: all gone after $SECONDS s"
  start_etcd
  kill_in_partition "${etcd[@]}"
  eventually no_agent_runs
  eventually curl -sf -m 2 "http://$(k get pod etcd-0 -o jsonpath='{.status.podIP}'):2379/health"
  echo "attached: agents gone and the node healthy after $SECONDS s"
  eventually nothing_left
}
kill_in_partition() {
  begin --plan plan.yaml "$@"
  awaits 'injected: partition'
  kill -KILL "$controller"
  SECONDS=0
}

# Nodes from an image that has nothing of ours.
# A Job gets the whole folder, links included. A secret is refused for nodes whose output the cluster would keep.
private_files() {
  local attached=(--attach statefulset/etcd --system ./etcd --plan plan.yaml)
  local job=(--controller job --client-image k8s-lab.local/python:1)
  start_etcd
  cp -r "$tests/../../systems/etcd" .
  mkdir etcd/src
  printf '%s\n' 'from ordeal_clients.etcd import Client' 'import sys' 'assert open(".env").read()' > etcd/src/client.py
  ln -s src etcd/lib
  echo tangerine-4711 > etcd/.env
  sed -i 's|like: etcd|&, module: lib/client.py|' etcd/system.yaml
  plan 3s 'at: 1s, for: 1s, fault: pause, target: n2'
  run 0 "${attached[@]}" "${job[@]}"
  sed -i 's|^options:$|&\n  password: {secret: true, file: .env}|' etcd/system.yaml
  sed -i 's|^assert \(.*\)|print(\1, file=sys.stderr)|' etcd/src/client.py
  run 254 --env k8s --system ./etcd --plan plan.yaml
  says "'password' is secret"
  run 0 "${attached[@]}" "${job[@]}"
  grep -qF '***' store/latest/nodes/clients/client-1.log
  run 0 "${attached[@]}"
  grep -qF '***' store/latest/nodes/clients/client-1.log
  if grep -r tangerine-4711 store said; then false; fi
  eventually nothing_left
}

other_system() {
  cp -r "$tests/../../systems/etcd" .
  sed -i 's|^node:|&\n  image: k8s-lab.local/etcd:1|' etcd/system.yaml
  each_fault
  run 0 --env k8s --system ./etcd --plan plan.yaml
  all_verified 3
}

changed_members() {
  cp -r "$tests/../../systems/etcd" .
  sed -i 's|^node:|&\n  image: k8s-lab.local/etcd:1|' etcd/system.yaml
  plan 3m 'round: 1, at: 0s, for: 1s, fault: members, shape: replace, target: n1' \
    "round: 2, at: 0s, for: 2s, $cut, target: n2" 'round: 2, at: 0s, for: 1s, fault: members, shape: add, target: n1'
  sed -i 's/^nodes: 3/spares: 1/' plan.yaml
  run 0 --env k8s --system ./etcd --plan plan.yaml
  all_verified 3
}

# However a run as a Job is ended, its verdict comes home.
job_interrupted() {
  local from=office
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin --env k8s --controller job --plan plan.yaml
  awaits 'injected: partition'
  kill -INT "$controller"
  ends 2
  all_verified 1
  [[ -s store/latest/report.html ]]
  eventually nothing_left
  kill_in_partition --env k8s --controller job --store killed
  eventually test -s killed/latest/report.html
  echo "the report is here after $SECONDS s"
  eventually nothing_left
}

# An ephemeral container cannot be removed, and the kubelet would try to pull its image for ever.
wrong_image() {
  start_etcd
  image=k8s-lab.local/none:1 run 254 "${etcd[@]}"
  says 'Check that the cluster can pull the image'
  [[ ! $(k get pods -o jsonpath='{..ephemeralContainers}') ]]
  eventually nothing_left
}

# The programs of the other build are ours with one digit of their version changed.
other_build() {
  local version program controller_at
  mkdir other && cp -r "${ordeal%/*}" other/bin && ln -s "${ordeal%/bin/*}"/{lib,share} other/
  version=$("$ordeal" --version | cut -d ' ' -f 2)
  for program in ordeal ordeal-agent; do LC_ALL=C sed -i "s/${version//./\\.}/9${version:1}/g" other/bin/$program; done
  local image=k8s-lab.local/ordeal:other
  other/bin/ordeal image --tag $image --output other.tar
  load_image other.tar
  start_etcd
  each_fault
  refused() {
    run 254 --plan plan.yaml "$@"
    says "the image $image has .*Pack a new image with .ordeal image --tag k8s-lab.local/ordeal:$version"
    if grep -q 'injected' said; then return 1; fi
  }
  for controller_at in auto here job; do refused --env k8s --controller $controller_at; done
  refused "${etcd[@]}"
  [[ ! $(k get pods -o jsonpath='{..ephemeralContainers}') ]]
  eventually nothing_left
}

# A run that is ended while its agents start is in nobody's way. Of two that begin together, one gets the pods.
rivals() {
  local first codes=0
  start_etcd
  plan 15s "at: 1s, for: 1s, $cut, target: n1"
  begin "${etcd[@]}" --plan plan.yaml
  k wait --for=jsonpath='{.spec.ephemeralContainers[0].name}' --timeout=180s pod/etcd-2
  kill -TERM "$controller"
  ends 2
  begin "${etcd[@]}" --plan plan.yaml
  first=$controller
  begin "${etcd[@]}" --plan plan.yaml
  wait "$first" || codes=$?
  ends $((254 - codes))
  says 'has the agent of another run'
  says 'verdict: valid'
}

# The kubelet ends a node whose liveness probe fails in a partition. Whatever its exit code, that is no crash.
liveness() {
  sed -e 's|/version, port: 2379}, periodSeconds: 10, failureThreshold: 6}|/health, port: 2379}, periodSeconds: 2, failureThreshold: 3}\
          startupProbe: {httpGet: {path: /health, port: 2379}, periodSeconds: 2, failureThreshold: 300}|' \
    -e "s|^          command:|& [sh, -c, 'trap \"exit 1\" TERM; \"\$@\" \& wait', sh]\n          args:|" "$tests/etcd.yaml" > etcd.yaml
  tests=. start_etcd
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin "${etcd[@]}" --plan plan.yaml
  awaits 'n1 (crashed|was killed)'
  kill -TERM "$controller"
  ends 2
  says 'failed liveness probe'
}

# What somebody does to the kubeconfig during a series of runs does not send the next one elsewhere.
context_switched() {
  start_etcd
  cp "$KUBECONFIG" own.conf
  plan 3s "at: 1s, for: 1s, $cut, target: n1"
  KUBECONFIG=own.conf begin "${etcd[@]}" --plan plan.yaml --test-count 2
  awaits 'load begins'
  sed -i 's/:6443/:1/' own.conf
  ends 0
}

cleaned() {
  local clean=("$ordeal" doctor --clean --namespace "$namespace") campaign
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  begin --env k8s --plan plan.yaml
  awaits 'injected: partition'
  "${clean[@]}" | grep 'k8s: kept ordeal-.*its controller is still running'
  campaign=$(pgrep --parent "$controller")
  kill -KILL "$(pgrep --parent "$campaign" ordeal-care)" "$campaign"
  ends 255
  "${clean[@]}" | grep 'k8s: removed ordeal-'
  eventually nothing_left
}
