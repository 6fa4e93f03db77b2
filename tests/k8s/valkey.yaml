# Valkey with a Sentinel beside it in each pod and its password in a Secret, under a quota on limits.
apiVersion: v1
kind: ResourceQuota
metadata: {name: limits}
spec: {hard: {limits.cpu: "20", limits.memory: 20Gi}}
---
apiVersion: v1
kind: Secret
metadata: {name: cache}
stringData: {password: tangerine-4711}
---
apiVersion: v1
kind: Service
metadata: {name: cache}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: cache}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache}
spec:
  replicas: 3
  serviceName: cache
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: valkey
          image: k8s-lab.local/valkey:1
          command:
            - sh
            - -c
            - |
              [ $HOSTNAME = cache-0 ] || follow="--replicaof cache-0.cache 6379"
              exec valkey-server --dir /tmp --requirepass $PASSWORD --masterauth $PASSWORD \
                --replica-announce-ip $HOSTNAME.cache --repl-diskless-sync-delay 0 $follow
          env: &password [{name: PASSWORD, valueFrom: {secretKeyRef: {name: cache, key: password}}}]
          resources: &resources {requests: {cpu: 50m, memory: 32Mi}, limits: {cpu: "1", memory: 192Mi}}
        - name: sentinel
          image: k8s-lab.local/valkey:1
          command:
            - sh
            - -c
            - |
              until echo quit | nc cache-0.cache 6379; do sleep 0.3; done
              cat > /tmp/sentinel.conf <<END
              protected-mode no
              sentinel resolve-hostnames yes
              sentinel announce-hostnames yes
              sentinel monitor main cache-0.cache 6379 2
              sentinel auth-pass main $PASSWORD
              END
              exec valkey-server /tmp/sentinel.conf --sentinel
          env: *password
          resources: *resources
          readinessProbe: {tcpSocket: {port: 26379}, periodSeconds: 1}
