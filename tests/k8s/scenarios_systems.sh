# The scenarios of ./campaigns for the included systems other than etcd.
# shellcheck shell=bash disable=SC2034,SC2154

# Sentinel has to promote a replica by its DNS name, and the clients outside the cluster have to find it.
redis_started() {
  local image=k8s-lab.local/ordeal-redis:test
  "$ordeal" image --tag $image --output redis.tar --with redis-server --with redis-sentinel --with redis-cli
  load_image redis.tar
  rm redis.tar
  # A Sentinel looks for new replicas every 10 s, and cannot promote one before it knows it.
  plan 45s "at: 14s, for: 12s, $cut, target: n1" 'at: 38s, for: 2s, fault: kill, target: n1'
  run 1 --env k8s --system redis --plan plan.yaml --workload set
  all_verified 2
  grep -hE '[+](switch-master|tilt|slave|odown)|abort' store/latest/nodes/node-n[23].log
  says '^Lost write'
  says 'writes accepted during partitions: majority [1-9]'
  eventually nothing_left
}

# Three pods behind a Service, which answer only with the right header. They have no readiness probe.
start_guarded_web() {
  k create secret generic web --from-literal=header='X-Key: tangerine-4711'
  sed 's|200 if self.path == "/"|401 if self.headers["X-Key"] != "tangerine-4711" else &|' \
    "$tests/../../systems/http/server.py" > server.py
  k create configmap web --from-file=server.py
  k apply -f - <<YAML
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: web, configMap: {name: web}}]
      containers:
        - name: web
          image: k8s-lab.local/python:1
          command: [python3, /web/server.py, 0.0.0.0, "8080"]
          volumeMounts: [{name: web, mountPath: /web}]
YAML
  k expose deployment web --port=80 --target-port=8080
  k rollout status deployment/web --timeout=180s
}

# A Job runs the system without a client image. The pods pass a pause, but the Service sends requests to the paused one.
http_service() {
  local from=office web=(--attach deployment/web --system http --plan plan.yaml)
  start_guarded_web
  plan 10s 'at: 1s, for: 6s, fault: pause, target: n2'
  run 254 "${web[@]}" --set wait=2s
  says 'HTTP status 401. Check the options header'
  web+=(--secret header=web/header)
  run 0 "${web[@]}" --client-image k8s-lab.local/python:1
  says 'during 1 of 1 faults \(pause\)'
  run 1 "${web[@]}" --set "url=http://web.$namespace.svc/"
  says 'the URL .* during the fault pause of n2'
  run 0 --attach deployment/web --plan http-pods --secret header=web/header
  says 'faults \(delete-pod, kill, pause\)'
  if grep -r tangerine-4711 store said; then false; fi
  eventually nothing_left
}

tour() {
  "$ordeal" tour --env k8s --namespace "$namespace" --image "$image" --seed 1 > said 2>&1
  says 'linearizable +yes +yes +\(no\)'
  says 'every update kept .* yes +\(no\)'
}

tour_by_job() {
  "$ordeal" tour redlock --env k8s --controller job --namespace "$namespace" --image "$image" --seed 1 > said 2>&1
  says 'every update kept +yes +\(no\)'
}
