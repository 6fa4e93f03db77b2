# PostgreSQL under Patroni, which keeps its leader lock in the Kubernetes API and labels the primary's pod.
apiVersion: v1
kind: ServiceAccount
metadata: {name: pg}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pg}
rules: [{apiGroups: [""], resources: [configmaps, pods], verbs: [get, list, watch, create, patch, update, delete]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pg}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pg}
subjects: [{kind: ServiceAccount, name: pg}]
---
apiVersion: v1
kind: Service
metadata: {name: pg-primary}
spec: {ports: [{port: 5432}], selector: {app: pg, role: master}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: pg-settings}
data:
  patroni.yaml: |
    scope: pg
    kubernetes: {labels: {app: pg}, scope_label: cluster}
    restapi: {listen: "0.0.0.0:8008"}
    bootstrap:
      dcs: {ttl: 20, loop_wait: 3, retry_timeout: 8, synchronous_mode: {{ .Values.synchronous }}, synchronous_mode_strict: {{ .Values.synchronous }},
            postgresql: {use_pg_rewind: true, parameters: {shared_buffers: 16MB, unix_socket_directories: /tmp}}}
      initdb: [no-sync, data-checksums, {locale: C}]
      pg_hba: [host all all all trust, host replication all all trust]
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /data/pg
      bin_dir: /usr/lib/postgresql/15/bin
      pgpass: /tmp/pgpass
      basebackup: [{checkpoint: fast}, no-sync]
      authentication: {superuser: {username: postgres}, replication: {username: postgres}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pg}
spec:
  replicas: 3
  serviceName: pg
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: pg}}
  template:
    metadata: {labels: {app: pg, cluster: pg}}
    spec:
      serviceAccountName: pg
      securityContext: {runAsUser: 1001}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: pg}}}
      containers:
        - name: patroni
          image: k8s-lab.local/patroni:1
          resources: {requests: {cpu: 150m}}
          # The first pod becomes a standby, so the set-up must go on to another one.
          command: [sh, -c, "[ $PATRONI_NAME != pg-0 ] || sleep 5; exec python3 -m patroni /settings/patroni.yaml"]
          env:
            - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: PATRONI_KUBERNETES_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):8008"}
            - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):5432"}
          ports: [{containerPort: 5432}, {containerPort: 8008}]
          readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 3, timeoutSeconds: 3}
          volumeMounts: [{name: settings, mountPath: /settings}, {name: data, mountPath: /data}]
      volumes: [{name: settings, configMap: {name: pg-settings}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
