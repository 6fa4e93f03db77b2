# Clock skew, slow syncs and a slow CPU in an operator's pods. scenarios_release.sh has the helpers.
# shellcheck shell=bash disable=SC2154,SC2034

# operate NAME: hands the pods of this StatefulSet over to a custom resource.
operate() {
  k rollout status "statefulset/$1" --timeout=240s
  k delete statefulset "$1" --cascade=orphan
  create_store
  local pod
  for pod in $(k get pods -l "app=$1" -o name); do
    k patch "$pod" --patch "{\"metadata\": {\"ownerReferences\": [$(owner_of_store)]}}"
  done
}

address_of() { k get pod "$1" -o jsonpath='{.status.podIP}'; }
# Each prints the time that the server in this pod tells its clients.
time_by_http() { date -d "$(curl -sf -m 9 -D - -o /dev/null "$(address_of "$1"):$port_and_path" | sed -n 's/^Date: //p' | grep .)" +%s; }
time_by_sql() { psql -h "$(address_of "$1")" -U postgres -Atc 'select extract(epoch from now())::bigint'; }
# is_ahead POD MINUTES
is_ahead() {
  local told
  told=$("$time_of" "$1") && (((told - EPOCHSECONDS + 30) / 60 == $2))
}
# processes_of POD FIELD: those of the container whose status is there.
processes_of() {
  local id
  id=$(k get pod "$1" -o jsonpath="{.status.$2.containerID}")
  { grep -ls "${id#*://}" /proc/[0-9]*/cgroup || true; } | cut -d/ -f3
}
is_traced() {
  local process
  for process in $(processes_of "$1" 'containerStatuses[0]'); do
    if grep -qs '^TracerPid:.[1-9]' "/proc/$process/status"; then return; fi
  done
  false
}
runs_as_before() { ! is_traced "$1" && is_ahead "$1" 0; }

# Also ends the run, but only afterwards. A controller that ran would replace the agent, and inject the faults again.
kill_agent() {
  pkill -STOP --parent "$controller"
  # The container's runtime may have ended some of them with the first.
  processes_of "$1" 'ephemeralContainerStatuses[?(@.state.running)]' | xargs kill -KILL || true
  eventually runs_as_before "$1"
  pkill -KILL --parent "$controller"
  wait "$controller" || true
}

# attached_patroni COMPONENT: writes the system `attached`, with the client of ./patroni.
attached_patroni() {
  cp -r "$tests/patroni" attached
  sed -i "/^chart:/d; /^allow:/d; s/^entry: .*/entry: [$1]/" attached/system.yaml
}

# traced_faults NAME FLAG...: the pods NAME-0 and NAME-1 are the first two nodes.
traced_faults() {
  local name=$1 flags=(-l "app=$1" --plan plan.yaml "${@:2}") containers
  operate "$name"
  containers=$(k get pods -o jsonpath='{..containerStatuses[*].containerID}')
  # The jumps are short, because a Patroni leader does not renew its lock for as long as its clock went back.
  web_plan 30s 'at: 1s, for: 4s, fault: clock, shape: jump-forward, by: 3s, target: all' \
    'at: 7s, for: 4s, fault: clock, shape: jump-back, by: 3s, target: all' \
    'at: 13s, for: 4s, fault: gray, shape: slow-sync, target: all' 'at: 19s, for: 4s, fault: cpu, share: 1%, target: all'
  verdict_is 0 "${flags[@]}"
  all_verified 4
  grep -A4 ^faults: said

  web_plan 10m 'at: 1s, for: 9m, fault: clock, shape: jump-forward, by: 10m, target: n1' \
    'at: 1s, for: 9m, fault: disk, shape: slow, target: n1' 'at: 1s, for: 9m, fault: cpu, share: 30%, target: n1'
  for killed in ordeal agent; do
    begin "${flags[@]}"
    awaits 'injected: cpu'
    eventually is_ahead "$name-0" 10
    runs_as_before "$name-1"
    if [[ $killed == agent ]]; then kill_agent "$name-0"; else kill -KILL "$controller"; fi
    eventually no_agent_runs
    runs_as_before "$name-0"
  done
  k wait pods --all --for=condition=Ready --timeout=60s
  [[ $(k get pods -o jsonpath='{..containerStatuses[*].containerID}') == "$containers" ]]
}

traced_c() {
  local time_of=time_by_sql
  patroni_image
  helm template "$tests/patroni/chart" | k apply -f -
  attached_patroni db
  traced_faults pg --system attached
}

# As process 1, PostgreSQL adopts every orphan of its container, and restarts if a signal has ended one.
traced_process_one() {
  local time_of=time_by_sql
  patroni_image
  k run solo-0 --image k8s-lab.local/patroni:1 --labels app=solo --overrides '{"spec": {"securityContext": {"runAsUser": 1001}}}' \
    --command -- sh -c 'cd /usr/lib/postgresql/15/bin && ./initdb -N -U postgres --locale C /tmp/pg &&
      echo host all all all trust >> /tmp/pg/pg_hba.conf && exec ./postgres -D /tmp/pg -k /tmp -h "*"'
  eventually is_ahead solo-0 0
  web_plan 10m 'at: 1s, for: 9m, fault: clock, shape: jump-forward, by: 10m, target: n1' \
    'at: 1s, for: 9m, fault: partition, target: n1, to: 192.0.2.1'
  attached_patroni solo-0
  begin -l app=solo --system attached --plan plan.yaml
  eventually is_ahead solo-0 10
  kill_agent solo-0
  eventually no_agent_runs
  runs_as_before solo-0
  k logs solo-0 -c solo-0 > said
  says 'ready to accept connections'
  says_not 'terminated by signal|not properly shut down'
}

traced_go() {
  local time_of=time_by_http port_and_path=2379/version
  k apply -f "$tests/etcd.yaml"
  traced_faults etcd --system etcd
}

traced_python() {
  local time_of=time_by_http port_and_path=8080/
  k create configmap notebook --from-file="$tests/notebook/server.py"
  k apply -f "$tests/notebook/notebook.yaml"
  traced_faults notebook --system http --set port=8080 --set availability=no
}

traced_refused() {
  start_etcd
  forbid_capability DAC_OVERRIDE
  plan 5s 'at: 1s, for: 2s, fault: clock, shape: strobe, target: n1'
  leaves_untouched run 254 "${etcd[@]}" --plan plan.yaml
  says 'is clock.*refuses an agent with DAC_OVERRIDE'
  plan 5s 'at: 1s, for: 2s, fault: cpu, share: 1%, target: n1'
  verdict_is 0 "${etcd[@]}" --plan plan.yaml
}
