# Scenarios of ./campaigns for namespaces with quotas, taints and Secrets.
# shellcheck shell=bash disable=SC2154

limits=(--limits 'cpu=1,memory=512Mi')
python_job=(--controller job --client-image k8s-lab.local/python:1)
valkey=(--attach statefulset/cache --workload set --plan plan.yaml)

# Debian's Redis stands in for Valkey, unless valkey-server is in the PATH.
start_valkey() {
  local server
  server=$(command -v valkey-server || command -v redis-server) || { echo "apt-get install redis-server" && false; }
  "$tests/lab/pod-image" k8s-lab.local/valkey:1 valkey.tar "$server"
  load_image valkey.tar
  rm valkey.tar
  sed "s|exec valkey-server|exec $server|" "$tests/valkey.yaml" | k apply -f -
  k rollout status statefulset/cache --timeout=180s
  cp -r "$tests/valkey" .
  plan 3s 'at: 1s, for: 1s, fault: pause, target: n2'
}

password_is_masked() {
  grep -qF 'logging in with ***' store/latest/nodes/clients/client-1.log
  if grep -r -e tangerine-4711 -e "$(printf tangerine-4711 | base64 | tr -d =)" store said "$@"; then false; fi
}

# as_guest RULE...: writes guest.conf, for an account with only these rules, each "RESOURCES VERBS".
as_guest() {
  local rule number=0
  k create serviceaccount guest
  for rule in "$@"; do
    k create role "guest-$((++number))" --resource "${rule% *}" --verb "${rule#* }"
    k create rolebinding "guest-$number" --role "guest-$number" --serviceaccount "$namespace:guest"
  done
  cp "$KUBECONFIG" guest.conf
  kubectl --kubeconfig guest.conf config set-credentials guest --token="$(k create token guest)"
  kubectl --kubeconfig guest.conf config set-context --current --user=guest
}
# It may neither read Secrets, nor create pods, nor use pods/proxy.
as_job_guest() {
  as_guest 'statefulsets,namespaces get' 'pods get,list,watch' 'pods/log get' 'events list' 'pods/ephemeralcontainers patch' \
    'secrets,jobs create,delete' 'serviceaccounts,roles,rolebindings create' 'configmaps create,get'
}

job_address() { k get pods -l job-name -o jsonpath='{.items[0].status.podIP}'; }
store_status() { curl -s -m 5 -o /dev/null -w '%{http_code}' "http://$(job_address):8080/$1"; }
store_is_private() { [[ $(store_status files) == 403 ]]; }

quota_and_secret() {
  local flags=("${valkey[@]}" --system ./valkey "${python_job[@]}" --secret VALKEY_PASSWORD=cache/password)
  start_valkey
  run 254 "${flags[@]}" --dry-run
  says 'must specify limits.cpu'
  says 'as in --limits'
  as_job_guest
  KUBECONFIG=guest.conf begin "${flags[@]}" "${limits[@]}"
  awaits 'runs as Job'
  eventually store_is_private
  k get jobs,pods,configmaps,events -o yaml > objects.yaml
  ends 0
  all_verified 1
  grep -q ORDEAL_SECRET_VALKEY_PASSWORD objects.yaml
  password_is_masked objects.yaml
  [[ -s store/latest/report.html ]]
  eventually nothing_left
}

secret_sources() {
  local flags=("${valkey[@]}" --system ./valkey "${limits[@]}")
  start_valkey
  run 254 "${flags[@]}" --secret VALKEY_PASSWORD=tangerine-4711
  if grep tangerine said; then false; fi
  run 254 "${flags[@]}" --secret VALKEY_PASSWORD=cache/pasword
  says 'Its keys are: password'
  run 254 "${flags[@]}" --secret pasword=cache/password
  says 'has no secret option of this name'
  run 0 "${flags[@]}" --secret VALKEY_PASSWORD=cache/password --controller here
  password_is_masked
  VALKEY_PASSWORD=tangerine-4711 run 0 "${flags[@]}" --secret VALKEY_PASSWORD "${python_job[@]}"
  password_is_masked
  echo 'options: {password: {secret: true, env: VALKEY_PASSWORD}}' >> valkey/system.yaml
  run 0 "${flags[@]}" --secret password=cache/password "${python_job[@]}"
  password_is_masked

  # The kubelet and the Job's controller give the reasons that this account cannot ask for.
  as_job_guest
  KUBECONFIG=guest.conf run 254 "${flags[@]}" --secret password=cache/password --controller here
  says 'you may not get the Secret cache'
  KUBECONFIG=guest.conf run 254 "${flags[@]}" --secret password=none/password "${python_job[@]}"
  says 'secret "none" not found'
  KUBECONFIG=guest.conf run 254 "${valkey[@]}" --system ./valkey --secret password=cache/password "${python_job[@]}"
  says 'cannot create a pod: failed quota: limits: must specify limits.cpu'
  eventually nothing_left
}

