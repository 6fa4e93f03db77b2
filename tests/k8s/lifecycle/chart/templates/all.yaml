{{- define "program" -}}
image: k8s-lab.local/python:1
command: [python3, -u, /app/web.py]
securityContext: {runAsNonRoot: true, runAsUser: 1001, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
volumeMounts: [{name: app, mountPath: /app}]
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: app}
data: {{- (.Files.Glob "files/*").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, ports: [{port: {{ .Values.servicePort }}, targetPort: {{ .Values.targetPort }}}], selector: {app: web}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: {{ .Values.minAvailable }}, selector: {matchLabels: {app: web}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, part-of: lifecycle}}
    spec:
      terminationGracePeriodSeconds: 15
      {{- if eq .Values.placement "together" }}
      affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
        {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}
      {{- else }}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor,
           matchLabelKeys: [pod-template-hash], labelSelector: {matchLabels: {app: web}}}
      {{- end }}
      containers:
        - name: web
          {{- include "program" . | nindent 10 }}
          resources: {requests: {cpu: 100m, memory: 32Mi}, limits: {memory: 96Mi}}
          env:
            - {name: ON_TERM, value: {{ .Values.onTerm }}}
            - {name: WORK, value: "{{ .Values.work }}"}
            - {name: WARM_UP, value: "{{ .Values.warmUp }}"}
            - {name: RESOLVE_ONCE, value: "{{ .Values.resolveOnce }}"}
            - {name: LEAK, value: "{{ .Values.leak }}"}
            - {name: CALLS, value: "{{ .Values.calls }}"}
            - {name: VERSION, value: "{{ .Values.version }}"}
            {{- if .Values.backend }}
            - {name: BACKEND, value: {{ .Values.backendHost }}}
            {{- end }}
          startupProbe: {httpGet: {path: {{ .Values.livenessPath }}, port: 8080}, periodSeconds: 1, failureThreshold: 90}
          livenessProbe: {httpGet: {path: {{ .Values.livenessPath }}, port: 8080}, periodSeconds: {{ .Values.livenessPeriod }}, timeoutSeconds: 3}
          readinessProbe: {httpGet: {path: {{ .Values.readinessPath }}, port: 8080}, periodSeconds: 2, timeoutSeconds: 3}
          {{- if gt (int .Values.preStop) 0 }}
          lifecycle: {preStop: {exec: {command: [sleep, "{{ .Values.preStop }}"]}}}
          {{- end }}
      volumes: [{name: app, configMap: {name: app}}]
{{- if .Values.backend }}
---
apiVersion: v1
kind: Service
metadata: {name: back}
spec: {ports: [{port: 8080}], selector: {app: back}}
---
apiVersion: v1
kind: Service
metadata: {name: back-headless}
spec: {clusterIP: None, ports: [{port: 8080}], selector: {app: back}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: back}
spec:
  selector: {matchLabels: {app: back}}
  template:
    metadata: {labels: {app: back, part-of: lifecycle}}
    spec:
      containers:
        - name: back
          {{- include "program" . | nindent 10 }}
          resources: {requests: {cpu: 100m}}
          readinessProbe: {httpGet: {path: /live, port: 8080}, periodSeconds: 2, timeoutSeconds: 3}
          lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
      volumes: [{name: app, configMap: {name: app}}]
{{- end }}
