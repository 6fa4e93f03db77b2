{{- $v := .Values }}
{{- $next := ternary $v.mistake "" .Release.IsUpgrade }}
apiVersion: v1
kind: Secret
metadata: {name: app}
data:
  password: {{ b64enc "" }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: app}
data: {{- (.Files.Glob "files/*").AsConfig | nindent 2 }}
{{- range $name := ternary (list "web" "back") (list "web") (eq $v.server "grpc") }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec:
  type: NodePort
  ports: [{port: 8080}]
  selector: {app: {{ $name }}{{ if eq $v.mistake "service-selects-version" }}, version: "{{ $v.version }}"{{ end }}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: {{ if and (eq $v.server "grpc") (eq $name "web") }}1{{ else }}{{ $v.replicas }}{{ end }}
  {{- if eq $v.mistake "no-surge" }}
  strategy: {rollingUpdate: {maxUnavailable: 1, maxSurge: 0}}
  {{- else if eq $next "recreate" }}
  strategy: {type: Recreate}
  {{- end }}
  selector: {matchLabels: {app: {{ $name }}{{ if eq $v.mistake "immutable" }}, version: "{{ $v.version }}"{{ end }}}}
  template:
    metadata: {labels: {app: {{ $name }}, version: "{{ $v.version }}"}}
    spec:
      terminationGracePeriodSeconds: 10
      volumes: [{name: app, configMap: {name: app}}]
      containers:
        - name: main
          image: k8s-lab.local/{{ $v.server }}:1
          {{- if eq $v.mistake "no-program" }}
          command: [/bin/missing]
          {{- else if eq $v.server "nginx" }}
          command: [nginx, -e, stderr, -c, /app/nginx.conf, -g, "daemon off;"]
          {{- else if eq $v.server "node" }}
          command: [node, /app/web.js]
          {{- else if eq $v.server "grpc" }}
          command: [python3, /app/rpc.py, {{ $name }}]
          {{- end }}
          env:
            - {name: MODE, value: {{ $v.mode }}}
            - {name: {{ if eq $next "twice-in-env" }}MODE{{ else }}PASSWORD{{ end }}, valueFrom: {secretKeyRef: {name: app, key: password}}}
          resources: {requests: {cpu: 100m}}
          volumeMounts: [{name: app, mountPath: /app}]
          {{ if eq $next "misspelt-field" }}readynessProbe{{ else }}readinessProbe{{ end }}: {tcpSocket: {port: 8080}, periodSeconds: 1}
          {{- if eq $v.preStop "sleep" }}
          lifecycle: {preStop: {sleep: {seconds: 4}}}
          {{- else if eq $v.preStop "quit" }}
          lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 4; grep -q nginx /proc/1/comm && kill -QUIT 1"]}}}
          {{- else if eq $v.preStop "broken" }}
          lifecycle: {preStop: {exec: {command: [/bin/bash, -c, sleep 4]}}}
          {{- end }}
{{- end }}
{{- range until (ternary 2 1 (eq $v.mistake "two-budgets")) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web-{{ . }}}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}
spec:
  template:
    metadata: {labels: {app: {{ if eq $v.mistake "hook-in-service" }}web{{ else }}migrate{{ end }}}}
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "k8s-lab.local/{{ $v.server }}:1", command: [sleep, "5"]}]
{{- if eq $v.mistake "job-of-revision" }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate-{{ .Release.Revision }}}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "k8s-lab.local/{{ $v.server }}:1", command: [test, "{{ .Release.Revision }}", -lt, "3"]}]
{{- end }}
