# Scenarios of ./campaigns for --parallel. Each compares the pods with one process.
# shellcheck shell=bash disable=SC2154,SC2034

# spread COMMAND...: as `begin`, for any command, on a machine that cannot reach the pods if there is one.
spread() {
  : > said
  ${lab:+nsenter --net --target "$(pid_of office)"} "$ordeal" "$@" --namespace "$namespace" --image "$image" >> said 2>&1 &
  controller=$!
}
kill_ordeal() { kill -KILL "$controller" && ends 137; }
# shard_pod INDEX: the running pod of shard INDEX + 1.
shard_pod() { k get pods -l "batch.kubernetes.io/job-completion-index=$1" --field-selector status.phase=Running -o name | grep .; }
nothing_of_job_left() { eventually nothing_left && [[ $(k get configmaps -o name) != */ordeal* ]]; }

# search SEEDS: writes a short plan that fails with some seeds, and runs it in one process.
search() {
  cat > short.yaml <<'YAML'
version: 1
name: short
nodes: 3
time_limit: 1500ms
workload: {name: register, keys: 2}
load: {concurrency: 4, rate: 40}
client: {operation_timeout: 100ms, attempt_timeout: 50ms, sticky: true}
node: {check-quorum: false, election-timeout: 200ms, heartbeat: 50ms}
faults: {events: [{at: 600ms, for: 700ms, fault: partition, shape: isolate-one, target: leader}]}
plants: [R5]
expect: {operations: 1}
YAML
  seeds=$1 search=(sim short.yaml --seeds "1..$1" --keep-going)
  "$ordeal" "${search[@]}" --store alone --hashes alone.hashes > alone.said || (($? == 1))
  grep -q ' good$' alone.hashes
  grep -qE '^seed [0-9]+: ' alone.said
  search+=(--env k8s --hashes pods.hashes)
}
same_as_one_process() {
  [[ $(wc -l < pods.hashes) == "$seeds" ]]
  cmp alone.hashes pods.hashes
  diff <(grep -E '^seed [0-9]+: ' alone.said | sort) <(grep -E '^seed [0-9]+: ' said | sort)
  cmp alone/latest/history.jsonl store/latest/history.jsonl
  [[ -s store/latest/report.html && ! -e store/.parallel ]]
  nothing_of_job_left
  echo "the same $seeds hashes and $(grep -cE '^seed [0-9]+: ' said) failures"
  rm -r pods.hashes store
}

# A deleted pod is replaced only after 10 s, so the second kill comes while its shard is missing.
parallel_search() {
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
  search 60
  search+=(--parallel 3 --requests cpu=100m)
  spread "${search[@]}"
  awaits 'started Job'
  kill_ordeal
  eventually shard_pod 0
  k delete "$(shard_pod 0)" --wait=false
  spread "${search[@]}"
  awaits 'shard [23] of 3 fetched'
  says "namespace: $namespace"
  kill_ordeal
  spread "${search[@]}"
  ends 1
  says 'continuing with Job'
  says '[12] of 3 shards were fetched before'
  says 'run: ordeal sim short.yaml --seed [0-9]+ --shrink'
  same_as_one_process
}

parallel_2000_seeds() {
  search 2000
  search+=(--parallel 4)
  spread "${search[@]}"
  ends 1
  same_as_one_process

  spread "${search[@]}"
  hold_until_midway
  k delete "$(shard_pod 1)" --wait=false
  kill -CONT "$controller"
  ends 1
  same_as_one_process

  spread "${search[@]}"
  hold_until_midway
  kill_ordeal
  spread "${search[@]}"
  ends 1
  says 'continuing with Job'
  same_as_one_process
}
# A stopped `ordeal` fetches nothing, however fast the pods are.
hold_until_midway() {
  awaits 'started Job'
  kill -STOP "$controller"
  eventually has_begun 1 || { kill -CONT "$controller" && false; }
  k logs "$(shard_pod 1)" | grep -E '^(progress|seed [0-9]+):' | tail -n 1 | cut -c-60
}
has_begun() { k logs "$(shard_pod "$1")" | grep -E '^seed [0-9]+: '; }

parallel_claim() {
  local claim=(claims run causes-need-tracking)
  "$ordeal" "${claim[@]}" --env sim --store alone > alone.said
  spread "${claim[@]}" --env sim --parallel 3
  ends 0
  diff <(grep -E '^(verdict|    )' alone.said) <(grep -E '^(verdict|    )' said)
  diff <(verdicts_in alone) <(verdicts_in store)
  grep -q 'ordeal claims run causes-need-tracking<' store/experiments/*/*/report.html
  nothing_of_job_left

  # It names a plan in another folder, and is for the simulator only.
  mkdir questions plans
  printf 'version: 1\nname: small\nnodes: 3\ntime_limit: 2s\nload: {concurrency: 3, rate: 100}\n' > plans/small.yaml
  printf '%s\n' 'version: 1' 'name: fast' 'question: Is it fast?' 'plan: ../plans/small.yaml' 'environments: [sim]' \
    'runs: {sim: 7}' 'checks: [{measure: p50, most: 1s}]' > questions/fast.yaml
  spread experiment questions/fast.yaml --env k8s --parallel 2
  ends 0
  says 'verdict: supported'
  "$ordeal" experiment questions/fast.yaml | grep 'all runs are in the store'
}
verdicts_in() { grep -oE '"(verdict|hash)": *"[a-z0-9]+"' "$1"/experiments/*/*/result.json; }