# The pods of etcd.yaml have no limits, and would not come back.
late_quota() {
  start_etcd
  k create quota limits --hard limits.cpu=9
  eventually k get quota limits -o jsonpath='{.status.used.limits\.cpu}' --allow-missing-template-keys=false
  run 254 "${etcd[@]}" --nemesis delete-pod
  says 'a quota would refuse their replacements'
}

pod_settings() {
  local placed=(--node-selector kubernetes.io/hostname=node2 --pod-label team=storage --pull-secret registry)
  k create quota limits --hard limits.cpu=9,limits.memory=20Gi
  eventually k get quota limits -o jsonpath='{.status.used.limits\.cpu}' --allow-missing-template-keys=false
  plan 3s "at: 1s, for: 1s, $cut, target: n1"
  run 254 --env k8s --plan plan.yaml --dry-run
  says 'as in --limits'
  run 254 --env k8s --plan plan.yaml --dry-run "${limits[@]}" --nodes 5
  says "does not admit 5 of Ordeal's pods: exceeded quota"
  run 0 --env k8s --plan plan.yaml --dry-run "${limits[@]}"

  kubectl taint node node2 "$namespace=yes:NoSchedule"
  trap 'kubectl taint node node2 "$namespace-"; jobs -p | xargs -r kill || true' EXIT
  begin --env k8s --plan plan.yaml "${limits[@]}" "${placed[@]}" --controller here
  awaits 'add --toleration'
  kill -TERM "$controller"
  ends 2
  eventually nothing_left
  begin --env k8s --plan plan.yaml "${limits[@]}" "${placed[@]}" --controller job --toleration "$namespace=yes"
  awaits 'load begins'
  [[ $(k get pods -l team=storage -o jsonpath='{..nodeName}') == 'node2 node2 node2 node2' ]]
  ends 0
  eventually nothing_left
}

# The kubelet rotates a log at 10 MiB. This client adds 40 MB of noise to the store.
large_store() {
  start_valkey
  cat >> valkey/noise.py <<'PYTHON'
import os, random
if not os.path.exists("noise"):
    open("noise", "wb").write(random.Random(1).randbytes(40_000_000))
PYTHON
  sed -i 's/^import json/&, noise/' valkey/client.py
  run 0 "${valkey[@]}" --system ./valkey "${python_job[@]}" "${limits[@]}" --secret VALKEY_PASSWORD=cache/password
  python3 valkey/noise.py
  cmp noise store/latest/system/noise
}

# A second interrupt copies the store of a run that goes on, whose logs are not masked yet.
store_of_running_job() {
  start_valkey
  plan 10m 'at: 1s, for: 1s, fault: pause, target: n2'
  begin "${valkey[@]}" --system ./valkey "${python_job[@]}" "${limits[@]}" --secret VALKEY_PASSWORD=cache/password
  awaits 'healed: pause'
  kill -INT "$controller"
  awaits 'Interrupt again'
  kill -INT "$controller"
  ends 2
  [[ -s store/latest/history.jsonl && ! -e store/latest/.work ]]
  if grep -r tangerine-4711 store said; then false; fi
  eventually nothing_left
}

# With this Role each request is a ConfigMap, and the quota has no room for the one that asks for the store.
store_not_fetched() {
  start_etcd
  as_job_guest
  plan 10m "at: 1s, for: 9m, $cut, target: n1"
  KUBECONFIG=guest.conf begin "${etcd[@]}" "${python_job[@]}" --plan plan.yaml
  awaits 'injected: partition'
  k create quota maps --hard configmaps=2
  eventually k get quota maps -o jsonpath='{.status.used.configmaps}' --allow-missing-template-keys=false
  kill -TERM "$controller"
  ends 2
  says "store was not copied: .*exceeded quota"
  k port-forward "$(k get pods -l job-name -o name)" 18080:8080 &
  eventually curl -sfL http://127.0.0.1:18080/latest
}
