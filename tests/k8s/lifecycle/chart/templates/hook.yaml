apiVersion: batch/v1
kind: Job
metadata:
  generateName: migrate-
  annotations: {helm.sh/hook: pre-upgrade}
spec:
  backoffLimit: {{ .Values.migrationRetries }}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: migrate
          image: k8s-lab.local/python:1
          command: [sh, -c, "{{ with .Values.calls }}nc -w 1 {{ . }} < /dev/null; {{ end }}{{ .Values.migration }}"]