parallel_runs() {
  plan 4s "at: 1s, for: 1s, $cut, target: n1"
  spread run plan.yaml --env k8s --test-count 2 --parallel 2
  # A pod that is lost during its run must leave neither a result nor its nodes.
  eventually has_nodes
  k delete "$(shard_pod 0)" --force --grace-period=0
  ends 0
  [[ $(grep -c 'faults: 1 requested, 1 took effect' said) == 2 ]]
  [[ $(find store/test -name report.html | wc -l) == 2 ]]
  nothing_of_job_left
}

has_nodes() { [[ $(k get statefulsets -o name | wc -l) == 2 ]]; }

# The system's folder is beside the experiment, and its client needs another image.
parallel_real_experiment() {
  local image=k8s-lab.local/ordeal:with-etcd
  "$ordeal" image --tag $image --with etcd --output etcd.tar
  load_image etcd.tar
  cp -r "$tests/../../systems/etcd" mine
  printf '%s\n' 'version: 1' 'name: real' 'question: Is it fast?' 'runs: {real: 6}' 'checks: [{measure: p50, most: 5s}]' \
    'plan: {system: mine, nodes: 1, time_limit: 2s, load: {concurrency: 2, rate: 20}, expect: {operations: 1}}' > real.yaml
  spread experiment real.yaml --env k8s --parallel 2 --client-image k8s-lab.local/python:1 --storage-class none
  ends 0
  says 'k8s: supported'
  nothing_of_job_left
}

# Two of four pods fit at a time, and they fill the quota when the command is repeated.
parallel_quota() {
  k create quota small --hard=limits.cpu=1,limits.memory=1Gi
  eventually quota_counted
  search 40
  spread "${search[@]}" --parallel 4
  ends 254
  says 'needs limits'
  spread "${search[@]}" --parallel 4 --limits cpu=500m,memory=512Mi
  awaits 'started Job'
  kill_ordeal
  eventually quota_full
  spread "${search[@]}" --parallel 4 --limits cpu=500m,memory=512Mi
  ends 1
  says 'continuing with Job'
  same_as_one_process

  spread sim short.yaml --seeds 1..40 --env k8s --parallel 2 --limits cpu=500m,memory=512Mi --budget 2m --shrink small.yaml --junit junit.xml
  ends 1
  [[ -s small.yaml ]]
  grep -q '<failure' junit.xml
}
quota_full() { [[ $(k get quota small -o jsonpath='{.status.used.limits\.cpu}') == 1 ]]; }
quota_counted() { k get quota small -o jsonpath='{.status.used}' | grep .; }

parallel_ends() {
  local endless=(sim --seeds 1..1000000 --env k8s --parallel 2 --requests cpu=100m)
  spread "${endless[@]}"
  eventually shard_pod 1
  "$ordeal" "${endless[@]}" --namespace "$namespace" --image "$image" 2>&1 | grep 'already running' || (($? == 254))
  "$ordeal" doctor --clean --namespace "$namespace" | grep 'still running'
  kill -INT "$controller"
  ends 2
  nothing_of_job_left

  spread "${endless[@]}"
  eventually shard_pod 1
  kill_ordeal
  "$ordeal" doctor --clean --namespace "$namespace" | grep removed
  nothing_of_job_left

  # As the end of its time to live does.
  spread "${endless[@]}"
  eventually shard_pod 1
  k delete jobs --all
  ends 255
  says 'was deleted before it had finished'
  nothing_of_job_left
}

parallel_failures() {
  local short=(sim --seeds 1..4 --env k8s --parallel 1)
  # The same programs, with another first character of their version.
  mkdir other
  cp -r "${ordeal%/*}" other/bin
  cp -r "${ordeal%/*}/../lib" other/ || true
  python3 - "$("$ordeal" --version)" <<'PYTHON'
import pathlib, sys
program, version = pathlib.Path("other/bin/ordeal"), sys.argv[1].split()[1].encode() + b"\0"
program.write_bytes(program.read_bytes().replace(version, b"9" + version[1:]))
PYTHON
  ordeal=other/bin/ordeal spread "${short[@]}"
  ends 254
  says 'the image has Ordeal .*, but the command is Ordeal 9'

  image=k8s-lab.local/absent:1 spread "${short[@]}"
  ends 254
  says 'Check that the cluster can pull the image'

  spread sim plants/R5 --time-limit 5m --stop-at-violation --plant none --seeds 1..4 --env k8s --parallel 1 --limits memory=48Mi
  ends 255
  says 'shard 1 keeps failing.*memory'
  [[ $(< said) != *'verdict: valid'* ]]
  nothing_of_job_left
}
