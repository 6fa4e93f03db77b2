{{- range $name, $port := dict "db" 5432 "queue" 6379 "web" 8080 }}
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec: {selector: {app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: {{ $name }}}, ports: [{port: {{ $port }}}]}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: &l {app.kubernetes.io/instance: {{ .Release.Name }}, app.kubernetes.io/component: db}}
  template:
    metadata: {labels: *l}
    spec:
      containers:
        - {name: postgresql, image: "shop.local/postgres:15", env: [{name: PGDATA, value: /var/lib/postgresql/data/pg}], readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 3}, volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: queue}
spec:
  serviceName: queue
  selector: {matchLabels: &l {app.kubernetes.io/instance: {{ .Release.Name }}, app.kubernetes.io/component: queue}}
  template:
    metadata: {labels: *l}
    spec:
      containers:
        - {name: redis, image: "shop.local/redis:7", args: [redis-server, --appendonly, "yes", --appendfsync, always, --protected-mode, "no", --dir, /data], volumeMounts: [{name: data, mountPath: /data}]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
{{- range $name, $n := dict "web" 2 "worker" 1 }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: {{ $n }}
  selector: {matchLabels: &l {app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: {{ $name }}}}
  template:
    metadata: {labels: *l}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ if eq $name "web" }}10{{ else }}5{{ end }}
      containers:
        - name: {{ $name }}
          image: shop.local/shop:1
          command: [python3, /app/{{ $name }}.py]
          env: [{name: MODE, value: {{ $.Values.mode }}}]
          {{- if eq $name "web" }}
          readinessProbe: {httpGet: {path: /live, port: 8080}, periodSeconds: 3}
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          {{- end }}
{{- end }}
