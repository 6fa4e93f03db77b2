# What a platform team does: zones, failovers, drains and nightly campaigns. scenarios_release.sh has the helpers.
# shellcheck shell=bash disable=SC2154,SC2034

patroni=(--system "$tests/patroni")
patroni_image() {
  local modules=/usr/lib/python3/dist-packages postgres=/usr/lib/postgresql/15
  image_of patroni /usr/bin/python3 /usr/lib/python3.* /usr/share/postgresql/15 /usr/share/zoneinfo/Etc \
    $postgres/bin/* $postgres/lib/{plpgsql,dict_snowball,libpqwalreceiver}.so /usr/lib/python3.*/lib-dynload/_{ssl,ctypes}.*.so \
    /usr/lib/*-linux-gnu/libgcc_s.so.1 $modules/{psycopg2,psutil}/*.so \
    $modules/{patroni,psycopg2,psutil,yaml,click,prettytable,wcwidth,dateutil,urllib3,six.py,pkg_resources}
}

# Patroni keeps its leader's lock in the API server, so it fails over only if the leader loses that too.
lost_zone() {
  patroni_image
  kubectl label node node1 topology.kubernetes.io/zone=a --overwrite
  kubectl label node node2 topology.kubernetes.io/zone=b --overwrite
  changes 'fault: partition, target: zone/c'
  run 254 "${patroni[@]}" --plan plan.yaml
  says 'is zone/c, but the zones of the pods are a, b'
  changes 'fault: partition, target: leader-zone'
  sed -i 's/for: 1s/for: 35s/; s/recovery: 30s/recovery: 60s/' plan.yaml
  accused '[Ll]ost write' "${patroni[@]}" --plan plan.yaml --set sync=false
  says 'pg-[012].* \| api-server'
  says_not 'pg-3|pg→pg met no fault|under .allow.'
  verdict_is 0 "${patroni[@]}" --plan plan.yaml
}

failover_without_plan() {
  patroni_image
  accused '[Ll]ost write' "${patroni[@]}" --only 'long *' --set sync=false
  says 'long partition'
  verdict_is 0 "${patroni[@]}" --only 'long *' --only '* to api-server'
  all_verified 2
}

drained_machine() {
  k apply -f "$tests/web.yaml"
  k rollout status deployment/web --timeout=180s
  mkdir drains
  cat > drains/system.yaml << 'YAML'
version: 1
name: drains
entry: [web]
options: {port: 8080, path: /passwd}
faults:
  drain:
    where: controller
    inject: [kubectl, drain, "{{machine}}", --pod-selector=app=web]
    verify: [sh, -c, 'kubectl get node {{machine}} | grep -q SchedulingDisabled']
    # The second step fails in any other namespace than the run's.
    heal: [{run: [kubectl, uncordon, "{{machine}}"]}, {run: [kubectl, rollout, status, deployment/web]}]
YAML
  local drains=(--system drains -l app=web --plan plan.yaml)
  changes 'fault: drain, target: web-1'
  verdict_is 0 "${drains[@]}"
  all_verified 1
  grep -q 'evicted' store/latest/nodes/faults.log
  no_cordon
  sed -i 's/for: 1s/for: 4m/' plan.yaml
  begin "${drains[@]}"
  awaits 'injected: drain'
  if no_cordon; then false; fi
  kill -KILL "$controller"
  eventually no_cordon
}
no_cordon() { [[ ! $(kubectl get nodes -o jsonpath='{..unschedulable}') ]]; }

nightly_campaign() {
  k apply -f "$tests/web.yaml"
  k rollout status deployment/web --timeout=180s
  cp -r "$tests/../../k8s/nightly" .
  sed -i "s|ordeal:local|$image|; s|path: /}|path: /passwd}|" nightly/{cronjob,system}.yaml
  k apply -k nightly
  k create job tonight --from=cronjob/ordeal-nightly
  k wait job/tonight --for=jsonpath='{.status.conditions[0].status}'=True --timeout=5m
  k logs job/tonight -c controller > said
  says '^verdict: valid'
  all_verified 2
}

# The lab has Helm 4, whose server-side apply refuses what a replacement of the object would accept.
refused_by_helm() {
  server_images
  changes "$upgrade"
  accused 'was rejected: .*duplicate entries' "${servers[@]}" --set mistake=twice-in-env
  accused 'was rejected: .*readynessProbe' "${servers[@]}" --set mistake=misspelt-field
  accused 'was rejected: .*Recreate' "${servers[@]}" --set mistake=recreate
}
