# server.py, as a user other than root and without any capability.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: notebook}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: notebook}}
  template:
    metadata: {labels: {app: notebook}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: code, configMap: {name: notebook}}]
      containers:
        - name: server
          image: k8s-lab.local/python:1
          command: [python3, /code/server.py]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          volumeMounts: [{name: code, mountPath: /code}]
