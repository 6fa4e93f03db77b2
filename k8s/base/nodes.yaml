# The controller fills it for each run: the agents' token, and what each container is to run. It has the StatefulSet's name.
apiVersion: v1
kind: Secret
metadata: {name: ordeal}
---
apiVersion: v1
kind: Service
metadata:
  name: ordeal
  # The nodes' own metrics. A pod's annotations can name only one port, which is the agent's.
  annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8000"}
spec:
  clusterIP: None
  ports: [{name: api, port: 8000}]
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/component: node}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ordeal}
spec:
  replicas: 0 # The controller scales it to the plan's number of nodes.
  serviceName: ordeal
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  selector:
    matchLabels: {app.kubernetes.io/component: node}
  template:
    metadata:
      labels: {app.kubernetes.io/component: node}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "61700"}
    spec:
      shareProcessNamespace: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      securityContext: {runAsUser: 0}
      initContainers:
        - name: agent
          image: ordeal:local
          restartPolicy: Always # A sidecar: it starts before the node and ends after it.
          command: [ordeal-supervisor, --orders, /ordeal/bundle/$(POD).agent]
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          env: &pod-name
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW, KILL, DAC_OVERRIDE, SYS_PTRACE, CHOWN]}
          volumeMounts: &mounts
            - {name: bundle, mountPath: /ordeal/bundle}
            - {name: shared, mountPath: /ordeal/shared}
            - {name: data, mountPath: /data}
      containers:
        - name: node
          image: ordeal:local
          command: [ordeal-supervisor, --orders, /ordeal/bundle/$(POD).node]
          ports: [{name: metrics, containerPort: 61700}, {name: node-metrics, containerPort: 8000}] # The first is the agent's.
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          env: *pod-name
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts: *mounts
      volumes:
        - {name: bundle, secret: {secretName: ordeal}}
        - {name: shared, emptyDir: {medium: Memory}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 2Gi}}
