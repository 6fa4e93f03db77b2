# A Prometheus that scrapes the pods of etcd.yaml every second. It needs the login in its Secret.
apiVersion: v1
kind: Secret
metadata: {name: prometheus}
stringData:
  login: reader:open-sesame-42
  web.yml: |
    basic_auth_users: {reader: "$2b$04$huSbyBWTqaVwEgCFho/OTedr2kJ6hPykBf2fp/twEa8LPDVsJFeaG"}
  prometheus.yml: |
    global: {scrape_interval: 1s}
    scrape_configs:
      - job_name: etcd
        static_configs: [{targets: ["etcd-0.etcd:2379", "etcd-1.etcd:2379", "etcd-2.etcd:2379"]}]
---
apiVersion: v1
kind: Service
metadata: {name: prometheus}
spec: {selector: {app: prometheus}, ports: [{port: 9090}]}
---
apiVersion: v1
kind: Pod
metadata: {name: prometheus, labels: {app: prometheus}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: prometheus
      image: k8s-lab.local/prometheus:1
      command: [prometheus, --config.file=/config/prometheus.yml, --web.config.file=/config/web.yml, --storage.tsdb.path=/tmp/data]
      readinessProbe: {tcpSocket: {port: 9090}, periodSeconds: 1}
      volumeMounts: [{name: config, mountPath: /config}]
  volumes: [{name: config, secret: {secretName: prometheus}}]
